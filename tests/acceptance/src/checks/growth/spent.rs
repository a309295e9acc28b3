//! What a network and its commands have spent, as the kernel counts it.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::{NodeEntry, read_text};
use serde::Serialize;

use crate::trial::{Trial, process};

const TICKS_A_SECOND: f64 = 100.0;
/// A network that takes less of a processor has nothing left to do.
const IDLE_SHARE: f64 = 0.1;
const IDLE_LOOKS_MAX: usize = 600;

/// Processor time of the nodes and of the commands that have ended, and bytes that the nodes wrote to files and lines.
#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct Spent {
    pub(super) seconds: f64,
    pub(super) bytes: f64,
}

impl Spent {
    pub(super) fn so_far(trial: &Trial) -> Outcome<Self> {
        let own = read_text("/proc/self/stat".as_ref())?;
        // `cutime` and `cstime`, counted from behind the program's name.
        let ticks = own.rsplit(')').next().unwrap_or_default().split_whitespace().skip(13).take(2);
        let ticks: f64 = ticks.filter_map(|it| it.parse::<f64>().ok()).sum();
        let mut spent = Self { seconds: ticks / TICKS_A_SECOND, bytes: 0.0 };
        for node in trial.nodes() {
            spent.seconds += process(node)?.cpu().unwrap_or_default().as_secs_f64();
            spent.bytes += counter(node, "io", "wchar:")?;
        }
        Ok(spent)
    }

    pub(super) fn since(self, trial: &Trial) -> Outcome<Self> {
        let now = Self::so_far(trial)?;
        Ok(Self { seconds: now.seconds - self.seconds, bytes: now.bytes - self.bytes })
    }
}

/// Waits until the nodes have done what earlier work left them.
pub(super) async fn idle(trial: &Trial) -> Outcome<()> {
    for _ in 0..IDLE_LOOKS_MAX {
        let before = Spent::so_far(trial)?;
        tokio::time::sleep(Duration::from_secs(1)).await;
        if before.since(trial)?.seconds < IDLE_SHARE {
            return Ok(());
        }
    }
    Err(Failure::new(Code::Short, "the network does not come to rest"))
}

/// The most memory that one node has had.
pub(super) fn peak_mib(trial: &Trial) -> Outcome<f64> {
    let more = |most: f64, node| Ok(most.max(counter(node, "status", "VmHWM:")? / 1024.0));
    trial.nodes().iter().try_fold(0.0, more)
}

pub(super) fn counter(node: &NodeEntry, file: &str, name: &str) -> Outcome<f64> {
    let text = read_text(format!("/proc/{}/{file}", process(node)?.pid()).as_ref())?;
    let number = text.split_whitespace().skip_while(|word| *word != name).nth(1);
    number
        .and_then(|it| it.parse().ok())
        .ok_or_else(|| Failure::new(Code::Short, format!("the kernel tells no {name}")))
}
