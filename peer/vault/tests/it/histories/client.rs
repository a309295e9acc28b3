//! The life of a record. Its client takes the SDK's steps (decisions 46 and 83), and signs them with the history's time.

use std::time::Duration;

use carecord_comm::vault::vault_client::VaultClient;
use carecord_health::ids::Id;
use carecord_proto::carecord::vault::chart_header::Step;
use carecord_proto::carecord::vault::{
    ChartHeader, PendingKeys, Protect, PutHeader, PutRequest, PutWrapsHeader, ReleaseWrapHeader,
    Wrap, put_request,
};
use carecord_proto::content;
use carecord_sdk::seal::DataKey;
use carecord_sdk::wrap::{NEEDED, in_shares};
use futures::future::join_all;
use serde_json::json;
use tonic::{Response, Status};

use super::Dice;
use super::cluster::{Cluster, Event, VAULTS};
use crate::world::{Added, CHANNEL, Person, random};

const HOSPITAL: &str = "WardMSP";
const PATIENCE: Duration = Duration::from_secs(3);

pub(super) struct Record {
    pub(super) ids: Added,
    pub(super) sealed: Vec<u8>,
    pub(super) cid: String,
    /// The organisations that hold its shares, in their order. Empty until it is written.
    pub(super) keepers: Vec<String>,
    /// The whole wraps whose writes were confirmed: the patient's, and then the doctor's.
    pub(super) confirmed: Vec<Wrap>,
    pub(super) is_erased: bool,
}

/// One request of a person.
pub(super) enum Call<'a> {
    Upload,
    Pending(PendingKeys),
    /// With the key id of the reader.
    Protect(Protect, &'a str),
    PutShare(Wrap),
    /// With the id of an access.
    Release(&'a str),
}

/// Completes and signs a header.
macro_rules! signed {
    ($cluster:expr, $by:expr, $vault:expr, $call:literal, $header:ident { $($fields:tt)* }) => {{
        let (timestamp, nanos) = $cluster.timeline.moment();
        $by.sign(&$header {
            channel_id: CHANNEL.to_owned(),
            identity: $by.signer.serialized(),
            vault: $cluster.name_of($vault),
            call: $call.to_owned(),
            timestamp,
            nanos,
            nonce: random::<16>().to_vec().into(),
            $($fields)*
        })
    }};
}

impl Record {
    pub(super) fn new(dice: &mut Dice) -> Self {
        let ids = Added { id: hex::encode(dice.bytes(16)), data_key: hex::encode(dice.bytes(16)) };
        let sealed = dice.bytes(200);
        let cid = content::id(&sealed);
        Self { ids, sealed, cid, keepers: Vec::new(), confirmed: Vec::new(), is_erased: false }
    }

    /// Writes it unless an earlier act has, and then perhaps shares it and erases it.
    pub(super) async fn live(&mut self, cluster: &Cluster, mut dice: Dice) {
        let patient = &cluster.cast.patient;
        if self.confirmed.is_empty() {
            dice.pause().await;
            self.write(cluster, &mut dice).await;
        }
        if !self.is_erased && self.confirmed.len() == 1 && dice.one_in(3) {
            dice.pause().await;
            self.share(cluster, &mut dice).await;
        }
        if !self.is_erased && dice.one_in(4) {
            dice.pause().await;
            cluster.commit(patient, &["records:Erase", &self.ids.id], Some(Event::Erased));
            self.is_erased = true;
        }
    }

    async fn write(&mut self, cluster: &Cluster, dice: &mut Dice) {
        let patient = &cluster.cast.patient;
        let new = json!({"id": self.ids.id, "patient": patient.id, "cid": self.cid, "size": self.sealed.len(),
            "suite": 1, "dataKey": self.ids.data_key, "commitment": hex::encode(dice.bytes(32))});
        let add = ["records:Add", &new.to_string()];
        let endorsed = cluster.ward.evaluate(&patient.identity, &add);
        let endorsed: serde_json::Value = serde_json::from_slice(&endorsed).unwrap();
        self.keepers = serde_json::from_value(endorsed["keepers"].clone()).unwrap();
        let wrap = patient.wrap_of(&self.ids);
        while !self.prepare(cluster, &wrap, dice.below(VAULTS)).await {
            dice.pause().await;
        }
        cluster.commit(patient, &add, Some(Event::Added(Id::new(self.ids.id.as_str()).unwrap())));
        while !self.confirm(cluster, &wrap, dice.below(VAULTS)).await {
            dice.pause().await;
            // Until the write is confirmed, the client keeps the ciphertext.
            self.ask(cluster, HOSPITAL, dice.below(VAULTS), &Call::Upload).await;
        }
        self.note_confirmed(cluster, wrap);
    }

    async fn share(&mut self, cluster: &Cluster, dice: &mut Dice) {
        let doctor = &cluster.cast.doctor;
        let grant = json!({"id": hex::encode(dice.bytes(16)), "grantee": {"subject": doctor.id}, "verbs": ["read"],
            "purposes": ["TREAT"], "until": cluster.timeline.moment().0 + 86_400});
        cluster.commit(&cluster.cast.patient, &["consent:Grant", &grant.to_string()], None);
        let wrap = doctor.wrap_of(&self.ids);
        while !self.confirm(cluster, &wrap, dice.below(VAULTS)).await {
            dice.pause().await;
        }
        self.note_confirmed(cluster, wrap);
    }

    fn note_confirmed(&mut self, cluster: &Cluster, wrap: Wrap) {
        cluster.timeline.note(format_args!("{} is confirmed", self.label()));
        self.confirmed.push(wrap);
    }

    pub(super) fn label(&self) -> String {
        format!("record {}", &self.ids.id[..4])
    }

    /// One for each keeper.
    pub(super) fn shares_of(&self, wrap: &Wrap) -> Vec<Wrap> {
        in_shares(wrap, &DataKey::from_bytes(&[3; 32]).unwrap(), self.keepers.len())
    }

    /// The steps before the commit. Returns whether enough vaults have taken them.
    async fn prepare(&self, cluster: &Cluster, wrap: &Wrap, first: usize) -> bool {
        let pending = |share| {
            Call::Pending(PendingKeys {
                record_id: self.ids.id.clone(),
                data_key_id: self.ids.data_key.clone(),
                patient_id: cluster.cast.patient.id.clone(),
                wraps: vec![share],
                ..PendingKeys::default()
            })
        };
        self.ask(cluster, HOSPITAL, first, &Call::Upload).await
            && self.ask_keepers(cluster, wrap, first, pending).await.len() >= NEEDED.into()
    }

    /// The steps after the commit. Returns whether the write is confirmed.
    async fn confirm(&self, cluster: &Cluster, wrap: &Wrap, first: usize) -> bool {
        let present = self.ask_keepers(cluster, wrap, first, Call::PutShare).await;
        if present.len() < NEEDED.into() {
            return false;
        }
        let mut absent = self.keepers.clone();
        absent.retain(|keeper| !present.contains(&keeper));
        let is_exposed = present.len() == usize::from(NEEDED);
        let protect = async |(place, holder): (usize, &&String)| {
            let contents = self.confirmed.is_empty() && place == 0;
            let record_ids = vec![self.ids.id.clone()];
            let write = Protect { record_ids, absent: absent.clone(), contents };
            let call = Call::Protect(write, &wrap.recipient_kid);
            !(contents || is_exposed) || self.ask(cluster, holder, first, &call).await
        };
        join_all(present.iter().enumerate().map(protect)).await.into_iter().all(|is_done| is_done)
    }

    /// Offers each keeper its share. Returns those that have taken it.
    async fn ask_keepers(
        &self,
        cluster: &Cluster,
        wrap: &Wrap,
        first: usize,
        call: impl Fn(Wrap) -> Call<'static>,
    ) -> Vec<&String> {
        let offer = async |(keeper, share): (&String, Wrap)| {
            self.ask(cluster, keeper, first, &call(share)).await
        };
        let taken = join_all(self.keepers.iter().zip(self.shares_of(wrap)).map(offer)).await;
        let keepers = self.keepers.iter().zip(taken);
        keepers.filter_map(|(keeper, has_taken)| has_taken.then_some(keeper)).collect()
    }

    /// Asks an organisation's vaults in turn, beginning at or after `first`. Returns whether one has agreed.
    async fn ask(&self, cluster: &Cluster, org: &str, first: usize, call: &Call<'_>) -> bool {
        for vault in (first..first + VAULTS).map(|vault| vault % VAULTS) {
            if cluster.cast.organisations[vault] == org
                && self.call(cluster, &cluster.cast.patient, vault, call).await.is_ok()
            {
                return true;
            }
        }
        false
    }

    /// Returns the share that is released, if any.
    pub(super) async fn call(
        &self,
        cluster: &Cluster,
        by: &Person,
        vault: usize,
        call: &Call<'_>,
    ) -> Result<Option<Wrap>, Status> {
        let answer = tokio::time::timeout(PATIENCE, self.send(cluster, by, vault, call)).await;
        let answer = answer.unwrap_or_else(|_| Err(Status::deadline_exceeded("no answer")));
        let name = match call {
            Call::Upload => "upload",
            Call::Pending(_) => "pending share",
            Call::Protect(..) => "protection",
            Call::PutShare(_) => "share",
            Call::Release(_) => "release",
        };
        let result = answer.as_ref().map_or_else(Status::code, |_| tonic::Code::Ok);
        cluster
            .timeline
            .note(format_args!("{}: {name} at vault {vault}: {result:?}", self.label()));
        answer
    }

    async fn send(
        &self,
        cluster: &Cluster,
        by: &Person,
        vault: usize,
        call: &Call<'_>,
    ) -> Result<Option<Wrap>, Status> {
        let mut client = VaultClient::new(cluster.connections[vault].clone());
        let record_id = self.ids.id.clone();
        let chart = |step, written_for| {
            let recipient_kid = String::new();
            let step = Some(step);
            signed!(cluster, by, vault, "Chart", ChartHeader { recipient_kid, step, written_for })
        };
        match call {
            Call::Upload => {
                let size = self.sealed.len() as u64;
                let cid = self.cid.clone();
                let header = signed!(
                    cluster,
                    by,
                    vault,
                    "Put",
                    PutHeader { cid, size, record_id, version: 1 }
                );
                let chunk = put_request::Part::Chunk(self.sealed.clone().into());
                let parts = [put_request::Part::Header(header), chunk];
                let parts = parts.map(|part| PutRequest { part: Some(part) });
                client.put(tokio_stream::iter(parts)).await.map(nothing)
            }
            Call::Pending(keys) => {
                client.chart(chart(Step::Pending(keys.clone()), Vec::new())).await.map(nothing)
            }
            Call::Protect(write, reader) => {
                let request = chart(Step::Protect(write.clone()), vec![(*reader).to_owned()]);
                client.chart(request).await.map(nothing)
            }
            Call::PutShare(share) => {
                let wraps = vec![share.clone()];
                let referral_id = String::new();
                let request = signed!(
                    cluster,
                    by,
                    vault,
                    "PutWraps",
                    PutWrapsHeader { record_id, wraps, referral_id }
                );
                client.put_wraps(request).await.map(nothing)
            }
            Call::Release(tx_id) => {
                let recipient_kid = by.kid.clone();
                let transaction_id = (*tx_id).to_owned();
                let request = signed!(
                    cluster,
                    by,
                    vault,
                    "ReleaseWrap",
                    ReleaseWrapHeader { record_id, recipient_kid, transaction_id }
                );
                Ok(client.release_wrap(request).await?.into_inner().wrap)
            }
        }
    }
}

fn nothing<T>(_: Response<T>) -> Option<Wrap> {
    None
}
