//! Metrics of the portal and of EHR synchronisation.

use prometheus::{HistogramVec, IntCounter, IntCounterVec, IntGauge};

use super::Registry;

/// Metrics of both services.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ServiceMetrics {
    /// The result of the last health check.
    pub healthy: IntGauge,
}

/// Metrics of a portal.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct PortalMetrics {
    /// HTTP requests {outcome}.
    pub requests: IntCounterVec,
    /// The time until a response begins {outcome}.
    pub duration: HistogramVec,
}

/// Metrics of an EHR synchronisation.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SyncMetrics {
    /// Rounds {outcome}.
    pub rounds: IntCounterVec,
    /// Records written.
    pub records: IntCounter,
    /// Patients whose last update failed.
    pub waiting_patients: IntGauge,
    /// When the last successful round ended.
    pub last_success: IntGauge,
    /// When the current or next round begins.
    pub round_start: IntGauge,
}

/// What a synchronisation exports about its HL7 v2 feed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct FeedMetrics {
    /// Messages {outcome}.
    pub messages: IntCounterVec,
    /// Whether the feed is silent.
    pub silent: IntGauge,
}

impl FeedMetrics {
    /// What can become of a message.
    pub const OUTCOMES: [&str; 4] = ["stored", "repeated", "unassigned", "refused"];

    /// Registers the metrics; once per registry.
    pub fn new(registry: &Registry) -> Self {
        let help = "HL7 v2 messages that were stored, were stored already, name no patient, or were refused.";
        let messages = registry.counter_vec("carecord_feed_messages_total", help, &["outcome"]);
        for outcome in Self::OUTCOMES {
            messages.with_label_values(&[outcome]);
        }
        let help =
            "Whether an HL7 v2 feed has received no message for longer than its --silent-after.";
        Self { messages, silent: registry.int_gauge("carecord_feed_silent", help) }
    }
}

impl ServiceMetrics {
    /// Registers the metrics; once per registry.
    pub fn new(registry: &Registry) -> Self {
        let help = "Whether the service passed its last health check.";
        let healthy = registry.int_gauge("carecord_service_healthy", help);
        healthy.set(1);
        Self { healthy }
    }
}

impl PortalMetrics {
    /// Registers the metrics; once per registry.
    pub fn new(registry: &Registry) -> Self {
        let requests = registry.counter_vec(
            "carecord_portal_requests_total",
            "HTTP requests that were served, refused by load shedding, or failed.",
            &["outcome"],
        );
        for outcome in ["served", "refused", "failed"] {
            requests.with_label_values(&[outcome]);
        }
        let duration = registry.histogram_vec(
            "carecord_portal_request_seconds",
            "Time from a request to the start of its response.",
            &["outcome"],
        );
        Self { requests, duration }
    }
}

impl SyncMetrics {
    /// Registers the metrics; once per registry.
    pub fn new(registry: &Registry) -> Self {
        Self {
            rounds: registry.counter_vec(
                "carecord_sync_rounds_total",
                "Rounds that completed or failed.",
                &["outcome"],
            ),
            records: registry.counter("carecord_sync_records_total", "Records written."),
            waiting_patients: registry.int_gauge(
                "carecord_sync_waiting_patients",
                "Patients whose last update failed and will be retried.",
            ),
            last_success: registry.int_gauge(
                "carecord_sync_last_success_timestamp_seconds",
                "End of the last completed round, in Unix seconds. 0 until there is one.",
            ),
            round_start: registry.int_gauge(
                "carecord_sync_round_start_timestamp_seconds",
                "Start of the running round, or else of the next one, in Unix seconds.",
            ),
        }
    }
}
