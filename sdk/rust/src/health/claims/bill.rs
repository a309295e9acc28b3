//! A claim that is handed in once, however often its hospital has to try.
//!
//! Its ids follow from its content and a key of the practitioner's own, so another try finds what an earlier one came to. The
//! contract looks at it before its record is stored: what is refused leaves nothing in the patient's chart.

use aws_lc_rs::hmac;
use carecord_health::claims::opening::Kind;
use carecord_health::claims::{Claim, Enrolment, NewClaim, record_tag};
use carecord_health::error as refusal;
use carecord_health::ids::Id;
use carecord_health::model::Record;

use super::{Asked, Fields, Insurance, Lines, Membership, sealed};
use crate::fhir::claim::Invoice;
use crate::health::calls;
use crate::health::{Person, json};
use crate::{Error, operation};

const DOMAIN: &[u8] = b"carecord-bill-v1";
/// Most records that tries which broke off can have left of one claim.
pub(super) const TRIES_MAX: u32 = 100;

/// A claim on its way to the insurer; the same each time for the same practitioner, member, resource and authorisations.
#[derive(Clone, Debug)]
pub struct Bill {
    member: Membership,
    lines: Lines,
    text: String,
    new: NewClaim,
    records: Vec<Id>,
}

impl Person {
    /// Writes a claim down; nothing is sent.
    pub fn bill(
        &self,
        insurance: &Insurance,
        member: &Membership,
        claim: &Invoice,
        authorised: &[Asked],
    ) -> Result<Bill, Error> {
        let key = hmac::Key::new(hmac::HMAC_SHA256, &self.encryption.to_bytes());
        let id = |what: &str, of: &[u8]| {
            let mut context = hmac::Context::with_key(&key);
            [DOMAIN, what.as_bytes(), &[0], of].iter().for_each(|part| context.update(part));
            Id::new(hex::encode(&context.sign().as_ref()[..16]))
                .expect("16 bytes are 32 hex digits")
        };
        let enrolment = member.enrolment.id.clone();
        let unsalted = Lines::new(claim.lines(&insurance.tag_key, enrolment.clone()))?;
        let lines = Lines::new(claim.lines(&insurance.tag_key, id("lines", &unsalted.bytes)))?;
        let authorisations: Vec<Id> =
            authorised.iter().map(|asked| asked.authorisation.id.clone()).collect();
        let content =
            [lines.bytes.as_slice(), json(&authorisations).as_bytes(), claim.id.as_bytes()]
                .concat();
        let claim_id = id("claim", &content);
        let record = |number: u32| id(&format!("record {number}"), claim_id.as_str().as_bytes());
        let records: Vec<Id> = (0..TRIES_MAX).map(record).collect();
        Ok(Bill {
            member: member.clone(),
            text: sealed::text(claim, &lines, authorised)?,
            new: NewClaim {
                id: claim_id,
                enrolment,
                record: records[0].clone(),
                lines: lines.commitment(),
                encounter: None,
                authorisations: Some(authorisations),
            },
            lines,
            records,
        })
    }

    /// The claim, if an earlier try has handed it in.
    pub async fn handed_in(&self, bill: &Bill) -> Result<Option<Claim>, Error> {
        match self.claim(&bill.new.id).await {
            Err(error) if error.is_refused(refusal::ABSENT.id) => Ok(None),
            claim => claim.map(Some),
        }
    }

    /// Asks the contract whether it would take the claim; the own organisation's peer alone sees it.
    pub async fn check_bill(&self, bill: &Bill) -> Result<(), Error> {
        let mut proposal = calls::claims::check_claim(&bill.new).proposal(&self.contract);
        for (name, bytes) in bill.fields()? {
            proposal = proposal.transient(name, bytes);
        }
        proposal.organisations([self.own_msp()?.as_str()]).build()?.evaluate().await.map(drop)
    }

    /// Seals the claim as a record of the patient.
    pub async fn seal_bill(&self, bill: &Bill) -> Result<Record, Error> {
        let Enrolment { member: patient, insurer, .. } = &bill.member.enrolment;
        self.add_under_free_id(&bill.records, patient, &bill.text, record_tag(insurer)).await
    }

    /// Hands the claim in with its record. While the insurer's peer is away, witnesses take its place as far as the chaincode's policy lets them.
    pub async fn hand_in(&self, bill: &Bill, record: &Record) -> Result<Claim, Error> {
        let new = NewClaim { record: record.id.clone(), ..bill.new.clone() };
        let sides = [&bill.member.enrolment.insurer, &self.own_msp()?];
        self.between(calls::claims::submit(&new), bill.fields()?, sides).await
    }

    /// Takes out of the chart what tries have left that did not become the claim.
    pub async fn clear_up(&self, bill: &Bill, claim: Option<&Claim>) -> Result<(), Error> {
        operation(async {
            let kept = claim.map(|claim| &claim.record);
            if kept == bill.records.first() {
                return Ok(());
            }
            for record in bill.records.iter().filter(|record| Some(*record) != kept) {
                match self.retract(record).await {
                    Err(error) if error.is_refused(refusal::ABSENT.id) => break,
                    Err(error) if !error.is_refused(refusal::STATE.id) => return Err(error),
                    _ => {}
                }
            }
            Ok(())
        })
        .await
    }
}

// === impl Bill ===

impl Bill {
    /// What `Submit` needs to see and the ledger does not.
    fn fields(&self) -> Result<Fields, Error> {
        let member = sealed(Kind::Member, &self.member.secret)?.0;
        Ok(vec![("claim", self.lines.bytes.clone()), ("member", member)])
    }
}
