//! Opens many records, and keeps only what a command needs of each.

use std::collections::BTreeMap;

use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Batch, Person};
use futures::{StreamExt, stream};

use crate::error::Outcome;
use crate::session::{from_sdk, retry};

/// Batches whose contents are in memory at the same time.
const BATCHES_AT_ONCE: usize = 16;

/// For each patient and record, what `read` makes of its content, or why it does not open. Fails if the ledger cannot be asked.
pub(super) async fn each<'a, T>(
    me: &Person,
    records: impl IntoIterator<Item = &'a Record>,
    purpose: Purpose,
    read: impl Fn(&[u8]) -> T,
) -> Outcome<BTreeMap<[&'a Id; 2], Outcome<T>>> {
    let (batches, mut all) = (Batch::all(records), BTreeMap::new());
    let open = |batch| retry(move || me.open_batch(batch, purpose));
    let mut opened =
        stream::iter(&batches).map(open).buffered(BATCHES_AT_ONCE).zip(stream::iter(&batches));
    while let Some((results, batch)) = opened.next().await {
        let results = results.map_err(|error| from_sdk(&error))?;
        for (&record, result) in batch.records().iter().zip(results) {
            let result =
                result.map(|version| read(&version.reading.unwrap_or(version.opened.content)));
            all.insert([&record.owner, &record.id], result.map_err(|error| from_sdk(&error)));
        }
    }
    Ok(all)
}
