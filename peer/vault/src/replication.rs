//! The vaults of one organisation are replicas: each holds the same key shares and ciphertexts (decision 60).
//!
//! ```text
//! write ─▶ journal ─▶ sender, one for each channel and replica ─▶ Merge ─▶ the replica's database
//!                     full scan, whenever either side has started ─┘
//! ```
//!
//! Merging is idempotent and independent of order, so there is no leader. A write is confirmed once the responsive replicas have it.

mod journal;
mod link;
mod merge;
mod rows;
mod sender;
mod versions;

use carecord_comm::vault::replication_server::Replication;
use carecord_proto::carecord::vault::{
    MergeResponse, ReplicasHeader, ReplicasResponse, SignedRequest,
};
use carecord_proto::vault_name;
use rocksdb::WriteBatch;
use tonic::{Request, Response, Status};

use crate::caller::Verified;
use crate::service::Inner;
use crate::{Error, Neighbour, Store, VaultService};

pub(crate) use journal::Journal;
pub(crate) use link::Links;
pub(crate) use rows::Lane;
pub(crate) use sender::Replicas;

/// The names of all vaults that are or were replicas of this one.
const NAMES: &str = "m/";

#[tonic::async_trait]
impl Replication for VaultService {
    async fn merge(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<MergeResponse>, Status> {
        self.merge_request(request.into_inner()).await?;
        Ok(Response::new(MergeResponse { instance: self.0.store.journal.instance }))
    }

    async fn replicas(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<ReplicasResponse>, Status> {
        let signed = request.into_inner();
        self.blocking(move |inner| inner.replica_status(&signed)).await.map(Response::new)
    }
}

impl Inner {
    /// Whether a request that is signed for `name` is meant for this vault. A client may send one request to any replica.
    pub(crate) fn answers_to(&self, name: &str) -> bool {
        name == self.name || self.store.has(&format!("{NAMES}{name}")).unwrap_or(false)
    }

    /// The other peers of this organisation on a channel.
    pub(crate) fn replicas_on(&self, channel: &str) -> Vec<Neighbour> {
        let (mut all, signer) = (self.ledger.neighbours(channel), self.ledger.signer());
        all.retain(|it| it.msp_id == signer.msp_id() && it.name() != self.name);
        all
    }

    fn replica_status(&self, signed: &SignedRequest) -> Result<ReplicasResponse, Error> {
        let caller: Verified<ReplicasHeader> = self.verify(signed)?;
        self.require_own_operator(&caller)?;
        Ok(ReplicasResponse { in_sync: self.links.in_sync(&caller.header.channel_id) })
    }
}

impl Store {
    /// A vault that ever had a replica keeps versions and tombstones, because that replica may come back.
    pub(crate) fn resume_journal(&self) -> Result<(), Error> {
        self.each(NAMES, |_, _| {
            self.journal.enable();
            Ok(std::ops::ControlFlow::Break(()))
        })
    }

    fn note_replica(&self, replica: &Neighbour) -> Result<(), Error> {
        let key = format!("{NAMES}{}", replica.name());
        if self.has(&key)? {
            return Ok(());
        }
        let (_writing, mut batch) = (self.writing(), WriteBatch::default());
        self.journal.enable();
        batch.put(key, []);
        self.write(batch)
    }
}

impl Neighbour {
    pub(crate) fn name(&self) -> String {
        vault_name(&self.msp_id, &self.address)
    }
}
