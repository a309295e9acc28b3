//! Key shares, as they lie in the vaults' databases.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use carecord::error::Outcome;
use carecord_proto::carecord::vault::Wrap;
use carecord_wait::{NotYet, holds, until};
use prost::Message;
use rocksdb::{DB, IteratorMode, Options};

use super::probes::failed;
use super::scenario::Scenario;

const PATIENCE: Duration = Duration::from_secs(180);

/// A vault's rows of a record, each with its channel. The files are compressed, so they cannot be searched.
pub(super) fn rows(vault: &Path, record: &str) -> Outcome<Vec<(String, Wrap)>> {
    let store = DB::open_for_read_only(&Options::default(), vault.join("wraps"), false);
    let (store, mut rows) = (store.map_err(failed)?, Vec::new());
    for row in store.iterator(IteratorMode::Start) {
        let (key, value) = row.map_err(failed)?;
        let key = String::from_utf8_lossy(&key);
        if let Some((channel, _)) = key.strip_prefix("w/").and_then(|it| it.split_once(record)) {
            rows.push((channel.to_owned(), Wrap::decode(&*value).map_err(failed)?));
        }
    }
    Ok(rows)
}

/// `@refreshed RECORD | STEP`: runs the step, and waits until no vault has any of the record's key shares from before.
pub(super) async fn refreshed(scenario: &mut Scenario, line: &str) -> Outcome<()> {
    let (record, step) = line.split_once(" | ").ok_or_else(|| failed("no step"))?;
    let record = scenario.words(record)?.concat();
    let before = at_all_vaults(scenario, &record)?;
    scenario.play(step).await?;
    until(PATIENCE, || async {
        let now = at_all_vaults(scenario, &record).map_err(NotYet)?;
        holds(now.is_disjoint(&before), || failed("a vault still has a key share from before"))
    })
    .await?;
    if before.is_empty() { Err(failed("the record had no key shares")) } else { Ok(()) }
}

fn at_all_vaults(scenario: &Scenario, record: &str) -> Outcome<BTreeSet<Bytes>> {
    let mut shares = BTreeSet::new();
    for node in scenario.town.trial.session().file().nodes_of("peer") {
        let wraps = rows(&node.data_dir.join("vault"), record)?.into_iter().map(|it| it.1);
        shares.extend(wraps.filter(|it| it.share != 0).map(|it| it.ciphertext));
    }
    Ok(shares)
}
