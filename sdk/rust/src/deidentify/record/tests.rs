//! None of the identifiers of the Synthea patients remains.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;

use super::*;

const TODAY: i64 = 20_000;

fn study() -> Id {
    Id::new("5".repeat(32)).unwrap()
}

/// Every text of a resource under these names, at any depth.
fn texts(value: &Json, names: &[&str], out: &mut BTreeSet<String>) {
    match value {
        Json::Object(fields) => {
            for (name, inner) in fields {
                if names.contains(&name.as_str()) {
                    all(inner, out);
                }
                texts(inner, names, out);
            }
        }
        Json::Array(items) => items.iter().for_each(|item| texts(item, names, out)),
        _ => {}
    }
}

fn all(value: &Json, out: &mut BTreeSet<String>) {
    match value {
        Json::String(text) => drop(out.insert(text.clone())),
        Json::Number(number) => drop(out.insert(number.to_string())),
        Json::Array(items) => items.iter().for_each(|item| all(item, out)),
        Json::Object(fields) => fields.values().for_each(|inner| all(inner, out)),
        _ => {}
    }
}

/// What identifies the people of a bundle: kinds of the eighteen, and their texts.
fn identifiers(bundle: &Json) -> BTreeMap<&'static str, BTreeSet<String>> {
    let mut found: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    for entry in bundle["entry"].as_array().unwrap() {
        let resource = &entry["resource"];
        let mut of = |kind: &'static str, names: &[&str]| {
            texts(resource, names, found.entry(kind).or_default());
        };
        of("dates with time", &["start", "end", "issued", "recordedDate", "authoredOn"]);
        of("references and unique codes", &["reference", "uid"]);
        if let Some(id) = resource["id"].as_str() {
            found.entry("resource ids").or_default().insert(id.to_owned());
        }
        if ["Patient", "Practitioner", "Organization"]
            .contains(&resource["resourceType"].as_str().unwrap())
        {
            let mut of = |kind: &'static str, names: &[&str]| {
                texts(resource, names, found.entry(kind).or_default());
            };
            of("names", &["family", "given", "name"]);
            of("mothers' names and births", &["valueString", "birthDate", "deceasedDateTime"]);
            of("streets and cities", &["line", "city", "postalCode"]);
            of("telephones and addresses", &["telecom"]);
            of("numbers", &["identifier"]);
            of("places on the globe", &["valueDecimal"]);
        }
    }
    found
}

/// Words that stand in identifiers and say nothing of a person: systems and types of numbers, names of extensions.
fn says_nothing(text: &str) -> bool {
    text.len() < 4
        || text.starts_with("http://terminology.hl7.org")
        || text.starts_with("http://hl7.org")
        || ["phone", "email", "home", "work", "official", "maiden"].contains(&text)
}

fn bundles() -> Option<Vec<String>> {
    let folder = carecord_proto::testdata::path("synthea-r4")?;
    let mut files: Vec<_> =
        std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path()).collect();
    files.sort();
    let person = |path: &std::path::PathBuf| {
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        name.ends_with(".json") && name.contains('_')
    };
    let texts = files.iter().filter(|path| person(path));
    Some(texts.map(|path| std::fs::read_to_string(path).unwrap()).collect())
}

#[test]
fn none_of_the_identifiers_of_the_synthea_patients_remains() {
    let Some(bundles) = bundles() else {
        return carecord_proto::testdata::skipped("de-identification of the Synthea patients");
    };
    let (mut patients, mut facts, mut searched) = (0, 0, 0);
    for (number, bundle) in bundles.iter().enumerate() {
        let secret = Secret::new([u8::try_from(number).unwrap(); 32]);
        let out = deidentify(bundle, &secret, &study(), TODAY).unwrap().unwrap();
        let text = serde_json::to_string(&out).unwrap();
        patients += 1;
        facts += out.facts.len();
        for fact in &out.facts {
            let has_units = fact.values.iter().all(|it| it.number.is_some() == it.unit.is_some());
            assert!(has_units && !fact.codes.is_empty(), "{fact:?}");
        }
        let json: Json = serde_json::from_str(bundle).unwrap();
        let identifiers = identifiers(&json);
        assert!(identifiers.values().filter(|texts| !texts.is_empty()).count() >= 9);
        // A number is looked for as a word of its own: the digits of one may well stand inside a code.
        let words: BTreeSet<&str> =
            text.split(|c: char| !c.is_alphanumeric() && c != '-' && c != '.').collect();
        for (kind, found) in identifiers {
            for term in found.iter().filter(|term| !says_nothing(term)) {
                searched += 1;
                let plain = term.chars().all(|c| c.is_alphanumeric() || c == '-' || c == '.');
                let is_there = if plain {
                    words.contains(term.as_str())
                } else {
                    text.contains(term.as_str())
                };
                // A date that was moved may fall on another of the patient's dates.
                let a_date = term.len() == 10 && crate::fhir::date::day(term).is_ok();
                assert!(!is_there || a_date, "{kind}: {term:?} of patient {number} remains");
            }
        }
        let times = out.facts.iter().flat_map(|fact| [&fact.from, &fact.until]).flatten();
        assert!(times.into_iter().all(|date| date.len() == 10), "a time of day remains");
    }
    assert_eq!(patients, 31);
    assert!(facts > 3_000 && searched > 10_000, "{facts} facts, {searched} terms");
}

#[test]
fn intervals_stay_and_every_date_moves_by_the_same_secret() {
    let Some(bundles) = bundles() else {
        return carecord_proto::testdata::skipped("intervals of the Synthea patients");
    };
    let secret = Secret::new([9; 32]);
    let shift = secret.shift_days(&study());
    let out = |bundle: &String| deidentify(bundle, &secret, &study(), TODAY).unwrap().unwrap();
    let told = bundles.iter().map(|bundle| (bundle, out(bundle)));
    for (bundle, out) in told.filter(|(_, out)| out.age != "90+").take(8) {
        let json: Json = serde_json::from_str(bundle).unwrap();
        let conditions = json["entry"].as_array().unwrap().iter().map(|e| &e["resource"]);
        let onsets = conditions
            .filter(|r| r["resourceType"] == "Condition")
            .map(|r| crate::fhir::date::day(r["onsetDateTime"].as_str().unwrap()).unwrap());
        let moved = out.facts.iter().filter(|fact| fact.kind == "Condition");
        let moved = moved.map(|fact| crate::fhir::date::day(fact.from.as_ref().unwrap()).unwrap());
        let pairs: Vec<(i64, i64)> = onsets.zip(moved).collect();
        assert!(!pairs.is_empty());
        assert!(pairs.iter().all(|(before, after)| before - after == shift));
    }
}

fn person_born(born: &str, more: &str) -> Deidentified {
    let bundle = format!(
        r#"{{"entry":[{{"resource":{{"resourceType":"Patient","id":"x","gender":"female",
        "birthDate":"{born}"{more}}}}}]}}"#
    );
    let today = crate::fhir::date::day("2024-06-15").unwrap();
    deidentify(&bundle, &Secret::new([1; 32]), &study(), today).unwrap().unwrap()
}

#[test]
fn nobody_is_told_to_be_older_than_89() {
    for (born, age) in [
        ("1934-06-16", "89"),
        ("1934-06-15", "90+"),
        ("1905-01-01", "90+"),
        ("2024-06-15", "0"),
        ("2000-02-29", "24"),
    ] {
        let out = person_born(born, "");
        assert_eq!(out.age, age, "{born}");
        assert_eq!(out.born.is_none(), age == "90+", "{born}");
    }
    let died = person_born("1920-01-01", r#","deceasedDateTime":"1990-01-01T00:00:00Z""#);
    assert_eq!((died.age.as_str(), died.deceased), ("70", true));
}

/// What remains of resources beside a patient born on that day.
fn facts(born: &str, resources: &[&str]) -> Vec<Fact> {
    let more: String =
        resources.iter().map(|resource| format!(r#",{{"resource":{{{resource}}}}}"#)).collect();
    let bundle = format!(
        r#"{{"entry":[{{"resource":{{"resourceType":"Patient","id":"x","birthDate":"{born}"}}}}{more}]}}"#
    );
    let today = crate::fhir::date::day("2024-06-15").unwrap();
    deidentify(&bundle, &Secret::new([1; 32]), &study(), today).unwrap().unwrap().facts
}

#[test]
fn no_date_and_no_value_tells_an_age_over_89() {
    let visits = [
        r#""resourceType":"Encounter","status":"finished","period":{"start":"1931-04-01","end":"1931-04-09"}"#,
        r#""resourceType":"Condition","onsetDateTime":"2020-05-06""#,
        r#""resourceType":"Observation","effectiveDateTime":"2024-01-01","valueQuantity":{"value":93,"code":"a"}"#,
    ];
    for born in ["1931-04-01", "1934", "1899-12-31", "0001-01-01"] {
        let text = serde_json::to_string(&facts(born, &visits)).unwrap();
        assert!(
            !text.contains("from") && !text.contains("until") && !text.contains("93"),
            "{text}"
        );
    }
    assert!(facts("1935", &visits).iter().all(|fact| fact.from.is_some()));
    let unborn = r#"{"resourceType":"Patient","id":"x"}"#;
    let out = deidentify(unborn, &Secret::new([1; 32]), &study(), TODAY).unwrap().unwrap();
    assert_eq!((out.age.as_str(), out.born), ("unknown", None));
}

#[test]
fn what_did_not_happen_is_no_fact() {
    let status =
        |kind: &str, status: &str| format!(r#""resourceType":"{kind}","status":"{status}""#);
    let verified = |kind: &str, word: &str| {
        format!(
            r#""resourceType":"{kind}","verificationStatus":{{"coding":[{{"code":"{word}"}}]}}"#
        )
    };
    for (resource, told) in [
        (verified("Condition", "refuted"), false),
        (verified("Condition", "entered-in-error"), false),
        (verified("Condition", "confirmed"), true),
        (verified("AllergyIntolerance", "refuted"), false),
        (status("Procedure", "not-done"), false),
        (status("Procedure", "preparation"), false),
        (status("Procedure", "completed"), true),
        (status("Immunization", "not-done"), false),
        (status("Immunization", "entered-in-error"), false),
        (status("Observation", "cancelled"), false),
        (status("Observation", "entered-in-error"), false),
        (status("Observation", "amended"), true),
        (status("MedicationRequest", "draft"), false),
        (status("MedicationRequest", "stopped"), true),
        (r#""resourceType":"MedicationRequest","doNotPerform":true"#.to_owned(), false),
        (status("Encounter", "planned"), false),
        (r#""resourceType":"Condition","modifierExtension":[{"url":"x"}]"#.to_owned(), false),
    ] {
        assert_eq!(facts("1980-01-01", &[&resource]).len(), usize::from(told), "{resource}");
    }
    let maybe = &facts("1980-01-01", &[&verified("Condition", "provisional")])[0];
    assert_eq!(maybe.values[0].coded[0].code, "provisional");
}

#[test]
fn what_is_known_of_a_day_is_told_and_a_bad_date_refuses_nothing() {
    let onset = |date: &str| format!(r#""resourceType":"Condition","onsetDateTime":"{date}""#);
    let dates = ["2015", "2015-03", "2015-03-04T05:06:07Z", "0001-01-01", "in spring"].map(onset);
    let facts = facts("1980", &dates.each_ref().map(String::as_str));
    let told = facts.iter().map(|fact| fact.from.as_ref().map(String::len));
    assert_eq!(told.collect::<Vec<_>>(), [Some(4), Some(7), Some(10), None, None]);
}

#[test]
fn a_fact_is_the_patients_own_and_says_what_it_says() {
    let facts = facts(
        "1980-01-01",
        &[
            r#""resourceType":"Condition","subject":{"reference":"Patient/y"}"#,
            r#""resourceType":"Observation","subject":{"reference":"Patient/x"},"valueQuantity":{"comparator":"<","value":5.0}"#,
            r#""resourceType":"MedicationRequest","medicationReference":{"reference":"Medication/m"}"#,
            r#""resourceType":"Medication","id":"m","code":{"coding":[{"system":"rxnorm","code":"7"}]}"#,
        ],
    );
    let told = serde_json::to_value(&facts).unwrap();
    let below =
        serde_json::json!({"system": "http://hl7.org/fhir/quantity-comparator", "code": "<"});
    let value = serde_json::json!({"number": 5.0, "coded": [below]});
    assert_eq!((&told[0]["values"][0], &told[1]["codes"][0]["code"]), (&value, &"7".into()));
    assert_eq!(facts.len(), 2);
}

#[test]
fn the_digits_of_foreign_postal_codes_are_not_told() {
    let of = |country: &str| {
        let address = format!(r#","address":[{{"postalCode":"10115","country":"{country}"}}]"#);
        person_born("1980-01-01", &address).zip3
    };
    assert_eq!((of("US").as_deref(), of("DE")), (Some("101"), None));
}

#[test]
fn fields_that_are_not_on_the_list_stay_behind() {
    let note = r#","photo":[{"data":"QUJD"}],"contact":[{"name":{"text":"Jane Roe"}}],
        "text":{"div":"Jane Roe"},"extension":[{"valueString":"Jane Roe"}],
        "address":[{"line":["1 Main St"],"city":"Peabody","state":"Massachusetts","postalCode":"03601"}]"#;
    let out = person_born("1980-01-01", note);
    let text = serde_json::to_string(&out).unwrap();
    for secret in ["Jane", "QUJD", "Main", "Peabody", "03601", "1980-01-01"] {
        assert!(!text.contains(secret), "{secret}");
    }
    assert_eq!(out.zip3.as_deref(), Some("000"));
}

#[test]
fn two_patients_in_a_bundle_are_none() {
    let one = r#"{"resource":{"resourceType":"Patient","id":"x","birthDate":"1980-01-01"}}"#;
    let two = format!(r#"{{"entry":[{one},{one}]}}"#);
    let secret = Secret::new([1; 32]);
    assert!(deidentify(&two, &secret, &study(), TODAY).unwrap().is_none());
    assert!(deidentify(r#"{"entry":[]}"#, &secret, &study(), TODAY).unwrap().is_none());
}

#[test]
fn text_in_the_place_of_a_number_does_not_reach_a_study() {
    for value in [r#""Ann Lee""#, r#"{"name":"Ann Lee"}"#, r#"["Ann Lee"]"#, r#""93""#] {
        let quantity = format!(r#""valueQuantity":{{"value":{value},"code":"a"}}"#);
        let told =
            format!(r#""resourceType":"Observation",{quantity},"component":[{{{quantity}}}]"#);
        assert!(facts("1980", &[&told])[0].values.is_empty(), "{value}");
    }
}

#[test]
fn what_was_typed_into_a_code_a_unit_or_a_state_does_not_reach_a_study() {
    for value in [
        r#""valueCodeableConcept":{"coding":[{"code":"Ann Lee"}]}"#,
        r#""valueQuantity":{"value":1,"code":"tabs for Ann"}"#,
        r#""code":{"coding":[{"system":"https://St-Ann.example/lab","code":"1"},{"code":"Ann"}]}"#,
        r#""code":{"coding":[{"system":"http://snomed.info/sct/Ann","code":"44054006"}]}"#,
        r#""code":{"coding":[{"system":"http://snomed.info/sct","code":"Ann1"}]}"#,
        r#""code":{"coding":[{"system":"http://loinc.org","code":"1961-07-23"}]}"#,
        r#""valueQuantity":{"value":1,"code":"Ann"}"#,
        r#""valueQuantity":{"value":1,"code":"mg{Ann"}"#,
        r#""valueQuantity":{"value":1,"code":"23.07.1961"}"#,
        r#""valueQuantity":{"value":96,"unit":"Years"}"#,
    ] {
        let told = facts("1930", &[&format!(r#""resourceType":"Observation",{value}"#)]);
        let text = serde_json::to_string(&told).unwrap();
        assert!(!text.contains("Ann") && !text.contains("96"), "{text}");
    }
    assert_eq!(person_born("1980", r#","address":[{"state":"12 Elm St"}]"#).state, None);
}
