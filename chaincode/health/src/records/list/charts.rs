//! A reader's patients, one entry each, so that a client lists the records of only those charts that have changed.

use carecord_chaincode::{Context, ContractError};
use sha2::{Digest, Sha256};

use super::{SCAN_MAX, Scan, View, Visited, by_patient};
use crate::{
    consent::{Grant, Grantee},
    ids::Id,
    model::Record,
    page::Page,
    person,
    records::ListedChart,
    vocabulary::Purpose,
};

const DIGEST_BYTES: usize = 12;

/// `ListCharts(purpose, after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    purpose: Purpose,
    after: String,
    limit: u32,
) -> Result<Page<ListedChart>, ContractError> {
    let (reader, mut scan) = (person::caller(context)?, Scan::new(usize::MAX, usize::MAX));
    by_patient(context, &reader, after, limit, |context, owner| {
        let view = View::of(context, &reader, &owner, purpose)?;
        scan.chart(context, &view, &owner, "")?;
        let is_personal = |it: &&Grant| matches!(it.grantee, Grantee::Subject { .. });
        let grants = Vec::from_iter(view.permits(context.now()).filter(is_personal).cloned());
        let records = std::mem::take(&mut scan.items);
        let item = (!records.is_empty() || !grants.is_empty())
            .then(|| listed(owner, &reader.id, &records, grants));
        Ok(Visited { item, ends_page: scan.looked_at >= SCAN_MAX })
    })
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
