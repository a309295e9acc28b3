//! A claim on its way from hospital to insurer: codes and lines in one sealed record.

use carecord_health::claims::opening::AuthorisedService;
use carecord_health::claims::outcome::ClaimLines;
use carecord_health::claims::terms::tag;
use carecord_health::claims::{Claim, record_tag};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use serde::{Deserialize, Serialize};

use super::{Asked, Insurance, Lines, RecordDetails};
use crate::Error;
use crate::fhir::claim::{AsSent, Claim as FhirClaim, Invoice, ServiceLine};
use crate::health::{Person, json, random_id};

/// A claim as its insurer reads it.
#[derive(Clone, Debug)]
pub struct OpenedBill {
    /// What the ledger has the commitment of.
    pub lines: Lines,
    /// The code of each line, as `system|code`.
    pub codes: Vec<String>,
    /// The authorised services to which the hospital refers.
    pub services: Vec<AuthorisedService>,
}

/// All that a claim's record has.
#[derive(Clone)]
#[non_exhaustive]
pub struct WholeClaim {
    /// The codes and charges, which are checked against the ledger.
    pub bill: OpenedBill,
    /// The services with their dates, modifiers and diagnoses.
    pub details: RecordDetails,
    /// Absent in a record of 0.4.0 or earlier.
    pub as_sent: Option<AsSent>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OwnText {
    as_sent: Option<AsSent>,
}

/// What is sealed: the codes in the clear, and the lines as the ledger has the commitment of them.
#[derive(Serialize, Deserialize)]
pub(super) struct Sealed {
    /// Code, diagnoses and charge of each line.
    items: Vec<(String, Vec<String>, u64)>,
    lines: String,
    /// The authorised services to which the claim refers: with them the insurer needs no other file to decide.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    authorised: Vec<AuthorisedService>,
}

/// The text that is sealed for a claim whose lines are written down already.
pub(super) fn text(claim: &Invoice, lines: &Lines, authorised: &[Asked]) -> Result<String, Error> {
    Ok(json(&Sealed::new(claim, lines, authorised)?))
}

impl Sealed {
    pub(super) fn new(claim: &Invoice, lines: &Lines, authorised: &[Asked]) -> Result<Self, Error> {
        let lines = String::from_utf8(lines.bytes.clone()).map_err(|_| Error::Answer("lines"))?;
        let authorised = authorised.iter().map(|asked| asked.service.clone()).collect();
        let items = claim
            .clear_lines()
            .map(|(code, of, charge, _)| (code.into(), of.into(), charge))
            .collect();
        Ok(Self { items, lines, authorised })
    }

    /// The services, each with the dates of the whole claim. A line without units is another code of the one before.
    pub(super) fn services(self) -> serde_json::Result<Vec<ServiceLine>> {
        let ClaimLines { from, until, lines, .. } = serde_json::from_str(&self.lines)?;
        let mut services = Vec::<ServiceLine>::new();
        for ((code, diagnoses, charge), line) in self.items.into_iter().zip(lines) {
            let sequence = services.last().map_or(1, |last| last.sequence + 1);
            match services.last_mut() {
                Some(last) if line.units == 0 => last.codes.push(code),
                _ => services.push(ServiceLine {
                    sequence,
                    codes: vec![code],
                    modifiers: Vec::new(),
                    diagnoses,
                    from,
                    until,
                    units: line.units,
                    charge,
                }),
            }
        }
        Ok(services)
    }
}

impl Person {
    /// Seals a claim as a record of the patient, whose consent lets the insurer read it, and writes its lines down.
    pub async fn seal_claim(
        &self,
        insurance: &Insurance,
        patient: &Id,
        claim: &FhirClaim,
    ) -> Result<(Record, Lines), Error> {
        let claim = &Invoice::from(claim);
        let lines = Lines::new(claim.lines(&insurance.tag_key, random_id()?))?;
        let (sealed, tags) = (text(claim, &lines, &[])?, [record_tag(&insurance.plan.insurer)]);
        let record = self.add_tagged_record(patient, sealed.as_bytes(), &tags).await?;
        Ok((record, lines))
    }

    /// Opens a claim for payment, and finds the codes of its record behind the tags that the ledger has the commitment of.
    pub async fn open_claim(&self, insurance: &Insurance, claim: &Claim) -> Result<Lines, Error> {
        Ok(self.open_bill(insurance, claim).await?.0)
    }

    /// The same, with the authorised services to which the hospital refers.
    pub async fn open_bill(
        &self,
        insurance: &Insurance,
        claim: &Claim,
    ) -> Result<(Lines, Vec<AuthorisedService>), Error> {
        self.open_coded(insurance, claim).await.map(|bill| (bill.lines, bill.services))
    }

    /// The same, with the codes.
    pub async fn open_coded(
        &self,
        insurance: &Insurance,
        claim: &Claim,
    ) -> Result<OpenedBill, Error> {
        Ok(self.open_whole(insurance, claim).await?.bill)
    }

    /// The same, with everything else that the hospital sent.
    pub async fn open_whole(
        &self,
        insurance: &Insurance,
        claim: &Claim,
    ) -> Result<WholeClaim, Error> {
        let opened = self.open_record(&claim.record, Purpose::Payment).await?;
        let sealed: Sealed =
            serde_json::from_slice(&opened.content).map_err(|_| Error::Answer("a sealed claim"))?;
        let lines = Lines::read(sealed.lines.into_bytes(), claim)?;
        let tag = |code: &String| tag(&insurance.tag_key, code);
        let same = sealed.items.len() == lines.lines.lines.len()
            && sealed.items.iter().zip(&lines.lines.lines).all(
                |((code, diagnoses, charge), line)| {
                    tag(code) == line.tag
                        && diagnoses.iter().map(tag).eq(line.diagnoses.iter().cloned())
                        && *charge == line.charge
                },
            );
        if same {
            let codes = sealed.items.into_iter().map(|(code, ..)| code).collect();
            let bill = OpenedBill { lines, codes, services: sealed.authorised };
            let OwnText { as_sent } = serde_json::from_slice(&opened.content)
                .map_err(|_| Error::Answer("a sealed claim"))?;
            return Ok(WholeClaim {
                bill,
                details: RecordDetails::read(&opened.content)?,
                as_sent,
            });
        }
        Err(Error::Untrusted("the lines are not those of the sealed claim"))
    }
}
