//! Asks each channel which of its certified records have changed. No channel is told another one's records.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::passport::CHECKED_MAX;
use carecord_sdk::health::calls;
use futures::future::try_join_all;

use super::{Certified, Revocation};
use crate::ledger::Ledger;

const LOOKUPS_AT_ONCE: usize = 32;

type Passport = (Revocation, Certified);

/// Skips home channels that do not answer, so that one hospital's outage stops no other's revocations.
pub(super) async fn find(main: &Ledger, passports: &[Passport]) -> Outcome<BTreeSet<Revocation>> {
    let (mut lapsed, mut unchecked) = (BTreeSet::new(), passports.len());
    for (channel, (ledger, some)) in by_channel(main, passports).await? {
        match on_channel(&ledger, &some).await {
            Ok(found) => lapsed.extend(found),
            Err(failure) if channel == main.channel() => return Err(failure),
            Err(_) => continue,
        }
        unchecked -= some.len();
    }
    if unchecked > 0 {
        tracing::warn!(unchecked, "a home channel did not answer about health credentials");
    }
    Ok(lapsed)
}

async fn by_channel(
    main: &Ledger,
    passports: &[Passport],
) -> Outcome<BTreeMap<String, (Ledger, Vec<Passport>)>> {
    let mut groups = BTreeMap::new();
    for some in passports.chunks(LOOKUPS_AT_ONCE) {
        let lookups = Vec::from_iter(
            some.iter().map(|it| main.with_record(&it.1.certifies.record, it.1.patient.as_ref())),
        );
        let ledgers = try_join_all(lookups).await?;
        for (passport, ledger) in some.iter().zip(ledgers) {
            let Some(ledger) = ledger else { continue };
            let group = groups.entry(ledger.channel().to_owned());
            group.or_insert_with(|| (ledger, Vec::new())).1.push(passport.clone());
        }
    }
    Ok(groups)
}

async fn on_channel(ledger: &Ledger, passports: &[Passport]) -> Outcome<Vec<Revocation>> {
    let mut lapsed = Vec::new();
    for batch in passports.chunks(CHECKED_MAX) {
        let versions = Vec::from_iter(batch.iter().map(|(_, issued)| issued.certifies.clone()));
        let ended = ledger.call(calls::passport::lapsed(&versions)).await?;
        let found = batch.iter().filter(|(_, it)| ended.contains(&it.certifies));
        lapsed.extend(found.map(|(revocation, _)| revocation.clone()));
    }
    Ok(lapsed)
}
