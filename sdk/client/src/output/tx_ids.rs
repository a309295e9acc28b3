//! Reports the transactions that a command has committed.

use carecord_sdk::tx_log;
use serde::Serialize;

use super::Output;
use crate::error::Outcome;

/// The most ids that are printed as text.
const PRINTED_MAX: usize = 10;

#[derive(Serialize)]
struct WithIds<'a, T> {
    #[serde(flatten)]
    result: &'a T,
    tx_ids: Vec<String>,
}

impl Output {
    /// Runs a command, and reports its transactions: as `tx_ids` in its JSON result, or else on standard error.
    pub fn with_tx_ids(
        self,
        command: impl Future<Output = Outcome<()>>,
    ) -> impl Future<Output = Outcome<()>> {
        let command = Box::pin(command);
        tx_log::scope(async move {
            command.await?;
            let ids = tx_log::take();
            for id in ids.iter().take(PRINTED_MAX) {
                self.note(&format!("transaction {id}"));
            }
            if ids.len() > PRINTED_MAX {
                self.note(&format!("and {} more transactions", ids.len() - PRINTED_MAX));
            }
            Ok(())
        })
    }
}

/// A result as JSON. Only Carecord's own formats get the extra field, so a FHIR resource stays valid.
pub(super) fn to_json(result: &impl Serialize) -> serde_json::Result<String> {
    if tx_log::is_empty() || serde_json::to_value(result)?.get("schema").is_none() {
        return serde_json::to_string_pretty(result);
    }
    serde_json::to_string_pretty(&WithIds { result, tx_ids: tx_log::take() })
}
