//! A moving patient's key shares and ciphertexts go from vault to vault (decision 75).
//!
//! Place in the flow: the new hospital's registrar has each destination vault fetch them before the move is finished. The old vaults
//! have them fetch once more afterwards, and only then delete their own copies.

mod hand_over;
mod release;
mod shares;

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use carecord_channel::readers::Reader;
use carecord_comm::vault::moves_server::Moves;
use carecord_health::homes::versions;
use carecord_health::ids::{Id, MspId};
use carecord_health::model::Version;
use carecord_health::moves::{MoveStatus, PatientMove, vaults};
use carecord_proto::carecord::vault::{
    HandOverResponse, ReceiveHeader, ReceiveResponse, SignedRequest,
};
use rocksdb::WriteBatch;
use tonic::{Request, Response, Status};

use crate::caller::Verified;
use crate::copies::Kept;
use crate::missing::{Reason, Wanted};
use crate::once::Once;
use crate::recovery::agenda::Need;
use crate::replication::Lane;
use crate::requests::id;
use crate::service::Inner;
use crate::{Error, Neighbour, VaultService};

pub(crate) use release::Releases;

/// How many records' key shares one request asks for.
const RECORDS_PER_REQUEST: usize = 50;

/// A move to this vault.
#[derive(Clone)]
struct Arrival {
    main: String,
    moving: PatientMove,
    once: Once,
}

impl Arrival {
    fn is_finished(&self) -> bool {
        self.moving.status == MoveStatus::Finished
    }

    /// The row that says that this vault has everything.
    fn complete_key(&self) -> String {
        let PatientMove { destination, patient, round, .. } = &self.moving;
        format!("a/{destination}/{patient}/{round}")
    }
}

#[tonic::async_trait]
impl Moves for VaultService {
    async fn receive(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<ReceiveResponse>, Status> {
        self.receive_patient(request.into_inner()).await.map(|()| Response::new(ReceiveResponse {}))
    }

    async fn hand_over(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<HandOverResponse>, Status> {
        let signed = request.into_inner();
        self.blocking(move |inner| inner.hand_over(&signed)).await.map(Response::new)
    }
}

impl VaultService {
    async fn receive_patient(&self, signed: SignedRequest) -> Result<(), Status> {
        let arrival = self.blocking(move |inner| inner.arrival(&signed)).await?;
        let (arrival, records) = arrival.ok_or_else(|| {
            Status::unavailable("the vault's ledger is not at this step of the move")
        })?;
        if self.0.store.has(&arrival.complete_key())? {
            return Ok(());
        }
        self.0.has_open_moves.store(true, Ordering::Relaxed);
        let mut is_supplied = true;
        for page in records.chunks(RECORDS_PER_REQUEST) {
            is_supplied &= self.receive_shares(&arrival, page).await?;
            for record in page {
                self.receive_contents(&arrival, record).await?;
            }
        }
        self.wait_for_replicas(Lane::Keys).await;
        self.wait_for_replicas(Lane::Contents).await;
        if arrival.is_finished() && is_supplied {
            let mut batch = WriteBatch::default();
            batch.put(arrival.complete_key(), []);
            self.blocking(move |inner| inner.store.write(batch)).await?;
            // An earlier round may have brought records that the patient has erased since.
            self.sweep_soon();
            let channel = &arrival.moving.destination;
            records.iter().for_each(|it| self.0.agenda.add(Need::Refresh, channel, it));
        }
        Ok(())
    }

    async fn receive_contents(&self, arrival: &Arrival, record: &Id) -> Result<(), Status> {
        let PatientMove { destination, source_holders, .. } = &arrival.moving;
        // On the main channel, any member can have a copy.
        let mut sources = self.0.ledger.neighbours(&arrival.main);
        sources.retain(|vault| {
            source_holders.is_empty()
                || source_holders.iter().any(|holder| holder.as_str() == vault.msp_id)
        });
        let all = versions(&self.0.state(destination), record);
        for Version { cid, version, size, .. } in all {
            let channel = destination.clone();
            let kept = Kept { cid, channel, record: record.clone(), version, size };
            let reason = Reason::Moved { main: arrival.main.clone() };
            self.fetch_from(&sources, Wanted { kept, reason }).await.map_err(|unsupplied| {
                let cause = unsupplied.reason;
                Status::unavailable(format!(
                    "no vault supplied version {version} of record {record}: {cause}"
                ))
            })?;
        }
        Ok(())
    }
}

impl Inner {
    /// The move that a request names, with its records. `None` if this peer's ledgers are not at that step.
    fn arrival(&self, signed: &SignedRequest) -> Result<Option<(Arrival, Vec<Id>)>, Error> {
        let caller: Verified<ReceiveHeader> = self.verify(signed)?;
        let ReceiveHeader { channel_id: main, patient_id, destination, round, finished, .. } =
            &caller.header;
        let (patient, state) = (id(patient_id.clone())?, self.ranged(destination));
        let Some(moving) = vaults::move_to(&self.state(main), &patient, destination, self.now())
        else {
            return Ok(None);
        };
        let is_mover = caller.msp_id == moving.to.as_str() && caller.reader == Reader::Operator;
        let is_held = carecord_health::home::parent(destination) == Some(main.as_str())
            && moving.holders.contains(&self.organisation()?);
        if !(is_held && (is_mover || caller.is_peer)) {
            return Err(Error::Denied);
        }
        let mut arrival = Arrival { main: main.clone(), moving, once: caller.once() };
        let mut round = *round;
        if arrival.is_finished() {
            // What the patient has deleted here since the move must not come back.
            (round, arrival.once.at.seconds) =
                (round.max(arrival.moving.round), arrival.moving.until);
        }
        let is_at_step = vaults::accepted_round(&state, &patient).unwrap_or(0) >= round
            && (arrival.is_finished() || !finished);
        Ok(vaults::imported_records(&state, &patient)
            .filter(|_| is_at_step)
            .map(|it| (arrival, it)))
    }

    /// The organisations that had key shares of these records.
    fn former_keepers(&self, moving: &PatientMove, records: &[Id]) -> BTreeSet<MspId> {
        let source = self.state(&moving.source);
        let known = records.iter().filter_map(|it| vaults::keepers(&source, &moving.patient, it));
        known.flatten().chain(moving.source_holders.iter().cloned()).collect()
    }

    pub(crate) fn vaults_of(&self, channel: &str, org: &MspId) -> Vec<Neighbour> {
        self.ledger.neighbours(channel).into_iter().filter(|it| it.msp_id == org.as_str()).collect()
    }
}
