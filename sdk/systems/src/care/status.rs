//! An entry's status as its source gives it. No status is ever made up.

use serde::Serialize;
use serde_json::Value;

use super::text::{choice, concept_name, in_words};
use crate::resource::{texts, word};
use crate::tables::{CLINICAL, CURRENT, PAST, PROPOSALS, VERIFICATION};
pub(super) use crate::tables::{ENTERED_IN_ERROR, FORBIDDEN};

/// Whether an entry applies today. A reader must treat `Unknown` as possibly current.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Phase {
    Current,
    #[default]
    Unknown,
    Past,
    Refuted,
}

/// The status in words and its phase.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Status {
    /// Empty if the source gives none.
    #[serde(rename = "status", skip_serializing_if = "String::is_empty")]
    pub(super) text: String,
    pub(super) phase: Phase,
    /// `confirmed`, `unconfirmed`, `provisional` or `differential`, of an allergy or a problem.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) certainty: String,
}

impl Status {
    /// The fields that a status covers.
    pub(super) const FIELDS: [&str; 3] = crate::tables::STATUS_FIELDS;

    pub(super) fn of(resource: &Value) -> Self {
        let known = |code: &str| VERIFICATION.contains(&code).then(|| in_words(code));
        let verification = coded(&resource["verificationStatus"], known);
        let known = |code: &str| {
            CLINICAL.iter().find(|(it, _)| *it == code).map(|(_, it)| (*it).to_owned())
        };
        let clinical = Some(coded(&resource["clinicalStatus"], known)).filter(|it| !it.is_empty());
        let text = clinical.unwrap_or_else(|| in_words(&concept_name(&resource["status"])));
        match verification.as_str() {
            ENTERED_IN_ERROR => {
                Self { text: verification, phase: Phase::Past, certainty: String::new() }
            }
            "refuted" => {
                // "Active" is often only a default, and would contradict the refutation.
                let text = match text.as_str() {
                    "" | "active" => verification,
                    other => format!("{verification} ({other})"),
                };
                Self { text, phase: Phase::Refuted, certainty: String::new() }
            }
            _ => Self {
                phase: phase(resource, &text),
                text: forbidding(resource, text),
                certainty: verification,
            },
        }
    }

    pub(super) fn may_apply(&self) -> bool {
        matches!(self.phase, Phase::Current | Phase::Unknown)
    }
}

/// The first code that `known` has words for, or else whatever the concept says.
fn coded(concept: &Value, known: impl Fn(&str) -> Option<String>) -> String {
    let mut codes = texts(concept, "coding.code").into_iter();
    codes
        .find_map(|it| known(&it.to_lowercase()))
        .unwrap_or_else(|| in_words(&concept_name(concept)))
}

fn phase(resource: &Value, status: &str) -> Phase {
    let has_abated = choice(resource, "abatement").is_some_and(|(_, it)| *it != false);
    if CURRENT.contains(&status) {
        if PROPOSALS.contains(&word(resource, "intent")) { Phase::Unknown } else { Phase::Current }
    } else if PAST.contains(&status) || (status.is_empty() && has_abated) {
        Phase::Past
    } else {
        Phase::Unknown
    }
}

fn forbidding(resource: &Value, status: String) -> String {
    let what = if word(resource, "resourceType").starts_with("Medication") {
        FORBIDDEN
    } else {
        "must not be done"
    };
    match (resource["doNotPerform"] == true, status.as_str()) {
        (false, _) => status,
        (true, "active" | "") => what.to_owned(),
        (true, _) => format!("{what} ({status})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refuted_entry_keeps_a_clinical_status_other_than_active() {
        let text = |status| {
            Status::of(&serde_json::json!({"verificationStatus": {"text": "refuted"}, "clinicalStatus": {"text": status}})).text
        };
        assert_eq!(["active", "resolved"].map(text), ["refuted", "refuted (resolved)"]);
    }
}
