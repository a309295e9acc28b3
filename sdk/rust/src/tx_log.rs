//! The ids of the transactions that a piece of work has committed.
//!
//! The log is task-local, so no call has to pass it on. It lists valid transactions that change more than the audit log.

use std::cell::RefCell;
use std::collections::VecDeque;

/// The most ids that are kept until they are taken. Older ones are dropped.
const TX_IDS_MAX: usize = 100_000;

tokio::task_local! {
    static COMMITTED: RefCell<VecDeque<String>>;
}

/// Runs `work` with a log of its own. Transactions of tasks that it spawns are not listed.
pub fn scope<T>(work: impl Future<Output = T>) -> impl Future<Output = T> {
    COMMITTED.scope(RefCell::default(), Box::pin(work))
}

/// Removes and returns the ids logged so far, oldest first. Outside a [`scope`] there are none.
pub fn take() -> Vec<String> {
    COMMITTED.try_with(RefCell::take).unwrap_or_default().into()
}

/// Whether [`take`] would return nothing.
pub fn is_empty() -> bool {
    COMMITTED.try_with(|ids| ids.borrow().is_empty()).unwrap_or(true)
}

pub(crate) fn append(tx_id: &str) {
    let _ = COMMITTED.try_with(|ids| {
        let mut ids = ids.borrow_mut();
        if ids.len() == TX_IDS_MAX {
            ids.pop_front();
        }
        ids.push_back(tx_id.to_owned());
    });
}
