//! Several hosts, each a folder of its own on this machine.

mod backups;
mod cards;
mod damage;
mod joining;
mod losses;
mod members;
mod new_keys;
mod people;
mod power_loss;
mod service;

use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Command, Output};
use std::sync::atomic::{AtomicU16, Ordering};

use carecord_wait::eventually_blocking;
use serde_json::Value;

/// Below the ports that whole networks choose.
const FIRST_PORT: u16 = 10_000;
const PORTS_OF_A_HOST: u16 = 8;
/// The last place ends below port 14,100, where the stored hosts of the `released` tests listen.
const PLACES: u16 = 512;

/// The hosts' folders and the files that travel, in one folder; their processes end with it.
struct Hosts(tempfile::TempDir);

impl Hosts {
    /// Hosts that order, and their cards.
    fn with_cards(names: &[&str]) -> Self {
        let hosts = Self(tempfile::tempdir().unwrap());
        for name in names {
            hosts.card(name, name, "--orderer");
        }
        hosts
    }

    /// The same on the channel of `care.network`.
    fn founded(names: &[&str]) -> Self {
        let hosts = Self::with_cards(names);
        hosts.draft(names, "--out care.network");
        hosts.join_all(names, "care.network");
        hosts
    }

    /// Makes the organisation `name` in the folder `host`, and `host.card`.
    fn card(&self, host: &str, name: &str, more: &str) {
        let place = format!("--host 127.0.0.1 --one-machine --first-port {}", free_ports());
        self.run(host, &format!("org new {name} {place} {more} --out {host}.card"));
    }

    fn draft(&self, hosts: &[&str], more: &str) -> Value {
        self.run("", &format!("network draft {}.card {more}", hosts.join(".card ")))
    }

    /// The command that joins `file` with its words.
    fn join(&self, file: &str) -> String {
        let words = &self.run("", &format!("network show {file}"))["words"];
        format!("network join {file} --words {}", in_one(words))
    }

    fn join_all(&self, hosts: &[&str], file: &str) {
        let line = format!("{} --timeout 120", self.join(file));
        std::thread::scope(|scope| {
            for host in hosts {
                scope.spawn(|| self.run(host, &line));
            }
        });
    }

    /// Has `signers` approve `u.update`, and the first of them submit it.
    fn carry(&self, signers: &[&str], more: &str) {
        for host in signers {
            self.run(host, &format!("org approve u.update --out u.{host}"));
        }
        self.run(signers[0], &format!("org submit u.update u.{} {more}", signers.join(" u.")));
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        std::fs::write(self.path(name), content).unwrap();
    }

    fn command(&self, host: &str, line: &str) -> Command {
        let mut command = Command::new(carecord_harness::binary());
        command.args(line.split_whitespace()).current_dir(self.0.path());
        command.env("CARECORD_DIR", self.path(host)).env_remove("CARECORD_OUTPUT");
        command
    }

    /// What a command answers that must succeed.
    #[track_caller]
    fn run(&self, host: &str, line: &str) -> Value {
        let output = self.command(host, line).args(["-o", "json"]).output().unwrap();
        assert!(output.status.success(), "{host}: {line}: {}", said(&output));
        serde_json::from_slice(&output.stdout).unwrap_or_default()
    }

    /// All that it says to people.
    fn says(&self, host: &str, line: &str) -> String {
        said(&self.command(host, line).output().unwrap())
    }

    /// A command must fail, and say all of `expected`.
    #[track_caller]
    fn refuses(&self, host: &str, line: &str, expected: &[&str]) {
        let output = self.command(host, line).output().unwrap();
        let is_as_expected = expected.iter().all(|part| said(&output).contains(part));
        assert!(!output.status.success() && is_as_expected, "{host}: {line}: {}", said(&output));
    }

    /// Waits until `holds`.
    #[track_caller]
    fn until(&self, holds: impl Fn() -> bool) {
        eventually_blocking(holds);
    }
}

impl Drop for Hosts {
    fn drop(&mut self) {
        for entry in std::fs::read_dir(self.0.path()).unwrap().flatten() {
            if entry.path().join("network.json").exists() {
                self.says(entry.file_name().to_str().unwrap(), "network down");
            }
        }
    }
}

/// Words as one argument.
fn in_one(words: &Value) -> String {
    words.as_str().unwrap().replace(' ', ",")
}

fn said(output: &Output) -> String {
    String::from_utf8_lossy(&[&output.stdout[..], &output.stderr].concat()).into_owned()
}

/// The first of a host's ports; no other test gets them.
pub(crate) fn free_ports() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let own = (std::process::id() % 8) as u16 * (PLACES / 8);
    let place = || (own + NEXT.fetch_add(1, Ordering::Relaxed)) % PLACES;
    let is_free = |port| TcpListener::bind(("127.0.0.1", port)).is_ok();
    let mut firsts = (0..PLACES).map(|_| FIRST_PORT + place() * PORTS_OF_A_HOST);
    firsts.find(|first| (*first..first + PORTS_OF_A_HOST).all(is_free)).unwrap()
}
