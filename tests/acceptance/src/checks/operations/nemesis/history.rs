//! What clients were told, and whether it still holds at the end. An operation without an answer promises nothing.

use std::collections::BTreeMap;

use futures::StreamExt;

use super::cluster::{A, Cluster, HOSTS};

/// Records that are verified at a time.
const AT_ONCE: usize = 4;
/// The codes with which the ledger refuses a reader without consent, and anybody who opens an erased record.
const REFUSALS: [&str; 2] = ["CR-VLT-031", "CR-CC-030"];

#[derive(Default)]
pub(super) struct History {
    pub(super) records: Vec<Record>,
    /// The record and the number of each claim.
    pub(super) claims: Vec<(String, String)>,
    pub(super) acknowledged: BTreeMap<&'static str, usize>,
}

#[derive(Clone)]
pub(super) struct Record {
    pub(super) id: String,
    pub(super) cid: String,
    /// The file with its plaintext.
    pub(super) file: String,
    /// Each is a host and a user there.
    pub(super) patient: (&'static str, &'static str),
    pub(super) reader: (&'static str, &'static str),
    /// `None` if an erasure got no answer.
    pub(super) is_erased: Option<bool>,
    pub(super) grant: Grant,
}

/// A record gets at most one grant, so an operation that commits late cannot undo a later one.
#[derive(Clone, PartialEq)]
pub(super) enum Grant {
    Never,
    InForce(String),
    Revoked,
    Unknown,
}

impl History {
    pub(super) async fn violations(&self, cluster: &Cluster) -> Vec<String> {
        let records =
            futures::stream::iter(&self.records).map(|it| it.violation(cluster)).buffered(AT_ONCE);
        let mut found = Vec::from_iter(records.collect::<Vec<_>>().await.into_iter().flatten());
        for (record, number) in &self.claims {
            found.extend(
                cluster
                    .run(A, &format!("opens_claim {record} {number}"))
                    .await
                    .err()
                    .map(|it| it.placed_cause()),
            );
        }
        let erased = self.records.iter().filter(|it| it.is_erased == Some(true));
        let erased = Vec::from_iter(erased.map(|it| it.cid.as_str())).join(" ");
        for (host, ..) in HOSTS {
            let left = cluster.attempt(host, &format!("soon lacks {erased}")).await;
            let left = left
                .map_or_else(|it| Some(it.placed_cause()), |it| (!it.ok).then(|| it.last_words()));
            found.extend(
                left.map(|it| format!("{host} has the ciphertext of an erased record: {it}")),
            );
        }
        if self.records.is_empty() {
            found.push("no record was acknowledged".to_owned());
        }
        found
    }
}

impl Record {
    async fn violation(&self, cluster: &Cluster) -> Option<String> {
        let (owner_opens, reader_opens) = match (self.is_erased, &self.grant) {
            (Some(true), _) => (Some(false), Some(false)),
            (erased, Grant::Never | Grant::Revoked) => (erased.map(|_| true), Some(false)),
            (Some(false), Grant::InForce(_)) => (Some(true), Some(true)),
            (erased, _) => (erased.map(|_| true), None),
        };
        let reader_opens = reader_opens.filter(|_| self.grant != Grant::Never);
        for ((host, user), must_open) in [(self.patient, owner_opens), (self.reader, reader_opens)]
        {
            let Some(must_open) = must_open else { continue };
            let said = cluster
                .attempt(host, &format!("opens {user} {} {}", self.id, self.file))
                .await
                .ok();
            let is_right = said.as_ref().is_some_and(|it| {
                if must_open { it.ok } else { REFUSALS.iter().any(|code| it.err.contains(code)) }
            });
            if !is_right {
                let due = if must_open { "open" } else { "be refused" };
                return Some(format!(
                    "{} must {due} for {user}: {}",
                    self.id,
                    said.map(|it| it.last_words()).unwrap_or_default()
                ));
            }
        }
        None
    }
}
