//! A claim as the hospital sent it, for an insurer's own system.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Filed;

/// The resources that say who bills, where, and under which policy. Clinical ones need a consent of their own.
const ADMINISTRATIVE: [&str; 5] =
    ["Coverage", "Location", "Organization", "Practitioner", "PractitionerRole"];
/// A repeated export can differ in these, although the claim is the same.
const INCIDENTAL: [&str; 3] = ["created", "meta", "text"];

/// A claim's own text. Nothing checks it against the lines on the ledger.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct AsSent {
    /// `fhir` for a Claim resource, or `bill` for a bill of the JavaScript SDK.
    pub format: String,
    /// The JSON.
    pub text: String,
    /// The JSON of the file's administrative resources that it refers to, by reference.
    pub referenced: BTreeMap<String, String>,
}

impl Filed<'_> {
    /// The claim's text, with the providers, places and coverages that it refers to.
    pub fn as_sent(&self) -> AsSent {
        let mut references = Vec::new();
        let claim = serde_json::from_str(self.resource.text).unwrap_or_default();
        collect_references(&claim, &mut references);
        let mut referenced = BTreeMap::new();
        for reference in references.into_iter().filter(|reference| !reference.starts_with('#')) {
            let target = self.document.resolve(&self.resource, reference);
            if let Some(target) = target.filter(|target| ADMINISTRATIVE.contains(&target.kind)) {
                referenced.insert(reference.to_owned(), target.text.to_owned());
            }
        }
        AsSent { format: "fhir".to_owned(), text: self.resource.text.to_owned(), referenced }
    }
}

impl AsSent {
    /// A text that is equal for two exports of one claim, and differs after any correction.
    pub fn content(&self) -> String {
        let mut claim: Value = serde_json::from_str(&self.text).unwrap_or_default();
        if let Some(fields) = claim.as_object_mut() {
            fields.retain(|name, _| !INCIDENTAL.contains(&name.as_str()));
        }
        claim.sort_all_objects();
        claim.to_string()
    }
}

fn collect_references<'a>(value: &'a Value, found: &mut Vec<&'a str>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect_references(item, found)),
        Value::Object(fields) => {
            found.extend(value["reference"].as_str());
            fields.values().for_each(|field| collect_references(field, found));
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::filed;
    use crate::fhir::read::Document;

    fn sent(note: &str, created: &str) -> super::AsSent {
        let claim = json!({
            "resourceType": "Claim", "created": created, "supportingInfo": [{"valueString": note}],
            "provider": {"reference": "Organization/1"}, "diagnosis": [{"diagnosisReference": {"reference": "Condition/1"}}],
        });
        let others =
            ["Organization", "Condition"].map(|kind| json!({"resourceType": kind, "id": "1"}));
        let entries = Vec::from_iter(
            [&claim].into_iter().chain(&others).map(|resource| json!({"resource": resource})),
        );
        let file = json!({"resourceType": "Bundle", "type": "collection", "entry": entries});
        filed(&Document::read(file.to_string().as_bytes()).unwrap())[0].as_sent()
    }

    #[test]
    fn a_claim_takes_its_provider_along_and_no_clinical_resource() {
        let claim = sent("131", "2026-01-01");
        assert_eq!(Vec::from_iter(claim.referenced.keys()), ["Organization/1"]);
        assert_eq!(claim.content(), sent("131", "2026-01-02").content());
        assert_ne!(claim.content(), sent("111", "2026-01-01").content());
    }
}
