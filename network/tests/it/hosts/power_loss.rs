//! Runs real commands under strace, and replays their system calls on a model of a disk that loses power.
//!
//! Every traced command must keep three rules:
//!
//! 1. When it returns, all that it wrote is on disk.
//! 2. When a new `network.json` appears, all that was written in its directory before is on disk.
//! 3. An existing file is only replaced by a rename, and only by content that is on disk.
//!
//! A command that replaces a key is also interrupted after each system call, and the program must be able to use what is left.

mod disk;
mod trace;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use carecord_msp::keystore::load_signing_identity;

use super::{Hosts, PORTS_OF_A_HOST, free_ports};
use disk::{Disk, Image};
use trace::Call;

/// After each system call, the first this many unsynced changes survive or are lost in every combination.
const CHOICES: u32 = 6;
/// Everything that the traced commands print. The hosts of a consortium read each other's fingerprints from it.
const PRINTED: &str = "printed.log";

/// What one command did.
struct Traced {
    line: String,
    root: PathBuf,
    before: Image,
    calls: Vec<Call>,
}

/// A process that is killed when this is dropped.
struct Killed(Child);

impl Drop for Killed {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

impl Hosts {
    /// Runs a command that must succeed.
    fn trace(&self, host: &str, line: &str) -> Traced {
        let root = self.0.path().canonicalize().unwrap();
        let mut before = Image::new();
        read_tree(&root.join(host), &mut before);
        let output = tempfile::NamedTempFile::new().unwrap();
        let printed = fs::File::options().append(true).create(true).open(root.join(PRINTED));
        let printed = printed.unwrap();
        let status = Command::new("strace")
            .args(trace::OPTIONS)
            .arg("-o")
            .args([output.path(), &carecord_harness::binary()])
            .args(line.split_whitespace())
            .current_dir(&root)
            .env("CARECORD_DIR", root.join(host))
            .env_remove("CARECORD_OUTPUT")
            .env_remove("CARECORD_QUIET")
            .stdout(printed.try_clone().unwrap())
            .stderr(printed)
            .status()
            .expect("strace is installed");
        assert!(status.success(), "{host}: {line}: {}", self.read(PRINTED));
        let calls = trace::parse(&fs::read_to_string(output.path()).unwrap(), &root);
        Traced { line: format!("{host}: {line}"), root, before, calls }
    }
}

impl Traced {
    /// Checks the three rules, and returns what the command wrote.
    #[track_caller]
    fn assert_durable(&self) -> Image {
        let mut disk = Disk::new(&self.root, &self.before);
        let mut wrong = BTreeSet::new();
        let mut existing = BTreeSet::from_iter(self.before.keys());
        for call in &self.calls {
            match call {
                Call::Rename(from, to) => {
                    if existing.contains(to) && disk.is_dirty(from) {
                        wrong.insert((to.clone(), "is replaced by unsynced content"));
                    }
                    if to.ends_with("network.json") && !existing.contains(to) {
                        let mut early = unsynced(&disk);
                        early.retain(|path| path != from && path.starts_with(to.parent().unwrap()));
                        wrong.extend(
                            early
                                .into_iter()
                                .map(|path| (path, "is not on disk before network.json")),
                        );
                    }
                    existing.remove(from);
                    existing.insert(to);
                }
                Call::Write(path, ..) | Call::Truncate(path, _) if existing.contains(path) => {
                    wrong.insert((path.clone(), "is changed in place"));
                }
                _ => {}
            }
            disk.apply(call);
        }
        wrong.extend(unsynced(&disk).into_iter().map(|path| (path, "is not on disk at the end")));
        wrong.retain(|(path, _)| !is_disposable(path));
        let listed = wrong.iter().map(|(path, problem)| format!("\n{} {problem}", path.display()));
        assert!(
            wrong.is_empty(),
            "{}: {} faults:{}",
            self.line,
            wrong.len(),
            String::from_iter(listed)
        );

        let written = disk.written();
        let files = written.values().flatten().count();
        assert!(files > 0, "{}: the trace shows no file", self.line);
        println!("{}: {files} files are on disk", self.line);
        written
    }

    /// Puts each state that a power failure can leave of `directory` in its place, and calls `check`. The finished state is last.
    fn interrupt_everywhere(&self, directory: &Path, check: impl Fn()) {
        let directory = directory.canonicalize().unwrap();
        let mut disk = Disk::new(&self.root, &self.before);
        let mut images = BTreeSet::new();
        for call in &self.calls {
            disk.apply(call);
            if matches!(call, Call::Write(path, ..) if !path.starts_with(&directory)) {
                continue;
            }
            for choices in 0..1_u32 << CHOICES {
                let mut turns = (0..CHOICES).cycle();
                let mut survives = || choices >> turns.next().unwrap() & 1 == 1;
                let mut image = disk.after_power_loss(&directory, &mut survives);
                // Torn temporary files differ only in which of their sectors are lost, so one of each stands for all.
                for (_, content) in
                    image.iter_mut().filter(|(path, _)| carecord_files::is_draft(path))
                {
                    *content = Some(Vec::new());
                }
                images.insert(image);
            }
        }
        assert!(images.len() > 2, "{}: nothing was replaced", self.line);
        let finished = disk.after_power_loss(&directory, &mut || true);
        for image in images.iter().chain([&finished]) {
            fs::remove_dir_all(&directory).unwrap();
            for (path, content) in image {
                content
                    .as_ref()
                    .map_or_else(|| fs::create_dir(path), |bytes| fs::write(path, bytes))
                    .unwrap();
            }
            check();
        }
        println!("{}: {} states after a power failure can be used", self.line, images.len());
    }
}

/// What the command has written, and a power failure can lose or change.
fn unsynced(disk: &Disk) -> Vec<PathBuf> {
    let left = disk.after_power_loss(Path::new("/"), &mut || false);
    let lost = disk.written().into_iter().filter(|(path, content)| left.get(path) != Some(content));
    lost.map(|(path, _)| path).collect()
}

/// Logs and locks mean nothing after a restart, and are created again.
fn is_disposable(path: &Path) -> bool {
    let name = path.file_name().unwrap().to_str().unwrap();
    name.ends_with(".log") || name.ends_with("lock") || name.starts_with(".unfinished")
}

/// Leaves out the nodes' data, which no traced command changes.
fn read_tree(path: &Path, image: &mut Image) {
    if let Ok(entries) = fs::read_dir(path) {
        image.insert(path.to_owned(), None);
        for entry in entries.flatten().filter(|entry| entry.file_name() != "data") {
            read_tree(&entry.path(), image);
        }
    } else if let Ok(bytes) = fs::read(path) {
        image.insert(path.to_owned(), Some(bytes));
    }
}

/// The trace must account for every byte of a new directory in which no node has run.
fn assert_complete(written: &Image, directory: &Path) {
    let mut real = Image::new();
    read_tree(&directory.canonicalize().unwrap(), &mut real);
    for (path, content) in &real {
        assert!(written.get(path) == Some(content), "the trace misses {}", path.display());
    }
}

#[test]
fn network_init_and_org_new_put_every_file_on_disk() {
    let hosts = Hosts::with_cards(&[]);
    let new = "org new Ward --host 127.0.0.1 --one-machine --orderer --out Ward.card";
    for (host, line) in [("new/parents/demo", "network init"), ("Ward", new)] {
        let written = hosts.trace(host, line).assert_durable();
        assert_complete(&written, &hosts.path(host));
    }
    hosts
        .trace(
            "new/parents/demo",
            "org new Clinic --domain clinic.example --peer clinic --out Clinic.card",
        )
        .assert_durable();
}

#[test]
fn registration_and_renewal_leave_an_identity_that_works_wherever_the_power_fails() {
    let hosts = Hosts::founded(&["Ward", "Clinic"]);
    let on_ward = |line: &str| hosts.trace("Ward", line);
    let mut traces = Vec::from(
        [
            "identity register ann --role patient",
            "identity register bob --ca Ward --role practitioner --secret-out bob.secret",
            "identity enroll bob --ca Ward --secret-file bob.secret --user bob",
            "identity register bob --role practitioner",
        ]
        .map(on_ward),
    );
    let file = carecord::state::NetworkDir::new(&hosts.path("Ward")).unwrap().read().unwrap();
    let home_of = |name| file.user(name).unwrap().certificate_file.ancestors().nth(3).unwrap();
    let works = |name: &str| {
        drop(hosts.run("Ward", &format!("tx evaluate --as {name} qscc GetChainInfo care")))
    };

    let msp = home_of("bob").join("msp");
    let reenroll = format!("identity reenroll --ca Ward --msp {}", msp.display());
    traces.push(on_ward(&reenroll));
    traces.last().unwrap().interrupt_everywhere(&msp, || {
        load_signing_identity(&msp, "WardMSP").unwrap();
        works("bob");
        hosts.run("Ward", &reenroll);
        assert_eq!(fs::read_dir(msp.join("keystore")).unwrap().count(), 1);
    });

    traces.push(on_ward("cert renew --user ann"));
    traces.last().unwrap().interrupt_everywhere(home_of("ann"), || works("ann"));

    let peer = file.nodes.iter().find(|node| node.role == "peer").unwrap();
    let msp = carecord::node::config::NodeConfig::load(&peer.config_file).unwrap().msp_dir;
    traces.push(on_ward(&format!("cert renew --node {}", peer.name)));
    hosts.run("Ward", "network down");
    let start = format!("node run --config {}", peer.config_file.display());
    let health = format!("node health {} --live", peer.name);
    traces.last().unwrap().interrupt_everywhere(msp.parent().unwrap(), || {
        let _peer = Killed(hosts.command("Ward", &start).stderr(Stdio::null()).spawn().unwrap());
        hosts.until(|| hosts.command("Ward", &health).output().unwrap().status.success());
    });

    for traced in traces {
        traced.assert_durable();
    }
}

#[test]
fn consortium_apply_puts_every_file_on_disk() {
    let hosts = Hosts::with_cards(&[]);
    let names = ["a", "a2", "b", "c", "insurer"];
    let addresses = names.map(|_| format!("127.0.0.1:{}", consortium_ports()));
    let [a, a2, b, c, insurer] = &addresses;
    let root = hosts.0.path().canonicalize().unwrap();
    fs::create_dir(root.join("export")).unwrap();
    let root = root.display();
    let portal = carecord_ports::free_address();
    let file = format!(
        r#"revision = 1
channel = "care"

[[member]]
name = "HospitalA"
kind = "hospital"
hosts = ["{a}", "{a2}"]
orderer = true
portal = {{ listen = "{portal}", address = "https://portal.example", behind_proxy = true }}
ehr = [{{ name = "Wards", source = "{root}/export" }}]

[[member]]
name = "HospitalB"
kind = "hospital"
hosts = ["{b}"]
orderer = true
home_channel = false
backups = {{ to = "{root}/backups", every = "12h", keep = 2 }}
monitoring = {{ export = "{root}/prometheus" }}

[[member]]
name = "HospitalC"
kind = "hospital"
hosts = ["{c}"]
orderer = true
home_channel = false

[[member]]
name = "Insurer"
kind = "insurer"
hosts = ["{insurer}"]
orderer = false
circles = ["HospitalA"]
"#
    );
    hosts.write("consortium.toml", file);
    std::thread::scope(|scope| {
        for (name, address) in names.iter().zip(&addresses) {
            let options = format!("--host {address} --yes --words-file {PRINTED} --timeout 600");
            let line = format!("consortium apply consortium.toml {options}");
            let hosts = &hosts;
            scope.spawn(move || hosts.trace(name, &line).assert_durable());
        }
    });
}

/// The first of two adjacent ranges, because such a host has one more port.
fn consortium_ports() -> u16 {
    loop {
        let first = free_ports();
        if free_ports() == first + PORTS_OF_A_HOST {
            return first;
        }
    }
}
