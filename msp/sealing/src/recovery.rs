//! Recovers the third share of a 2-of-3 secret from the other two, so that nobody sees two shares (decision 74).
//!
//! Each helper multiplies its share by its Lagrange coefficient for the missing share, and adds a mask that only the two helpers
//! know. The masks cancel out in the sum of the two parts. A part that waits at another vault is sealed to its holder (decision 83).

use hpke::aead::AesGcm256;
use hpke::kdf::HkdfSha256;
use hpke::{Deserializable, OpModeR, OpModeS, Serializable};
use rand::Rng;
use zeroize::Zeroizing;

use crate::key::Kem;
use crate::seed::{MASKING, REFRESHING};
use crate::shares::{Share, inverse, multiply};
use crate::{EncryptionKey, Error, Sealed, Seed};

const DOMAIN: &[u8] = b"carecord-share-recovery-v1";
const SEALED_PART: &[u8] = b"carecord-sealed-part-v1";

/// The secret from which two helpers derive their masks.
pub struct Masks(Zeroizing<[u8; 32]>);

impl Masks {
    /// Agrees on it with the other helper's public key.
    pub fn between(own: &EncryptionKey, other: &[u8]) -> Result<Self, Error> {
        own.agree(other).map(Self)
    }

    /// A public value that is equal for two helpers who have the same secret.
    pub fn id(&self) -> Vec<u8> {
        self.mask(&[DOMAIN], 32)
    }

    /// This helper's part of the share with the number `wanted`. `label` identifies the secret, alike at both helpers.
    pub fn part(&self, own: &Share, wanted: u8, label: &[u8]) -> Result<Vec<u8>, Error> {
        // Each of the numbers 1, 2 and 3 is the sum of the other two in this field.
        let other = own.number ^ wanted;
        if ![own.number, wanted, other].iter().all(|it| (1..=3).contains(it)) {
            return Err(Error::Shares);
        }
        let weight = multiply(wanted ^ other, inverse(own.number ^ other));
        let mask = Zeroizing::new(self.mask(&[DOMAIN, &[wanted], label], own.bytes.len()));
        Ok(own
            .bytes
            .iter()
            .zip(mask.iter())
            .map(|(it, mask)| multiply(*it, weight) ^ mask)
            .collect())
    }

    fn mask(&self, purpose: &[&[u8]], length: usize) -> Vec<u8> {
        let mut mask = vec![0; length];
        Seed::of(&self.0, purpose).stream(MASKING).fill_bytes(&mut mask);
        mask
    }
}

/// The share with this number, from the two helpers' parts.
pub fn combine(number: u8, one: &[u8], other: &[u8]) -> Result<Share, Error> {
    let bytes = Zeroizing::new(one.iter().zip(other).map(|(a, b)| a ^ b).collect());
    if one.len() == other.len() { Ok(Share { number, bytes }) } else { Err(Error::Shares) }
}

/// Adds a share of zero. Shares that are refreshed with one seed give the same secret, but not with a share from before.
pub fn refreshed(share: &Share, seed: &[u8; 32]) -> Share {
    let mut bytes = Zeroizing::new(vec![0; share.bytes.len()]);
    Seed::of(seed, &[DOMAIN]).stream(REFRESHING).fill_bytes(&mut bytes);
    for (slope, old) in bytes.iter_mut().zip(share.bytes.iter()) {
        *slope = multiply(*slope, share.number) ^ old;
    }
    Share { number: share.number, bytes }
}

/// Encrypts a part to its holder's public key. HPKE's authenticated mode keeps the vault that stores it from forging one.
pub fn seal_part(
    part: &[u8],
    label: &[u8],
    sender: &EncryptionKey,
    holder: &[u8],
) -> Result<Sealed, Error> {
    let own = (sender.private().ok_or(Error::BadKey)?.clone(), public_key(sender.public())?);
    let (enc, ciphertext) = hpke::single_shot_seal_with_rng::<AesGcm256, HkdfSha256, Kem>(
        &OpModeS::Auth(own),
        &public_key(holder)?,
        SEALED_PART,
        part,
        label,
        &mut rand::rng(),
    )
    .map_err(|_| Error::BadKey)?;
    Ok(Sealed { enc: enc.to_bytes().to_vec(), ciphertext })
}

/// Decrypts a part, if the owner of the public key `sender` has sealed it with this label.
pub fn open_part(
    sealed: &Sealed,
    label: &[u8],
    sender: &[u8],
    holder: &EncryptionKey,
) -> Result<Zeroizing<Vec<u8>>, Error> {
    let enc = Deserializable::from_bytes(&sealed.enc).map_err(|_| Error::NotAuthentic)?;
    hpke::single_shot_open::<AesGcm256, HkdfSha256, Kem>(
        &OpModeR::Auth(public_key(sender)?),
        holder.private().ok_or(Error::BadKey)?,
        &enc,
        SEALED_PART,
        &sealed.ciphertext,
        label,
    )
    .map(Zeroizing::new)
    .map_err(|_| Error::NotAuthentic)
}

fn public_key(bytes: &[u8]) -> Result<<Kem as hpke::Kem>::PublicKey, Error> {
    Deserializable::from_bytes(bytes).map_err(|_| Error::BadKey)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shares::{join, split};

    #[test]
    fn a_sealed_part_opens_only_for_its_holder_sender_and_label() {
        let [sender, holder, other] = [(); 3].map(|()| EncryptionKey::random());
        let sealed = seal_part(b"part", b"label", &sender, holder.public()).unwrap();
        let open = |label, sender: &EncryptionKey, holder| {
            open_part(&sealed, label, sender.public(), holder).map(|it| it.to_vec())
        };
        assert_eq!(open(b"label", &sender, &holder), Ok(b"part".to_vec()));
        assert_eq!(open(b"other", &sender, &holder), Err(Error::NotAuthentic));
        assert_eq!(open(b"label", &other, &holder), Err(Error::NotAuthentic));
        assert_eq!(open(b"label", &sender, &other), Err(Error::NotAuthentic));
    }

    #[test]
    fn refreshed_shares_give_the_secret_only_with_each_other() {
        let old = split(&[7; 48], 2, 3, &Seed::random()).unwrap();
        let new = Vec::from_iter(old.iter().map(|it| refreshed(it, &[1; 32])));
        let gives = |a: &Share, b: &Share| *join(&[a.clone(), b.clone()], 2).unwrap() == [7; 48];
        for [a, b] in [[0, 1], [1, 2], [2, 0]] {
            assert!(gives(&new[a], &new[b]));
            assert!(!gives(&old[a], &new[b]) && !gives(&new[a], &old[b]));
        }
    }

    #[test]
    fn two_masked_parts_give_the_third_share() {
        let shares = split(&[7; 48], 2, 3, &Seed::random()).unwrap();
        let keys = [(); 3].map(|()| EncryptionKey::random());
        for [wanted, a, b] in [[0, 1, 2], [1, 2, 0], [2, 0, 1]] {
            let number = shares[wanted].number;
            let part = |own: usize, other: usize, label: &[u8]| {
                let masks = Masks::between(&keys[own], keys[other].public()).unwrap();
                masks.part(&shares[own], number, label)
            };
            let with =
                |other: Vec<u8>| combine(number, &part(a, b, b"x").unwrap(), &other).unwrap();
            assert_eq!(with(part(b, a, b"x").unwrap()), shares[wanted]);
            assert_ne!(with(part(b, a, b"y").unwrap()), shares[wanted]);
            assert_ne!(with(part(b, wanted, b"x").unwrap()), shares[wanted]);
            assert_eq!(part(wanted, a, b"x"), Err(Error::Shares));
        }
    }
}
