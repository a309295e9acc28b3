//! The recovering vault's side: joins the helpers' parts into its own key shares.

use std::collections::BTreeMap;

use carecord_health::access;
use carecord_health::ids::Id;
use carecord_health::keys::custodian_id;
use carecord_proto::carecord::vault::{SharePart, Wrap};
use carecord_sealing::custody::{Receiver, store_share};
use carecord_sealing::recovery::combine;

use super::parts::label;
use crate::cards::card_row;
use crate::service::Inner;
use crate::storing::offered;
use crate::wraps::Named;

impl Inner {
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
        let generation = |part: &SharePart| part.generation.as_ref().map_or(0, |it| it.id);
        let other = other.filter(|it| generation(it) == generation(one));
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

    /// The row for a share that was sent whole.
    pub(crate) fn taken(&self, place: (&str, &Id), part: &SharePart) -> Option<Named> {
        let wrap = part.wrap.clone()?;
        if !wrap.recipient_kid.is_empty() {
            return offered(wrap).ok().map(|(_, named)| named);
        }
        let zeros = Wrap { ciphertext: vec![0; wrap.ciphertext.len()].into(), ..wrap };
        self.joined(place, part, Some(SharePart { wrap: Some(zeros), ..part.clone() }))
    }
}

pub(super) fn is_card(part: &SharePart) -> bool {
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
