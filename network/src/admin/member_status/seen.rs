//! One look at each node of a channel.

use carecord_comm::Introduction;
use carecord_proto::block::header_hash;
use futures::future::join_all;
use serde::Serialize;

use super::{READ, probe};
use crate::admin::configuring;
use crate::chain::{self, Tip};
use crate::codes::Code;
use crate::error::Failure;
use crate::error::Symptom;
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry};

/// From here on a clock is a problem: at 15 minutes nodes refuse each other's requests, and consents end at other moments long before.
const CLOCK_OFF_MAX_MS: u64 = 60_000;
/// The problem of an orderer that votes and knows no leader.
pub(crate) const NO_LEADER: &str = "it has no leader";

/// How a node fares, as far as its address tells.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Seen {
    /// Its name here.
    pub node: String,
    /// Where it was asked.
    pub address: String,
    /// There and back.
    pub round_trip_ms: Option<u128>,
    /// How far its clock is ahead of this host's.
    pub clock_ahead_ms: Option<i64>,
    /// Its version; the first release tells none.
    pub version: Option<String>,
    /// The end of its chain.
    pub tip: Option<Tip>,
    /// What is wrong.
    pub problem: Option<String>,
}

/// Looks at all nodes of `channel` at once.
pub async fn seen(session: &Session, channel: &ChannelEntry) -> Vec<Seen> {
    let nodes = super::nodes(session, channel);
    let mut all = join_all(nodes.iter().map(|node| look(session, channel, node))).await;
    Box::pin(mark_forks(session, &channel.name, &nodes, &mut all)).await;
    for at in 0..all.len() {
        let (before, this) = all.split_at_mut(at);
        let differs = |other: &&Seen| other.problem.is_none() && this[0].differs_from(other);
        if let Some(other) = before.iter().find(differs) {
            this[0].problem.get_or_insert_with(|| {
                format!("its newest block differs from that of {}", other.node)
            });
        }
    }
    all
}

/// Compares each node's chain with the one that is being ordered, at the last block that both have.
async fn mark_forks(session: &Session, channel: &str, nodes: &[&NodeEntry], all: &mut [Seen]) {
    let mut tips = Vec::new();
    for (at, seen) in all.iter().enumerate() {
        if let (Some(tip), None) = (&seen.tip, &seen.problem) {
            tips.push((at, tip.clone()));
        }
    }
    // An orderer that is halted or has no leader reports no tip.
    let reference = tips.iter().max_by_key(|(at, tip)| (nodes[*at].role == "orderer", tip.height));
    let Some((reference, ordered)) = reference.map(|(at, tip)| (nodes[*at], tip.clone())) else {
        return;
    };
    let mut comparisons = Vec::new();
    for (at, tip) in &tips {
        comparisons.push(differing_block(
            session,
            channel,
            (nodes[*at], tip),
            (reference, &ordered),
        ));
    }
    let differing = join_all(comparisons).await;
    for ((at, _), number) in tips.iter().zip(differing) {
        all[*at].problem = number.map(|number| {
            format!(
                "its block {number} differs from that of {}: a fork, see CR-ORD-001",
                reference.name
            )
        });
    }
}

/// The number of the last block that both nodes have, if it is known to differ.
async fn differing_block(
    session: &Session,
    channel: &str,
    one: (&NodeEntry, &Tip),
    other: (&NodeEntry, &Tip),
) -> Option<u64> {
    if one.1.header_hash == other.1.header_hash {
        return None;
    }
    let (shorter, longer) =
        if one.1.height < other.1.height { (one.1, other.0) } else { (other.1, one.0) };
    let number = shorter.height.checked_sub(1)?;
    let block = tokio::time::timeout(READ, chain::block(session, longer, channel, number)).await;
    let header = block.ok()?.ok()?.header?;
    (hex::encode(header_hash(&header)) != shorter.header_hash).then_some(number)
}

async fn look(session: &Session, channel: &ChannelEntry, node: &NodeEntry) -> Seen {
    let mut seen =
        Seen { node: node.name.clone(), address: node.address.clone(), ..Seen::default() };
    let Introduction { round_trip, clock_ahead_ms, version } = match probe(session, node).await {
        Ok(introduction) => introduction,
        Err(why) => return Seen { problem: Some(why), ..seen },
    };
    (seen.round_trip_ms, seen.clock_ahead_ms, seen.version) =
        (Some(round_trip.as_millis()), clock_ahead_ms, version);
    let problem = match tokio::time::timeout(READ, chain::tip(session, node, &channel.name)).await {
        Ok(Ok(tip)) => {
            seen.tip = Some(tip);
            other_first_block(session, channel, node).await
        }
        Ok(Err(failure)) => Some(unserved(&failure)),
        Err(_) => Some("it sends no block".to_owned()),
    };
    Seen { problem: clock_ahead_ms.and_then(clock_problem).or(problem), ..seen }
}

async fn other_first_block(
    session: &Session,
    channel: &ChannelEntry,
    node: &NodeEntry,
) -> Option<String> {
    let theirs = tokio::time::timeout(READ, chain::block(session, node, &channel.name, 0))
        .await
        .ok()?
        .ok()?;
    if theirs.header == configuring::genesis(channel).ok()?.header {
        return None;
    }
    let words = crate::base::fingerprint_words::of_block(&theirs).ok()?;
    Some(format!(
        "{} has another first block (words: {words}); who is wrong runs `carecord network join FILE --instead`",
        node.organisation
    ))
}

fn unserved(failure: &Failure) -> String {
    match failure.cause() {
        _ if failure.code() == Code::Refused.text() => {
            "it denies us read access: we are not a member there, or it has a different genesis block"
                .to_owned()
        }
        _ if failure.code() == Code::NoBlock.text() => "it is not on the channel".to_owned(),
        _ if failure.shows(Symptom::NoLeader) => NO_LEADER.to_owned(),
        cause => cause.to_owned(),
    }
}

fn clock_problem(ahead_ms: i64) -> Option<String> {
    let way = if ahead_ms > 0 { "ahead of" } else { "behind" };
    let distance = match (ahead_ms.unsigned_abs() + 30_000) / 60_000 {
        minutes @ ..2_880 => format!("{minutes} min"),
        minutes => format!("{} days", (minutes + 720) / 1_440),
    };
    (ahead_ms.unsigned_abs() >= CLOCK_OFF_MAX_MS)
        .then(|| format!("its clock is {distance} {way} this host's"))
}

impl Seen {
    pub(crate) fn has_wrong_clock(&self) -> bool {
        self.clock_ahead_ms.and_then(clock_problem).is_some()
    }

    fn differs_from(&self, other: &Self) -> bool {
        let (Some(own), Some(other)) = (&self.tip, &other.tip) else { return false };
        let commit_hashes = own.commit_hash.as_ref().zip(other.commit_hash.as_ref());
        own.height == other.height
            && (own.header_hash != other.header_hash || commit_hashes.is_some_and(|(a, b)| a != b))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_that_is_twenty_minutes_off_is_named_with_the_minutes_at_both_ends() {
        assert_eq!(clock_problem(1_199_700).unwrap(), "its clock is 20 min ahead of this host's");
        let far = clock_problem(300 * 86_400_000).unwrap();
        assert_eq!(far, "its clock is 300 days ahead of this host's");
        assert_eq!(clock_problem(-1_200_300).unwrap(), "its clock is 20 min behind this host's");
        assert_eq!(clock_problem(300), None);
    }
}
