//! `network up` as CI jobs use it: cancelled at any moment, side by side, and with a workspace that is deleted.

use std::fs::{self, File};
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use carecord::process::Process;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use rustix::process::{Pid, Signal, kill_process};

use crate::support::{Running, binary, text};

const TIMEOUT: Duration = Duration::from_secs(60);
const UP: &str = "network up --topology topology.toml";
const INTERRUPTIONS: usize = 30;

/// Plain HTTP for the health checks, so that one network's node can answer for another's.
fn small_topology(ports: [u16; 2]) -> String {
    format!(
        r#"name = "small"
operations_tls = false
organisations = [
  {{ name = "Ordering", msp_id = "OrderingMSP", domain = "ordering.example", role = "orderer" }},
  {{ name = "North", msp_id = "NorthMSP", domain = "north.example", role = "peer" }},
]
nodes = [
  {{ name = "orderer", organisation = "Ordering", operations_port = {} }},
  {{ name = "north", organisation = "North", operations_port = {} }},
]
channels = [{{ name = "wards", organisations = ["North"], orderers = ["orderer"] }}]
"#,
        ports[0], ports[1]
    )
}

fn small_network(ports: [u16; 2]) -> Running {
    let network = Running::unmade();
    network.write("topology.toml", &small_topology(ports));
    network
}

fn two_ports() -> [u16; 2] {
    [carecord_ports::free_address().port(), carecord_ports::free_address().port()]
}

fn command(network: &Running, line: &str) -> Command {
    let mut command = network.program(binary());
    command.args(line.split(' ')).stdout(Stdio::null()).stderr(Stdio::null());
    command
}

/// The nodes and services of the network's directory, whether or not a pid file names them.
fn processes(network: &Running) -> Vec<Process> {
    let mut found = Vec::new();
    for entry in fs::read_dir("/proc").unwrap().flatten() {
        let line = fs::read_to_string(entry.path().join("cmdline")).unwrap_or_default();
        if line.starts_with(text(&binary())) && line.contains(network.dir()) {
            found.extend(
                entry.file_name().to_str().and_then(|pid| Process::running(pid.parse().ok()?)),
            );
        }
    }
    found
}

fn assert_all_end(network: &Running) {
    assert!(processes(network).iter().all(|process| process.wait_end(TIMEOUT)));
}

#[test]
fn a_start_that_is_interrupted_at_any_moment_can_be_repeated_and_stopped() {
    let seed = rand::random();
    println!("seed {seed}");
    let mut rng = StdRng::seed_from_u64(seed);
    let topology = format!("ca = true\n{}", carecord::topology::DEMO_WITH_HOMES);
    let fresh = || {
        let network = Running::unmade();
        network.write("topology.toml", &topology);
        network
    };
    let begun = Instant::now();
    fresh().run(&format!("{UP} --detach"));
    let whole_start = begun.elapsed();
    for round in 0..INTERRUPTIONS {
        let network = fresh();
        let signal = [Signal::TERM, Signal::HUP, Signal::KILL][round % 3];
        let is_detached = round % 2 == 0;
        let line = if is_detached { format!("{UP} --detach") } else { UP.to_owned() };
        // Under nohup, the command would inherit that SIGHUP is ignored, and never end.
        let mut first = network.program("env");
        first.arg("--default-signal=HUP").arg(binary()).args(line.split(' '));
        let mut first = first.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        // The first steps are the shortest, so early moments are drawn more often.
        let moment = whole_start.mul_f64(rng.random::<f64>().powi(2));
        println!("{line}: {signal:?} after {moment:?}");
        std::thread::sleep(moment);
        let started = format!("/proc/{}/comm", first.id());
        carecord_wait::eventually_blocking(|| fs::read_to_string(&started).unwrap() != "env\n");
        kill_process(Pid::from_child(&first), signal).unwrap();
        let had_finished = first.wait().unwrap().success() && is_detached;
        if !is_detached && signal != Signal::KILL {
            assert_eq!(
                processes(&network),
                [],
                "a start in the foreground takes its nodes with it"
            );
        }
        if !had_finished {
            network.run(&format!("{UP} --detach"));
        }
        let status = network.run("network status");
        assert_eq!(status["nodes"].as_array().unwrap().len(), 7 + 5, "{status}");
        assert_eq!(status["homes"].as_array().map(Vec::is_empty), Some(false), "{status}");
        assert_eq!(network.run("home list")["homes"].as_array().unwrap().len(), 2);
        network.run("network down");
        assert_eq!(processes(&network), []);
    }
}

#[test]
fn a_node_whose_starter_dies_before_recording_it_opens_nothing() {
    let network = small_network(two_ports());
    network.run("network init --topology topology.toml");
    let node = Path::new(network.dir()).join("nodes/north");
    let (ours, theirs) = UnixStream::pair().unwrap();
    let mut started =
        command(&network, &format!("node run peer --config {}", text(&node.join("node.toml"))));
    started.env("CARECORD_STARTED_PID_FILE", node.join("pid")).stdin(OwnedFd::from(theirs));
    let mut child = started.spawn().unwrap();
    drop(ours);
    assert!(!child.wait().unwrap().success());
    assert!(!node.join("pid").exists() && !node.join("data/ledgers").exists());
}

#[test]
fn nodes_end_with_their_directory_and_the_next_job_gets_their_ports() {
    let network = small_network(two_ports());
    network.run(&format!("{UP} --detach"));
    let old = processes(&network);
    assert_eq!(old.len(), 2);
    fs::remove_dir_all(network.dir()).unwrap();
    network.run(&format!("{UP} --detach"));
    assert!(old.iter().all(|process| !process.is_alive()));
    network.run("network status");
}

#[test]
fn nodes_end_when_a_deletion_leaves_their_directories_standing() {
    let network = small_network(two_ports());
    network.run(&format!("{UP} --detach"));
    assert_eq!(processes(&network).len(), 2);
    for file in ["network.json", "nodes/orderer/pid", "nodes/north/pid"] {
        fs::remove_file(Path::new(network.dir()).join(file)).unwrap();
    }
    assert_all_end(&network);
}

#[test]
fn a_suggested_command_can_be_pasted_whatever_the_directory_is_called() {
    let network = small_network(two_ports());
    let directory = "the job's $dir";
    let mut init = network.program(binary());
    init.args(["network", "init", "--topology", "topology.toml", "--dir", directory]);
    let said = String::from_utf8(init.output().unwrap().stdout).unwrap();
    let suggested = said.split('`').nth(1).unwrap().replace("network up", "network down");
    let mut shell = network.program("sh");
    let suggested = suggested.replacen("carecord", text(&binary()), 1);
    let pasted = shell.arg("-c").arg(&suggested).output().unwrap();
    assert!(pasted.status.success(), "{suggested}: {}", String::from_utf8_lossy(&pasted.stderr));
}

#[test]
fn nodes_do_not_keep_the_lock_of_the_job_that_started_them() {
    let network = small_network(two_ports());
    let mut job = network.program("flock");
    job.arg("job.lock").arg(binary()).args(UP.split(' ')).arg("--detach");
    assert!(job.output().unwrap().status.success());
    assert_eq!(processes(&network).len(), 2);
    File::open(network.path("job.lock")).unwrap().try_lock().unwrap();
}

#[test]
fn of_two_jobs_on_the_same_ports_each_has_all_its_nodes_or_names_the_address() {
    for _ in 0..5 {
        let ports = two_ports();
        let jobs = [small_network(ports), small_network(ports)];
        for job in &jobs {
            job.run("network init --topology topology.toml");
        }
        let outcomes = std::thread::scope(|scope| {
            let starts =
                jobs.each_ref().map(|job| scope.spawn(|| job.attempt("network up --detach")));
            starts.map(|start| start.join().unwrap())
        });
        for (job, outcome) in jobs.iter().zip(outcomes) {
            match outcome {
                Ok(_) => drop(job.run("network status")),
                Err(said) => assert!(said.contains("CR-NET-010"), "{said}"),
            }
        }
    }
}

#[test]
fn commands_on_one_directory_take_turns() {
    let network = small_network(two_ports());
    let outcomes = std::thread::scope(|scope| {
        let starts = [(); 3].map(|()| scope.spawn(|| network.attempt(&format!("{UP} --detach"))));
        starts.map(|start| start.join().unwrap())
    });
    let refusals = Vec::from_iter(outcomes.into_iter().filter_map(Result::err));
    assert_eq!(refusals.len(), 2, "{refusals:?}");
    assert!(refusals.iter().all(|said| said.contains("already running")), "{refusals:?}");
    assert_eq!(processes(&network).len(), 2);

    network.run("network down");
    let mut start = command(&network, "network up --detach").spawn().unwrap();
    while processes(&network).is_empty() && start.try_wait().unwrap().is_none() {
        std::thread::yield_now();
    }
    assert_eq!(network.run("network remove")["stopped"], 2);
    assert!(start.wait().unwrap().success());
    assert_all_end(&network);
}

#[test]
fn a_removal_waits_for_a_creation_and_ends_paused_nodes() {
    let network = small_network(two_ports());
    let dir = Path::new(network.dir());
    let mut init = command(&network, "network init --topology topology.toml").spawn().unwrap();
    while !dir.join("organizations").exists() && init.try_wait().unwrap().is_none() {
        std::thread::yield_now();
    }
    network.run("network remove");
    assert!(init.wait().unwrap().success() && !dir.exists());

    network.run(&format!("{UP} --detach"));
    processes(&network).into_iter().for_each(Process::freeze);
    network.run("network down");
    let log = fs::read_to_string(dir.join("logs/north.log")).unwrap();
    assert!(log.contains("the node was told to end"), "it was not killed: {log}");
}

#[test]
fn a_hint_names_the_directory_that_the_command_was_given() {
    let network = small_network(two_ports());
    network.run(&format!("{UP} --detach"));
    let said = network.attempt(&format!("network up --dir {}", network.dir())).unwrap_err();
    assert!(said.contains(&format!("`carecord network down --dir {}`", network.dir())), "{said}");
}

#[test]
fn remove_stops_and_deletes_a_network_and_nothing_else() {
    let network = small_network(two_ports());
    fs::create_dir(network.dir()).unwrap();
    let other_file = Path::new(network.dir()).join("notes.txt");
    fs::write(&other_file, "").unwrap();
    let refusal = network.attempt("network remove").unwrap_err();
    assert!(refusal.contains("CR-NET-018") && refusal.contains("nothing was removed"), "{refusal}");
    fs::remove_file(other_file).unwrap();
    assert_eq!(network.run("network remove")["stopped"], 0);

    network.run(&format!("{UP} --detach"));
    fs::create_dir(network.path("backups")).unwrap();
    network.write("backups/kept", &"");
    std::os::unix::fs::symlink(network.path("backups"), Path::new(network.dir()).join("backups"))
        .unwrap();
    assert_eq!(network.run("network remove")["stopped"], 2);
    assert_all_end(&network);
    assert!(!Path::new(network.dir()).exists() && network.path("backups/kept").exists());
}

#[test]
fn remove_leaves_nothing_of_a_start_that_died_just_before_its_last_file() {
    for options in ["", " --test-network"] {
        let network = Running::unmade();
        let dir = Path::new(network.dir());
        network.run(&format!("network init{options}"));
        fs::remove_file(dir.join("network.json")).unwrap();
        fs::write(dir.join("unfinished"), "").unwrap();

        network.run("network remove");
        let left = Vec::from_iter(fs::read_dir(dir).into_iter().flatten());
        assert!(!dir.exists(), "{left:?}");
    }
}

#[test]
fn remove_keeps_other_files_in_a_directory_that_holds_no_whole_network() {
    let network = Running::unmade();
    let dir = Path::new(network.dir());
    let marker = dir.join("unfinished");
    fs::create_dir_all(dir.join("users")).unwrap();
    fs::write(dir.join("notes.txt"), "mine").unwrap();

    fs::create_dir(&marker).unwrap();
    assert!(network.attempt("network remove").unwrap_err().contains("CR-NET-018"));
    fs::remove_dir(&marker).unwrap();
    fs::write(&marker, "a list of things to do").unwrap();
    assert!(network.attempt("network remove").unwrap_err().contains("CR-NET-018"));
    assert!(network.attempt("network init").unwrap_err().contains("is not empty"));
    assert!(dir.join("users").exists());

    fs::write(&marker, "").unwrap();
    network.run("network remove");
    let left = Vec::from_iter(fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().file_name()));
    assert_eq!(left, ["notes.txt"]);
}
