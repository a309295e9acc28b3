//! Lists every test: each Rust test function, and each JavaScript and Python test file.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord::error::{Failure, Outcome};
use carecord::state::read_text;
use serde::Deserialize;

use crate::program::Program;
use crate::suite::sources;

const JAVASCRIPT: &str = "javascript";
const PYTHON: &str = "python";
/// The language, the directory and the file name's ending of the tests that are scripts.
const SCRIPTS: [(&str, &str, &str); 4] = [
    (JAVASCRIPT, "sdk/javascript/test", ".test.js"),
    (JAVASCRIPT, "sdk/systems/test", ".test.js"),
    (JAVASCRIPT, "portal/test", ".test.js"),
    (PYTHON, "sdk/python/tests", ".py"),
];
/// Cargo's messages about the test programs, which `scripts/acceptance.sh` saves in the target directory.
const BUILD_MESSAGES: &str = "debug/tests.json";
const LIST_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Clone)]
pub(crate) struct Test {
    /// `PACKAGE/TARGET`, where the target of unit tests is `lib` or `bin`. For a script, its language.
    program: String,
    name: String,
    /// The test program or the script.
    file: PathBuf,
    directory: PathBuf,
}

impl Test {
    pub(crate) fn id(&self) -> String {
        format!("{} {}", self.program, self.name)
    }

    pub(crate) fn matches(&self, program: &str, part: &str) -> bool {
        self.program == program && self.name.contains(part)
    }

    /// Tests of the whole program take longest, because most of them start a network.
    pub(super) fn is_end_to_end(&self) -> bool {
        [JAVASCRIPT, PYTHON, "carecord/it"].contains(&self.program.as_str())
    }

    /// The process that runs it. A test that lacks data or a tool says so in the file `left_out`.
    pub(crate) fn command(&self, left_out: &Path) -> Program {
        let program = match self.program.as_str() {
            JAVASCRIPT => {
                Program::new("node").args(["--test", "--test-reporter=spec"]).args([&self.file])
            }
            PYTHON => {
                Program::new(sources().join("scripts/python.sh")).args(["test"]).args([&self.file])
            }
            _ => Program::new(&self.file)
                .args(["--exact", &self.name, "--nocapture"])
                .env("CARGO_MANIFEST_DIR", &self.directory),
        };
        program.within(&self.directory).env("CARECORD_LEFT_OUT", left_out)
    }
}

pub(crate) async fn all() -> Outcome<Vec<Test>> {
    let target = std::env::var_os("CARGO_TARGET_DIR")
        .map_or_else(|| super::cache().join("target"), PathBuf::from);
    let messages = read_text(&target.join(BUILD_MESSAGES))
        .map_err(|it| it.hint("run the tests with `make test`"))?;
    let artifacts = messages.lines().filter_map(|line| serde_json::from_str::<Artifact>(line).ok());
    let mut tests = scripts()?;
    for artifact in artifacts.filter(|it| it.profile.test) {
        tests.extend(artifact.tests().await?);
    }
    tests.sort_by_cached_key(Test::id);
    Ok(tests)
}

fn scripts() -> Outcome<Vec<Test>> {
    let mut tests = Vec::new();
    for (language, directory, ending) in SCRIPTS {
        let path = sources().join(directory);
        for entry in std::fs::read_dir(&path).map_err(|it| Failure::file(&path, &it))? {
            let entry = entry.map_err(|it| Failure::file(&path, &it))?;
            let name = format!("{directory}/{}", entry.file_name().display());
            if name.ends_with(ending) {
                tests.push(Test {
                    program: language.to_owned(),
                    name,
                    file: entry.path(),
                    directory: sources(),
                });
            }
        }
    }
    Ok(tests)
}

/// Cargo's message about a program that it has built.
#[derive(Deserialize)]
struct Artifact {
    /// `path+file://DIRECTORY#NAME@VERSION`
    package_id: String,
    manifest_path: PathBuf,
    target: Target,
    profile: Profile,
    executable: PathBuf,
}

#[derive(Deserialize)]
struct Target {
    name: String,
    kind: Vec<String>,
}

#[derive(Deserialize)]
struct Profile {
    test: bool,
}

impl Artifact {
    async fn tests(&self) -> Outcome<Vec<Test>> {
        let package = self.package_id.rsplit(['#', '@']).nth(1).unwrap_or_default();
        let target =
            self.target.kind.first().filter(|it| *it != "test").unwrap_or(&self.target.name);
        let listed = Program::new(&self.executable).args(["--list"]).succeed(LIST_TIMEOUT).await?;
        let test = |name: &str| Test {
            program: format!("{package}/{target}"),
            name: name.to_owned(),
            file: self.executable.clone(),
            directory: self.manifest_path.with_file_name(""),
        };
        Ok(listed.out.lines().filter_map(|it| it.strip_suffix(": test")).map(test).collect())
    }
}
