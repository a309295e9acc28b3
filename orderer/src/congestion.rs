//! Makes a congested orderer with many busy channels cut fewer, larger blocks (decision 79).
//!
//! Every block costs each of its nodes a signature check and an fsync, however few transactions it has.
//! The signal of congestion is the queueing delay: how much longer than usual a block takes from its cut to its commit.
//! That delay does not show congested peers, so the load of the other channels also sets a minimum.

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
/// The minimum pause, for each transaction that the other channels committed in the previous period.
const LOAD_PAUSE_PER_TRANSACTION: Duration = Duration::from_micros(150);
const LOAD_PAUSE_MAX: Duration = Duration::from_millis(100);
/// A lasting rise of the commit time, as after the loss of the nearest follower, becomes usual within about this many blocks.
const ADAPTATION_BLOCKS: u32 = 512;
const PERIOD: Duration = Duration::from_secs(1);

/// Counts the channels of one orderer that commit blocks, and their transactions, in periods of [`PERIOD`].
#[derive(Default)]
pub(crate) struct BusyChannels(Mutex<Periods>);

#[derive(Default)]
struct Periods {
    current_start: Option<Instant>,
    all: Counts,
}

/// The load of one channel or of all.
#[derive(Default)]
struct Counts {
    period: u64,
    current: Load,
    previous: Load,
}

#[derive(Default, Clone, Copy)]
struct Load {
    channels: u32,
    transactions: u32,
}

impl Counts {
    fn advance_to(&mut self, period: u64) {
        if period != self.period {
            let previous = if period == self.period + 1 { self.current } else { Load::default() };
            *self = Self { period, current: Load::default(), previous };
        }
    }
}

impl BusyChannels {
    /// Counts a block of the channel that has the counts `own`. Returns the load of the other channels.
    fn others(&self, own: &mut Counts, transactions: u32, now: Instant) -> Load {
        let Periods { current_start, all } = &mut *self.0.lock();
        let age = current_start.map_or(Duration::MAX, |it| now.duration_since(it));
        if age >= PERIOD {
            *current_start = Some(now);
            all.advance_to(all.period + if age < 2 * PERIOD { 1 } else { 2 });
        }
        own.advance_to(all.period);
        let is_first = own.current.channels == 0;
        for load in [&mut own.current, &mut all.current] {
            load.channels += u32::from(is_first);
            load.transactions = load.transactions.saturating_add(transactions);
        }
        Load {
            channels: all.current.channels.max(all.previous.channels).saturating_sub(1),
            transactions: all.previous.transactions.saturating_sub(own.previous.transactions),
        }
    }
}

/// Chooses the pause between two blocks of one channel that are not full.
#[derive(Default)]
pub(crate) struct BlockPacer {
    counts: Counts,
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
        transactions: usize,
        busy: &BusyChannels,
        now: Instant,
    ) -> Duration {
        let mut turn = PAUSE_PER_CHANNEL;
        if let Some(cut_at) = self.take_cut(header) {
            let delay = self.queueing_delay(now.duration_since(cut_at));
            self.pause = (self.pause + delay).saturating_sub(DELAY_TARGET);
            turn = turn.max(delay);
        }
        let others =
            busy.others(&mut self.counts, transactions.try_into().unwrap_or(u32::MAX), now);
        self.pause = self.pause.min(turn.saturating_mul(others.channels)).min(PAUSE_MAX);
        self.pause.max((LOAD_PAUSE_PER_TRANSACTION * others.transactions).min(LOAD_PAUSE_MAX))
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
        /// In each block. Without any, the pause depends on the queueing delay alone.
        transactions: usize,
    }

    impl Orderer {
        fn new(channels: usize) -> Self {
            let channels = (0..channels).map(|_| BlockPacer::default()).collect();
            let mut orderer = Self {
                busy: BusyChannels::default(),
                channels,
                now: Instant::now(),
                transactions: 0,
            };
            assert_eq!(orderer.pause_ms_after(50, 80), 0, "distant followers are no congestion");
            orderer
        }

        fn pause_ms_after(&mut self, blocks: usize, commit_ms: u64) -> u128 {
            let mut pause = Duration::ZERO;
            for _ in 0..blocks {
                self.channels.iter_mut().for_each(|it| it.on_cut(Bytes::new(), self.now));
                self.now += Duration::from_millis(commit_ms);
                for channel in &mut self.channels {
                    pause = channel.on_commit(&[], self.transactions, &self.busy, self.now);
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
    fn the_minimum_pause_follows_the_load_of_the_other_channels() {
        for (channels, transactions, pause_ms) in
            [(1, 500, 0), (2, 1, 3), (4, 5, 45), (4, 500, 100)]
        {
            let mut orderer = Orderer { transactions, ..Orderer::new(channels) };
            assert_eq!(orderer.pause_ms_after(60, 50), pause_ms);
            orderer.channels.truncate(1);
            assert_eq!(orderer.pause_ms_after(60, 50), 0);
        }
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
        let Orderer { busy, channels, now, .. } = &mut orderer;
        channels[0].on_cut(Bytes::from("abandoned"), *now);
        // A block is cut every 10 ms, and each takes the usual 80 ms.
        for step in 0..40_u8 {
            *now += Duration::from_millis(10);
            if step >= 8 {
                assert_eq!(channels[0].on_commit(&[step - 8], 0, busy, *now), Duration::ZERO);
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
