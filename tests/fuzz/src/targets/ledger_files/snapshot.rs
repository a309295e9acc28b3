//! A snapshot's folder with good hashes around any files.

use std::path::Path;

use bytes::Bytes;
use carecord_blocks::storage::Simulated;
use carecord_ledger::state::MemoryEngine;
use carecord_ledger::{Error, Ledger, snapshot};
use carecord_proto::hash::sha256;
use prost::Message;
use prost::encoding::{decode_varint, encode_varint};
use serde_json::{Value, json};

use crate::world::channel::{self, LEDGER};
use crate::world::transactions::NEXT;
use crate::world::{decoded, encoded, taken};

const STEMS: [&str; 5] =
    ["public_state", "private_state_hashes", "txids", "confighistory", "carecord_expiries"];
const SIGNABLE: &str = "_snapshot_signable_metadata.json";
const ADDITIONAL: &str = "_snapshot_additional_metadata.json";
const HASHES: &str = "snapshot_files_raw_hashes";
const FORMAT: u8 = 1;
/// With block 3 ends what block 2 wrote: a key of a collection of a chaincode.
const EXPIRY: &[u8] = b"X\0\0\0\0\0\0\0\x03\0\0\0\0\0\0\0\x02\0\0\0\x05notes\0\0\0\x07secretskey";

#[derive(Message)]
struct Folder {
    /// The hashes of the files that it names are put right.
    #[prost(bytes = "vec", tag = "1")]
    signable: Vec<u8>,
    #[prost(message, repeated, tag = "2")]
    pairs: Vec<Pair>,
}

/// A `.metadata` and a `.data` file.
#[derive(Message)]
struct Pair {
    #[prost(uint32, tag = "1")]
    stem: u32,
    #[prost(bytes = "vec", tag = "2")]
    metadata: Vec<u8>,
    /// What the data begin with, as it is.
    #[prost(bytes = "vec", tag = "3")]
    head: Vec<u8>,
    /// Each is written behind its length.
    #[prost(bytes = "bytes", repeated, tag = "4")]
    pieces: Vec<Bytes>,
}

pub(super) fn read(input: &Bytes) -> Option<()> {
    let folder: Folder = decoded(input)?;
    let dir = tempfile::tempdir().expect("a folder");
    folder.write(dir.path())?;
    let verified = taken(snapshot::verify(dir.path()))?;
    for stem in verified.files.keys().filter_map(|name| name.strip_suffix(".data")) {
        assert!(verified.files.contains_key(&format!("{stem}.metadata")), "read without a hash");
    }
    let engine = Box::new(MemoryEngine::default());
    let joined = Ledger::resume_from(dir.path(), Simulated::new(), engine, channel::options());
    let ledger = joined.expect("a snapshot that was verified can be joined");
    assert_eq!(ledger.height() - 1, verified.block);
    taken(ledger.check_snapshot());
    match channel::commit(&ledger, &NEXT) {
        Ok(_) => Some(()),
        // The channel has another name or other orderers now.
        Err(Error::Block { .. }) => None,
        Err(why) => panic!("a ledger that was joined stops: {why}"),
    }
}

impl Folder {
    fn write(&self, dir: &Path) -> Option<()> {
        let put = |name: &str, bytes: &[u8]| {
            std::fs::write(dir.join(name), bytes).expect("a folder of our own");
            hex::encode(sha256(&[bytes]))
        };
        let mut signable: Value = serde_json::from_slice(&self.signable).ok()?;
        for pair in self.pairs.iter().take(STEMS.len()) {
            let stem = STEMS.get(pair.stem as usize)?;
            for (ending, bytes) in [("metadata", &pair.metadata), ("data", &pair.data())] {
                let name = format!("{stem}.{ending}");
                let hash = put(&name, bytes);
                if let Some(named) = signable.get_mut(HASHES)?.get_mut(&name) {
                    *named = hash.into();
                }
            }
        }
        let hash = put(SIGNABLE, signable.to_string().as_bytes());
        let additional = json!({"snapshot_hash": hash, "last_block_commit_hash": hash});
        put(ADDITIONAL, additional.to_string().as_bytes());
        Some(())
    }
}

impl Pair {
    fn read(dir: &Path, stem: u32) -> Option<Self> {
        let file =
            |ending| std::fs::read(dir.join(STEMS[stem as usize]).with_extension(ending)).ok();
        let (mut data, mut pieces) = (Bytes::from(file("data")?).slice(1..), Vec::new());
        while let Ok(length) = decode_varint(&mut data) {
            pieces.push(data.split_to(length as usize));
        }
        Some(Self { stem, metadata: file("metadata")?, head: vec![FORMAT], pieces })
    }

    fn data(&self) -> Vec<u8> {
        let mut data = self.head.clone();
        for piece in &self.pieces {
            encode_varint(piece.len() as u64, &mut data);
            data.extend_from_slice(piece);
        }
        data
    }
}

pub(super) fn seeds() -> Vec<Bytes> {
    let parent = tempfile::tempdir().expect("a folder");
    let dir = parent.path().join("snapshot");
    LEDGER.snapshot(&dir, drop).expect("a snapshot of our ledger");
    let signable = std::fs::read_to_string(dir.join(SIGNABLE)).expect("a snapshot's metadata");
    let pairs = (0..STEMS.len() as u32).filter_map(|stem| Pair::read(&dir, stem)).collect();
    let mut folder = Folder { signable: signable.clone().into(), pairs };
    let of_today = encoded(&folder);
    // The first snapshots had a list of expiries in place of the collections' history.
    folder.signable = signable.replace(STEMS[3], STEMS[4]).into();
    let pieces = vec![EXPIRY.into()];
    folder.pairs[3] = Pair { stem: 4, metadata: vec![FORMAT, 1], head: vec![FORMAT], pieces };
    vec![of_today, encoded(&folder)]
}
