//! What providers do, what patients do, and what all parties read.

use carecord_health::claims::opening::{AuthorisedService, Kind};
use carecord_health::claims::outcome::EncounterFacts;
use carecord_health::claims::terms::tag;
use carecord_health::claims::{
    Claim, Encounter, NewAppeal, NewAuthorisation, NewClaim, PaymentPlan,
};
use carecord_health::ids::{Commitment, Id};

use super::{Asked, Fields, Insurance, Lines, Membership, sealed};
use crate::Error;
use crate::health::calls;
use crate::health::{Person, random_id};

/// For the provider.
impl Person {
    /// Asks the insurer to authorise a service, `system|code`; the answer goes to the insurer by another way, too.
    pub async fn ask_authorisation(
        &self,
        insurance: &Insurance,
        member: &Membership,
        code: &str,
    ) -> Result<Asked, Error> {
        let service = AuthorisedService { salt: random_id()?, tag: tag(&insurance.tag_key, code) };
        let commitment = sealed(Kind::Authorisation, &service)?.1;
        let enrolment = member.enrolment.id.clone();
        let new = NewAuthorisation { id: random_id()?, enrolment, service: commitment };
        Ok(Asked { authorisation: self.prior_auth(&new).await?, service })
    }

    /// Signs when the caller treated a patient; the facts go to the patient by another way.
    pub async fn sign_encounter(&self, facts: &EncounterFacts) -> Result<Encounter, Error> {
        let commitment = sealed(Kind::Encounter, facts)?.1;
        self.call(calls::claims::sign_encounter(&random_id()?, &facts.patient, &commitment)).await
    }

    /// Hands a claim in; `record` is the sealed one with codes and diagnoses, which the patient lets the insurer read.
    pub async fn submit_claim(
        &self,
        member: &Membership,
        record: &Id,
        lines: &Lines,
        encounter: Option<Id>,
        authorised: &[Asked],
    ) -> Result<Claim, Error> {
        let authorisations = authorised.iter().map(|asked| asked.authorisation.id.clone());
        let new = NewClaim {
            id: random_id()?,
            enrolment: member.enrolment.id.clone(),
            record: record.clone(),
            lines: lines.commitment(),
            encounter,
            authorisations: Some(authorisations.collect()),
        };
        let own = self.own_msp()?;
        let fields = vec![
            ("claim", lines.bytes.clone()),
            ("member", sealed(Kind::Member, &member.secret)?.0),
        ];
        let sides = [&member.enrolment.insurer, &own];
        self.between(calls::claims::submit(&new), fields, sides).await
    }

    /// Asks for another decision; `corrected` is the lines before and after, with the membership.
    pub async fn appeal(
        &self,
        claim: &Claim,
        grounds: Commitment,
        corrected: Option<(&Lines, &Lines, &Membership)>,
    ) -> Result<Claim, Error> {
        let lines = corrected.map(|(_, after, _)| after.commitment());
        let new = NewAppeal { claim: claim.id.clone(), grounds, lines, authorisations: None };
        let mut fields: Fields = Vec::new();
        if let Some((before, after, member)) = corrected {
            fields.push(("before", before.bytes.clone()));
            fields.push(("claim", after.bytes.clone()));
            fields.push(("member", sealed(Kind::Member, &member.secret)?.0));
        }
        let sides = [&claim.insurer, &claim.provider];
        self.between(calls::claims::appeal(&new), fields, sides).await
    }
}

/// For the patient, and for all parties.
impl Person {
    /// Accepts a payment plan, or declines it.
    pub async fn answer_payment_plan(&self, plan: &Id, accept: bool) -> Result<PaymentPlan, Error> {
        let answer = if accept { calls::claims::accept_plan } else { calls::claims::decline_plan };
        self.call(answer(plan)).await
    }
}
