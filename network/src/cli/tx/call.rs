//! One call of a chaincode function, shared by `carecord tx` and `carecord chaincode`.

use carecord_sdk::ProposalBuilder;
use clap::Args;
use serde_json::json;

use super::transient::Transient;
use crate::cli::target::Caller;
use crate::error::Outcome;
use crate::output::Output;
use crate::session::{Session, from_sdk};

#[derive(Debug, Args)]
pub(in crate::cli) struct Call {
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    transient: Transient,
    /// Organisations whose peers run the call, by name or MSP id, separated by commas. Default: the gateway chooses.
    #[arg(long, value_name = "ORGANISATIONS", value_delimiter = ',')]
    endorsers: Vec<String>,
    /// Name of the chaincode.
    chaincode: String,
    /// Function to call, such as `put` or `records:Open`.
    function: String,
    /// Arguments of the function.
    arguments: Vec<String>,
}

impl Call {
    /// Submits the call, and waits until it is committed.
    pub(in crate::cli) async fn submit(&self, is_init: bool, output: Output) -> Outcome<()> {
        let (tx_id, block, result) = self.caller.placed(self.commit(is_init).await)?;
        let value = json!({
            "schema": "carecord.tx/v1", "tx_id": tx_id, "block": block,
            "validation_code": "VALID", "result": result,
        });
        output.result(&value, || {
            let head = format!("{tx_id} VALID in block {block}");
            if result.is_empty() { head } else { format!("{head}\n{result}") }
        });
        Ok(())
    }

    /// Evaluates the call on one peer.
    pub(in crate::cli) async fn evaluate(&self, output: Output) -> Outcome<()> {
        let failed = |error| from_sdk(&error);
        let answer = self.proposal()?.build().map_err(failed)?.evaluate().await;
        let result = self.caller.placed(answer.map_err(failed))?;
        let result = String::from_utf8_lossy(&result).into_owned();
        let value = json!({"schema": "carecord.evaluation/v1", "result": result});
        output.result(&value, || result);
        Ok(())
    }

    /// The transaction's id, its block and the function's result.
    async fn commit(&self, is_init: bool) -> Outcome<(String, u64, String)> {
        let failed = |error| from_sdk(&error);
        let proposal = self.proposal()?;
        let proposal = if is_init { proposal.init() } else { proposal };
        let transaction = proposal.build().map_err(failed)?.endorse().await.map_err(failed)?;
        let result = String::from_utf8_lossy(transaction.result()).into_owned();
        let commit = transaction.submit().await.map_err(failed)?;
        let status = commit.wait_valid().await.map_err(failed)?;
        Ok((commit.tx_id().to_owned(), status.block, result))
    }

    fn proposal(&self) -> Outcome<ProposalBuilder> {
        let session = self.caller.open()?;
        let contract = self.caller.contract(&session, &self.chaincode)?;
        let endorsers = self.endorsers.iter().map(|name| msp_id(&session, name));
        let mut proposal = contract
            .proposal(&self.function)
            .arguments(self.arguments.clone())
            .organisations(endorsers.collect::<Outcome<Vec<_>>>()?);
        for (name, value) in self.transient.read()? {
            proposal = proposal.transient(name, value);
        }
        Ok(proposal)
    }
}

/// The MSP id of an organisation that is given by its name or its MSP id.
fn msp_id(session: &Session, given: &str) -> Outcome<String> {
    if session.file().peers().any(|peer| peer.msp_id == given) {
        return Ok(given.to_owned());
    }
    Ok(session.file().organisation(given)?.msp_id.clone())
}
