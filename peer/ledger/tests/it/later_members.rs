//! An organisation that is added to a collection reads the same keys as its earlier members, and never a part of them.

use bytes::Bytes;
use carecord_ledger::SimulationError;

use crate::channel::EITHER;
use crate::members::{CHAINCODE, FIRST, Peer, SECRET, SHORT, WARDS, World, lies, take};
use crate::network::{Defined, collection, collection_of};

const OLD: usize = 0;
const NEW: usize = 1;

fn set_membership(world: &World, is_member: bool) {
    let members =
        if is_member { "OR('Org1MSP.member','Org3MSP.member')" } else { "OR('Org1MSP.member')" };
    let collections = vec![collection_of(members, WARDS, None, 0), collection(SHORT, None, 2)];
    let definition = Defined { name: CHAINCODE, policy: EITHER, collections };
    world.commit(vec![world.network.define(definition)]);
}

fn everything(peer: &Peer) -> Result<Vec<(String, Bytes)>, SimulationError> {
    peer.ledger().simulator("query").unwrap().private_range(CHAINCODE, WARDS, ("", ""), 100)
}

fn assert_refused(peer: &Peer) {
    assert!(matches!(everything(peer), Err(SimulationError::OlderDataAwaited { .. })));
}

/// One round of reconciliation that fetches at most `limit` write sets.
fn reconcile(world: &World, limit: usize) {
    let ledger = world.peers[NEW].ledger();
    ledger.list_older_private_data().unwrap();
    for missing in ledger.missing(None, limit).unwrap() {
        let hashes = Vec::from_iter(missing.keys.iter().map(|(key_hash, _)| key_hash.clone()));
        let sent = world.peers[OLD].ledger().current_set((CHAINCODE, WARDS), &hashes, |_| Ok(true));
        assert!(take(ledger, &missing, sent.unwrap().unwrap()));
    }
    ledger.list_older_private_data().unwrap();
}

#[test]
fn queries_are_refused_until_every_older_value_is_here() {
    let mut world = World::new(&["Org1MSP", "Org3MSP"]);
    world.commit_pushed(world.put(WARDS, &[("a", "old"), ("b", "2"), (FIRST, SECRET)]), &[OLD]);
    world.commit_pushed(world.put(WARDS, &[("a", "1"), ("c", "old")]), &[OLD]);
    world.commit_pushed(world.purge(&[FIRST]), &[OLD]);
    set_membership(&world, true);
    assert_refused(&world.peers[NEW]);

    reconcile(&world, 1);
    assert_refused(&world.peers[NEW]);
    world.commit_pushed(world.put(WARDS, &[("c", "3")]), &[OLD, NEW]);
    world.peers[NEW].reopen();
    assert_refused(&world.peers[NEW]);

    reconcile(&world, 100);
    let expected = everything(&world.peers[OLD]).unwrap();
    assert_eq!(expected.len(), 3);
    assert_eq!(everything(&world.peers[NEW]).unwrap(), expected);
    assert!(!lies(world.peers[NEW].dir.path(), SECRET));

    // The state may go and come back, and no other member is needed for that.
    world.peers[NEW].ledger = None;
    std::fs::remove_dir_all(world.peers[NEW].dir.path().join("state")).unwrap();
    world.peers[NEW].reopen();
    world.peers[NEW].ledger().list_older_private_data().unwrap();
    assert_eq!(everything(&world.peers[NEW]).unwrap(), expected);
}

#[test]
fn a_member_that_returns_gets_what_was_written_meanwhile() {
    let world = World::new(&["Org1MSP", "Org3MSP"]);
    set_membership(&world, true);
    world.commit_pushed(world.put(WARDS, &[("a", "old"), ("b", "2")]), &[OLD, NEW]);
    reconcile(&world, 100);
    set_membership(&world, false);
    world.commit_pushed(world.put(WARDS, &[("a", "1"), ("c", "3")]), &[OLD]);
    reconcile(&world, 100);
    assert!(!world.peers[NEW].has("c", "3"));

    set_membership(&world, true);
    assert_refused(&world.peers[NEW]);
    reconcile(&world, 100);
    assert_eq!(everything(&world.peers[NEW]).unwrap(), everything(&world.peers[OLD]).unwrap());
}
