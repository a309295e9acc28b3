//! The recovering vault's side: joins the helpers' parts, and stores the key shares that it lacks.

use std::collections::BTreeMap;

use carecord_health::access;
use carecord_health::ids::Id;
use carecord_health::keys::custodian_id;
use carecord_proto::carecord::vault::{RecoverResponse, SharePart, Wrap};
use carecord_sealing::custody::{Receiver, store_share};
use carecord_sealing::recovery::combine;
use rocksdb::WriteBatch;

use super::parts::label;
use crate::Error;
use crate::cards::card_row;
use crate::once::Once;
use crate::requests::{id, kid};
use crate::service::Inner;
use crate::storing::offered;
use crate::wraps::{Mark, Named, Storing};

impl Inner {
    /// `once` is the operator's request. A share that was deleted after it was signed is not stored again.
    pub(super) fn store_parts(
        &self,
        channel: &str,
        pages: [Vec<SharePart>; 2],
        once: &Once,
    ) -> Result<RecoverResponse, Error> {
        let (mut answer, mut rows) = (RecoverResponse::default(), Vec::new());
        for (one, other) in pairs(pages) {
            let record = id(one.record_id.clone())?;
            let by_owner = one.by_owner && other.as_ref().is_some_and(|it| it.by_owner);
            match self.joined((channel, &record), &one, other) {
                Some(named) => rows.push((record, [named], Mark { by_owner })),
                None => answer.missing += u64::from(self.lacks((channel, &record), one)?),
            }
        }
        self.check_disk(0)?;
        let (_writing, mut batch) = (self.store.writing(), WriteBatch::default());
        for (record, wraps, mark) in rows.iter().filter(|it| !self.is_erased(channel, &it.0)) {
            let storing = Storing { record, wraps, mark: *mark };
            match self.store.add_rows(channel, &storing, &|_, _, _| Ok(false), once, &mut batch) {
                Err(Error::DeletedSince) => {}
                added => answer.recovered += added?.len() as u64,
            }
        }
        self.store.write(batch).map(|()| answer)
    }

    pub(crate) fn joined(
        &self,
        (channel, record): (&str, &Id),
        one: &SharePart,
        other: Option<SharePart>,
    ) -> Option<Named> {
        let (state, own, wrap) =
            (self.state(channel), self.organisation().ok()?, one.wrap.clone()?);
        let data_key = Id::new(wrap.data_key_id.as_str())?;
        let of = self.bound(channel, record, &data_key)?;
        if is_card(one) {
            return card_row(data_key, &access::owner(&state, record)?, wrap.ciphertext).ok();
        }
        let (other, number) = (other?.wrap?, access::share_kept(&state, record, &own)?);
        if [wrap.share, other.share] != [number; 2] {
            return None;
        }
        let share =
            combine(u8::try_from(number).ok()?, &wrap.ciphertext, &other.ciphertext).ok()?;
        let wrap = if one.emergency {
            let to = Receiver { kid: &self.custodian_kid(), public: self.custodian.public() };
            Wrap {
                recipient_id: custodian_id(&own).to_string(),
                ..store_share(&share, of, to).ok()?
            }
        } else {
            Wrap { ciphertext: share.bytes.to_vec().into(), ..wrap }
        };
        offered(wrap).ok().map(|(_, named)| named)
    }

    /// Whether this vault has no share of its own for a part that cannot be joined.
    fn lacks(&self, (channel, record): (&str, &Id), part: SharePart) -> Result<bool, Error> {
        if is_card(&part) || self.is_erased(channel, record) {
            return Ok(false);
        }
        let wrap = part.wrap.unwrap_or_default();
        let recipient =
            kid(if part.emergency { self.custodian_kid() } else { wrap.recipient_kid })?;
        Ok(self.store.get(channel, record, &id(wrap.data_key_id)?, &recipient)?.is_none())
    }
}

fn is_card(part: &SharePart) -> bool {
    !part.emergency && part.wrap.as_ref().is_some_and(|it| it.recipient_kid.is_empty())
}

/// Each part, with the other helper's part of the same share if it sent one.
pub(crate) fn pairs(pages: [Vec<SharePart>; 2]) -> Vec<(SharePart, Option<SharePart>)> {
    let named = |it: SharePart| Some(((label(&it.record_id, it.wrap.as_ref()?), it.emergency), it));
    let [first, mut second] = pages.map(|it| BTreeMap::from_iter(it.into_iter().filter_map(named)));
    let mut pairs = Vec::from_iter(first.into_iter().map(|(name, it)| (it, second.remove(&name))));
    pairs.extend(second.into_values().map(|it| (it, None)));
    pairs
}
