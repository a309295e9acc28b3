//! Running the binary.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::UNIX_EPOCH;

use crate::clock;

/// The program under test: the one that `CARECORD_BIN` names, or else the one that cargo built with this test.
pub fn binary() -> PathBuf {
    if let Some(program) = std::env::var_os("CARECORD_BIN") {
        return program.into();
    }
    program_above(&std::env::current_exe().expect("a test has a path"))
}

/// Cargo puts a test some directories below the programs. How many depends on its version.
fn program_above(test: &Path) -> PathBuf {
    let mut candidates = test.ancestors().map(|directory| directory.join("carecord"));
    candidates.find(|program| program.is_file()).expect("carecord is built: pass --workspace")
}

/// Runs `carecord` with these arguments.
pub fn carecord(arguments: &[&str]) -> Output {
    Command::new(binary())
        .args(arguments)
        .env_remove("CARECORD_DIR")
        .env_remove("CARECORD_OUTPUT")
        .env_remove("CARECORD_TOPOLOGY")
        .output()
        .expect("the program starts")
}

/// Exit code and standard error.
pub fn failure(arguments: &[&str]) -> (i32, String) {
    let output = carecord(arguments);
    (
        output.status.code().expect("no signal killed it"),
        String::from_utf8(output.stderr).expect("it prints text"),
    )
}

/// Standard output as JSON; the command must succeed.
pub fn json(arguments: &[&str]) -> serde_json::Value {
    let output = carecord(&[arguments, &["-o", "json", "--quiet"]].concat());
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(output.status.success(), "{arguments:?}: {said}");
    serde_json::from_slice(&output.stdout).expect("it prints JSON")
}

/// A path as an argument.
pub fn text(path: &Path) -> &str {
    path.to_str().expect("the path is text")
}

/// A running network; its processes end with it.
pub struct Running {
    dir: PathBuf,
    root: tempfile::TempDir,
    environment: Vec<(&'static str, PathBuf)>,
}

impl Running {
    /// Brings up one of our own topologies.
    pub fn up(topology: &str) -> Self {
        let topology =
            Path::new(env!("CARGO_MANIFEST_DIR")).join("../../network/topologies").join(topology);
        Self::of_text(&std::fs::read_to_string(topology).expect("the topology exists"))
    }

    /// Brings up the network that a topology file would describe with `content`.
    pub fn of_text(content: &str) -> Self {
        let running = Self::unmade();
        let topology = running.path("topology.toml");
        std::fs::write(&topology, content).expect("the file is writable");
        let (topology, dir) = (text(&topology), running.dir());
        json(&["network", "up", "--topology", topology, "--dir", dir, "--detach"]);
        running
    }

    /// A place for a network that the test makes itself.
    pub fn unmade() -> Self {
        let root = tempfile::tempdir().expect("there is a temporary directory");
        Self { dir: root.path().join("net"), root, environment: Vec::new() }
    }

    /// Sets the clock of the nodes and commands that start from now on.
    pub fn set_clock(&mut self, unix_s: u64) {
        let now = UNIX_EPOCH.elapsed().expect("it is after 1970").as_secs();
        let installed = clock::install(self.root.path(), unix_s.cast_signed() - now.cast_signed());
        self.environment = installed.expect("the clock compiles").into();
    }

    /// Its folder.
    pub fn dir(&self) -> &str {
        text(&self.dir)
    }

    /// A file of the test's own, which goes with the network.
    pub fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    /// A program that finds the network by itself, and works among the test's own files.
    pub fn program(&self, program: impl AsRef<std::ffi::OsStr>) -> Command {
        let mut command = Command::new(program);
        command
            .current_dir(self.root.path())
            .envs(self.environment.clone())
            .env("CARECORD_DIR", &self.dir)
            .env_remove("CARECORD_OUTPUT");
        command
    }

    /// What a command, given as one line, answers; or what it says if it fails.
    pub fn attempt(&self, line: &str) -> Result<serde_json::Value, String> {
        let mut command = self.program(binary());
        let output = command
            .args(line.split_whitespace())
            .args(["-o", "json"])
            .output()
            .expect("the program starts");
        match output.status.success() {
            true => Ok(serde_json::from_slice(&output.stdout).unwrap_or_default()),
            false => Err(String::from_utf8_lossy(&output.stderr).into_owned()),
        }
    }

    /// The same of one that must succeed.
    pub fn run(&self, line: &str) -> serde_json::Value {
        self.attempt(line).unwrap_or_else(|said| panic!("{line}: {said}"))
    }

    /// Writes a file of the test's own.
    pub fn write(&self, name: &str, content: &impl ToString) {
        std::fs::write(self.path(name), content.to_string()).expect("the file is writable");
    }

    /// The demonstration network with these people registered.
    pub fn with_people(people: &[&str]) -> Self {
        let network = Self::up("demo.toml");
        for person in people {
            network.run(&format!("identity register {person}"));
        }
        network
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        carecord(&["network", "down", "--dir", self.dir(), "--quiet"]);
    }
}
