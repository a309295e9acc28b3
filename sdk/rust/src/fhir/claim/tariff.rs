//! What a reader of claims has to know of the plan that they are for.

use carecord_health::claims::terms::{Schedule, Service, tag};

use super::codes;
use crate::fhir::amount::Currency;

/// A plan's currency, and its rules for codes.
#[derive(Clone, Debug)]
pub struct Tariff {
    /// In which it is billed; amounts that name none are in it.
    pub currency: Currency,
    /// What it says of services and diagnoses.
    pub schedule: Schedule,
    /// The key under which codes become the schedule's tags.
    pub tag_key: [u8; 32],
}

// === impl Tariff ===

impl Tariff {
    /// All codes of a line with this service: its standard spelling first, and each spelling that the schedule lists.
    pub fn service_codes(&self, code: &str) -> Vec<String> {
        let written = [code.to_owned()];
        codes::of_line(&written, codes::ruled(&written, self))
    }

    /// The diagnoses of a line, with each spelling that the plan excludes.
    pub fn diagnosis_codes(&self, diagnoses: &[String]) -> Vec<String> {
        codes::of_diagnoses(diagnoses, self)
    }

    /// The schedule's spellings of a code that need prior authorisation. Empty if it needs none.
    pub fn codes_to_authorise(&self, code: &str) -> Vec<String> {
        codes::ruled(&[code.to_owned()], self)
            .into_iter()
            .filter(|it| self.needs_authorisation(it))
            .collect()
    }

    pub(super) fn needs_authorisation(&self, code: &str) -> bool {
        self.rule(code).is_some_and(|rule| rule.authorisation)
    }

    pub(super) fn rule(&self, code: &str) -> Option<&Service> {
        self.schedule.service(&tag(&self.tag_key, code))
    }

    pub(super) fn excludes(&self, diagnosis: &str) -> bool {
        self.schedule.excludes(&[tag(&self.tag_key, diagnosis)])
    }
}
