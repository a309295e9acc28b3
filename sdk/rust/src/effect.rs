//! What a failed call has changed.
//!
//! Every write of the SDK, a transaction or a change in a vault, is noted in the tally of each [`operation`] around it. The tally
//! is task-local, so no call has to pass it on. When an operation fails, its error takes the effect from the tally.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::time::Duration;

use carecord_health::declarations::{Audit, audit_rule};
use serde::Serialize;

use crate::Error;

/// How often an idempotent step is tried while its failure is transient, and the pause between two tries.
pub(crate) const STEP_TRIES: u32 = 8;
const STEP_PAUSE: Duration = Duration::from_millis(100);

tokio::task_local! {
    static TALLY: Arc<Tally>;
}

/// What a call that failed has changed. Audit-log entries of reads, and uploads that no record names, do not count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Effect {
    /// Nothing has changed, and nothing can still change.
    None,
    /// A write was sent and not answered. It may still take effect.
    Unknown,
    /// At least one write has taken effect. The others may not have.
    Partial,
}

impl Effect {
    /// `none`, `unknown` or `partial`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Unknown => "unknown",
            Self::Partial => "partial",
        }
    }
}

/// Runs several calls as one operation: its error tells the effect of all of them, not only of the one that failed.
///
/// Operations can be nested. Calls in a task that `work` spawns are not counted.
pub fn operation<T>(
    work: impl Future<Output = Result<T, Error>>,
) -> impl Future<Output = Result<T, Error>> {
    let (work, tally) = (Box::pin(work), Tally::default());
    async move {
        let (result, tally) = tally.count(work).await;
        let is_unsure = tally.transactions.load(Relaxed) > 0;
        result.map_err(|error| error.with_effect(tally.effect(), is_unsure))
    }
}

/// Like [`operation`], for work with an error type of its own: returns its result, and the effect of its writes.
pub fn observed<T>(work: impl Future<Output = T>) -> impl Future<Output = (T, Effect)> {
    let work = Box::pin(work);
    async move {
        let (result, tally) = Tally::default().count(work).await;
        (result, tally.effect())
    }
}

/// Runs maintenance that the caller did not ask for. Its writes are not counted for the operations around it.
pub(crate) fn aside<T>(work: impl Future<Output = T>) -> impl Future<Output = T> {
    TALLY.scope(Arc::default(), Box::pin(work))
}

/// Runs an idempotent step as an operation, and repeats it while its failure is transient.
///
/// Callers cannot be left to do that: an error after a write is not [retryable](Error::is_retryable).
pub(crate) async fn persist<T, F: Future<Output = Result<T, Error>>>(
    mut step: impl FnMut() -> F,
) -> Result<T, Error> {
    operation(async {
        for _ in 1..STEP_TRIES {
            match step().await {
                Err(error) if error.is_transient() => tokio::time::sleep(STEP_PAUSE).await,
                result => return result,
            }
        }
        step().await
    })
    .await
}

/// Whether a transaction of this function changes anything but the audit log.
pub(crate) fn is_change(chaincode: &str, function: &[u8]) -> bool {
    let rule = str::from_utf8(function).ok().and_then(audit_rule);
    chaincode != carecord_health::NAME || rule != Some(Audit::Access)
}

/// The writes of one operation.
#[derive(Default)]
struct Tally {
    is_done: AtomicBool,
    /// Writes without an answer.
    open: AtomicUsize,
    /// Transactions among them.
    transactions: AtomicUsize,
    outer: Option<Arc<Tally>>,
}

impl Tally {
    async fn count<T>(self, work: impl Future<Output = T>) -> (T, Arc<Self>) {
        let tally = Arc::new(Self { outer: TALLY.try_with(Arc::clone).ok(), ..self });
        (TALLY.scope(Arc::clone(&tally), work).await, tally)
    }

    fn effect(&self) -> Effect {
        match (self.is_done.load(Relaxed), self.open.load(Relaxed)) {
            (true, _) => Effect::Partial,
            (false, 0) => Effect::None,
            (false, _) => Effect::Unknown,
        }
    }
}

/// A write that is being sent. Its effect is unknown until it is settled, also if its future is dropped.
pub(crate) struct Write {
    tally: Option<Arc<Tally>>,
    is_transaction: bool,
    is_settled: AtomicBool,
}

impl Write {
    pub(crate) fn to_ledger() -> Self {
        Self::begin(true)
    }

    pub(crate) fn to_vault() -> Self {
        Self::begin(false)
    }

    fn begin(is_transaction: bool) -> Self {
        let tally = TALLY.try_with(Arc::clone).ok();
        let write = Self { tally, is_transaction, is_settled: AtomicBool::new(false) };
        for tally in write.tallies() {
            tally.open.fetch_add(1, Relaxed);
            tally.transactions.fetch_add(is_transaction.into(), Relaxed);
        }
        write
    }

    /// Notes the answer: the write has taken effect, or it was refused.
    pub(crate) fn settle(&self, is_done: bool) {
        if self.is_settled.swap(true, Relaxed) {
            return;
        }
        for tally in self.tallies() {
            tally.is_done.fetch_or(is_done, Relaxed);
            tally.open.fetch_sub(1, Relaxed);
            tally.transactions.fetch_sub(self.is_transaction.into(), Relaxed);
        }
    }

    pub(crate) fn is_settled(&self) -> bool {
        self.is_settled.load(Relaxed)
    }

    fn tallies(&self) -> impl Iterator<Item = &Tally> {
        std::iter::successors(self.tally.as_deref(), |tally| tally.outer.as_deref())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unreached() -> Result<(), Error> {
        Err(Error::gateway("evaluate", tonic::Status::unavailable("no peer")))
    }

    async fn after(answers: &[Option<bool>]) -> Result<(), Error> {
        for answer in answers {
            let write = Write::to_ledger();
            answer.iter().for_each(|is_done| write.settle(*is_done));
        }
        unreached()
    }

    #[tokio::test]
    async fn an_error_tells_of_all_writes_before_it_and_is_retryable_only_without_one() {
        for (answers, effect, is_unsure) in [
            (&[][..], Effect::None, false),
            (&[Some(false)], Effect::None, false),
            (&[None], Effect::Unknown, true),
            (&[Some(true)], Effect::Partial, false),
            (&[Some(true), None], Effect::Partial, true),
        ] {
            let error = operation(after(answers)).await.unwrap_err();
            assert_eq!((error.effect(), error.is_unsure()), (effect, is_unsure), "{answers:?}");
            assert_eq!(error.is_retryable(), effect == Effect::None);
        }
    }

    #[tokio::test]
    async fn an_inner_operation_counts_for_the_outer_one_and_maintenance_does_not() {
        let outer = operation(async {
            let _ = operation(after(&[Some(true)])).await;
            let inner = operation(after(&[])).await.unwrap_err();
            assert_eq!(inner.effect(), Effect::None);
            unreached()
        });
        assert_eq!(outer.await.unwrap_err().effect(), Effect::Partial);
        assert_eq!(observed(aside(after(&[Some(true)]))).await.1, Effect::None);
    }

    #[tokio::test]
    async fn an_error_of_any_kind_carries_the_effect_and_keeps_its_cause() {
        let failed = operation(async {
            Write::to_vault().settle(true);
            Err::<(), _>(Error::Untrusted("a bad key"))
        });
        let error = failed.await.unwrap_err();
        assert_eq!(error.effect(), Effect::Partial);
        assert!(matches!(error.underlying(), Error::Untrusted("a bad key")));
    }
}
