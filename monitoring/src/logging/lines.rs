//! Which lines are written: at most so many a minute from each place in the sources, or else whoever can cause a line
//! fills the disk with it.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use prometheus::{IntCounter, IntCounterVec};
use tracing::{Event, Level, Metadata, callsite::Identifier};
use tracing_subscriber::layer::{Context, Filter};

use crate::{Registry, stages};

/// Lines a minute from one place: more than a busy node has. Errors are always written, and the stages of
/// transactions for who has asked for them.
const LINES_MAX: u32 = 1_200;
/// The same for what strangers cause, before they have shown a certificate.
const STRANGERS_LINES_MAX: u32 = 60;
/// Where strangers are met: at the doors of gRPC and of the operations service.
const DOORS: [&str; 2] = ["carecord_comm", "carecord_monitoring"];
const MINUTE: Duration = Duration::from_secs(60);

/// Decides about each line, and counts by level what came and what was written.
#[derive(Clone)]
pub(super) struct Lines {
    checked: IntCounterVec,
    written: IntCounterVec,
    left_out: IntCounter,
    places: Arc<Mutex<HashMap<Identifier, Place>>>,
}

/// A place in the sources, and its lines since the minute began.
struct Place {
    since: Instant,
    lines: u32,
    /// Left out since that was last said.
    unsaid: u64,
}

// === impl Lines ===

impl Lines {
    pub(super) fn new(registry: &Registry) -> Self {
        let level: &[&str] = &["level"];
        Self {
            checked: registry.counter_vec(
                "logging_entries_checked",
                "Number of log entries checked against the active logging level.",
                level,
            ),
            written: registry.counter_vec(
                "logging_entries_written",
                "Number of log entries that are written.",
                level,
            ),
            left_out: registry.counter(
                "carecord_log_lines_left_out_total",
                "Log lines dropped by the rate limit of their source location.",
            ),
            places: Arc::default(),
        }
    }

    pub(super) fn say_left_out(&self) {
        let unsaid = |(Identifier(site), place): (&Identifier, &mut Place)| {
            (site.metadata(), std::mem::take(&mut place.unsaid))
        };
        let unsaid = Vec::from_iter(self.places.lock().iter_mut().map(unsaid));
        for (like, lines) in unsaid.into_iter().filter(|(_, lines)| *lines > 0) {
            let (of, at) = (like.target(), like.line());
            tracing::warn!(target: "carecord_log", lines, of, at, "lines were left out");
        }
    }

    fn admits(&self, metadata: &Metadata<'_>, now: Instant) -> bool {
        if *metadata.level() == Level::ERROR || metadata.target() == stages::TARGET {
            return true;
        }
        let is_door = DOORS.iter().any(|door| metadata.target().starts_with(door));
        let most = if is_door { STRANGERS_LINES_MAX } else { LINES_MAX };
        let mut places = self.places.lock();
        let place = places.entry(metadata.callsite()).or_insert_with(|| Place::new(now));
        let is_admitted = place.count(now) <= most;
        if !is_admitted {
            place.unsaid += 1;
            self.left_out.inc();
        }
        is_admitted
    }
}

impl<S> Filter<S> for Lines {
    fn enabled(&self, _: &Metadata<'_>, _: &Context<'_, S>) -> bool {
        true
    }

    fn event_enabled(&self, event: &Event<'_>, _: &Context<'_, S>) -> bool {
        let level = match *event.metadata().level() {
            Level::ERROR => "error",
            Level::WARN => "warn",
            Level::INFO => "info",
            _ => "debug",
        };
        self.checked.with_label_values(&[level]).inc();
        let admitted = self.admits(event.metadata(), Instant::now());
        if admitted {
            self.written.with_label_values(&[level]).inc();
        }
        admitted
    }
}

// === impl Place ===

impl Place {
    fn new(since: Instant) -> Self {
        Self { since, lines: 0, unsaid: 0 }
    }

    /// Counts a line; how many there were in this minute.
    fn count(&mut self, now: Instant) -> u32 {
        if now.duration_since(self.since) >= MINUTE {
            (self.since, self.lines) = (now, 0);
        }
        self.lines = self.lines.saturating_add(1);
        self.lines
    }
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::{Layer, layer::SubscriberExt};

    use super::*;

    #[test]
    fn a_line_that_anybody_can_cause_is_not_written_without_end_and_an_error_always_is() {
        let lines = Lines::new(&Registry::default());
        let (checked, written) = (lines.checked.clone(), lines.written.clone());
        let layer = tracing_subscriber::fmt::layer().with_writer(std::io::sink);
        let subscriber = tracing_subscriber::registry().with(layer.with_filter(lines));
        tracing::subscriber::with_default(subscriber, || {
            for _ in 0..2 * LINES_MAX {
                tracing::info!(target: "carecord_comm::server", "a stranger");
                tracing::warn!(target: "carecord_peer", "somebody known");
                tracing::error!(target: "carecord_comm::server", "a fault");
            }
        });
        let count = |counter: &IntCounterVec, level| counter.with_label_values(&[level]).get();
        let all = u64::from(2 * LINES_MAX);
        for (level, expected) in
            [("info", u64::from(STRANGERS_LINES_MAX)), ("warn", all / 2), ("error", all)]
        {
            assert_eq!(
                (count(&checked, level), count(&written, level)),
                (all, expected),
                "{level}"
            );
        }
    }

    #[test]
    fn lines_that_were_left_out_are_counted_and_said_once() {
        let (lines, log) =
            (Lines::new(&Registry::default()), tempfile::NamedTempFile::new().unwrap());
        let layer =
            tracing_subscriber::fmt::layer().with_ansi(false).with_writer(log.reopen().unwrap());
        let subscriber = tracing_subscriber::registry().with(layer.with_filter(lines.clone()));
        tracing::subscriber::with_default(subscriber, || {
            for _ in 0..STRANGERS_LINES_MAX + 7 {
                tracing::info!(target: "carecord_comm::server", "a stranger");
            }
            lines.say_left_out();
            lines.say_left_out();
        });
        let log = std::fs::read_to_string(log).unwrap();
        assert_eq!(log.matches("were left out").count(), 1, "{log}");
        assert!(log.contains("left out lines=7 of=\"carecord_comm::server\""), "{log}");
        assert_eq!(lines.left_out.get(), 7);
    }

    #[test]
    fn a_new_minute_begins_anew() {
        let begun = Instant::now();
        let mut place = Place::new(begun);
        let last = begun + MINUTE - Duration::from_millis(1);
        assert_eq!([begun, last, begun + MINUTE].map(|now| place.count(now)), [1, 2, 1]);
    }
}
