//! `carecord tx`.

mod call;
mod explain;
mod found;
mod touched;
mod transient;

use clap::Subcommand;
use serde_json::json;

use crate::chain::TransactionSummary;
use crate::clock::moment;
use crate::error::Outcome;
use crate::output::{Output, table};
pub(super) use call::Call;
use found::{Found, Wanted};

#[derive(Debug, Subcommand)]
pub(super) enum Tx {
    /// Submit a transaction and wait until it is committed.
    Submit(Call),
    /// Evaluate a chaincode function on one peer, without changing the ledger.
    Evaluate(Call),
    /// Show a transaction's block, position and validation code.
    Show(Wanted),
    /// Explain a transaction: endorsers, policy, reads and writes, conflicts, and the duration of each stage.
    Explain(Wanted),
}

// === impl Tx ===

impl Tx {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Submit(call) => call.submit(false, output).await,
            Self::Evaluate(call) => call.evaluate(output).await,
            Self::Show(mut wanted) => {
                let shown = show(&mut wanted, output).await;
                wanted.chain.placed(shown)
            }
            Self::Explain(mut wanted) => {
                let explained = explain::explain(&mut wanted, output).await;
                wanted.chain.placed(explained)
            }
        }
    }
}

async fn show(wanted: &mut Wanted, output: Output) -> Outcome<()> {
    let Found { block, position, summary, raw, .. } = wanted.locate(&wanted.chain.open()?).await?;
    let value = json!({
        "schema": "carecord.tx/v1", "tx_id": summary.tx_id, "block": block, "position": position,
        "validation_code": summary.validation_code, "kind": summary.kind,
        "chaincode": summary.chaincode, "creator_msp_id": summary.creator_msp_id,
        "endorser_msp_ids": summary.endorser_msp_ids,
        "timestamp_unix_s": summary.timestamp_unix_s, "bytes": raw.len(),
    });
    output.result(&value, || people(block, position, &summary));
    Ok(())
}

fn people(block: u64, position: usize, transaction: &TransactionSummary) -> String {
    let or_none = |text: &Option<String>| text.clone().unwrap_or_else(|| "-".to_owned());
    table(
        ["transaction", &transaction.tx_id],
        [
            ["block", &block.to_string()],
            ["position", &format!("{position} (the first is 0)")],
            ["code", &or_none(&transaction.validation_code)],
            ["kind", &transaction.kind],
            ["chaincode", &or_none(&transaction.chaincode)],
            ["creator", &transaction.creator_msp_id],
            ["endorsers", &transaction.endorser_msp_ids.join(", ")],
            ["made at", &moment(transaction.timestamp_unix_s)],
        ]
        .map(|row| row.map(str::to_owned)),
    )
}
