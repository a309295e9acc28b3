//! Spare shares: a vault keeps another holder's key share, in a form that only that holder can read (decision 83).
//!
//! A spare share is the last field of the vault's own row, so whatever deletes the row deletes it too.

use carecord_health::homes::{Home, vault_key};
use carecord_health::ids::{Id, MspId};
use carecord_proto::carecord::vault::{SealedPart, SharePart, SpareShare, Wrap};
use carecord_sealing::Sealed;
use carecord_sealing::recovery::{open_part, seal_part};
use prost::Message;
use rocksdb::WriteBatch;
use zeroize::Zeroizing;

use super::holding::Holding;
use crate::service::Inner;
use crate::{Error, Store};

#[derive(Message)]
struct SpareField {
    #[prost(message, optional, tag = "102")]
    spare: Option<SpareShare>,
}

pub(crate) fn spare_of(row: &[u8]) -> Option<SpareShare> {
    SpareField::decode(row).ok()?.spare
}

/// The same row with this spare share, or without one.
pub(crate) fn with_spare(row: &[u8], spare: Option<SpareShare>) -> Vec<u8> {
    let old = SpareField { spare: spare_of(row) }.encode_to_vec();
    let without = row.strip_suffix(old.as_slice()).unwrap_or(row);
    [without, &SpareField { spare }.encode_to_vec()].concat()
}

impl Store {
    /// Sets a row's spare share, unless its own share was deleted or replaced since it was read. The caller holds [`Store::writing`].
    pub(super) fn set_spare(
        &self,
        (key, read): (&str, &[u8]),
        spare: Option<SpareShare>,
        batch: &mut WriteBatch,
    ) -> Result<(), Error> {
        self.assert_writing();
        let is_same = |stored: &Vec<u8>| Wrap::decode(stored.as_slice()) == Wrap::decode(read);
        if let Some(stored) = self.db.get(key)?.filter(is_same) {
            batch.put(key, with_spare(&stored, spare));
        }
        Ok(())
    }
}

impl Inner {
    /// `None` unless the keys of both vaults are registered.
    pub(super) fn sealed(
        &self,
        (channel, record, row): (&str, &Id, u64),
        part: &SharePart,
        holder: &MspId,
    ) -> Option<SealedPart> {
        let (state, sender) = (self.state(channel), self.organisation().ok()?);
        vault_key(&state, &sender).filter(|it| it == self.custodian.public())?;
        let key = vault_key(&state, holder)?;
        let (part, label) = (Zeroizing::new(part.encode_to_vec()), label(channel, record, row));
        let Sealed { enc, ciphertext } = seal_part(&part, &label, &self.custodian, &key).ok()?;
        Some(SealedPart {
            sender: sender.to_string(),
            enc: enc.into(),
            ciphertext: ciphertext.into(),
        })
    }

    /// The parts in a spare share for this vault: its own share, or one masked part from each of the two other holders.
    ///
    /// Nothing else is accepted, so one dishonest holder cannot plant a row here.
    pub(super) fn opened(
        &self,
        (channel, holding, row): (&str, &Holding, u64),
        spare: &SpareShare,
    ) -> Option<Vec<SharePart>> {
        let senders = spare.parts.iter().map(|it| MspId::new(it.sender.as_str()));
        let senders = senders.collect::<Option<Vec<_>>>()?;
        let is_sound = match senders.as_slice() {
            [only] => *only == self.organisation().ok()?,
            [one, other] => {
                let home = Home::read(&self.state(channel), channel);
                stand_for(&holding.others, [one, other], home.as_ref())
            }
            _ => false,
        };
        let label = label(channel, &holding.record.id, row);
        let open = |(part, sender): (&SealedPart, &MspId)| {
            let sealed = Sealed { enc: part.enc.to_vec(), ciphertext: part.ciphertext.to_vec() };
            let key = vault_key(&self.state(channel), sender)?;
            let opened = open_part(&sealed, &label, &key, &self.custodian).ok()?;
            SharePart::decode(opened.as_slice()).ok()
        };
        is_sound.then(|| spare.parts.iter().zip(&senders).map(open).collect())?
    }
}

/// Whether there is one sender for each of the two holders. A witness may have been replaced since it made its part.
fn stand_for(holders: &[MspId], senders: [&MspId; 2], home: Option<&Home>) -> bool {
    let [one, other] = senders.map(|it| home.and_then(|home| home.successor_of(it)).unwrap_or(it));
    one != other && holders.contains(one) && holders.contains(other)
}

fn label(channel: &str, record: &Id, row: u64) -> Vec<u8> {
    format!("{channel}/{record}/{row}").into_bytes()
}

#[cfg(test)]
mod tests {
    use carecord_health::homes::FormerWitness;

    use super::*;

    #[test]
    fn a_former_witnesss_part_counts_as_its_successors() {
        let [hospital, own, old, new] =
            ["H", "Own", "Old", "New"].map(|it| MspId::new(it).unwrap());
        let mut home =
            Home::new("home".to_owned(), hospital.clone(), vec![own.clone(), new.clone()]);
        home.former.push(FormerWitness {
            org: old.clone(),
            successor: new.clone(),
            released: true,
        });
        let holders = [hospital.clone(), new.clone()];
        let pairs = [
            [&hospital, &new],
            [&old, &hospital],
            [&old, &new],
            [&hospital, &hospital],
            [&hospital, &own],
        ];
        assert_eq!(
            pairs.map(|it| stand_for(&holders, it, Some(&home))),
            [true, true, false, false, false]
        );
        assert!(!stand_for(&holders, [&old, &hospital], None));
    }
}
