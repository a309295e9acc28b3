//! When a peer sends a probe transaction on a channel. This file does no I/O, and is given the time.
//!
//! Every probe stays on the ledger for ever, so each peer has an allowance. Real commits make probes unnecessary.

use std::time::{Duration, Instant};

/// How many probes a day the peers that use a channel share.
const PROBES_PER_DAY: u32 = 100;
const DAY: Duration = Duration::from_secs(86_400);
/// How many probes a peer can save up. A quiet channel spends only what is beyond that, so some are left for a failure.
const PROBES_SAVED: u32 = 3;
/// A transaction that is still unanswered after this time raises a doubt.
const OVERDUE: Duration = Duration::from_secs(10);

/// What a peer has seen of a channel's real transactions.
#[derive(Clone, Copy, Default)]
pub(super) struct Evidence {
    pub(super) last_commit: Option<Instant>,
    /// Since when something has gone wrong or is under way, with no commit after it.
    pub(super) doubted_since: Option<Instant>,
}

pub(super) struct Schedule {
    begun: Instant,
    /// The allowance is full from this time on.
    full_at: Instant,
}

impl Schedule {
    /// The first probe of a quiet channel waits for a whole interval, so that restarts add none.
    pub(super) fn new(now: Instant) -> Self {
        Self { begun: now, full_at: now }
    }

    /// Whether to send a probe now, if so many `peers` share the channel's allowance.
    pub(super) fn is_due(&self, evidence: Evidence, peers: u32, now: Instant) -> bool {
        let interval = interval(peers);
        let spent = self.full_at.saturating_duration_since(now);
        let since = |moment: Instant| now.saturating_duration_since(moment);
        if evidence.doubted_since.is_some_and(|moment| since(moment) >= OVERDUE) {
            return spent <= interval * (PROBES_SAVED - 1);
        }
        spent.is_zero() && since(evidence.last_commit.unwrap_or(self.begun)) >= interval
    }

    /// Pays for a probe that may have reached the ledger.
    pub(super) fn spend(&mut self, peers: u32, now: Instant) {
        self.full_at = self.full_at.max(now) + interval(peers);
    }

    /// Takes back the payment for a probe that is known not to have reached it.
    pub(super) fn refund(&mut self, peers: u32) {
        self.full_at = self.full_at.checked_sub(interval(peers)).unwrap_or(self.begun);
    }
}

/// The time in which one peer earns a probe.
fn interval(peers: u32) -> Duration {
    DAY / PROBES_PER_DAY * peers.max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROUND: Duration = Duration::from_secs(10);

    /// One peer's probes in ten days. `traffic` changes the evidence before each round, and `commits` says whether probes do.
    fn probes(peers: u32, commits: bool, traffic: impl Fn(&mut Evidence, Instant)) -> u32 {
        let start = Instant::now();
        let mut schedule = Schedule::new(start);
        let mut evidence = Evidence::default();
        let mut count = 0;
        let mut now = start;
        while now < start + 10 * DAY {
            traffic(&mut evidence, now);
            now += ROUND;
            if schedule.is_due(evidence, peers, now) {
                schedule.spend(peers, now);
                count += 1;
                if commits {
                    evidence = Evidence { last_commit: Some(now), doubted_since: None };
                }
            }
        }
        count
    }

    fn failing(evidence: &mut Evidence, now: Instant) {
        evidence.doubted_since.get_or_insert(now);
    }

    #[test]
    fn a_quiet_channel_gets_about_a_hundred_probes_a_day_from_all_its_peers() {
        for peers in [1, 3, 50] {
            let all = peers * probes(peers, true, |_, _| {});
            assert!((950..=1_000).contains(&all), "{peers} peers: {all}");
        }
    }

    #[test]
    fn real_commits_replace_probes() {
        assert_eq!(probes(1, true, |evidence, now| evidence.last_commit = Some(now)), 0);
    }

    #[test]
    fn neither_a_failing_client_nor_a_stuck_peer_exceeds_the_allowance() {
        for commits in [true, false] {
            let count = probes(1, commits, failing);
            assert!((1_000..=1_000 + PROBES_SAVED).contains(&count), "{count}");
        }
    }

    #[test]
    fn probes_that_nobody_orders_do_not_delay_the_one_that_finds_the_recovery() {
        let mut now = Instant::now();
        let mut schedule = Schedule::new(now);
        let evidence = Evidence { last_commit: None, doubted_since: Some(now) };
        for _ in 0..100 {
            now += OVERDUE;
            assert!(schedule.is_due(evidence, 3, now));
            schedule.spend(3, now);
            schedule.refund(3);
        }
    }

    #[test]
    fn a_failure_right_after_a_probe_is_followed_up_at_once() {
        let start = Instant::now();
        let mut schedule = Schedule::new(start);
        let probed = start + interval(3);
        schedule.spend(3, probed);
        let evidence = Evidence { last_commit: Some(probed), doubted_since: Some(probed) };
        assert!(!schedule.is_due(evidence, 3, probed + OVERDUE / 2), "it may still commit");
        assert!(schedule.is_due(evidence, 3, probed + OVERDUE));
    }
}
