//! `carecord network import`, on ledgers that Fabric wrote.

mod fabric;
mod refusals;
mod running;

use std::collections::BTreeMap;

use bytes::Bytes;
use carecord_ledger::state::StateView;
use carecord_ledger::{Ledger, Spot};
use carecord_orderer::{Import, StoredChain};
use carecord_proto::common::{Block, BlockMetadataIndex};
use carecord_proto::rwset::{CollectionPvtReadWriteSet, NsPvtReadWriteSet, TxPvtReadWriteSet};
use carecord_proto::{block, testdata};
use prost::Message;
use serde_json::{Value, json};

use self::fabric::{Fabric, Golden, field};

const LEDGERS_ONLY: &[&str] = &["--ledgers-only"];
/// The first block of the second golden ledger in which a chaincode writes private data.
const FIRST_PRIVATE: usize = 23;

#[test]
fn the_first_golden_ledger_is_imported_after_a_kill_at_each_step() {
    let Some(golden) = Golden::first() else { return };
    killed_and_repeated(&golden, |_| {});
}

#[test]
fn the_second_golden_ledger_keeps_its_state_after_a_kill_at_each_step() {
    let Some(golden) = Golden::second() else { return };
    let public =
        std::fs::read(testdata::path("fabric-golden-2/state-golden.json").unwrap()).unwrap();
    let public: BTreeMap<String, Value> = serde_json::from_slice(&public).unwrap();
    killed_and_repeated(&golden, |ledger| {
        for (namespace, expected) in &public {
            let rows = StateView::new(ledger.engine()).range(namespace, b"\x01", b"", usize::MAX);
            assert_eq!(
                texts(rows.unwrap().into_iter().map(|(key, it)| (key, it.value))),
                *expected
            );
        }
        assert_private_state(ledger, &golden);
        assert_eq!(ledger.missing(None, 1).unwrap(), []);
    });
}

#[test]
fn a_peer_that_is_behind_keeps_its_uncommitted_private_data() {
    let Some(golden) = Golden::second() else { return };
    let fabric = Fabric::of(&golden.orderer, &golden.peer[..FIRST_PRIVATE], &golden.sets);
    let is_wanted = |it: &Spot| it.block == FIRST_PRIVATE as u64 && it.namespace == "ccpvt";
    let (spot, set) = golden.sets.iter().find(|(spot, _)| is_wanted(spot)).unwrap();
    let next = &golden.peer[FIRST_PRIVATE];
    let tx_id = fabric::channel_header(&block::envelopes(next)[spot.tx as usize]).tx_id;
    put_uncommitted(&fabric, (&tx_id, 0), spot, set);
    fabric.write("peer/ledgersData/chains/chains/golden/blockfile_000099", [0xe8, 0x07, 1, 2, 3]);

    let notices = fabric.import(LEDGERS_ONLY).unwrap()["notices"].to_string();
    assert!(
        notices.contains("block 23 was only partly written") && notices.contains("23 of 47"),
        "{notices}"
    );
    let ledger = fabric.ledger();
    ledger.commit(next.clone(), ledger.prefetch(next)).unwrap();
    let held = ledger.private_of_block(spot.block, usize::MAX).unwrap();
    assert_eq!(Vec::from_iter(held.iter().map(|it| &it.bytes)), [set]);
}

#[test]
fn a_peer_that_joined_from_a_snapshot_gets_the_whole_chain() {
    let Some(golden) = Golden::second() else { return };
    let fabric = Fabric::of(&golden.orderer, &golden.peer[30..], &golden.sets);
    let join_with_commit_hash_of = |source: &Block| {
        let hash = block::header_hash(golden.peer[29].header.as_ref().unwrap());
        let signable = json!({"last_block_number": 29, "last_block_hash": hex::encode(hash)});
        let additional =
            json!({"last_block_commit_hash": hex::encode(block::commit_hash(source).unwrap())});
        let both =
            [(1, signable), (2, additional)].map(|(tag, it)| field(tag, it.to_string().as_bytes()));
        fabric.database(
            "peer/ledgersData/ledgerProvider",
            [(b"sgolden".to_vec(), field(2, &both.concat()))],
        );
    };
    join_with_commit_hash_of(&golden.peer[28]);
    fabric.assert_refused("CR-IMP-005", "block 29");
    join_with_commit_hash_of(&golden.peer[29]);
    fabric.import(LEDGERS_ONLY).unwrap();
    assert_eq!(fabric.ledger().first(), 0);
    assert_private_state(&fabric.ledger(), &golden);
}

#[test]
fn an_abandoned_endorsement_does_not_bring_a_purged_key_back() {
    let Some(golden) = Golden::second() else { return };
    let fabric = Fabric::of(&golden.orderer[..1], &golden.peer, &[]);
    let spot = Spot { block: 0, tx: 0, namespace: "ccpvt".into(), collection: "only1".into() };
    let write = field(3, &[field(1, b"x1"), field(3, b"purged in block 26")].concat()).into();
    for (height, imported) in [(26, 0), (27, 1)] {
        put_uncommitted(&fabric, ("abandoned", height), &spot, &write);
        let report = fabric.import(LEDGERS_ONLY).unwrap();
        assert_eq!(report["hosts"][1]["ledgers"][0]["private_sets"]["pending"], imported);
    }
}

/// Org2 stands for an organisation that got older sets when it joined a collection. Its own approvals are missing here.
#[test]
fn sets_from_before_a_membership_survive_a_rebuild_and_missing_ones_are_counted() {
    let Some(mut golden) = Golden::second() else { return };
    golden.sets.retain(|(spot, _)| spot.namespace == "ccpvt");
    let fabric = Fabric::of(&golden.orderer, &golden.peer, &golden.sets);
    fabric.edit_plan("Org1MSP", "Org2MSP");
    let report = fabric.import(LEDGERS_ONLY).unwrap();
    assert!(report["hosts"][1]["ledgers"][0]["private_sets"]["missing"].as_u64().unwrap() > 0);
    std::fs::remove_dir_all(fabric.ledger_dir().join("state")).unwrap();
    assert_private_state(&fabric::open(&fabric.ledger_dir(), "Org2MSP"), &golden);
}

/// Fabric does this in every block that changes the consenters.
#[test]
fn only_a_configuration_block_may_repeat_the_raft_index_of_its_predecessor() {
    let Some(golden) = Golden::second() else { return };
    let opens_with_repeat_at = |number: usize| {
        let mut blocks = golden.orderer[..=number].to_vec();
        let mut signatures = block::signatures(&blocks[number]).unwrap();
        let before = block::consenter_metadata(&blocks[number - 1]).unwrap();
        signatures.value =
            block::orderer_metadata_value(block::last_config(&blocks[number]).unwrap(), &before);
        block::set_slot(
            &mut blocks[number],
            BlockMetadataIndex::Signatures,
            signatures.encode_to_vec().into(),
        );
        let dir = tempfile::tempdir().unwrap();
        let mut log = Import::open(dir.path(), "golden", &blocks[0]).unwrap();
        blocks.into_iter().skip(1).for_each(|it| log.push(it).unwrap());
        log.finish().unwrap();
        StoredChain::open(&dir.path().join("golden")).is_ok()
    };
    assert!(opens_with_repeat_at(golden.orderer.iter().rposition(block::is_config).unwrap()));
    assert!(!opens_with_repeat_at(2));
}

/// The steps are the check, the orderer's blocks, the peer's blocks and its private data.
fn killed_and_repeated(golden: &Golden, check: impl Fn(&Ledger)) {
    let fabric = Fabric::of(&golden.orderer, &golden.peer, &golden.sets);
    let (source, last) = (fabric.contents(), golden.peer.last().unwrap());
    for steps in 1..=4 {
        fabric.kill_after(steps, LEDGERS_ONLY);
        fabric.import(LEDGERS_ONLY).unwrap();
        let ledger = fabric.ledger();
        assert_eq!(ledger.height(), golden.peer.len() as u64);
        assert_eq!(ledger.commit_hash().unwrap()[..], block::commit_hash(last).unwrap());
        let log = fabric.host("ordering").join("nodes/orderer/data").join(ledger.channel_id());
        let log = StoredChain::open(&log).unwrap();
        assert_eq!(log.block(log.height() - 1).unwrap().as_ref(), golden.orderer.last());
        check(&ledger);
    }
    assert!(fabric.contents() == source, "the import changed its source");
}

/// Writes a transient store with one set, which was endorsed at `height`.
fn put_uncommitted(fabric: &Fabric, (tx_id, height): (&str, u8), spot: &Spot, set: &Bytes) {
    let collection =
        CollectionPvtReadWriteSet { collection_name: spot.collection.clone(), rwset: set.clone() };
    let namespace = NsPvtReadWriteSet {
        namespace: spot.namespace.clone(),
        collection_pvt_rwset: vec![collection],
    };
    let pending = TxPvtReadWriteSet { ns_pvt_rwset: vec![namespace], ..Default::default() };
    let value = [vec![0], field(2, &pending.encode_to_vec())].concat();
    fabric.database(
        "peer/transientstore",
        [(format!("golden\0P\0{tx_id}\0uuid\0\x01{}", char::from(height)).into(), value)],
    );
}

fn assert_private_state(ledger: &Ledger, golden: &Golden) {
    for (name, expected) in golden.private_state.as_object().unwrap() {
        let (namespace, collection) = name.split_once('/').unwrap();
        let rows = StateView::new(ledger.engine()).private_range(
            namespace,
            collection,
            (b"", b""),
            usize::MAX,
        );
        assert_eq!(texts(rows.unwrap()), *expected, "{name}");
    }
}

fn texts(rows: impl IntoIterator<Item = (Bytes, Bytes)>) -> Value {
    let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).unwrap();
    rows.into_iter().map(|(key, value)| json!([text(&key), text(&value)])).collect()
}
