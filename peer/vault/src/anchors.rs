//! Device batches: an upload that no record names is kept if an anchor names it.
//!
//! The ledger has no index from a content to its anchor, so the vault builds one when it first has such an upload. It then keeps
//! the content like a record's, with the link as the record and the batch's number as the version.

use carecord_health::ids::Id;
use carecord_health::telemetry::vaults;
use rocksdb::WriteBatch;

use crate::Error;
use crate::claims::Claim;
use crate::copies::Kept;
use crate::limits::BATCH_KEYS;
use crate::service::Inner;

impl Inner {
    /// Adds the batches that were anchored since the last call to the index.
    pub(crate) fn index_anchors(&self, channel: &str) -> Result<(), Error> {
        let mut after = None;
        loop {
            let keys = self.state_keys(channel, vaults::link_keys(after.as_ref()), BATCH_KEYS)?;
            let mut links = Vec::from_iter(keys.iter().filter_map(|it| vaults::link_id(it)));
            links.iter().try_for_each(|link| self.index_link(channel, link))?;
            after = links.pop();
            if keys.len() < BATCH_KEYS {
                return Ok(());
            }
        }
    }

    fn index_link(&self, channel: &str, link: &Id) -> Result<(), Error> {
        let (state, count_key) = (self.state(channel), format!("l/{channel}/{link}"));
        let count = self.store.db.get(&count_key)?.and_then(|it| it.try_into().ok());
        let (mut seq, mut batch) = (count.map_or(0, u64::from_be_bytes), WriteBatch::default());
        while let Some(cid) = vaults::anchored(&state, link, seq + 1) {
            seq += 1;
            batch.put(format!("b/{channel}/{cid}"), format!("{link}/{seq}"));
            batch.put(&count_key, seq.to_be_bytes());
            if batch.len() >= BATCH_KEYS {
                self.store.write(std::mem::take(&mut batch))?;
            }
        }
        if batch.is_empty() { Ok(()) } else { self.store.write(batch) }
    }

    /// The upload as a batch, if the index has it.
    pub(crate) fn as_batch(&self, claim: &Claim) -> Result<Option<Kept>, Error> {
        let row = self.store.db.get(format!("b/{}/{}", claim.channel, claim.cid))?;
        let parse = |row: Vec<u8>| {
            let (link, seq) = std::str::from_utf8(&row).ok()?.split_once('/')?;
            Some(Kept { record: Id::new(link)?, version: seq.parse().ok()?, ..Kept::of(claim) })
        };
        row.map(|it| parse(it).ok_or(Error::Damaged)).transpose()
    }
}
