//! FHIR R4 for a synthetic patient, as one hospital's EHR would have it.

mod visit;

use serde_json::{Value, json};

use super::calendar::Calendar;
use super::data::{Allergy, Catalogue, Hospital, Patient};

/// One patient at one hospital.
pub(super) struct Ehr<'a> {
    pub(super) catalogue: &'a Catalogue,
    pub(super) calendar: Calendar,
    pub(super) hospital: &'a Hospital,
    pub(super) patient: &'a Patient,
    /// The medical record number, which is also the id of the Patient resource.
    pub(super) number: &'a str,
}

impl Ehr<'_> {
    /// A collection of resources, each labelled as test data.
    pub(super) fn bundle(&self, resources: Vec<Value>) -> Value {
        let entry = |mut resource: Value| {
            resource["meta"] = json!({"security": term("v3-ActReason", "HTEST")["coding"]});
            let [kind, id] =
                ["resourceType", "id"].map(|it| resource[it].as_str().unwrap_or_default());
            let url = format!("https://{}/fhir/{kind}/{id}", self.hospital.domain);
            json!({"fullUrl": url, "resource": without_nulls(resource)})
        };
        let entries = Vec::from_iter(resources.into_iter().map(entry));
        json!({"resourceType": "Bundle", "type": "collection", "entry": entries})
    }

    pub(super) fn registration(&self) -> Value {
        let Patient { given, family, gender, born, .. } = self.patient;
        json!({
            "resourceType": "Patient", "id": self.number,
            "identifier": [{
                "type": term("v2-0203", "MR"), "value": self.number,
                "system": format!("https://{}/mrn", self.hospital.domain),
                "assigner": {"display": self.hospital.name},
            }],
            "name": [{"use": "official", "family": family, "given": [given]}],
            "gender": gender, "birthDate": born,
        })
    }

    pub(super) fn allergy(&self, index: usize, allergy: &Allergy) -> Value {
        json!({
            "resourceType": "AllergyIntolerance", "id": format!("{}-{index}", self.number),
            "clinicalStatus": term("allergyintolerance-clinical", "active"),
            "verificationStatus": term("allergyintolerance-verification", "confirmed"),
            "type": "allergy", "category": [allergy.category], "criticality": allergy.criticality,
            "code": allergy.to.0, "patient": self.subject(),
            "recordedDate": self.calendar.date(allergy.days_ago),
            "reaction": [{"manifestation": [allergy.reaction.0], "severity": allergy.severity}],
        })
    }

    fn subject(&self) -> Value {
        json!({"reference": format!("Patient/{}", self.number)})
    }
}

/// A concept of one of HL7's own code systems.
pub(super) fn term(system: &str, code: &str) -> Value {
    json!({"coding": [{"system": format!("http://terminology.hl7.org/CodeSystem/{system}"), "code": code}]})
}

/// FHIR leaves an absent element out.
fn without_nulls(value: Value) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(without_nulls).collect(),
        Value::Object(fields) => {
            let present = fields.into_iter().filter(|(_, it)| !it.is_null());
            present.map(|(name, it)| (name, without_nulls(it))).collect()
        }
        other => other,
    }
}
