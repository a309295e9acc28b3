//! A hospital's own systems, and the commands that join them to the ledger.
//!
//! ```text
//!  MLLP ─▶ feed ───┐
//! EHR or files ─▶ ehr ─┬▶ sync ─▶ records ─▶ chart ─┬▶ facade ─▶ FHIR apps
//!                      └▶ question ─▶ ledger        └▶ care: summary, warnings
//! ```
//!
//! Place in the flow: on top of the client. All of it runs where somebody's keys are, since it reads what is sealed for everybody else.

mod authors;
mod care;
mod chart;
mod downtime;
mod ehr;
mod facade;
mod feed;
mod local_key;
mod preview;
mod question;
mod resource;
mod sync;
#[rustfmt::skip]
mod tables;

use carecord_client::error::Outcome;
use carecord_client::session::{from_sdk, retry};
use carecord_sdk::NO_SUCH_FUNCTION;

pub use downtime::DowntimeReader;
pub use facade::{Admit, Fhir};
pub use feed::FeedFigures;
pub use preview::SyncPreview;
pub use question::Question;
pub use sync::{Sync, SyncObserver, SyncRound};

/// A call of the ledger, again while its failure is a passing one.
async fn ledger<T, F: Future<Output = Result<T, carecord_sdk::Error>>>(
    call: impl Fn() -> F,
) -> Outcome<T> {
    retry(|| Box::pin(call())).await.map_err(|error| from_sdk(&error))
}

/// SHA-256 of several texts, none of which runs into the next, in hexadecimal.
fn digest(parts: &[&str]) -> String {
    use sha2::{Digest, Sha256};
    hex::encode(
        parts
            .iter()
            .fold(Sha256::new(), |all, part| all.chain_update(Sha256::digest(part)))
            .finalize(),
    )
}

/// 128 random bits, in hexadecimal.
fn random() -> Outcome<String> {
    carecord_sdk::health::random_id().map(|id| id.to_string()).map_err(|error| from_sdk(&error))
}
