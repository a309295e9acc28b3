//! Other programs that checks run: the carecord binary, cargo, npm, python, git.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::process::{Child, Command};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

/// Lines of a program's last words that a failure shows.
const LAST_LINES: usize = 12;
const POLL: Duration = Duration::from_millis(20);

/// What a program said and how it ended.
#[derive(Debug)]
pub(super) struct Said {
    /// Standard output.
    pub(super) out: String,
    /// Standard error.
    pub(super) err: String,
    /// Whether its exit code was 0.
    pub(super) ok: bool,
    /// How long it ran.
    pub(super) took: Duration,
}

/// A program to be run to its end.
pub(super) struct Program {
    name: String,
    command: Command,
}

/// A program at work, which ends with this.
pub(super) struct Started {
    name: String,
    child: Child,
    out: Spool,
    err: Spool,
    begun: Instant,
}

/// A file that takes what a program says.
struct Spool(PathBuf);

// === impl Program ===

impl Program {
    /// The program `name`, found as the shell finds it.
    pub(super) fn new(name: impl AsRef<OsStr>) -> Self {
        let shown = Path::new(name.as_ref()).file_name().unwrap_or_else(|| name.as_ref());
        let shown = shown.to_string_lossy().into_owned();
        let mut command = Command::new(name);
        command.stdin(Stdio::null()).kill_on_drop(true);
        Self { name: shown, command }
    }

    /// Appends arguments.
    pub(super) fn args<S: AsRef<OsStr>>(mut self, args: impl IntoIterator<Item = S>) -> Self {
        self.command.args(args);
        self
    }

    /// Sets a variable of its environment.
    pub(super) fn env(mut self, name: &str, value: impl AsRef<OsStr>) -> Self {
        self.command.env(name, value);
        self
    }

    /// Takes variables out of its environment.
    pub(super) fn without(mut self, names: &[&str]) -> Self {
        for name in names {
            self.command.env_remove(name);
        }
        self
    }

    /// Runs it in `folder`.
    pub(super) fn within(mut self, folder: &Path) -> Self {
        self.command.current_dir(folder);
        self
    }

    /// Starts it. Output goes through files: a process that it leaves behind would hold a pipe open for ever.
    pub(super) fn start(mut self) -> Outcome<Started> {
        let failed = |error: std::io::Error| {
            Failure::new(Code::Short, format!("cannot run {}: {error}", self.name))
        };
        let (out, err) = (Spool::new(), Spool::new());
        self.command.stdout(out.create().map_err(failed)?);
        self.command.stderr(err.create().map_err(failed)?);
        let begun = Instant::now();
        let child = self.command.spawn().map_err(failed)?;
        Ok(Started { name: self.name, child, out, err, begun })
    }

    /// Runs it, at most for `patience`, and collects what it says.
    pub(super) async fn run(self, patience: Duration) -> Outcome<Said> {
        self.start()?.end(patience).await
    }

    /// Like [`Program::run`]; an exit code other than 0 is a failure that shows the program's last words.
    pub(super) async fn succeed(self, patience: Duration) -> Outcome<Said> {
        let name = self.name.clone();
        let said = self.run(patience).await?;
        if said.ok {
            return Ok(said);
        }
        Err(Failure::new(Code::Short, format!("{name} failed:\n{}", said.last_words())))
    }
}

// === impl Started ===

impl Started {
    /// Whether it says `text` on its standard error before it ends.
    pub(super) async fn says(&mut self, text: &str) -> bool {
        while matches!(self.child.try_wait(), Ok(None)) {
            if self.err.text().contains(text) {
                return true;
            }
            tokio::time::sleep(POLL).await;
        }
        false
    }

    /// What it has written to its standard output so far.
    pub(super) fn out(&self) -> String {
        self.out.text()
    }

    /// The same of its standard error.
    pub(super) fn err(&self) -> String {
        self.err.text()
    }

    /// Whether it has ended by itself.
    pub(super) fn has_ended(&mut self) -> bool {
        !matches!(self.child.try_wait(), Ok(None))
    }

    /// `kill -9`.
    pub(super) async fn kill(mut self) -> Outcome<Said> {
        // One that has ended cannot be killed, and is what was wanted.
        let _ = self.child.start_kill();
        self.end(Duration::from_secs(10)).await
    }

    /// Waits for its end, at most for `patience`, and collects what it has said.
    pub(super) async fn end(mut self, patience: Duration) -> Outcome<Said> {
        let status = tokio::time::timeout(patience, self.child.wait()).await;
        let ok = matches!(status, Ok(Ok(status)) if status.success());
        let (out, err, took) = (self.out.text(), self.err.text(), self.begun.elapsed());
        let said = Said { out, err, ok, took };
        if status.is_ok() {
            return Ok(said);
        }
        let cause = format!("{} ran for more than {} s", self.name, patience.as_secs());
        Err(Failure::new(Code::Short, format!("{cause}\n{}", said.last_words())))
    }
}

// === impl Spool ===

impl Spool {
    fn new() -> Self {
        static NEXT: AtomicU64 = AtomicU64::new(0);
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        let name = format!("carecord-said-{}-{number}", std::process::id());
        Self(std::env::temp_dir().join(name))
    }

    fn create(&self) -> std::io::Result<std::fs::File> {
        std::fs::File::create(&self.0)
    }

    fn text(&self) -> String {
        String::from_utf8_lossy(&std::fs::read(&self.0).unwrap_or_default()).into_owned()
    }
}

impl Drop for Spool {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}

// === impl Said ===

impl Said {
    /// The end of what it said.
    pub(super) fn last_words(&self) -> String {
        let all = format!("{}\n{}", self.out.trim_end(), self.err.trim_end());
        let lines: Vec<&str> = all.lines().filter(|line| !line.trim().is_empty()).collect();
        lines[lines.len().saturating_sub(LAST_LINES)..].join("\n")
    }
}
