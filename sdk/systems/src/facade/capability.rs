//! What the facade says that it can do.

use serde_json::{Value, json};

use super::Facade;
use super::scopes::CONTEXT;
use super::search::parameters::{self, Parameter};

const READS: [&str; 4] = ["read", "vread", "history-instance", "search-type"];
const WRITES: [(&str, &str); 3] = [
    ("create", "The resource must be about one patient who allows the user to write."),
    ("update", "Only for resources that the user wrote through this API."),
    ("delete", "Only for resources that the user wrote through this API."),
];
const OPERATIONS: [(&str, &str); 5] = [
    ("chart", "urn:carecord:operation:chart"),
    ("everything", "http://hl7.org/fhir/OperationDefinition/Patient-everything"),
    ("summary", "http://hl7.org/fhir/uv/ips/OperationDefinition/summary"),
    ("export", "http://hl7.org/fhir/uv/bulkdata/OperationDefinition/patient-export"),
    ("warnings", "urn:carecord:operation:warnings"),
];
/// The elements from which a write learns its patient.
const OWNERS: [&str; 4] = ["subject", "patient", "beneficiary", "for"];

pub(super) fn statement(facade: &Facade) -> Value {
    let Facade { origin, base, .. } = facade;
    let endpoints = ["authorize", "token"]
        .map(|name| json!({"url": name, "valueUri": format!("{origin}/{name}")}));
    let security = json!({
        "service": [{"coding": [{"system": "http://terminology.hl7.org/CodeSystem/restful-security-service", "code": "SMART-on-FHIR"}]}],
        "extension": [{"url": "http://fhir-registry.smarthealthit.org/StructureDefinition/oauth-uris", "extension": endpoints}],
    });
    let resources =
        Vec::from_iter(parameters::ALL.iter().map(|(kind, it)| resource(facade, kind, it)));
    let transaction = json!({"code": "transaction", "documentation": "Only entries that POST a new resource, without a condition, for one patient."});
    let export = json!({"name": "export", "definition": "http://hl7.org/fhir/uv/bulkdata/OperationDefinition/export"});
    json!({
        "resourceType": "CapabilityStatement", "status": "active", "date": carecord_client::clock::moment(carecord_client::clock::now_unix_s()),
        "kind": "instance", "software": {"name": "Carecord", "version": env!("CARGO_PKG_VERSION")},
        "implementation": {"description": "The records that one person may open", "url": base},
        "fhirVersion": "4.0.1", "format": ["json", "application/fhir+json"],
        "rest": [{"mode": "server", "security": security, "resource": resources, "interaction": [transaction], "operation": [export]}],
    })
}

fn resource(facade: &Facade, kind: &str, known: &[Parameter]) -> Value {
    let is_writable = match parameters::find(kind, "patient") {
        _ if kind == "Patient" => facade.admitting.is_some(),
        patient => facade.shelf.is_patient || patient.is_some_and(|it| OWNERS.contains(&it.paths)),
    };
    let writes = WRITES.iter().filter(|_| is_writable);
    let interactions = (READS.iter().map(|code| json!({"code": code})))
        .chain(writes.map(|(code, limit)| json!({"code": code, "documentation": limit})));
    let references = known.iter().filter(|it| it.kind == "reference");
    let includes = Vec::from_iter(references.map(|it| format!("{kind}:{}", it.name)));
    let mut resource = json!({
        "type": kind, "interaction": Vec::from_iter(interactions),
        "versioning": if is_writable { "versioned-update" } else { "versioned" },
        "updateCreate": false, "conditionalCreate": is_writable, "conditionalUpdate": false, "conditionalDelete": "not-supported",
        "searchRevInclude": ["Provenance:target"],
        "searchParam": Vec::from_iter(known.iter().map(|it| json!({"name": it.name, "type": it.kind}))),
    });
    if !includes.is_empty() {
        resource["searchInclude"] = includes.into();
    }
    if kind == "Patient" {
        resource["operation"] = OPERATIONS
            .iter()
            .map(|(name, definition)| json!({"name": name, "definition": definition}))
            .collect();
    }
    resource
}

pub(super) fn smart(facade: &Facade) -> Value {
    let mut configuration = oauth(facade);
    configuration["capabilities"] = json!([
        "launch-ehr",
        "launch-standalone",
        "authorize-post",
        "client-public",
        "context-ehr-patient",
        "context-standalone-patient",
        "permission-patient",
        "permission-v1",
        "permission-v2",
        "sso-openid-connect",
    ]);
    configuration
}

pub(super) fn openid(facade: &Facade) -> Value {
    let mut configuration = oauth(facade);
    configuration["subject_types_supported"] = json!(["public"]);
    configuration["id_token_signing_alg_values_supported"] = json!(["RS256"]);
    configuration["token_endpoint_auth_methods_supported"] = json!(["none"]);
    configuration["claims_supported"] =
        json!(["iss", "sub", "aud", "iat", "exp", "nonce", "fhirUser"]);
    configuration
}

fn oauth(Facade { origin, base, .. }: &Facade) -> Value {
    let scopes = [&CONTEXT[..], &["patient/*.cruds"]].concat();
    json!({
        "issuer": base, "jwks_uri": format!("{origin}/jwks"),
        "authorization_endpoint": format!("{origin}/authorize"), "token_endpoint": format!("{origin}/token"),
        "grant_types_supported": ["authorization_code"], "response_types_supported": ["code"], "code_challenge_methods_supported": ["S256"],
        "scopes_supported": scopes,
    })
}
