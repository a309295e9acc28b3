//! Waits for other people and other hosts, which can take so long that the user must be told why.

use std::time::Duration;

use carecord_wait::{Unmet, until};
use parking_lot::Mutex;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;

/// Repeats `step` as [`until`] does, and prints each new cause. At the timeout, the failure has that cause and `hint`.
pub(crate) async fn until_told<T, F: Future<Output = Result<T, Unmet<Failure>>>>(
    timeout: Duration,
    output: Output,
    hint: &str,
    step: impl Fn() -> F,
) -> Outcome<T> {
    let told = Mutex::new(String::new());
    until(timeout, || async {
        match step().await {
            Err(Unmet::NotYet(failure)) => {
                let cause = failure.placed_cause();
                if std::mem::replace(&mut *told.lock(), cause.clone()) != cause {
                    output.note(&format!("waiting: {cause}"));
                }
                Err(Unmet::NotYet(Failure::new(Code::Waiting, cause).hint(hint)))
            }
            ended => ended,
        }
    })
    .await
}
