//! What it takes to finish storing a record after an interruption: its id and its data key.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use carecord_health::error::TAKEN;
use carecord_health::ids::Id;

use super::random_id;
use crate::seal::DataKey;
use crate::{Effect, Error};

/// Interrupted uploads that a process remembers; the oldest one makes room.
const UNFINISHED_MAX: usize = 1_000;
const ID_BYTES: usize = 32;

/// By a digest of what was to be stored.
static UNFINISHED: Mutex<VecDeque<([u8; 32], Upload)>> = Mutex::new(VecDeque::new());

/// The id and the data key of one new record. Use it for one content only.
///
/// [`Person::store_record`](super::Person::store_record) makes one record of it, however often it is called.
#[derive(Clone, Debug)]
pub struct Upload {
    pub(super) id: Id,
    pub(super) key: DataKey,
    /// Whether the id is random, and no call has had it yet.
    is_unused: Arc<AtomicBool>,
}

impl Upload {
    /// For a record with a random id.
    pub fn new() -> Result<Self, Error> {
        Ok(Self { is_unused: Arc::new(true.into()), ..Self::with_id(random_id()?)? })
    }

    /// For a record with this id.
    pub fn with_id(id: Id) -> Result<Self, Error> {
        Ok(Self { id, key: DataKey::random()?, is_unused: Arc::default() })
    }

    /// The record's id.
    pub fn id(&self) -> &Id {
        &self.id
    }

    /// To keep it until the record is stored. The bytes hold the data key: protect them like the content, and delete them afterwards.
    pub fn to_bytes(&self) -> Vec<u8> {
        [self.id.as_str().as_bytes(), self.key.as_bytes()].concat()
    }

    /// Reads what [`Upload::to_bytes`] returned.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (id, key) = bytes.split_at_checked(ID_BYTES)?;
        let id = Id::new(std::str::from_utf8(id).ok()?)?;
        Some(Self { id, key: DataKey::from_bytes(key)?, is_unused: Arc::default() })
    }

    /// Whether a repeat needs it after this error; `was_sent` if an earlier call may have stored the record.
    pub fn is_needed_after(error: &Error, was_sent: bool) -> bool {
        error.effect() != Effect::None || was_sent && !error.is_refused(TAKEN.id)
    }

    /// Notes a use, and returns whether it is the first. There is then no earlier record to look for. If a copy of the bytes was
    /// used elsewhere, the ledger refuses the id as taken.
    pub(super) fn begin_use(&self) -> bool {
        self.is_unused.swap(false, Ordering::Relaxed)
    }

    /// Takes the one that an interrupted call with this digest has left.
    pub(super) fn recall(digest: &[u8; 32]) -> Option<Self> {
        let mut all = unfinished();
        let at = all.iter().position(|(of, _)| of == digest)?;
        all.remove(at).map(|(_, upload)| upload)
    }

    /// Leaves it for the next call with this digest.
    pub(super) fn remember(self, digest: [u8; 32]) {
        let mut all = unfinished();
        if all.len() >= UNFINISHED_MAX {
            all.pop_front();
        }
        all.push_back((digest, self));
    }
}

fn unfinished() -> MutexGuard<'static, VecDeque<([u8; 32], Upload)>> {
    UNFINISHED.lock().unwrap_or_else(PoisonError::into_inner)
}
