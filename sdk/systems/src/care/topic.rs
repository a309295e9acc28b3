//! Which part of the chart a resource belongs to.

use serde_json::Value;

use super::subject::is_of_relatives;
use crate::resource::{at, texts, word};
use crate::tables::{DIRECTIVE_CODES, NOT_CLINICAL};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    Allergy,
    Problem,
    Medication,
    Result,
    VitalSign,
    Immunization,
    Procedure,
    Device,
    Directive,
    Flag,
    Encounter,
    Note,
    #[default]
    Other,
    /// A family history on the problem list, or any entry whose subject is not the patient.
    OtherPerson,
}

impl Topic {
    /// None if the resource is no entry of a chart.
    pub(super) fn of(resource: &Value) -> Option<Self> {
        Some(match word(resource, "resourceType") {
            "AllergyIntolerance" => Self::Allergy,
            "Condition" if is_of_relatives(resource) => Self::OtherPerson,
            "Condition" => Self::Problem,
            "Medication" => return None,
            kind if kind.starts_with("Medication") => Self::Medication,
            "Consent" | "DocumentReference" | "Observation" | "ServiceRequest"
                if is_directive(resource) =>
            {
                Self::Directive
            }
            "Observation" if texts(resource, "category.coding.code").contains(&"vital-signs") => {
                Self::VitalSign
            }
            "Observation" | "DiagnosticReport" => Self::Result,
            "Immunization" => Self::Immunization,
            "Procedure" => Self::Procedure,
            "Device" | "DeviceUseStatement" => Self::Device,
            "ServiceRequest" if resource["doNotPerform"] == true => Self::Flag,
            "Flag" => Self::Flag,
            "Encounter" => Self::Encounter,
            "DocumentReference" | "Composition" | "Media" | "ClinicalImpression" => Self::Note,
            kind if kind.is_empty() || NOT_CLINICAL.split(' ').any(|it| it == kind) => return None,
            _ => Self::Other,
        })
    }
}

/// A hospital's own code `adr` may as well mean an adverse drug reaction.
fn is_directive(resource: &Value) -> bool {
    let codings =
        ["scope", "category", "type", "code"].map(|it| at(resource, &format!("{it}.coding")));
    codings.concat().into_iter().any(|it| {
        let code = word(it, "code");
        let is_standard = code.contains(|it: char| it.is_ascii_digit())
            || resource["resourceType"] == "Consent"
            || word(it, "system").contains("hl7.org");
        is_standard && DIRECTIVE_CODES.contains(&code)
    })
}
