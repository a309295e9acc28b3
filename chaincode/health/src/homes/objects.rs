//! Finds the channel that has an object, without telling its id to the channels that do not.

use carecord_chaincode::{
    Context, ContractError, codes,
    key::{composite_bounds, split},
};
use sha2::{Digest, Sha256};

use crate::{error, store::build};

/// Each kind of object, with the state tables whose first attribute is its id.
pub(crate) const OBJECTS: &[(&str, &[&str])] = &[
    ("record", &["record", "erased"]),
    ("grant", &["grantref"]),
    ("referral", &["referral"]),
    ("emergency", &["emergency"]),
    ("transaction", &["audit"]),
    ("mandate", &["mandate"]),
    ("slot", &["apslot"]),
    ("request", &["aprequest"]),
    ("match", &["apmatch"]),
    ("batch", &["apbatch"]),
    ("link", &["link"]),
    ("device", &["tllink"]),
    ("rule", &["tlrule"]),
    ("alert", &["tlalert"]),
];

/// The hex digits of an id that a probe shows.
const PREFIX_DIGITS: usize = 8;
/// Most ids with one prefix that `Find` compares.
const CANDIDATES_MAX: usize = 1_000;

/// The question whether one channel has an object. It is of no use on any other channel.
pub struct Probe {
    /// The first digits of the id.
    pub prefix: String,
    /// A hash of the channel and the id.
    pub digest: String,
    /// The answer of a channel that has the object. It cannot be computed without the id.
    pub expected: String,
}

impl Probe {
    /// The probe for `id` on `channel`.
    pub fn new(channel: &str, id: &str) -> Self {
        let hash = |label: &str| hex::encode(Sha256::digest(format!("{label}:{channel}:{id}")));
        let prefix = id.chars().take(PREFIX_DIGITS).collect();
        Self { prefix, digest: hash("probe"), expected: hash("found") }
    }
}

/// `Find(kind, prefix, digest)`.
pub(crate) fn find(
    context: &mut Context<'_>,
    kind: String,
    prefix: String,
    digest: String,
) -> Result<Option<String>, ContractError> {
    if prefix.len() != PREFIX_DIGITS || !prefix.bytes().all(|it| it.is_ascii_hexdigit()) {
        return Err(codes::VALUE
            .because(format!("expected {PREFIX_DIGITS} hex digits"))
            .at("/prefix"));
    }
    for table in tables(&kind)? {
        let ids = ids_with_prefix(context, table, &prefix)?;
        let mut probes = ids.iter().map(|id| Probe::new(context.channel_id(), id));
        if let Some(probe) = probes.find(|it| it.digest == digest) {
            return Ok(Some(probe.expected));
        }
    }
    Ok(None)
}

fn ids_with_prefix(
    context: &mut Context<'_>,
    table: &str,
    prefix: &str,
) -> Result<Vec<String>, ContractError> {
    let mut start = build(table, &[]) + prefix;
    let (end, mut ids) = (format!("{start}{}", char::MAX), Vec::new());
    while let Some(entry) = context.stub().range(&start, &end, 1)?.pop() {
        let Some(id) = split(&entry.key)?.1.first().copied() else { break };
        if ids.len() == CANDIDATES_MAX {
            return Err(error::LIMIT.because("too many ids start with the same digits"));
        }
        (_, start) = composite_bounds(table, &[id])?;
        ids.push(id.to_owned());
    }
    Ok(ids)
}

/// Whether this channel has an object. If the id is its whole key, finding it adds nothing to the read set.
pub(crate) fn is_here(
    context: &mut Context<'_>,
    kind: &str,
    id: &str,
) -> Result<bool, ContractError> {
    for table in tables(kind)? {
        if context.stub().peek_state(&build(table, &[id]))?.is_some() {
            return Ok(true);
        }
    }
    for table in tables(kind)? {
        let (start, end) = composite_bounds(table, &[id])?;
        if !context.stub().range(&start, &end, 1)?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

fn tables(kind: &str) -> Result<&'static [&'static str], ContractError> {
    let tables = OBJECTS.iter().find(|(it, _)| *it == kind).map(|(_, tables)| *tables);
    tables.ok_or_else(|| codes::VALUE.because("unknown kind of object").at("/kind"))
}
