mod corrections;
mod payers;
mod prescriptions;
mod services;

use carecord_health::claims::terms::{Schedule, Service as Rule, tag};
use serde_json::{Value, json};

use super::*;
use crate::fhir::amount::Currency;
use crate::fhir::date::date;
use crate::fhir::read::Document;

const KEY: [u8; 32] = [7; 32];
const SNOMED: &str = "http://snomed.info/sct";
const SURGERY: &str = "http://snomed.info/sct|surgery";

/// A plan in dollars that wants these codes authorised.
fn tariff(ruled: &[&str]) -> Tariff {
    let rule = |code: &&str| Rule {
        tag: tag(&KEY, code),
        allowed: 5_000,
        copay: 0,
        deductible: true,
        authorisation: true,
        excluded: false,
    };
    let services = ruled.iter().map(rule).collect();
    let schedule = Schedule { salt: tag(&KEY, "salt"), services, excluded: vec![] };
    Tariff { currency: Currency::iso("USD").unwrap(), schedule, tag_key: KEY }
}

fn concept(code: &str) -> Value {
    json!({"coding": [{"system": SNOMED, "code": code}]})
}

fn with(mut base: Value, more: Value) -> Value {
    base.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    base
}

fn item(code: &str, more: Value) -> Value {
    with(json!({"productOrService": concept(code), "servicedDate": "2024-03-05"}), more)
}

fn priced(code: &str, net: u32) -> Value {
    item(code, json!({"net": {"value": net}}))
}

fn claim(more: Value) -> Value {
    with(json!({"resourceType": "Claim", "id": "c", "item": [priced("visit", 10)]}), more)
}

fn document(file: &Value) -> Document {
    Document::read(format!("{file:#}").as_bytes()).unwrap()
}

fn read(file: &Value, tariff: &Tariff) -> Result<Invoice, String> {
    filed(&document(file))[0].invoice(tariff).map_err(|refusal| refusal.to_string())
}

/// Codes, charge and units of each service under a plan with a rule for surgery; or the refusal.
fn told(file: &Value) -> String {
    let service = |it: &Service| format!("{} {} x{}", it.codes.join("+"), it.charge, it.units);
    match read(file, &tariff(&[SURGERY])) {
        Ok(invoice) => {
            let all: Vec<String> = invoice.services.iter().map(service).collect();
            all.join(", ").replace(&format!("{SNOMED}|"), "")
        }
        Err(refusal) => refusal,
    }
}

fn submitted(file: &Value) -> Result<Submission, String> {
    filed(&document(file))[0].submission(&tariff(&[SURGERY])).map_err(|refusal| refusal.to_string())
}

#[track_caller]
fn assert_refused(fields: Value, expected: &str) {
    let said = submitted(&claim(fields)).unwrap_err();
    assert!(said.contains(expected), "{said}");
}

fn coded(system: &str, code: &str) -> Value {
    json!({"coding": [{"system": system, "code": code}]})
}

fn of_items(items: &[Value]) -> String {
    told(&claim(json!({"item": items})))
}

#[test]
fn net_is_quantity_times_unit_price_times_factor_rounded_once() {
    let value = |number: f64| json!({"value": number});
    let details = json!([priced("a", 3), item("b", json!({"subDetail": [priced("c", 4)]}))]);
    for (fields, expected) in [
        (json!({"quantity": value(10.0), "unitPrice": value(10.0)}), "visit 10000 x10"),
        (json!({"unitPrice": value(1400.0), "factor": 0.75}), "visit 105000 x1"),
        (json!({"quantity": value(1000.0), "unitPrice": value(0.004)}), "visit 400 x1000"),
        (json!({"quantity": value(1.5), "unitPrice": value(10.0)}), "visit 1500 x1"),
        (
            json!({"quantity": value(3.0), "unitPrice": value(3.33), "net": value(10.0)}),
            "visit 1000 x3",
        ),
        (json!({"detail": details}), "visit 700 x1"),
        (json!({"detail": details, "factor": 0.5}), "visit 350 x1"),
    ] {
        assert_eq!(of_items(&[item("visit", fields)]), expected);
    }
}

#[test]
fn what_is_missing_or_contradicts_itself_is_refused_by_its_field() {
    let value = |number: f64| json!({"value": number});
    for (fields, expected) in [
        (json!({"net": null}), "Claim.item[0] has no price"),
        (json!({"unitPrice": value(7.0)}), "not quantity × unitPrice"),
        (json!({"detail": [priced("a", 3)]}), "not the sum of its details"),
        (json!({"net": null, "quantity": value(2.0), "detail": [priced("a", 3)]}), "needs a net"),
        (
            json!({"net": null, "detail": [priced("a", 3), item("b", json!({}))]}),
            "only some of its details",
        ),
        (json!({"net": value(-1.0)}), "net.value is negative"),
        (json!({"net": {"value": "1,50"}}), "net.value is text"),
        (json!({"net": value(1e11)}), "an amount over"),
        (json!({"unitPrice": {"value": 10, "currency": "EUR"}}), "unitPrice is in EUR"),
        (json!({"quantity": value(1.5)}), "whole units"),
        (json!({"productOrService": {"text": "HIV"}}), "no code of its service"),
        (json!({"productOrService": {"coding": [{"code": "HIV"}]}}), "has no system"),
        (json!({"servicedDate": "2024-02-30"}), "servicedDate is no date"),
        (json!({"servicedDate": null}), "no day of service"),
        (json!({"diagnosisSequence": [2]}), "diagnosisSequence[0] names no diagnosis"),
        (json!({"modifierExtension": [{"url": "HIV"}]}), "modifierExtension[0] changes"),
    ] {
        let said = of_items(&[with(priced("surgery", 10), fields)]);
        assert!(said.contains(expected) && !said.contains("HIV"), "{said}");
    }
}

#[test]
fn a_refusal_names_its_line_and_stops_no_other_claim() {
    let bad = "{\"resourceType\": \"Claim\", \"id\": \"b\\u001b\", \"item\": [\n{\"net\": 1, \"net\": 2}]}";
    let document = Document::read(format!("{}\n{bad}", claim(json!({}))).as_bytes()).unwrap();
    let claims = filed(&document);
    assert!(claims[0].invoice(&tariff(&[])).is_ok());
    let said = format!("{}, {}", claims[1].name(), claims[1].invoice(&tariff(&[])).unwrap_err());
    assert_eq!(said, "claim b?, line 3: Claim.item[0] cannot be read: duplicate field `net`");
}

#[test]
fn what_a_total_has_beyond_the_prices_is_asked_for_the_items_without_one() {
    let of =
        |total: u32, items: Value| told(&claim(json!({"total": {"value": total}, "item": items})));
    let (visit, surgery) = (item("visit", json!({})), item("surgery", json!({})));
    assert_eq!(of(30, json!([visit, priced("a", 10)])), "visit 2000 x1, a 1000 x1");
    assert_eq!(of(30, json!([visit, surgery])), "visit+surgery 3000 x1, surgery 0 x1");
    assert!(of(30, json!([priced("a", 10)])).contains("30.00, but the sum of its items is 10.00"));
    assert!(of(5, json!([visit, priced("a", 10)])).contains("total of 5.00, but the sum"));
}

#[test]
fn a_code_with_a_rule_counts_wherever_it_stands_and_however_its_system_is_spelt() {
    for system in [SNOMED, "https://snomed.info/sct/", "2.16.840.1.113883.6.96", "SNOMED-CT", ""] {
        let codings =
            json!([{"system": "own", "code": "1"}, {"system": system, "code": "SURGERY "}]);
        let coded = with(priced("", 10), json!({"productOrService": {"coding": codings}}));
        assert!(of_items(&[coded]).ends_with("+surgery 1000 x1"), "{system}");
    }
    let group = |details: Value| of_items(&[with(priced("stay", 10), json!({"detail": details}))]);
    assert_eq!(
        group(json!([priced("bed", 3), priced("surgery", 7)])),
        "stay 300 x1, surgery 700 x1"
    );
    assert_eq!(group(json!([item("surgery", json!({}))])), "stay+surgery 1000 x1");
    let done = claim(json!({
        "procedure": [{"sequence": 4, "procedureCodeableConcept": concept("surgery")}],
        "item": [with(priced("theatre", 10), json!({"procedureSequence": [4]}))],
    }));
    assert_eq!(told(&done), "theatre+surgery 1000 x1");
    assert_eq!(told(&with(done, json!({"item": [priced("bed", 10)]}))), "bed+surgery 1000 x1");
}

#[test]
fn a_service_is_the_same_under_each_address_of_its_system() {
    for system in ["https://snomed.info/sct", "urn:oid:2.16.840.1.113883.6.96"] {
        let coded = json!({"productOrService": {"coding": [{"system": system, "code": "visit"}]}});
        assert_eq!(of_items(&[with(priced("", 10), coded)]), "visit 1000 x1");
    }
}

#[test]
fn a_claim_that_replaces_another_is_not_paid_beside_it() {
    let again = claim(json!({"related": [{"relationship": concept("prior")}]}));
    assert!(told(&again).contains("Claim.related[0] replaces a claim"));
}

#[test]
fn a_prescription_hides_no_item_and_its_total_is_asked_once() {
    let of = |items: Value| {
        told(&claim(json!({
            "item": items, "total": {"value": 10}, "prescription": {"reference": "#r"},
            "contained": [
                {"resourceType": "MedicationRequest", "id": "r", "medicationReference": {"reference": "#m"}},
                {"resourceType": "Medication", "id": "m", "code": concept("pill")},
            ],
        })))
    };
    assert_eq!(of(json!([item("visit", json!({}))])), "pill 1000 x1");
    assert_eq!(of(json!([priced("surgery", 10)])), "pill+surgery 1000 x1");
    assert_eq!(of(json!([item("pill", json!({})), item("b", json!({}))])), "pill 1000 x1, b 0 x1");
    assert_eq!(of(json!([item("a", json!({})), item("b", json!({}))])), "a 1000 x1, b 0 x1");
}

#[test]
fn a_rule_for_the_prescribed_medication_applies_only_to_its_item() {
    let drug = json!({"productOrService": {"coding": [{"system": "http://hl7.org/fhir/sid/ndc", "code": "1"}]}});
    let file = claim(json!({
        "item": [priced("visit", 150), with(priced("", 10), drug)], "prescription": {"reference": "#r"},
        "contained": [{"resourceType": "MedicationRequest", "id": "r", "medicationCodeableConcept": concept("pill")}],
    }));
    let pill = format!("{SNOMED}|pill");
    assert!(read(&file, &tariff(&[&pill])).unwrap_err().contains("any of several items"));
    let file = with(file, json!({"item": [priced("visit", 150), priced("pill", 10)]}));
    let services = read(&file, &tariff(&[&pill])).unwrap().services;
    assert_eq!(Vec::from_iter(services.iter().map(|it| it.codes.contains(&pill))), [false, true]);
}

#[test]
fn a_missing_resource_that_decides_the_billed_code_is_refused() {
    let refers = |to: &str| claim(json!({"prescription": {"reference": to}}));
    let request = json!({"resourceType": "MedicationRequest", "id": "r", "medicationReference": {"reference": "Medication/m"}});
    for file in [refers("urn:uuid:1"), with(refers("#r"), json!({"contained": [request]}))] {
        assert!(read(&file, &tariff(&[])).unwrap_err().contains("Claim.prescription has no"));
    }
    assert_eq!(told(&refers("VisionPrescription/1")), "visit 1000 x1");
    let file = claim(json!({"procedure": [{"procedureReference": {"reference": "Procedure/1"}}]}));
    assert!(told(&file).contains("Claim.procedure[0].procedureReference is not in this file"));
    assert!(read(&file, &tariff(&[])).is_ok());
}

#[test]
fn a_medication_code_on_the_item_is_billed_with_and_without_the_prescription() {
    let drug = json!({"productOrService": {"coding": [{"system": "http://hl7.org/fhir/sid/ndc", "code": "1"}]}});
    let without =
        claim(json!({"item": [with(priced("", 10), drug)], "prescription": {"reference": "#r"}}));
    let request = json!({"resourceType": "MedicationRequest", "id": "r", "medicationCodeableConcept": concept("pill")});
    let complete = with(without.clone(), json!({"contained": [request]}));
    let codes = |file: &Value| read(file, &tariff(&[])).unwrap().services.remove(0).codes;
    assert!(codes(&complete).contains(&codes(&without)[0]));
    assert!(told(&without).contains("Claim.prescription"));
}

#[test]
fn a_diagnosis_is_found_by_type_and_id_and_an_excluded_one_is_never_cut_off() {
    let mut strict = tariff(&[]);
    strict.schedule.excluded = vec![tag(&KEY, &format!("{SNOMED}|bad"))];
    let file = |to: &str| {
        let coded = (0..20).map(|n| json!({"diagnosisCodeableConcept": concept(&n.to_string())}));
        let all: Value = coded.chain([json!({"diagnosisReference": {"reference": to}})]).collect();
        json!([
            claim(json!({"diagnosis": all})),
            {"resourceType": "Condition", "id": "1", "code": concept("bad")},
            {"resourceType": "Observation", "id": "1", "code": concept("other")},
        ])
    };
    let invoice = read(&file("Condition/1/_history/2"), &strict).unwrap();
    assert_eq!(invoice.services[0].diagnoses[0], format!("{SNOMED}|bad"));
    assert!(read(&file("Condition/2"), &strict).unwrap_err().contains("diagnosis 21"));
    assert!(read(&file("Condition/2"), &tariff(&[])).is_ok());
}

#[test]
fn an_item_has_its_own_day_or_else_the_period_of_its_claim() {
    let days = |items: Value| {
        let period = json!({"start": "2024-03-01", "end": "2024-03-31T23:00:00-05:00"});
        let invoice =
            read(&claim(json!({"billablePeriod": period, "item": items})), &tariff(&[])).unwrap();
        [invoice.from, invoice.until].map(date)
    };
    let undated = with(priced("b", 1), json!({"servicedDate": null}));
    assert_eq!(days(json!([priced("a", 1)])), ["2024-03-05", "2024-03-05"]);
    assert_eq!(days(json!([priced("a", 1), undated])), ["2024-03-01", "2024-03-31"]);
}

#[test]
fn amounts_are_counted_in_the_minor_unit_of_their_currency() {
    let file = claim(json!({"item": [item("visit", json!({"net": {"value": 12.345}}))]}));
    for (code, charge) in [("jpy", 12), ("USD", 1_234), ("KWD", 12_345)] {
        let tariff = Tariff { currency: Currency::iso(code).unwrap(), ..tariff(&[]) };
        assert_eq!(read(&file, &tariff).unwrap().services[0].charge, charge);
    }
    assert_eq!(Currency::iso("EURO"), None);
}

#[test]
fn only_an_active_claim_whose_use_is_claim_is_paid() {
    for status in ["cancelled", "draft", "entered-in-error", "Active"] {
        assert!(told(&claim(json!({"status": status}))).contains("status"), "{status}");
    }
    for of in ["preauthorization", "predetermination", "exploratory"] {
        assert!(told(&claim(json!({"use": of}))).contains("use"), "{of}");
    }
    let both = json!([claim(json!({"status": "active"})), claim(json!({"status": "cancelled"}))]);
    assert!(told(&both).contains("with another status"));
}

#[test]
fn claims_are_one_patients_only_if_the_file_shows_it() {
    let to = |reference: &str| json!({"patient": {"reference": reference}});
    let number = |value: &str| json!({"patient": {"identifier": {"system": "s", "value": value}}});
    let inside = |born: &str| {
        let patient = json!({"resourceType": "Patient", "id": "p", "birthDate": born});
        with(to("#p"), json!({"contained": [patient]}))
    };
    for (one, other, same) in [
        (to("Patient/1"), to("urn:uuid:A"), true),
        (to("Patient/1/_history/3"), number("7"), true),
        (to("Patient?identifier=s|7"), to("Patient/1"), true),
        (inside("1950"), inside("1950"), true),
        (inside("1950"), inside("1951"), false),
        (to("Patient/2"), to("Patient/3"), false),
        (to("https://a.example/Patient/2"), to("https://b.example/Patient/2"), false),
        (number("8"), number("9"), false),
        (
            json!({"subject": {"reference": "Patient/2"}}),
            json!({"subject": {"reference": "Patient/3"}}),
            false,
        ),
        (json!({"patient": {"display": "A"}}), json!({"patient": {"display": "B"}}), false),
        (to("Patient/1"), json!({}), false),
    ] {
        let identifier = json!([{"system": "s", "value": "7"}]);
        let document = document(&json!({"resourceType": "Bundle", "entry": [
            {"fullUrl": "urn:uuid:a", "resource": {"resourceType": "Patient", "id": "1", "identifier": identifier}},
            {"resource": claim(one.clone())},
            {"resource": with(claim(other), json!({"id": "d"}))},
        ]}));
        let claims = filed(&document);
        assert_eq!(claims[0].whose().unwrap().is(claims[1].whose().unwrap()), same, "{one}");
    }
}

#[test]
fn a_billing_refuses_what_it_cannot_hold_and_leaves_out_what_is_cancelled() {
    let two = with(priced("visit", 10), json!({"quantity": {"value": 2}}));
    assert!(billing(&claim(json!({"item": [two]})).to_string()).is_err());
    assert!(billing(&claim(json!({"status": "cancelled"})).to_string()).unwrap().claims.is_empty());
}

#[test]
fn of_hl7s_examples_sixteen_ask_for_their_sums_and_one_for_an_authorisation() {
    let Some(folder) = carecord_proto::testdata::path("fhir-r4-examples") else {
        return carecord_proto::testdata::skipped("HL7's example claims");
    };
    let open = |id: &str| {
        Document::read(&std::fs::read(folder.join(format!("Claim-{id}.json"))).unwrap()).unwrap()
    };
    let sums = "100150=13557 100151=134057 100152=13557 100154=13557 100155=13557 100156=225500 \
                660150=8000 660151=21400 660152=23540 760150=6000 760151=9000 760152=15500 \
                860150=7500 960150=12500 960151=12500 MED-00050=1250000";
    for (id, sum) in sums.split_whitespace().filter_map(|pair| pair.split_once('=')) {
        let invoice = filed(&open(id))[0].charges(&tariff(&[])).unwrap();
        let asked: u64 = invoice.services.iter().map(|service| service.charge).sum();
        assert_eq!(asked.to_string(), sum, "{id}");
        let expected = match id {
            "100156" => Err("Claim.payee.type".to_owned()),
            "660152" => Err("Claim.insurance[0].claimResponse".to_owned()),
            _ => Ok(invoice),
        };
        assert_eq!(filed(&open(id))[0].invoice(&tariff(&[])).map_err(|it| it.field), expected);
        let submission = filed(&open(id))[0].submission(&tariff(&[])).map_err(|it| it.field);
        assert_eq!(submission.map(|it| Invoice { id: id.to_owned(), ..it.invoice() }), expected);
    }
    let document = open("100153");
    let claim = &filed(&document)[0];
    assert_eq!(claim.purpose(), Ok(Use::Authorisation));
    assert_eq!(claim.to_authorise(&tariff(&["ORTHOEXAM"])).unwrap(), ["ORTHOEXAM"]);
}
