//! How a continuous synchronisation reports to monitoring.

use carecord_client::error::{Failure, Outcome};
use carecord_client::session::Session;
use carecord_client::state::UserEntry;

use crate::FeedFigures;

/// Follows a continuous synchronisation. It is not called with `--once`.
pub trait SyncObserver {
    /// The synchronisation `name` holds its journal and is about to begin. An error stops it.
    fn started(&self, _session: &Session, _user: &UserEntry, _name: &str) -> Outcome<()> {
        Ok(())
    }

    /// A round has ended, and the next one begins in `pause_s` seconds.
    fn round_ended(&self, _round: Result<SyncRound, &Failure>, _pause_s: u64) {}
}

/// Observes nothing.
impl SyncObserver for () {}

/// The figures of a completed round.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct SyncRound {
    /// Records written.
    pub records: usize,
    /// Patients whose last update failed, in this round or an earlier one.
    pub waiting_patients: usize,
    /// Whether a part of the directory or export was unreadable when it was last read.
    pub is_source_faulty: bool,
    /// None unless the source is an MLLP feed.
    pub feed: Option<FeedFigures>,
}
