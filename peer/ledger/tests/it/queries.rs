//! Indexes of collections follow reconciliation, expiry, purges and the ledger tools, and change no commit hash.

use std::sync::Arc;
use std::time::{Duration, Instant};

use carecord_ledger::query::{Indexes, Query, Scope};
use carecord_ledger::tools;

use crate::members::{CHAINCODE, FIRST, Peer, SHORT, WARDS, World, lies, take};

const YOUNG: &str = r#"{"age":1}"#;
const OLD: &str = r#"{"age":90}"#;

fn by_age() -> Indexes {
    let file = |collection| {
        let path = format!("META-INF/statedb/couchdb/collections/{collection}/indexes/age.json");
        (path, br#"{"index":{"fields":["age"]}}"#.to_vec())
    };
    Indexes::read(&[WARDS, SHORT].map(file).into())
}

fn step(peer: &Peer, indexes: Indexes) -> bool {
    peer.ledger().maintain_indexes(&[(CHAINCODE.to_owned(), Arc::new(indexes))].into()).unwrap()
}

fn build(peer: &Peer) {
    while step(peer, by_age()) {}
    assert!(is_ready(peer));
}

fn is_ready(peer: &Peer) -> bool {
    by_age().all().iter().all(|index| peer.ledger().is_index_ready(CHAINCODE, index).unwrap())
}

fn oldest_first(peer: &Peer, collection: &str) -> Vec<String> {
    let query = Query::parse(r#"{"selector":{},"sort":[{"age":"desc"}]}"#).unwrap();
    let (scope, deadline) =
        (Scope::new(CHAINCODE, collection), Instant::now() + Duration::from_secs(3_600));
    let mut simulator = peer.ledger().simulator("query").unwrap();
    let mut results = simulator.query(scope, query, &by_age(), deadline).unwrap();
    assert!(simulator.set(CHAINCODE, "a", "1".into()).is_err(), "such a transaction is read-only");
    std::iter::from_fn(|| simulator.next_result(&mut results).unwrap()).map(|row| row.0).collect()
}

#[test]
fn an_index_follows_reconciliation_updates_and_expiry() {
    let world = World::new(&["Org1MSP", "Org2MSP"]);
    let (plain, indexed) = (&world.peers[0], &world.peers[1]);
    build(indexed);
    world.commit_pushed(world.put(SHORT, &[("s", OLD)]), &[0, 1]);
    assert_eq!(oldest_first(indexed, SHORT), ["s"]);
    world.commit_pushed(world.put(WARDS, &[("a", YOUNG), ("b", OLD)]), &[0]);
    let missing = &indexed.missing()[0];
    let set = plain.ledger().private_set(&missing.spot, &missing.tx_id, &missing.hash).unwrap();
    assert!(take(indexed.ledger(), missing, set.unwrap()));
    assert_eq!(oldest_first(indexed, WARDS), ["b", "a"]);
    for _ in 0..2 {
        world.commit_pushed(world.put(WARDS, &[("a", OLD), ("b", YOUNG)]), &[0, 1]);
    }
    for peer in [plain, indexed] {
        assert_eq!(oldest_first(peer, WARDS), ["a", "b"]);
        assert!(oldest_first(peer, SHORT).is_empty());
    }
}

/// An index entry ends with the key's name, so a search for the name finds the entry too.
#[test]
fn a_purge_leaves_no_entry_in_a_file_even_of_a_dropped_index() {
    for is_dropped in [false, true] {
        let world = World::new(&["Org1MSP"]);
        let peer = &world.peers[0];
        world.commit_pushed(world.put(WARDS, &[(FIRST, OLD), ("b", YOUNG)]), &[0]);
        // The entries get a table file of their own.
        peer.ledger().rest().unwrap();
        build(peer);
        peer.ledger().rest().unwrap();
        if is_dropped {
            step(peer, Indexes::default());
        }
        world.commit_pushed(world.purge(&[FIRST]), &[0]);
        if is_dropped {
            assert_eq!(peer.ledger().rewrite_purged().unwrap(), 0);
            while step(peer, Indexes::default()) {}
        }
        assert_eq!(peer.ledger().rewrite_purged().unwrap(), 1);
        assert!(!lies(peer.dir.path(), FIRST));
        assert_eq!(oldest_first(peer, WARDS), ["b"]);
    }
}

#[test]
fn an_index_survives_a_restart_and_is_built_again_after_a_rollback() {
    let mut world = World::new(&["Org1MSP"]);
    build(&world.peers[0]);
    let block = world.commit_pushed(world.put(WARDS, &[("a", YOUNG)]), &[0]);
    world.commit_pushed(world.put(WARDS, &[("b", OLD)]), &[0]);
    let peer = &mut world.peers[0];
    peer.reopen();
    assert!(is_ready(peer));
    assert_eq!(oldest_first(peer, WARDS), ["b", "a"]);
    peer.ledger = None;
    tools::rollback(peer.dir.path(), block).unwrap();
    peer.reopen();
    build(peer);
    assert_eq!(oldest_first(peer, WARDS), ["a"]);
}
