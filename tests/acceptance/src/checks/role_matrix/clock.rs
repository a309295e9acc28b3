//! A clock that a check can set forward, for itself and the nodes that it starts.
//!
//! A small library adds what a file says to the time of every process that was started with it, see `clock.c`.

use std::fs::OpenOptions;
use std::future::Future;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::homes::{self, Homes};
use crate::program::Program;
use crate::{Context, Finding};

/// Where the file's name stands while the clock can be set.
const FILE: &str = "CARECORD_CLOCK";
const LIBRARY: &str = include_str!("clock.c");
/// How long compiling that takes at most.
const COMPILED: Duration = Duration::from_secs(60);

type Work<'a> = Pin<Box<dyn Future<Output = Outcome<Finding>> + 'a>>;

/// The clock of this process and of its children.
pub(in crate::checks) struct Clock {
    file: PathBuf,
    ahead_s: i64,
}

// === impl Clock ===

impl Clock {
    /// The clock that this process was started with.
    pub(in crate::checks) fn open() -> Outcome<Self> {
        let file = std::env::var_os(FILE).map(PathBuf::from);
        let file = file.ok_or_else(|| Failure::new(Code::Short, "the clock cannot be set"))?;
        Ok(Self { file, ahead_s: 0 })
    }

    /// Sets it forward, for every process at once.
    pub(in crate::checks) fn forward(&mut self, seconds: i64) -> Outcome<()> {
        self.ahead_s += seconds;
        write(&self.file, self.ahead_s)
    }
}

/// Runs `work` in a process of its own whose clock can be set, and answers what that process found.
pub(in crate::checks) async fn with_clock<'a>(
    context: &'a Context,
    name: &'static str,
    patience: Duration,
    work: impl FnOnce(&'a Context) -> Work<'a>,
) -> Outcome<Finding> {
    if std::env::var_os(FILE).is_some() {
        return work(context).await;
    }
    let library = compiled(&context.work).await?;
    let (file, report) = (context.work.join("clock"), context.work.join(format!("{name}.json")));
    write(&file, 0)?;
    let own = std::env::current_exe().map_err(|error| Failure::new(Code::File, error))?;
    let said = Program::new(own)
        .env("LD_PRELOAD", library)
        .env(FILE, &file)
        .env("ONLY", name)
        .env("GROUP", "")
        .env(homes::VARIABLE, context.homes.map_or("", Homes::word))
        .env("SCALE", context.scale.to_string())
        .env("CARECORD_REPORT", &report)
        .run(patience)
        .await?;
    let text = std::fs::read(&report).map_err(|_| Failure::new(Code::Short, said.last_words()))?;
    let found: serde_json::Value =
        serde_json::from_slice(&text).map_err(|error| Failure::new(Code::Short, error))?;
    let check = &found["checks"][0];
    let finding =
        Finding::new(check["figure"].as_str().unwrap_or_default(), check["verdict"] == "ok");
    let finding = finding.details(&check["details"]);
    Ok(match check["remark"].as_str() {
        Some(remark) => finding.remark(remark),
        None => finding,
    })
}

/// The library, in `dir`.
async fn compiled(dir: &Path) -> Outcome<PathBuf> {
    let (source, library) = (dir.join("clock.c"), dir.join("clock.so"));
    std::fs::write(&source, LIBRARY).map_err(|error| Failure::file(&source, &error))?;
    let cc = Program::new("cc").args(["-shared", "-fPIC", "-O2", "-o"]).args([&library, &source]);
    cc.succeed(COMPILED).await?;
    Ok(library)
}

/// Writes in place: processes have the file in their memory.
fn write(file: &Path, ahead_s: i64) -> Outcome<()> {
    let opened = OpenOptions::new().write(true).create(true).truncate(false).open(file);
    let written = opened.and_then(|mut file| file.write_all(&ahead_s.to_ne_bytes()));
    written.map_err(|error| Failure::file(file, &error))
}
