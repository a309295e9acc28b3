//! How busy the machine's cores are.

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
}
