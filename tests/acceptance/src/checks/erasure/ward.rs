//! A patient with records, their readers, and who keeps records by law and by order.

use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord_health::claims::record_tag;
use carecord_health::events::RecordAccess;
use carecord_health::governance::{Jurisdiction, NewRetentionPolicy, RecordKind, Seat};
use carecord_health::ids::{Commitment, Id, MspId};
use carecord_health::model::Record;
use carecord_health::records::NewRetention;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{
    Erased, Person, hold, random_id, set_retention, set_retention_policy, set_seat,
};
use carecord_sdk::vault::{PeerAt, Vault};
use carecord_sdk::{Contract, Error};

use crate::registered::registered;
use crate::trial::{CHANNEL, Trial};

/// Bytes of a record's content.
const CONTENT_BYTES: usize = 200_000;
/// Bytes of a ciphertext that are looked for at each place.
const PIECE_BYTES: usize = 32;
const DAY_S: i64 = 86_400;
const HOME: &str = "HospitalAMSP";
const INSURER: &str = "InsurerMSP";

/// A record, and what nodes have of it, as somebody with every right fetched it.
pub(super) struct Stored {
    pub(super) id: Id,
    /// Content ids of all versions.
    pub(super) cids: Vec<String>,
    /// Pieces of ciphertexts, and wrapped data keys of all readers.
    pub(super) traces: Vec<Vec<u8>>,
    /// The data keys, which no node may ever have.
    pub(super) keys: Vec<Vec<u8>>,
}

/// The people of the check.
pub(super) struct Ward<'a> {
    trial: &'a Trial,
    patient: Person,
    /// The channel that has the patient's care.
    channel: String,
    /// The patient, a doctor of another hospital, and the insurer's clerk.
    readers: [(&'a str, Purpose); 3],
    author: Person,
    registrars: [Contract; 2],
}

// === impl Stored ===

impl Stored {
    /// How many pieces and wraps there are.
    pub(super) fn pieces(&self) -> usize {
        self.traces.len()
    }
}

// === impl Ward ===

impl<'a> Ward<'a> {
    /// Everybody registered; the patient lets the readers read.
    pub(super) async fn settled(trial: &'a Trial, patient: &'a str) -> Outcome<Self> {
        let [author] = registered(trial.session(), ["doctor-a"]).await?;
        let readers = [
            (patient, Purpose::PatientRequest),
            ("doctor-b", Purpose::Treatment),
            ("insurer-clerk", Purpose::Payment),
        ];
        let people = registered(trial.session(), readers.map(|(name, _)| name)).await?;
        let patient = people[0].clone();
        let channel = trial.done(|| patient.at_own_home()).await?.channel_name().to_owned();
        for (reader, (_, purpose)) in people.iter().zip(readers).skip(1) {
            let until = now_unix_s() + DAY_S;
            trial.done(|| patient.grant(reader.id(), purpose, until, None)).await?;
        }
        let registrars = [trial.admin("registrar-a")?, trial.admin("registrar-b")?];
        Ok(Self { trial, patient, channel, readers, author, registrars })
    }

    /// A record of random bytes with so many versions, each opened by every reader.
    pub(super) async fn record(&self, versions: u64) -> Outcome<Stored> {
        let first = content()?;
        let patient = self.patient.id();
        // The insurer's clerk reads what is claimed.
        let tags = [record_tag(&MspId::new(INSURER).expect("an MSP id"))];
        let add = || self.author.add_tagged_record(patient, &first, &tags);
        let mut record = self.trial.done(add).await?;
        let (id, cids) = (record.id.clone(), vec![record.cid.to_string()]);
        let mut stored = Stored { id, cids, traces: vec![], keys: vec![] };
        self.note(&record, &mut stored).await?;
        for _ in 1..versions {
            let next = content()?;
            record = self.trial.done(|| self.author.add_version(&record, &next)).await?;
            stored.cids.push(record.cid.to_string());
            self.note(&record, &mut stored).await?;
        }
        Ok(stored)
    }

    /// Notes what nodes have of the current version.
    async fn note(&self, record: &Record, stored: &mut Stored) -> Outcome<()> {
        let purpose = Purpose::PatientRequest;
        let key = self.trial.done(|| self.patient.data_key(&record.id, purpose)).await?;
        stored.keys.push(key.as_bytes().to_vec());
        let sealed = self.vault(self.readers[0].0)?.get(record.cid.as_str()).await;
        let sealed = sealed.map_err(|error| from_sdk(&error))?;
        for at in [16, sealed.len() / 2, sealed.len() - PIECE_BYTES] {
            stored.traces.push(sealed[at..at + PIECE_BYTES].to_vec());
        }
        for (name, purpose) in self.readers {
            let user = self.trial.session().file().user(name)?;
            let reader = self.trial.session().person(user, CHANNEL)?;
            let tx_id = self.trial.done(|| opening(&reader, &record.id, purpose)).await?;
            let (vault, kid) = (self.vault(name)?, reader.kid());
            let wrap = vault.release_wrap(record.id.as_str(), kid.as_str(), &tx_id).await;
            let wrap = wrap.map_err(|error| from_sdk(&error))?;
            stored.traces.push(wrap.ciphertext.to_vec());
        }
        Ok(())
    }

    /// The vault of the patient's home, as one of the network's users reaches it.
    fn vault(&self, name: &str) -> Outcome<Vault> {
        let session = self.trial.session();
        let (user, node) = (session.file().user(name)?, session.file().peer_of("HospitalA")?);
        let peer = PeerAt { channel: session.connect(node, user)?, address: node.address.clone() };
        Ok(Vault::new(&peer, HOME, &self.channel, session.signer(user)?))
    }

    /// The hospital keeps pictures for ten years, and says that this is one.
    pub(super) async fn keep_by_law(&self, record: &Id) -> Outcome<()> {
        let jurisdiction = || Jurisdiction::new("DE").expect("a country");
        let org = MspId::new(HOME).expect("an MSP id");
        let seat = Seat { id: id()?, org, jurisdiction: jurisdiction() };
        let policy = NewRetentionPolicy {
            id: id()?,
            jurisdiction: jurisdiction(),
            kind: RecordKind::Imaging,
            years: 10,
            minors_until_age: 0,
        };
        for registrar in &self.registrars {
            self.trial.done(|| set_seat(registrar, &seat)).await?;
            self.trial.done(|| set_retention_policy(registrar, &policy)).await?;
        }
        let new = NewRetention { record: record.clone(), kind: RecordKind::Imaging, until: None };
        self.trial.done(|| set_retention(&self.registrars[0], &new)).await.map(drop)
    }

    /// Two hospitals enter the same order.
    pub(super) async fn keep_by_order(&self, record: &Id) -> Outcome<()> {
        let order = Commitment::new("5a".repeat(32)).expect("64 hex digits");
        for registrar in &self.registrars {
            self.trial.done(|| hold(registrar, record, &order)).await?;
        }
        Ok(())
    }

    /// Whether the patient cannot erase a record, for this reason.
    pub(super) async fn is_refused(&self, record: &Id, code: &str) -> Outcome<bool> {
        match retry(|| self.patient.erase(record)).await {
            Ok(_) => Ok(false),
            Err(error) if error.to_string().contains(code) => Ok(true),
            Err(error) => Err(from_sdk(&error)),
        }
    }

    /// Erases a record.
    pub(super) async fn erase(&self, record: &Id) -> Outcome<Erased> {
        retry(|| self.patient.erase(record)).await.map_err(|error| from_sdk(&error))
    }

    /// Whether every reader is denied the record.
    pub(super) async fn nobody_opens(&self, record: &Id) -> Outcome<bool> {
        for (name, purpose) in self.readers {
            let user = self.trial.session().file().user(name)?;
            let reader = self.trial.session().person(user, CHANNEL)?;
            match retry(|| reader.open_record(record, purpose)).await {
                Err(Error::Denied { .. }) => {}
                Err(error) => return Err(from_sdk(&error)),
                Ok(_) => return Ok(false),
            }
        }
        Ok(true)
    }

    /// Whether the patient opens a record.
    pub(super) async fn opens(&self, stored: &Stored) -> Outcome<bool> {
        let opened = retry(|| self.patient.open_record(&stored.id, Purpose::PatientRequest)).await;
        let opened = opened.map_err(|error| from_sdk(&error))?;
        Ok(opened.content.len() == CONTENT_BYTES)
    }
}

/// Asks the ledger for access; answers the transaction, which a vault releases a wrap against.
async fn opening(reader: &Person, record: &Id, purpose: Purpose) -> Result<String, Error> {
    let args = [record.to_string(), purpose.as_str().to_owned()];
    let reader = reader.for_object("record", record.as_str()).await?;
    let proposal = reader.contract().proposal("records:Open").arguments(args).build()?;
    let transaction = proposal.endorse().await?;
    let evidence: Result<RecordAccess, _> = serde_json::from_slice(transaction.result());
    evidence.map_err(|_| Error::Answer("evidence of an access"))?;
    let commit = transaction.submit().await?;
    commit.wait_valid().await?;
    Ok(commit.tx_id().to_owned())
}

fn content() -> Outcome<Vec<u8>> {
    let mut bytes = vec![0; CONTENT_BYTES];
    getrandom::fill(&mut bytes).map_err(|error| Failure::new(Code::Short, error))?;
    Ok(bytes)
}

fn id() -> Outcome<Id> {
    random_id().map_err(|error| from_sdk(&error))
}
