//! What became of the transactions that this peer's gateway has handled lately. A host judges its health by them (decision 93).

use std::time::Instant;

use carecord_proto::protos::TxValidationCode;

/// The recent results of one channel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Results {
    /// When a transaction last went all the way: endorsed, ordered and committed here.
    pub last_commit: Option<Instant>,
    /// When the first transaction since then set out that has failed, or is still under way. A contract's refusal does not count.
    pub unanswered_since: Option<Instant>,
}

impl Results {
    pub(crate) fn note_attempt(&mut self, now: Instant) {
        self.unanswered_since.get_or_insert(now);
    }

    /// A conflict shows that every step works. Any other invalid transaction does not.
    pub(crate) fn note_commit(&mut self, code: TxValidationCode, now: Instant) {
        use TxValidationCode::{MvccReadConflict, PhantomReadConflict, Valid};
        if matches!(code, Valid | MvccReadConflict | PhantomReadConflict) {
            *self = Self { last_commit: Some(now), unanswered_since: None };
        }
    }
}
