//! The load: one process for each kind of client, each with its own patient.

use std::ops::Range;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::{read_text, replace_file};
use serde::{Deserialize, Serialize};

use super::{CLIENT_HOST, Outage, rust_client};
use crate::Context;
use crate::lab::Lab;
use crate::program::{Program, Started};
use crate::suite::sources;

pub(super) const KINDS: [&str; 4] = ["rust", "commands", "javascript", "portal"];
/// Clients end when their working directory has this file.
pub(super) const STOP: &str = "stop";
const STEPS: [&str; 4] = ["store", "grant", "open", "revoke"];
const STEP_MS_MAX: u64 = 3_000;
const EXTRA_OUTAGE_MAX: Duration = Duration::from_secs(30);
/// The other hospital's portal, whose relay has to fail over.
const PORTAL: &str = "127.0.0.1:8080";
const TIMEOUT: Duration = Duration::from_secs(120);

/// One line of a client's output.
#[derive(Serialize, Deserialize)]
pub(super) struct Step {
    pub(super) name: String,
    pub(super) begun_ms: u64,
    pub(super) ended_ms: u64,
    pub(super) error: Option<String>,
}

pub(super) struct Clients(Vec<Started>);

/// What each kind of client did.
pub(super) struct Steps(Vec<Vec<Step>>);

pub(super) fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |it| it.as_millis() as u64)
}

/// Gives a busy machine time to finish every kind of step after `since_ms`. [`Steps::judge`] reports one that never does.
pub(super) async fn wait_for_every_step(lab: &Lab, since_ms: u64) {
    let has_finished = |kind: &&str| {
        let log = read_text(&lab.disk(CLIENT_HOST).join(format!("{kind}.log"))).unwrap_or_default();
        let steps = Vec::from_iter(log.lines().filter_map(|it| serde_json::from_str(it).ok()));
        has_every_step(&steps, &(since_ms..u64::MAX))
    };
    let begun = Instant::now();
    while !KINDS.iter().all(has_finished) && begun.elapsed() < EXTRA_OUTAGE_MAX {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

fn has_every_step(steps: &[Step], time: &Range<u64>) -> bool {
    STEPS.iter().all(|name| steps.iter().any(|it| it.name == *name && time.contains(&it.ended_ms)))
}

impl Clients {
    pub(super) async fn start(context: &Context, lab: &Lab) -> Outcome<Self> {
        let find =
            Program::new("bash").args(["-c", ". scripts/env.sh; with_node; command -v node"]);
        let node = find.within(&sources()).succeed(TIMEOUT).await?.out;
        lab.run(CLIENT_HOST, &format!("carecord portal add HospitalB --listen {PORTAL}")).await?;
        let mut started = Vec::new();
        for kind in KINDS {
            // Any command lets the patient's directory learn of the second peer.
            lab.ask(CLIENT_HOST, &format!("consent list --dir ~/{kind} --as {kind}")).await?;
            let client = match kind {
                "rust" => format!("{}={kind} exec \"$CHECKS\"", rust_client::PATIENT),
                _ => format!("exec \"$NODE\" \"$SCRIPT\" {kind} http://{PORTAL}"),
            };
            let shell = lab
                .shell(CLIENT_HOST, &format!("cd; {client} > {kind}.log"))?
                .env("CHECKS", context.runner())
                .env("NODE", node.trim())
                .env("SCRIPT", sources().join("sdk/javascript/checks/failover-client.js"));
            started.push(shell.start()?);
        }
        Ok(Self(started))
    }

    pub(super) async fn stop(self, lab: &Lab) -> Outcome<Steps> {
        let (disk, mut all) = (lab.disk(CLIENT_HOST), Vec::new());
        replace_file(&disk.join(STOP), b"")?;
        for (kind, started) in KINDS.into_iter().zip(self.0) {
            let said = started.end(TIMEOUT).await?;
            if !said.ok {
                return Err(Failure::new(Code::Short, said.last_words()).at(kind));
            }
            let log = read_text(&disk.join(format!("{kind}.log")))?;
            let steps: Result<_, _> = log.lines().map(serde_json::from_str).collect();
            all.push(steps.map_err(|error| Failure::new(Code::Short, error).at(kind))?);
        }
        Ok(Steps(all))
    }
}

impl Steps {
    /// The figure, and what is wrong. Steps between the outages count too, because a host returns then.
    pub(super) fn judge(&self, context: &Context, outages: &[Outage]) -> (String, Vec<String>) {
        let (mut longest, mut wrong) = (Vec::new(), Vec::new());
        for (kind, steps) in KINDS.into_iter().zip(&self.0) {
            let faults = steps.iter().filter_map(|step| step.fault(context, outages));
            wrong.extend(faults.map(|fault| format!("{kind}: {fault}")));
            for Outage { name, time } in outages {
                if !has_every_step(steps, time) {
                    wrong.push(format!("{kind}: not every kind of step ran with {name}"));
                }
            }
            let most = steps.iter().map(Step::took_ms).max().unwrap_or_default();
            longest.push(format!("{kind} {most} ms"));
        }
        let all = || self.0.iter().flatten();
        let failed = all().filter(|it| it.error.is_some()).count();
        (
            format!("{failed} of {} steps failed; longest: {}", all().count(), longest.join(", ")),
            wrong,
        )
    }
}

impl Step {
    fn took_ms(&self) -> u64 {
        self.ended_ms.saturating_sub(self.begun_ms)
    }

    fn fault(&self, context: &Context, outages: &[Outage]) -> Option<String> {
        let slow = (!context.in_time(self.took_ms(), STEP_MS_MAX))
            .then(|| format!("took {} ms", self.took_ms()));
        let when = match outages.iter().rfind(|it| it.time.start <= self.ended_ms) {
            Some(last) if self.begun_ms < last.time.end => format!("with {}", last.name),
            Some(last) => format!("after {}", last.name),
            None => "before any outage".to_owned(),
        };
        Some(format!("{} {when}: {}", self.name, self.error.clone().or(slow)?))
    }
}
