//! The JavaScript SDK, in one Node process that serves all histories. Requests and answers are lines of JSON.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use carecord::error::Outcome;
use serde_json::json;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdout, Command};
use tokio::sync::oneshot;

use super::super::broken;
use super::{Answer, Interruption, InterruptionKind, Request};
use crate::suite::sources;

const START: &str =
    ". scripts/env.sh && with_node && exec node sdk/javascript/checks/access-model.js \"$@\"";
/// At which message, sent or received, a request is interrupted: at least and at most.
const MESSAGES: (u32, u32) = (2, 40);

/// The requests that have not been answered, by number.
type Waiting = Arc<Mutex<BTreeMap<u64, oneshot::Sender<Outcome<Answer>>>>>;

/// Starts its process when it is first needed, and again after each kill.
pub(in super::super) struct Driver {
    dir: PathBuf,
    /// The name of the planted fault, if there is one.
    fault: &'static str,
    process: tokio::sync::Mutex<Option<(Child, Waiting)>>,
    next: AtomicU64,
}

impl Driver {
    pub(in super::super) fn new(dir: &Path, fault: &'static str) -> Self {
        Self { dir: dir.to_owned(), fault, process: None.into(), next: AtomicU64::new(0) }
    }

    /// Kills the process with SIGKILL. The requests under way end as [`Answer::Killed`].
    pub(in super::super) async fn kill(&self) -> Outcome<()> {
        let Some((mut child, waiting)) = self.process.lock().await.take() else { return Ok(()) };
        let unanswered = std::mem::take(&mut *locked(&waiting));
        child.kill().await.map_err(broken)?;
        for sender in unanswered.into_values() {
            let _ = sender.send(Ok(Answer::Killed));
        }
        Ok(())
    }

    pub(super) async fn send(
        &self,
        request: &Request,
        interruption: Option<Interruption>,
    ) -> Outcome<Answer> {
        let interruption = interruption.map(|it| {
            let org = match it.kind {
                InterruptionKind::Disconnect(Some(org)) => Some(org.msp_id()),
                _ => None,
            };
            json!({"at": it.between(MESSAGES.0, MESSAGES.1), "kill": it.kind == InterruptionKind::Kill, "org": org})
        });
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let line = format!("{}\n", json!([number, request, interruption]));
        let (sender, answer) = oneshot::channel();
        {
            let mut process = self.process.lock().await;
            let (child, waiting) = match &mut *process {
                Some(running) => running,
                none => none.insert(self.start()?),
            };
            locked(waiting).insert(number, sender);
            let input = child.stdin.as_mut().ok_or_else(|| broken("Node has no input"))?;
            input.write_all(line.as_bytes()).await.map_err(broken)?;
        }
        answer.await.map_err(|_| broken("Node exited before it answered"))?
    }

    fn start(&self) -> Outcome<(Child, Waiting)> {
        let mut command = Command::new("bash");
        command.args(["-c", START, "bash"]).arg(&self.dir).arg(self.fault).current_dir(sources());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
        let mut child = command.spawn().map_err(broken)?;
        let output = child.stdout.take().ok_or_else(|| broken("Node has no output"))?;
        let waiting = Waiting::default();
        tokio::spawn(dispatch(output, Arc::clone(&waiting)));
        Ok((child, waiting))
    }
}

/// Hands each answer to its request, until the process exits.
async fn dispatch(output: ChildStdout, waiting: Waiting) {
    let mut lines = BufReader::new(output).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        let Ok((number, answer)) = serde_json::from_str::<(u64, serde_json::Value)>(&line) else {
            break;
        };
        let answer =
            serde_json::from_value(answer).map_err(|_| broken(format!("Node answered {line}")));
        if let Some(sender) = locked(&waiting).remove(&number) {
            let _ = sender.send(answer);
        }
    }
    locked(&waiting).clear();
}

fn locked(waiting: &Waiting) -> MutexGuard<'_, BTreeMap<u64, oneshot::Sender<Outcome<Answer>>>> {
    waiting.lock().unwrap_or_else(PoisonError::into_inner)
}
