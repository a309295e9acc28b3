//! Randomness of a seal or a split: fresh, or such as the holders of a secret can make again.

use aws_lc_rs::hmac;
use rand::{Rng, SeedableRng};
use rand_chacha::ChaCha20Rng;
use zeroize::{Zeroize, ZeroizeOnDrop};

/// The stream that a seal takes its ephemeral key from.
pub(crate) const SEALING: u64 = 0;
/// The stream that a split takes its coefficients from.
pub(crate) const SPLITTING: u64 = 1;
/// The stream that masks a part of a share.
pub(crate) const MASKING: u64 = 2;
/// The stream that a refresh takes its coefficients from.
pub(crate) const REFRESHING: u64 = 3;

/// 32 bytes that nobody can guess who does not hold the secret that they come from.
#[derive(Clone, Zeroize, ZeroizeOnDrop)]
pub struct Seed([u8; 32]);

// === impl Seed ===

impl Seed {
    /// From the operating system.
    pub fn random() -> Self {
        let mut seed = [0; 32];
        rand::rng().fill_bytes(&mut seed);
        Self(seed)
    }

    /// HMAC-SHA256 under a data key: the same for the same `purpose`, and nothing that one who lacks the key could tell from
    /// [`Seed::random`].
    ///
    /// The purpose names everything that the seal is bound to, so no seed serves two different plaintexts or receivers.
    pub fn of(data_key: &[u8; 32], purpose: &[&[u8]]) -> Self {
        let key = hmac::Key::new(hmac::HMAC_SHA256, data_key);
        let mut context = hmac::Context::with_key(&key);
        context.update(b"carecord-seed-v1");
        for part in purpose {
            context.update(&(part.len() as u32).to_be_bytes());
            context.update(part);
        }
        let tag = context.sign();
        Self(tag.as_ref().try_into().expect("a SHA-256 has 32 bytes"))
    }

    /// ChaCha20, whose bytes are the same in every release.
    pub(crate) fn stream(&self, number: u64) -> ChaCha20Rng {
        let mut random = ChaCha20Rng::from_seed(self.0);
        random.set_stream(number);
        random
    }
}
