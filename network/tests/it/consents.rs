//! FHIR Consent by commands.

use serde_json::{Value, json};

use crate::support::Running;

const IMPORT: &str = "consent import consent.json --as alice --who Patient/1=alice \
                      --who Organization/a=HospitalA --who Practitioner/z=zoe";

fn concept(system: &str, code: &str) -> Value {
    let system = format!("http://terminology.hl7.org/CodeSystem/{system}");
    json!({"coding": [{"system": system, "code": code}]})
}

fn actor(reference: &str) -> Value {
    json!([{"role": concept("v3-ParticipationType", "PRCP"), "reference": {"reference": reference}}])
}

/// All of a hospital may read, but for this.
fn consent(exception: &Value) -> Value {
    json!({
        "resourceType": "Consent", "status": "active", "patient": {"reference": "Patient/1"},
        "scope": concept("consentscope", "patient-privacy"), "policyRule": concept("v3-ActCode", "OPTOUT"),
        "provision": {"actor": actor("Organization/a"), "provision": [exception]},
    })
}

#[test]
fn a_consent_holds_with_its_denial_or_not_at_all_and_comes_back_from_its_export() {
    let zoe = "zoe --organisation HospitalA --role practitioner";
    let network = Running::with_people(&[
        "alice",
        "doctor-a",
        zoe,
        "bob --organisation HospitalA --role patient",
    ]);
    network.write("note.txt", &"a note");
    let added = network.run("record add note.txt --as alice");
    let record = added["record"]["id"].as_str().unwrap();
    let opens = |who: &str| {
        let _ = std::fs::remove_file(network.path("opened"));
        network.attempt(&format!("record open {record} --out opened --as {who}")).is_ok()
    };
    let grants = || network.run("consent list --as alice")["grants"].as_array().unwrap().clone();

    network.write("consent.json", &consent(&json!({"dataPeriod": {"end": "2015"}})));
    assert!(network.attempt(IMPORT).unwrap_err().contains("/provision/provision/0/dataPeriod"));
    let but_zoe = consent(&json!({"actor": actor("Practitioner/z")}));
    let mut all_but_zoe = but_zoe.clone();
    all_but_zoe["policyRule"] = concept("v3-ActCode", "OPTIN");
    all_but_zoe["provision"]["type"] = "permit".into();
    network.write("consent.json", &all_but_zoe);
    assert!(network.attempt(IMPORT).unwrap_err().contains("the file permits everybody"));
    let mut opt_out = but_zoe.clone();
    opt_out.as_object_mut().unwrap().remove("provision");
    for (file, expected) in [
        (
            consent(&json!({"period": {"start": "2090", "end": "2020"}})).to_string(),
            "ends before it begins",
        ),
        (format!("{but_zoe}\n{opt_out}"), "results in no grant"),
        (
            format!("{but_zoe}\n{}", json!({"resourceType": "Patient", "contained": [opt_out]})),
            "contains a Consent",
        ),
        (but_zoe.to_string().replacen('{', r#"{"provision": {},"#, 1), "a field twice"),
    ] {
        network.write("consent.json", &file);
        assert!(network.attempt(IMPORT).unwrap_err().contains(expected), "{expected}");
    }
    network.write("consent.json", &but_zoe);
    network.run(&format!("{IMPORT} --dry-run"));
    assert!(grants().is_empty());

    network.run(IMPORT);
    network.run(IMPORT);
    assert_eq!((grants().len(), opens("doctor-a"), opens("zoe")), (2, true, false));
    assert!(!opens("bob"), "a permit to a hospital is none to its other patients");

    network.run("consent export --out all.json --as alice");
    for grant in grants() {
        network.run(&format!("consent revoke {} --as alice", grant["id"].as_str().unwrap()));
    }
    assert!(!opens("doctor-a"));
    assert!(
        network.attempt("consent import all.json --as alice").unwrap_err().contains("was revoked")
    );
    let exported = std::fs::read_to_string(network.path("all.json")).unwrap();
    network.write("all.json", &exported.replace(r#""id": ""#, r#""id": "new-"#));
    network.run("consent import all.json --as alice");
    assert_eq!((grants().len(), opens("doctor-a"), opens("zoe")), (4, true, false));
}
