//! Read-write sets, public and private, from their bytes to the state.

use bytes::Bytes;
use carecord_blocks::storage::Simulated;
use carecord_ledger::Ledger;
use carecord_ledger::definition::LIFECYCLE;
use carecord_ledger::mvcc::{self, Candidate};
use carecord_ledger::state::{MemoryEngine, StateView};
use carecord_proto::protos::TxValidationCode as Code;
use carecord_proto::rwset::{TxPvtRwSet, TxRwSet};

use crate::mutate::Shape::Protobuf;
use crate::world::channel::{self, LEDGER};
use crate::world::transactions::{CHAINCODE, NEXT, definition, everything, payload, signed};
use crate::world::{encoded, taken};
use crate::{Target, Way};

/// A set survives writing and reading; none stops a ledger, and the log gives the same commit hash again.
pub const TARGET: Target = Target {
    name: "rwsets",
    ways: &[
        Way::new("public set", Protobuf, public, || vec![everything().public]),
        Way::new("private set", Protobuf, private, || {
            everything().private.iter().map(encoded).collect()
        }),
        Way::new(
            "committed set",
            Protobuf,
            |set| commit(CHAINCODE, set),
            || vec![everything().public],
        ),
        Way::new("definition", Protobuf, |set| commit(LIFECYCLE, set), || vec![definition()]),
    ],
};

fn public(bytes: &Bytes) -> Option<()> {
    let rwset = &taken(TxRwSet::from_bytes(bytes))?;
    assert_eq!(TxRwSet::from_bytes(&rwset.to_bytes()).ok().as_ref(), Some(rwset));
    let twice = [0, 1].map(|position| Candidate { position, rwset });
    let outcome = mvcc::check(LEDGER.height(), &twice, StateView::new(LEDGER.engine()));
    let outcome = outcome.expect("a set gets a code");
    if outcome.codes[0] != Code::Valid {
        assert_eq!(outcome.codes[0], outcome.codes[1]);
        assert!(outcome.updates.namespaces().is_empty(), "what is invalid changes nothing");
    }
    Some(())
}

fn private(bytes: &Bytes) -> Option<()> {
    let set = taken(TxPvtRwSet::from_bytes(bytes))?;
    assert_eq!(TxPvtRwSet::from_bytes(&set.to_bytes()).ok(), Some(set));
    Some(())
}

/// An ordinary transaction follows, which meets whatever the set has left in the state.
fn commit(chaincode: &str, set: &Bytes) -> Option<()> {
    TxRwSet::from_bytes(set).ok()?;
    let log = Simulated::new();
    let ledger = channel::ledger(log.clone());
    let envelope = signed(payload(chaincode, "input", set.clone()));
    let code = channel::commit(&ledger, &envelope).expect("no set stops the ledger");
    (code == Code::Valid).then_some(())?;
    channel::commit(&ledger, &NEXT).expect("no set stops the ledger later");
    let again = Ledger::resume(log, Box::new(MemoryEngine::default()), channel::options());
    assert_eq!(again.expect("the log is replayed").commit_hash(), ledger.commit_hash());
    Some(())
}
