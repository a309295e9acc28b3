//! Appointments: slots, requests, batches that are solved and verified here, picks and visits.

use carecord_health::appointments::{
    BatchPart, PART, handed,
    matching::{self, Batch, Solution, Weights},
    model::{BatchHead, BatchResult, Match},
    words::PickReason,
};
use carecord_health::ids::Id;

use super::{Person, json, parse};
use crate::{Contract, Error};

/// Has a frozen batch matched: on the ledger if it is small enough, otherwise here, with the proof handed in.
pub async fn run_batch(admin: &Contract, head: &BatchHead) -> Result<BatchResult, Error> {
    let admin = &admin.routed_once();
    if head.requests.max(head.slots) as usize <= matching::SOLVE_MAX {
        return parse(&admin.submit("appointments:RunMatching", [head.id.to_string()]).await?);
    }
    let handed = handed(&matching::assign(&frozen(admin, head).await?));
    let args = [head.id.to_string(), json(&handed.slots), json(&handed.prices)];
    parse(&admin.submit("appointments:SubmitMatching", args).await?)
}

/// Checks the proof of a batch that was run against what was frozen, here and not at a peer.
pub async fn verify_batch(contract: &Contract, batch: &Id) -> Result<i128, Error> {
    let (contract, id) = (&contract.routed_once(), batch.to_string());
    let head: BatchHead = parse(&contract.evaluate("appointments:GetBatch", [id.clone()]).await?)?;
    let result: BatchResult = parse(&contract.evaluate("appointments:GetResult", [id]).await?)?;
    let frozen = frozen(contract, &head).await?;
    let prices = result.proof.prices.iter().map(|price| price.get()).collect();
    let solution = Solution { slots: result.proof.slots, prices };
    let refuse = |_| Error::Untrusted("the matching of the batch is not proven by its prices");
    matching::verify(&Weights::of(&frozen), &solution).map_err(refuse)
}

/// What was frozen, part by part.
async fn frozen(contract: &Contract, head: &BatchHead) -> Result<Batch, Error> {
    let (mut demands, mut supplies) = (Vec::new(), Vec::new());
    for part in 0..(head.requests.max(head.slots) as usize).div_ceil(PART) {
        let args = [head.id.to_string(), part.to_string()];
        let read: BatchPart = parse(&contract.evaluate("appointments:GetBatchPart", args).await?)?;
        demands.extend(read.demands);
        supplies.extend(read.supplies);
    }
    Ok(Batch::new(demands, supplies))
}

impl Person {
    /// Picks a request for one of the caller's slots; beyond the best ones only with a reason, which stays on the ledger.
    pub async fn pick_request(
        &self,
        request: &Id,
        slot: &Id,
        reason: Option<PickReason>,
    ) -> Result<Match, Error> {
        let mut args = vec![request.to_string(), slot.to_string()];
        let Some(reason) = reason else { return self.submit("appointments:Claim", args).await };
        args.push(reason.as_str().to_owned());
        self.submit("appointments:ClaimBecause", args).await
    }
}
