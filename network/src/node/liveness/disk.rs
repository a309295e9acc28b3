//! A node whose disk has stalled takes itself out of the network.
//!
//! Such a node still answers from memory. An orderer keeps the lead of channels that it cannot write, and a peer keeps its clients
//! waiting, so nobody fails over. The other nodes know how to do without one that is down. The node therefore replaces its process,
//! and the new one waits for the disk before it opens anything.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use crate::base::background::spawn;
use crate::node::run::start_again;

/// The pause between two synced writes.
const INTERVAL: Duration = Duration::from_secs(5);
const TICK: Duration = Duration::from_secs(1);
/// A write has 20 seconds. Ticks are counted, so that a process or a machine that was paused does not blame its disk.
const STALLED_TICKS: u64 = INTERVAL.as_secs() + 20;

/// Returns when the disk of `data_dir` has synced a write, and keeps watching it while the process lives.
pub(in crate::node) fn watch(data_dir: &Path) {
    let mut probe = Probe { directory: data_dir.to_owned(), file: None };
    let (report, reports) = mpsc::sync_channel(1);
    spawn("disk-probe", move || {
        loop {
            probe.write();
            if report.send(()).is_err() {
                return;
            }
            std::thread::sleep(INTERVAL);
        }
    });
    if is_stalled(&reports, INTERVAL.as_secs()) {
        tracing::error!(directory = %data_dir.display(), "waiting for the disk, which does not answer");
        let _ = reports.recv();
    }
    spawn("disk-watch", move || {
        while !is_stalled(&reports, STALLED_TICKS) {}
        // The log may be on the same disk.
        spawn("disk-log", || tracing::error!("the disk does not answer, so the node restarts"));
        std::thread::sleep(TICK);
        let failure = start_again();
        tracing::error!(%failure, "the node ends");
        std::process::exit(1);
    });
}

/// Waits for the next report, and returns whether `ticks` have passed without one.
fn is_stalled(reports: &Receiver<()>, ticks: u64) -> bool {
    for _ in 0..ticks {
        match reports.recv_timeout(TICK) {
            Ok(()) => return false,
            Err(RecvTimeoutError::Timeout) => {}
            // The probe's thread did not start, which says nothing about the disk.
            Err(RecvTimeoutError::Disconnected) => {
                std::thread::sleep(TICK);
                return false;
            }
        }
    }
    true
}

/// One byte in a file without a name, so that no backup or later start finds it.
struct Probe {
    directory: PathBuf,
    file: Option<File>,
}

impl Probe {
    /// An error is an answer too. A full or failing disk is reported by the write that needs it.
    fn write(&mut self) {
        let file = self.file.take().or_else(|| tempfile::tempfile_in(&self.directory).ok());
        let is_synced =
            |file: &File| file.write_all_at(&[1], 0).and_then(|()| file.sync_data()).is_ok();
        self.file = file.filter(is_synced);
    }
}
