//! Adds what earlier releases stored to the indexes, in bounded steps.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{api::MigrationProgress, authorisations, coverage, header::Header, index, keys},
    ids::Id,
    page, person, store,
};

/// Most objects that one step indexes.
const STEP_MAX: usize = 200;
const TABLES: [&str; 3] = [keys::ENROLMENT, keys::AUTHORISATION, keys::CLAIM];

/// `Migrate()`.
pub(crate) fn migrate(context: &mut Context<'_>) -> Result<MigrationProgress, ContractError> {
    person::caller(context)?;
    if index::is_complete(context)? {
        return Ok(MigrationProgress { done: true });
    }
    let (first, mut after): (usize, String) = context.get(&keys::migration())?.unwrap_or_default();
    let mut left = STEP_MAX;
    for (position, table) in TABLES.into_iter().enumerate().skip(first) {
        let listed = page::index(context, table, &[], &after, left)?;
        (after, left) = (listed.next, left - listed.items.len());
        for id in index::last_ids(listed.items) {
            add(context, table, &id)?;
        }
        if !after.is_empty() {
            context.put(&keys::migration(), &(position, after))?;
            return Ok(MigrationProgress { done: false });
        }
    }
    context.delete(&keys::migration())?;
    context.put_bytes(&keys::indexed(), store::MARK)?;
    Ok(MigrationProgress { done: true })
}

fn add(context: &mut Context<'_>, table: &str, id: &Id) -> Result<(), ContractError> {
    match table {
        keys::ENROLMENT => {
            let member = coverage::enrolment(context, id)?.member;
            context.put_bytes(&keys::cover(&member, id), store::MARK)
        }
        keys::AUTHORISATION => {
            let patient = authorisations::load(context, id)?.patient;
            context.put_bytes(&keys::authorisation_of(&patient, id), store::MARK)
        }
        _ => {
            let header = Header::load(context, id)?;
            header.index(context)?;
            header.update_queues(context)
        }
    }
}
