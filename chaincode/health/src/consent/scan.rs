//! Reads all of a patient's grants, whoever their grantee is.

use carecord_chaincode::{Context, ContractError};

use crate::{
    consent::{grant::Grant, inherited},
    error,
    ids::Id,
    page::{self, Page},
    store,
};

/// A patient's grants, ended ones included, are read in so many pages of so many.
const GRANT_PAGES_MAX: usize = 100;
const GRANTS_AT_ONCE: usize = 200;

/// A patient's grants that have not ended.
pub(crate) fn all_grants(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<Vec<Grant>, ContractError> {
    let (now, mut after, mut grants) = (context.now(), String::new(), Vec::new());
    for _ in 0..GRANT_PAGES_MAX {
        let listed = grants_in(context, "grant", patient, &after, GRANTS_AT_ONCE)?;
        grants.extend(listed.items.into_iter().filter(|it| it.revoked.is_none() && now < it.until));
        if listed.next.is_empty() {
            return Ok(grants);
        }
        after = listed.next;
    }
    Err(error::LIMIT.because("the patient has too many grants to resolve at once"))
}

/// A page of a patient's grants in one of their two tables.
pub(super) fn grants_in(
    context: &mut Context<'_>,
    table: &str,
    patient: &Id,
    after: &str,
    limit: usize,
) -> Result<Page<Grant>, ContractError> {
    let listed = page::index(context, table, &[patient.as_str()], after, limit)?;
    let mut items = Vec::with_capacity(listed.items.len());
    for attributes in &listed.items {
        let [grantee, id] = attributes.as_slice() else { continue };
        let stored = context.get(&store::build(table, &[patient.as_str(), grantee, id]))?;
        items.extend(stored.map(|grant| inherited::current(context, grant)).transpose()?);
    }
    Ok(Page { items, next: listed.next })
}
