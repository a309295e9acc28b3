//! The one place where a ciphertext from another vault becomes this vault's own.

use rocksdb::WriteBatch;

use crate::claims::Claim;
use crate::contents::Whole;
use crate::copies::Kept;
use crate::service::Inner;
use crate::{Error, Store};

/// A ciphertext that this vault is to get from another.
#[derive(Clone)]
pub(crate) struct Wanted {
    pub(crate) kept: Kept,
    pub(crate) reason: Reason,
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Reason {
    /// The ledger names it, and this vault keeps it or is to keep it.
    Named,
    /// This vault's copy has failed its verification.
    Damaged,
    /// A replica has it. There is a claim while no committed record names it.
    Replicated(Option<Claim>),
    /// Its patient is moving here. The old vaults are asked for it on this main channel.
    Moved { main: String },
}

impl Inner {
    /// Whether this vault should still have a ciphertext that its database listed.
    pub(crate) fn still_keeps(&self, kept: &Kept) -> bool {
        !self.is_content_erased(kept) && self.store.has(&kept.key()).unwrap_or(true)
    }

    /// Stores the bytes, or else keeps those that are here, and notes what names them. Returns whether they were still wanted.
    ///
    /// Invariant: no ciphertext comes back after its erasure or its release. Both hold the write lock, and the ledger is asked
    /// under that lock. A later block therefore leads to a sweep that finds the row.
    pub(crate) fn admit(&self, wanted: &Wanted, bytes: Option<Whole>) -> Result<bool, Error> {
        let Wanted { kept, reason } = wanted;
        let _writing = self.store.writing();
        let is_wanted = match reason {
            Reason::Named => !self.is_away(&kept.channel, &kept.record),
            Reason::Damaged => self.store.has(&kept.key()).unwrap_or(true),
            Reason::Replicated(_) | Reason::Moved { .. } => true,
        };
        if !is_wanted || self.is_content_erased(kept) {
            return Ok(false);
        }
        let is_new = bytes.is_some();
        if !is_new && !self.contents.has(kept.cid.as_str())? {
            return Err(Error::NoContent);
        }
        let place = || bytes.map_or(Ok(()), Whole::place);
        if let Reason::Replicated(Some(claim)) = reason {
            self.store.note_claim(claim)?;
            place()?;
        } else {
            place()?;
            if *reason != Reason::Damaged && !self.store.has(&kept.key())? {
                let mut batch = WriteBatch::default();
                Store::note_kept(kept, &mut batch);
                self.store.write(batch)?;
            }
        }
        if is_new {
            self.note_damage(&kept.cid, false);
        }
        Ok(true)
    }
}
