use serde_json::{Value, json};

use super::*;
use crate::sync::placing::{group, place};

const VISIT: &str = "Encounter/e";

fn resource(name: &str, mut fields: Value) -> Value {
    let (kind, id) = name.split_once('/').unwrap();
    fields["resourceType"] = kind.into();
    fields["id"] = id.into();
    fields
}

fn at_visit(name: &str, mut fields: Value) -> Value {
    fields["encounter"] = json!({"reference": VISIT});
    resource(name, fields)
}

fn vital_sign() -> Value {
    json!({"category": [{"coding": [{"code": "vital-signs"}]}]})
}

fn chart() -> Resources {
    Resources::of([
        resource(VISIT, json!({})),
        at_visit("Claim/bill", json!({})),
        at_visit("Condition/depression", json!({})),
        at_visit(
            "MedicationRequest/one",
            json!({"medicationReference": {"reference": "Medication/d"}}),
        ),
        resource("Medication/d", json!({})),
        at_visit("DiagnosticReport/r", json!({"result": [{"reference": "Observation/panel"}]})),
        at_visit("Observation/panel", json!({"hasMember": [{"reference": "Observation/member"}]})),
        resource("Observation/member", json!({})),
        at_visit("Observation/weight", vital_sign()),
        at_visit("Observation/pulse", vital_sign()),
        resource("MedicationRequest/sertraline", json!({})),
        resource("MedicationRequest/warfarin", json!({})),
    ])
}

/// The one part of each resource. `closed` has the resources of hidden records, each with its part.
fn placed(
    resources: &Resources,
    stored: &Stored<'_>,
    closed: &[(&str, &str)],
) -> BTreeMap<String, String> {
    let withheld = closed.iter().map(|(name, part)| (*name, BTreeSet::from([*part]))).collect();
    let groups = group(resources, &withheld);
    let chosen = choose(&entries(resources, &groups), stored);
    let places = place(resources, groups, &chosen, &withheld);
    assert_eq!(places.len(), resources.all.len(), "a resource is lost");
    let only = |(name, parts): (&str, BTreeSet<&str>)| {
        assert_eq!(parts.len(), 1, "{name} is duplicated");
        (name.to_owned(), parts.into_iter().collect())
    };
    places.into_iter().map(only).collect()
}

#[test]
fn each_entry_has_a_part_with_what_only_it_needs() {
    let expected = [
        ("Claim/bill", VISIT),
        ("Condition/depression", "Condition/depression in Encounter/e"),
        ("DiagnosticReport/r", "DiagnosticReport/r in Encounter/e"),
        (VISIT, VISIT),
        ("Medication/d", "MedicationRequest/one in Encounter/e"),
        ("MedicationRequest/one", "MedicationRequest/one in Encounter/e"),
        ("MedicationRequest/sertraline", "MedicationRequest/sertraline"),
        ("MedicationRequest/warfarin", "MedicationRequest/warfarin"),
        ("Observation/member", "DiagnosticReport/r in Encounter/e"),
        ("Observation/panel", "DiagnosticReport/r in Encounter/e"),
        ("Observation/pulse", "Observation vital-signs in Encounter/e"),
        ("Observation/weight", "Observation vital-signs in Encounter/e"),
    ];
    let expected = expected.map(|(name, part)| (name.to_owned(), part.to_owned()));
    assert_eq!(placed(&chart(), &Stored::default(), &[]), BTreeMap::from(expected));
}

#[test]
fn the_open_records_of_an_earlier_release_are_divided_and_its_hidden_ones_are_not() {
    let stored =
        Stored { parts: BTreeSet::from([VISIT, "MedicationRequest"]), ..Stored::default() };
    let closed = [
        ("MedicationRequest/sertraline", "MedicationRequest"),
        ("MedicationRequest/warfarin", "MedicationRequest"),
    ];
    let parts = placed(&chart(), &stored, &closed);
    assert_eq!(parts["Condition/depression"], "Condition/depression in Encounter/e");
    for (name, part) in closed {
        assert_eq!(parts[name], part);
    }
}

#[test]
fn an_entry_that_must_stay_keeps_its_results_and_its_drug_in_the_visit() {
    let staying = BTreeSet::from(["DiagnosticReport/r", "MedicationRequest/one"]);
    let parts = placed(&chart(), &Stored { staying, ..Stored::default() }, &[]);
    for name in ["DiagnosticReport/r", "Observation/member", "Medication/d"] {
        assert_eq!(parts[name], VISIT);
    }
    assert_ne!(parts["Condition/depression"], VISIT);
}

#[test]
fn a_hidden_entry_stays_in_its_record_when_the_source_moves_it_to_a_visit() {
    let closed = [("Condition/depression", "Condition/depression")];
    assert_eq!(placed(&chart(), &Stored::default(), &closed)["Condition/depression"], closed[0].1);
}

#[test]
fn a_result_keeps_its_own_record_when_a_report_lists_it_later() {
    let own = "Observation/member in Encounter/e";
    let stored = Stored { parts: BTreeSet::from([own]), ..Stored::default() };
    assert_eq!(placed(&chart(), &stored, &[])["Observation/member"], own);
}

#[test]
fn the_results_of_a_long_stay_leave_room_for_later_diagnoses() {
    let numbered = |kind: &'static str| {
        (0..100).map(move |number| at_visit(&format!("{kind}/{number}"), json!({})))
    };
    let first = placed(&Resources::of(numbered("Observation")), &Stored::default(), &[]);
    let parts = BTreeSet::from_iter(first.values().map(String::as_str));
    assert_eq!(parts.len(), 1 + RESULT_LIMITS.visit);

    let later = Resources::of(numbered("Observation").chain(numbered("Condition")));
    let second = placed(&later, &Stored { parts, ..Stored::default() }, &[]);
    assert!(first.iter().all(|(name, part)| second[name] == *part));
    assert_eq!(BTreeSet::from_iter(second.values()).len(), 1 + LIMITS.visit);
}

#[test]
fn the_newest_results_of_a_large_chart_get_the_records() {
    let result = |year: usize| {
        resource(&format!("Observation/{year}"), json!({"effectiveDateTime": format!("{year}")}))
    };
    let parts = placed(&Resources::of((1400..2020).map(result)), &Stored::default(), &[]);
    assert_eq!(BTreeSet::from_iter(parts.values()).len(), 1 + RESULT_LIMITS.chart);
    assert_eq!(parts["Observation/2019"], "Observation/2019");
    assert_eq!(parts["Observation/1400"], "Observation");
}
