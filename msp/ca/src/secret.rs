//! Enrolment secrets: made at random, kept as Argon2id hashes.

use argon2::password_hash::PasswordHasher;
use argon2::password_hash::phc::{Output, PasswordHash};
use argon2::{Algorithm, Argon2, Block, Params, Version};
use serde::{Deserialize, Serialize};

use crate::Error;
use crate::pseudonym::random;

/// Random bytes of a secret that the service makes.
const SECRET_BYTES: usize = 15;
const SALT_BYTES: usize = 16;
/// 33 MiB, which is above the largest allocation that glibc serves from its heap.
const MAPPED_BLOCKS: usize = 33 * 1024;

/// What hashing a secret costs; OWASP's smallest recommendation for Argon2id if nothing else is set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cost {
    /// Memory used by one hash, in KiB.
    pub memory_kib: u32,
    /// Number of passes over that memory.
    pub passes: u32,
}

/// Hashes and compares secrets.
pub struct Secrets {
    argon: Argon2<'static>,
    /// Hash of no secret, for names that nobody has.
    nobody: String,
}

// === impl Cost ===

impl Default for Cost {
    fn default() -> Self {
        Self { memory_kib: 19 * 1024, passes: 2 }
    }
}

// === impl Secrets ===

impl Secrets {
    /// Hashes at this cost.
    pub fn new(cost: Cost) -> Result<Self, Error> {
        let unusable = |error| Error::Secret { reason: format!("secret_cost: {error}") };
        let params = Params::new(cost.memory_kib, cost.passes, 1, None).map_err(unusable)?;
        let argon = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
        let mut secrets = Self { argon, nobody: String::new() };
        secrets.nobody = secrets.hash(&make()?)?;
        Ok(secrets)
    }

    /// The hash to keep of `secret`.
    pub fn hash(&self, secret: &str) -> Result<String, Error> {
        let failed =
            |error: argon2::password_hash::Error| Error::Secret { reason: error.to_string() };
        let salt = random::<SALT_BYTES>()?;
        let hash = self.argon.hash_password_with_salt(secret.as_bytes(), &salt).map_err(failed)?;
        Ok(hash.to_string())
    }

    /// Whether `secret` is the one whose hash is `kept`; without one, the same work for nothing.
    pub fn verify(&self, secret: &str, kept: Option<&str>) -> bool {
        let kept_is_ours = kept.is_some();
        let Ok(hash) = PasswordHash::new(kept.unwrap_or(&self.nobody)) else { return false };
        // `Output` compares in constant time.
        recomputed(secret, &hash).is_some_and(|it| Some(it) == hash.hash) && kept_is_ours
    }
}

/// The hash of `secret` with the salt and the cost of `kept`.
///
/// Its duration must not show whether a name exists. Heap memory would: whether its pages are still mapped depends on what the
/// lookup has allocated, and mapping them takes milliseconds. So it reserves enough address space to get new pages every time.
fn recomputed(secret: &str, kept: &PasswordHash) -> Option<Output> {
    let params = Params::try_from(kept).ok()?;
    let mut memory = Vec::with_capacity(params.block_count().max(MAPPED_BLOCKS));
    memory.resize(params.block_count(), Block::new());
    let salt = kept.salt?;
    let argon = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let mut hash = vec![0; kept.hash?.len()];
    argon.hash_password_into_with_memory(secret.as_bytes(), &salt, &mut hash, memory).ok()?;
    Output::new(&hash).ok()
}

impl std::fmt::Debug for Secrets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Secrets")
    }
}

/// A fresh random secret, 30 hexadecimal digits.
pub fn make() -> Result<String, Error> {
    random::<SECRET_BYTES>().map(hex::encode)
}

/// 32 bytes that follow from `input` and `salt` at a cost that never changes: Argon2id with 19 MiB and two passes.
pub fn stretch(input: &[u8], salt: &[u8]) -> Result<zeroize::Zeroizing<[u8; 32]>, Error> {
    let failed = |error: argon2::Error| Error::Secret { reason: error.to_string() };
    let params = Params::new(19 * 1024, 2, 1, None).map_err(failed)?;
    let mut stretched = zeroize::Zeroizing::new([0; 32]);
    let argon = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    argon.hash_password_into(input, salt, stretched.as_mut()).map_err(failed)?;
    Ok(stretched)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_known_by_its_hash_and_nobodys_by_none() {
        let secrets = Secrets::new(Cost { memory_kib: 64, passes: 1 }).unwrap();
        let kept = secrets.hash("tulip").unwrap();
        assert!(kept.starts_with("$argon2id$v=19$m=64,t=1,p=1$") && !kept.contains("tulip"));
        assert!(secrets.verify("tulip", Some(&kept)));
        assert!(!secrets.verify("Tulip", Some(&kept)));
        assert!(!secrets.verify("tulip", None));
        let costlier = Secrets::new(Cost { memory_kib: 128, passes: 2 }).unwrap();
        assert!(costlier.verify("tulip", Some(&kept)));
        assert_ne!(make().unwrap(), make().unwrap());
    }
}
