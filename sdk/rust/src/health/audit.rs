//! The trail: who did what to whose records, and proofs of it.

use carecord_health::audit::{Entry, Mandate, NewMandate};
use carecord_health::ids::Id;
use carecord_proto::carecord::attestation::EntryProof;
use prost::Message;
use tonic::Status;

use super::{Person, json};
use crate::proof::{ENTRY_VERSION, ORGANISATIONS_MIN};
use crate::{Error, attestation};

impl Person {
    /// Every access to the caller's records, permitted or denied, in the order of the ledger's keys.
    pub async fn my_audit(&self) -> Result<Vec<Entry>, Error> {
        self.list("audit:ListMine", &[]).await
    }

    /// What the caller, who is no patient, did to records and grants of others.
    pub async fn my_acts(&self) -> Result<Vec<Entry>, Error> {
        self.list("audit:ListMyActs", &[]).await
    }

    /// Lets an auditor read the caller's trail; from a regulator, asks a second organisation to let them read one's.
    pub async fn give_mandate(&self, mandate: &NewMandate) -> Result<Mandate, Error> {
        self.submit("audit:Mandate", [json(mandate)]).await
    }

    /// Takes a mandate back that the caller gave.
    pub async fn end_mandate(&self, mandate: &Id) -> Result<Mandate, Error> {
        self.submit("audit:EndMandate", [mandate.to_string()]).await
    }

    /// The mandates of the calling auditor, ended ones too.
    pub async fn my_mandates(&self) -> Result<Vec<Mandate>, Error> {
        self.list("audit:ListMandates", &[]).await
    }

    /// The trail that a mandate lets the calling auditor read.
    pub async fn audit_under(&self, mandate: &Id) -> Result<Vec<Entry>, Error> {
        self.list("audit:ListForAuditor", &[mandate.to_string()]).await
    }

    /// Collects the proof of an entry: signed statements about it from the peers of all organisations that answer, of two
    /// at least. It holds no transaction.
    ///
    /// What comes of it is checked by [`crate::proof::verify`], by anyone, without a network.
    pub async fn prove(&self, entry: &Entry) -> Result<Vec<u8>, Error> {
        let network = self.network();
        let request = attestation::request(network, &entry.tx, json(entry).into())?;
        let mut proof = EntryProof { version: ENTRY_VERSION, statements: Vec::new() };
        let mut missing = None;
        for (org, peer) in self.organisations()?.iter().zip(self.peers.values()) {
            let asked = attestation::attest(peer.channel.clone(), request.clone());
            match self.presence_of(org)?.unless_silent(asked).await {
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
