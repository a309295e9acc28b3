use super::*;

const BILL_TYPE: &str = "https://www.nubc.org/CodeSystem/TypeOfBill";

fn related(relationship: &str, claim: Value) -> Value {
    json!({"related": [{"relationship": concept(relationship), "claim": claim}]})
}

fn bill_type(code: &str) -> Value {
    json!({"subType": coded(BILL_TYPE, code)})
}

#[test]
fn the_number_is_the_first_identifier_of_the_claim_itself_or_else_its_id() {
    let identifiers = json!([
        {"system": "no value"}, {"use": "old", "value": "0"}, {"type": concept("MR"), "value": "chart"},
        {"system": "urn:own", "value": " inv-1 "}, {"value": "other"},
    ]);
    let read = submitted(&claim(json!({"identifier": identifiers}))).unwrap();
    assert_eq!((read.number.as_str(), read.has_identifier), ("inv-1", true));
    assert_eq!(read.aliases, ["Claim/c", "other"]);
    let read = submitted(&claim(json!({}))).unwrap();
    assert_eq!((read.number.as_str(), read.has_identifier), ("c", false));
    assert_refused(json!({"identifier": [{"value": "a\u{1b}b"}]}), "control character");
}

#[test]
fn a_claim_without_a_number_is_identified_and_voided_by_its_services() {
    let number = |more| submitted(&with(claim(json!({"id": ""})), more)).unwrap().number;
    assert_eq!(number(json!({})), number(json!({"status": "cancelled", "created": "2024-04-01"})));
    assert_ne!(number(json!({})), number(json!({"item": [priced("visit", 11)]})));
    assert_refused(with(bill_type("137"), json!({"id": ""})), "Claim.identifier is missing");
}

#[test]
fn created_is_read_with_its_time_zone() {
    for (text, second) in
        [("1970-01-02", 86_400), ("1970-01-01T02:00:05+02:00", 5), ("1970-01-01T00:00:07", 7)]
    {
        assert_eq!(submitted(&claim(json!({"created": text}))).unwrap().created, Some(second));
    }
    assert_refused(json!({"created": "01/02/2024"}), "Claim.created");
}

#[test]
fn replacements_and_voids_are_recognised_in_each_spelling() {
    use Action::{Original, Replace, Void};
    let old = || json!({"reference": "https://h.example/fhir/Claim/7/_history/2"});
    let info = |category, more| json!({"supportingInfo": [with(json!({"category": concept(category)}), more)]});
    for (fields, action, names) in [
        (json!({"status": "cancelled", "item": null}), Void, ""),
        (related("prior", old()), Replace, "Claim/7"),
        (
            related("replaces", json!({"identifier": {"value": "n"}, "reference": "Claim/7"})),
            Replace,
            "n Claim/7",
        ),
        (related("void", json!({"reference": "Claim?identifier=http://s/t%7Cn"})), Void, "n"),
        (related("prior", json!({"reference": "Claim/n-7"})), Replace, "Claim/n-7 n-7"),
        (related("associated", old()), Original, ""),
        (with(related("prior", old()), json!({"status": "cancelled"})), Void, "Claim/7"),
        (with(related("prior", old()), json!({"status": "entered-in-error"})), Void, ""),
        (with(related("prior", old()), bill_type("0138")), Void, "Claim/7"),
        (with(bill_type("117"), json!({"related": [{"reference": {"value": "n"}}]})), Replace, "n"),
        (bill_type("831"), Original, ""),
        (bill_type("18"), Original, ""),
        (json!({"subType": {"text": "0137"}}), Replace, ""),
        (info("typeofbill", json!({"code": concept("0118")})), Void, ""),
        (info("claim-frequency", json!({"valueString": "7"})), Replace, ""),
        (
            info("info", json!({"code": coded("https://codesystem.x12.org/005010/1325", "8")})),
            Void,
            "",
        ),
        (info("info", json!({"code": concept("118")})), Original, ""),
        (json!({"extension": [{"url": "urn:claim-frequency-code", "valueCode": "8"}]}), Void, ""),
    ] {
        let file = claim(fields);
        let got = submitted(&file).unwrap();
        assert_eq!((got.action, got.replaces.join(" ").as_str()), (action, names), "{file}");
        assert_eq!(got.services.is_empty(), action == Void);
        assert_eq!(read(&file, &tariff(&[])).is_ok(), action == Original, "{file}");
    }
}

#[test]
fn an_original_in_the_same_file_is_named_by_its_number() {
    let original = claim(json!({"id": "7", "identifier": [{"value": "inv-7"}]}));
    let file = json!([claim(related("prior", json!({"reference": "Claim/7"}))), original]);
    assert_eq!(submitted(&file).unwrap().replaces, ["inv-7", "Claim/7"]);
}

#[test]
fn a_doubtful_correction_is_refused() {
    let prior = |to: &str| json!({"relationship": concept("prior"), "claim": {"reference": to}});
    assert_refused(
        json!({"related": [prior("Claim/1"), prior("Claim/2")]}),
        "related[1] is a second claim",
    );
    assert_refused(related("amends", json!({"reference": "Claim/1"})), "related[0].relationship");
    assert_refused(bill_type("135"), "late charge");
    assert_refused(bill_type("130"), "frequency is not");
    assert_refused(json!({"subType": coded("urn:own", "138")}), "unknown system");
    assert_refused(with(bill_type("131"), json!({"type": coded(BILL_TYPE, "138")})), "contradicts");
}

#[test]
fn a_draft_a_cancelled_request_and_a_replaced_claim_void_nothing() {
    for fields in [
        with(bill_type("138"), json!({"status": "draft"})),
        json!({"status": "cancelled", "use": "preauthorization"}),
        with(
            related("replacedby", json!({"reference": "Claim/8"})),
            json!({"status": "cancelled"}),
        ),
    ] {
        assert!(matches!(filed(&document(&claim(fields)))[0].intent(), Ok(Intent::Skip(_))));
    }
}

#[test]
fn a_void_has_the_systems_of_both_numbers() {
    let earlier = json!({"identifier": {"system": "http://ward.example", "value": "7"}});
    let file = document(&claim(json!({"status": "cancelled", "related": [{"claim": earlier}],
        "identifier": [{"system": "https://lab.example/", "value": "7"}]})));
    let systems = filed(&file)[0].annexed(&tariff(&[])).unwrap().1.number_systems.unwrap();
    assert_eq!([systems.own.unwrap(), systems.replaced.unwrap()], ["lab.example", "ward.example"]);
}
