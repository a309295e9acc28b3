use carecord_health::claims::api::{ClaimAmounts, ClaimSettlement, ExplainedLine, LineReason};
use carecord_health::claims::terms::Schedule;

use super::*;
use crate::fhir::claim::{OtherPayment, Tariff, filed};
use crate::fhir::read::Document;

/// 100.10 billed: 10.10 is written off, the member pays 34.00 and the insurer 56.00.
fn explanation(state: ClaimState) -> ClaimExplanation {
    use ClaimState::{Adjudicated, Closed, Denied, Voided};
    let (id, decided) = ("1".repeat(32), matches!(state, Adjudicated | Denied | Voided | Closed));
    let totals = ClaimAmounts {
        submitted: 10_010,
        allowed: 9_000,
        copay: 500,
        deductible: 1_500,
        coinsurance: 1_400,
        patient: 3_400,
        insurer: 5_600,
        write_off: 1_010,
        ..ClaimAmounts::default()
    };
    let line = ExplainedLine {
        sequence: 3,
        from: Some(364),
        until: Some(366),
        units: 2,
        amounts: totals.clone(),
        deductible_credit: totals.deductible,
        reasons: vec![LineReason::Covered, LineReason::AboveAllowed],
        authorisations: vec![],
    };
    let claim = json!({
        "id": id, "enrolment": id, "plan": id, "patient": id, "insurer": "InsurerMSP", "provider": "HospitalMSP",
        "practitioner": id, "record": id, "lines": id.repeat(2), "authorisations": [], "flags": [],
        "status": "submitted", "round": 0, "submitted": 0,
    });
    let entry = json!({
        "claim": claim, "state": state, "version": 1, "payee": "2".repeat(32), "receivedMicros": 0,
        "waiting": !decided, "unsettled": [], "needsAdoption": false,
    });
    serde_json::from_value(json!({
        "entry": entry, "number": "inv-1", "currency": "USD", "decided": decided, "lines": [line], "totals": totals,
        "paid": 0, "overpaid": 0, "settlements": [], "history": [],
    }))
    .unwrap()
}

fn service() -> ServiceLine {
    let list = |text: &str| text.split(',').map(str::to_owned).collect();
    ServiceLine {
        codes: list("cpt|27447,urn:oid:2.16.840.1.113883.6.12|27447,own system|a  b,bare"),
        modifiers: list("bodySite:urn:t|21,hcpcs|LT,subSite:|l"),
        diagnoses: list("icd10cm|M171"),
        ..ServiceLine::default()
    }
}

/// The ClaimResponse and the ExplanationOfBenefit. They are printed for external validators.
fn written(
    explanation: &ClaimExplanation,
    services: &[ServiceLine],
    currency: &str,
) -> [String; 2] {
    let (currency, claim_type) =
        (&Currency::iso(currency).unwrap(), services.first().map(|_| "oral"));
    let report = Report { explanation, services, claim_type, currency, created: 0 };
    let texts = [report.claim_response(), report.explanation_of_benefit()];
    for text in &texts {
        println!("\n{}", text.replace('\n', ""));
        assert!(!["null", "[]", "{}", "\"\""].iter().any(|it| text.contains(it)), "{text}");
    }
    texts
}

fn parsed(explanation: &ClaimExplanation, services: &[ServiceLine]) -> [Value; 2] {
    written(explanation, services, "USD").map(|it| serde_json::from_str(&it).unwrap())
}

fn amounts(list: &Value) -> String {
    let entry = |it: &Value| {
        Some(format!(
            "{} {}",
            it["category"]["coding"][0]["code"].as_str()?,
            it["amount"]["value"].as_f64()?
        ))
    };
    Vec::from_iter(list.as_array().unwrap().iter().filter_map(entry)).join(", ")
}

#[test]
fn a_decision_has_standard_categories_and_reason_codes() {
    let expected = "submitted 100.1, eligible 90, copay 5, deductible 15, coinsurance 14, noncovered 0, \
                    memberliability 34, discount 10.1, priorpayerpaid 0, benefit 56";
    let [response, benefit] = parsed(&explanation(ClaimState::Adjudicated), &[service()]);
    for resource in [&response, &benefit] {
        let adjudication = &resource["item"][0]["adjudication"];
        assert_eq!([amounts(&resource["total"]), amounts(adjudication)], [expected; 2]);
        assert_eq!(adjudication[10]["reason"]["coding"][0]["code"], "45");
    }
    assert_eq!(response["request"]["identifier"]["value"], "inv-1");
    assert_eq!(response["item"][0]["itemSequence"], 3);
    let item = &benefit["item"][0];
    assert_eq!(item["productOrService"]["coding"].as_array().unwrap().len(), 3);
    assert_eq!(item["servicedPeriod"], json!({"start": "1970-12-31", "end": "1971-01-02"}));
    assert_eq!(item["bodySite"], json!({"coding": [{"system": "urn:t", "code": "21"}]}));
    assert_eq!(item["modifier"][0]["coding"][0]["code"], "LT");
    assert_eq!(item["diagnosisSequence"], json!([1]));
}

#[test]
fn amounts_have_exactly_the_decimals_of_their_currency() {
    for (currency, expected) in [("USD", "100.10"), ("JPY", "10010"), ("KWD", "10.010")] {
        let [text, _] = written(&explanation(ClaimState::Adjudicated), &[], currency);
        assert!(
            text.lines().any(|it| it.trim_matches([' ', ',']) == format!("\"value\": {expected}")),
            "{text}"
        );
    }
}

#[test]
fn every_state_is_written_with_or_without_the_record() {
    for state in ClaimState::ALL {
        let expected = match state.as_str() {
            "adjudicated" | "denied" => ["active", "complete"],
            "voided" | "closed" => ["cancelled", "complete"],
            _ => ["active", "queued"],
        };
        let (full, bare) =
            (parsed(&explanation(*state), &[service()]), parsed(&explanation(*state), &[]));
        for resource in full.iter().chain(&bare) {
            assert_eq!([&resource["status"], &resource["outcome"]], expected);
            assert_eq!(amounts(&resource["total"]).contains("benefit"), expected[1] == "complete");
        }
        assert_eq!(bare[1]["item"][0]["productOrService"], unknown());
        assert!(bare[1]["processNote"].to_string().contains("codes are missing"));
    }
}

#[test]
fn a_separately_priced_detail_is_part_of_its_item() {
    let mut claim = explanation(ClaimState::Adjudicated);
    claim.lines.push(ExplainedLine { reasons: LineReason::ALL.to_vec(), ..claim.lines[0].clone() });
    let [response, benefit] = parsed(&claim, &[service(), service()]);
    assert!(amounts(&response["item"][0]["adjudication"]).ends_with("benefit 112"));
    assert!(response["item"][1].is_null());
    assert_eq!(benefit["item"][0]["detail"][1]["net"]["value"], 100.1);
}

#[test]
fn an_overpaid_claim_without_number_or_dates_shows_its_payment() {
    let mut claim = explanation(ClaimState::Adjudicated);
    let payee = claim.entry.payee.clone();
    claim.settlements = vec![ClaimSettlement {
        remittance: Some(payee.clone()),
        payee,
        amount: 5_605,
        at: Some(86_400),
    }];
    (claim.number, claim.paid, claim.overpaid) = (None, 5_605, 5);
    claim.lines[0] = ExplainedLine { from: None, until: None, units: 0, ..claim.lines[0].clone() };
    for resource in parsed(&claim, &[]) {
        assert_eq!(resource["payment"]["amount"]["value"], 56.05);
        assert_eq!(resource["payment"]["date"], "1970-01-02");
        assert!(resource["processNote"].to_string().contains("0.05 USD was overpaid"));
    }
}

#[test]
fn a_second_insurer_can_read_both_resources() {
    let first = explanation(ClaimState::Adjudicated);
    let schedule = Schedule { salt: first.entry.payee.clone(), services: vec![], excluded: vec![] };
    let tariff = Tariff { currency: Currency::in_hundredths("USD"), schedule, tag_key: [0; 32] };
    for resource in parsed(&first, &[service()]) {
        let claim = json!({
            "resourceType": "Claim", "insurance": [{"focal": false}, {"focal": true}], "contained": [resource],
            "item": [{"productOrService": unknown(), "servicedDate": "2024-01-01", "net": {"value": 100.1}}],
        });
        let document = Document::read(claim.to_string().as_bytes()).unwrap();
        let read = filed(&document)[0].submission(&tariff).unwrap();
        assert_eq!(read.other_payer, Some(OtherPayment { paid: 5_600, remaining: Some(3_400) }));
    }
}

#[test]
fn a_deductible_that_another_insurer_paid_is_shown() {
    let mut claim = explanation(ClaimState::Adjudicated);
    (claim.lines[0].amounts.deductible, claim.totals.deductible) = (0, 0);
    for resource in parsed(&claim, &[]) {
        for entry in [&resource["total"][3], &resource["item"][0]["adjudication"][3]] {
            assert_eq!(entry["category"]["coding"][0]["code"], "deductible");
            assert_eq!(entry["amount"]["value"].as_f64(), Some(15.0));
        }
    }
}
