//! The help's examples work, and mistakes get a message that leads on.

use std::path::Path;

use carecord_health::vocabulary::Role;
use clap::{Arg, Command};

use crate::support::{Running, binary, text};

const EXAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/cli/help/examples.sh");
const UNKNOWN_ID: &str = "0123456789abcdef0123456789abcdef";

#[test]
fn the_examples_in_the_help_run_as_they_are_shown() {
    let network = Running::unmade();
    let program = binary();
    let programs = program.parent().unwrap();
    let path = format!("{}:{}", text(programs), std::env::var("PATH").unwrap());
    let output = network.program("bash").args(["-x", EXAMPLES]).env("PATH", path).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert!(!Path::new(network.dir()).exists(), "the last example removes the network");

    let with_examples =
        leaves("", &carecord::cli::command()).into_iter().filter(|(name, command)| {
            let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            help.contains(&format!("carecord {name}"))
        });
    assert!(with_examples.count() >= 30);
}

/// Every command that has none below it, with its name.
fn leaves(name: &str, command: &Command) -> Vec<(String, Command)> {
    if !command.has_subcommands() {
        return vec![(name.trim().to_owned(), command.clone())];
    }
    let below = |below: &Command| leaves(&format!("{name} {}", below.get_name()), below);
    command.get_subcommands().flat_map(below).collect()
}

/// Values that an argument may accept, the likeliest first.
fn candidates(argument: &Arg) -> Vec<String> {
    let possible = argument.get_possible_values();
    let name = argument.get_value_names().map_or("", |names| names[0].as_str());
    let likely = match name {
        "PATIENT" | "PATIENTS" | "PERSON" | "GUARDIAN" => "alice",
        "TO" | "BY" | "PRACTITIONER" | "CLINICIAN" | "OFFICER" | "USER" | "DEVICE" => "doctor-b",
        "ORGANISATION" | "HOSPITAL" => "HospitalA",
        "FILE" | "BUNDLE" | "PROTOCOL" | "REQUEST" => "file.json",
        _ => UNKNOWN_ID,
    };
    let others = [
        "1",
        "2030-01-01",
        "general",
        "justified",
        "parent",
        "critical",
        "clinical",
        "court-order",
        "DE",
    ];
    let listed = possible.iter().map(|value| value.get_name());
    listed.chain([likely]).chain(others).map(str::to_owned).collect()
}

/// The required arguments of `command`, and an unknown id wherever an id can be given.
fn arguments_for(command: &Command) -> Vec<String> {
    let mut words = Vec::new();
    for argument in command.get_arguments().filter(|argument| argument.get_long() != Some("as")) {
        // These are required unless some other option is given.
        let is_needed = matches!(argument.get_long(), Some("budget" | "epsilon"));
        if !argument.is_required_set() && !argument.is_positional() && !is_needed {
            continue;
        }
        let parses = |value: &String| {
            let alone = Arg::new("value").value_parser(argument.get_value_parser().clone());
            Command::new("test").arg(alone).try_get_matches_from(["test", value]).is_ok()
        };
        words.extend(argument.get_long().map(|long| format!("--{long}")));
        let count = argument.get_num_args().map_or(1, |range| range.min_values().max(1));
        if let Some(value) = candidates(argument).into_iter().find(parses) {
            words.extend(std::iter::repeat_n(value, count));
        }
    }
    words
}

/// The names of all functions of the health contracts, such as `records:Open`, and those of several words, such as `ListMine`.
fn function_names(network: &Running) -> Vec<String> {
    let line = "tx evaluate health org.hyperledger.fabric:GetMetadata --as alice";
    let said = network.program(binary()).args(line.split(' ')).output();
    let metadata: serde_json::Value = serde_json::from_slice(&said.unwrap().stdout).unwrap();
    let mut names = Vec::new();
    for (contract, described) in metadata["contracts"].as_object().unwrap() {
        for function in described["transactions"].as_array().unwrap() {
            let name = function["name"].as_str().unwrap();
            names.extend([format!("{contract}:{name}"), format!("call {name}")]);
            if name.chars().filter(char::is_ascii_uppercase).count() > 1 {
                names.push(name.to_owned());
            }
        }
    }
    assert!(names.iter().any(|name| name == "identity:Me"));
    names
}

#[test]
fn no_refusal_of_a_role_or_an_unknown_id_speaks_of_functions() {
    let network = Running::with_people(&["alice", "doctor-a", "doctor-b", "insurer-clerk"]);
    network.write("file.json", &"{}");
    let functions = function_names(&network);
    // These name a function themselves, serve until they are stopped, or change who the users are.
    let left_out = [
        "tx ",
        "chaincode ",
        "sync",
        "fhir serve",
        "storage provide",
        "identity suspend",
        "key rotate",
    ];
    let mut wrong = Vec::new();
    let mut role_refusals = 0;
    for (name, command) in leaves("", &carecord::cli::command()) {
        let is_caller =
            |argument: &Arg| argument.get_long() == Some("as") && argument.is_required_set();
        if !command.get_arguments().any(is_caller)
            || left_out.iter().any(|start| name.starts_with(start))
        {
            continue;
        }
        // Each command is wrong for at least one of them, and right for most of the others.
        for user in ["registrar-a", "alice", "doctor-a", "insurer-clerk"] {
            let mut run = network.program(binary());
            run.args(name.split(' ')).args(arguments_for(&command)).args(["--as", user]);
            let said = String::from_utf8(run.output().unwrap().stderr).unwrap();
            let is_role_refusal = said.contains("CR-CC-020");
            role_refusals += usize::from(is_role_refusal);
            let names_roles = Role::ALL
                .iter()
                .any(|role| said.contains(&format!("needs the role {}", role.as_str())));
            if functions.iter().any(|function| said.contains(function))
                || said.contains("state that allows")
                || said.contains("\nUsage: ")
                || said.contains("For more information, try")
                || is_role_refusal && !names_roles
            {
                wrong.push(format!("{name} --as {user}: {said}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(role_refusals > 100, "only {role_refusals} commands got as far as the ledger");
}

#[test]
fn a_prefix_selects_a_record_in_every_command_and_a_name_is_not_taken_for_a_grant() {
    let network = Running::with_people(&["alice", "doctor-b"]);
    let mut ids = Vec::new();
    for name in ["first", "second"] {
        network.write(name, &name);
        let added = network.run(&format!("record add {name} --as alice"));
        ids.push(added["record"]["id"].as_str().unwrap().to_owned());
    }
    let prefix = &ids[0][..8];
    for out in ["missing/copy", "first/copy", "."] {
        network.attempt(&format!("record open {prefix} --out {out} --as alice")).unwrap_err();
    }
    let log = network.run(&format!("audit list --record {prefix} --as alice"));
    assert_eq!(log["actions"], serde_json::json!(["add"]), "a mistaken path opens nothing");
    let grant = network.run(&format!("consent grant --to doctor-b --record {prefix} --as alice"));
    assert_eq!(grant["grant"]["scope"]["records"][0], ids[0]);
    let refusal = network.attempt("consent revoke doctor-b --as alice").unwrap_err();
    assert!(refusal.contains("--from doctor-b"), "{refusal}");
    let refusal = network.attempt("consent grant --to doctor-b --as doctor-b").unwrap_err();
    assert!(refusal.contains("consent request --patient"), "{refusal}");
    for command in ["title {} Blood", "kept {}", "hide {}", "unhide {}", "erase {}"] {
        network.run(&format!("record {} --as alice", command.replace("{}", prefix)));
    }
    let log = network.run(&format!("audit list --record {prefix} --as alice"));
    let entries = log["entries"].as_array().unwrap();
    assert!(entries.iter().all(|entry| entry["object"] == ids[0]), "{log}");
    assert_eq!(log["actions"].as_array().unwrap().last().unwrap(), "erase");
    assert_eq!(network.run("record list --as alice")["records"][0]["id"], ids[1]);
}

#[test]
fn a_prefix_selects_a_slot_and_a_device_link() {
    let network = Running::unmade();
    network.run("network demo");
    let prefix = |id: &serde_json::Value| id.as_str().unwrap()[..8].to_owned();

    network.run("visit qualify doctor-a general --as registrar-a");
    network.run("visit profile --rate 60 --as doctor-a");
    let slot = prefix(&network.run("visit offer --in 60 --as doctor-a")["slot"]["id"]);
    network.run("visit request general --budget 2000 --as alice");
    let picked = network.run(&format!("visit pick general --slot {slot} --as doctor-a"));
    assert_eq!(prefix(&picked["visit"]["slot"]), slot);

    let refusal =
        network.attempt(&format!("visit cancel {} --as alice", prefix(&picked["visit"]["id"])));
    assert!(refusal.unwrap_err().contains("the id of the request"));

    let link = network.run("monitor link pulse-meter --as alice")["link"]["id"].clone();
    let refusal = network.attempt(&format!("monitor accept {} --as pulse-meter", prefix(&link)));
    assert!(refusal.unwrap_err().contains("whole id"));
    network.run(&format!("monitor accept {} --as pulse-meter", link.as_str().unwrap()));
    let ended = network.run(&format!("monitor unlink {} --as alice", prefix(&link)));
    assert_eq!(ended["ended"], link);
}

#[test]
fn adding_a_portal_can_be_repeated_when_its_port_is_free_again() {
    let network = Running::with_people(&[]);
    let address = carecord_ports::free_address();
    let add = format!("portal add HospitalB --listen {address}");
    let other_program = std::net::TcpListener::bind(address).unwrap();
    assert!(network.attempt(&add).unwrap_err().contains("in use"));
    drop(other_program);
    assert_eq!(network.run(&add)["url"], format!("http://{address}"));

    let elsewhere = format!("portal add HospitalB --listen {}", carecord_ports::free_address());
    assert!(network.attempt(&elsewhere).unwrap_err().contains("portal restart HospitalB"));
}

#[test]
fn a_command_that_is_typed_inside_the_network_directory_is_told_its_path() {
    let network = Running::unmade();
    network.run("network init");
    let mut status = network.program(binary());
    status.args(["network", "status"]).env_remove("CARECORD_DIR").current_dir(network.dir());
    let said = String::from_utf8(status.output().unwrap().stderr).unwrap();
    assert!(said.contains(&format!("add --dir {}\n", network.dir())), "{said}");
}
