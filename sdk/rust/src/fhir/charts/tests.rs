use super::*;
use crate::fhir::read::Document;

fn files(texts: &[(&str, &str)]) -> Vec<File> {
    let file = |(name, text): &(&str, &str)| File {
        name: (*name).to_owned(),
        document: Document::read(text.as_bytes()).unwrap(),
    };
    texts.iter().map(file).collect()
}

/// Each chart as `kind/id` of its resources, then what is left out.
fn sorted(texts: &[(&str, &str)]) -> Vec<String> {
    let files = files(texts);
    let Charts { charts, left_out } = Charts::sort(&files);
    let name = |charted: &Charted<'_>| format!("{}/{}", charted.resource.kind, charted.resource.id);
    let chart = |chart: &Chart<'_>| chart.resources.iter().map(name).collect::<Vec<_>>().join(" ");
    charts.iter().map(chart).chain(left_out.iter().map(ToString::to_string)).collect()
}

const ABLE: &str =
    r#"{"resourceType":"Patient","id":"1","name":[{"family":"Able"}],"birthDate":"1980-02-03"}"#;
const BAKER: &str = r#"{"resourceType":"Patient","id":"2","name":[{"family":"Baker"}]}"#;

fn bundle(resources: &[&str]) -> String {
    let entries: Vec<String> =
        resources.iter().map(|resource| format!(r#"{{"resource":{resource}}}"#)).collect();
    format!(
        "{{\"resourceType\":\"Bundle\",\"type\":\"collection\",\"entry\":[\n{}]}}",
        entries.join(",\n")
    )
}

#[test]
fn each_of_a_wards_patients_has_a_chart_and_what_is_nobodys_is_in_none() {
    let ward = bundle(&[
        ABLE,
        BAKER,
        r#"{"resourceType":"Condition","id":"b","subject":{"reference":"Patient/2"}}"#,
        r#"{"resourceType":"Coverage","id":"a","beneficiary":{"reference":"Patient/1"}}"#,
        r#"{"resourceType":"Account","id":"both","subject":[{"reference":"Patient/1"},{"reference":"Patient/2"}]}"#,
        r#"{"resourceType":"Condition","id":"x","subject":{"reference":"Patient/3"}}"#,
        r#"{"resourceType":"Encounter","id":"e"}"#,
        r#"{"resourceType":"Encounter","id":"f"}"#,
    ]);
    assert_eq!(
        sorted(&[("ward.json", &ward)]),
        [
            "Patient/1 Coverage/a",
            "Patient/2 Condition/b",
            "ward.json, line 6: 1 Account, about several patients",
            "ward.json, line 7: 1 Condition, about a patient who is not in these files",
            "ward.json, line 8: 2 Encounter, without a patient",
        ]
    );
}

#[test]
fn what_names_no_patient_goes_with_what_does() {
    let ward = bundle(&[
        ABLE,
        BAKER,
        r#"{"resourceType":"Encounter","id":"a","subject":{"reference":"Patient/1"}}"#,
        r#"{"resourceType":"Provenance","id":"a","target":[{"reference":"Encounter/a"}],"agent":[{"who":{"reference":"Patient/2"}}]}"#,
        r#"{"resourceType":"Observation","id":"a","encounter":{"reference":"Encounter/a"}}"#,
        r#"{"resourceType":"MedicationRequest","id":"a","subject":{"reference":"Patient/1"},"medicationReference":{"reference":"Medication/m"}}"#,
        r#"{"resourceType":"MedicationRequest","id":"b","subject":{"reference":"Patient/2"},"medicationReference":{"reference":"Medication/m"}}"#,
        r#"{"resourceType":"Medication","id":"m","manufacturer":{"reference":"Organization/o"}}"#,
        r#"{"resourceType":"Organization","id":"o"}"#,
        r#"{"resourceType":"DocumentReference","id":"a","subject":{"reference":"Patient/1"},"related":[{"reference":"Binary/2"}]}"#,
        r#"{"resourceType":"DocumentReference","id":"b","subject":{"reference":"Patient/2"},"related":[{"reference":"Binary/2"}]}"#,
        r#"{"resourceType":"Binary","id":"2"}"#,
        r#"{"resourceType":"Appointment","id":"b","participant":[{"actor":{"reference":"Patient/2"}},{"actor":{"reference":"Location/1"}}]}"#,
    ]);
    assert_eq!(
        sorted(&[("ward.json", &ward)]),
        [
            "Patient/1 Encounter/a Provenance/a Observation/a MedicationRequest/a Medication/m Organization/o DocumentReference/a",
            "Patient/2 MedicationRequest/b Medication/m Organization/o DocumentReference/b Appointment/b",
            "ward.json, line 13: 1 Binary, beside what several patients have",
        ]
    );
}

#[test]
fn a_file_of_one_patient_is_theirs_but_not_what_it_says_of_others() {
    let encounter = r#"{"resourceType":"Encounter","id":"e"}"#;
    let other = r#"{"resourceType":"Condition","id":"x","subject":{"reference":"Patient/9"}}"#;
    assert_eq!(
        sorted(&[("able.json", &bundle(&[ABLE, encounter, other])), ("e.json", encounter)]),
        [
            "Patient/1 Encounter/e",
            "able.json, line 4: 1 Condition, about a patient who is not in these files",
            "e.json, line 1: 1 Encounter, without a patient",
        ]
    );
}

#[test]
fn a_patient_may_be_named_by_a_number() {
    let able = r#"{"resourceType":"Patient","id":"1","identifier":[{"system":"mrn","value":"7"}]}"#;
    let of = |id: &str, subject: &str| {
        format!(r#"{{"resourceType":"Condition","id":"{id}","subject":{{{subject}}}}}"#)
    };
    let resources = [
        able.to_owned(),
        of("a", r#""identifier":{"system":"mrn","value":"7"}"#),
        of("b", r#""reference":"Patient?identifier=mrn|7""#),
        of("x", r#""identifier":{"system":"other","value":"7"}"#),
        of("y", r#""display":"somebody""#),
    ];
    assert_eq!(
        sorted(&[("a.json", &bundle(&resources.each_ref().map(String::as_str)))]),
        [
            "Patient/1 Condition/a Condition/b",
            "a.json, line 5: 2 Condition, about a patient who is not in these files",
        ]
    );
}

#[test]
fn a_chart_is_put_together_from_several_files() {
    let conditions = r#"{"resourceType":"Condition","id":"a","subject":{"reference":"Patient/1"}}
{"resourceType":"Condition","id":"b","subject":{"reference":"Patient/2/_history/4"}}"#;
    let people = format!("{ABLE}\n{BAKER}");
    assert_eq!(
        sorted(&[
            ("Condition.ndjson", conditions),
            ("Patient.ndjson", &people),
            ("able.json", ABLE)
        ]),
        ["Condition/a Patient/1", "Condition/b Patient/2"]
    );
}

#[test]
fn two_people_with_one_id_are_two_and_one_person_in_two_files_is_one() {
    let condition = r#"{"resourceType":"Condition","id":"c","subject":{"reference":"Patient/1"}}"#;
    let other = r#"{"resourceType":"Patient","id":"1","name":[{"family":"Other"}]}"#;
    let married = r#"{"resourceType":"Patient","id":"1","name":[{"family":"ABLE"}],"birthDate":"1980-02-03","gender":"male"}"#;
    let found = sorted(&[
        ("a.json", &bundle(&[ABLE, condition])),
        ("b.json", other),
        ("c.ndjson", condition),
    ]);
    assert_eq!(
        found,
        [
            "Patient/1 Condition/c",
            "Patient/1",
            "c.ndjson, line 1: 1 Condition, about several patients"
        ]
    );
    assert_eq!(sorted(&[("a.json", ABLE), ("b.json", married)]), ["Patient/1 Patient/1"]);
    let at = |server: &str, resource: &str| {
        format!(r#"{{"entry":[{{"fullUrl":"https://{server}/Patient/1","resource":{resource}}}]}}"#)
    };
    let two_servers = sorted(&[("a.json", &at("a", ABLE)), ("b.json", &at("b", married))]);
    assert_eq!(two_servers, ["Patient/1", "Patient/1"]);
    assert_eq!(
        sorted(&[("a.json", &at("a", ABLE)), ("b.json", &at("a", other))]),
        ["Patient/1 Patient/1"]
    );
}

#[test]
fn a_page_is_named_as_one_unless_the_others_are_there() {
    let page = |this: u8, next: &str, resource: &str| {
        format!(
            r#"{{"resourceType":"Bundle","type":"searchset","total":2,"link":[
            {{"relation":"self","url":"page{this}"}}{next}],"entry":[{{"resource":{resource}}}]}}"#
        )
    };
    let first = page(1, r#",{"relation":"next","url":"page2"}"#, ABLE);
    let second = page(2, r#",{"relation":"previous","url":"page1"}"#, BAKER);
    let part = "the other pages; this is a part of a longer list: 1 of 2 resources";
    assert_eq!(
        sorted(&[("1.json", &first)]),
        ["Patient/1".to_owned(), format!("1.json: {part}, and a next page exists")]
    );
    assert_eq!(
        sorted(&[("2.json", &second)]),
        ["Patient/2".to_owned(), format!("2.json: {part}, and pages before it exist")]
    );
    assert_eq!(sorted(&[("1.json", &first), ("2.json", &second)]), ["Patient/1", "Patient/2"]);
}

#[test]
fn each_resource_knows_its_encounter() {
    let text = bundle(&[
        ABLE,
        r#"{"resourceType":"Encounter","id":"e","subject":{"reference":"Patient/1"}}"#,
        r#"{"resourceType":"Claim","id":"c","patient":{"reference":"Patient/1"},"item":[{"encounter":[{"reference":"Encounter/e"}]}]}"#,
    ]);
    let files = files(&[("a.json", &text)]);
    let charts = Charts::sort(&files).charts;
    let encounters = charts[0].resources.iter().map(|charted| Some(charted.encounter?.id));
    assert_eq!(encounters.collect::<Vec<_>>(), [None, Some("e"), Some("e")]);
}

#[test]
fn twins_with_one_id_are_two_people() {
    let twin = |given: &str, rest: &str| {
        let name = format!(r#""name":[{{"family":"Able","given":["{given}"]}}]"#);
        let patient = format!(
            r#"{{"resourceType":"Patient","id":"1","birthDate":"2020-01-01",{name}{rest}}}"#
        );
        format!(r#"{{"entry":[{{"fullUrl":"https://a.example/Patient/1","resource":{patient}}}]}}"#)
    };
    let numbers = |own: &str| {
        format!(
            r#","identifier":[{{"system":"mrn","value":"{own}"}},{{"system":"fund","value":"7"}}]"#
        )
    };
    let charts = |one: &str, other: &str| sorted(&[("a.json", one), ("b.json", other)]).len();
    assert_eq!(charts(&twin("Ida", &numbers("100")), &twin("Ida", &numbers("101"))), 2);
    let [ida, vera] =
        ["Ida", "Vera"].map(|it| twin(it, "").replace("https://a.example/Patient/", "x"));
    assert_eq!(charts(&ida, &vera), 2);
    let renumbered = ["1", "2"]
        .map(|it| twin("Ida", &format!(r#"{},"meta":{{"versionId":"{it}"}}"#, numbers(it))));
    assert_eq!(charts(&renumbered[0], &renumbered[1]), 1);
}

#[test]
fn another_servers_patient_is_not_taken_for_the_one_with_the_same_id() {
    let about = |id: &str, server: &str| {
        format!(
            r#"{{"resourceType":"Flag","id":"{id}","subject":{{"reference":"{server}Patient/1"}}}}"#
        )
    };
    let (own, foreign) = (about("own", ""), about("far", "https://b.example/"));
    assert_eq!(sorted(&[("a.json", &bundle(&[ABLE, &foreign]))]), ["Patient/1 Flag/far"]);
    assert_eq!(
        sorted(&[("a.json", &bundle(&[ABLE, &own, &foreign]))]),
        [
            "Patient/1 Flag/own",
            "a.json, line 4: 1 Flag, about a patient who may be another server's"
        ]
    );
}
