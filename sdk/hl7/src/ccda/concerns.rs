//! What allergies and problems share: an observation within a concern, each with a status of its own.

use serde_json::Value;

use super::reader::{Reader, Unread, check_statement};
use super::xml::Element;
use crate::fhir::{add_note, term};

/// LOINC's code for an observation that states the status of another.
pub(super) const STATUS: &str = "33999-4";
/// The codes of observations that only qualify a concern: status, severity, criticality, health status, age and priority.
const QUALIFYING: [&str; 6] = [STATUS, "SEV", "82606-5", "11323-3", "445518008", "225773000"];

#[derive(Clone, Copy)]
pub(super) struct Concern<'a> {
    /// The observation itself, if it is not within an act.
    pub(super) act: &'a Element,
    pub(super) observation: &'a Element,
}

/// The concerns of one entry. An act's other observations give its priority or its status.
pub(super) fn all(statement: &Element) -> Vec<Concern<'_>> {
    if statement.name == "observation" {
        return vec![Concern { act: statement, observation: statement }];
    }
    let is_subject = |(link, observation): &(&Element, &Element)| {
        matches!(link.get("typeCode"), "SUBJ" | "")
            && !QUALIFYING.contains(&observation.at("code").get("code"))
    };
    let subjects = statement.related("observation").filter(is_subject);
    subjects.map(|(_, observation)| Concern { act: statement, observation }).collect()
}

/// The value of a statement's status observation. Empty if it has none.
pub(super) fn stated_status<'a>(statement: &'a Element, reader: &Reader<'_>) -> &'a str {
    let mut observations = statement.related("observation").map(|(_, observation)| observation);
    let found = observations.find(|observation| {
        observation.at("code").get("code") == STATUS && !observation.is_negated()
    });
    let Some(value) = found.map(|observation| observation.at("value")) else { return "" };
    match (value.known("code"), reader.name(value).to_lowercase().as_str()) {
        ("55561003", _) | (_, "active" | "chronic" | "recurrent" | "intermittent") => "active",
        ("73425007", _) | (_, "inactive" | "no longer active" | "prior history") => "inactive",
        ("413322009", _) | (_, "resolved") => "resolved",
        ("415684004", _) | (_, "rule out") => "provisional",
        ("410516002", _) | (_, "ruled out") => "refuted",
        ("", "") => "",
        _ => "other",
    }
}

impl Concern<'_> {
    pub(super) fn check(self) -> Result<(), Unread> {
        check_statement(self.act, &["EVN"])?;
        check_statement(self.observation, &["EVN"])?;
        let is_link_negated = self.act.related("observation").any(|(link, _)| link.is_negated());
        if self.act.name == "act"
            && !self.observation.is_negated()
            && (self.act.is_negated() || is_link_negated)
        {
            return Err("a concern is negated, but its observation is not");
        }
        Ok(())
    }

    /// Sets both statuses. `systems` are their code systems. Statuses that contradict each other leave it possibly current.
    pub(super) fn set_status(
        self,
        resource: &mut Value,
        systems: [&str; 2],
        is_refuted: bool,
        reader: &Reader<'_>,
    ) {
        let is_allergy = resource["resourceType"] == "AllergyIntolerance";
        let stated = match stated_status(self.observation, reader) {
            "" => stated_status(self.act, reader),
            stated => stated,
        };
        let concern = self.act.at("statusCode").known("code");
        let has_ended = is_over(self.observation.at("effectiveTime"), reader);
        let is_closed = is_over(self.act.at("effectiveTime"), reader);
        let clinical = match (stated, concern) {
            ("inactive" | "resolved", _) => stated,
            ("active", _) if !has_ended => "active",
            ("active" | "other", _) => "",
            (_, "active") if !has_ended => "active",
            (_, "active") if is_allergy => "",
            _ if has_ended => "resolved",
            (_, "aborted" | "suspended") => "inactive",
            // Some vendors mark every concern as completed, so that needs a date.
            (_, "completed") if is_closed && self.act.name == "act" => "inactive",
            _ => "",
        };
        let codes = [concern, self.observation.at("statusCode").get("code")];
        let (clinical, verification) = match stated {
            _ if codes.contains(&"nullified") => ("", "entered-in-error"),
            _ if is_refuted || stated == "refuted" => ("", "refuted"),
            "provisional" => (clinical, if is_allergy { "unconfirmed" } else { "provisional" }),
            _ => (clinical, ""),
        };
        resource["clinicalStatus"] = term(systems[0], clinical);
        resource["verificationStatus"] = term(systems[1], verification);
        if clinical.is_empty() && verification.is_empty() {
            add_note(resource, "The document does not say clearly whether it still applies.");
        }
        reader.note_comments(resource, self.observation);
        if self.act.name == "act" {
            reader.note_comments(resource, self.act);
        }
    }
}

/// Some vendors write the moment of the entry as both the beginning and the end. That says nothing about an end.
fn is_over(time: &Element, reader: &Reader<'_>) -> bool {
    reader.has_ended(time) == Some(true)
        && time.at("low").known("value") != time.at("high").known("value")
}

/// Whether a name says by itself that there is nothing.
pub(super) fn is_denial(name: &str) -> bool {
    let name = name.to_lowercase();
    [
        "no known",
        "no active",
        "no current",
        "no data",
        "no inform",
        "no allerg",
        "no medic",
        "no problem",
        "none",
        "nka",
        "nkda",
    ]
    .iter()
    .any(|start| {
        name.strip_prefix(start)
            .is_some_and(|rest| start.contains(' ') || !rest.starts_with(char::is_alphabetic))
    })
}
