//! The trail: who did what to whose records, and proofs of it.

use carecord_comm::attestation::attestation_client::AttestationClient;
use carecord_health::audit::{Entry, Mandate, NewMandate};
use carecord_health::ids::Id;
use carecord_proto::block;
use carecord_proto::carecord::attestation::{AttestRequest, Proof, SignedStatement};
use carecord_proto::carecord::privdata::{Header, SignedRequest};
use carecord_proto::common::Block;
use prost::Message;
use tonic::Status;

use super::{Person, json};
use crate::proof::{ORGANISATIONS_MIN, VERSION};
use crate::vault::PeerAt;
use crate::{Error, Network};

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

    /// Collects the proof of an entry: its block, and the word of peers of all organisations that answer, of two at least.
    ///
    /// What comes of it is checked by [`crate::proof::verify`], by anyone, without a network.
    pub async fn prove(&self, entry: &Entry) -> Result<Vec<u8>, Error> {
        let network = self.network();
        let args = [network.name().to_owned(), entry.tx.clone()];
        let found = network.contract("qscc").evaluate("GetBlockByTxID", args).await?;
        let found = Block::decode(found).map_err(|_| Error::Answer("a block"))?;
        let number = block::number(&found);
        let mut proof = Proof {
            version: VERSION,
            transaction_id: entry.tx.clone(),
            object: entry.object.to_string(),
            flags: block::flags(&found).to_vec().into(),
            commit_hash: block::commit_hash(&found).unwrap_or_default(),
            header: found.header,
            data: found.data,
            statements: Vec::new(),
        };
        let mut missing = None;
        for (org, peer) in self.organisations()?.iter().zip(self.peers.values()) {
            match self.presence_of(org)?.unless_silent(attest(network, peer, number)).await {
                Some(Ok(statement)) => proof.statements.push(statement),
                Some(Err(error)) => missing = Some(error),
                None => {
                    missing =
                        Some(Error::gateway("attest", Status::unavailable("a peer is silent")))
                }
            }
        }
        match missing {
            Some(error) if proof.statements.len() < ORGANISATIONS_MIN => Err(error),
            _ => Ok(proof.encode_to_vec()),
        }
    }
}

/// What a peer signs about a block.
async fn attest(network: &Network, peer: &PeerAt, number: u64) -> Result<SignedStatement, Error> {
    let signer = network.gateway().signer();
    let header = Header {
        call: "Attest".to_owned(),
        channel_id: network.name().to_owned(),
        identity: signer.serialized(),
        timestamp: crate::proposal::now().seconds,
        ..Header::default()
    };
    let request = AttestRequest { header: Some(header), number }.encode_to_vec();
    let signature = signer.sign(&request)?.into();
    let signed = SignedRequest { request: request.into(), signature };
    let answer = AttestationClient::new(peer.channel.clone()).attest(signed).await;
    Ok(answer.map_err(|status| Error::gateway("attest", status))?.into_inner())
}
