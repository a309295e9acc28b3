//! What a transaction read and wrote: keys and sizes, never a value.

use carecord_ledger::simulator::VALIDATION_PARAMETER;
use carecord_proto::kvrwset::{KvMetadataEntry, Version};
use carecord_proto::rwset::{CollHashedRwSet, NsRwSet, TxRwSet};
use serde::Serialize;

use crate::admin::chaincodes::key_policy_text;

/// One thing done with one key, or with a range.
#[derive(Debug, Serialize)]
pub(super) struct Touch {
    /// `read`, `range`, `write`, `delete`, `purge` or `metadata`.
    pub(super) how: &'static str,
    /// The chaincode, and behind a `/` the collection.
    pub(super) namespace: String,
    /// In a collection, its hash.
    pub(super) key: String,
    pub(super) detail: String,
}

type Done = (&'static str, String, String);

pub(super) fn touched(rwset: &TxRwSet) -> Vec<Touch> {
    let mut all = Vec::new();
    let mut note = |namespace: String, done: Vec<Done>| {
        let touch = |(how, key, detail)| Touch { how, namespace: namespace.clone(), key, detail };
        all.extend(done.into_iter().map(touch));
    };
    for ns in &rwset.namespaces {
        note(shown(&ns.namespace), public(ns));
        for set in &ns.collections {
            note(shown(&format!("{}/{}", ns.namespace, set.name)), hashed(set));
        }
    }
    all
}

fn public(NsRwSet { kv, .. }: &NsRwSet) -> Vec<Done> {
    let reads = kv.reads.iter().map(|it| ("read", shown(&it.key), version(it.version)));
    let ranges = kv
        .range_queries_info
        .iter()
        .map(|it| ("range", shown(&it.start_key), format!("up to {}", shown(&it.end_key))));
    let writes = kv.writes.iter().map(|it| match it.is_delete {
        true => ("delete", shown(&it.key), String::new()),
        false => ("write", shown(&it.key), format!("{} bytes", it.value.len())),
    });
    let policies =
        kv.metadata_writes.iter().map(|it| ("metadata", shown(&it.key), policy(&it.entries)));
    reads.chain(ranges).chain(writes).chain(policies).collect()
}

fn hashed(CollHashedRwSet { hashed, .. }: &CollHashedRwSet) -> Vec<Done> {
    let reads = hashed.hashed_reads.iter().map(|it| ("read", &it.key_hash, version(it.version)));
    let writes = hashed.hashed_writes.iter().map(|it| match (it.is_purge, it.is_delete) {
        (true, _) => ("purge", &it.key_hash, String::new()),
        (_, true) => ("delete", &it.key_hash, String::new()),
        _ => ("write", &it.key_hash, String::new()),
    });
    let policies =
        hashed.metadata_writes.iter().map(|it| ("metadata", &it.key_hash, policy(&it.entries)));
    let all = reads.chain(writes).chain(policies);
    all.map(|(how, hash, detail)| (how, hex::encode(hash), detail)).collect()
}

fn version(read: Option<Version>) -> String {
    read.map_or_else(
        || "absent".to_owned(),
        |it| format!("as of block {}, position {}", it.block_num, it.tx_num),
    )
}

fn policy(entries: &[KvMetadataEntry]) -> String {
    let policy = entries.iter().find(|entry| entry.name == VALIDATION_PARAMETER);
    policy
        .map(|it| format!("changes need {}", shown(&key_policy_text(&it.value))))
        .unwrap_or_default()
}

/// The parts of a composite key stand between `/`; no other control character reaches the terminal.
pub(super) fn shown(text: &str) -> String {
    let plain = |c: char| match c {
        '\0' => "/".to_owned(),
        '\'' | '"' | '\\' => c.to_string(),
        _ => c.escape_debug().to_string(),
    };
    text.chars().map(plain).collect()
}
