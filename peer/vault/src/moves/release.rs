//! A vault deletes its copies of a patient who is elsewhere, because it no longer learns of their revocations and erasures.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::atomic::Ordering;
use std::time::Duration;

use carecord_comm::vault::moves_client::MovesClient;
use carecord_health::homes::{Home, versions};
use carecord_health::ids::{Id, MspId};
use carecord_health::model::Version;
use carecord_health::moves::{PatientMove, vaults};
use carecord_health::{access, home};
use carecord_proto::carecord::vault::{ReceiveHeader, SignedRequest};
use rocksdb::WriteBatch;
use tokio::time::Instant;
use tonic::Status;

use crate::copies::Kept;
use crate::copying::{nonce, unless_silent};
use crate::limits::{SWEEP_PAUSE, SWEEP_REST_MAX};
use crate::scheduler::{Job, Next};
use crate::service::Inner;
use crate::wraps::Which;
use crate::{Error, VaultService, stale};

/// How soon the end of a move is noticed.
const PAUSE: Duration = Duration::from_secs(2);

/// Releases copies whenever a move has ended, and again until that succeeds. It also looks now and then while a move is open,
/// because that can expire without a change on the ledger. It reads every row, so an idle vault never does it.
pub(crate) struct Releases {
    vault: VaultService,
    /// For each channel, the value that changes when a move ends.
    seen: BTreeMap<String, Vec<u8>>,
    due: Instant,
    retry: Duration,
    has_failed: bool,
}

impl Releases {
    pub(crate) const FIRST: Next = Next::routine(PAUSE);

    pub(crate) fn new(vault: VaultService) -> Self {
        Self { vault, seen: BTreeMap::new(), due: Instant::now(), retry: PAUSE, has_failed: false }
    }

    fn is_due(&mut self, channels: &[String]) -> bool {
        let inner = &self.vault.0;
        let mut latest = BTreeMap::new();
        for channel in channels {
            let value = inner.ledger.health_value(channel, &vaults::changes_key());
            latest.extend(value.map(|value| (channel.clone(), value)));
        }
        if latest != self.seen {
            self.seen = latest;
            self.retry = PAUSE;
            return true;
        }
        Instant::now() >= self.due
            && (self.has_failed || inner.has_open_moves.swap(false, Ordering::Relaxed))
    }
}

impl Job for Releases {
    async fn step(&mut self) -> Next {
        let begun = Instant::now();
        let channels = self.vault.0.ledger.channels();
        if self.is_due(&channels) {
            self.due = begun + SWEEP_PAUSE;
            self.has_failed = false;
            for channel in &channels {
                let Err(status) = self.vault.release_moved(channel).await else { continue };
                let reason = status.message();
                tracing::warn!(reason, "copies of a moved patient are kept for now");
                self.has_failed = true;
                self.due = begun + self.retry;
                self.retry = (self.retry * 2).min(SWEEP_PAUSE);
            }
        }
        let wait = PAUSE + begun.elapsed().min(SWEEP_REST_MAX);
        if self.has_failed { Next::unfinished(wait) } else { Next::routine(wait) }
    }
}

impl VaultService {
    /// Deletes the key shares and ciphertexts of patients who have left a channel, or whose move to it was given up.
    ///
    /// It keeps those that a vault of the patient's current home channel has not confirmed, and then fails.
    async fn release_moved(&self, channel: &str) -> Result<(), Status> {
        let (name, mut outcome) = (channel.to_owned(), Ok(()));
        for (patient, records) in self.blocking(move |inner| inner.left_behind(&name)).await? {
            let name = channel.to_owned();
            match self.confirm_arrival(main_of(channel), &patient).await {
                Ok(()) => {
                    self.blocking(move |inner| inner.release_records(&name, &patient, &records))
                        .await?
                }
                failed => outcome = failed,
            }
        }
        outcome
    }

    async fn confirm_arrival(&self, main: &str, patient: &Id) -> Result<(), Status> {
        let Some(moved) = vaults::finished(&self.0.state(main), patient) else { return Ok(()) };
        let home = Home::read(&self.0.state(main), &moved.destination).ok_or(Error::Damaged)?;
        let bundle = self.0.ledger.bundle(main).ok_or(Error::Damaged)?;
        for org in &moved.holders {
            let is_member =
                bundle.application().is_some_and(|it| it.group_of(org.as_str()).is_some());
            if is_member && home.is_held_by(org.as_str()) {
                self.confirm_at(org, main, &moved).await?;
            }
        }
        Ok(())
    }

    async fn confirm_at(&self, org: &MspId, main: &str, moved: &PatientMove) -> Result<(), Status> {
        if *org == self.0.organisation()? {
            let signed = self.0.receive_request(self.0.name.clone(), main, moved)?;
            return Box::pin(self.receive_patient(signed)).await;
        }
        let mut code = tonic::Code::Unavailable;
        for vault in self.0.vaults_of(main, org) {
            let signed = self.0.receive_request(vault.name(), main, moved)?;
            match unless_silent(&vault, MovesClient::new(vault.connection.clone()).receive(signed))
                .await
            {
                Ok(_) => return Ok(()),
                Err(status) => code = status.code(),
            }
        }
        Err(Status::new(
            code,
            format!("the vault of {org} has not confirmed that it has everything"),
        ))
    }
}

fn main_of(channel: &str) -> &str {
    home::parent(channel).unwrap_or(channel)
}

impl Inner {
    /// Whether a record is not this vault's to keep: its patient has left the channel or has not arrived yet, or this
    /// organisation is no longer a witness there.
    pub(crate) fn is_away(&self, channel: &str, record: &Id) -> bool {
        let state = self.state(channel);
        let home = home::parent(channel).and_then(|_| Home::read(&state, channel));
        home.is_some_and(|it| !it.is_held_by(self.ledger.signer().msp_id()))
            || vaults::has_moves(&state)
                && access::owner(&state, record).is_some_and(|it| vaults::is_away(&state, &it))
    }

    fn has_left(&self, channel: &str, patient: &Id) -> bool {
        let main = main_of(channel);
        let by = |time| vaults::has_left(&self.state(channel), &self.state(main), patient, time);
        // The ledger's time costs a block read, so it is asked only before a deletion.
        by(self.now()) && by(self.confirmed_time(main, self.now()))
    }

    /// The records of which this vault still has something, by patient.
    fn left_behind(&self, channel: &str) -> Result<BTreeMap<Id, BTreeSet<Id>>, Error> {
        let (state, mut found, mut last) =
            (self.state(channel), BTreeMap::<Id, BTreeSet<Id>>::new(), None);
        if !vaults::has_moves(&state) {
            return Ok(found);
        }
        self.settle_all()?;
        let mut note = |record: Option<Id>| {
            if let Some(record) = record.filter(|it| last.replace(it.clone()).as_ref() != Some(it))
                && let Some(patient) = access::owner(&state, &record)
            {
                if self.has_left(channel, &patient) {
                    found.entry(patient).or_default().insert(record);
                } else if vaults::is_away(&state, &patient) {
                    self.has_open_moves.store(true, Ordering::Relaxed);
                }
            }
            Ok(ControlFlow::Continue(()))
        };
        self.store
            .each(&format!("w/{channel}/"), |key, _| note(stale::parse(key).map(|it| it.1)))?;
        self.store.each("k/", |key, value| {
            note(Kept::parse(key, value).filter(|it| it.channel == channel).map(|it| it.record))
        })?;
        Ok(found)
    }

    fn release_records(
        &self,
        channel: &str,
        patient: &Id,
        records: &BTreeSet<Id>,
    ) -> Result<(), Error> {
        // The patient may begin to move back meanwhile.
        for record in records.iter().take_while(|_| self.has_left(channel, patient)) {
            let (writing, mut batch) = (self.store.writing(), WriteBatch::default());
            self.store.delete_rows((channel, record), Which::default(), &mut batch)?;
            self.store.write(batch)?;
            drop(writing);
            for Version { cid, record, version, size, .. } in versions(&self.state(channel), record)
            {
                let kept = Kept { cid, channel: channel.to_owned(), record, version, size };
                self.store.forget_kept(&kept, || self.contents.remove(kept.cid.as_str()))?;
            }
        }
        self.store.compact_deleted()
    }

    fn receive_request(
        &self,
        vault: String,
        main: &str,
        moved: &PatientMove,
    ) -> Result<SignedRequest, Error> {
        let (timestamp, nanos) = self.store.moment();
        self.sign(&ReceiveHeader {
            channel_id: main.to_owned(),
            identity: self.ledger.signer().serialized(),
            patient_id: moved.patient.to_string(),
            destination: moved.destination.clone(),
            round: moved.round,
            finished: true,
            timestamp,
            vault,
            nonce: nonce()?,
            nanos,
            call: "Receive".to_owned(),
        })
    }
}
