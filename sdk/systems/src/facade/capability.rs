//! What the facade says that it can do.

use serde_json::{Value, json};

use super::Facade;
use super::search::parameters;

const INTERACTIONS: [&str; 7] =
    ["read", "vread", "history-instance", "search-type", "create", "update", "delete"];
const OPERATIONS: [(&str, &str); 4] = [
    ("everything", "http://hl7.org/fhir/OperationDefinition/Patient-everything"),
    ("summary", "http://hl7.org/fhir/uv/ips/OperationDefinition/summary"),
    ("export", "http://hl7.org/fhir/uv/bulkdata/OperationDefinition/patient-export"),
    ("warnings", "urn:carecord:operation:warnings"),
];

pub(super) fn statement(Facade { origin, base, admitting, .. }: &Facade) -> Value {
    let resource = |(kind, known): (&&str, &Vec<parameters::Parameter>)| {
        let interactions = INTERACTIONS
            .iter()
            .filter(|it| (*kind, **it) != ("Patient", "create") || admitting.is_some());
        let mut resource = json!({
            "type": kind, "interaction": Vec::from_iter(interactions.map(|code| json!({"code": code}))), "versioning": "versioned-update",
            "conditionalCreate": true, "searchParam": Vec::from_iter(known.iter().map(|it| json!({"name": it.name, "type": it.kind}))),
        });
        if *kind == "Patient" {
            resource["operation"] = OPERATIONS
                .iter()
                .map(|(name, definition)| json!({"name": name, "definition": definition}))
                .collect();
        }
        resource
    };
    let endpoints = ["authorize", "token"]
        .map(|name| json!({"url": name, "valueUri": format!("{origin}/{name}")}));
    let security = json!({
        "service": [{"coding": [{"system": "http://terminology.hl7.org/CodeSystem/restful-security-service", "code": "SMART-on-FHIR"}]}],
        "extension": [{"url": "http://fhir-registry.smarthealthit.org/StructureDefinition/oauth-uris", "extension": endpoints}],
    });
    let resources = Vec::from_iter(parameters::ALL.iter().map(resource));
    json!({
        "resourceType": "CapabilityStatement", "status": "active", "date": carecord_client::clock::moment(carecord_client::clock::now_unix_s()),
        "kind": "instance", "software": {"name": "Carecord", "version": env!("CARGO_PKG_VERSION")},
        "implementation": {"description": "The records that one person may open", "url": base},
        "fhirVersion": "4.0.1", "format": ["json", "application/fhir+json"],
        "rest": [{"mode": "server", "security": security, "resource": resources, "interaction": [{"code": "transaction"}]}],
    })
}

pub(super) fn smart(origin: &str) -> Value {
    json!({
        "authorization_endpoint": format!("{origin}/authorize"), "token_endpoint": format!("{origin}/token"),
        "grant_types_supported": ["authorization_code"], "response_types_supported": ["code"], "code_challenge_methods_supported": ["S256"],
        "scopes_supported": ["launch", "launch/patient", "patient/*.cruds"],
        "capabilities": [
            "launch-ehr", "launch-standalone", "authorize-post", "client-public", "context-ehr-patient", "context-standalone-patient",
            "permission-patient", "permission-v1", "permission-v2",
        ],
    })
}
