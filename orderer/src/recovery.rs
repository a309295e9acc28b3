//! A new beginning for a channel that has lost most of its consenters for good (decision 30).
//!
//! Place in the flow: on the files of an orderer that is stopped. It is given the chain as a peer has it, and an update that names it the
//! only consenter. The block that it makes of that is one like any other to whoever reads it; only no Raft has agreed on it.

use std::path::Path;

use bytes::Bytes;
use carecord_channel::Bundle;
use carecord_channel::config::update::UpdateError;
use carecord_consensus::{HardState, Record, SnapshotPoint};
use carecord_msp::Signer;
use carecord_proto::common::{Block, Envelope, SignatureHeader};
use carecord_proto::etcdraft::BlockMetadata;
use carecord_proto::{block, envelope};
use prost::Message;

use crate::Error;
use crate::storage::{self, Appender, Folder, Folders};

/// How far Raft's index leaps: beyond whatever the lost consenters may have in their logs.
const LEAP: u64 = 1_000_000;
const TERM: u64 = 1;

/// A channel's new log, which takes the old one's place when it is whole.
pub struct Recovery {
    folders: Folders,
    channel: String,
    draft: Folder,
    appender: Appender,
    newest: Option<Block>,
}

/// Why there is no new beginning; nothing has changed then.
#[derive(Debug, thiserror::Error)]
pub enum RecoveryError {
    /// The channel's rules do not allow the update.
    #[error(transparent)]
    Update(#[from] UpdateError),
    /// The update leaves this many consenters.
    #[error("a channel begins anew with one consenter, not with {0}")]
    Consenters(usize),
    /// Peers would not take a block of this orderer.
    #[error(transparent)]
    Block(#[from] carecord_blocks::verify::Error),
    /// Anything else.
    #[error(transparent)]
    Orderer(#[from] Error),
}

impl Recovery {
    /// Begins beside what the orderer has of `channel` in its folder `data`.
    pub fn begin(data: &Path, channel: &str) -> Result<Self, Error> {
        let folders = Folders::open(data)?;
        let draft = folders.draft(channel)?;
        let appender = storage::open(draft.path())?.appender;
        Ok(Self { folders, channel: channel.to_owned(), draft, appender, newest: None })
    }

    /// Takes the next block, without what a peer has added to it.
    pub fn push(&mut self, next: Block) -> Result<(), Error> {
        self.appender.append_copied(next.clone())?;
        self.newest = Some(next);
        Ok(())
    }

    /// Ends the chain with the block of `update`, decided under `bundle`, and puts the log in its place; answers that block's number.
    pub fn finish(
        mut self,
        bundle: &std::sync::Arc<Bundle>,
        update: &Envelope,
        signer: &dyn Signer,
        now_unix_s: i64,
    ) -> Result<u64, RecoveryError> {
        let (config, next) = bundle.propose_update(update)?;
        match crate::consenters(&next)?.len() {
            1 => {}
            named => return Err(RecoveryError::Consenters(named)),
        }
        let payload = envelope::config_payload(&self.channel, &config, &header(signer), now_unix_s);
        let last = self.last_block(payload, crate::consenters(bundle)?.len(), signer)?;
        carecord_blocks::verify::BlockVerifier::new(bundle.clone()).verify_signatures(&last)?;
        let number = block::number(&last);
        self.end_with(last)?;
        let Self { folders, channel, draft, appender, .. } = self;
        drop(appender);
        // As a start would read it: a chain with a hole must not take the old log's place.
        storage::open(draft.path())?;
        folders.exchange(&channel, &draft, number)?;
        Ok(number)
    }

    fn last_block(
        &self,
        payload: Bytes,
        before: usize,
        signer: &dyn Signer,
    ) -> Result<Block, Error> {
        let newest = self.newest.as_ref().ok_or(Error::NoGenesis)?;
        let (own, index) = match block::number(newest) {
            0 => (before as u64 + 1, 0),
            _ => {
                block::consenter_metadata(newest).map(|it| (it.next_consenter_id, it.raft_index))?
            }
        };
        let consenters = BlockMetadata {
            consenter_ids: vec![own],
            next_consenter_id: own + 1,
            raft_index: index + LEAP,
        };
        let previous = block::header_hash(newest.header.as_ref().ok_or(Error::NoHeader)?);
        let (number, signature) = (block::number(newest) + 1, signer.sign(&payload)?.into());
        let data = vec![envelope::canonical(payload, signature)];
        let mut last = block::new(number, previous.to_vec().into(), data);
        let value = block::orderer_metadata_value(number, &consenters);
        let by = Bytes::from(header(signer).encode_to_vec());
        let signed = block::signed_bytes(&value, &by, last.header.as_ref().ok_or(Error::NoHeader)?);
        block::set_signature(&mut last, value, by, signer.sign(&signed)?.into(), number);
        Ok(last)
    }

    /// To Raft the whole chain is a snapshot, with one voter.
    fn end_with(&mut self, last: Block) -> Result<(), Error> {
        let BlockMetadata { consenter_ids, raft_index, .. } = block::consenter_metadata(&last)?;
        let point = SnapshotPoint {
            index: raft_index,
            term: TERM,
            voters: consenter_ids,
            learners: Vec::new(),
            block_number: block::number(&last),
            block_hash: block::header_hash(last.header.as_ref().ok_or(Error::NoHeader)?),
        };
        let state = HardState { term: TERM, vote: 0, commit: raft_index };
        self.push(last)?;
        self.appender.append(&[Record::Snapshot(point), Record::HardState(state)])?;
        self.appender.sync()
    }
}

fn header(signer: &dyn Signer) -> SignatureHeader {
    SignatureHeader {
        creator: signer.serialized(),
        nonce: rand::random::<[u8; 24]>().to_vec().into(),
    }
}
