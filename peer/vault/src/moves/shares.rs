//! A new vault's side. It takes each share from its predecessor, or else recovers it from the two other old vaults.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use carecord_comm::MAX_MESSAGE_BYTES;
use carecord_comm::vault::moves_client::MovesClient;
use carecord_health::access;
use carecord_health::ids::{Id, MspId};
use carecord_health::moves::PatientMove;
use carecord_proto::carecord::vault::{
    HandOverHeader, HandOverResponse, HandedRecord, SignedRequest,
};
use futures::future::join_all;
use rocksdb::WriteBatch;
use tonic::{Code, Status};

use super::Arrival;
use crate::copying::{nonce, unless_silent};
use crate::recovery::shares::pairs;
use crate::service::Inner;
use crate::wraps::{Mark, Named, Storing, range, wrap_key};
use crate::{Error, VaultService};

/// A record's rows by key.
type Rows = BTreeMap<String, (Named, Mark)>;

impl VaultService {
    /// Returns whether the old vaults have supplied everything.
    ///
    /// Long after a move they may refuse, for example as replaced witnesses. A vault that has its shares by then lacks nothing.
    pub(super) async fn receive_shares(
        &self,
        arrival: &Arrival,
        records: &[Id],
    ) -> Result<bool, Status> {
        let keepers = Vec::from_iter(self.0.former_keepers(&arrival.moving, records));
        let asking =
            Vec::from_iter(keepers.iter().map(|org| self.handed_by(org, arrival, records)));
        let (mut handed, mut failure) = (BTreeMap::<String, Vec<HandedRecord>>::new(), None);
        let (mut may_rest, mut is_supplied) = (arrival.is_finished(), true);
        for (answer, org) in join_all(asking).await.into_iter().zip(&keepers) {
            match answer {
                Ok(answer) => answer
                    .records
                    .into_iter()
                    .for_each(|it| handed.entry(it.record_id.clone()).or_default().push(it)),
                Err(status) => {
                    may_rest &= status.code() == Code::PermissionDenied;
                    failure = Some(format!("{org}: {}", status.message()));
                }
            }
        }
        for record in records {
            let (offers, all_answered) =
                (handed.remove(record.as_str()).unwrap_or_default(), failure.is_none());
            let (arrival, id) = (arrival.clone(), record.clone());
            let taking = self.blocking(move |inner| {
                let is_taken = inner.take_shares(&arrival, &id, offers, all_answered)?;
                Ok((
                    is_taken,
                    !is_taken
                        && may_rest
                        && inner.has_patients_share(&arrival.moving.destination, &id)?,
                ))
            });
            let (is_taken, was_here) = taking.await?;
            is_supplied &= is_taken;
            if !(is_taken || was_here) {
                let cause = failure.unwrap_or_else(|| "too few old vaults have them".to_owned());
                return Err(Status::unavailable(format!(
                    "key shares of record {record} are missing: {cause}"
                )));
            }
        }
        Ok(is_supplied)
    }

    /// The answer of the first of an organisation's vaults that gives one. A removed organisation has nothing.
    async fn handed_by(
        &self,
        org: &MspId,
        arrival: &Arrival,
        records: &[Id],
    ) -> Result<HandOverResponse, Status> {
        if *org == self.0.organisation()? {
            let signed = self.0.hand_over_request(self.0.name.clone(), arrival, records)?;
            return self.blocking(move |inner| inner.hand_over(&signed)).await;
        }
        let mut answer = Ok(HandOverResponse::default());
        for vault in self.0.vaults_of(&arrival.main, org) {
            let signed = self.0.hand_over_request(vault.name(), arrival, records)?;
            let mut client = MovesClient::new(vault.connection.clone())
                .max_decoding_message_size(MAX_MESSAGE_BYTES);
            answer = unless_silent(&vault, client.hand_over(signed))
                .await
                .map(tonic::Response::into_inner);
            if answer.is_ok() {
                break;
            }
        }
        answer
    }
}

impl Inner {
    /// Returns whether this vault now has all its shares of the record.
    fn take_shares(
        &self,
        arrival: &Arrival,
        record: &Id,
        offers: Vec<HandedRecord>,
        all_answered: bool,
    ) -> Result<bool, Error> {
        let channel = arrival.moving.destination.as_str();
        if access::share_kept(&self.state(channel), record, &self.organisation()?).is_none() {
            return Ok(true);
        }
        let (own, mut masked): (Vec<_>, Vec<_>) =
            offers.into_iter().partition(|it| it.mask_id.is_empty());
        let [one, other] = [(); 2].map(|()| masked.pop().unwrap_or_default());
        let can_join = !one.mask_id.is_empty() && one.mask_id == other.mask_id;
        if own.is_empty() && !can_join {
            return Ok(false);
        }
        let (mut rows, halves) = (Rows::new(), pairs([one.parts, other.parts]));
        let known = halves.len();
        let joined = halves.into_iter().map(|(one, other)| {
            (self.joined((channel, record), &one, other.filter(|_| can_join)), Mark::of_part(&one))
        });
        let own = own
            .iter()
            .flat_map(|it| &it.parts)
            .map(|it| (self.taken((channel, record), it), Mark::of_part(it)));
        let is_due = self.is_refresh_due(&arrival.moving, record)?;
        for (named, mark) in joined.chain(own) {
            rows.extend(named.map(|it| {
                let is_due = is_due && it.2.share != 0;
                (wrap_key(channel, record, &it.0, &it.1), (it, Mark { is_due, ..mark }))
            }));
        }
        // If all have answered, a share that only one vault knows of could not be used before the move either.
        let is_complete = all_answered || rows.len() >= known;
        self.store_moved(arrival, record, rows).map(|()| is_complete)
    }

    /// The new hospital has the shares refreshed if the move leaves a holder behind.
    fn is_refresh_due(&self, moving: &PatientMove, record: &Id) -> Result<bool, Error> {
        let former = self.former_keepers(moving, std::slice::from_ref(record));
        Ok(moving.to == self.organisation()?
            && former.iter().any(|it| !moving.holders.contains(it)))
    }

    /// Until the move is finished, this vault mirrors the old ones. Afterwards it only adds what it lacks.
    fn store_moved(&self, arrival: &Arrival, record: &Id, rows: Rows) -> Result<(), Error> {
        let (channel, own) = (arrival.moving.destination.as_str(), self.organisation()?);
        self.check_disk(0)?;
        let (_writing, mut batch) = (self.store.writing(), WriteBatch::default());
        let mirrors = !arrival.is_finished() && self.is_away(channel, record);
        self.store.each(&range(channel, record), |key, _| {
            if mirrors && !rows.contains_key(key) {
                batch.delete(key);
                self.store.note_deleted(channel, record, &mut batch);
            }
            Ok(ControlFlow::Continue(()))
        })?;
        for (named, mark) in rows.into_values() {
            let is_stale = |to: Id| {
                access::is_stale(&self.ranged(channel), record, (&to, &named.1), &own, self.now())
            };
            if Id::new(named.2.recipient_id.as_str()).is_none_or(is_stale) {
                continue;
            }
            let storing = Storing { record, wraps: &[named], mark };
            match self.store.add_rows(
                channel,
                &storing,
                &|_, _, _| Ok(mirrors),
                arrival.once.at,
                &mut batch,
            ) {
                Ok(_) | Err(Error::DeletedSince) => {}
                Err(error) => return Err(error),
            }
        }
        self.store.write(batch)
    }

    fn hand_over_request(
        &self,
        vault: String,
        arrival: &Arrival,
        records: &[Id],
    ) -> Result<SignedRequest, Error> {
        let (timestamp, nanos) = self.store.moment();
        self.sign(&HandOverHeader {
            channel_id: arrival.main.clone(),
            identity: self.ledger.signer().serialized(),
            patient_id: arrival.moving.patient.to_string(),
            destination: arrival.moving.destination.clone(),
            record_ids: records.iter().map(Id::to_string).collect(),
            finished: arrival.is_finished(),
            timestamp,
            vault,
            nonce: nonce()?,
            nanos,
            call: "HandOver".to_owned(),
        })
    }
}
