//! Sources and plans that an import must refuse.

use bytes::Bytes;
use carecord_proto::block;
use carecord_proto::common::{Block, ConfigEnvelope, ConfigGroup, Envelope, Payload};
use prost::Message;

use super::LEDGERS_ONLY;
use super::fabric::{Fabric, Golden, field};

#[test]
fn unsupported_channels_are_named_before_anything_is_written() {
    type Edit = fn(&mut ConfigGroup);
    let Some(golden) = Golden::first() else { return };
    let cases: [(&str, Edit); 4] = [
        ("system channel", |root| {
            _ = root.groups.insert("Consortiums".into(), ConfigGroup::default())
        }),
        ("lscc", |root| _ = section(root, "Application").values.remove("Capabilities")),
        ("BFT", |root| set(section(root, "Orderer"), "ConsensusType", field(1, b"BFT"))),
        ("Idemix", |root| {
            set(section(root, "Application").groups.values_mut().next().unwrap(), "MSP", vec![8, 1])
        }),
    ];
    for (cause, edit) in cases {
        let chain = [edited(&golden.orderer[0], edit)];
        let fabric = Fabric::of(&chain, &chain, &[]);
        fabric.assert_refused("CR-IMP-003", cause);
        assert!(!fabric.host("ordering").exists());
    }
}

#[test]
fn a_running_node_and_a_wrong_plan_are_refused() {
    let Some(golden) = Golden::second() else { return };
    let fabric = Fabric::of(&golden.orderer[..3], &golden.peer[..3], &golden.sets);
    let lock = std::fs::File::open(fabric.path("peer/ledgersData/pvtdataStore/LOCK")).unwrap();
    lock.lock().unwrap();
    fabric.assert_refused("CR-IMP-002", "still running");
    lock.unlock().unwrap();
    fabric.import(&["--ledgers-only", "--check"]).unwrap();
    assert!(!fabric.host("ordering").exists());
    for (old, new, cause) in [
        ("../member", "peer/new", "overlaps"),
        ("../member", "missing/../peer", "overlaps"),
        ("peer0", "../peer0", "only letters"),
        ("localhost:2", "localhost:1", "two nodes"),
        ("\"peer\"", "\"peer/ledgersData\"", "no channel"),
        ("Org1MSP", "Org9MSP", "not a member"),
        ("Org1MSP", "Org2MSP", "belongs to Org1MSP"),
    ] {
        fabric.edit_plan(old, new);
        fabric.assert_refused("CR-IMP-001", cause);
    }
}

#[test]
fn incomplete_or_altered_data_is_refused() {
    type Damage = fn(&Fabric);
    let Some(mut golden) = Golden::second() else { return };
    let cases: [(&str, Damage); 5] = [
        ("chains/golden", |it| {
            std::fs::remove_file(it.path("orderer/chains/golden/blockfile_000001")).unwrap()
        }),
        ("ends inside a block", |it| it.write("orderer/chains/golden/blockfile_000001", [9, 1])),
        ("stored block 47", |it| {
            it.database("orderer/index", [(b"golden\0blkMgrInfo".to_vec(), vec![0, 0, 47, 0])])
        }),
        ("is missing", |it| {
            std::fs::remove_dir_all(it.path("peer/ledgersData/pvtdataStore")).unwrap()
        }),
        ("package", |it| it.write("peer/lifecycle/chaincodes/basic.00.tar.gz", "")),
    ];
    for (cause, damage) in cases {
        let fabric = Fabric::of(&golden.orderer, &golden.peer[..2], &[]);
        damage(&fabric);
        fabric.assert_refused("CR-IMP-004", cause);
    }
    let orderer = &golden.orderer[..3];
    let other = [edited(&orderer[0], |root| root.version += 1)];
    Fabric::of(orderer, &other, &[]).assert_refused("CR-IMP-004", "block 0 differs");
    golden.sets[0].1 = golden.sets[1].1.clone();
    Fabric::of(orderer, &golden.peer[..3], &golden.sets)
        .assert_refused("CR-IMP-004", "does not match transaction");
    block::set_commit_hash(&mut golden.peer[2], &[0; 32]);
    Fabric::of(orderer, &golden.peer[..3], &[]).assert_refused("CR-IMP-005", "block 2");
}

/// A peer that joined later would validate this chain differently, and so fork the state.
#[test]
fn a_transaction_that_only_fabric_accepts_is_refused_unless_its_channel_is_skipped() {
    let Some(raw) = Golden::read("fabric-golden-2/raw", "peer1.blk") else { return };
    Fabric::of(&raw.orderer, &raw.peer, &[]).assert_refused("CR-IMP-005", "TARGET_CHAIN_NOT_FOUND");
    let golden = Golden::second().unwrap();
    let fabric = Fabric::of(&golden.orderer[..2], &golden.peer[..2], &[]);
    fabric.block_files("peer/ledgersData/chains/chains/raw", &raw.peer);
    fabric.edit_plan("\n", "skip_channels = ['raw']\n");
    assert!(
        fabric.import(LEDGERS_ONLY).unwrap()["notices"].to_string().contains("raw is left behind")
    );
}

fn section<'a>(root: &'a mut ConfigGroup, name: &str) -> &'a mut ConfigGroup {
    root.groups.get_mut(name).unwrap()
}

fn set(group: &mut ConfigGroup, name: &str, value: Vec<u8>) {
    group.values.get_mut(name).unwrap().value = value.into();
}

fn edited(genesis: &Block, edit: impl FnOnce(&mut ConfigGroup)) -> Block {
    let mut envelope = Envelope::decode(block::envelopes(genesis)[0].clone()).unwrap();
    let mut payload = Payload::decode(envelope.payload).unwrap();
    let mut config = ConfigEnvelope::decode(payload.data).unwrap();
    edit(config.config.as_mut().unwrap().channel_group.as_mut().unwrap());
    payload.data = config.encode_to_vec().into();
    envelope.payload = payload.encode_to_vec().into();
    block::new(0, Bytes::new(), vec![envelope.encode_to_vec().into()])
}
