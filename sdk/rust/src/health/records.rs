//! Records: seal and store, open and verify.

use carecord_health::consent::Recipient;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_proto::carecord::vault::Wrap;

use super::accessing::Wanted;
use super::contents::{OTHER_CONTENT, Source, commitment};
use super::identity::verified_key;
use super::storing::Draft;
use super::{Person, Upload};
use crate::Error;
use crate::health::calls;
use crate::seal::{self, Binding, DataKey};
use crate::wrap::{self, SUITE};

/// A record's plaintext.
pub type Content = Vec<u8>;

/// An opened record, and the transaction that tells of it.
#[derive(Clone, Debug)]
pub struct Opened {
    /// What the record holds.
    pub content: Content,
    /// The record as the ledger describes it.
    pub record: Record,
    /// The committed `records:Open`.
    pub tx_id: String,
}

/// A permitted access: the evidence and the data key that it released.
pub(super) struct Access {
    pub(super) record: Record,
    pub(super) key: DataKey,
    pub(super) tx_id: String,
}

impl Person {
    /// Stores a record of `patient`: sealed here, its data key wrapped to everyone who may read it now.
    ///
    /// A reader whose registered key fails verification is left out, and can be given the key later; the patient's
    /// key must be good. After an error with an [effect](Error::effect), the same call in this process finishes that record;
    /// [`Person::store_record`] does so across processes.
    pub async fn add_record(&self, patient: &Id, content: &[u8]) -> Result<Record, Error> {
        self.add_tagged_record(patient, content, &[]).await
    }

    /// See [`Person::add_record`]; grants may refer to the tags. A contribution to a study has [`carecord_health::research::tag`] as one.
    pub async fn add_tagged_record(
        &self,
        patient: &Id,
        content: &[u8],
        tags: &[Id],
    ) -> Result<Record, Error> {
        self.add_remembered(patient, content, tags).await
    }

    /// The same under an id of the caller's choice, which is taken if a record has it.
    pub(super) async fn add_named_record(
        &self,
        id: &Id,
        patient: &Id,
        content: &[u8],
        tags: &[Id],
    ) -> Result<Record, Error> {
        let draft = Draft { upload: &Upload::with_id(id.clone())?, patient, tags, card: None };
        self.add_from(draft, &mut Source::Bytes(content)).await
    }

    /// Asks the ledger for access and, if it permits, fetches, decrypts and verifies the record.
    ///
    /// A refusal is [`Error::Denied`]: the attempt is on the ledger, as a permitted one would be.
    pub async fn open_record(&self, record: &Id, purpose: Purpose) -> Result<Opened, Error> {
        let mut opened = self.open_stored(record, purpose).await?;
        super::reading::take(&mut opened.content);
        Ok(opened)
    }

    /// Like [`Person::open_record`], but a file stays within its reading.
    pub(super) async fn open_stored(&self, record: &Id, purpose: Purpose) -> Result<Opened, Error> {
        let fetch = |record: Record, tx_id: String| async move {
            let me = &*self.where_permitted(&record).await?;
            match futures::try_join!(me.released(&record, &tx_id), me.sealed(&record)) {
                Ok((key, sealed)) => opened(Access { record, key, tx_id }, &sealed),
                Err(error) => Err(me.or_lost(&record, error).await),
            }
        };
        self.with_permit(Wanted::to_read(record, purpose), fetch).await
    }

    /// The data key of a record, released as for opening it: for a person's other device, or for a search for keys
    /// where none may be.
    pub async fn data_key(&self, record: &Id, purpose: Purpose) -> Result<DataKey, Error> {
        Ok(self.access(record, purpose).await?.key)
    }

    /// The caller's own records, as patient. Keys that their readers lack are delivered, see [`Person::deliver_keys`].
    pub async fn my_records(&self) -> Result<Vec<Record>, Error> {
        let records = self.own_chart().await?;
        self.deliver_aside(&records, Purpose::PatientRequest).await;
        Ok(records)
    }

    /// The records that the caller may open for `purpose`. Missing keys of those that the caller wrote are delivered.
    pub async fn records_for_me(&self, purpose: Purpose) -> Result<Vec<Record>, Error> {
        let records = self.readable(purpose).await?;
        self.deliver_aside(&records, purpose).await;
        Ok(records)
    }

    /// [`Person::my_records`] without the delivery of keys.
    pub async fn own_chart(&self) -> Result<Vec<Record>, Error> {
        self.all_pages(calls::records::list_mine).await
    }

    /// [`Person::records_for_me`] without the delivery of keys.
    pub async fn readable(&self, purpose: Purpose) -> Result<Vec<Record>, Error> {
        self.all_pages(|after, limit| calls::records::list_for_me(&purpose, after, limit)).await
    }

    /// The patients who have records that this list omits, because they wait for screening.
    pub async fn withholding_patients(&self, purpose: Purpose) -> Result<Vec<Id>, Error> {
        let page = |after: &str, limit| calls::records::list_withholding(&purpose, after, limit);
        match self.all_pages(page).await {
            Err(error) if error.is_of_older_peer() => Ok(Vec::new()),
            patients => patients,
        }
    }

    /// Submits `records:Open` and, if it permits, gets the data key released for it.
    pub(super) async fn access(&self, record: &Id, purpose: Purpose) -> Result<Access, Error> {
        let fetch = |record: Record, tx_id: String| async move {
            let key = self.where_permitted(&record).await?.released(&record, &tx_id).await?;
            Ok(Access { record, key, tx_id })
        };
        self.with_permit(Wanted::to_read(record, purpose), fetch).await
    }

    /// One wrap for each reader whose key its owner has signed, see [`wraps_for`].
    pub(super) fn wraps(
        &self,
        (record, key): (&Record, &DataKey),
        recipients: Vec<Recipient>,
    ) -> Result<Vec<Wrap>, Error> {
        let wrap_one = |recipient: &Recipient| {
            let public = verified_key(self.network().name(), &recipient.subject, &recipient.key)?;
            let kid = recipient.key.registration.kid.as_str();
            let data_key = record.data_key.as_str();
            let wrapped = wrap::wrap(key, data_key, binding(record), kid, &public)?;
            Ok(Wrap { recipient_id: recipient.subject.to_string(), ..wrapped })
        };
        wraps_for(&record.owner, &recipients, wrap_one)
    }
}

/// A wrap for each recipient, without those whose key is unusable: one reader's bad key must not keep a patient from
/// having records. The patient's own key must be good, since a record that its owner cannot open is lost to them.
fn wraps_for(
    patient: &Id,
    recipients: &[Recipient],
    wrap_one: impl Fn(&Recipient) -> Result<Wrap, Error>,
) -> Result<Vec<Wrap>, Error> {
    let mut wraps = Vec::with_capacity(recipients.len());
    for recipient in recipients {
        match wrap_one(recipient) {
            Ok(wrap) => wraps.push(wrap),
            Err(error) if recipient.subject == *patient => return Err(error),
            Err(_) => {}
        }
    }
    Ok(wraps)
}

/// Decrypts a content and holds it against the ledger.
pub(super) fn opened(
    Access { record, key, tx_id }: Access,
    sealed: &[u8],
) -> Result<Opened, Error> {
    let content = seal::open(&key, binding(&record), sealed)?;
    if commitment(&key, &content) != record.commitment {
        return Err(OTHER_CONTENT);
    }
    Ok(Opened { content, record, tx_id })
}

pub(super) fn binding(record: &Record) -> Binding<'_> {
    Binding { record_id: record.id.as_str(), version: record.version }
}

const _: () = assert!(SUITE == carecord_health::keys::SUITE_X25519_AES256GCM);

#[cfg(test)]
mod tests {
    use aws_lc_rs::signature::{Ed25519KeyPair, KeyPair};
    use carecord_health::ids::KeyHash;
    use carecord_health::keys::{self, EncryptionKey, KeyRegistration};
    use carecord_proto::hash::sha256;
    use data_encoding::BASE64;

    use super::*;
    use crate::health::random_id;

    /// What precedes an Ed25519 key in its SubjectPublicKeyInfo.
    const SPKI_ED25519: [u8; 12] = [0x30, 0x2a, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 3, 0x21, 0];

    /// Somebody who signed this encryption key properly.
    fn recipient(key: &[u8; 32]) -> Recipient {
        let pair = Ed25519KeyPair::generate().unwrap();
        let spki = [&SPKI_ED25519, pair.public_key().as_ref()].concat();
        let (subject, kid) = (random_id().unwrap(), keys::kid(SUITE, key));
        let statement = keys::statement("care", &subject, &kid, SUITE, key, 1, None);
        let signature = BASE64.encode(pair.sign(&statement).as_ref());
        let key = BASE64.encode(key);
        let key = EncryptionKey {
            registration: KeyRegistration {
                kid,
                suite: SUITE,
                key,
                seq: 1,
                previous: None,
                signature,
            },
            signer: KeyHash::new(hex::encode(sha256(&[&spki]))).unwrap(),
            signer_key: BASE64.encode(&spki),
            registered: 0,
            revoked: None,
            recovered_from: None,
        };
        Recipient { subject, key }
    }

    fn checked(recipient: &Recipient) -> Result<Wrap, Error> {
        verified_key("care", &recipient.subject, &recipient.key)?;
        let recipient_kid = recipient.key.registration.kid.to_string();
        Ok(Wrap { recipient_kid, ..Wrap::default() })
    }

    #[test]
    fn a_reader_with_an_unusable_key_is_left_out_and_the_others_are_not() {
        let people = [recipient(&[9; 32]), recipient(&[0; 32]), recipient(&[8; 32])];
        let wraps = wraps_for(&people[0].subject, &people, checked).unwrap();
        let kids: Vec<&str> = wraps.iter().map(|w| w.recipient_kid.as_str()).collect();
        let good = [&people[0], &people[2]].map(|p| p.key.registration.kid.as_str());
        assert_eq!(kids, good);
    }

    #[test]
    fn a_patient_with_an_unusable_key_gets_no_record() {
        let people = [recipient(&[9; 32]), recipient(&[0; 32])];
        let refused = wraps_for(&people[1].subject, &people, checked);
        assert!(matches!(refused, Err(Error::Untrusted(_))), "{refused:?}");
    }
}
