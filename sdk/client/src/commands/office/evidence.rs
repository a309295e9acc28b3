//! The document that justifies a request or a legal hold. The ledger stores only a commitment to it.

use std::fs::File;
use std::path::Path;

use carecord_health::ids::Commitment;
use digest_io::IoWrapper;
use sha2::{Digest, Sha256};

use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// The hash of a document that is not empty.
pub(super) fn read(path: &Path) -> Outcome<[u8; 32]> {
    match hash_of(path)? {
        (0, _) => Err(Failure::new(Code::Argument, "the file is empty")
            .at(path.display())
            .hint("name the file that has the document")),
        (_, hash) => Ok(hash),
    }
}

/// A file's length and its SHA-256.
pub(super) fn hash_of(path: &Path) -> Outcome<(u64, [u8; 32])> {
    let mut hash = IoWrapper(Sha256::new());
    let length = File::open(path).and_then(|mut it| std::io::copy(&mut it, &mut hash));
    Ok((length.map_err(|it| Failure::file(path, &it))?, hash.0.finalize().into()))
}

pub(super) fn commitment(salt: &[u8], document_hash: &[u8]) -> Commitment {
    let hash = Sha256::new_with_prefix(salt).chain_update(document_hash).finalize();
    Commitment::new(hex::encode(hash)).expect("32 bytes are 64 hexadecimal digits")
}

/// The commitment that two organisations compute alike. It does not depend on the account, because a link changes that.
pub(super) fn shared(path: &Path) -> Outcome<Commitment> {
    Ok(commitment(b"carecord-evidence-v1", &read(path)?))
}
