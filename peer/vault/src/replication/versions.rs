//! Versions of key shares, and tombstones of their deletion.
//!
//! A version is the vault's time in microseconds, raised above every version that the write replaces. A share exists only while its
//! version is higher than that of every tombstone that covers it. Shares from before the first replica have version 0.

use std::ops::ControlFlow;

use carecord_health::ids::{Id, Kid};
use prost::Message;
use rocksdb::WriteBatch;

use super::rows::Table;
use crate::wraps::{Which, range, wrap_key};
use crate::{Error, Store};

/// The value of a tombstone, and a further field of a share's row.
#[derive(Clone, Copy, Message)]
struct Version {
    #[prost(uint64, tag = "101")]
    micros: u64,
}

pub(super) fn version_of(value: &[u8]) -> u64 {
    Version::decode(value).map_or(0, |version| version.micros)
}

fn tombstone_key(channel: &str, record: &Id, which: Which<'_>) -> String {
    format!("{}{channel}/{record}/{}", Table::Tombstones.prefix(), which.pattern())
}

impl Store {
    pub(super) fn now_micros(&self) -> u64 {
        let (seconds, nanos) = self.moment();
        seconds.unsigned_abs().saturating_mul(1_000_000).saturating_add(u64::from(nanos / 1_000))
    }

    /// Under the write lock, no other write can take the same version.
    fn version_after(&self, earlier: Option<u64>) -> Vec<u8> {
        self.assert_writing();
        let micros = self.now_micros().max(earlier.unwrap_or(0).saturating_add(1));
        Version { micros }.encode_to_vec()
    }

    /// The encoded version for a share that is stored now. It is empty in a vault without replicas.
    pub(crate) fn next_version(
        &self,
        (channel, record): (&str, &Id),
        data_key: &Id,
        recipient: &Kid,
    ) -> Result<Vec<u8>, Error> {
        if !self.journal.is_enabled() {
            return Ok(Vec::new());
        }
        let stored = self.version_at(&wrap_key(channel, record, data_key, recipient))?;
        Ok(self.version_after(stored.max(self.deleted_at(
            (channel, record),
            data_key,
            recipient,
        )?)))
    }

    /// Adds the tombstone of a deletion to `batch`. It also covers shares that only a replica has yet.
    pub(crate) fn add_tombstone(
        &self,
        (channel, record): (&str, &Id),
        which: Which<'_>,
        batch: &mut WriteBatch,
    ) -> Result<(), Error> {
        let key = tombstone_key(channel, record, which);
        let covered = self.covered((channel, record), which)?;
        let newest = covered.into_iter().map(|(_, version)| version).max();
        batch.put(&key, self.version_after(newest.max(self.version_at(&key)?)));
        Ok(())
    }

    /// The keys and versions of the shares that a deletion means.
    pub(super) fn covered(
        &self,
        (channel, record): (&str, &Id),
        which: Which<'_>,
    ) -> Result<Vec<(String, u64)>, Error> {
        let (prefix, mut covered) = (range(channel, record), Vec::new());
        self.each(&prefix, |key, value| {
            if which.means(&key[prefix.len()..]) {
                covered.push((key.to_owned(), version_of(value)));
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(covered)
    }

    /// The version of the newest tombstone that covers a share.
    pub(super) fn deleted_at(
        &self,
        (channel, record): (&str, &Id),
        data_key: &Id,
        recipient: &Kid,
    ) -> Result<Option<u64>, Error> {
        let mut newest = None;
        for recipient in [Some(recipient), None] {
            for data_key in [Some(data_key), None] {
                let key = tombstone_key(channel, record, Which { recipient, data_key });
                newest = newest.max(self.version_at(&key)?);
            }
        }
        Ok(newest)
    }

    pub(super) fn version_at(&self, key: &str) -> Result<Option<u64>, Error> {
        Ok(self.db.get_pinned(key)?.map(|value| version_of(&value)))
    }
}
