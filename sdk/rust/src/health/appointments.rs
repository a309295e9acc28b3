//! Appointments: slots, requests, batches that are solved and verified here, picks and visits.

use carecord_health::appointments::{
    PART, handed,
    matching::{self, Batch, Solution, Weights},
    model::{BatchHead, BatchResult, Match},
    words::PickReason,
};
use carecord_health::ids::Id;

use super::Person;
use crate::health::calls;
use crate::{Contract, Error};

/// Has a frozen batch matched: on the ledger if it is small enough, otherwise here, with the proof handed in.
pub async fn run_batch(admin: &Contract, head: &BatchHead) -> Result<BatchResult, Error> {
    let admin = &admin.routed_once();
    if head.requests.max(head.slots) as usize <= matching::SOLVE_MAX {
        return calls::appointments::run_matching(&head.id).send(admin).await;
    }
    let handed = handed(&matching::assign(&frozen(admin, head).await?));
    calls::appointments::submit_matching(&head.id, &handed.slots, &handed.prices).send(admin).await
}

/// Checks the proof of a batch that was run against what was frozen, here and not at a peer.
pub async fn verify_batch(contract: &Contract, batch: &Id) -> Result<i128, Error> {
    let contract = &contract.routed_once();
    let head = calls::appointments::get_batch(batch).send(contract).await?;
    let result = calls::appointments::get_result(batch).send(contract).await?;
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
        let read =
            calls::appointments::get_batch_part(&head.id, part as u32).send(contract).await?;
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
        let call = match reason {
            Some(reason) => calls::appointments::claim_because(request, slot, &reason),
            None => calls::appointments::claim(request, slot),
        };
        self.call(call).await
    }
}
