//! What an insurer's clerk does.

use carecord_health::claims::opening::{AuthorisedService, Kind, MemberSecret};
use carecord_health::claims::outcome::{EncounterFacts, Outcome};
use carecord_health::claims::terms::{Schedule, Terms};
use carecord_health::claims::{
    Claim, NewEnrolment, NewPaymentPlan, NewPlan, NewRemittance, PaymentPlan, Plan, Remittance,
};
use carecord_health::ids::{Id, MspId};
use carecord_health::vocabulary::Decision;

use super::{
    Asked, Basis, Decided, Fields, Insurance, Lines, Membership, openings, outcomes, sealed,
};
use crate::Error;
use crate::health::calls;
use crate::health::{Person, json, random_id};

/// Why a claim that refers to an authorisation cannot be decided.
const NOT_SHOWN: &str = "the claim refers to an authorisation whose service was not shown";

impl Person {
    /// Registers a plan with a schedule; `tag_key` is the key of the tags in it.
    pub async fn register_plan(
        &self,
        terms: Terms,
        schedule: &Schedule,
        network: Vec<MspId>,
        tag_key: [u8; 32],
    ) -> Result<Insurance, Error> {
        let (schedule, commitment) = sealed(Kind::Schedule, schedule)?;
        let new = NewPlan { id: random_id()?, terms, schedule: commitment, network };
        let plan = self.call(calls::claims::register_plan(&new, None)).await?;
        Ok(Insurance { plan, schedule, tag_key })
    }

    /// Makes a patient a member from one day to another (days since 1970, both covered).
    pub async fn enroll(
        &self,
        plan: &Plan,
        member: &Id,
        from: i64,
        until: i64,
    ) -> Result<Membership, Error> {
        let secret = MemberSecret { secret: random_id()? };
        let commitment = sealed(Kind::Member, &secret)?.1;
        let (id, plan, member) = (random_id()?, plan.id.clone(), member.clone());
        let new = NewEnrolment { id, plan, member, secret: commitment, from, until };
        let enrolment = self.call(calls::claims::enroll(&new)).await?;
        Ok(Membership { enrolment, secret })
    }

    /// What the ledger would have of an answer to a provider's request, of which nothing is sent. A request that names another service
    /// than the ledger has the commitment of is refused.
    pub async fn weigh_prior_auth(
        &self,
        asked: &Asked,
        decision: Decision,
        until: i64,
    ) -> Result<Asked, Error> {
        let decide = calls::claims::decide_prior_auth(&asked.authorisation.id, &decision, until);
        let authorisation = self.preview(decide).await?;
        let answered = Asked { authorisation, service: asked.service.clone() };
        match answered.is_open() {
            true => Ok(answered),
            false => Err(Error::Untrusted("the request names another service than it asks for")),
        }
    }

    /// What a claim refers to, with the insurer's answers; `services` are those that hospitals asked to be authorised.
    pub async fn authorised(
        &self,
        claim: &Claim,
        services: &[AuthorisedService],
    ) -> Result<Vec<Asked>, Error> {
        let mut all = Vec::with_capacity(claim.authorisations.len());
        for id in &claim.authorisations {
            let authorisation = self.authorisation(id).await?;
            let asked = |service: &AuthorisedService| Asked {
                authorisation: authorisation.clone(),
                service: service.clone(),
            };
            let asked = services.iter().map(asked).find(Asked::is_open);
            all.push(asked.ok_or(Error::Untrusted(NOT_SHOWN))?);
        }
        Ok(all)
    }

    /// Sends what [`Insurance::propose`] has decided on the same basis.
    pub async fn adjudicate(
        &self,
        insurance: &Insurance,
        proposed: &Decided,
        basis: Basis<'_>,
    ) -> Result<Decided, Error> {
        let Basis { lines, paid, earlier, authorised } = basis;
        let salts = proposed.salts();
        let mut fields: Fields = vec![
            ("claim", lines.bytes.clone()),
            ("schedule", insurance.schedule.clone()),
            ("salts", json(&salts).into_bytes()),
        ];
        if let Some(paid) = paid {
            fields.push(("accumulators", sealed(Kind::Accumulators, paid)?.0));
        }
        if let Some(earlier) = earlier {
            fields.push(("outcome", sealed(Kind::Outcome, earlier)?.0));
        }
        if !authorised.is_empty() {
            let services = authorised.iter().map(|asked| &asked.service);
            fields.push(("authorisations", openings(Kind::Authorisation, services)?));
        }
        let Decided { claim, outcome, paid } = proposed.clone();
        let sides = [&claim.insurer, &claim.provider];
        let claim = self.between(calls::claims::adjudicate(&claim.id), fields, sides).await?;
        match proposed.is_of(&claim) {
            true => Ok(Decided { claim, outcome, paid }),
            false => Err(Error::Untrusted("the decision on the ledger is another one")),
        }
    }

    /// Flags a claim whose practitioner was in another encounter at the same time.
    pub async fn report_overlap(
        &self,
        claim: &Claim,
        lines: &Lines,
        encounter: &Id,
        facts: &EncounterFacts,
    ) -> Result<Claim, Error> {
        let other = sealed(Kind::Encounter, facts)?.0;
        let fields = vec![("claim", lines.bytes.clone()), ("other", other)];

        let sides = [&claim.insurer, &claim.provider];
        self.between(calls::claims::report_overlap(&claim.id, encounter), fields, sides).await
    }

    /// Pays a practitioner for decided claims; `receipt` for money outside the ledger.
    ///
    /// `paid` has the outcome that was paid before, of each claim of which one was, in the order of the claims: only the
    /// rest is paid.
    pub async fn remit(
        &self,
        claims: &[Decided],
        paid: &[Outcome],
        receipt: Option<Id>,
    ) -> Result<Remittance, Error> {
        self.remit_as(random_id()?, claims, paid, receipt).await
    }

    /// The same under an id of the caller's choice, by which [`Person::remittance`] finds it again.
    pub async fn remit_as(
        &self,
        id: Id,
        claims: &[Decided],
        paid: &[Outcome],
        receipt: Option<Id>,
    ) -> Result<Remittance, Error> {
        let first = &claims.first().ok_or(Error::Answer("no claims"))?.claim;
        let ids = claims.iter().map(|decided| decided.claim.id.clone()).collect();
        let new = NewRemittance { id, claims: ids, receipt };
        let mut fields = vec![("outcomes", outcomes(claims)?)];
        if !paid.is_empty() {
            fields.push(("paid", openings(Kind::Outcome, paid.iter())?));
        }
        let sides = [&first.insurer, &first.provider];
        self.between(calls::claims::remit(&new), fields, sides).await
    }

    /// Proposes to a patient to pay in instalments; `claims` are those that the plan names.
    pub async fn create_payment_plan(
        &self,
        plan: &NewPaymentPlan,
        claims: &[Decided],
    ) -> Result<PaymentPlan, Error> {
        let Some(first) = claims.first().map(|decided| &decided.claim) else {
            return self.call(calls::claims::create_plan(plan)).await;
        };
        let fields = vec![("outcomes", outcomes(claims)?)];
        let sides = [&first.insurer, &first.provider];
        self.between(calls::claims::create_plan(plan), fields, sides).await
    }
}
