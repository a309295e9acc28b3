//! What a vault proves: that it has a ciphertext, and that it has it no more.

use bytes::Bytes;
use carecord_health::merkle::{self, Bytes32, HASH_BYTES};
use carecord_health::storage::BLOCK_BYTES;
use carecord_proto::carecord::vault::{ErasuresHeader, ProveHeader, ProveResponse, SignedReceipt};

use super::{Vault, failed, header};
use crate::Error;

/// A block of a ciphertext, which the vault has shown to lie under the root.
#[derive(Clone, Debug)]
pub struct Shown {
    /// The block.
    pub block: Bytes,
    /// The hashes beside the way to the root, from below.
    pub path: Vec<Bytes32>,
    /// The root over all blocks.
    pub root: Bytes32,
    /// The length of the ciphertext in bytes.
    pub size: u64,
}

// === impl Vault ===

impl Vault {
    /// Has the vault show a block of a ciphertext. Whether the root is the right one the ledger knows.
    pub async fn prove(&self, cid: &str, block: u64) -> Result<Shown, Error> {
        let header = header!(self, "Prove", ProveHeader { cid: cid.to_owned(), block });
        let sent = self.ask(self.sign(&header)?, |mut at, it| async move { at.prove(it).await });
        let answer = sent.await.map_err(failed)?;
        let unproven = Error::Untrusted("the vault's proof does not hold");
        shown(answer.into_inner(), block).ok_or(unproven)
    }

    /// The vault's signed receipts for the ciphertexts of an erased record, those behind a version; 0 is from the first on.
    /// None yet if its ledger is behind, or it never had them.
    pub async fn erasures(
        &self,
        record_id: &str,
        after_version: u64,
    ) -> Result<Vec<SignedReceipt>, Error> {
        let header = header!(
            self,
            "Erasures",
            ErasuresHeader { record_id: record_id.to_owned(), after_version }
        );
        let sent = self.ask(self.sign(&header)?, |mut at, it| async move { at.erasures(it).await });
        let answer = sent.await.map_err(failed)?;
        Ok(answer.into_inner().receipts)
    }
}

fn shown(answer: ProveResponse, number: u64) -> Option<Shown> {
    let ProveResponse { block, path, root, size } = answer;
    let hash = |bytes: &Bytes| <[u8; HASH_BYTES]>::try_from(&bytes[..]).ok();
    let path = path.iter().map(hash).collect::<Option<Vec<_>>>()?;
    let root = hash(&root)?;
    let blocks = size.div_ceil(BLOCK_BYTES);
    let proven = merkle::proves(&merkle::leaf(&block), number, blocks, &path, &root);
    proven.then_some(Shown { block, path, root, size })
}
