//! Recovers the third share of a 2-of-3 secret from the other two, so that nobody sees two shares (decision 74).
//!
//! Each helper multiplies its share by its Lagrange coefficient for the missing share, and adds a mask that only the two helpers
//! know. The masks cancel out in the sum of the two parts.

use rand::RngCore;
use zeroize::Zeroizing;

use crate::seed::MASKING;
use crate::shares::{Share, inverse, multiply};
use crate::{EncryptionKey, Error, Seed};

const DOMAIN: &[u8] = b"carecord-share-recovery-v1";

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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shares::split;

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
