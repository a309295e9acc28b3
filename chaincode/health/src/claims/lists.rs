//! Reading claims: each party sees its own.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    claims::{Claim, index, keys},
    error,
    ids::{Id, MspId},
    model::Subject,
    page::Page,
    person,
    vocabulary::{ClaimStatus, Role},
};

json_object! {
    /// Which claims are listed; what is left out does not restrict.
    #[derive(Default)]
    pub struct ClaimFilter {
        /// Those in one of these states.
        pub states: Option<Vec<ClaimStatus>>,
        /// Those that are not paid as they are decided now, or those that are.
        pub unpaid: Option<bool>,
        /// Those handed in from then on, seconds since 1970.
        pub from: Option<i64>,
        /// Those handed in before then, seconds since 1970.
        pub until: Option<i64>,
    }
}

/// `Get(claimId)`.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<Claim, ContractError> {
    let caller = person::caller(context)?;
    let found: Option<Claim> = context.get(&keys::claim(&id))?;
    let found = found.filter(|claim| is_party(&caller, claim));
    found.ok_or_else(|| error::ABSENT.because("no such claim of the caller"))
}

/// `Statement(after, limit, filter)`: the claims of the calling patient, or of the caller's insurer or hospital.
pub(crate) fn statement(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
    filter: Option<ClaimFilter>,
) -> Result<Page<Claim>, ContractError> {
    let caller = person::caller(context)?;
    let (kind, whose) = side(&caller);
    index::scan(context, (keys::CLAIM_OF, &[kind, &whose]), after, limit, |context, ids| {
        let claim = context.get::<Claim>(&keys::claim(&ids[0]))?;
        Ok(claim.filter(|claim| filter.as_ref().is_none_or(|it| it.takes(claim))))
    })
}

impl ClaimFilter {
    fn takes(&self, claim: &Claim) -> bool {
        self.states.as_ref().is_none_or(|states| states.contains(&claim.status))
            && self.unpaid.is_none_or(|unpaid| {
                unpaid == (claim.outcome.is_none() || claim.remitted != claim.outcome)
            })
            && self.from.is_none_or(|from| from <= claim.submitted)
            && self.until.is_none_or(|until| claim.submitted < until)
    }
}

/// Under which index a person finds what is theirs.
pub(super) fn side(caller: &Subject) -> (&'static str, String) {
    match caller.role {
        Role::Patient => ("p", caller.id.to_string()),
        Role::Insurer => ("i", caller.msp.to_string()),
        _ => ("o", caller.msp.to_string()),
    }
}

pub(super) fn is_party(caller: &Subject, claim: &Claim) -> bool {
    is_among(caller, &claim.patient, &claim.insurer, &claim.provider)
}

/// Whether the caller is this patient, or works for this insurer or provider.
pub(super) fn is_among(caller: &Subject, patient: &Id, insurer: &MspId, provider: &MspId) -> bool {
    match caller.role {
        Role::Patient => caller.id == *patient,
        Role::Insurer => caller.msp == *insurer,
        _ => caller.msp == *provider,
    }
}
