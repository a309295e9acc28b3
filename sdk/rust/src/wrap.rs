//! Wraps of data keys: HPKE (RFC 9180) base mode to a reader's X25519 key, suite 1, kept in shares.
//!
//! The record and its version are the associated data and the reader's key id is part of the info string, so a wrap serves
//! one reader of one content only. Of a wrap each keeper's vault has a share ([`in_shares`]); any two give it ([`join`]). Whoever
//! has the data key makes the same wrap and the same shares of it again, see [`carecord_sealing::Seed`].

use carecord_proto::carecord::vault::Wrap;
use carecord_sealing::shares::{self, Share};
use carecord_sealing::{Seed, open, open_beginning, seal};
use zeroize::Zeroizing;

use crate::seal::{Binding, DataKey};

pub use carecord_sealing::{EncryptionKey, SUITE};

/// How many shares give a wrap.
pub const NEEDED: u8 = 2;

/// Why a data key cannot be wrapped or unwrapped.
#[derive(Debug, thiserror::Error, PartialEq, Eq)]
pub enum Error {
    /// The bytes are no X25519 key.
    #[error("not an X25519 key of 32 bytes")]
    BadKey,
    /// The wrap names a suite that this client does not know.
    #[error("wrap has suite {0}, this client knows suite 1")]
    UnknownSuite(u32),
    /// The wrap is for another reader, record or version, or was altered.
    #[error("wrap does not belong to this reader, record and version, or was altered")]
    NotAuthentic,
}

/// Wraps `key` for the reader whose registered key is `public`.
pub fn wrap(
    key: &DataKey,
    data_key_id: &str,
    binding: Binding<'_>,
    recipient_kid: &str,
    public: &[u8],
) -> Result<Wrap, Error> {
    let (info, aad) = (info(recipient_kid), binding.associated_data());
    let seed = Seed::of(key.as_bytes(), &[&info, &aad]);
    let sealed = seal(key.as_bytes(), public, (&info, &aad), &seed).map_err(|_| Error::BadKey)?;
    Ok(Wrap {
        data_key_id: data_key_id.to_owned(),
        recipient_kid: recipient_kid.to_owned(),
        recipient_id: String::new(),
        suite: SUITE,
        enc: sealed.enc.into(),
        ciphertext: sealed.ciphertext.into(),
        share: 0,
    })
}

/// What each of so many vaults is to keep of a wrap of `key`: a share each, or the whole if there is only one.
pub fn in_shares(wrap: &Wrap, key: &DataKey, keepers: usize) -> Vec<Wrap> {
    let seed = Seed::of(key.as_bytes(), &[&wrap.enc]);
    let count = u8::try_from(keepers).unwrap_or(shares::SHARES_MAX);
    let Ok(shares) = shares::split(&wrap.ciphertext, NEEDED, count, &seed) else {
        return vec![wrap.clone()];
    };
    let part = |share: Share| {
        let (share, ciphertext) = (share.number.into(), share.bytes.to_vec().into());
        Wrap { share, ciphertext, ..wrap.clone() }
    };
    shares.into_iter().map(part).collect()
}

/// The wrap of two of its shares; whether they belong together shows when it is unwrapped.
pub fn join(one: &Wrap, other: &Wrap) -> Result<Wrap, Error> {
    let share = |wrap: &Wrap| {
        let number = u8::try_from(wrap.share).map_err(|_| Error::NotAuthentic)?;
        Ok(Share { number, bytes: Zeroizing::new(wrap.ciphertext.to_vec()) })
    };
    let joined = shares::join(&[share(one)?, share(other)?], NEEDED);
    let ciphertext = joined.map_err(|_| Error::NotAuthentic)?.to_vec().into();
    Ok(Wrap { share: 0, ciphertext, ..one.clone() })
}

/// Opens a whole wrap that was made for `reader`.
pub fn unwrap(wrap: &Wrap, binding: Binding<'_>, reader: &EncryptionKey) -> Result<DataKey, Error> {
    if wrap.suite != SUITE {
        return Err(Error::UnknownSuite(wrap.suite));
    }
    let bound = (info(&wrap.recipient_kid), binding.associated_data());
    let bytes = open((&wrap.enc, &wrap.ciphertext), reader, (&bound.0, &bound.1))
        .map_err(|_| Error::NotAuthentic)?;
    DataKey::from_bytes(&bytes).ok_or(Error::NotAuthentic)
}

/// The beginning of a data key, from a wrap whose ciphertext is cut short: it opens the record's card.
pub fn unwrap_beginning(begun: &Wrap, reader: &EncryptionKey) -> Result<Zeroizing<Vec<u8>>, Error> {
    open_beginning((&begun.enc, &begun.ciphertext), reader, &info(&begun.recipient_kid))
        .map_err(|_| Error::NotAuthentic)
}

fn info(recipient_kid: &str) -> Vec<u8> {
    [b"carecord-wrap-v1".as_slice(), recipient_kid.as_bytes()].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    const HERE: Binding<'_> = Binding { record_id: "r1", version: 1 };

    #[test]
    fn only_the_reader_unwraps_and_only_for_this_content() {
        let (reader, stranger) = (EncryptionKey::random(), EncryptionKey::random());
        let key = DataKey::random().unwrap();
        let wrapped = wrap(&key, "dek", HERE, "kid", reader.public()).unwrap();
        assert_eq!(unwrap(&wrapped, HERE, &reader).unwrap().as_bytes(), key.as_bytes());

        let refused = |wrapped: &Wrap, binding, reader| unwrap(wrapped, binding, reader).err();
        assert_eq!(refused(&wrapped, HERE, &stranger), Some(Error::NotAuthentic));
        let later = Binding { record_id: "r1", version: 2 };
        assert_eq!(refused(&wrapped, later, &reader), Some(Error::NotAuthentic));
        let renamed = Wrap { recipient_kid: "other".into(), ..wrapped.clone() };
        assert_eq!(refused(&renamed, HERE, &reader), Some(Error::NotAuthentic));
        let foreign = Wrap { suite: 2, ..wrapped };
        assert_eq!(refused(&foreign, HERE, &reader), Some(Error::UnknownSuite(2)));
    }

    #[test]
    fn any_two_shares_open_and_one_vault_with_the_readers_own_key_opens_nothing() {
        let reader = EncryptionKey::random();
        let key = DataKey::random().unwrap();
        let whole = wrap(&key, "dek", HERE, "kid", reader.public()).unwrap();
        let shares = in_shares(&whole, &key, 3);
        for [one, other] in [[0, 1], [1, 2], [2, 0]] {
            let joined = join(&shares[one], &shares[other]).unwrap();
            assert_eq!(joined, whole);
            assert_eq!(unwrap(&joined, HERE, &reader).unwrap().as_bytes(), key.as_bytes());
        }
        let no = Some(Error::NotAuthentic);
        for share in &shares {
            assert_eq!(unwrap(share, HERE, &reader).err(), no);
            assert_eq!(join(share, share).err(), no);
            let renumbered = Wrap { share: share.share % 3 + 1, ..share.clone() };
            let with_itself = join(share, &renumbered).unwrap();
            assert_eq!(unwrap(&with_itself, HERE, &reader).err(), no);
        }
        assert_eq!(in_shares(&whole, &key, 1), std::slice::from_ref(&whole));
        assert_eq!(in_shares(&whole, &key, 2).len(), 2);
    }

    #[test]
    fn a_share_of_another_record_or_number_joins_to_nothing() {
        let reader = EncryptionKey::random();
        let (key, other) = (DataKey::random().unwrap(), DataKey::random().unwrap());
        let of = |key: &DataKey, binding| {
            in_shares(&wrap(key, "dek", binding, "kid", reader.public()).unwrap(), key, 3)
        };
        let own = of(&key, HERE);
        let elsewhere = of(&other, Binding { record_id: "r2", version: 1 });
        let renumbered = Wrap { share: 3, ..own[1].clone() };
        for wrong in [&elsewhere[1], &renumbered] {
            let joined = join(&own[0], wrong).unwrap();
            assert_eq!(unwrap(&joined, HERE, &reader).err(), Some(Error::NotAuthentic));
        }
    }

    #[test]
    fn whoever_has_the_data_key_makes_the_same_shares_again() {
        let reader = EncryptionKey::random();
        let key = DataKey::random().unwrap();
        let made = || in_shares(&wrap(&key, "dek", HERE, "kid", reader.public()).unwrap(), &key, 3);
        assert_eq!(made(), made());
        let later = Binding { record_id: "r1", version: 2 };
        let other = wrap(&key, "dek", later, "kid", reader.public()).unwrap();
        assert_ne!(other.enc, made()[0].enc);
    }
}
