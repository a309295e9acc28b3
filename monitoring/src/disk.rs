//! The room on the file system that holds a node's data.

use std::path::PathBuf;

use prometheus::{
    Gauge,
    core::{Collector, Desc},
    proto::MetricFamily,
};

use crate::process::gauge;

/// Asks the file system at each scrape.
#[derive(Debug)]
pub(crate) struct DiskCollector {
    folder: PathBuf,
    free: Gauge,
    size: Gauge,
}

impl DiskCollector {
    pub(crate) fn new(folder: PathBuf) -> Self {
        Self {
            folder,
            free: gauge(
                "carecord_disk_free_bytes",
                "Free space on the disk that holds the node's data.",
            ),
            size: gauge("carecord_disk_size_bytes", "Size of the disk that holds the node's data."),
        }
    }
}

impl Collector for DiskCollector {
    fn desc(&self) -> Vec<&Desc> {
        [self.free.desc(), self.size.desc()].concat()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        let Ok(disk) = rustix::fs::statvfs(&self.folder) else { return Vec::new() };
        self.free.set(disk.f_bavail as f64 * disk.f_frsize as f64);
        self.size.set(disk.f_blocks as f64 * disk.f_frsize as f64);
        [self.free.collect(), self.size.collect()].concat()
    }
}
