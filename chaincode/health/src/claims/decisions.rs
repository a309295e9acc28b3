//! What was decided on a member's claims, from first to last: an insurer that lost its own file goes through it again.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError, codes, json_object, serde_json};

use crate::{
    claims::{Claim, Enrolment, Sums, keys},
    error,
    ids::{Commitment, Id},
    page, person,
};

/// Most claims and benefit years of a member, and most changes of one of them, that are gone through.
pub const PAST_MAX: usize = 10_000;

json_object! {
    /// The decisions on a member's claims in a benefit year.
    pub struct DecidedYear {
        /// Which year.
        pub year: i64,
        /// What the member has paid in it by now, and how many decisions that stands after.
        pub sums: Sums,
        /// In the order in which they were made; a peer that joined with a snapshot does not know those from before it.
        pub decisions: Vec<PastDecision>,
    }
}

json_object! {
    /// A decision as the ledger took it.
    pub struct PastDecision {
        /// The claim after it.
        pub claim: Claim,
        /// The commitment to what the member had paid after it.
        pub paid: Commitment,
    }
}

/// `Decisions(enrolmentId)`.
pub(crate) fn decisions(
    context: &mut Context<'_>,
    enrolment: Id,
) -> Result<Vec<DecidedYear>, ContractError> {
    let clerk = person::caller(context)?;
    let found: Option<Enrolment> = context.get(&keys::enrolment(&enrolment))?;
    let found = found.filter(|enrolment| enrolment.insurer == clerk.msp);
    let found = found.ok_or_else(|| error::ABSENT.because("no such enrolment of the insurer"))?;
    let mut claims = claims_after(context, &found)?;
    let mut years = Vec::new();
    for year in listed(context, keys::SUMS, &[enrolment.as_str()])? {
        let Ok(year) = year.parse() else { continue };
        let key = keys::sums(&enrolment, year);
        let Some(sums) = context.get(&key)? else { continue };
        let mut decisions = Vec::new();
        for (tx_id, Sums { paid, .. }) in past(context, &key)?.into_iter().rev() {
            // The transaction that changed the sums is the one that decided a claim.
            decisions.extend(claims.remove(&tx_id).map(|claim| PastDecision { claim, paid }));
        }
        years.push(DecidedYear { year, sums, decisions });
    }
    Ok(years)
}

/// The member's claims as each transaction left them.
fn claims_after(
    context: &mut Context<'_>,
    enrolment: &Enrolment,
) -> Result<BTreeMap<String, Claim>, ContractError> {
    let mut claims = BTreeMap::new();
    for id in listed(context, keys::CLAIM_OF, &["p", enrolment.member.as_str()])? {
        let Some(id) = Id::new(id) else { continue };
        let states = past::<Claim>(context, &keys::claim(&id))?;
        claims.extend(states.into_iter().filter(|(_, claim)| claim.enrolment == enrolment.id));
    }
    Ok(claims)
}

/// The next attribute of all keys under a prefix.
fn listed(
    context: &mut Context<'_>,
    object_type: &str,
    prefix: &[&str],
) -> Result<Vec<String>, ContractError> {
    let found = page::index(context, object_type, prefix, "", PAST_MAX)?;
    match found.next.is_empty() {
        true => Ok(found.items.into_iter().flatten().collect()),
        false => Err(error::LIMIT.because("the member has too many claims to go through")),
    }
}

/// What was written under a key, newest first, with the transactions that did.
fn past<T: serde::de::DeserializeOwned>(
    context: &mut Context<'_>,
    key: &str,
) -> Result<Vec<(String, T)>, ContractError> {
    let changes = context.stub().history(key, PAST_MAX)?;
    if changes.len() == PAST_MAX {
        return Err(error::LIMIT.because("the member has too many decisions to go through"));
    }
    let written = changes.into_iter().filter(|change| !change.is_delete);
    let read = written.map(|change| {
        let value = serde_json::from_slice(&change.value);
        Ok((change.tx_id, value.map_err(|error| codes::FAILED.because(error.to_string()))?))
    });
    read.collect()
}
