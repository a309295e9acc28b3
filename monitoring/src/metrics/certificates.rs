//! What a node tells of certificates: how long those last that it shows or sees, and how exchanging them went.

use prometheus::{IntCounterVec, IntGauge, IntGaugeVec};

use super::Registry;

/// The certificates of a node and of those it deals with.
#[derive(Clone, Debug)]
pub struct CertificateMetrics {
    /// Last second of a certificate's life {role, subject, msp}; role is tls, sign, ca, user or https.
    pub not_after: IntGaugeVec,
    /// When the newest revocation list of an organisation should be followed by another {msp}.
    pub crl_next_update: IntGaugeVec,
    /// How often certificates were read again {kind, outcome}; outcome is applied or refused.
    pub reloads: IntCounterVec,
    /// 1 while the files hold what the node has refused {kind}.
    pub refused: IntGaugeVec,
    /// 0 while a new client cannot connect to the node.
    pub reachable: IntGauge,
}

// === impl CertificateMetrics ===

impl CertificateMetrics {
    /// Registers only [`Self::not_after`], for a process that is not a node.
    pub fn expiry(registry: &Registry) -> IntGaugeVec {
        registry.int_gauge_vec(
            "carecord_certificate_not_after_timestamp_seconds",
            "Expiry time of a certificate, in Unix seconds.",
            &["role", "subject", "msp"],
        )
    }

    /// Registers the result of a node's test signatures.
    pub fn hsm_unavailable(registry: &Registry) -> IntGauge {
        registry.int_gauge(
            "carecord_hsm_unavailable",
            "Whether the node's last test signature with its keys in a PKCS#11 token failed.",
        )
    }

    /// Registers the metrics of certificates.
    pub fn new(registry: &Registry) -> Self {
        let metrics = Self {
            not_after: Self::expiry(registry),
            crl_next_update: registry.int_gauge_vec(
                "carecord_crl_next_update_timestamp_seconds",
                "Next-update time of an organisation's CRL, in Unix seconds.",
                &["msp"],
            ),
            reloads: registry.counter_vec(
                "carecord_certificate_reloads_total",
                "Certificate reloads, by whether the new certificates were accepted.",
                &["kind", "outcome"],
            ),
            refused: registry.int_gauge_vec(
                "carecord_certificate_refused",
                "Whether the node's files hold a certificate that the node has not loaded.",
                &["kind"],
            ),
            reachable: registry.int_gauge(
                "carecord_reachable",
                "Whether the node's last test connection to itself, as a new client, succeeded.",
            ),
        };
        for kind in ["tls", "identity"] {
            metrics.reloads.with_label_values(&[kind, "applied"]);
            metrics.reloads.with_label_values(&[kind, "refused"]);
            metrics.refused.with_label_values(&[kind]);
        }
        metrics.reachable.set(1);
        metrics
    }
}
