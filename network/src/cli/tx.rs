//! `carecord tx`.

mod explain;
mod found;
mod touched;

use clap::{Args, Subcommand};
use serde_json::json;

use crate::chain::TransactionSummary;
use crate::cli::target::Caller;
use crate::clock::moment;
use crate::error::Outcome;
use crate::output::{Output, table};
use crate::session::from_sdk;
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

#[derive(Debug, Args)]
pub(super) struct Call {
    #[command(flatten)]
    caller: Caller,
    /// Name of the chaincode.
    chaincode: String,
    /// Function to call, such as `put` or `records:Open`.
    function: String,
    /// Arguments of the function.
    arguments: Vec<String>,
}

// === impl Tx ===

impl Tx {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Submit(call) => call.caller.placed(submit(&call, output).await),
            Self::Evaluate(call) => call.caller.placed(evaluate(&call, output).await),
            Self::Show(wanted) => wanted.chain.placed(show(&wanted, output).await),
            Self::Explain(wanted) => wanted.chain.placed(explain::explain(&wanted, output).await),
        }
    }
}

async fn submit(call: &Call, output: Output) -> Outcome<()> {
    let session = call.caller.open()?;
    let contract = call.caller.contract(&session, &call.chaincode)?;
    let failed = |error| from_sdk(&error);
    let proposal = contract
        .proposal(&call.function)
        .arguments(call.arguments.clone())
        .build()
        .map_err(failed)?;
    let transaction = proposal.endorse().await.map_err(failed)?;
    let result = text(transaction.result());
    let commit = transaction.submit().await.map_err(failed)?;
    let status = commit.wait_valid().await.map_err(failed)?;
    let value = json!({
        "schema": "carecord.tx/v1",
        "tx_id": commit.tx_id(),
        "block": status.block,
        "validation_code": status.code.as_str_name(),
        "result": result,
    });
    output.result(&value, || {
        let head =
            format!("{} {} in block {}", commit.tx_id(), status.code.as_str_name(), status.block);
        if result.is_empty() { head } else { format!("{head}\n{result}") }
    });
    Ok(())
}

async fn evaluate(call: &Call, output: Output) -> Outcome<()> {
    let session = call.caller.open()?;
    let contract = call.caller.contract(&session, &call.chaincode)?;
    let result = contract
        .evaluate(&call.function, call.arguments.clone())
        .await
        .map_err(|error| from_sdk(&error))?;
    let result = text(&result);
    output
        .result(&json!({"schema": "carecord.evaluation/v1", "result": result}), || result.clone());
    Ok(())
}

async fn show(wanted: &Wanted, output: Output) -> Outcome<()> {
    let Found { block, position, summary, raw, .. } = wanted.find(&wanted.chain.open()?).await?;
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

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
