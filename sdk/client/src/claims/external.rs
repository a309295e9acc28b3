//! Claims, benefits and prior authorisations of external plans, which the insurer's own system decides.

use carecord_health::claims::opening::Kind;
use carecord_health::claims::terms::tag;
use carecord_health::claims::{member_keys, opening};
use carecord_health::error::STATE;
use carecord_health::ids::Id;
use carecord_health::page::Page;
use carecord_health::vocabulary::Decision;
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::calls::claims as calls;
use carecord_sdk::spreadsheet::{StatedClaim, StatedService};

use super::api::{
    AuthorisationAnswer, BenefitStatement, ClaimFacts, ClaimState, OpenAuthorisation,
    StatedDecision, StatedLine,
};
use super::explaining::with_key_hint;
use super::keys::WithKeys;
use super::{Client, Limits, Located, is_refused};
use crate::error::{Failure, Missing, Outcome};

/// The state of a claim that a decision is for. Each correction, decision and cancellation changes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Revision {
    /// The claim's version.
    pub version: u32,
    /// How often it was decided.
    pub round: u32,
}

impl Client {
    /// Records the insurer's own decision. Returns false if the claim had that same decision already.
    pub async fn state_decision(
        &self,
        located: &Located,
        Revision { version, round }: Revision,
        lines: &[StatedLine],
    ) -> Outcome<bool> {
        let there = self.on(&located.channel).await?;
        let claim = located.claim();
        let part = self.part(&claim.plan)?;
        let keys = self.keys_under(&there, &claim.patient, &[part])?;
        let mut decision = StatedDecision { lines: lines.to_vec(), codes: None };
        if let Some(whole) = self.whole_if_permitted(&there, part, claim).await? {
            let codes = Vec::from_iter(whole.details.services.iter().map(|line| line.as_billed()));
            decision.codes = Some(part.seal_codes(&claim.id, &codes)?);
        }
        let call = calls::state_decision(&claim.id, version, round).keys(&keys);
        let call = call.transient_json("decision", &decision);
        let failure = match self.send_adopted(&there, claim, call).await {
            Ok(_) => return Ok(true),
            Err(failure) if is_refused(&failure, STATE, "/claimId") => failure,
            Err(failure) => return Err(failure),
        };
        let now = there.query(calls::claim_entry(&claim.id)).await?;
        let is_next = now.state == ClaimState::Adjudicated
            && now.version == version
            && round.checked_add(1) == Some(now.claim.round);
        if is_next && self.stated_lines(located).await? == lines {
            return Ok(false);
        }
        Err(failure.hint("read the claim again. If it still waits, decide it as it is now. Otherwise reopen it first"))
    }

    /// The adjustments and remark codes of each line. Empty unless the claim's present decision was stated.
    pub async fn stated_lines(&self, located: &Located) -> Outcome<Vec<StatedLine>> {
        if self.part(&located.claim().plan).is_ok_and(|part| !part.external) {
            return Ok(Vec::new());
        }
        match self.facts(located).await {
            Err(failure) if failure.code() == NO_SUCH_FUNCTION => Ok(Vec::new()),
            facts => Ok(facts?.stated),
        }
    }

    /// The member's number, the first insurer's result and the stated lines of a claim.
    pub async fn facts(&self, located: &Located) -> Outcome<ClaimFacts> {
        let there = self.on(&located.channel).await?;
        let claim = located.claim();
        let call = calls::claim_facts(&claim.id).keys(&self.claim_keys(&there, claim).await?);
        there.query(call).await.map_err(with_key_hint)
    }

    /// The stated decisions behind a remittance of an external plan, with the hospital's own codes.
    pub async fn stated_claims(&self, plan: &Id, remittance: &Id) -> Outcome<Vec<StatedClaim>> {
        let Some(part) = self.part(plan).ok().filter(|part| part.external) else {
            return Ok(Vec::new());
        };
        let mut all = Vec::new();
        for remitted in
            self.read_remittance(remittance, calls::remitted_decisions(remittance)).await?
        {
            let services = |decision: Option<StatedDecision>| {
                let StatedDecision { lines, codes } = decision.unwrap_or_default();
                let codes = codes.and_then(|sealed| part.open_codes(&remitted.claim, &sealed));
                let mut codes = codes.unwrap_or_default().into_iter();
                Vec::from_iter(
                    lines.into_iter().map(|line| StatedService { code: codes.next(), line }),
                )
            };
            let reversed = services(remitted.reversed);
            let lines = services(remitted.decision);
            all.push(StatedClaim { claim: remitted.claim, reversed, lines });
        }
        Ok(all)
    }

    /// Records a member's benefits under the first plan, for the front desks of all their hospitals. `as_of` is in seconds since 1970.
    pub async fn state_benefits(
        &self,
        patient: &Id,
        statement: &BenefitStatement,
        as_of: i64,
    ) -> Outcome<()> {
        for (part, account) in self.accounts_under_plan(patient).await? {
            let patient = &account.keys.patient;
            let call = calls::state_benefits(&part.plan.id, patient, as_of).keys(&account.keys);
            let call = call.transient_json("statement", statement);
            self.send_about(&account.there, patient, call).await?;
        }
        Ok(())
    }

    /// A page of the unanswered requests. Each `code` is in the clear, and absent unless it is the one that the request commits to.
    pub async fn open_authorisations(
        &self,
        after: &str,
        limit: u32,
    ) -> Outcome<Page<OpenAuthorisation>> {
        let (channel, mut page) = self.page(after, limit, calls::open_authorisations).await?;
        page.items.retain(|request| self.lists(&request.details.plan));
        for OpenAuthorisation { details, code, .. } in &mut page.items {
            let part = self.part(&details.plan)?;
            let id = &details.authorisation.id;
            let key = member_keys::member_key(&part.tag_key, &channel, &details.patient);
            let is_committed = |code: &String| {
                let service = member_keys::authorised_service(&key, id, &tag(&part.tag_key, code));
                opening::seal(Kind::Authorisation, &service)
                    .is_ok_and(|(_, commitment)| commitment == details.authorisation.service)
            };
            let opened = code.take().and_then(|sealed| part.open_codes(id, &sealed)?.pop());
            *code = opened.filter(is_committed);
        }
        Ok(page)
    }

    /// Answers one of [`Self::open_authorisations`]. Returns false if it had that decision already.
    pub async fn answer_open_authorisation(
        &self,
        id: &Id,
        decision: Decision,
        Limits { from, until, units }: Limits,
    ) -> Outcome<bool> {
        let (there, _) = self.locate(calls::authorisation(id)).await?.ok_or_else(|| {
            Failure::missing(Missing::PriorAuthorisation, format!("you have no authorisation {id}"))
        })?;
        let answer = AuthorisationAnswer { id: id.clone(), decision, from, until, units };
        match there.send(calls::answer_authorisation(&answer)).await {
            Err(failure) if failure.is(STATE) => {
                let now = there.query(calls::authorisation(id)).await?;
                let keeps_end = until.is_none() || decision == Decision::Deny || until == now.until;
                if now.decision == Some(decision) && keeps_end { Ok(false) } else { Err(failure) }
            }
            answered => answered.map(|_| true),
        }
    }
}
