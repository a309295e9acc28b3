//! A channel of two organisations, and its ledger in memory.

use std::sync::{Arc, LazyLock};

use bytes::Bytes;
use carecord_blocks::storage::Simulated;
use carecord_channel::genesis::{ChannelLevel, ChannelSpec, OrganizationSpec, genesis_block};
use carecord_ledger::state::MemoryEngine;
use carecord_ledger::{Error, Ledger, Options};
use carecord_proto::block;
use carecord_proto::common::{Block, SignatureHeader};
use carecord_proto::etcdraft::{BlockMetadata, Consenter};
use carecord_proto::msp::SerializedIdentity;
use carecord_proto::protos::TxValidationCode as Code;

use super::identities::{MEMBER, PEER, msp_config, sign};
use super::{NOW, encoded, transactions};

pub(crate) const CHANNEL: &str = "care";

pub(crate) static GENESIS: LazyLock<Block> =
    LazyLock::new(|| genesis_block(&spec(), "nonce".into(), NOW).expect("a good channel"));

/// For those who only read.
pub(crate) static LEDGER: LazyLock<Ledger> = LazyLock::new(|| ledger(Simulated::new()));

pub(crate) fn spec() -> ChannelSpec {
    let mut spec = ChannelSpec { level: ChannelLevel::V3_0, ..ChannelSpec::new(CHANNEL) };
    let endpoints = vec!["member.fuzz.test:7050".to_owned()];
    let ordering = OrganizationSpec::orderer("O", "O", msp_config("O"), endpoints);
    spec.orderer.organizations.push(ordering.expect("a good organisation"));
    spec.orderer.consenters.push(Consenter {
        host: "member.fuzz.test".into(),
        port: 7050,
        client_tls_cert: MEMBER.into(),
        server_tls_cert: MEMBER.into(),
    });
    for id in ["A", "B"] {
        let member = OrganizationSpec::application(id, id, msp_config(id), Vec::new());
        spec.application.organizations.push(member.expect("a good organisation"));
    }
    spec
}

pub(crate) fn options() -> Options {
    static OPTIONS: LazyLock<Options> = LazyLock::new(Options::default);
    Options { threads: 1, msp_id: Some("A".into()), ..OPTIONS.clone() }
}

/// A ledger with a chaincode, a collection and some keys.
pub(crate) fn ledger(storage: Arc<Simulated>) -> Ledger {
    let engine = Box::new(MemoryEngine::default());
    let ledger = Ledger::start(storage, engine, &GENESIS, options()).expect("a good channel");
    for envelope in &*transactions::FIRST {
        assert_eq!(commit(&ledger, envelope).expect("a good block"), Code::Valid);
    }
    ledger
}

pub(crate) fn next_block(ledger: &Ledger, envelope: &Bytes) -> Block {
    let previous = Bytes::copy_from_slice(&ledger.header_hash());
    block::new(ledger.height(), previous, vec![envelope.clone()])
}

/// The block with the ordering organisation's signature.
pub(crate) fn ordered(mut block: Block) -> Block {
    let creator = encoded(&SerializedIdentity { mspid: "O".into(), id_bytes: PEER.into() });
    let signer = encoded(&SignatureHeader { creator, nonce: "nonce".into() });
    let consenters = BlockMetadata { consenter_ids: vec![1], next_consenter_id: 2, raft_index: 3 };
    let value = block::orderer_metadata_value(0, &consenters);
    let header = block.header.clone().unwrap_or_default();
    let signature = sign(&block::signed_bytes(&value, &signer, &header));
    block::set_signature(&mut block, value, signer, signature, 0);
    block
}

pub(crate) fn commit(ledger: &Ledger, envelope: &Bytes) -> Result<Code, Error> {
    let block = ordered(next_block(ledger, envelope));
    let prefetched = ledger.prefetch(&block);
    Ok(ledger.commit(block, prefetched)?.transactions[0].code)
}
