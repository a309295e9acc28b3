//! What `/proc/self` tells about the process, under the names that Prometheus clients use.

use std::fs;

use prometheus::{
    Gauge, Opts,
    core::{Collector, Desc},
    proto::MetricFamily,
};

/// What the system counts in: ARM machines with pages of 16 or 64 KiB are common.
#[derive(Debug, Clone, Copy)]
struct Units {
    page_bytes: f64,
    ticks_per_second: f64,
}

/// Reads `/proc/self` at each scrape.
#[derive(Debug)]
pub(crate) struct ProcessCollector {
    cpu_seconds: Gauge,
    resident_bytes: Gauge,
    virtual_bytes: Gauge,
    open_fds: Gauge,
    max_fds: Gauge,
    start_time: Gauge,
    threads: Gauge,
}

// === impl ProcessCollector ===

impl ProcessCollector {
    pub(crate) fn new() -> Self {
        Self {
            cpu_seconds: gauge("process_cpu_seconds_total", "User and system CPU time spent."),
            resident_bytes: gauge("process_resident_memory_bytes", "Resident memory size."),
            virtual_bytes: gauge("process_virtual_memory_bytes", "Virtual memory size."),
            open_fds: gauge("process_open_fds", "Number of open file descriptors."),
            max_fds: gauge("process_max_fds", "Maximum number of open file descriptors."),
            start_time: gauge("process_start_time_seconds", "Start time since the Unix epoch."),
            threads: gauge("process_threads", "Number of OS threads."),
        }
    }

    fn all(&self) -> [&Gauge; 7] {
        [
            &self.cpu_seconds,
            &self.resident_bytes,
            &self.virtual_bytes,
            &self.open_fds,
            &self.max_fds,
            &self.start_time,
            &self.threads,
        ]
    }

    fn refresh(&self) {
        if let Ok(stat) = fs::read_to_string("/proc/self/stat") {
            self.set(&stat, Units::of_system());
        }
        if let Ok(entries) = fs::read_dir("/proc/self/fd") {
            self.open_fds.set(entries.count() as f64);
        }
        if let Some(limit) = max_fds() {
            self.max_fds.set(limit);
        }
    }

    /// Takes the numbers of `/proc/self/stat`.
    fn set(&self, stat: &str, units: Units) {
        let Some(fields) = after_name(stat) else { return };
        let field = |index: usize| fields.get(index).copied().unwrap_or(0.0);
        // Numbered from the field after the command name (proc(5) counts it as field 3).
        self.cpu_seconds.set((field(11) + field(12)) / units.ticks_per_second);
        self.threads.set(field(17));
        self.start_time.set(boot_time() + field(19) / units.ticks_per_second);
        self.virtual_bytes.set(field(20));
        self.resident_bytes.set(field(21) * units.page_bytes);
    }
}

// === impl Units ===

impl Units {
    fn of_system() -> Self {
        Self {
            page_bytes: rustix::param::page_size() as f64,
            ticks_per_second: rustix::param::clock_ticks_per_second().max(1) as f64,
        }
    }
}

impl Collector for ProcessCollector {
    fn desc(&self) -> Vec<&Desc> {
        self.all().into_iter().flat_map(Collector::desc).collect()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        self.refresh();
        self.all().into_iter().flat_map(Collector::collect).collect()
    }
}

pub(crate) fn gauge(name: &str, help: &str) -> Gauge {
    Gauge::with_opts(Opts::new(name, help)).expect("metric names are constants of this program")
}

/// The numbers of `/proc/self/stat` after the command name, which may itself hold spaces.
fn after_name(stat: &str) -> Option<Vec<f64>> {
    let (_, rest) = stat.rsplit_once(')')?;
    Some(rest.split_whitespace().map(|field| field.parse().unwrap_or(0.0)).collect())
}

fn boot_time() -> f64 {
    let stat = fs::read_to_string("/proc/stat").unwrap_or_default();
    stat.lines().find_map(|line| line.strip_prefix("btime ")?.trim().parse().ok()).unwrap_or(0.0)
}

fn max_fds() -> Option<f64> {
    let limits = fs::read_to_string("/proc/self/limits").ok()?;
    let line = limits.lines().find_map(|line| line.strip_prefix("Max open files"))?;
    line.split_whitespace().next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_is_counted_in_the_pages_of_the_system() {
        let collector = ProcessCollector::new();
        let stat = "7 (a (b) c) S 1 7 7 0 -1 0 0 0 0 0 300 200 0 0 20 0 9 0 500 8192 3 0";
        collector.set(stat, Units { page_bytes: 65_536.0, ticks_per_second: 250.0 });
        assert_eq!(collector.resident_bytes.get(), 3.0 * 65_536.0);
        assert_eq!((collector.cpu_seconds.get(), collector.threads.get()), (2.0, 9.0));

        // The kernel names the same size for this program's own pages.
        let maps = fs::read_to_string("/proc/self/smaps").unwrap();
        let size = maps.lines().find_map(|line| line.strip_prefix("KernelPageSize:")).unwrap();
        let kib: f64 = size.trim().trim_end_matches(" kB").parse().unwrap();
        assert_eq!(Units::of_system().page_bytes, kib * 1024.0);
    }
}
