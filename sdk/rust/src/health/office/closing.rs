//! Recording a death, linking a duplicate account, and undoing either (decision 89).

use carecord_health::closure::{ClosureProgress, NewClosure};
use carecord_health::ids::Id;

use crate::effect::persist;
use crate::health::{Person, calls};
use crate::{Error, operation};

impl Person {
    /// Proposes or approves a closure. Returns false while it waits for the second party. Idempotent.
    pub async fn close_account(&self, terms: &NewClosure) -> Result<bool, Error> {
        finished(|| self.call(calls::office::close(terms))).await
    }

    /// Undoes a closure, or withdraws its proposal. Idempotent.
    pub async fn reopen_account(&self, patient: &Id) -> Result<(), Error> {
        finished(|| self.call(calls::office::reopen(patient))).await.map(drop)
    }
}

async fn finished<F: Future<Output = Result<ClosureProgress, Error>>>(
    step: impl Fn() -> F,
) -> Result<bool, Error> {
    operation(async {
        loop {
            match persist(&step).await? {
                ClosureProgress::Unfinished => {}
                last => return Ok(last == ClosureProgress::Done),
            }
        }
    })
    .await
}
