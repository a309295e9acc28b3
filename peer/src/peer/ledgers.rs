//! Opens the peer's ledgers at start-up, and creates one when the peer joins a channel.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use bytes::Bytes;
use carecord_blocks::storage::create_folder;
use carecord_ledger::Ledger;
use carecord_proto::{block, common::Block};
use prost::Message;

use super::{Peer, UNOPENED};
use crate::{Error, channel::Channel};

/// The folder of the ledgers, one folder a channel.
const LEDGERS: &str = "ledgers";
/// The folder of joins that are not finished: one genesis block a channel, removed when its ledger is complete.
const JOINING: &str = "joining";

impl Peer {
    /// Joins the channel that a block begins, and follows it.
    pub fn join(self: &Arc<Self>, genesis: &Block) -> Result<Arc<Channel>, Error> {
        let channel_id =
            block::channel_id(genesis).map_err(|error| Error::JoinBlock(error.to_string()))?;
        let bundle = carecord_channel::Bundle::from_block(genesis)
            .map_err(|error| Error::JoinBlock(error.to_string()))?;
        if bundle.application().is_none() {
            return Err(Error::JoinBlock(
                "Invalid configuration block, missing Application configuration group".to_owned(),
            ));
        }
        let _one_at_a_time = self.joining.lock();
        if self.has_joined(&channel_id) {
            return Err(Error::AlreadyJoined(channel_id));
        }
        let joining = self.note_joining(&channel_id, genesis)?;
        self.create(&channel_id, genesis, &joining)
    }

    /// Joins the channel of the snapshot in `folder`, and follows it from the block after the snapshot's last.
    pub fn join_from(self: &Arc<Self>, folder: &Path) -> Result<Arc<Channel>, Error> {
        let failed = |channel: &str, source| Error::Ledger { channel: channel.to_owned(), source };
        let snapshot = carecord_ledger::Snapshot::read(folder)
            .map_err(|error| failed("", carecord_ledger::Error::from(error)))?;
        let channel = snapshot.channel;
        let _one_at_a_time = self.joining.lock();
        if self.has_joined(&channel) {
            return Err(Error::AlreadyJoined(channel));
        }
        let ledger = Ledger::join(
            &self.ledgers().join(&channel),
            folder,
            self.config.ledger_options(&channel),
        )
        .map_err(|source| failed(&channel, source))?;
        self.follow(ledger)
    }

    /// A ledger that cannot be opened is left as it is. That is an error only if no channel remains.
    pub(super) fn open_ledgers(self: &Arc<Self>) -> Result<(), Error> {
        self.finish_joins()?;
        let mut first_error = None;
        for folder in entries(&self.ledgers())? {
            let channel = name(&folder);
            // A name with a dot in front is a ledger that was never finished.
            if channel.starts_with('.') || self.channel(&channel).is_some() {
                continue;
            }
            let opened = Ledger::open(&folder, self.config.ledger_options(&channel))
                .map_err(|source| Error::Ledger { channel: channel.clone(), source });
            if let Err(error) = opened.and_then(|ledger| self.follow(ledger)) {
                tracing::error!(%channel, %error, "the channel is not served");
                // An open ledger has a block at least, so an alert can tell.
                self.config.metrics.ledger.height.with_label_values(&[&channel]).set(0);
                self.unopened.write().insert(channel, format!("{UNOPENED}: {error}"));
                first_error.get_or_insert(error);
            }
        }
        first_error.filter(|_| self.channels().is_empty()).map_or(Ok(()), Err)
    }

    /// Keeps the genesis block until the ledger is complete, so that a crash in between is made good at the next start.
    fn note_joining(&self, channel_id: &str, genesis: &Block) -> Result<PathBuf, Error> {
        let path = self.config.data_dir.join(JOINING).join(channel_id);
        carecord_files::write(&path, &genesis.encode_to_vec(), carecord_files::PUBLIC_MODE)
            .map_err(|source| Error::Folder { path: path.clone(), source })?;
        Ok(path)
    }

    fn create(
        self: &Arc<Self>,
        channel_id: &str,
        genesis: &Block,
        joining: &Path,
    ) -> Result<Arc<Channel>, Error> {
        let ledger = Ledger::create(
            &self.ledgers().join(channel_id),
            genesis,
            self.config.ledger_options(channel_id),
        )
        .map_err(|source| Error::Ledger { channel: channel_id.to_owned(), source })?;
        std::fs::remove_file(joining)
            .map_err(|source| Error::Folder { path: joining.to_owned(), source })?;
        self.follow(ledger)
    }

    /// Ends the joins that a crash has cut short. A block that was not written whole was never acted upon.
    fn finish_joins(self: &Arc<Self>) -> Result<(), Error> {
        let folder = self.config.data_dir.join(JOINING);
        for path in entries(&folder)? {
            let bytes = std::fs::read(&path)
                .map_err(|source| Error::Folder { path: path.clone(), source })?;
            match Block::decode(Bytes::from(bytes)) {
                Ok(genesis)
                    if carecord_channel::Bundle::from_block(&genesis).is_ok()
                        // Else only the note was left to remove, or its removal did not reach the disk.
                        && !self.is_complete(&name(&path)) =>
                {
                    self.create(&name(&path), &genesis, &path)?;
                }
                _ => std::fs::remove_file(&path)
                    .map_err(|source| Error::Folder { path: path.clone(), source })?,
            }
        }
        Ok(())
    }

    fn is_complete(&self, channel_id: &str) -> bool {
        Ledger::open(&self.ledgers().join(channel_id), self.config.ledger_options(channel_id))
            .is_ok()
    }

    fn ledgers(&self) -> PathBuf {
        self.config.data_dir.join(LEDGERS)
    }
}

/// The entries of a folder, which is made if it is not there, by name.
fn entries(folder: &Path) -> Result<Vec<PathBuf>, Error> {
    let read = || -> std::io::Result<Vec<PathBuf>> {
        create_folder(folder)?;
        carecord_files::list(folder)
    };
    read().map_err(|source| Error::Folder { path: folder.to_owned(), source })
}

fn name(folder: &Path) -> String {
    folder.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default()
}
