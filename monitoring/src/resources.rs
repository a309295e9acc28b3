//! The open streams, connections, tasks and descriptors of this process, and how near each is to a limit.
//!
//! A leak in any of them ends in an outage long after its cause, so every service exports them. Whatever enforces a limit on
//! streams or connections passes itself to [`watch`], and is asked at each scrape for as long as it exists.

use std::fs;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use prometheus::core::{Collector, Desc};
use prometheus::proto::MetricFamily;
use prometheus::{GaugeVec, Opts};
use tokio::runtime::Handle;

/// The number of tasks at which their usage ratio is 1. Nothing is refused at it. A node that is at all of its limits of calls
/// and connections at once has about half as many, so only a leak gets here.
const TASKS_MAX: usize = 100_000;

/// The limits of this process. Several servers and clients share a process, so they cannot belong to one registry.
static WATCHED: Mutex<Vec<(Resource, Weak<dyn Limited>)>> = Mutex::new(Vec::new());

/// A resource that has limits besides those of the process as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Resource {
    /// Calls in progress, each of which is an HTTP/2 stream.
    Streams,
    /// The connections of a listener.
    Connections,
}

/// Something that enforces a limit on a [`Resource`].
pub trait Limited: Send + Sync {
    /// How much of the limit is used. See [`ratio`].
    fn usage_ratio(&self) -> f64;

    /// The streams that it adds to the count of the process. Only a connection has any: a quota limits the same streams again.
    fn open_streams(&self) -> usize {
        0
    }
}

/// Reads the resources at each scrape.
pub(crate) struct ResourceCollector {
    open: GaugeVec,
    usage: GaugeVec,
    /// The runtime that made the registry. Scrapes may be answered on another.
    runtime: Option<Handle>,
}

/// Includes `limited` in the metrics of this process until its last `Arc` is dropped.
pub fn watch(resource: Resource, limited: &Arc<impl Limited + 'static>) {
    let mut watched = WATCHED.lock();
    // Pruning before the list would grow bounds it by twice the most that ever existed at once, even if nobody scrapes.
    if watched.len() == watched.capacity() {
        watched.retain(|(_, limited)| limited.strong_count() > 0);
    }
    watched.push((resource, Arc::downgrade(limited) as Weak<dyn Limited>));
}

/// `used` as a part of `limit`, from 0 to 1.
pub fn ratio(used: usize, limit: usize) -> f64 {
    (used as f64 / limit.max(1) as f64).min(1.0)
}

/// The ratio of a limit that holders share: that of the largest holder to `each_limit`, or that of all to `total_limit`.
pub fn shared_ratio(
    held: impl Iterator<Item = usize> + Clone,
    each_limit: usize,
    total_limit: usize,
) -> f64 {
    let largest = held.clone().max().unwrap_or_default();
    ratio(largest, each_limit).max(ratio(held.sum(), total_limit))
}

/// The limits on `resource` that still exist. The caller asks them without holding the list's lock.
fn limits_of(resource: Resource) -> Vec<Arc<dyn Limited>> {
    let watched = WATCHED.lock();
    let of_resource = watched.iter().filter(|(limited, _)| *limited == resource);
    of_resource.filter_map(|(_, limited)| limited.upgrade()).collect()
}

fn fullest(limits: &[Arc<dyn Limited>]) -> f64 {
    limits.iter().map(|limited| limited.usage_ratio()).fold(0.0, f64::max)
}

/// What each open descriptor refers to.
fn descriptors() -> Vec<std::path::PathBuf> {
    let entries = fs::read_dir("/proc/self/fd").into_iter().flatten().flatten();
    entries.filter_map(|entry| fs::read_link(entry.path()).ok()).collect()
}

// === impl ResourceCollector ===

impl ResourceCollector {
    pub(crate) fn new() -> Self {
        let gauge = |name, help| {
            GaugeVec::new(Opts::new(name, help), &["resource"])
                .expect("metric names are constants of this program")
        };
        Self {
            open: gauge(
                "carecord_open_resources",
                "Open gRPC streams, connections (all sockets), tasks and file descriptors of the process.",
            ),
            usage: gauge(
                "carecord_resource_usage_ratio",
                "How much of the nearest limit on that resource is used, from 0 to 1.",
            ),
            runtime: Handle::try_current().ok(),
        }
    }

    fn tasks(&self) -> usize {
        let mut runtimes = Vec::from_iter(self.runtime.clone());
        runtimes.extend(Handle::try_current());
        runtimes.dedup_by_key(|runtime| runtime.id());
        runtimes.iter().map(|runtime| runtime.metrics().num_alive_tasks()).sum()
    }

    fn set(&self, resource: &str, open: usize, usage: f64) {
        self.open.with_label_values(&[resource]).set(open as f64);
        self.usage.with_label_values(&[resource]).set(usage);
    }

    fn refresh(&self) {
        let limits = limits_of(Resource::Streams);
        let streams = limits.iter().map(|limited| limited.open_streams()).sum();
        self.set("streams", streams, fullest(&limits));

        // The kernel's list also has the connections that libraries keep, such as those to an object store or an EHR.
        let descriptors = descriptors();
        let sockets = descriptors
            .iter()
            .filter(|target| target.as_os_str().as_encoded_bytes().starts_with(b"socket:"));
        self.set("connections", sockets.count(), fullest(&limits_of(Resource::Connections)));

        let allowed = rustix::process::getrlimit(rustix::process::Resource::Nofile).current;
        let usage = allowed.map_or(0.0, |allowed| ratio(descriptors.len(), allowed as usize));
        self.set("descriptors", descriptors.len(), usage);

        let tasks = self.tasks();
        self.set("tasks", tasks, ratio(tasks, TASKS_MAX));
    }
}

impl Collector for ResourceCollector {
    fn desc(&self) -> Vec<&Desc> {
        [&self.open, &self.usage].into_iter().flat_map(Collector::desc).collect()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        self.refresh();
        [&self.open, &self.usage].into_iter().flat_map(Collector::collect).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Registry;

    struct Connection {
        streams: usize,
    }

    impl Limited for Connection {
        fn usage_ratio(&self) -> f64 {
            ratio(self.streams, 8)
        }

        fn open_streams(&self) -> usize {
            self.streams
        }
    }

    fn read(registry: &Registry, resource: &str) -> (f64, f64) {
        let value = |name| registry.value(&format!("{name}{{resource=\"{resource}\"}}")).unwrap();
        (value("carecord_open_resources"), value("carecord_resource_usage_ratio"))
    }

    #[test]
    fn streams_add_up_and_the_fullest_connection_gives_the_ratio() {
        let registry = Registry::new();
        let quiet = Arc::new(Connection { streams: 1 });
        let busy = Arc::new(Connection { streams: 6 });
        watch(Resource::Streams, &quiet);
        watch(Resource::Streams, &busy);
        assert_eq!(read(&registry, "streams"), (7.0, 0.75));
        drop(busy);
        for _ in 0..10_000 {
            watch(Resource::Streams, &Arc::new(Connection { streams: 8 }));
        }
        assert_eq!(read(&registry, "streams"), (1.0, 0.125));
        assert!(WATCHED.lock().len() < 100, "past connections are forgotten");
    }

    #[test]
    fn a_shared_limit_is_as_near_as_the_largest_holder_or_the_total() {
        assert_eq!(shared_ratio([3, 1].into_iter(), 4, 16), 0.75);
        assert_eq!(shared_ratio([1; 8].into_iter(), 4, 16), 0.5);
    }

    #[test]
    fn tasks_are_counted_although_another_runtime_answers_the_scrape() {
        let runtime = || tokio::runtime::Builder::new_current_thread().build().unwrap();
        let working = runtime();
        let registry = working.block_on(async { Registry::new() });
        for _ in 0..1000 {
            working.spawn(std::future::pending::<()>());
        }
        assert_eq!(working.block_on(async { read(&registry, "tasks") }), (1000.0, 0.01));
        assert_eq!(runtime().block_on(async { read(&registry, "tasks") }), (1000.0, 0.01));
    }

    #[test]
    fn sockets_are_connections_and_descriptors_and_files_are_only_descriptors() {
        let registry = Registry::new();
        let _files = Vec::from_iter((0..100).map(|_| tempfile::tempfile().unwrap()));
        let _sockets =
            Vec::from_iter((0..25).map(|_| std::os::unix::net::UnixStream::pair().unwrap()));
        let (connections, _) = read(&registry, "connections");
        let (descriptors, usage) = read(&registry, "descriptors");
        assert!(connections >= 50.0 && descriptors >= 150.0 && descriptors > connections);
        assert!(usage > 0.0 && usage < 1.0, "{usage}");
    }
}
