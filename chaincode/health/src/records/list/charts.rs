//! A reader's patients, one entry each, so that a client lists the records of only those charts that have changed.

use carecord_chaincode::{Context, ContractError};
use sha2::{Digest, Sha256};

use super::{LAST_ID, PATIENTS_MAX, SCAN_MAX, Scan, View};
use crate::{
    consent::{Grant, Grantee, lists::granting_patient},
    ids::Id,
    model::Record,
    page::{self, Page},
    person,
    records::ListedChart,
    vocabulary::Purpose,
};

const DIGEST_BYTES: usize = 12;

/// `ListCharts(purpose, after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    purpose: Purpose,
    mut after: String,
    limit: u32,
) -> Result<Page<ListedChart>, ContractError> {
    let (reader, limit) = (person::caller(context)?, page::limit(limit)?);
    let (mut scan, mut items) = (Scan::new(usize::MAX, usize::MAX), Vec::new());
    for _ in 0..PATIENTS_MAX {
        let Some(owner) = granting_patient(context, &reader, &after)? else {
            return Ok(Page { items, next: String::new() });
        };
        after = format!("{owner}~{LAST_ID}");
        let view = View::of(context, &reader, &owner, purpose)?;
        scan.chart(context, &view, &owner, "")?;
        let is_personal = |it: &&Grant| matches!(it.grantee, Grantee::Subject { .. });
        let grants = Vec::from_iter(view.permits(context.now()).filter(is_personal).cloned());
        let records = std::mem::take(&mut scan.items);
        if !records.is_empty() || !grants.is_empty() {
            items.push(listed(owner, &reader.id, &records, grants));
        }
        if items.len() == limit || scan.looked_at >= SCAN_MAX {
            break;
        }
    }
    Ok(Page { items, next: after })
}

pub(super) fn listed(
    owner: Id,
    reader: &Id,
    records: &[Record],
    grants: Vec<Grant>,
) -> ListedChart {
    let mut hash = Sha256::new().chain_update(owner.as_str());
    for record in records {
        hash.update(record.id.as_str());
        hash.update(record.version.to_be_bytes());
    }
    let by_others = records.iter().filter(|it| it.author != *reader);
    ListedChart {
        owner,
        records: records.len() as u64,
        digest: hex::encode(&hash.finalize()[..DIGEST_BYTES]),
        versions_by_others: by_others.map(|it| it.version).sum(),
        grants,
    }
}
