//! The issuers of passports whose keys a portal publishes.

use carecord_client::error::Outcome;
use carecord_health::page::{PAGE_MAX, Page};
use carecord_health::passport::{Issuer, Standing};
use carecord_sdk::health::calls;

use crate::ledger::Ledger;

/// All issuers but those who are withdrawn or suspended. A suspended issuer could still sign, with any date.
pub(crate) async fn trusted(ledger: &Ledger) -> Outcome<Vec<Issuer>> {
    let (mut all, mut after) = (Vec::new(), String::new());
    loop {
        let Page { mut items, next } =
            ledger.call(calls::passport::issuers(&after, PAGE_MAX)).await?;
        let keys = Vec::from_iter(items.iter().map(|issuer| issuer.key.clone()));
        let suspended = ledger.call(calls::passport::suspended(&keys)).await?;
        items.retain(|it| it.standing != Standing::Withdrawn && !suspended.contains(&it.key));
        all.extend(items);
        if next.is_empty() {
            return Ok(all);
        }
        after = next;
    }
}
