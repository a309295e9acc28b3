//! Asking several vaults at once, of which one may be away, silent or slow.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use carecord_health::ids::MspId;
use carecord_health::model::Record;
use futures::future::{Either, select};
use futures::stream::FuturesUnordered;
use futures::{StreamExt, TryFutureExt};

use crate::Error;
use crate::wrap::NEEDED;

/// Once enough have answered, the others are waited for as long again, and at least so long.
pub(super) const LAST_PATIENCE: Duration = Duration::from_secs(1);

/// Asks every keeper of these records; of each record's keepers enough must answer to open it.
pub(super) fn at_keepers<'a, T, F: Future<Output = Result<T, Error>>>(
    records: &'a [Record],
    ask: impl FnMut(&'a MspId) -> F,
) -> impl Future<Output = Result<BTreeMap<&'a MspId, T>, Error>> {
    at_some(records, ask, |keepers| keepers.min(NEEDED.into()))
}

/// The same; of each record's keepers too few may be left to open it.
pub(super) fn at_all_but_one<'a, T, F: Future<Output = Result<T, Error>>>(
    records: &'a [Record],
    ask: impl FnMut(&'a MspId) -> F,
) -> impl Future<Output = Result<BTreeMap<&'a MspId, T>, Error>> {
    at_some(records, ask, |keepers| keepers.saturating_sub(1).max(1))
}

fn at_some<'a, T, F: Future<Output = Result<T, Error>>>(
    records: &'a [Record],
    mut ask: impl FnMut(&'a MspId) -> F,
    needed: fn(usize) -> usize,
) -> impl Future<Output = Result<BTreeMap<&'a MspId, T>, Error>> {
    let sets = BTreeSet::from_iter(records.iter().map(|record| &record.keepers));
    let keepers = BTreeSet::from_iter(sets.iter().copied().flatten());
    let calls = keepers.into_iter().map(|keeper| (keeper, ask(keeper))).collect();
    enough(calls, move |done| {
        sets.iter()
            .all(|set| set.iter().filter(|it| done.contains_key(it)).count() >= needed(set.len()))
    })
}

/// What named calls answer, if enough of them succeed.
pub(super) async fn enough<Name: Ord, T, F: Future<Output = Result<T, Error>>>(
    calls: Vec<(Name, F)>,
    is_enough: impl Fn(&BTreeMap<Name, T>) -> bool,
) -> Result<BTreeMap<Name, T>, Error> {
    let named = calls.into_iter().map(|(name, call)| call.map_ok(|answer| (name, answer)));
    let mut calls: FuturesUnordered<_> = named.collect();
    let (mut done, mut failure, begun) = (BTreeMap::new(), None, Instant::now());
    while !is_enough(&done) {
        match calls.next().await {
            Some(Ok(answer)) => done.extend([answer]),
            Some(Err(error)) => failure = Some(error),
            None => return Err(failure.unwrap_or(Error::Answer("a record without keepers"))),
        }
    }
    let end = Instant::now() + begun.elapsed().max(LAST_PATIENCE);
    while let Ok(Some(answer)) = tokio::time::timeout_at(end.into(), calls.next()).await {
        done.extend(answer);
    }
    Ok(done)
}

/// Waits for `main`, and lets `side` make progress meanwhile.
pub(super) async fn beside<T>(main: impl Future<Output = T>, side: impl Future + Unpin) -> T {
    match select(Box::pin(main), side).await {
        Either::Left((answer, _)) => answer,
        Either::Right((_, main)) => main.await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn call(number: u8) -> Result<(), Error> {
        match number {
            0 => std::future::pending().await,
            1 => Ok(()),
            _ => Err(Error::NoRandomness),
        }
    }

    #[tokio::test]
    async fn one_vault_that_fails_or_hangs_holds_nobody_up_and_two_do() {
        for (calls, needed, good) in [
            ([1, 1, 1], 2, true),
            ([1, 2, 1], 2, true),
            ([0, 1, 1], 2, true),
            ([2, 2, 1], 2, false),
            ([1, 1, 2], 3, false),
        ] {
            let done = enough(calls.into_iter().map(call).enumerate().collect(), |done| {
                done.len() >= needed
            })
            .await;
            assert_eq!(done.is_ok(), good, "{calls:?}");
        }
    }
}
