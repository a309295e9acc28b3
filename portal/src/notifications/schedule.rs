//! When a subscriber gets a message. News that arrives too soon waits, and is merged into one message.

use serde::{Deserialize, Serialize};

const DAY_SECONDS: i64 = 86_400;
const GAP_SECONDS: i64 = 3_600;
const EMERGENCY_GAP_SECONDS: i64 = 10 * 60;
/// In any 24 hours. Emergency access has its own allowance of this size.
const MESSAGES_A_DAY: usize = 4;
/// The pause after a failed attempt starts here and grows fourfold, so that all attempts take about 20 hours.
const RETRY_SECONDS_MIN: i64 = 5;
const RETRY_SECONDS_MAX: i64 = 6 * 3_600;
const ATTEMPTS_MAX: u32 = 10;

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
        let news = self.pending.filter(|_| now >= self.retry_at)?;
        let gap = if news == News::Emergency { EMERGENCY_GAP_SECONDS } else { GAP_SECONDS };
        let sent_within = |seconds: i64| {
            self.sent.iter().filter(|it| it.1 == news && now - it.0 < seconds).count()
        };
        (sent_within(gap) == 0 && sent_within(DAY_SECONDS) < MESSAGES_A_DAY).then_some(news)
    }

    pub(super) fn sent_in_a_day(&self, now: i64) -> usize {
        self.sent.iter().filter(|it| now - it.0 < DAY_SECONDS).count()
    }

    /// Stored before the provider is called, so that a crash leads to a retry, and a crash loop to no flood.
    pub(super) fn attempt(&mut self, now: i64) {
        let pause = RETRY_SECONDS_MIN.saturating_mul(4_i64.saturating_pow(self.attempts));
        self.retry_at = now + pause.min(RETRY_SECONDS_MAX);
        self.attempts += 1;
        if self.attempts >= ATTEMPTS_MAX {
            self.discard();
        }
    }

    pub(super) fn delivered(&mut self, news: News, now: i64) {
        self.sent.retain(|it| now - it.0 < DAY_SECONDS);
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
    fn a_provider_that_always_fails_is_tried_ten_times() {
        let (mut schedule, mut attempts) = (Schedule::default(), 0);
        schedule.add(News::Ordinary);
        for now in 0..2 * DAY_SECONDS {
            if schedule.due(now).is_some() {
                schedule.attempt(now);
                attempts += 1;
            }
        }
        assert_eq!(attempts, ATTEMPTS_MAX);
    }
}
