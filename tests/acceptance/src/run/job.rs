//! One test or check as a child process, with its own directories. Nothing that it starts outlives it.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carecord::error::{Failure, Outcome};
use carecord::process::{End, Process};

use super::catalog::Test;
use super::cores::Meter;
use super::tally::Tally;
use super::{child, settings};
use crate::program::{Program, Said};
use crate::{Context, Finding};

/// Every process of a job inherits this variable, also a node that has detached itself.
const MARKER: &str = "CARECORD_JOB";
/// Ends a test that hangs. Checks and measurements have timeouts of their own.
const TEST_TIMEOUT: Duration = Duration::from_secs(20 * 60);
const CHECK_TIMEOUT: Duration = Duration::from_secs(8 * 3_600);
const KILL_TIMEOUT: Duration = Duration::from_secs(10);
const METER_INTERVAL: Duration = Duration::from_secs(2);
const LOG_FILE: &str = "output.log";

#[derive(Default)]
pub(super) struct Job {
    /// The id of the test, or the name of the check.
    pub(super) id: String,
    /// `None` for a check.
    pub(super) test: Option<Test>,
    pub(super) sizes: Vec<(String, usize)>,
    /// Two jobs with a lock in common never run at the same time.
    pub(super) locks: Vec<String>,
    pub(super) is_alone: bool,
    /// The share of the machine that it reserves while it runs, in cores.
    pub(super) cores: f64,
    /// Jobs start in ascending order of this. One without it is left out.
    pub(super) rank: Option<i64>,
}

pub(super) struct Finished {
    pub(super) tally: Tally,
    pub(super) finding: Option<Finding>,
    pub(super) took: Duration,
    pub(super) cpu_seconds: f64,
    /// The file with the output of a job that has failed.
    pub(super) log: Option<PathBuf>,
    /// Whether a job that has failed passed when it was repeated alone. `None` if it was not repeated.
    pub(super) passed_alone: Option<bool>,
}

impl Job {
    /// Runs it as the job with this `number` of the run.
    pub(super) async fn run(&self, context: &Context, number: usize) -> Outcome<Finished> {
        let scratch = Scratch::create(&context.work, number)?;
        let result = scratch.work.join("result");
        let program = match &self.test {
            Some(test) => test.command(&result),
            None => child::command(Program::new(context.runner()), context, &self.id, &result),
        };
        let program = (self.sizes.iter())
            .fold(program, |it, (name, size)| it.env(name, size.to_string()))
            .without(&settings::NOT_INHERITED)
            .env(MARKER, &scratch.work)
            .env("TMPDIR", &scratch.temporary)
            .env("CARECORD_BIN", &context.binary)
            .env("CARECORD_PORT_COUNTER", super::cache().join("port-counter"));
        let timeout = if self.test.is_some() && !context.judges_speed() {
            TEST_TIMEOUT
        } else {
            CHECK_TIMEOUT
        };
        let begun = Instant::now();
        let mut meter = Meter::default();
        let mut running = Box::pin(program.run(timeout));
        let ended = loop {
            match tokio::time::timeout(METER_INTERVAL, &mut running).await {
                Ok(ended) => break ended,
                Err(_) => meter.look_at(scratch.processes().into_iter().map(Process::pid)),
            }
        };
        let said = ended.unwrap_or_else(|failure| Said {
            out: String::new(),
            err: failure.to_string(),
            ok: false,
            took: begun.elapsed(),
        });
        let finding = self.test.is_none().then(|| child::finding(&result, &said));
        let tally = match &finding {
            Some(finding) => Tally::of_check(&self.id, finding),
            None => Tally::of(&said).with_left_out(&result),
        };
        let log = (tally.failed > 0).then(|| scratch.keep(&said, finding.as_ref())).transpose()?;
        Ok(Finished {
            tally,
            finding,
            took: said.took,
            cpu_seconds: meter.seconds(),
            log,
            passed_alone: None,
        })
    }
}

/// A job's directories. Dropping it kills the job's processes, also when the run is interrupted.
struct Scratch {
    work: PathBuf,
    temporary: PathBuf,
}

impl Scratch {
    fn create(run: &Path, number: usize) -> Outcome<Self> {
        let temporary =
            std::env::temp_dir().join(format!("carecord-{}-{number}", std::process::id()));
        let work = run.join(number.to_string());
        for directory in [&work, &temporary] {
            // An earlier run with the same process id may have left a result here.
            let _ = std::fs::remove_dir_all(directory);
            std::fs::create_dir_all(directory).map_err(|error| Failure::file(directory, &error))?;
        }
        Ok(Self { work, temporary })
    }

    /// Saves the output. A work directory with saved output is kept, with the logs of its nodes.
    fn keep(&self, said: &Said, finding: Option<&Finding>) -> Outcome<PathBuf> {
        let remark = finding.and_then(|it| it.remark.as_deref()).unwrap_or_default();
        let log = self.work.join(LOG_FILE);
        std::fs::write(&log, [&said.out, &said.err, remark].concat())
            .map_err(|it| Failure::file(&log, &it))?;
        Ok(log)
    }

    fn processes(&self) -> Vec<Process> {
        let marker = format!("{MARKER}={}\0", self.work.display());
        let is_marked = |pid: &u32| {
            std::fs::read(format!("/proc/{pid}/environ"))
                .is_ok_and(|it| String::from_utf8_lossy(&it).contains(&marker))
        };
        let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
        let pids = entries.filter_map(|it| it.file_name().to_str()?.parse().ok());
        pids.filter(is_marked).filter_map(Process::running).collect()
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // A process may start another before it is killed, so look again until none is left.
        let deadline = Instant::now() + KILL_TIMEOUT;
        while let left @ [_, ..] = &self.processes()[..]
            && Instant::now() < deadline
        {
            for process in left {
                process.end(End::AtOnce);
            }
        }
        let _ = std::fs::remove_dir_all(&self.temporary);
        if !self.work.join(LOG_FILE).exists() {
            let _ = std::fs::remove_dir_all(&self.work);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_takes_its_own_processes_with_it_and_no_others() {
        let run = tempfile::tempdir().unwrap();
        let [(one, mut own), (other, mut foreign)] = [1, 10].map(|number| {
            let scratch = Scratch::create(run.path(), number).unwrap();
            let child =
                std::process::Command::new("sleep").arg("60").env(MARKER, &scratch.work).spawn();
            while scratch.processes().is_empty() {}
            (scratch, child.unwrap())
        });
        drop(one);
        assert!(!own.wait().unwrap().success() && foreign.try_wait().unwrap().is_none());
        drop(other);
        assert!(!foreign.wait().unwrap().success());
    }
}
