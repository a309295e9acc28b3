//! Answers the clinicians' browsers, through the portal.
//!
//! The reader trusts the portal with nothing: it verifies the clinician's signature itself, and encrypts the answer for a key that
//! the signature covers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use carecord_client::clock::now_unix_s;
use carecord_client::downtime::{Forwarded, PATH};
use carecord_client::error::{Exit, Failure, Outcome};
use carecord_client::session::from_sdk;
use carecord_client::wallet::Wallet;
use carecord_health::ids::{Commitment, Id, KeyHash};
use carecord_sdk::health::{Person, Upload, calls};
use carecord_sealing::Seed;
use data_encoding::BASE64;
use futures::StreamExt;
use futures::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

use super::copy::{self, Copy};
use super::filing::{NOTES, Note, note_file};
use super::log::Act;
use super::refresh::{STAFF_FILE, Staff, forbids_copy};
use super::{DowntimeReader, within};

/// Most requests that a downtime reader answers at once. Further ones wait.
const DOWNTIME_REQUESTS_MAX: usize = 32;
/// Most notes that a downtime reader keeps until they are filed.
const DOWNTIME_NOTES_MAX: usize = 10_000;
const REQUEST_BYTES: u64 = 64 << 10;
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(30);
/// A ledger that takes no transaction in this time counts as unreachable.
const PROBE_TIMEOUT: Duration = Duration::from_secs(6);
const OWN_PEER_TIMEOUT: Duration = Duration::from_secs(2);
const ACCEPT_PAUSE: Duration = Duration::from_secs(1);
/// HPKE's `info` for answers and notes.
const INFO: &[u8] = b"carecord-downtime-v1";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Request {
    /// An X25519 key, base64.
    reply_to: String,
    #[serde(flatten)]
    question: Question,
}

#[derive(Deserialize)]
#[serde(tag = "ask", rename_all = "camelCase")]
enum Question {
    List,
    Read {
        patient: Id,
        reason: Commitment,
    },
    /// `note` is a [`Written`], encrypted for the reader. `id` makes a repeated request harmless.
    Note {
        patient: Id,
        id: Id,
        note: Sealed,
    },
}

#[derive(Serialize, Deserialize)]
struct Sealed {
    enc: String,
    ciphertext: String,
}

#[derive(Deserialize)]
struct Written {
    author: String,
    title: String,
    text: String,
}

/// Why a clinician gets nothing. The browser has a sentence for each.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum Refusal {
    NotDesignated,
    /// Also if the patient has denied this clinician, so that the two cannot be told apart.
    NoCopy,
    NoOutage,
    NoteNotKept,
    Failed(String),
}

impl From<Failure> for Refusal {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure.code().to_owned())
    }
}

impl DowntimeReader {
    /// Never returns.
    pub(super) async fn serve(&self) {
        let connections = futures::stream::repeat(()).then(|()| self.listener.accept());
        let each = async |accepted: std::io::Result<(UnixStream, _)>| match accepted {
            Ok((stream, _)) => drop(
                tokio::time::timeout(CONNECTION_TIMEOUT, Box::pin(self.exchange(stream))).await,
            ),
            Err(_) => tokio::time::sleep(ACCEPT_PAUSE).await,
        };
        connections.for_each_concurrent(DOWNTIME_REQUESTS_MAX, each).await;
    }

    /// A request that is not signed gets no answer.
    async fn exchange(&self, mut stream: UnixStream) -> Option<()> {
        let mut bytes = Vec::new();
        (&mut stream).take(REQUEST_BYTES).read_to_end(&mut bytes).await.ok()?;
        let Forwarded { signature, body } = serde_json::from_slice(&bytes).ok()?;
        let signer = signature.signer(&self.user.msp_id, PATH, body.as_bytes())?;
        let request: Request = serde_json::from_str(&body).ok()?;
        let reply_to = decode(&request.reply_to)?;
        let answer = Box::pin(self.answer(&signer, request.question)).await;
        let answer = answer.unwrap_or_else(|refusal| json!({"refusal": refusal})).to_string();
        let sealed =
            carecord_sealing::seal(answer.as_bytes(), &reply_to, (INFO, &[]), &Seed::random())
                .ok()?;
        let sealed = Sealed {
            enc: BASE64.encode(&sealed.enc),
            ciphertext: BASE64.encode(&sealed.ciphertext),
        };
        stream.write_all(&serde_json::to_vec(&sealed).ok()?).await.ok()
    }

    async fn answer(&self, signer: &KeyHash, question: Question) -> Result<Value, Refusal> {
        let mut staff: Staff = self.store.read(STAFF_FILE).unwrap_or_default();
        let clinician = &staff.remove(signer).ok_or(Refusal::NotDesignated)?;
        match question {
            Question::List => Ok(Box::pin(self.list(clinician)).await?),
            Question::Read { patient, reason } => {
                Box::pin(self.read(clinician, &patient, reason)).await
            }
            Question::Note { patient, id, note } => self.keep_note(clinician, patient, id, &note),
        }
    }

    /// The patients whose records cannot be opened now, and the clinician's notes that are not filed.
    async fn list(&self, clinician: &Id) -> Outcome<Value> {
        let connection = self.connect()?;
        let now = now_unix_s();
        let mut labels = self.labels.borrow().clone();
        labels.retain(|_, label| label.is_open_to(clinician, now));
        // An outage can be that of one home channel.
        let samples = BTreeMap::from_iter(
            labels.iter().map(|(patient, label)| (label.home.clone(), patient.clone())),
        );
        let probes = samples.iter().map(async |(home, patient)| {
            self.is_unreachable(&connection.me, patient).await.then_some(home)
        });
        let unreachable = BTreeSet::from_iter(join_all(probes).await.into_iter().flatten());
        labels.retain(|patient, label| {
            unreachable.contains(&label.home) && self.labels.borrow().contains_key(patient)
        });
        if !labels.is_empty() {
            self.log.borrow_mut().append(&self.store, clinician, Act::List)?;
        }
        Ok(json!({"patients": labels, "notes": self.notes(|note| note.clinician == *clinician)?}))
    }

    async fn read(
        &self,
        clinician: &Id,
        patient: &Id,
        reason: Commitment,
    ) -> Result<Value, Refusal> {
        self.require_copy(clinician, patient)?;
        let connection = self.connect()?;
        let (is_unreachable, restricted) = tokio::join!(
            self.is_unreachable(&connection.me, patient),
            self.restrict(&connection.me, patient, OWN_PEER_TIMEOUT),
        );
        restricted?;
        self.require_copy(clinician, patient)?;
        if !is_unreachable {
            return Err(Refusal::NoOutage);
        }
        let copy: Copy = self.store.read(&copy::file(patient)).ok_or(Refusal::NoCopy)?;
        // Invariant: nothing of a copy leaves this process before its reading is on the disk.
        let (emergency, is_new) =
            self.log.borrow_mut().append_reading(&self.store, clinician, patient, reason)?;
        let mut records = Vec::new();
        for held in copy.records {
            records.push(json!({"input": held.input, "content": held.content}));
        }
        let confirmed = self.schedule.borrow().confirmed.get(patient).copied().filter(|at| *at > 0);
        let wallet = Wallet::open(&self.user)?;
        Ok(json!({
            "emergency": emergency, "isNew": is_new, "confirmed": confirmed, "records": records,
            "leftOut": copy.left_out, "isSelection": copy.is_selection, "withheld": copy.withheld,
            "notes": self.notes(|note| note.patient == *patient)?,
            "noteKey": wallet.keys().next().map(|key| BASE64.encode(key.public())),
        }))
    }

    /// A note is taken after the outage too: its author may have been typing when the line returned.
    fn keep_note(
        &self,
        clinician: &Id,
        patient: Id,
        record: Id,
        sealed: &Sealed,
    ) -> Result<Value, Refusal> {
        self.require_copy(clinician, &patient)?;
        let Written { author, title, text } = self.unseal(sealed)?.ok_or(Refusal::NoteNotKept)?;
        // Another clinician's id cannot be met by choosing one.
        let record = crate::digest(&[clinician.as_str(), patient.as_str(), record.as_str()]);
        let record = Id::new(&record[..32]).expect("32 hexadecimal digits");
        if self.store.path(&note_file(&record)).exists() {
            return Ok(json!({}));
        }
        let upload = Upload::with_id(record.clone()).map_err(|error| from_sdk(&error))?.to_bytes();
        let note = Note {
            patient: patient.clone(),
            clinician: clinician.clone(),
            author,
            title,
            text,
            at: now_unix_s(),
            upload,
        };
        if note.card().is_none() || self.store.ids(NOTES)?.len() >= DOWNTIME_NOTES_MAX {
            return Err(Refusal::NoteNotKept);
        }
        self.log.borrow_mut().append(
            &self.store,
            clinician,
            Act::Note { patient, record: record.clone() },
        )?;
        self.store.write(&note_file(&record), &note)?;
        Ok(json!({}))
    }

    fn unseal(&self, sealed: &Sealed) -> Outcome<Option<Written>> {
        let Some((enc, ciphertext)) = decode(&sealed.enc).zip(decode(&sealed.ciphertext)) else {
            return Ok(None);
        };
        let wallet = Wallet::open(&self.user)?;
        let plain = wallet
            .keys()
            .find_map(|key| carecord_sealing::open((&enc, &ciphertext), key, (INFO, &[])).ok());
        Ok(plain.and_then(|plain| serde_json::from_slice(&plain).ok()))
    }

    fn notes(&self, is_wanted: impl Fn(&Note) -> bool) -> Outcome<Vec<Value>> {
        let all = self
            .store
            .ids(NOTES)?
            .into_iter()
            .filter_map(|record| self.store.read::<Note>(&note_file(&record)));
        let mut notes = Vec::from_iter(all.filter(is_wanted));
        notes.sort_by_key(|note| note.at);
        let shown = |note: Note| json!({"patient": note.patient, "author": note.author, "title": note.title, "text": note.text, "at": note.at});
        Ok(notes.into_iter().map(shown).collect())
    }

    fn require_copy(&self, clinician: &Id, patient: &Id) -> Result<(), Refusal> {
        let labels = self.labels.borrow();
        let is_open =
            labels.get(patient).is_some_and(|label| label.is_open_to(clinician, now_unix_s()));
        if is_open { Ok(()) } else { Err(Refusal::NoCopy) }
    }

    /// Opening a record needs a transaction on the patient's channel, so this tries one: it renews the copy.
    async fn is_unreachable(&self, me: &Person, patient: &Id) -> bool {
        match within(PROBE_TIMEOUT, || me.call(calls::consent::keep_downtime_copy(patient))).await {
            Ok(_) => false,
            Err(failure) if forbids_copy(&failure) => {
                // If the file stays, it is no longer listed, and the next start deletes it.
                let _ = self.delete(patient);
                false
            }
            Err(failure) if failure.is_refusal() => failure.is_of_outage(),
            // That the reader's own certificate is refused is no outage.
            Err(failure) => failure.kind() != Exit::Denied,
        }
    }
}

fn decode(text: &str) -> Option<Vec<u8>> {
    BASE64.decode(text.as_bytes()).ok()
}
