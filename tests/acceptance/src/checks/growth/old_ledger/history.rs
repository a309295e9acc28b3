//! Lengthens the ledger of a stopped network, which costs far less than sending the transactions through it.
//!
//! They are signed with the network's keys, and the peer's own ledger code validates and commits them.

use std::sync::Arc;
use std::time::SystemTime;

use bytes::Bytes;
use carecord::node::config::NodeConfig;
use carecord::session::Session;
use carecord::state::NodeEntry;
use carecord_ledger::{Ledger, Options};
use carecord_msp::keystore::load_signing_identity;
use carecord_msp::{Signer, SigningIdentity};
use carecord_proto::common::{Block, SignatureHeader};
use carecord_proto::etcdraft::BlockMetadata;
use carecord_proto::proposal::{self, Opened, Request};
use carecord_proto::protos::{
    ChaincodeId, Endorsement, ProposalResponse, Response, TxValidationCode,
};
use carecord_proto::{block, envelope, rwset, transaction};
use prost::Message;

use super::raft_log::RaftLog;
use super::{CHANNEL, ORDERER, PEER, USER};

const TRANSACTIONS_PER_BLOCK: usize = 50;
const CHAINCODE: &str = "bench";
const VALUE_BYTES: usize = 100;
const NONCE_BYTES: usize = 24;

pub(super) type Fallible<T> = Result<T, Box<dyn std::error::Error>>;

struct Writer {
    ledger: Ledger,
    client: Arc<dyn Signer>,
    peer: SigningIdentity,
    orderer: SigningIdentity,
}

/// Adds valid transactions, each of which writes a new key.
pub(super) fn append(session: &Session, transactions: usize) -> Fallible<()> {
    let (peer, orderer) = (session.file().node(PEER)?, session.file().node(ORDERER)?);
    let writer = Writer {
        ledger: Ledger::open(&peer.data_dir.join("ledgers").join(CHANNEL), Options::default())?,
        client: session.signer(session.file().user(USER)?)?,
        peer: signer(peer)?,
        orderer: signer(orderer)?,
    };
    let (ledger, mut log) = (&writer.ledger, RaftLog::open(&orderer.data_dir.join(CHANNEL))?);
    let earlier = ledger.block(ledger.height() - 1)?.ok_or("the ledger is empty")?;
    for _ in 0..transactions.div_ceil(TRANSACTIONS_PER_BLOCK) {
        let block = writer.next_block(&earlier, log.next_index)?;
        log.commit(&block)?;
        let prefetched = ledger.prefetch(&block);
        let committed = ledger.commit(block, prefetched)?.transactions;
        if let Some(invalid) = committed.iter().find(|it| it.code != TxValidationCode::Valid) {
            return Err(invalid.code.as_str_name().into());
        }
    }
    ledger.rest()?;
    log.close()
}

impl Writer {
    /// The block has the configuration and the consenters of an `earlier` one.
    fn next_block(&self, earlier: &Block, raft_index: u64) -> Fallible<Block> {
        let envelopes =
            (0..TRANSACTIONS_PER_BLOCK).map(|_| self.transaction()).collect::<Fallible<_>>()?;
        let previous = Bytes::copy_from_slice(&self.ledger.header_hash());
        let mut next = block::new(self.ledger.height(), previous, envelopes);
        let consenters = BlockMetadata { raft_index, ..block::consenter_metadata(earlier)? };
        let config = block::last_config(earlier)?;
        let value = block::orderer_metadata_value(config, &consenters);
        let author =
            SignatureHeader { creator: self.orderer.serialized(), nonce: random(NONCE_BYTES) };
        let (author, header) = (author.encode_to_vec(), next.header.clone().unwrap_or_default());
        let signature = self.orderer.sign(&block::signed_bytes(&value, &author, &header))?;
        block::set_signature(&mut next, value, author.into(), signature.into(), config);
        Ok(next)
    }

    fn transaction(&self) -> Fallible<Bytes> {
        let (key, value) = (format!("{:032x}", rand::random::<u128>()), random(VALUE_BYTES));
        let mut writes = rwset::RwSetBuilder::new();
        writes.add_write(CHAINCODE, &key, value.clone());
        let (proposal, _) = proposal::build_request(Request {
            channel_id: CHANNEL.to_owned(),
            chaincode: CHAINCODE.to_owned(),
            args: vec!["put".into(), key.into(), value],
            creator: self.client.serialized(),
            nonce: random(NONCE_BYTES),
            timestamp: SystemTime::now().into(),
            ..Request::default()
        });
        let opened = Opened::open_bytes(&proposal.encode_to_vec().into())?;
        let payload =
            transaction::build(&opened, &[self.endorse(&opened, writes.build().public)?])?;
        let signature = self.client.sign(&payload)?;
        Ok(envelope::canonical(payload, signature.into()))
    }

    fn endorse(&self, opened: &Opened, results: Bytes) -> Fallible<ProposalResponse> {
        let success = Response { status: 200, ..Response::default() };
        let id = ChaincodeId { name: CHAINCODE.into(), version: "1.0".into(), path: String::new() };
        let payload =
            transaction::response_payload(&opened.hash, results, None, success.clone(), id);
        let endorser = self.peer.serialized();
        let signature: Bytes =
            self.peer.sign(&transaction::endorsed_bytes(&payload, &endorser))?.into();
        self.ledger.note_endorsement(payload.clone(), endorser.clone(), signature.clone());
        let endorsement = Some(Endorsement { endorser, signature });
        Ok(ProposalResponse {
            response: Some(success),
            payload,
            endorsement,
            ..ProposalResponse::default()
        })
    }
}

fn signer(node: &NodeEntry) -> Fallible<SigningIdentity> {
    Ok(load_signing_identity(&NodeConfig::load(&node.config_file)?.msp_dir, &node.msp_id)?)
}

fn random(length: usize) -> Bytes {
    rand::random_iter::<u8>().take(length).collect()
}
