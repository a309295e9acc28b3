//! Who an original is about.

use serde_json::{Value, json};

use crate::fhir::{self, text};

/// What senders write where they have no number. It would join strangers.
const PLACEHOLDERS: [&str; 9] = ["unk", "unknown", "ni", "na", "n/a", "none", "null", "\"\"", "-"];

/// A patient's number, with the authority that assigned it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Identifier {
    /// A URI.
    pub system: String,
    /// The number.
    pub value: String,
}

impl Identifier {
    /// None for a placeholder.
    pub(crate) fn new(system: String, value: &str) -> Option<Self> {
        let is_placeholder = PLACEHOLDERS.contains(&value.to_lowercase().as_str())
            || value.bytes().all(|byte| matches!(byte, b'0' | b'-'));
        (!is_placeholder).then(|| Self { system, value: value.to_owned() })
    }

    /// The id of the Patient that has this as its record number.
    pub fn patient_id(&self) -> String {
        fhir::id(&["Patient", &self.system, &self.value])
    }

    pub(crate) fn json(&self) -> Value {
        json!({"system": self.system, "value": self.value})
    }
}

/// Whether two Patients differ both in date of birth and in given name. A correction changes one of them.
pub(crate) fn are_strangers(one: &Value, other: &Value) -> bool {
    let differ = |pointer: &str| {
        let [one, other] = [one, other]
            .map(|patient| patient.pointer(pointer).map(text).unwrap_or_default().to_lowercase());
        !one.starts_with(&other) && !other.starts_with(&one)
    };
    differ("/birthDate") && differ("/name/0/given/0")
}

pub(crate) fn gender(code: &str) -> Option<&'static str> {
    match code {
        "F" => Some("female"),
        "M" => Some("male"),
        "O" | "A" | "UN" => Some("other"),
        _ => None,
    }
}
