//! The trail as FHIR R4: an AuditEvent for each entry, by IHE's profiles (BALP) where one fits, and Provenance of what was written.
//!
//! Everybody is named by their pseudonym; a client that knows names may put them in.

use carecord_health::audit::{Act, Entry, Kind, LoggedAction};
use carecord_health::vocabulary::Decision;
use serde_json::{Value, json};

use super::date::instant;

const BALP: &str = "https://profiles.ihe.net/ITI/BALP";
const TERMINOLOGY: &str = "http://terminology.hl7.org/CodeSystem";
const DICOM: &str = "http://dicom.nema.org/resources/ontology/DCM";
/// The longest id that FHIR has is 64 characters: this much of the transaction's, a dash and the object's.
const TX_CHARS: usize = 31;

/// An act in FHIR's words.
struct Deed {
    /// The RESTful interaction that it amounts to.
    interaction: &'static str,
    /// The type of what was touched.
    resource: &'static str,
    /// What it did to the data, if it wrote some: a word of HL7's DataOperation.
    operation: Option<&'static str>,
}

impl Deed {
    fn of(entry: &LoggedAction) -> Self {
        let (interaction, resource, operation) = match entry.kind {
            Kind::List => ("read", "List", None),
            Kind::PassKey => ("operation", "DocumentReference", None),
            Kind::Act(Act::Open) => ("read", "DocumentReference", None),
            Kind::Act(Act::Add) => ("create", "DocumentReference", Some("CREATE")),
            Kind::Act(Act::AddVersion) => ("update", "DocumentReference", Some("UPDATE")),
            Kind::Act(Act::Retract) | Kind::Withdraw => {
                ("update", "DocumentReference", Some("NULLIFY"))
            }
            Kind::Act(Act::Erase) => ("delete", "DocumentReference", Some("DELETE")),
            Kind::Act(Act::Hide | Act::Unhide) => ("update", "DocumentReference", None),
            Kind::Act(Act::Grant) => ("create", "Consent", Some("CREATE")),
            Kind::Act(Act::Amend) => ("update", "Consent", Some("UPDATE")),
            Kind::Act(Act::Revoke) | Kind::EndAccess => ("update", "Consent", Some("ABORT")),
            Kind::Act(Act::Claim) => ("create", "Claim", Some("CREATE")),
            _ => ("operation", "Basic", None),
        };
        Self { interaction, resource, operation }
    }

    /// The letter of AuditEvent.action, and IHE's profile of a successful act on a patient's data.
    fn action(&self) -> (&'static str, Option<&'static str>) {
        match self.interaction {
            "read" => ("R", Some("PatientRead")),
            "create" => ("C", Some("PatientCreate")),
            "update" => ("U", Some("PatientUpdate")),
            "delete" => ("D", None),
            _ => ("E", None),
        }
    }
}

/// The AuditEvent of an entry of the ledger channel `channel`.
pub fn audit_event(entry: &Entry, channel: &str) -> Value {
    let entry = &LoggedAction::from(entry);
    let deed = Deed::of(entry);
    let (action, profile) = deed.action();
    let permitted = entry.decision == Decision::Permit;
    let mut event = json!({
        "resourceType": "AuditEvent",
        "id": id(entry),
        "type": coding("audit-event-type", "rest"),
        "subtype": [{"system": "http://hl7.org/fhir/restful-interaction", "code": deed.interaction}],
        "action": action,
        "recorded": instant(entry.at),
        "outcome": if permitted { "0" } else { "8" },
        "agent": agents(entry, &deed, channel),
        "source": {
            "observer": {"type": "Device", "identifier": {"value": channel}},
            "type": [coding("security-source-type", "4")],
        },
        "entity": entities(entry, &deed),
    });
    if entry.is_unjustified {
        event["outcomeDesc"] = json!("a review found the emergency access unjustified");
    } else if matches!(entry.kind, Kind::Step(_) | Kind::Unknown(_)) {
        event["outcomeDesc"] = json!(entry.kind);
    } else if let Some(ground) = entry.ground {
        event["outcomeDesc"] =
            json!(format!("by a records office, on the ground {}", ground.as_str()));
    } else if entry.kind == Kind::PassKey {
        event["outcomeDesc"] = json!("the record's key was passed on");
    } else if !permitted {
        event["outcomeDesc"] = json!("no consent, or no such record");
    }
    if let Some(profile) = profile.filter(|_| permitted && entry.patient.is_some()) {
        let url = format!("{BALP}/StructureDefinition/IHE.BasicAudit.{profile}");
        event["meta"] = json!({"profile": [url]});
    }
    event
}

/// The Provenance of what an entry tells of, if it wrote or ended something.
pub fn provenance(entry: &Entry) -> Option<Value> {
    let entry = &LoggedAction::from(entry);
    let deed = Deed::of(entry);
    let operation = deed.operation.filter(|_| entry.decision == Decision::Permit)?;
    Some(json!({
        "resourceType": "Provenance",
        "id": id(entry),
        "target": [{"reference": format!("{}/{}", deed.resource, touched(entry))}],
        "recorded": instant(entry.at),
        "activity": {"coding": [coding("v3-DataOperation", operation)]},
        "agent": [{
            "type": {"coding": [coding("provenance-participant-type", "author")]},
            "who": actor(entry),
            "onBehalfOf": {"type": "Organization", "identifier": {"value": entry.org}},
        }],
    }))
}

/// The organisation's client, the ledger, and who acted; the two machines are named by the direction in which data went.
fn agents(entry: &LoggedAction, deed: &Deed, channel: &str) -> Value {
    let reads = deed.interaction == "read";
    let (client, server, user) =
        if reads { ("110152", "110153", "IRCP") } else { ("110153", "110152", "AUT") };
    let machine = |code: &str, name: &str| {
        json!({
            "type": {"coding": [{"system": DICOM, "code": code}]},
            "who": {"type": "Device", "identifier": {"value": name}},
            "requestor": false,
            "network": {"address": name, "type": "1"},
        })
    };
    let mut person = json!({
        "type": {"coding": [coding("v3-ParticipationType", user)]},
        "who": actor(entry),
        "requestor": true,
    });
    if let Some(purpose) = entry.purpose {
        let reason = json!({"coding": [coding("v3-ActReason", purpose.as_str())]});
        person["purposeOfUse"] = json!([reason]);
    }
    json!([machine(client, entry.org.as_str()), machine(server, channel), person])
}

/// What was touched, whose it is, the consents that decided, and the transaction.
fn entities(entry: &LoggedAction, deed: &Deed) -> Value {
    let mut entities = vec![json!({
        "what": {"reference": format!("{}/{}", deed.resource, touched(entry))},
        "type": coding("audit-entity-type", "2"),
        "role": coding("object-role", "4"),
    })];
    entities.extend(entry.patient.iter().map(|patient| {
        json!({
            "what": {"reference": format!("Patient/{patient}")},
            "type": coding("audit-entity-type", "1"),
            "role": coding("object-role", "1"),
        })
    }));
    entities.extend(entry.grants.iter().map(|grant| {
        json!({
            "what": {"reference": format!("Consent/{grant}")},
            "type": {"system": "http://hl7.org/fhir/resource-types", "code": "Consent"},
        })
    }));
    entities.push(json!({
        "what": {"identifier": {"value": entry.tx}},
        "type": {"system": format!("{BALP}/CodeSystem/BasicAuditEntityType"), "code": "XrequestId"},
    }));
    Value::Array(entities)
}

fn actor(entry: &LoggedAction) -> Value {
    match entry.patient.as_ref() == Some(&entry.actor) {
        true => json!({"reference": format!("Patient/{}", entry.actor)}),
        false => json!({"identifier": {"value": entry.actor}}),
    }
}

/// The id of the resource that an entry is about. The ending of a person's access is about the denial that it wrote.
fn touched(entry: &LoggedAction) -> &carecord_health::ids::Id {
    entry.grants.first().filter(|_| entry.kind == Kind::EndAccess).unwrap_or(&entry.object)
}

fn id(entry: &LoggedAction) -> String {
    let start = entry.tx.get(..TX_CHARS).unwrap_or(&entry.tx);
    format!("{start}-{}", entry.object)
}

fn coding(system: &str, code: &str) -> Value {
    json!({"system": format!("{TERMINOLOGY}/{system}"), "code": code})
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(act: Act, decision: Decision) -> Entry {
        let id = |digit: &str| digit.repeat(32);
        serde_json::from_value(json!({
            "act": act, "object": id("a"), "actor": id("b"), "org": "HospitalAMSP",
            "patient": id("c"), "purpose": "TREAT", "decision": decision, "grants": [id("d")],
            "at": 1_800_000_000, "tx": "e".repeat(64),
        }))
        .unwrap()
    }

    #[test]
    fn a_permitted_reading_follows_the_profile_and_names_the_consent() {
        let event = audit_event(&entry(Act::Open, Decision::Permit), "care");
        let profile = event["meta"]["profile"][0].as_str().unwrap();
        assert!(profile.ends_with("/IHE.BasicAudit.PatientRead"), "{profile}");
        assert_eq!(event["recorded"], "2027-01-15T08:00:00Z");
        assert_eq!(event["id"].as_str().unwrap().len(), 64);
        let consent = format!("Consent/{}", "d".repeat(32));
        let entities = event["entity"].as_array().unwrap();
        assert!(entities.iter().any(|entity| entity["what"]["reference"] == consent.as_str()));
    }

    #[test]
    fn a_denial_is_a_failure_without_the_profile_of_successes() {
        let event = audit_event(&entry(Act::Open, Decision::Deny), "care");
        assert_eq!((event["outcome"].as_str(), event.get("meta")), (Some("8"), None));
        assert_eq!(provenance(&entry(Act::Add, Decision::Deny)), None);
    }

    #[test]
    fn an_unjustified_emergency_is_not_described_as_a_denied_access() {
        let event = audit_event(&entry(Act::Review, Decision::Deny), "care");
        assert_eq!(event["outcomeDesc"], "a review found the emergency access unjustified");
    }

    #[test]
    fn what_was_written_has_its_provenance_and_what_was_read_has_none() {
        let written = provenance(&entry(Act::Add, Decision::Permit)).unwrap();
        assert_eq!(written["activity"]["coding"][0]["code"], "CREATE");
        assert_eq!(provenance(&entry(Act::Open, Decision::Permit)), None);
    }
}
