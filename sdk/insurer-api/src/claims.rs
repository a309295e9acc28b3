//! Claims and their decisions.

use carecord_client::claims::api::{
    AdjustmentGroup, ClaimAmounts, ClaimEntry, ClaimQuery, ClaimQueue, ClaimState, ClaimStep,
    LineAdjustment, StatedLine,
};
use carecord_client::claims::{Located, Revision};
use carecord_client::error::Outcome;
use carecord_sdk::fhir::date::instant;

use crate::api::adjustment::Group;
use crate::api::change_claim_request::Change;
use crate::api::claim_summary::State;
use crate::api::{self, Adjustment, Claim, ClaimLine, ClaimSummary, LineDecision};
use crate::dispatch::Call;
use crate::errors::{changed, invalid};
use crate::values::{amount, day_text, id, money, page_size};

const MICROS_PER_SECOND: i64 = 1_000_000;

impl Call<'_> {
    pub(crate) async fn list_claims(
        self,
        request: &api::ListClaimsRequest,
    ) -> Outcome<api::ListClaimsResponse> {
        let client = self.clerk.client().with_own_warnings();
        let query = ClaimQuery {
            queue: request.waiting.then_some(ClaimQueue::Waiting),
            ..ClaimQuery::default()
        };
        let page =
            client.claims_page(&query, &request.page_token, page_size(request.page_size)?).await?;
        Ok(api::ListClaimsResponse {
            claims: page
                .items
                .iter()
                .map(|claim| self.summary(&claim.entry))
                .collect::<Outcome<_>>()?,
            next_page_token: page.next,
            warnings: client.take_warnings(),
        })
    }

    pub(crate) async fn get_claim(self, request: &api::GetClaimRequest) -> Outcome<Claim> {
        let client = self.clerk.client();
        // The summary is read first. If a correction arrives before the rest is read, a decision on this revision is refused.
        let located = self.locate(&request.claim_id).await?;
        let (whole, explanation, facts) = tokio::try_join!(
            Box::pin(client.open_whole_if_permitted(&located)),
            Box::pin(client.explanation(&located)),
            Box::pin(client.facts(&located)),
        )?;
        if revision(&explanation.entry) != revision(&located.entry) {
            return Err(crate::errors::busy("the claim has changed while it was read"));
        }
        let currency = &explanation.currency;
        let codes_withheld = whole.is_none();
        let (details, as_sent) =
            whole.map(|whole| (whole.details, whole.as_sent)).unwrap_or_default();
        let mut lines = Vec::new();
        for (position, line) in explanation.lines.iter().enumerate() {
            let service = details.services.get(position).cloned();
            let (codes, modifiers, diagnoses) = service
                .map(|service| (service.codes, service.modifiers, service.diagnoses))
                .unwrap_or_default();
            lines.push(ClaimLine {
                sequence: line.sequence,
                codes,
                modifiers,
                diagnoses,
                first_day: day_text(line.from),
                last_day: day_text(line.until),
                units: line.units,
                charge: money(currency, line.amounts.submitted),
                other_payer_paid: facts
                    .prior_results
                    .get(position)
                    .and_then(|first| money(currency, first.paid)),
                shares: explanation.decided.then(|| shares(&line.amounts, currency)),
                reasons: line
                    .reasons
                    .iter()
                    .filter(|_| facts.stated.is_empty())
                    .map(|reason| reason.as_str().to_owned())
                    .collect(),
                decision: facts.stated.get(position).map(|stated| decision(stated, currency)),
            });
        }
        Ok(Claim {
            summary: Some(self.summary(&located.entry)?),
            member_id: facts.member_number.unwrap_or_default(),
            claim_type: details.claim_type.unwrap_or_default(),
            lines,
            charge: money(currency, explanation.totals.submitted),
            other_payer_paid: facts.other_payer.and_then(|first| money(currency, first.paid)),
            paid_so_far: money(currency, explanation.paid),
            claim_number: explanation.number.unwrap_or_default(),
            reason: explanation.reason.unwrap_or_default(),
            codes_withheld,
            history: explanation.history.into_iter().map(step).collect(),
            appeal_sha256: located
                .claim()
                .appeal
                .as_ref()
                .map(|hash| hash.as_str().to_owned())
                .unwrap_or_default(),
            original: as_sent.map(|sent| api::Original {
                format: sent.format,
                json: sent.text,
                referenced: sent.referenced,
            }),
        })
    }

    pub(crate) async fn decide_claim(
        self,
        request: &api::DecideClaimRequest,
    ) -> Outcome<api::DecideClaimResponse> {
        let client = self.clerk.client();
        let seen = read_revision(&request.revision)?;
        let located = self.locate(&request.claim_id).await?;
        let plan = &self.service.plans.with_id(&located.claim().plan)?.file;
        if plan.is_external() {
            let currency = plan.currency().code;
            let lines = request
                .lines
                .iter()
                .enumerate()
                .map(|(position, line)| stated(line, &currency, position));
            let lines = lines.collect::<Outcome<Vec<_>>>()?;
            let is_new = client.state_decision(&located, seen, &lines).await?;
            return Ok(api::DecideClaimResponse { replayed: !is_new });
        }
        if !request.lines.is_empty() {
            return Err(invalid("the claim's plan is computed, so its own rules give the amounts")
                .hint("send no lines, or create a plan with `carecord claim plan --external`"));
        }
        let now = revision(&located.entry);
        let replayed = located.entry.state == ClaimState::Adjudicated
            && (now.version, now.round.checked_sub(1)) == (seen.version, Some(seen.round));
        if !replayed {
            if now != seen || !located.entry.waiting {
                return Err(changed());
            }
            client.decide(&located).await?;
        }
        Ok(api::DecideClaimResponse { replayed })
    }

    pub(crate) async fn change_claim(
        self,
        request: &api::ChangeClaimRequest,
    ) -> Outcome<api::ChangeClaimResponse> {
        let client = self.clerk.client();
        let seen = read_revision(&request.revision)?;
        let located = self.locate(&request.claim_id).await?;
        if revision(&located.entry) != seen {
            return Err(changed());
        }
        match request.change() {
            Change::Unspecified => return Err(invalid("change is missing")),
            Change::Pend => client.pend(&located, &request.reason).await?,
            Change::Reopen => client.reopen(&located, &request.reason).await?,
            Change::ClearFlags => client.clear(&located).await?,
        };
        Ok(api::ChangeClaimResponse::default())
    }

    async fn locate(self, claim_id: &str) -> Outcome<Located> {
        let located = self.clerk.client().get(&id(claim_id, "claim_id")?).await?;
        self.service.plans.with_id(&located.claim().plan)?;
        Ok(located)
    }

    fn summary(self, entry: &ClaimEntry) -> Outcome<ClaimSummary> {
        let Revision { version, round } = revision(entry);
        let micros = entry.received_micros.rem_euclid(MICROS_PER_SECOND);
        let received = instant(entry.received_micros.div_euclid(MICROS_PER_SECOND));
        Ok(ClaimSummary {
            id: entry.claim.id.to_string(),
            revision: format!("{version}.{round}"),
            state: state(entry.state).into(),
            waiting: entry.waiting,
            plan: self.service.plans.with_id(&entry.claim.plan)?.name.clone(),
            hospital: entry.claim.provider.to_string(),
            received_at: format!("{}.{micros:06}Z", received.trim_end_matches('Z')),
            flags: entry.claim.flags.iter().map(|flag| flag.as_str().to_owned()).collect(),
        })
    }
}

fn state(state: ClaimState) -> State {
    State::from_str_name(&state.as_str().to_uppercase()).unwrap_or_default()
}

fn step(step: ClaimStep) -> api::Step {
    api::Step {
        state: state(step.state).into(),
        at: instant(step.at),
        reason: step.reason.unwrap_or_default(),
    }
}

fn revision(entry: &ClaimEntry) -> Revision {
    Revision { version: entry.version, round: entry.claim.round }
}

fn read_revision(text: &str) -> Outcome<Revision> {
    let read = |(version, round): (&str, &str)| {
        Some(Revision { version: version.parse().ok()?, round: round.parse().ok()? })
    };
    text.split_once('.')
        .and_then(read)
        .ok_or_else(|| invalid("revision must be that of the claim's summary"))
}

fn shares(amounts: &ClaimAmounts, currency: &str) -> api::Shares {
    api::Shares {
        insurer: money(currency, amounts.insurer),
        member: money(currency, amounts.patient),
        written_off: money(currency, amounts.write_off),
        other_payer: money(currency, amounts.other_payer),
    }
}

fn decision(line: &StatedLine, currency: &str) -> LineDecision {
    let adjustment = |part: &LineAdjustment| Adjustment {
        group: Group::from_str_name(part.group.as_str()).unwrap_or_default().into(),
        reason_code: part.reason.clone(),
        amount: money(currency, part.amount),
    };
    LineDecision {
        paid: money(currency, line.paid),
        adjustments: line.adjustments.iter().map(adjustment).collect(),
        remark_codes: line.remarks.clone(),
    }
}

fn stated(line: &LineDecision, currency: &str, position: usize) -> Outcome<StatedLine> {
    let mut adjustments = Vec::new();
    for (index, part) in line.adjustments.iter().enumerate() {
        let field = format!("lines[{position}].adjustments[{index}]");
        let group = match part.group() {
            Group::Unspecified => return Err(invalid(format!("{field}.group is missing"))),
            Group::Co => AdjustmentGroup::Contractual,
            Group::Pr => AdjustmentGroup::Patient,
            Group::Oa => AdjustmentGroup::Other,
            Group::Pi => AdjustmentGroup::Payer,
        };
        let amount = amount(part.amount.as_ref(), currency, &format!("{field}.amount"))?;
        adjustments.push(LineAdjustment { group, reason: part.reason_code.clone(), amount });
    }
    let paid = amount(line.paid.as_ref(), currency, &format!("lines[{position}].paid"))?;
    Ok(StatedLine { paid, adjustments, remarks: line.remark_codes.clone() })
}
