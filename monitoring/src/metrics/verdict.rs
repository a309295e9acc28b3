//! The parts of a host's health verdict that are not the vault's.

use prometheus::{GaugeVec, IntCounterVec, IntGauge, IntGaugeVec};

use super::Registry;

/// Whether an organisation's records can be used, as its peer finds every few seconds.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct AvailabilityMetrics {
    /// {channel}
    pub available: IntGaugeVec,
    /// {channel}
    pub survives_failure: IntGaugeVec,
    /// {channel}
    pub holders_down: IntGaugeVec,
    /// {channel}
    pub probes: IntCounterVec,
    /// {channel, step}
    pub probe_failed: IntGaugeVec,
    /// Has no labels. It is a vector so that it has no value until another host has answered.
    pub clock_offset: GaugeVec,
}

/// A host's backups.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct BackupMetrics {
    /// When the last good one was taken.
    pub last_success: IntGauge,
    /// When the next one is overdue.
    pub deadline: IntGauge,
}

/// What a node has found in its block logs.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct LogDamageMetrics {
    /// Logs that are still damaged.
    pub damaged: IntGauge,
    /// When damage was last found. A counter would not survive the restart that repairs an orderer.
    pub last_found: IntGauge,
}

impl AvailabilityMetrics {
    /// Registers the descriptions of a node's channels {channel, kind, description}; once per registry.
    pub fn channel_info(registry: &Registry) -> IntGaugeVec {
        registry.int_gauge_vec(
            "carecord_channel_info",
            "Always 1. The labels give the channel's kind (main, home or circle) and its description in words.",
            &["channel", "kind", "description"],
        )
    }

    /// Registers the metrics; once per registry.
    pub fn new(registry: &Registry) -> Self {
        let gauge = |name, help| registry.int_gauge_vec(name, help, &["channel"]);
        Self {
            available: gauge(
                "carecord_records_available",
                "Whether this organisation can store and open all its records of the channel.",
            ),
            survives_failure: gauge(
                "carecord_records_survive_failure",
                "Whether it still could after the failure of any one other host.",
            ),
            holders_down: gauge(
                "carecord_records_holders_down",
                "Organisations of the channel that have no serving vault.",
            ),
            probes: registry.counter_vec(
                "carecord_probe_transactions_total",
                "Probe transactions that this peer has submitted, because no real one showed that the channel works.",
                &["channel"],
            ),
            probe_failed: registry.int_gauge_vec(
                "carecord_probe_failed",
                "Whether the last probe transaction failed at this step, and nothing has committed since.",
                &["channel", "step"],
            ),
            clock_offset: registry.gauge_vec(
                "carecord_clock_offset_seconds",
                "How far this host's clock is ahead of the median of the members' clocks.",
                &[],
            ),
        }
    }
}

impl BackupMetrics {
    /// Registers the metrics; once per registry.
    pub fn new(registry: &Registry) -> Self {
        Self {
            last_success: registry.int_gauge(
                "carecord_backup_last_success_timestamp_seconds",
                "When the host's last complete backup was taken, in Unix seconds. 0 until there is one.",
            ),
            deadline: registry.int_gauge(
                "carecord_backup_deadline_timestamp_seconds",
                "When the host's next backup is overdue, in Unix seconds.",
            ),
        }
    }
}

impl LogDamageMetrics {
    /// Registers the metrics; once per registry.
    pub fn new(registry: &Registry) -> Self {
        Self {
            damaged: registry.int_gauge("carecord_damaged_logs", "Block and database logs with damage that is not repaired."),
            last_found: registry.int_gauge(
                "carecord_log_damage_timestamp_seconds",
                "When the node last found damage in such a log, in Unix seconds. 0 if it has found none.",
            ),
        }
    }
}
