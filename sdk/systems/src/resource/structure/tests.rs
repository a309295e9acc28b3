#![allow(clippy::unwrap_used, reason = "a test that cannot go on should stop")]

use carecord_proto::testdata;
use serde_json::json;

use super::*;

#[test]
fn all_examples_of_hl7_and_all_of_synthea_are_sound() {
    for folder in ["fhir-r4-examples", "synthea-r4", "ips"] {
        let Some(folder) = testdata::path(folder) else {
            testdata::skipped(folder);
            continue;
        };
        let mut count = 0;
        for path in std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()) {
            let file: Value =
                serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap_or_default();
            let inner = crate::resource::at(&file, "entry.resource");
            for resource in
                inner.into_iter().chain([&file]).filter(|it| it["resourceType"].is_string())
            {
                assert_eq!(check(resource), Ok(()), "{}", path.display());
                count += 1;
            }
        }
        assert!(count > 100);
    }
}

#[test]
fn a_fault_is_named_by_its_place_and_never_by_its_text() {
    let faults = [
        ("status", json!(7), "/status is not of type code"),
        ("category", json!({"text": "x"}), "/category is not a list"),
        ("effectiveDateTime", json!("2021-02-30"), "/effectiveDateTime is not of type dateTime"),
        ("valueQuantity", json!({"value": "7"}), "/valueQuantity/value is not of type decimal"),
        ("has HIV", json!(true), "/? is not an element here"),
        ("id", json!("../x"), "/id is not an id"),
        (
            "contained",
            json!([{"resourceType": "Observation", "status": "final"}]),
            "/contained/0/code is missing",
        ),
    ];
    for (name, value, expected) in faults {
        let mut resource =
            json!({"resourceType": "Observation", "status": "final", "code": {"text": "x"}});
        resource[name] = value;
        assert_eq!(check(&resource).unwrap_err().to_string(), expected);
    }
}
