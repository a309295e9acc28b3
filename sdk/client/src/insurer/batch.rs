//! The result of a call on many claims.

use serde::Serialize;

use super::Error;
use crate::claims;

/// What became of each item. One failure does not stop the others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Batch<T> {
    /// The results of the items that succeeded.
    pub done: Vec<T>,
    /// The items that failed.
    pub failed: Vec<Failed>,
    /// The items that wait for another step, such as flagged claims.
    pub held: Vec<Failed>,
}

/// An item that was not completed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Failed {
    /// A claim's id. If a whole member or channel failed, its id or name.
    pub item: String,
    /// The reason.
    pub error: Error,
}

impl<T> From<claims::Batch<T>> for Batch<T> {
    fn from(batch: claims::Batch<T>) -> Self {
        let convert = |all: Vec<claims::Failed>| {
            all.into_iter().map(|it| Failed { item: it.item, error: it.failure.into() }).collect()
        };
        Self { done: batch.done, failed: convert(batch.failed), held: convert(batch.held) }
    }
}

impl<T> Batch<T> {
    pub(super) fn is_retryable(&self) -> bool {
        self.failed.iter().any(|it| it.error.retryable)
    }
}
