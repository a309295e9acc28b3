//! Finds a node that gets no blocks of a channel although it could.
//!
//! The evidence must be positive: over new connections, a majority of the channel's orderers answers and has a leader. A partition,
//! a lost quorum or a wrong clock gives no such evidence, and so restarts nobody.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use futures::StreamExt;
use futures::future::join_all;

use super::Liveness;
use crate::admin::member_status;
use crate::base::background::directory_of;
use crate::base::background::in_thread;
use crate::session::Session;

const INTERVAL: Duration = Duration::from_secs(30);
/// A node is stuck when so many rounds in a row have found it so, at the same height.
const STUCK_ROUNDS: u32 = 4;
/// Channels whose orderers are asked at a time.
const CHANNELS_AT_ONCE: usize = 16;

/// What a node knows about one of its channels.
#[derive(Clone, Copy)]
pub(in crate::node) struct Position {
    pub(in crate::node) height: u64,
    /// Whether it has the newest block, as far as its own connections show. `None` if it cannot ask.
    pub(in crate::node) is_current: Option<bool>,
}

/// By channel.
pub(in crate::node) type Positions = BTreeMap<String, Position>;

/// Judges the node until the future is dropped. A node outside a network directory has no key to ask the orderers with.
pub(in crate::node) async fn watch(
    config_file: &Path,
    liveness: &Liveness,
    positions: impl AsyncFn() -> Positions,
) -> ! {
    let Some(dir) = directory_of(config_file) else { std::future::pending::<!>().await };
    let mut suspicions = Suspicions::default();
    loop {
        tokio::time::sleep(INTERVAL).await;
        let positions = positions().await;
        let suspects = suspicions.suspects(&positions);
        let mut ordered = BTreeMap::new();
        if !suspects.is_empty() {
            let ask = async move |session: &Session| Ok(ordered_heights(session, suspects).await);
            ordered = in_thread("liveness", dir.root().to_owned(), ask).await.unwrap_or_default();
        }
        suspicions.judge(&positions, &ordered);
        liveness.set(suspicions.stuck_channel().map(|channel| {
            format!("it gets no blocks of channel {channel}, although the orderers are fine")
        }));
    }
}

/// By channel, the height that a majority of its orderers has. A channel is left out if no majority answers and has a leader.
async fn ordered_heights(session: &Session, channels: Vec<String>) -> BTreeMap<String, u64> {
    let ask = async |channel: String| {
        let entry = session.file().channel(Some(&channel)).ok()?;
        let orderers = entry.orderers.iter().filter_map(|name| session.file().node(name).ok());
        let asked = orderers.map(|node| member_status::serving_height(session, node, &channel));
        let mut heights = Vec::from_iter(join_all(asked).await.into_iter().flatten());
        heights.sort_unstable();
        let majority = entry.orderers.len() / 2 + 1;
        let height = *heights.get(heights.len().checked_sub(majority)?)?;
        Some((channel, height))
    };
    let answers = futures::stream::iter(channels).map(ask).buffer_unordered(CHANNELS_AT_ONCE);
    answers.filter_map(std::future::ready).collect().await
}

/// By channel, the height in the last round, and for how many rounds the node has been stuck at it.
#[derive(Default)]
struct Suspicions(BTreeMap<String, (u64, u32)>);

impl Suspicions {
    /// The channels that have not advanced since the last round, and are not known to be current.
    fn suspects(&self, positions: &Positions) -> Vec<String> {
        let mut suspects = Vec::new();
        for (channel, position) in positions {
            let is_unchanged = self.0.get(channel).is_some_and(|last| last.0 == position.height);
            if is_unchanged && position.is_current != Some(true) {
                suspects.push(channel.clone());
            }
        }
        suspects
    }

    /// Ends a round. `ordered` has the heights of those suspects whose orderers are fine.
    fn judge(&mut self, positions: &Positions, ordered: &BTreeMap<String, u64>) {
        let before = std::mem::take(&mut self.0);
        for (channel, position) in positions {
            let is_stuck = ordered.get(channel).is_some_and(|ordered| {
                *ordered > position.height || position.is_current == Some(false)
            });
            let rounds = match before.get(channel) {
                Some((_, rounds)) if is_stuck => rounds.saturating_add(1),
                _ => 0,
            };
            self.0.insert(channel.clone(), (position.height, rounds));
        }
    }

    fn stuck_channel(&self) -> Option<&str> {
        let stuck = self.0.iter().find(|(_, (_, rounds))| *rounds >= STUCK_ROUNDS);
        stuck.map(|(channel, _)| channel.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether a node is stuck after 20 rounds. `round` gives its height, what its own connections show, and the orderers' height.
    fn is_stuck(round: impl Fn(u64) -> (u64, Option<bool>, Option<u64>)) -> bool {
        let mut suspicions = Suspicions::default();
        for number in 0..20 {
            let (height, is_current, ordered) = round(number);
            let positions = Positions::from([("care".to_owned(), Position { height, is_current })]);
            let suspects = suspicions.suspects(&positions).into_iter();
            let ordered = suspects.filter_map(|channel| Some((channel, ordered?))).collect();
            suspicions.judge(&positions, &ordered);
        }
        suspicions.stuck_channel().is_some()
    }

    #[test]
    fn a_node_that_could_get_blocks_and_does_not_is_stuck() {
        assert!(is_stuck(|_| (7, None, Some(8))), "an orderer is behind");
        assert!(is_stuck(|_| (7, Some(false), Some(8))), "a peer is behind");
        assert!(is_stuck(|_| (7, Some(false), Some(7))), "an idle peer's connections are dead");
    }

    #[test]
    fn silence_slowness_and_outages_elsewhere_restart_nobody() {
        assert!(!is_stuck(|_| (7, None, Some(7))), "an idle orderer");
        assert!(!is_stuck(|_| (7, Some(true), Some(7))), "an idle peer");
        assert!(!is_stuck(|round| (round, Some(false), Some(1_000))), "it is catching up");
        assert!(!is_stuck(|_| (7, Some(false), None)), "no majority answers");
        assert!(!is_stuck(|round| (7, Some(false), (round % 3 > 0).then_some(8))), "they flap");
        assert!(!is_stuck(|round| (7, Some(round == 19), Some(7))), "it has recovered");
    }
}
