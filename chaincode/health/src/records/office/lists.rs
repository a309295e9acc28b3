//! The lists of a records office. They have ledger entries only, and no titles.

use carecord_chaincode::{Context, ContractError, json_object};

use super::requests::written_by;
use crate::{
    homes::placement,
    ids::{Commitment, Id},
    model::Record,
    office,
    page::{self, Page},
    records::{
        holds,
        retention::{self, Kept},
    },
    state_keys::records as keys,
};

/// How a bookmark among the withdrawn records begins.
const WITHDRAWN: &str = "withdrawn~";

json_object! {
    /// A record as a records office lists it.
    pub struct FiledRecord {
        /// Its ledger entry.
        pub record: Record,
        /// The numbers of the versions that the caller's hospital wrote.
        pub written: Vec<u64>,
        /// Whether it was withdrawn, because it was filed under the wrong patient.
        pub withdrawn: bool,
        /// Its retention period, and the legal holds in force.
        pub kept: Kept,
        /// The hold for the order that the caller named, even if it is not in force.
        pub hold: Option<holds::LegalHold>,
    }
}

/// `Records(patientId, after, limit, order)`. Withdrawn records are not in their patient's index, and come last.
pub(crate) fn of_patient(
    context: &mut Context<'_>,
    patient: Id,
    after: String,
    limit: u32,
    order: Option<Commitment>,
) -> Result<Page<FiledRecord>, ContractError> {
    let (org, is_regulator) = holds::authority(context)?;
    let rest = after.strip_prefix(WITHDRAWN);
    let withdrawn = rest.is_some();
    let index: (_, &[&str]) =
        if withdrawn { ("withdrawn", &[]) } else { ("owned", &[patient.as_str()]) };
    let page =
        page::picked(context, index, (rest.unwrap_or(&after).to_owned(), limit), |context, id| {
            let record = context.get::<Record>(&keys::record(&id))?;
            let Some(record) = record.filter(|it| it.owner == patient) else { return Ok(None) };
            let hold =
                order.as_ref().map_or(Ok(None), |it| context.get(&keys::legal_hold(&id, it)))?;
            let written =
                Vec::from_iter(written_by(context, &record, &org)?.iter().map(|it| it.version));
            let is_own = !is_regulator && (record.home == org || !written.is_empty());
            if !is_own && hold.is_none() {
                return Ok(None);
            }
            let kept = retention::against_erasure(context, &record)?;
            Ok(Some(FiledRecord { record, written, withdrawn, kept, hold }))
        })?;
    Ok(match (withdrawn, page.next.is_empty()) {
        (false, true) | (true, false) => Page { next: format!("{WITHDRAWN}{}", page.next), ..page },
        _ => page,
    })
}

/// `Written(after, limit)`: a page looks at `limit` records, so it can be short or empty before the end.
pub(crate) fn written(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Record>, ContractError> {
    let org = office::officer(context)?.msp;
    let limit = page::limit(limit)?;
    // A bookmark is the id of any record, which a visitor must not learn.
    if !placement::is_holder(context, &org)? {
        return Ok(Page { items: Vec::new(), next: String::new() });
    }
    let (page, mut items) = (page::index(context, "record", &[], &after, limit)?, Vec::new());
    for id in page.items.into_iter().flatten().filter_map(Id::new) {
        if let Some(record) = context.get::<Record>(&keys::record(&id))?
            && office::custodian(&office::current_author(context, &record)?) == Some(&org)
        {
            items.push(record);
        }
    }
    Ok(Page { items, next: page.next })
}
