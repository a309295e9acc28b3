//! The plan of [`told`] has a rule for the code `surgery`, and none for `pill`.

use super::*;

const ANY_DRUG: &str = "373873005";

fn prescribed(medication: Value, items: &[Value]) -> Value {
    claim(json!({
        "item": items, "prescription": {"reference": "#r"},
        "contained": [{"resourceType": "MedicationRequest", "id": "r", "medicationCodeableConcept": medication}],
    }))
}

#[test]
fn a_drug_and_its_dispensing_fee_are_two_services() {
    for medication in ["pill", "surgery"] {
        let file = prescribed(concept(medication), &[priced(ANY_DRUG, 45), priced("fee", 36)]);
        assert_eq!(told(&file), format!("{ANY_DRUG}+{medication} 4500 x1, fee 3600 x1"));
        assert_eq!(submitted(&file).unwrap().services.len(), 2);
    }
}

#[test]
fn an_unknown_dispensing_item_is_refused_only_if_the_medication_has_a_rule() {
    for code in ["a", ANY_DRUG] {
        let of = |it| told(&prescribed(concept(it), &[priced(code, 9), priced(code, 1)]));
        assert_eq!(of("pill"), format!("{code} 900 x1, {code} 100 x1"));
        assert!(of("surgery").contains("any of several items"));
    }
}

#[test]
fn a_detail_can_dispense_the_medication() {
    let group = item("pack", json!({"detail": [priced("surgery", 7), priced("box", 2)]}));
    let file = prescribed(concept("surgery"), &[group, priced("fee", 1)]);
    assert_eq!(told(&file), "pack 200 x1, surgery 700 x1, fee 100 x1");
}

#[test]
fn a_plan_without_rules_needs_no_medication_code_where_the_items_keep_theirs() {
    let in_words = prescribed(json!({"text": "ointment"}), &[priced("a", 9)]);
    let missing = claim(json!({
        "item": [priced("a", 9), priced("b", 1)], "prescription": {"reference": "MedicationRequest/1"},
    }));
    for file in [in_words, missing] {
        assert_eq!(read(&file, &tariff(&[])).unwrap().services[0].codes, [format!("{SNOMED}|a")]);
        assert!(told(&file).contains("Claim.prescription has no"));
    }
}
