//! A helper's side: masked parts of the caller's own key shares, and of no others.

use std::ops::ControlFlow;

use carecord_health::access;
use carecord_health::homes::{Home, vault_key, versions};
use carecord_health::ids::{Id, MspId};
use carecord_health::keys::custodian_id;
use carecord_proto::carecord::vault::{PartsHeader, PartsResponse, SharePart, SignedRequest, Wrap};
use carecord_sealing::Binding;
use carecord_sealing::custody::{Of, open_share};
use carecord_sealing::recovery::Masks;
use carecord_sealing::shares::Share;
use prost::Message;
use zeroize::Zeroizing;

use super::shares::is_card;
use crate::caller::Verified;
use crate::limits::BATCH_KEYS;
use crate::service::Inner;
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
        let masks = self.masks_with(channel, &helper).ok_or(Error::NotRegistered)?;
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

    /// Fails unless this organisation is one of the channel's three holders.
    fn other_holders(&self, channel: &str) -> Result<[MspId; 2], Error> {
        let home = Home::read(&self.state(channel), channel).ok_or(Error::Denied)?;
        let own = self.organisation()?;
        let others = Vec::from_iter(home.holders().filter(|it| **it != own).cloned());
        others.try_into().map_err(|_| Error::Denied)
    }

    /// `None` for a row that is obsolete, uncommitted or unreadable.
    pub(crate) fn part(&self, row: (&str, &[u8]), to: &MspId, masks: &Masks) -> Option<SharePart> {
        self.is_live(row).then(|| self.masked(row, to, Some(masks)))?
    }

    /// Whether a row belongs to a committed version, and still serves its reader.
    pub(super) fn is_live(&self, (key, value): (&str, &[u8])) -> bool {
        let is_live = || {
            let ((channel, record, data_key, kid), own) =
                (stale::parse(key)?, self.organisation().ok()?);
            let reader = Id::new(Wrap::decode(value).ok()?.recipient_id)?;
            self.bound(channel, &record, &data_key)?;
            Some(!access::is_stale(
                &self.ranged(channel),
                &record,
                (&reader, &kid),
                &own,
                self.now(),
            ))
        };
        is_live().unwrap_or(false)
    }

    /// This vault's part of another holder's row. A card is the same at every holder, and needs no masks.
    pub(super) fn masked(
        &self,
        (key, value): (&str, &[u8]),
        to: &MspId,
        masks: Option<&Masks>,
    ) -> Option<SharePart> {
        let ((channel, record, ..), mut part) = (stale::parse(key)?, self.own_share(key, value)?);
        if is_card(&part) {
            return Some(part);
        }
        // A spare share can be stored for long, so it must not contain the seed of a refresh.
        part.generation.iter_mut().for_each(|it| it.step = None);
        let wrap = part.wrap.as_mut()?;
        let bytes = Zeroizing::new(wrap.ciphertext.to_vec());
        let share = Share { number: u8::try_from(wrap.share).ok()?, bytes };
        wrap.share = access::share_kept(&self.state(channel), &record, to)?;
        let label = format!("{channel}/{}", label(record.as_str(), wrap));
        wrap.ciphertext =
            masks?.part(&share, u8::try_from(wrap.share).ok()?, label.as_bytes()).ok()?.into();
        Some(part)
    }

    /// `None` if the other helper has not registered its vault's key.
    pub(super) fn masks_with(&self, channel: &str, helper: &MspId) -> Option<Masks> {
        Masks::between(&self.custodian, &vault_key(&self.state(channel), helper)?).ok()
    }

    /// A stored row, with a break-glass share decrypted. `None` if it is uncommitted or unreadable.
    pub(crate) fn own_share(&self, key: &str, value: &[u8]) -> Option<SharePart> {
        let (channel, record, data_key, _) = stale::parse(key)?;
        let (mut wrap, of) = (Wrap::decode(value).ok()?, self.bound(channel, &record, &data_key)?);
        let emergency = wrap.recipient_id == custodian_id(&self.organisation().ok()?).as_str();
        if emergency {
            let ciphertext = open_share(&wrap, of, &self.custodian).ok()?.bytes.to_vec().into();
            wrap = Wrap { ciphertext, share: wrap.share, ..Wrap::default() };
        }
        wrap.data_key_id = data_key.to_string();
        let (record_id, Mark { by_owner, generation, written, .. }) =
            (record.to_string(), Mark::decode(value).ok()?);
        Some(SharePart { record_id, wrap: Some(wrap), emergency, by_owner, generation, written })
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
