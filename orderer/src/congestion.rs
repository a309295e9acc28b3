//! Makes a congested orderer with many busy channels cut fewer, larger blocks (decision 79).
//!
//! Every block costs each of its nodes a signature check and an fsync, however few transactions it has.
//! The signal of congestion is the queueing delay: how much longer than usual a block takes from its cut to its commit.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use bytes::Bytes;
use parking_lot::Mutex;

/// A queueing delay above this lengthens the pause between blocks, and one below it shortens the pause.
const DELAY_TARGET: Duration = Duration::from_millis(20);
/// The pause is at most this for each other busy channel, or the last queueing delay if that is longer.
/// A channel that has its orderer to itself never pauses.
const PAUSE_PER_CHANNEL: Duration = Duration::from_millis(20);
const PAUSE_MAX: Duration = Duration::from_millis(400);
/// A lasting rise of the commit time, as after the loss of the nearest follower, becomes usual within about this many blocks.
const ADAPTATION_BLOCKS: u32 = 512;
const PERIOD: Duration = Duration::from_secs(1);

/// Counts the channels of one orderer that commit blocks, in periods of [`PERIOD`].
#[derive(Default)]
pub(crate) struct BusyChannels(Mutex<Periods>);

#[derive(Default)]
struct Periods {
    current_start: Option<Instant>,
    current: u32,
    previous: u32,
}

impl BusyChannels {
    /// Counts a channel, unless `counted` is the start of the current period. Returns the number of other busy channels.
    fn others(&self, counted: &mut Option<Instant>, now: Instant) -> u32 {
        let mut periods = self.0.lock();
        let age = periods.current_start.map_or(Duration::MAX, |it| now.duration_since(it));
        if age >= PERIOD {
            let previous = if age < 2 * PERIOD { periods.current } else { 0 };
            *periods = Periods { current_start: Some(now), current: 0, previous };
        }
        if *counted != periods.current_start {
            *counted = periods.current_start;
            periods.current += 1;
        }
        periods.current.max(periods.previous).saturating_sub(1)
    }
}

/// Chooses the pause between two blocks of one channel that are not full.
#[derive(Default)]
pub(crate) struct BlockPacer {
    counted: Option<Instant>,
    /// The header of each block in flight that this orderer cut, and when it did, oldest first.
    /// The channel's `max_inflight_blocks` limits their number.
    cuts: VecDeque<(Bytes, Instant)>,
    usual_commit_time: Option<Duration>,
    pause: Duration,
}

impl BlockPacer {
    pub(crate) fn on_cut(&mut self, header: Bytes, now: Instant) {
        self.cuts.push_back((header, now));
    }

    /// An election's duration is no sign of congestion.
    pub(crate) fn on_leader_change(&mut self) {
        self.cuts.clear();
        self.pause = Duration::ZERO;
    }

    /// Returns the new pause.
    pub(crate) fn on_commit(
        &mut self,
        header: &[u8],
        busy: &BusyChannels,
        now: Instant,
    ) -> Duration {
        let mut turn = PAUSE_PER_CHANNEL;
        if let Some(cut_at) = self.take_cut(header) {
            let delay = self.queueing_delay(now.duration_since(cut_at));
            self.pause = (self.pause + delay).saturating_sub(DELAY_TARGET);
            turn = turn.max(delay);
        }
        let share = turn.saturating_mul(busy.others(&mut self.counted, now));
        self.pause = self.pause.min(share).min(PAUSE_MAX);
        self.pause
    }

    /// Blocks commit in the order of their cuts, so the leader has abandoned any that are before this one.
    fn take_cut(&mut self, header: &[u8]) -> Option<Instant> {
        let position = self.cuts.iter().position(|(it, _)| it == header)?;
        self.cuts.drain(..=position).next_back().map(|(_, cut_at)| cut_at)
    }

    fn queueing_delay(&mut self, commit_time: Duration) -> Duration {
        let usual = self.usual_commit_time.map_or(commit_time, |it| it.min(commit_time));
        let delay = commit_time - usual;
        self.usual_commit_time = Some(usual + delay / ADAPTATION_BLOCKS);
        delay
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Orderer {
        busy: BusyChannels,
        channels: Vec<BlockPacer>,
        now: Instant,
    }

    impl Orderer {
        fn new(channels: usize) -> Self {
            let channels = (0..channels).map(|_| BlockPacer::default()).collect();
            let mut orderer = Self { busy: BusyChannels::default(), channels, now: Instant::now() };
            assert_eq!(orderer.pause_ms_after(50, 80), 0, "distant followers are no congestion");
            orderer
        }

        fn pause_ms_after(&mut self, blocks: usize, commit_ms: u64) -> u128 {
            let mut pause = Duration::ZERO;
            for _ in 0..blocks {
                self.channels.iter_mut().for_each(|it| it.on_cut(Bytes::new(), self.now));
                self.now += Duration::from_millis(commit_ms);
                for channel in &mut self.channels {
                    pause = channel.on_commit(&[], &self.busy, self.now);
                }
            }
            pause.as_millis()
        }
    }

    #[test]
    fn the_pause_is_bounded_by_the_busy_channels_and_their_delay() {
        let pauses = [1, 4, 100].map(|channels| Orderer::new(channels).pause_ms_after(20, 130));
        assert_eq!(pauses, [0, 144, 400]);
    }

    #[test]
    fn one_slow_block_causes_only_one_long_pause() {
        let mut orderer = Orderer::new(4);
        assert_eq!(orderer.pause_ms_after(1, 380), 280);
        assert_eq!(orderer.pause_ms_after(1, 80), 60);
    }

    #[test]
    fn the_pause_ends_with_the_congestion() {
        let mut orderer = Orderer::new(24);
        assert_eq!(orderer.pause_ms_after(20, 95), 0);
        assert_eq!(orderer.pause_ms_after(20, 300), 400);
        assert_eq!(orderer.pause_ms_after(20, 80), 0);
    }

    #[test]
    fn the_pause_ends_when_the_other_channels_are_idle() {
        let mut orderer = Orderer::new(24);
        assert_eq!(orderer.pause_ms_after(20, 300), 400);
        orderer.channels.truncate(1);
        assert_eq!(orderer.pause_ms_after(9, 300), 0);
    }

    #[test]
    fn overlapping_and_abandoned_blocks_are_no_congestion() {
        let mut orderer = Orderer::new(24);
        let Orderer { busy, channels, now } = &mut orderer;
        channels[0].on_cut(Bytes::from("abandoned"), *now);
        // A block is cut every 10 ms, and each takes the usual 80 ms.
        for step in 0..40_u8 {
            *now += Duration::from_millis(10);
            if step >= 8 {
                assert_eq!(channels[0].on_commit(&[step - 8], busy, *now), Duration::ZERO);
            }
            if step < 32 {
                channels[0].on_cut(Bytes::from(vec![step]), *now);
            }
        }
        assert!(channels[0].cuts.is_empty());
        assert_eq!(orderer.pause_ms_after(5, 80), 0);
    }

    #[test]
    fn a_lasting_rise_of_the_commit_time_becomes_usual() {
        assert_eq!(Orderer::new(24).pause_ms_after(1_000, 120), 0);
    }
}
