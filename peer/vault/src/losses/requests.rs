//! The call `Losses`: administrators list and acknowledge losses, and vaults ask each other for the acknowledgements.

use std::collections::BTreeSet;

use carecord_chaincode::Caller;
use carecord_comm::vault::maintenance_client::MaintenanceClient;
use carecord_health::access;
use carecord_health::ids::Id;
use carecord_proto::carecord::vault::{
    Acknowledge, Acknowledgement, Loss, LossesHeader, LossesResponse, RecordIds, SignedRequest,
    losses_header::Step,
};
use futures::future::join_all;
use tonic::Status;

use super::{Acknowledgements, Part};
use crate::caller::Verified;
use crate::copying::{nonce, unless_silent};
use crate::limits::{ACKNOWLEDGEMENT_BYTES_MAX, ANSWER_PATIENCE, RECORDS_PER_COMPARISON};
use crate::recovery::reconcile::Purpose;
use crate::requests::{id, unless_empty};
use crate::service::Inner;
use crate::{Error, Neighbour, VaultService};

impl VaultService {
    pub(crate) async fn answer_losses(
        &self,
        signed: SignedRequest,
    ) -> Result<LossesResponse, Status> {
        let mut caller: Verified<LossesHeader> =
            self.blocking(move |inner| inner.verify(&signed)).await?;
        let channel = caller.header.channel_id.clone();
        let is_operator = caller.is_admin || self.0.require_own_operator(&caller).is_ok();
        match caller.header.step.take().ok_or(Error::Malformed("no step is named"))? {
            Step::List(cursor) if is_operator => {
                self.list_losses(&channel, unless_empty(cursor, id)?).await
            }
            Step::Acknowledge(asked) if is_operator => self.acknowledge_losses(caller, asked).await,
            Step::Find(RecordIds { ids }) if caller.is_peer => {
                self.acknowledged_here(channel, page_of(ids)?).await
            }
            _ => Err(Error::Denied.into()),
        }
    }

    /// Compares the records first, so that the list is true now.
    async fn list_losses(
        &self,
        channel: &str,
        after: Option<Id>,
    ) -> Result<LossesResponse, Status> {
        let mut records = self.0.agenda.unrepairable_after(channel, after.as_ref());
        let name = channel.to_owned();
        records.append(
            &mut self
                .blocking(move |inner| inner.store.acknowledged_after(&name, after.as_ref()))
                .await?,
        );
        let records = Vec::from_iter(records.into_iter().take(RECORDS_PER_COMPARISON));
        let last = records.get(RECORDS_PER_COMPARISON - 1);
        let cursor = last.map(Id::to_string).unwrap_or_default();
        let report = self.reconcile(channel, records.clone(), Purpose::Retry).await?;
        let name = channel.to_owned();
        let mut acknowledged =
            self.blocking(move |inner| inner.store.acknowledgements(&name, &records)).await?;
        let mut incomplete = report.short;
        let mut losses = Vec::new();
        for part in report.lost {
            incomplete.remove(&part.record);
            let acknowledgement = acknowledged.remove(&part);
            losses.push(part.loss(acknowledgement));
        }
        let incomplete = incomplete.iter().map(Id::to_string).collect();
        Ok(LossesResponse { losses, incomplete, cursor })
    }

    async fn acknowledge_losses(
        &self,
        caller: Verified<LossesHeader>,
        asked: Acknowledge,
    ) -> Result<LossesResponse, Status> {
        let channel = caller.header.channel_id.clone();
        let records = page_of(asked.record_ids)?;
        let named = records.clone();
        let acknowledgement = self
            .blocking(move |inner| inner.acknowledgement_by(&caller, &named, asked.reason))
            .await?;
        let report = self.reconcile(&channel, records.clone(), Purpose::Retry).await?;
        let name = channel.clone();
        let named = records.clone();
        self.blocking(move |inner| {
            // The comparison may just have found an earlier acknowledgement, which stays.
            let earlier = inner.store.acknowledgements(&name, &named)?;
            for record in &named {
                let is_lost = report.lost.iter().any(|part| part.record == *record);
                // A record that is being written looks lost for a moment.
                let has_lasted = inner.agenda.is_unrepairable(&name, record)
                    || earlier.keys().any(|part| part.record == *record);
                if !(is_lost && has_lasted) {
                    return Err(Error::NotLost(record.clone()));
                }
            }
            let new = report.lost.into_iter().filter(|part| !earlier.contains_key(part));
            inner.acknowledge(&name, &new.map(|part| (part, acknowledgement.clone())).collect())
        })
        .await?;
        // This takes them off the agenda, so that the counts are right when the caller has the answer.
        self.reconcile(&channel, records.clone(), Purpose::Retry).await?;
        self.export_agenda();
        self.acknowledged_here(channel, records).await
    }

    async fn acknowledged_here(
        &self,
        channel: String,
        records: Vec<Id>,
    ) -> Result<LossesResponse, Status> {
        let found =
            self.blocking(move |inner| inner.store.acknowledgements(&channel, &records)).await?;
        let losses = found.into_iter().map(|(part, known)| part.loss(Some(known))).collect();
        Ok(LossesResponse { losses, ..LossesResponse::default() })
    }

    /// What the channel's other vaults have of these parts. One that does not answer is asked again at the next comparison.
    pub(super) async fn acknowledged_elsewhere(
        &self,
        channel: &str,
        parts: &BTreeSet<Part>,
    ) -> Acknowledgements {
        let mut found = Acknowledgements::new();
        if parts.is_empty() {
            return found;
        }
        let records = BTreeSet::from_iter(parts.iter().map(|part| part.record.to_string()));
        let records = Vec::from_iter(records);
        let vaults = self.0.neighbours(channel);
        let asking =
            Vec::from_iter(vaults.iter().map(|vault| self.losses_at(channel, vault, &records)));
        for loss in join_all(asking).await.into_iter().flatten().flatten() {
            let Some(record) = Id::new(loss.record_id) else { continue };
            let part = Part { record, id: loss.part };
            if let Some(acknowledgement) = loss.acknowledgement.filter(is_printable)
                && parts.contains(&part)
            {
                found.entry(part).or_insert(acknowledgement);
            }
        }
        found
    }

    async fn losses_at(
        &self,
        channel: &str,
        vault: &Neighbour,
        records: &[String],
    ) -> Result<Vec<Loss>, Status> {
        let (timestamp, nanos) = self.0.store.moment();
        let signed = self.0.sign(&LossesHeader {
            channel_id: channel.to_owned(),
            identity: self.0.ledger.signer().serialized(),
            step: Some(Step::Find(RecordIds { ids: records.to_vec() })),
            timestamp,
            vault: vault.name(),
            nonce: nonce()?,
            nanos,
            call: "Losses".to_owned(),
        })?;
        let mut client = MaintenanceClient::new(vault.connection.clone());
        let call = unless_silent(vault, client.losses(signed));
        let answer = tokio::time::timeout(ANSWER_PATIENCE, call).await;
        Ok(answer.map_err(|_| Status::unavailable("no answer"))??.into_inner().losses)
    }
}

impl Inner {
    /// Another organisation's administrator may acknowledge only records that their organisation has written or holds.
    fn acknowledgement_by(
        &self,
        caller: &Verified<LossesHeader>,
        records: &[Id],
        reason: String,
    ) -> Result<Acknowledgement, Error> {
        let state = self.state(&caller.header.channel_id);
        let is_theirs = |id: &Id| {
            access::record(&state, id).is_some_and(|record| {
                let mut concerned = record.keepers.iter().chain([&record.home, &record.org]);
                concerned.any(|org| org.as_str() == caller.msp_id)
            })
        };
        if !records.iter().all(is_theirs) {
            self.require_own_operator(caller)?;
        }
        let named = Caller::from_creator(&caller.header.identity).map_err(|_| Error::Denied)?;
        let by = format!("{} ({})", caller.msp_id, named.subject);
        let acknowledgement = Acknowledgement { by, at: self.now(), reason };
        if !is_printable(&acknowledgement) {
            return Err(Error::Malformed("the reason must be one line of 1 to 500 bytes"));
        }
        Ok(acknowledgement)
    }
}

fn is_printable(Acknowledgement { by, reason, .. }: &Acknowledgement) -> bool {
    let fits =
        |text: &str| text.len() <= ACKNOWLEDGEMENT_BYTES_MAX && !text.contains(char::is_control);
    fits(by) && fits(reason) && !reason.trim().is_empty()
}

fn page_of(ids: Vec<String>) -> Result<Vec<Id>, Error> {
    if ids.len() > RECORDS_PER_COMPARISON {
        return Err(Error::Malformed("too many records"));
    }
    ids.into_iter().map(id).collect()
}
