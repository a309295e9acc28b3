use std::collections::BTreeMap;

use carecord_health::ids::Id;
use carecord_sdk::fhir::folder::File;
use carecord_sdk::fhir::read::Document;
use serde_json::json;

use super::*;
use crate::ehr::{Files, Known};

#[test]
fn pieces_end_between_resources_and_count_lines() {
    let flag = |id: u32| json!({"resourceType": "Flag", "id": id.to_string()});
    let text = format!("{}\r\n\n{:#}\n{}", flag(1), flag(2), flag(3));
    let spool = Spool::new(&std::env::temp_dir()).unwrap();
    let slots = Vec::from_iter(text.as_bytes().chunks(7).map(|it| spool.push(it).unwrap()));
    let read = pieces(spool.reader(&slots), 1)
        .map(|(lines, it)| (lines, it.resources().count(), it.fault));
    assert_eq!(Vec::from_iter(read), [(0, 1, None), (2, 1, None), (6, 1, None)]);
}

/// A chart whose resources belong to it in different ways.
fn chart(id: &str) -> [Value; 7] {
    let to = |kind: &str| json!({"reference": format!("{kind}/{id}")});
    let number = json!({"system": "urn:carecord:id", "value": id.repeat(32)});
    let old = format!("old-{id}");
    [
        json!({"resourceType": "Patient", "id": id, "identifier": [number]}),
        json!({"resourceType": "Patient", "id": old, "link": [{"type": "replaced-by", "other": to("Patient")}]}),
        json!({"resourceType": "Encounter", "id": id, "subject": {"reference": format!("Patient/{old}")}}),
        json!({"resourceType": "Observation", "id": id, "encounter": to("Encounter"), "specimen": to("Specimen"), "device": {"reference": "Device/analyser"}}),
        json!({"resourceType": "Specimen", "id": id, "processing": [{"additive": [{"reference": "Device/analyser"}]}]}),
        json!({"resourceType": "Flag", "id": id, "subject": {"identifier": number}, "author": {"reference": "Device/absent"}}),
        json!({"resourceType": "MedicationRequest", "id": id, "subject": to("Patient"), "medicationReference": {"reference": "Medication/m"}}),
    ]
}

/// The names in the chart of each of three people, and how many batches there were.
fn charts_of(export: &Export, batch_bytes: usize) -> (BTreeMap<Id, BTreeSet<String>>, usize) {
    let people = ["1", "2", "3"].map(|digit| Id::new(digit.repeat(32)).unwrap());
    let links = Links::default();
    let wanted = people.iter().map(|person| (person, None)).collect();
    let mut charts = BTreeMap::new();
    let mut batches = 0;
    for (people, files) in export.batches(&wanted, &links, batch_bytes).unwrap().map(Result::unwrap)
    {
        batches += 1;
        for person in people {
            let mut known = Known::default();
            files.sorted().people(&links).find(person, &mut known, &mut Vec::new());
            charts.insert(person.clone(), known.names);
        }
    }
    (charts, batches)
}

#[test]
fn a_directory_gives_the_same_charts_in_its_smallest_batches() {
    let lines = |all: Vec<Value>| String::from_iter(all.iter().map(|value| format!("{value}\n")));
    let bundle = |all: Vec<Value>| {
        let entries = Vec::from_iter(all.into_iter().map(|value| json!({"resource": value})));
        format!("{:#}", json!({"resourceType": "Bundle", "entry": entries}))
    };
    let drug = json!({"resourceType": "Medication", "id": "m"});
    let nobodys = json!({"resourceType": "Condition", "id": "nobodys"});
    let all = Vec::from_iter(["1", "2", "3"].into_iter().flat_map(chart));
    let with_own_drug = |id| [&chart(id)[..], std::slice::from_ref(&drug)].concat();
    let layouts = [
        vec![lines([all.clone(), vec![drug.clone(), nobodys]].concat())],
        Vec::from_iter(all.iter().chain([&drug]).map(|value| format!("{value:#}"))),
        Vec::from_iter(["1", "2", "3"].map(|id| bundle(with_own_drug(id)))),
        vec![bundle(with_own_drug("1")), bundle(chart("2").into()), lines(chart("3").into())],
    ];
    for (layout, texts) in layouts.iter().enumerate() {
        let mut export = Export::new("", &std::env::temp_dir()).unwrap();
        for text in texts {
            let document = Document::read(text.as_bytes()).unwrap();
            export.add_file(&File { name: "file".to_owned(), document }).unwrap();
        }
        let [(apart, many), (together, one)] =
            [1, BATCH_BYTES].map(|bytes| charts_of(&export, bytes));
        assert!(many >= 3 && one == 1, "layout {layout}: {many} and {one} batches");
        assert_eq!(apart, together, "layout {layout}");
        assert_eq!(Vec::from_iter(apart.values().map(BTreeSet::len)), [8; 3], "layout {layout}");
    }
}

#[test]
fn only_a_binary_that_no_attachment_refers_to_is_left_out() {
    let content = json!([{"attachment": {"url": "https://ehr.example/Binary/letter"}}]);
    let subject = json!({"reference": "Patient/1"});
    let all = [
        json!({"resourceType": "Patient", "id": "1"}),
        json!({"resourceType": "DocumentReference", "id": "d", "subject": subject, "content": content}),
        json!({"resourceType": "Binary", "id": "letter", "data": "YQ=="}),
        json!({"resourceType": "Binary", "id": "loose", "data": "Yg=="}),
    ];
    let file = |value: &Value| File {
        name: "file".to_owned(),
        document: Document::read(value.to_string().as_bytes()).unwrap(),
    };
    let files = Files { files: all.iter().map(file).collect(), ..Files::default() };
    let said = Vec::from_iter(files.sorted().left_out.iter().map(|line| format!("{line:?}")));
    assert!(matches!(&said[..], [only] if only.contains("Binary/loose")), "{said:?}");
}

#[test]
fn the_smallest_batches_give_the_same_charts_as_one_batch() {
    let mut export = Export::new("https://ehr.example", &std::env::temp_dir()).unwrap();
    let others = [
        json!({"resourceType": "Medication", "id": "m", "manufacturer": {"reference": "Organization/o"}}),
        json!({"resourceType": "Organization", "id": "o"}),
        json!({"resourceType": "Condition", "id": "nobodys"}),
        json!({"resourceType": "Device", "id": "analyser"}),
    ];
    for value in ["1", "2", "3"].into_iter().flat_map(chart).chain(others) {
        export.add(&value.to_string(), &value).unwrap();
    }
    let [(apart, many), (together, one)] = [1, BATCH_BYTES].map(|bytes| charts_of(&export, bytes));
    assert_eq!((many, one), (5, 1));
    assert_eq!(apart, together);
    assert_eq!(Vec::from_iter(apart.values().map(BTreeSet::len)), [9; 3]);
}

#[test]
fn any_mapped_patient_who_joins_the_changes_needs_a_full_export() {
    let mut export = Export::new("https://ehr.example", &std::env::temp_dir()).unwrap();
    let ([known, ..], [new, ..]) = (chart("1"), chart("2"));
    export.add(&known.to_string(), &known).unwrap();
    export.increments = 1;
    let unmapped = json!({"resourceType": "Patient", "id": "3"});
    let joined = [known, new, unmapped].map(|it| has_joined(&export, &Links::default(), &it));
    assert_eq!(joined, [false, true, false]);
}
