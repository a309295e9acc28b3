//! When a subscriber gets a message. News that arrives too soon waits, and is merged into one message.

use serde::{Deserialize, Serialize};

const DAY_SECONDS: i64 = 86_400;
const GAP_SECONDS: i64 = 3_600;
const EMERGENCY_GAP_SECONDS: i64 = 10 * 60;
/// In any 24 hours. Emergency access has its own allowance of this size.
const MESSAGES_A_DAY: usize = 4;
/// The pause after an attempt starts here and grows fourfold. News is never given up.
const RETRY_SECONDS_MIN: i64 = 5;
/// The longest pause after a message that may have been sent, so that the patient gets few duplicates.
const RETRY_SECONDS_MAX: i64 = 3_600;
/// The longest pause after a message that was certainly not sent.
const UNSENT_RETRY_SECONDS_MAX: i64 = 60;

/// The more urgent kind is the greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum News {
    Ordinary,
    Emergency,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Schedule {
    pending: Option<News>,
    /// Recent messages, the oldest first.
    sent: Vec<(i64, News)>,
    attempts: u32,
    retry_at: i64,
    /// Whether the provider refused the number at the last message.
    #[serde(default)]
    pub(super) is_refused: bool,
}

impl Schedule {
    pub(super) fn add(&mut self, news: News) {
        if Some(news) > self.pending {
            (self.pending, self.attempts, self.retry_at) = (Some(news), 0, 0);
        }
    }

    /// The news for which a message may be sent now.
    pub(super) fn due(&self, now: i64) -> Option<News> {
        // A pause that is longer than any that is set comes from a clock that was ahead.
        let is_paused = (1..=RETRY_SECONDS_MAX).contains(&self.retry_at.saturating_sub(now));
        let news = self.pending.filter(|_| !is_paused)?;
        let gap = if news == News::Emergency { EMERGENCY_GAP_SECONDS } else { GAP_SECONDS };
        let sent_within = |seconds: i64| {
            let recent = self.sent.iter().filter(|(at, _)| is_within(*at, seconds, now));
            recent.filter(|(_, kind)| *kind == news).count()
        };
        (sent_within(gap) == 0 && sent_within(DAY_SECONDS) < MESSAGES_A_DAY).then_some(news)
    }

    pub(super) fn sent_in_a_day(&self, now: i64) -> usize {
        self.sent.iter().filter(|(at, _)| is_within(*at, DAY_SECONDS, now)).count()
    }

    /// Those who were tried least often go first, so a message that always fails does not block the others.
    pub(super) fn attempts(&self) -> u32 {
        self.attempts
    }

    /// Stored before the provider is called, so that a crash leads to a retry, and a crash loop to no flood.
    pub(super) fn attempt(&mut self, now: i64) {
        let pause = RETRY_SECONDS_MIN.saturating_mul(4_i64.saturating_pow(self.attempts));
        self.retry_at = now + pause.min(RETRY_SECONDS_MAX);
        self.attempts = self.attempts.saturating_add(1);
    }

    /// The last attempt sent nothing, so repeating it soon cannot cause a duplicate.
    pub(super) fn not_sent(&mut self, now: i64) {
        self.retry_at = self.retry_at.min(now + UNSENT_RETRY_SECONDS_MAX);
    }

    pub(super) fn delivered(&mut self, news: News, now: i64) {
        self.sent.retain(|(at, _)| is_within(*at, DAY_SECONDS, now));
        self.sent.push((now, news));
        self.is_refused = false;
        self.discard();
    }

    /// The message is not repeated. Later news is tried once, because the patient can opt in again at the provider.
    pub(super) fn refused(&mut self, news: News, now: i64) {
        self.delivered(news, now);
        self.is_refused = true;
    }

    pub(super) fn discard(&mut self) {
        self.pending = None;
    }
}

/// A time in the future comes from a clock that was ahead, and holds nothing back.
fn is_within(at: i64, seconds: i64, now: i64) -> bool {
    (0..seconds).contains(&now.saturating_sub(at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn constant_news_gives_four_messages_a_day_and_does_not_delay_an_emergency() {
        let (mut schedule, mut times) = (Schedule::default(), Vec::new());
        for now in (0..=DAY_SECONDS).step_by(60) {
            schedule.add(News::Ordinary);
            if let Some(news) = schedule.due(now) {
                schedule.delivered(news, now);
                times.push(now);
            }
        }
        assert_eq!(times, [0, 3_600, 7_200, 10_800, DAY_SECONDS]);
        schedule.add(News::Emergency);
        schedule.add(News::Ordinary);
        assert_eq!(schedule.due(DAY_SECONDS), Some(News::Emergency));
    }

    #[test]
    fn news_outlasts_a_week_of_failures_and_is_due_a_minute_after_the_last() {
        let mut schedule = Schedule::default();
        schedule.add(News::Emergency);
        let end = 7 * DAY_SECONDS;
        for now in 0..end {
            if schedule.due(now).is_some() {
                schedule.attempt(now);
                schedule.not_sent(now);
            }
        }
        assert_eq!(schedule.due(end + 60), Some(News::Emergency));
    }

    #[test]
    fn an_unconfirmed_message_is_repeated_at_most_hourly_in_the_long_run() {
        let mut schedule = Schedule::default();
        schedule.add(News::Emergency);
        let mut on_second_day = 0;
        for now in 0..2 * DAY_SECONDS {
            if schedule.due(now).is_some() {
                schedule.attempt(now);
                on_second_day += now / DAY_SECONDS;
            }
        }
        assert_eq!(on_second_day, 24);
    }

    #[test]
    fn what_happened_while_the_clock_was_ahead_holds_no_message_back() {
        let ahead = 30 * DAY_SECONDS;
        let mut schedule = Schedule::default();
        schedule.delivered(News::Emergency, ahead);
        schedule.add(News::Emergency);
        schedule.attempt(ahead);
        assert_eq!(schedule.due(0), Some(News::Emergency));
        assert_eq!(schedule.sent_in_a_day(0), 0);
    }
}
