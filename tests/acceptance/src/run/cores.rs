//! How busy the machine's cores are, and how much of them a job uses.

use std::collections::BTreeMap;
use std::time::Instant;

/// The unit of the times in `/proc/stat` on every Linux platform.
const TICKS_PER_SECOND: f64 = 100.0;
/// Less spare capacity than this, in cores, is not worth another job.
const SPARE_MIN: f64 = 0.5;

pub(crate) fn count() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// The CPU time that the machine had spent at some moment.
pub(super) struct Usage {
    at: Instant,
    busy_ticks: Option<u64>,
}

impl Usage {
    pub(super) fn now() -> Self {
        let stat = std::fs::read_to_string("/proc/stat").unwrap_or_default();
        Self { at: Instant::now(), busy_ticks: busy_ticks(&stat) }
    }

    /// Whether there was capacity to spare since the previous call. An unknown load counts as a full one.
    pub(super) fn had_spare_capacity(&mut self) -> bool {
        let before = std::mem::replace(self, Self::now());
        let seconds = (self.at - before.at).as_secs_f64();
        self.busy_ticks.zip(before.busy_ticks).is_some_and(|(now, before)| {
            let busy_cores = now.saturating_sub(before) as f64 / TICKS_PER_SECOND / seconds;
            busy_cores + SPARE_MIN < count() as f64
        })
    }
}

/// The CPU time of a job's processes. Nodes detach themselves, so the job's own child process does not account for them.
#[derive(Default)]
pub(super) struct Meter {
    running: BTreeMap<i32, Sample>,
    /// Of the processes that have ended without a parent in the job.
    ended_ticks: u64,
}

struct Sample {
    parent: i32,
    /// Including the children that it has waited for.
    ticks: u64,
}

impl Meter {
    pub(super) fn look_at(&mut self, pids: impl Iterator<Item = i32>) {
        let stat_of = |pid| Some((pid, std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?));
        self.note(pids.filter_map(stat_of));
    }

    fn note(&mut self, stats: impl Iterator<Item = (i32, String)>) {
        let now = stats.filter_map(|(pid, stat)| Some((pid, Sample::parse(&stat)?))).collect();
        let before = std::mem::replace(&mut self.running, now);
        for (pid, sample) in &before {
            if !self.running.contains_key(pid) && !before.contains_key(&sample.parent) {
                self.ended_ticks += sample.ticks;
            }
        }
    }

    /// As of the last look.
    pub(super) fn seconds(&self) -> f64 {
        let running: u64 = self.running.values().map(|sample| sample.ticks).sum();
        (self.ended_ticks + running) as f64 / TICKS_PER_SECOND
    }
}

impl Sample {
    /// The fields are counted from behind the program's name, which can contain spaces.
    fn parse(stat: &str) -> Option<Self> {
        let fields = Vec::from_iter(stat.rsplit_once(')')?.1.split_whitespace());
        let times = fields.get(11..15)?.iter().map(|field| field.parse::<u64>().ok());
        Some(Self { parent: fields.get(1)?.parse().ok()?, ticks: times.sum::<Option<u64>>()? })
    }
}

fn busy_ticks(stat: &str) -> Option<u64> {
    let fields = stat.lines().next()?.strip_prefix("cpu ")?.split_whitespace();
    let ticks: Vec<u64> = fields.map(|it| it.parse().ok()).collect::<Option<_>>()?;
    let [user, nice, system, _idle, _io_wait, irq, soft_irq, stolen] = *ticks.first_chunk()?;
    Some(user + nice + system + irq + soft_irq + stolen)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn idle_time_and_waiting_for_a_disk_are_not_busy() {
        assert_eq!(busy_ticks("cpu  1 2 4 1000 2000 8 16 32 0 0\ncpu0 1 1 1"), Some(63));
        assert_eq!(busy_ticks(""), None);
    }

    #[test]
    fn a_child_counts_once_and_a_detached_node_counts_after_its_end() {
        let stat = |pid: i32, parent: i32, own: u64, children: u64| {
            (pid, format!("{pid} (a b) S {parent} 0 0 0 0 0 0 0 0 0 {own} 0 {children} 0 20"))
        };
        let mut meter = Meter::default();
        meter.note([stat(10, 2, 100, 0), stat(11, 10, 200, 0), stat(12, 1, 400, 0)].into_iter());
        assert_eq!(meter.seconds(), 7.0);
        meter.note([stat(10, 2, 100, 300)].into_iter());
        assert_eq!(meter.seconds(), 8.0);
    }
}
