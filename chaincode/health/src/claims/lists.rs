//! Reading claims: each party sees its own.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    claims::{Claim, keys},
    error,
    ids::Id,
    model::Subject,
    page::{self, Page},
    person,
    vocabulary::{ClaimStatus, Role},
};

/// Most claims that one call looks at; then its page ends, however short.
const SCAN_MAX: usize = 10_000;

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
pub(super) fn get(context: &mut Context<'_>, id: Id) -> Result<Claim, ContractError> {
    let caller = person::caller(context)?;
    let found: Option<Claim> = context.get(&keys::claim(&id))?;
    let found = found.filter(|claim| is_party(&caller, claim));
    found.ok_or_else(|| error::ABSENT.because("no such claim of the caller"))
}

/// `Statement(after, limit, filter)`: the claims of the calling patient, or of the caller's insurer or hospital.
pub(super) fn statement(
    context: &mut Context<'_>,
    mut after: String,
    limit: u32,
    filter: Option<ClaimFilter>,
) -> Result<Page<Claim>, ContractError> {
    let caller = person::caller(context)?;
    let (limit, (kind, whose)) = (page::limit(limit)?, side(&caller));
    let (mut items, mut looked_at) = (Vec::new(), 0);
    loop {
        let listed =
            page::index(context, keys::CLAIM_OF, &[kind, &whose], &after, limit - items.len())?;
        for id in listed.items.iter().filter_map(|a| Id::new(a.first()?.as_str())) {
            let claim = context.get::<Claim>(&keys::claim(&id))?;
            items.extend(claim.filter(|claim| filter.as_ref().is_none_or(|it| it.takes(claim))));
        }
        (after, looked_at) = (listed.next, looked_at + listed.items.len());
        if after.is_empty() || items.len() == limit || looked_at >= SCAN_MAX {
            return Ok(Page { items, next: after });
        }
    }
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

fn is_party(caller: &Subject, claim: &Claim) -> bool {
    match caller.role {
        Role::Patient => caller.id == claim.patient,
        Role::Insurer => caller.msp == claim.insurer,
        _ => caller.msp == claim.provider,
    }
}
