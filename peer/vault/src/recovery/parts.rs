//! A helper's side: masked parts of the caller's own key shares, and of no others.

use std::ops::ControlFlow;

use carecord_health::access;
use carecord_health::homes::{vault_key, versions};
use carecord_health::ids::{Id, MspId};
use carecord_health::keys::custodian_id;
use carecord_proto::carecord::vault::{PartsHeader, PartsResponse, SharePart, SignedRequest, Wrap};
use carecord_sealing::Binding;
use carecord_sealing::custody::{Of, open_share};
use carecord_sealing::recovery::Masks;
use carecord_sealing::shares::Share;
use prost::Message;
use zeroize::Zeroizing;

use crate::caller::Verified;
use crate::limits::BATCH_KEYS;
use crate::service::{Inner, now};
use crate::wraps::Mark;
use crate::{Error, stale};

/// Identifies a shared secret alike at both helpers.
pub(super) fn label(record: &str, wrap: &Wrap) -> String {
    format!("{record}/{}/{}/{}", wrap.data_key_id, wrap.recipient_kid, hex::encode(&wrap.enc))
}

impl Inner {
    pub(super) fn parts(&self, signed: &SignedRequest) -> Result<PartsResponse, Error> {
        let Verified::<PartsHeader> { header, msp_id, is_peer, .. } = self.verify(signed)?;
        let channel = header.channel_id.as_str();
        let mut others = self.other_holders(channel)?;
        others.sort_by_key(|it| it.as_str() != msp_id);
        let [caller, helper] = others;
        if !is_peer || caller.as_str() != msp_id {
            return Err(Error::Denied);
        }
        let key = vault_key(&self.state(channel), &helper).ok_or(Error::NotRegistered)?;
        let masks = Masks::between(&self.custodian, &key).map_err(|_| Error::NotRegistered)?;
        let mut page = PartsResponse { mask_id: masks.id().into(), ..Default::default() };
        let (prefix, mut rows, mut last) = (format!("w/{channel}/"), 0, String::new());
        // `0` is the character after `/`, so this is behind all rows of the cursor's record.
        let from = format!("{prefix}{}0", header.cursor);
        self.store.each_from(&prefix, &from, &mut |key, value| {
            let (_, record, ..) = stale::parse(key).ok_or(Error::Damaged)?;
            if rows >= BATCH_KEYS && record.as_str() != last {
                page.cursor.clone_from(&last);
                return Ok(ControlFlow::Break(()));
            }
            (rows, last) = (rows + 1, record.to_string());
            page.parts.extend(self.part((key, value), &caller, &masks));
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(page)
    }

    /// `None` for a row that is obsolete, uncommitted or unreadable.
    pub(crate) fn part(
        &self,
        (key, value): (&str, &[u8]),
        to: &MspId,
        masks: &Masks,
    ) -> Option<SharePart> {
        let ((channel, record, data_key, kid), own) =
            (stale::parse(key)?, self.organisation().ok()?);
        let (mut wrap, by_owner) = (Wrap::decode(value).ok()?, Mark::decode(value).ok()?.by_owner);
        let (reader, of) =
            (Id::new(wrap.recipient_id.as_str())?, self.bound(channel, &record, &data_key)?);
        if access::is_stale(&self.ranged(channel), &record, (&reader, &kid), &own, now()) {
            return None;
        }
        let (emergency, is_card) = (reader == custodian_id(&own), wrap.recipient_kid.is_empty());
        wrap.data_key_id = data_key.to_string();
        if !is_card {
            let bytes = Zeroizing::new(wrap.ciphertext.to_vec());
            let mut share = Share { number: u8::try_from(wrap.share).ok()?, bytes };
            if emergency {
                share = open_share(&wrap, of, &self.custodian).ok()?;
                wrap = Wrap { data_key_id: wrap.data_key_id, ..Wrap::default() };
            }
            wrap.share = access::share_kept(&self.state(channel), &record, to)?;
            let label = format!("{channel}/{}", label(record.as_str(), &wrap));
            let part = masks.part(&share, u8::try_from(wrap.share).ok()?, label.as_bytes());
            wrap.ciphertext = part.ok()?.into();
        }
        Some(SharePart { record_id: record.to_string(), wrap: Some(wrap), emergency, by_owner })
    }

    /// What a committed data key's break-glass shares are bound to.
    pub(crate) fn bound<'a>(
        &self,
        channel: &str,
        record: &'a Id,
        data_key: &'a Id,
    ) -> Option<Of<'a>> {
        let all = versions(&self.state(channel), record);
        let version = all.iter().find(|it| it.data_key == *data_key)?.version;
        let binding = Binding { record_id: record.as_str(), version };
        Some(Of { binding, data_key_id: data_key.as_str() })
    }
}
