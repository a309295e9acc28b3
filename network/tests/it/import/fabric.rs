//! Lays out blocks and private write sets as the data directories of a Fabric orderer and a Fabric peer.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::{Bytes, BytesMut};
use carecord_ledger::{Ledger, Options, Spot};
use carecord_proto::common::{Block, ChannelHeader, Envelope, Payload};
use carecord_proto::{block, fabric_file, testdata};
use prost::Message;
use serde_json::Value;

const BLOCKS_PER_FILE: usize = 10;
const PLAN: &str = r#"
[[hosts]]
dir = "../ordering"
msp_id = "OrdererMSP"
orderers = [{ name = "orderer", data = "orderer", address = "localhost:1" }]
[[hosts]]
dir = "../member"
msp_id = "Org1MSP"
peers = [{ name = "peer0", data = "peer", address = "localhost:2" }]
"#;

/// What a real orderer and a real peer of Org1 stored.
#[derive(Default)]
pub(super) struct Golden {
    pub(super) orderer: Vec<Block>,
    pub(super) peer: Vec<Block>,
    pub(super) sets: Vec<(Spot, Bytes)>,
    pub(super) private_state: Value,
}

pub(super) struct Fabric {
    root: tempfile::TempDir,
    channel: String,
}

impl Golden {
    pub(super) fn first() -> Option<Self> {
        Self::read("fabric-golden", "peer.blk")
    }

    pub(super) fn second() -> Option<Self> {
        let blocks = Self::read("fabric-golden-2/golden", "peer1.blk")?;
        let path = testdata::path("fabric-golden-2/private/golden-peer1.json").unwrap();
        let private: Value = serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap();
        let sets = private["private_write_sets"].as_array().unwrap().iter().map(|set| {
            let [block, tx] = ["block", "tx"].map(|it| set[it].as_u64().unwrap());
            let [namespace, collection, bytes] = ["namespace", "collection", "rwset_base64"]
                .map(|it| set[it].as_str().unwrap_or_default().to_owned());
            (Spot { block, tx, namespace, collection }, STANDARD.decode(bytes).unwrap().into())
        });
        Some(Self {
            sets: sets.collect(),
            private_state: private["private_state_now"].clone(),
            ..blocks
        })
    }

    pub(super) fn read(dir: &str, peer: &str) -> Option<Self> {
        let Some(dir) = testdata::path(dir) else {
            testdata::skipped(&format!("import of {dir}"));
            return None;
        };
        let [orderer, peer] = ["orderer.blk", peer].map(|name| {
            fabric_file::read(std::fs::read(dir.join(name)).unwrap().into())
                .map(Result::unwrap)
                .collect()
        });
        Some(Self { orderer, peer, ..Self::default() })
    }
}

impl Fabric {
    pub(super) fn of(orderer: &[Block], peer: &[Block], sets: &[(Spot, Bytes)]) -> Self {
        let channel = block::channel_id(&orderer[0]).unwrap();
        let fabric = Self { root: tempfile::tempdir().unwrap(), channel: channel.clone() };
        fabric.write("plan.toml", PLAN);
        fabric.block_files(&format!("orderer/chains/{channel}"), orderer);
        fabric.block_files(&format!("peer/ledgersData/chains/chains/{channel}"), peer);
        let number = |it: u64| if it == 0 { vec![0] } else { vec![1, u8::try_from(it).unwrap()] };
        let rows = sets.iter().map(|(spot, set)| {
            let names = format!("{}\0{}", spot.namespace, spot.collection);
            let key = [
                format!("{channel}\0\x02").into_bytes(),
                number(spot.block),
                number(spot.tx),
                names.into_bytes(),
            ];
            (key.concat(), [field(1, spot.collection.as_bytes()), field(2, set)].concat())
        });
        let last =
            (format!("{channel}\0\x01").into_bytes(), varint(block::number(peer.last().unwrap())));
        fabric.database("peer/ledgersData/pvtdataStore", rows.chain([last]));
        fabric
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.root.path().join("fabric").join(name)
    }

    pub(super) fn host(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    pub(super) fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        std::fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        std::fs::write(self.path(name), content).unwrap();
    }

    pub(super) fn edit_plan(&self, old: &str, new: &str) {
        self.write("plan.toml", PLAN.replacen(old, new, 1));
    }

    pub(super) fn block_files(&self, dir: &str, blocks: &[Block]) {
        for (number, blocks) in blocks.chunks(BLOCKS_PER_FILE).enumerate() {
            let mut file = BytesMut::new();
            blocks.iter().for_each(|block| fabric_file::write(&mut file, block));
            self.write(&format!("{dir}/blockfile_{number:06}"), file);
        }
    }

    /// A LevelDB database with one journal for each row.
    pub(super) fn database(&self, dir: &str, rows: impl IntoIterator<Item = (Vec<u8>, Vec<u8>)>) {
        self.write(&format!("{dir}/LOCK"), "");
        self.write(&format!("{dir}/CURRENT"), "MANIFEST-000000\n");
        self.write(&format!("{dir}/MANIFEST-000000"), record(&[2, 1]));
        for (number, (key, value)) in (1u64..).zip(rows) {
            let batch =
                [number.to_le_bytes().to_vec(), vec![1, 0, 0, 0, 1], string(&key), string(&value)];
            self.write(&format!("{dir}/{number:06}.log"), record(&batch.concat()));
        }
    }

    /// Every file of the source.
    pub(super) fn contents(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        let (mut found, mut paths) = (BTreeMap::new(), vec![self.path("")]);
        while let Some(path) = paths.pop() {
            match path.read_dir() {
                Ok(entries) => paths.extend(entries.map(|it| it.unwrap().path())),
                Err(_) => _ = found.insert(path.clone(), std::fs::read(path).unwrap()),
            }
        }
        found
    }

    fn command(&self, options: &[&str]) -> Command {
        let mut command = Command::new(carecord_harness::binary());
        command.args(["network", "import", "-o", "json"]).arg(self.path("plan.toml")).args(options);
        command.env_remove("CARECORD_QUIET");
        command
    }

    pub(super) fn import(&self, options: &[&str]) -> Result<Value, String> {
        let output = self.command(options).output().unwrap();
        match output.status.success() {
            true => Ok(serde_json::from_slice(&output.stdout).unwrap()),
            false => Err(String::from_utf8(output.stderr).unwrap()),
        }
    }

    #[track_caller]
    pub(super) fn assert_refused(&self, code: &str, cause: &str) {
        let error = self.import(super::LEDGERS_ONLY).unwrap_err();
        assert!(error.contains(code) && error.contains(cause), "{error}");
    }

    /// Sends SIGKILL to an import as soon as it has reported this many steps.
    pub(super) fn kill_after(&self, steps: usize, options: &[&str]) {
        let mut child =
            self.command(options).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        let lines = BufReader::new(child.stderr.as_mut().unwrap()).lines().map(Result::unwrap);
        let reached = lines.filter(|line| line.starts_with(" ok ")).nth(steps - 1);
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(reached.is_some(), "{:?}", self.import(options));
    }

    pub(super) fn ledger_dir(&self) -> PathBuf {
        self.host("member").join("nodes/peer0/data/ledgers").join(&self.channel)
    }

    pub(super) fn ledger(&self) -> Ledger {
        open(&self.ledger_dir(), "Org1MSP")
    }
}

pub(super) fn open(dir: &Path, msp_id: &str) -> Ledger {
    Ledger::open(dir, Options { msp_id: Some(msp_id.to_owned()), ..Options::default() }).unwrap()
}

pub(super) fn channel_header(envelope: &Bytes) -> ChannelHeader {
    let payload = Payload::decode(Envelope::decode(envelope.clone()).unwrap().payload).unwrap();
    ChannelHeader::decode(payload.header.unwrap().channel_header).unwrap()
}

/// A length-delimited protobuf field.
pub(super) fn field(tag: u8, bytes: &[u8]) -> Vec<u8> {
    [vec![(tag << 3) | 2], string(bytes)].concat()
}

fn string(bytes: &[u8]) -> Vec<u8> {
    [varint(bytes.len() as u64), bytes.to_vec()].concat()
}

fn varint(number: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    prost::encoding::encode_varint(number, &mut bytes);
    bytes
}

/// One unfragmented record of a LevelDB log, with its masked CRC-32C.
fn record(content: &[u8]) -> Vec<u8> {
    let covered = [&[1], content].concat();
    let shift = |crc: u32, _: u8| (crc >> 1) ^ ((crc & 1) * 0x82f6_3b78);
    let crc = !covered.iter().fold(!0u32, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), shift));
    let masked = crc.rotate_right(15).wrapping_add(0xa282_ead8).to_le_bytes();
    [&masked[..], &u16::try_from(content.len()).unwrap().to_le_bytes(), &covered].concat()
}
