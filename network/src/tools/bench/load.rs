//! Keeping a number of calls under way and noting how each ended.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::future::Future;
use std::time::{Duration, Instant};

use carecord_sdk::{Contract, Error};
use futures::StreamExt;
use futures::stream::FuturesUnordered;

use super::Plan;
use crate::error::Outcome;
use crate::session::Session;
use crate::state::UserEntry;

/// The chaincode that is called.
pub(super) const CHAINCODE: &str = "bench";
const USUAL_KEY: &str = "p256";
/// A network that has only failed for so long is not asked again.
const PATIENCE: Duration = Duration::from_millis(if cfg!(test) { 100 } else { 20_000 });
/// So many callers are there from the first moment; further ones come this far apart.
const CALLERS_AT_ONCE: u64 = 1024;
const CALLERS_DISTANCE_US: u64 = 500;

/// How a call ended that the network answered as it should.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    /// It did what was asked, and counts.
    Done,
    /// It was refused, as it had to be, and does not count.
    Refused,
    /// The same, by a transaction: the ledger tells of the attempt.
    Denied,
    /// An overloaded gateway refused it, and its caller retries at once.
    TurnedAway,
}

/// How the calls of a run ended.
#[derive(Debug, Default)]
pub(super) struct Tally {
    /// One entry for each call that counts.
    pub(super) latencies_us: Vec<u32>,
    /// Calls that were refused as they had to be.
    pub(super) refused: u64,
    /// Calls that were denied as they had to be, by a transaction.
    pub(super) denied: u64,
    /// Calls that a crowded peer turned away.
    pub(super) turned_away: u64,
    /// Failures by kind.
    pub(super) errors: BTreeMap<String, u64>,
    /// From the first call to the last answer. Rejections that a gateway delays beyond the end of the run do not lengthen it.
    pub(super) elapsed: Duration,
}

/// Sorted latencies.
pub(super) struct Latencies(Vec<u32>);

/// Contracts as seen by the clients of a plan, one for each client.
pub(super) fn clients(session: &Session, plan: &Plan) -> Outcome<Vec<Contract>> {
    let file = session.file();
    let channel = file.channel(Some(&plan.channel))?;
    let nodes = match &plan.node {
        Some(name) => vec![file.node(name)?],
        None => file.peers_on(channel).collect(),
    };
    let mut contracts = Vec::new();
    for node in nodes {
        for user in users(session, &node.organisation, plan.mixed_keys)? {
            let gateway = session.gateway(user, Some(&node.name))?.without_waiting();
            contracts.push(gateway.network(&plan.channel).contract(CHAINCODE));
        }
    }
    Ok(contracts)
}

/// Keeps `in_flight` calls of `call` under way for `seconds`; each gets its running number.
pub(super) async fn run<F: Future<Output = Result<End, Error>>>(
    in_flight: usize,
    seconds: u64,
    call: impl Fn(u64) -> F,
) -> Tally {
    let begun = Instant::now();
    let end = begun + Duration::from_secs(seconds);
    let tally = run_while(in_flight, begun, |_| Instant::now() < end, call).await;
    Tally { elapsed: tally.elapsed.max(Instant::now().min(end) - begun), ..tally }
}

/// Makes `count` calls with `in_flight` under way.
pub(super) async fn run_count<F: Future<Output = Result<End, Error>>>(
    in_flight: usize,
    count: u64,
    call: impl Fn(u64) -> F,
) -> Tally {
    run_while(in_flight, Instant::now(), |number| number < count, call).await
}

async fn run_while<F: Future<Output = Result<End, Error>>>(
    in_flight: usize,
    begun: Instant,
    goes_on: impl Fn(u64) -> bool,
    call: impl Fn(u64) -> F,
) -> Tally {
    let timed = |number: u64| {
        let call = call(number);
        async move {
            let begun = Instant::now();
            let result = call.await;
            (begun.elapsed(), result)
        }
    };
    let arrival = |caller: u64| {
        let later = caller.saturating_sub(CALLERS_AT_ONCE) * CALLERS_DISTANCE_US;
        Reverse(begun + Duration::from_micros(later))
    };
    let mut waiting: BinaryHeap<_> = (0..in_flight as u64).map(arrival).collect();
    let (mut tally, mut under_way) = (Tally::default(), FuturesUnordered::new());
    let (mut number, mut answered) = (0, begun);
    loop {
        let due = waiting.peek().filter(|_| goes_on(number) && answered.elapsed() < PATIENCE);
        let ended = match due.copied() {
            Some(Reverse(due)) if due <= Instant::now() => {
                waiting.pop();
                under_way.push(timed(number));
                number += 1;
                continue;
            }
            Some(Reverse(due)) => tokio::select! {
                biased;
                Some(ended) = under_way.next() => Some(ended),
                () = tokio::time::sleep_until(due.into()) => continue,
            },
            None => under_way.next().await,
        };
        let Some((took, result)) = ended else { break };
        if result.is_ok() {
            answered = Instant::now();
        }
        let turned_away = tally.turned_away;
        waiting.push(Reverse(Instant::now() + tally.note(took, result)));
        if tally.turned_away == turned_away {
            tally.elapsed = begun.elapsed();
        }
    }
    tally
}

fn users<'a>(
    session: &'a Session,
    organisation: &str,
    mixed_keys: bool,
) -> Outcome<Vec<&'a UserEntry>> {
    let file = session.file();
    let fits = |user: &&UserEntry| {
        user.organisation == organisation
            && !user.admin
            && (mixed_keys || user.key_kind == USUAL_KEY)
    };
    let found: Vec<&UserEntry> = file.users.iter().filter(fits).collect();
    match (found.is_empty(), mixed_keys) {
        (true, _) => Ok(vec![file.admin(organisation)?]),
        (false, true) => Ok(found),
        (false, false) => Ok(found.into_iter().take(1).collect()),
    }
}

// === impl Tally ===

impl Tally {
    /// Answers how long the caller waits before the next call.
    fn note(&mut self, took: Duration, result: Result<End, Error>) -> Duration {
        if let Some(wait) = result.as_ref().err().and_then(retry_delay) {
            self.turned_away += 1;
            return wait;
        }
        match result {
            Ok(End::Done) => {
                self.latencies_us.push(u32::try_from(took.as_micros()).unwrap_or(u32::MAX));
            }
            Ok(End::TurnedAway) => self.turned_away += 1,
            Ok(End::Refused) => self.refused += 1,
            Ok(End::Denied) => self.denied += 1,
            Err(error) => *self.errors.entry(kind(&error)).or_default() += 1,
        }
        Duration::ZERO
    }
}

/// The delay that an overloaded gateway asked for, if the call had no effect.
pub(super) fn retry_delay(error: &Error) -> Option<Duration> {
    error.come_again().filter(|_| !error.is_unsure())
}

/// Failures are counted by what they have in common, not by their transaction ids.
fn kind(error: &Error) -> String {
    match error {
        Error::Gateway { step, status, details } => {
            let detail =
                details.first().map_or_else(|| status.message(), |detail| detail.message.as_str());
            format!("{step} {:?}: {detail}", status.code())
        }
        Error::Commit { code, .. } => code.as_str_name().to_owned(),
        other => other.to_string(),
    }
}

// === impl Latencies ===

impl Latencies {
    pub(super) fn new(mut latencies_us: Vec<u32>) -> Self {
        latencies_us.sort_unstable();
        Self(latencies_us)
    }

    /// The smallest latency that at least `share` of the calls did not exceed; 0 without calls.
    pub(super) fn quantile_ms(&self, share: f64) -> f64 {
        let rank = (share * self.0.len() as f64).ceil() as usize;
        let index = rank.clamp(1, self.0.len().max(1)) - 1;
        self.0.get(index).map_or(0.0, |us| f64::from(*us) / 1000.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_are_values_that_were_measured() {
        let latencies = Latencies::new((1..=100).rev().map(|ms| ms * 1000).collect());
        assert_eq!(latencies.quantile_ms(0.50), 50.0);
        assert_eq!(latencies.quantile_ms(0.99), 99.0);
        assert_eq!(latencies.quantile_ms(1.0), 100.0);
        assert_eq!(Latencies::new(Vec::new()).quantile_ms(0.5), 0.0);
    }

    #[tokio::test]
    async fn a_network_that_only_fails_is_given_up() {
        let call = |_| async {
            tokio::time::sleep(Duration::from_millis(1)).await;
            Err(Error::NoRandomness)
        };
        let tally = run(2, 3_600, call).await;
        assert!((PATIENCE..Duration::from_secs(3_600)).contains(&tally.elapsed), "{tally:?}");
    }

    #[tokio::test]
    async fn rejections_neither_lengthen_nor_shorten_a_run() {
        let call = |_| async {
            tokio::time::sleep(Duration::from_millis(1_100)).await;
            Ok(End::TurnedAway)
        };
        assert_eq!(run(1, 1, call).await.elapsed, Duration::from_secs(1));
    }

    #[tokio::test]
    async fn as_many_calls_as_asked_for_are_made_and_each_counts_as_what_it_was() {
        let tally = run_count(3, 10, |number| async move {
            match number % 5 {
                0 => Err(Error::NoRandomness),
                1 => Ok(End::Refused),
                _ => Ok(End::Done),
            }
        })
        .await;
        assert_eq!((tally.latencies_us.len(), tally.refused), (6, 2));
        assert_eq!(tally.errors.values().sum::<u64>(), 2);
    }
}
