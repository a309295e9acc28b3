//! Erasures: the contents of records that their owners had erased leave every vault that keeps them, each with a receipt.
//!
//! The ledger asks for it, no request does: a vault that was away erases when its peer has caught up, and a backup that was
//! restored is cleaned at its first sweep. A copy on its way is taken by nobody whose ledger knows of the erasure.

use std::ops::ControlFlow;

use carecord_health::ids::Id;
use carecord_health::telemetry::vaults;
use carecord_health::{access, home};
use carecord_proto::carecord::vault::{
    Erasure, ErasuresHeader, ErasuresResponse, SignedReceipt, SignedRequest, receipt::What,
};
use prost::Message;
use rocksdb::WriteBatch;

use crate::caller::Verified;
use crate::copies::Kept;
use crate::limits::ERASURES_PER_ANSWER;
use crate::requests::id;
use crate::service::Inner;
use crate::{Error, Store};

const PREFIX: &str = "e/";

// === impl Inner ===

impl Inner {
    /// Whether the record was erased, as this vault's own ledger tells.
    pub(crate) fn is_erased(&self, channel: &str, record: &Id) -> bool {
        access::is_erased(&self.state(channel), record)
    }

    /// Whether a content belongs to an erased record, or is an erased device batch.
    pub(crate) fn is_content_erased(&self, kept: &Kept) -> bool {
        let Kept { cid, channel, record, version, .. } = kept;
        let main = self.state(home::parent(channel).unwrap_or(channel));
        self.is_erased(channel, record)
            || vaults::is_erased(&self.state(channel), &main, record, *version, cid)
    }

    /// Erases what is due of everything that this vault keeps; answers how many contents left it.
    pub(crate) fn erase_all(&self) -> Result<u64, Error> {
        let (mut after, mut erased) = (String::new(), 0);
        loop {
            let kept = self.store.kept_after(&after)?;
            let Some(last) = kept.last() else { return Ok(erased) };
            after = last.key();
            for kept in kept.iter().filter(|kept| self.is_content_erased(kept)) {
                erased += u64::from(self.erase(kept)?);
            }
        }
    }

    /// Removes a content unless another record that is not erased names it too. The receipt comes last: what a crash leaves is
    /// erased once more.
    fn erase(&self, kept: &Kept) -> Result<bool, Error> {
        let _writing = self.store.writing();
        let is_live = |other: &Kept| !self.is_content_erased(other);
        let named_elsewhere = self.store.kept_as(&kept.cid)?.iter().any(is_live);
        if !named_elsewhere {
            self.contents.remove(kept.cid.as_str())?;
        }
        let erasure = Erasure {
            record_id: kept.record.to_string(),
            version: kept.version,
            cid: kept.cid.to_string(),
            size: kept.size,
            named_elsewhere,
        };
        let receipt = self.receipt(&kept.channel, None, What::Erasure(erasure))?;
        let mut batch = WriteBatch::default();
        batch.put(row(&kept.channel, &kept.record, kept.version), receipt.encode_to_vec());
        batch.delete(kept.key());
        self.store.write(batch)?;
        Ok(!named_elsewhere)
    }

    /// What became of an erased record's contents here, for any registered person: it says no more than the ledger does.
    pub(crate) fn erasures(&self, signed: &SignedRequest) -> Result<ErasuresResponse, Error> {
        let caller: Verified<ErasuresHeader> = self.verify(signed)?;
        self.may_fetch(&caller.header.channel_id, &caller)?;
        let ErasuresHeader { channel_id, record_id, after_version, .. } = caller.header;
        let receipts = self.store.erasures(&channel_id, &id(record_id)?, after_version)?;
        Ok(ErasuresResponse { receipts })
    }
}

// === impl Store ===

impl Store {
    /// The receipts for the versions behind this one, oldest first.
    fn erasures(
        &self,
        channel: &str,
        record: &Id,
        after_version: u64,
    ) -> Result<Vec<SignedReceipt>, Error> {
        let mut receipts = Vec::new();
        let from = row(channel, record, after_version.saturating_add(1));
        self.each_from(&range(channel, record), &from, &mut |_, value| {
            receipts.push(SignedReceipt::decode(value).map_err(|_| Error::Damaged)?);
            let full = receipts.len() >= ERASURES_PER_ANSWER;
            Ok(if full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        Ok(receipts)
    }
}

fn range(channel: &str, record: &Id) -> String {
    format!("{PREFIX}{channel}/{record}/")
}

fn row(channel: &str, record: &Id, version: u64) -> String {
    format!("{}{version:020}", range(channel, record))
}
