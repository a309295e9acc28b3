//! The trail: who did what to whose records, and proofs of it.

use carecord_health::audit::Entry;
use carecord_health::ids::Id;
use carecord_proto::carecord::attestation::EntryProof;
use prost::Message;
use tonic::Status;

use super::{Person, UNKNOWN_PEER, json};
use crate::health::calls;
use crate::proof::{ENTRY_VERSION, ORGANISATIONS_MIN};
use crate::{Error, attestation};

impl Person {
    /// The audit log of a ward of the caller's.
    pub async fn audit_of_ward(&self, ward: &Id) -> Result<Vec<Entry>, Error> {
        self.list_for(ward, calls::audit::list_mine).await
    }

    /// Collects the proof of an entry: signed statements about it from the peers of all organisations that answer, of two
    /// at least. It holds no transaction.
    ///
    /// What comes of it is checked by [`crate::proof::verify`], by anyone, without a network.
    pub async fn prove(&self, entry: &Entry) -> Result<Vec<u8>, Error> {
        let me = &*self.at_object("transaction", &entry.tx).await?;
        let network = me.network();
        let request = attestation::request(network, &entry.tx, json(entry).into())?;
        let mut proof = EntryProof { version: ENTRY_VERSION, statements: Vec::new() };
        let mut missing = None;
        for org in &me.organisations()? {
            let peer = me.peers.get(org.as_str()).ok_or(UNKNOWN_PEER)?;
            let asked = attestation::attest(peer.channel.clone(), request.clone());
            match me.lines_to(org)?.unless_silent(asked).await {
                Some(Ok(statement)) => proof.statements.push(statement),
                Some(Err(status)) => missing = Some(status),
                None => missing = Some(Status::unavailable("a peer is silent")),
            }
        }
        match missing {
            Some(status) if proof.statements.len() < ORGANISATIONS_MIN => {
                Err(Error::gateway(attestation::STEP, status))
            }
            _ => Ok(proof.encode_to_vec()),
        }
    }
}
