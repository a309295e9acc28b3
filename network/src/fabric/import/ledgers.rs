//! Writes one channel of one node: an orderer's log, or a peer's ledger.

use std::path::Path;
use std::sync::Arc;

use carecord_blocks::verify::BlockVerifier;
use carecord_ledger::{Ledger, Options};
use carecord_orderer::{Import, StoredChain};
use carecord_proto::block;
use carecord_proto::common::Block;
use carecord_proto::protos::TxValidationCode;
use serde::{Deserialize, Serialize};

use super::chain::{self, Chain};
use super::failure::{damaged, diverged};
use super::private::{self, PrivateReport};
use super::source::Source;
use crate::base::node_data::LEDGERS;
use crate::base::topology::OrganisationRole as Role;
use crate::error::{Failure, Outcome};
use crate::output::{Output, Step};

/// The result for one channel of one node.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct LedgerReport {
    pub(crate) node: String,
    pub(crate) channel: String,
    pub(crate) height: u64,
    pub(crate) header_hash: String,
    /// Peers only.
    pub(crate) commit_hash: Option<String>,
    /// Peers only.
    pub(crate) private_sets: Option<PrivateReport>,
}

/// Writes the chain below the node's new data directory.
pub(super) fn import(
    msp_id: &str,
    node: &Source,
    chain: &Chain,
    data: &Path,
    output: Output,
) -> Outcome<LedgerReport> {
    let mut report = LedgerReport {
        node: node.plan.name.clone(),
        channel: chain.channel.clone(),
        height: chain.height,
        header_hash: hex::encode(chain.tip),
        commit_hash: None,
        private_sets: None,
    };
    let (step, subject) = (output.step("blocks"), format!("{} on {}", node.label, chain.channel));
    if node.role == Role::Orderer {
        copy_log(node, chain, data, &step)?;
        step.done(&format!("{subject}: {} blocks, signatures verified", chain.height));
        return Ok(report);
    }
    let failed = |error: carecord_ledger::Error| Failure::node(&node.label, &error);
    let options = Options { msp_id: Some(msp_id.to_owned()), ..Options::default() };
    let dir = data.join(LEDGERS).join(&chain.channel);
    let ledger = Ledger::create(&dir, chain.genesis()?, options).map_err(failed)?;
    after_genesis(chain, &step, |stored| commit(&ledger, chain, &stored))?;
    step.done(&format!("{subject}: {} blocks, commit hashes verified", chain.height));

    let step = output.step("private data");
    let sets = private::import(&node.plan.data, msp_id, &ledger)?;
    ledger.rest().map_err(failed)?;
    step.done(&format!("{subject}: {} write sets, {} missing", sets.imported, sets.missing));
    (report.commit_hash, report.private_sets) = (ledger.commit_hash().map(hex::encode), Some(sets));
    Ok(report)
}

fn after_genesis(
    chain: &Chain,
    step: &Step,
    mut each: impl FnMut(Block) -> Outcome<()>,
) -> Outcome<()> {
    chain.for_each(|found| match block::number(&found) {
        0 => Ok(()),
        number => {
            step.progress(&format!("{}: block {number} of {}", chain.channel, chain.height));
            each(found)
        }
    })
}

/// The blocks are stored as fetched, so the consenters adopt them when they start (decision 41).
fn copy_log(node: &Source, chain: &Chain, data: &Path, step: &Step) -> Outcome<()> {
    let failed = |error: carecord_orderer::Error| Failure::node(&node.label, &error);
    let mut log = Import::open(data, &chain.channel, chain.genesis()?).map_err(failed)?;
    let mut config = chain.config(chain.genesis()?)?;
    let mut verifier = BlockVerifier::new(Arc::clone(&config.bundle));
    after_genesis(chain, step, |found| {
        verifier.verify_signatures(&found).map_err(|error| damaged(&chain.dir, error))?;
        if block::is_config(&found) {
            let next = config.next(block::number(&found), found.clone());
            config = next.map_err(|cause| diverged(&chain.dir, cause))?;
            verifier.set_bundle(Arc::clone(&config.bundle));
        }
        log.push(found).map_err(failed)
    })?;
    log.finish().map_err(failed)?;
    // Opening the log checks the Raft indexes and consenter ids, as the orderer will.
    StoredChain::open(&data.join(&chain.channel)).map(drop).map_err(failed)
}

/// Validates and commits a block, and compares the result with Fabric's.
fn commit(ledger: &Ledger, chain: &Chain, stored: &Block) -> Outcome<()> {
    let committed = ledger.commit(stored.clone(), ledger.prefetch(stored));
    let committed = committed.map_err(|error| match error {
        carecord_ledger::Error::Block { .. } => damaged(&chain.dir, error),
        carecord_ledger::Error::Config { .. } => diverged(&chain.dir, error),
        _ => Failure::node(&chain.channel, &error),
    })?;
    compare(chain, &committed.block, stored)
        .map_err(|cause| diverged(&chain.dir, format!("block {}: {cause}", committed.number)))
}

/// Commit hashes are chained, so a snapshot's hash covers all blocks before it.
fn compare(chain: &Chain, ours: &Block, theirs: &Block) -> Result<(), String> {
    let commit_hash = |it: &Block| block::commit_hash(it).unwrap_or_default();
    let is_equal = match &chain.snapshot {
        Some(snapshot) if block::number(ours) < snapshot.number => true,
        Some(snapshot) if block::number(ours) == snapshot.number => {
            commit_hash(ours) == snapshot.commit_hash && chain::hash(ours) == snapshot.header_hash
        }
        _ => {
            compare_codes(block::flags(ours), block::flags(theirs))?;
            commit_hash(ours) == commit_hash(theirs)
        }
    };
    if is_equal { Ok(()) } else { Err("the commit hash differs from Fabric's".to_owned()) }
}

fn compare_codes(ours: &[u8], theirs: &[u8]) -> Result<(), String> {
    let name = |flag: u8| {
        TxValidationCode::try_from(i32::from(flag)).map_or("unknown", |it| it.as_str_name())
    };
    match ours.iter().zip(theirs).position(|(ours, theirs)| ours != theirs) {
        Some(tx) => Err(format!(
            "transaction {tx} is {} in Carecord and {} in Fabric",
            name(ours[tx]),
            name(theirs[tx])
        )),
        None => Ok(()),
    }
}
