//! Writes the decision on a claim as a FHIR R4 ClaimResponse or ExplanationOfBenefit.

mod adjudication;
mod items;
mod json;

use carecord_health::claims::api::{ClaimExplanation, ClaimState, StatedLine};
use serde_json::{Value, json};

use self::json::{merged, money, term, unknown};
use super::amount::Currency;
use super::claim::{CLAIM_TYPES, ServiceLine};
use super::date::{date, date_of_second, date_time};

/// What is known about a claim.
#[derive(Clone, Copy, Debug)]
pub struct Report<'a> {
    /// The contract's explanation.
    pub explanation: &'a ClaimExplanation,
    /// The services in the claim's record. Empty if the record cannot be opened.
    pub services: &'a [ServiceLine],
    /// The claim's code in FHIR's `claim-type` system.
    pub claim_type: Option<&'a str>,
    /// The currency in which it is billed.
    pub currency: &'a Currency,
    /// When the resource is written, in seconds since 1970.
    pub created: i64,
}

impl Report<'_> {
    /// The ClaimResponse for the provider, as JSON text. It contains no service or diagnosis code.
    pub fn claim_response(&self) -> String {
        self.claim_response_stating(&[])
    }

    /// The same with the adjustments and remark codes that an insurer's own system stated for each line.
    pub fn claim_response_stating(&self, stated: &[StatedLine]) -> String {
        let claim = &self.explanation.entry.claim;
        let own = json!({
            "resourceType": "ClaimResponse",
            "request": self.request(),
            "requestor": organisation(claim.provider.as_str()),
            "payeeType": self.payee_type(),
            "item": items::restated(self, items::of_response(self), stated),
            "processNote": self.notes(None),
        });
        json::text(&merged(self.common(), own))
    }

    /// The ExplanationOfBenefit for the member, as JSON text.
    pub fn explanation_of_benefit(&self) -> String {
        self.explanation_of_benefit_stating(&[])
    }

    /// The same with the adjustments and remark codes that an insurer's own system stated for each line.
    pub fn explanation_of_benefit_stating(&self, stated: &[StatedLine]) -> String {
        let ClaimExplanation { entry, lines, .. } = self.explanation;
        let incomplete =
            "The service codes are missing, because the claim's record could not be read.";
        let own = json!({
            "resourceType": "ExplanationOfBenefit",
            "claim": self.request(),
            "provider": organisation(entry.claim.provider.as_str()),
            "payee": {"type": self.payee_type(), "party": on_ledger("id", entry.payee.as_str())},
            "billablePeriod": {
                "start": lines.iter().filter_map(|it| it.from).min().map(date),
                "end": lines.iter().filter_map(|it| it.until).max().map(date),
            },
            "insurance": [{"focal": true, "coverage": on_ledger("enrolment", entry.claim.enrolment.as_str())}],
            "diagnosis": items::diagnoses(self),
            "item": items::restated(self, items::of_explanation(self), stated),
            "processNote": self.notes(self.matching_services().is_empty().then_some(incomplete)),
        });
        json::text(&merged(self.common(), own))
    }

    fn common(&self) -> Value {
        let ClaimExplanation { entry, decided, lines, .. } = self.explanation;
        let is_cancelled = matches!(entry.state, ClaimState::Voided | ClaimState::Closed);
        let outcome = match (*decided || is_cancelled, entry.waiting) {
            (false, _) => "queued",
            (true, true) => "partial",
            (true, false) => "complete",
        };
        let claim_type = self.claim_type.filter(|it| CLAIM_TYPES.contains(it));
        json!({
            "id": entry.claim.id,
            "identifier": [identifier("claim", entry.claim.id.as_str())],
            "status": if is_cancelled { "cancelled" } else { "active" },
            "type": claim_type.map_or_else(unknown, |it| term("claim-type", it)),
            "use": "claim",
            "patient": on_ledger("id", entry.claim.patient.as_str()),
            "created": date_time(self.created),
            "insurer": organisation(entry.claim.insurer.as_str()),
            "outcome": outcome,
            "disposition": self.disposition(),
            "total": adjudication::amounts(self, lines),
            "payment": self.payment(),
        })
    }

    fn request(&self) -> Value {
        match &self.explanation.number {
            Some(number) => json!({"identifier": {"value": number}}),
            None => on_ledger("claim", self.explanation.entry.claim.id.as_str()),
        }
    }

    fn payee_type(&self) -> Value {
        let entry = &self.explanation.entry;
        term(
            "payeetype",
            if entry.payee == entry.claim.patient { "subscriber" } else { "provider" },
        )
    }

    fn disposition(&self) -> String {
        let ClaimExplanation { entry, reason, .. } = self.explanation;
        match reason.as_deref().filter(|it| !it.trim().is_empty()) {
            Some(reason) => format!("The claim is {}: {reason}", entry.state.as_str()),
            None => format!("The claim is {}.", entry.state.as_str()),
        }
    }

    /// Payments minus recoveries so far, with the date and id of the last remittance.
    fn payment(&self) -> Option<Value> {
        let ClaimExplanation { settlements, paid, totals, decided, .. } = self.explanation;
        let last = settlements.last()?;
        let is_complete = *decided && *paid >= totals.insurer;
        Some(json!({
            "type": term("ex-paymenttype", if is_complete { "complete" } else { "partial" }),
            "date": last.at.map(date_of_second),
            "amount": money(*paid, self.currency),
            "identifier": last.remittance.as_ref().map(|it| identifier("remittance", it.as_str())),
        }))
    }

    fn notes(&self, more: Option<&str>) -> Vec<Value> {
        let ClaimExplanation { entry, decided, overpaid, .. } = self.explanation;
        let (amount, code) = (self.currency.format(*overpaid), &self.currency.code);
        let recovery =
            format!("{amount} {code} was overpaid, and will be offset against later payments.");
        let notes = [
            (*decided && entry.waiting).then_some("The amounts are not final."),
            (*overpaid > 0).then_some(recovery.as_str()),
            more,
        ];
        let note = |(number, text): (u32, &str)| json!({"number": number, "type": "display", "text": text});
        (1..).zip(notes.into_iter().flatten()).map(note).collect()
    }

    /// Empty unless there is one service for each line.
    fn matching_services(&self) -> &[ServiceLine] {
        if self.services.len() == self.explanation.lines.len() { self.services } else { &[] }
    }
}

fn identifier(kind: &str, value: &str) -> Value {
    json!({"system": format!("urn:carecord:{kind}"), "value": value})
}

fn on_ledger(kind: &str, id: &str) -> Value {
    json!({"identifier": identifier(kind, id)})
}

fn organisation(msp: &str) -> Value {
    json!({"identifier": identifier("organisation", msp), "display": msp})
}

#[cfg(test)]
mod tests;
