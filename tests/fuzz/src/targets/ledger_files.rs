//! Snapshots, our own logs, and Fabric's block files.

mod log;
mod snapshot;

use bytes::{Bytes, BytesMut};
use carecord_proto::common::Block;
use carecord_proto::{block, fabric_file};

use crate::mutate::Shape::{Flat, Protobuf};
use crate::world::taken;
use crate::{Target, Way};

/// A snapshot that is verified can be joined, a log gives only what was written, blocks survive writing and reading.
pub const TARGET: Target = Target {
    name: "ledger_files",
    ways: &[
        Way::new("snapshot", Protobuf, snapshot::read, snapshot::seeds),
        Way::new("log", Protobuf, log::read, log::seeds),
        Way::new(
            "block file",
            Flat,
            |file| blocks(file, fabric_file::read, fabric_file::write),
            || seeds(fabric_file::write),
        ),
        Way::new(
            "block stream",
            Flat,
            |file| blocks(file, fabric_file::read_stream, fabric_file::write_stream),
            || seeds(fabric_file::write_stream),
        ),
    ],
};

type Write = fn(&mut BytesMut, &Block);

fn blocks<I>(file: &Bytes, read: fn(Bytes) -> I, write: Write) -> Option<()>
where
    I: Iterator<Item = Result<Block, fabric_file::Error>>,
{
    let blocks: Vec<Block> = read(file.clone()).filter_map(taken).collect();
    let again: Result<Vec<Block>, _> = read(written(&blocks, write)).collect();
    assert_eq!(again.as_ref(), Ok(&blocks));
    blocks.first().map(drop)
}

fn written(blocks: &[Block], write: Write) -> Bytes {
    let mut file = BytesMut::new();
    blocks.iter().for_each(|block| write(&mut file, block));
    file.freeze()
}

fn seeds(write: Write) -> Vec<Bytes> {
    vec![written(&[0, 1].map(small_block), write)]
}

fn small_block(number: u64) -> Block {
    block::new(number, "previous".into(), vec!["one".into(), "two".into()])
}
