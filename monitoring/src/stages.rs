//! The stages of a transaction, as each process sees its part of them (decision 28).
//!
//! Whoever ends a stage calls [`tell`]. That is a line at debug level, a span if [`crate::otlp`] is on, and an entry among the
//! newest that the operations service answers about. The transaction's id joins them: nothing is sent along with it.

use std::collections::VecDeque;
use std::sync::OnceLock;
use std::time::{Duration, Instant, SystemTime};

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::otlp;

/// The target of the lines, which the logger `tx` of a log specification names.
pub(crate) const TARGET: &str = "carecord_tx";
/// Stages that a node remembers, of 32 bytes each.
const KEPT_MAX: usize = 1 << 16;
/// Stages that are told of one transaction, however often it was sent.
const TOLD_MAX: usize = 64;

static KEPT: OnceLock<Mutex<VecDeque<(TraceId, Passage)>>> = OnceLock::new();

/// The first half of a transaction's id.
pub(crate) type TraceId = [u8; 16];

/// A part of a transaction's way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Stage {
    /// At the client, from its proposal until it knows the outcome.
    Transaction,
    /// A gateway collects endorsements.
    Endorse,
    /// A peer runs the chaincode and signs.
    Simulate,
    /// A gateway hands it to the ordering service.
    Submit,
    /// At the orderer that took it, until a majority has it.
    Order,
    /// The moment at which an orderer's chain has its block.
    Append,
    /// At a peer, from the arrival of its block until that is validated and written.
    Commit,
}

/// One stage at one node, by that node's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Passage {
    /// Which.
    pub stage: Stage,
    /// When it began, in microseconds since 1970.
    pub begun_unix_us: u64,
    /// How long it took, in microseconds.
    pub took_us: u32,
    /// Whether the transaction got through it.
    pub ok: bool,
}

impl Stage {
    /// Its name in logs and spans.
    pub fn word(self) -> &'static str {
        match self {
            Self::Transaction => "transaction",
            Self::Endorse => "endorse",
            Self::Simulate => "simulate",
            Self::Submit => "submit",
            Self::Order => "order",
            Self::Append => "append",
            Self::Commit => "commit",
        }
    }
}

/// From now on this process remembers its newest stages.
pub fn keep() {
    KEPT.get_or_init(Mutex::default);
}

/// Whether lines or spans are wanted: for who has to work to learn a transaction's id.
pub fn are_followed() -> bool {
    otlp::address().is_some() || tracing::enabled!(target: TARGET, tracing::Level::DEBUG)
}

/// Tells of a stage that ends now. What is no transaction's id is passed over, as a sender may have written anything.
pub fn tell(stage: Stage, tx_id: &str, begun: Instant, ok: bool) {
    let Some(id) = bytes_of(tx_id) else { return };
    let took = begun.elapsed();
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
    let micros = |time: Duration| u64::try_from(time.as_micros()).unwrap_or(u64::MAX);
    let took_us = u32::try_from(micros(took)).unwrap_or(u32::MAX);
    let passage = Passage { stage, begun_unix_us: micros(now.saturating_sub(took)), took_us, ok };
    tracing::debug!(target: TARGET, tx_id, stage = stage.word(), took_us, ok, "stage ended");
    otlp::offer(id, passage);
    if let Some(kept) = KEPT.get() {
        let mut kept = kept.lock();
        if kept.len() == KEPT_MAX {
            kept.pop_front();
        }
        kept.push_back((trace_id(&id), passage));
    }
}

/// What this process remembers of a transaction; none if that is no id of one.
pub(crate) fn of(tx_id: &str) -> Option<Vec<Passage>> {
    let wanted = trace_id(&bytes_of(tx_id)?);
    let Some(kept) = KEPT.get().map(Mutex::lock) else { return Some(Vec::new()) };
    Some(kept.iter().filter(|(id, _)| *id == wanted).map(|it| it.1).take(TOLD_MAX).collect())
}

pub(crate) fn trace_id(id: &[u8; 32]) -> TraceId {
    std::array::from_fn(|at| id[at])
}

fn bytes_of(tx_id: &str) -> Option<[u8; 32]> {
    let mut id = [0; 32];
    hex::decode_to_slice(tx_id, &mut id).ok().map(|()| id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_remembers_its_newest_stages_and_nothing_that_is_no_id() {
        keep();
        let id = |number: usize| format!("{number:08x}{}", "a".repeat(56));
        let stages = |number| Vec::from_iter(of(&id(number)).unwrap().iter().map(|it| it.stage));
        tell(Stage::Simulate, &id(0), Instant::now(), true);
        tell(Stage::Commit, &id(0), Instant::now(), false);
        tell(Stage::Commit, "somebody's name", Instant::now(), false);
        assert_eq!(stages(0), [Stage::Simulate, Stage::Commit]);
        assert_eq!(of("somebody's name"), None);
        (1..KEPT_MAX).for_each(|number| tell(Stage::Order, &id(number), Instant::now(), true));
        assert_eq!((stages(0), stages(1)), (vec![Stage::Commit], vec![Stage::Order]));
    }
}
