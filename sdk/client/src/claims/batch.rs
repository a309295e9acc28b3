//! The result of work on many items, in which one failure does not stop the others.

use serde::{Serialize, Serializer};
use serde_json::json;

use crate::error::{Failure, Outcome};

/// What became of each item.
#[derive(Clone, Debug, Serialize)]
pub struct Batch<T> {
    /// The results of the items that succeeded.
    pub done: Vec<T>,
    /// The items that failed.
    pub failed: Vec<Failed>,
    /// The items that wait for another step, such as flagged claims. They are not failures.
    pub held: Vec<Failed>,
}

/// An item that was not completed.
#[derive(Clone, Debug)]
pub struct Failed {
    /// A claim's id. If a whole member or channel failed, its id or name.
    pub item: String,
    /// The reason.
    pub failure: Failure,
}

impl<T> Default for Batch<T> {
    fn default() -> Self {
        Self { done: Vec::new(), failed: Vec::new(), held: Vec::new() }
    }
}

impl<T> Batch<T> {
    pub(super) fn fail(&mut self, item: &impl ToString, failure: Failure) {
        self.failed.push(Failed { item: item.to_string(), failure });
    }

    pub(super) fn hold(&mut self, item: &impl ToString, failure: Failure) {
        self.held.push(Failed { item: item.to_string(), failure });
    }

    /// Returns the value, or records the failure.
    pub(super) fn check<V>(&mut self, item: &impl ToString, result: Outcome<V>) -> Option<V> {
        result.map_err(|failure| self.fail(item, failure)).ok()
    }

    pub(crate) fn add(&mut self, item: &impl ToString, result: Outcome<T>) {
        let done = self.check(item, result);
        self.done.extend(done);
    }
}

impl Serialize for Failed {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { item, failure } = self;
        let (code, cause, hint) = (failure.code(), failure.placed_cause(), failure.what_to_do());
        json!({"item": item, "code": code, "cause": cause, "hint": hint}).serialize(serializer)
    }
}
