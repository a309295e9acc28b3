//! What a peer's vault tells: requests, what counts against quotas, what was removed, and copies at other organisations.

use prometheus::{IntCounter, IntCounterVec, IntGauge};

use super::Registry;

/// The vault of a peer.
#[derive(Clone, Debug)]
pub struct VaultMetrics {
    /// Requests by what they asked for and whether they were served {op, result}.
    pub operations: IntCounterVec,
    /// Bytes of contents that no committed record names yet: what counts against quotas.
    pub unnamed_bytes: IntGauge,
    /// The number of these contents.
    pub unnamed_contents: IntGauge,
    /// Contents that were removed {reason}: unnamed, erased or moved.
    pub removed: IntCounterVec,
    /// Copies at other organisations by what became of them {result}: proven or sent.
    pub copies: IntCounterVec,
    /// Contents with fewer copies than they should have, as the last round found.
    pub short: IntGauge,
    /// Records of which a holder lacks a key share or a ciphertext, as far as this vault knows.
    pub short_records: IntGauge,
    /// Short records that the vault cannot complete, although all their holders answer.
    pub unrepairable_records: IntGauge,
    /// Channels whose records this vault has yet to compare with the other holders.
    pub unchecked_channels: IntGauge,
    /// Ciphertexts that are damaged or missing, and could not be replaced.
    pub damaged: IntGauge,
    /// Ciphertexts that were found damaged or missing.
    pub damage_found: IntCounter,
}

// === impl VaultMetrics ===

impl VaultMetrics {
    /// Registers the state of replication to the organisation's other vaults.
    pub fn replicas_behind(registry: &Registry) -> IntGauge {
        registry.int_gauge(
            "carecord_vault_replicas_behind",
            "Other vaults of this organisation that are unreachable or lack some of this vault's data.",
        )
    }

    /// Registers them.
    pub fn new(registry: &Registry) -> Self {
        Self {
            operations: registry.counter_vec(
                "carecord_vault_operations_total",
                "Requests to the vault by operation and result.",
                &["op", "result"],
            ),
            unnamed_bytes: registry.int_gauge(
                "carecord_vault_unnamed_bytes",
                "Bytes of uploads that no committed record refers to yet.",
            ),
            unnamed_contents: registry.int_gauge(
                "carecord_vault_unnamed_contents",
                "Uploads that no committed record refers to yet.",
            ),
            removed: registry.counter_vec(
                "carecord_vault_removed_total",
                "Objects removed because they were orphaned (unnamed), erased, or moved to storage providers.",
                &["reason"],
            ),
            copies: registry.counter_vec(
                "carecord_vault_copies_total",
                "Replicas at other organisations that were verified (proven) or sent.",
                &["result"],
            ),
            short: registry.int_gauge(
                "carecord_vault_short_contents",
                "Under-replicated objects.",
            ),
            short_records: registry.int_gauge(
                "carecord_vault_short_records",
                "Records that wait for a key share or a ciphertext to be recovered or delivered.",
            ),
            unchecked_channels: registry.int_gauge(
                "carecord_vault_unchecked_channels",
                "Channels whose records the vault has yet to compare with the other holders.",
            ),
            unrepairable_records: registry.int_gauge(
                "carecord_vault_unrepairable_records",
                "Records that stay short of a key share or a copy, although all their holders answer.",
            ),
            damaged: registry.int_gauge(
                "carecord_vault_damaged_contents",
                "Encrypted records that are damaged or missing, and are not replaced yet. A damaged key store counts as one.",
            ),
            damage_found: registry.counter(
                "carecord_vault_damage_found_total",
                "Encrypted records that were found damaged or missing.",
            ),
        }
    }
}
