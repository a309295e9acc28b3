//! Storage: quotas, placement, and both sides of a possession challenge.

use bytes::Bytes;
use carecord_health::ids::Id;
use carecord_health::merkle::{self, Bytes32, Hash};
use carecord_health::model::Record;
use carecord_health::storage::{
    BLOCK, BLOCK_BYTES, BlockProof,
    model::{Challenge, NewChallenge, NewQuota, Object, Quota},
    seed,
};
use carecord_health::token::Amount;

use super::{Person, random_id};
use crate::Error;
use crate::health::calls;

/// The Merkle root over the blocks of a ciphertext, as `storage:Place` takes it.
pub fn object_root(ciphertext: &[u8]) -> Hash {
    Hash::of(&merkle::root(&leaves(ciphertext)))
}

fn leaves(ciphertext: &[u8]) -> Vec<Bytes32> {
    blocks(ciphertext).map(merkle::leaf).collect()
}

fn blocks(ciphertext: &[u8]) -> impl Iterator<Item = &[u8]> {
    ciphertext.chunks(usize::try_from(BLOCK_BYTES).expect("a KiB"))
}

/// A challenge that its challenger has opened, and the random bits that are to be shown after the draw.
#[derive(Clone, Debug)]
pub struct OpenedChallenge {
    /// The challenge.
    pub id: Id,
    nonce: Id,
}

impl Person {
    /// Buys a quota of bytes for some epochs with a deposit in CARE.
    pub async fn buy_quota(
        &self,
        bytes: u64,
        epochs: u32,
        deposit: Amount,
    ) -> Result<Quota, Error> {
        let new = NewQuota { id: random_id()?, bytes, epochs, deposit };
        self.call(calls::storage::buy_quota(&new)).await
    }

    /// A record's ciphertext as its vault holds it: what a provider keeps and cannot read.
    pub async fn ciphertext(&self, record: &Record) -> Result<Vec<u8>, Error> {
        self.sealed(record).await
    }

    /// The calling provider keeps an object, if the bytes that it got are the ones that were placed.
    pub async fn keep(&self, object: &Object, ciphertext: &[u8]) -> Result<(), Error> {
        let placed = &object.placed;
        if placed.size != ciphertext.len() as u64 || placed.root != object_root(ciphertext) {
            return Err(Error::Untrusted("the bytes are not those of the object"));
        }
        self.call(calls::storage::keep(&placed.id)).await
    }

    /// Opens a challenge of a provider's copy.
    pub async fn challenge(&self, object: &Id, provider: &Id) -> Result<OpenedChallenge, Error> {
        let opened = self.own_challenge(random_id()?)?;
        let new = NewChallenge {
            id: opened.id.clone(),
            object: object.clone(),
            provider: provider.clone(),
            commitment: seed::commitment(&opened.id, &opened.nonce),
        };
        self.call(calls::storage::challenge(&new)).await?;
        Ok(opened)
    }

    /// The random bits follow from the caller's secret key, so a challenger that has restarted can still reveal them.
    pub(super) fn own_challenge(&self, id: Id) -> Result<OpenedChallenge, Error> {
        let nonce = self.derived_id(&self.id_key()?, &format!("storage-challenge {id}"), 0);
        Ok(OpenedChallenge { id, nonce })
    }

    /// Draws for somebody else's challenge, as a third organisation.
    pub async fn draw(&self, challenge: &Id) -> Result<Challenge, Error> {
        self.call(calls::storage::draw(challenge, &random_id()?)).await
    }

    /// Shows what the challenger committed to, which decides the block.
    pub async fn reveal(&self, opened: &OpenedChallenge) -> Result<Challenge, Error> {
        self.call(calls::storage::reveal(&opened.id, &opened.nonce)).await
    }

    /// The calling provider answers a challenge out of the ciphertext that it keeps.
    pub async fn respond(
        &self,
        challenge: &Challenge,
        ciphertext: &[u8],
    ) -> Result<Challenge, Error> {
        let missing = || Error::Untrusted("the challenge asks for no block of these bytes");
        let index = challenge.block.and_then(|block| usize::try_from(block).ok());
        let index = index.ok_or_else(missing)?;
        let block = blocks(ciphertext).nth(index).ok_or_else(missing)?;
        let path = merkle::path(&leaves(ciphertext), index).ok_or_else(missing)?;
        self.show(challenge, Bytes::copy_from_slice(block), &path).await
    }

    /// Shows the block that a challenge asks for; it goes to endorsers only.
    pub(super) async fn show(
        &self,
        challenge: &Challenge,
        block: Bytes,
        path: &[Bytes32],
    ) -> Result<Challenge, Error> {
        let path = path.iter().map(Hash::of).collect();
        let proof = BlockProof { challenge: challenge.opened.id.clone(), path };
        let respond = calls::storage::respond(&proof).transient(BLOCK, block);
        let proposal = respond.proposal(&self.contract).build()?;
        let transaction = proposal.endorse().await?;
        let result = transaction.result().clone();
        transaction.commit().await?;
        respond.decode(&result)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_root_covers_every_byte_and_the_short_last_block() {
        let mut bytes = vec![7; 3 * 1024 + 5];
        let root = object_root(&bytes);
        assert_eq!(blocks(&bytes).map(<[u8]>::len).collect::<Vec<_>>(), [1024, 1024, 1024, 5]);
        for at in [0, 1023, 1024, 3 * 1024 + 4] {
            bytes[at] ^= 1;
            assert_ne!(object_root(&bytes), root, "{at}");
            bytes[at] ^= 1;
        }
        assert_ne!(object_root(&bytes[..3 * 1024]), root);
    }
}
