//! Finds all rows of a patient's state on one channel.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use carecord_chaincode::{
    ContractError, KeyValue, Stub, codes,
    key::{composite, split},
};
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::{
    model::{PatientState, StateRow},
    tables,
};
use crate::{
    approval, audit, error,
    ids::{Commitment, Id},
    store::closed,
};

/// The most ledger state that a patient can have in a move, in bytes of keys and values. Record contents do not count.
pub const STATE_BYTES_MAX: usize = 64 << 20;
const ROWS_PER_READ: usize = 10_000;

/// Tables whose first attribute is the patient.
const ROOTS: [&str; 25] = [
    "approval",
    "approvalpart",
    "accountlinks",
    "closure",
    "refiled",
    "epoch",
    "extraepoch",
    "empreset",
    "owned",
    "grant",
    "ended",
    "request",
    "linked",
    "accessend",
    "guardian",
    "agreement",
    "sharing",
    "tlof",
    "revokedincircles",
    "contacts",
    "recovery",
    "recovered",
    "confirmed",
    "proposer",
    "screening",
];
/// Tables with rows that no index by patient lists, such as a withdrawn record. The patient's audit log names their ids.
const LOGGED: [&str; 7] =
    ["record", "link", "erased", "grantref", "referral", "emergency", "mandate"];

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Lookup {
    Key(String),
    Prefix(String),
}

fn key(table: &str, attributes: &[&str]) -> Option<Lookup> {
    composite(table, attributes).ok().map(Lookup::Key)
}

fn prefix(table: &str, attributes: &[&str]) -> Option<Lookup> {
    composite(table, attributes).ok().map(Lookup::Prefix)
}

/// Where a row leads.
fn follow(row: &KeyValue) -> Vec<Option<Lookup>> {
    let Ok((table, attributes)) = split(&row.key) else { return Vec::new() };
    let value: Value = serde_json::from_slice(&row.value).unwrap_or_default();
    let field = |name: &str| value[name].as_str().unwrap_or_default();
    match (table, attributes.as_slice()) {
        ("trail", &[.., id]) => LOGGED.map(|table| key(table, &[id])).into(),
        ("owned" | "refiled", &[_, id]) => vec![key("record", &[id])],
        ("record" | "erased", id) => vec![
            prefix("version", id),
            prefix("legalhold", id),
            key("derived", id),
            key("withdrawn", id),
            key("retention", id),
            key("screened", id),
        ],
        // These are the request's rows in "approvalqueue".
        ("approval", _) => {
            let request = serde_json::from_slice(&row.value).ok();
            let keys = request.as_ref().map(approval::queue_keys).unwrap_or_default();
            keys.into_iter().map(|key| Some(Lookup::Key(key))).collect()
        }
        ("version", _) => vec![key("datakey", &[field("dataKey")])],
        ("grant" | "ended", &[patient, to, id]) => {
            vec![key("grantref", &[id]), key("granted", &[to, patient, id])]
        }
        ("grantref", id) => {
            vec![prefix("passed", id), key("givenunder", id), key("revokedwithouthome", id)]
        }
        ("request", &[.., id]) => vec![key("requestref", &[id])],
        ("linked", &[patient, group, person]) => vec![key("links", &[person, patient, group])],
        ("guardian", &[patient, person]) => {
            vec![key("ward", &[person, patient]), key("grantref", &[field("id")])]
        }
        ("referral", &[id]) => {
            let offered = closed(value["at"].as_i64().unwrap_or_default());
            vec![key("referred", &[field("to"), id]), key("referred", &[field("to"), &offered, id])]
        }
        ("emergency", &[id]) => vec![key("emopen", &[field("by"), id])],
        ("mandate", &[id]) => vec![key("mandated", &[field("auditor"), id])],
        ("sharing", &[_, id]) => vec![key("link", &[id])],
        ("tlof", &[_, id]) => vec![key("tllink", &[id])],
        ("tllink", id) => vec![
            key("tltip", id),
            key("tllimit", id),
            key("tlerased", id),
            key("tldevice", &[field("device")]),
            prefix("tlbatch", id),
            prefix("tlalerts", id),
            prefix("tlrule", &[]),
        ],
        ("tlalerts", &[.., id]) => vec![key("tlalert", &[id])],
        _ => Vec::new(),
    }
}

/// All rows of a patient, each after the row that leads to it. `studies` are the ids of the patient's studies.
pub(super) fn rows(
    stub: &mut dyn Stub,
    patient: &Id,
    studies: &[String],
) -> Result<Vec<KeyValue>, ContractError> {
    let mut queue = VecDeque::from(ROOTS.map(|table| prefix(table, &[patient.as_str()])));
    queue.extend(["p", audit::keys::SECRET].map(|log| prefix("trail", &[log, patient.as_str()])));
    queue.extend(studies.iter().map(|study| prefix("studydata", &[study])));
    reachable(stub, patient, queue)
}

/// A record's row, and those that depend on it.
pub(super) fn of_record(
    stub: &mut dyn Stub,
    owner: &Id,
    record: &Id,
) -> Result<Vec<KeyValue>, ContractError> {
    reachable(stub, owner, [key("record", &[record.as_str()])].into())
}

fn reachable(
    stub: &mut dyn Stub,
    patient: &Id,
    mut queue: VecDeque<Option<Lookup>>,
) -> Result<Vec<KeyValue>, ContractError> {
    let (mut seen, mut rows) = (BTreeSet::new(), Vec::new());
    while let Some(lookup) = queue.pop_front() {
        let found = match lookup.filter(|it| seen.insert(it.clone())) {
            Some(Lookup::Key(key)) => {
                Vec::from_iter(stub.peek_state(&key)?.map(|value| KeyValue { key, value }))
            }
            Some(Lookup::Prefix(prefix)) => scan(stub, &prefix)?,
            None => continue,
        };
        for row in found {
            let owner = tables::owner(&row.key, &row.value, &mut |key| stub.peek_state(key))?;
            if owner.as_ref() == Some(patient) {
                queue.extend(follow(&row));
                rows.push(row);
            }
        }
    }
    Ok(rows)
}

/// All rows whose keys start with `prefix`.
pub(super) fn scan(stub: &mut dyn Stub, prefix: &str) -> Result<Vec<KeyValue>, ContractError> {
    let (mut start, end, mut rows) =
        (prefix.to_owned(), format!("{prefix}{}", char::MAX), Vec::new());
    loop {
        let page = stub.range(&start, &end, ROWS_PER_READ)?;
        let next = page.get(ROWS_PER_READ - 1).map(|last| format!("{}\0", last.key));
        rows.extend(page);
        check_size(&rows)?;
        let Some(next) = next else { return Ok(rows) };
        start = next;
    }
}

fn check_size(rows: &[KeyValue]) -> Result<(), ContractError> {
    if rows.iter().map(|it| it.key.len() + it.value.len()).sum::<usize>() <= STATE_BYTES_MAX {
        return Ok(());
    }
    Err(error::LIMIT
        .because(format!("a move reads at most {STATE_BYTES_MAX} bytes of ledger state")))
}

/// Rows with their digest, which does not depend on their order.
pub(super) fn state(rows: &[KeyValue]) -> Result<PatientState, ContractError> {
    check_size(rows)?;
    let mut hash = Sha256::new();
    for (key, value) in BTreeMap::from_iter(rows.iter().map(|it| (&it.key, &it.value))) {
        hash.update(Sha256::digest(key));
        hash.update(Sha256::digest(value));
    }
    let digest = Commitment::new(hex::encode(hash.finalize())).expect("a SHA-256 in hex");
    let text = |it: &KeyValue| {
        let value = String::from_utf8(it.value.to_vec()).ok()?;
        Some(StateRow { key: it.key.clone(), value })
    };
    let rows = rows.iter().map(text).collect::<Option<_>>();
    let rows = rows.ok_or_else(|| codes::FAILED.because("a stored value is not UTF-8 text"))?;
    Ok(PatientState { rows, digest, frozen: None })
}
