//! The encrypted record of a claim that is sent with `claims:File`.

use aws_lc_rs::hmac;
use carecord_health::claims::api::MemberKey;
use carecord_health::claims::record_tag;
use carecord_health::error::TAKEN;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use serde::{Deserialize, Serialize};

use super::bill::TRIES_MAX;
use super::sealed::Sealed;
use super::{Asked, Insurance, Lines};
use crate::Error;
use crate::fhir::claim::{AsSent, Invoice, ServiceLine};
use crate::health::{Person, json};

const DOMAIN: &str = "carecord-claim-record-v1";

/// What a claim's record says besides its blinded lines. Records of earlier versions have none of it.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RecordDetails {
    /// The key to the member's account, with which readers of the record get the decision.
    pub key: Option<MemberKey>,
    /// The provider's claim number.
    pub number: Option<String>,
    /// The currency in which the claim is billed.
    pub currency: Option<String>,
    /// The decimal places of that currency.
    pub decimals: Option<u8>,
    /// The FHIR claim type, such as `professional`.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub claim_type: Option<String>,
    /// The services with their codes.
    pub services: Vec<ServiceLine>,
}

/// A record that is ready to be stored. The same author and content always give the same ids.
pub struct ClaimRecord {
    /// The blinded lines, for the contract.
    pub lines: Lines,
    /// The record's id in the first attempt, the second, and so on.
    pub ids: Vec<Id>,
    text: String,
    tag: Id,
}

#[derive(Serialize)]
struct Content<'a> {
    #[serde(flatten)]
    sealed: Sealed,
    #[serde(flatten)]
    details: &'a RecordDetails,
}

impl RecordDetails {
    /// Reads a decrypted record. For an older one, the services are rebuilt from its lines.
    pub fn read(content: &[u8]) -> Result<Self, Error> {
        let malformed = |_| Error::Answer("a sealed claim");
        let mut details: Self = serde_json::from_slice(content).map_err(malformed)?;
        if details.services.is_empty() {
            let sealed = serde_json::from_slice::<Sealed>(content);
            details.services = sealed.and_then(Sealed::services).map_err(malformed)?;
        }
        Ok(details)
    }
}

impl ClaimRecord {
    /// Adds the claim's own text.
    #[must_use]
    pub fn with_text(mut self, as_sent: &AsSent) -> Self {
        assert_eq!(self.text.pop(), Some('}'), "a record is a JSON object");
        self.text.push_str(&format!(r#","asSent":{}}}"#, json(as_sent)));
        self
    }
}

impl Person {
    /// Prepares a claim's record; nothing is sent. `version` distinguishes filings that have the same details.
    pub fn claim_record(
        &self,
        insurance: &Insurance,
        (invoice, details): (&Invoice, &RecordDetails),
        authorised: &[Asked],
        version: &impl Serialize,
    ) -> Result<ClaimRecord, Error> {
        let own = hmac::Key::new(hmac::HMAC_SHA256, self.encryption.own_secret()?.as_slice());
        let seed = hmac::sign(&own, json(&(DOMAIN, details, version)).as_bytes());
        let seed = hmac::Key::new(hmac::HMAC_SHA256, seed.as_ref());
        let id = |number: u32| {
            let hash = hmac::sign(&seed, &number.to_be_bytes());
            Id::new(hex::encode(&hash.as_ref()[..16])).expect("16 bytes are 32 hex digits")
        };
        let lines = Lines::new(invoice.lines(&insurance.tag_key, id(0)))?;
        let text = json(&Content { sealed: Sealed::new(invoice, &lines, authorised)?, details });
        let tag = record_tag(&insurance.plan.insurer);
        Ok(ClaimRecord { lines, ids: (1..=TRIES_MAX).map(id).collect(), text, tag })
    }

    /// Stores the record in the patient's chart, under the first of its ids that is free.
    pub async fn store_claim_record(
        &self,
        patient: &Id,
        record: &ClaimRecord,
    ) -> Result<Record, Error> {
        self.add_under_free_id(&record.ids, patient, &record.text, record.tag.clone()).await
    }

    pub(super) async fn add_under_free_id(
        &self,
        ids: &[Id],
        patient: &Id,
        text: &str,
        tag: Id,
    ) -> Result<Record, Error> {
        let tags = [tag];
        for id in ids {
            match self.add_named_record(id, patient, text.as_bytes(), &tags).await {
                // An interrupted attempt left it, possibly without keys.
                Err(error) if error.is_refused(TAKEN.id) => {}
                stored => return stored,
            }
        }
        Err(Error::Untrusted("too many attempts to submit this claim were interrupted"))
    }
}
