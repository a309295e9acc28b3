use super::*;

fn covered_by(coverage: Value) -> Value {
    json!({"insurance": [{"sequence": 1, "focal": true, "coverage": coverage}]})
}

fn with_coverage(fields: Value) -> Value {
    let coverage = with(json!({"resourceType": "Coverage", "id": "v"}), fields);
    with(covered_by(json!({"reference": "#v"})), json!({"contained": [coverage]}))
}

fn secondary(response: Value) -> Value {
    json!({
        "insurance": [{"sequence": 2, "focal": true}, {"sequence": 1, "focal": false, "claimResponse": {"reference": "#r"}}],
        "contained": [with(json!({"resourceType": "ClaimResponse", "id": "r"}), response)],
    })
}

fn amount(category: &str, value: u32) -> Value {
    json!({"category": concept(category), "amount": {"value": value}})
}

#[test]
fn a_self_pay_claim_reaches_no_insurer() {
    let names = [
        "Self-Pay",
        "SELFPAY",
        "NO_INSURANCE",
        "Uninsured",
        "private pay",
        "Cash",
        "Patient (self pay)",
    ];
    let others = [
        covered_by(json!({"reference": "Coverage/self-pay"})),
        with_coverage(json!({"type": concept("pay")})),
        with_coverage(json!({"type": coded("https://nahdo.org/sopt", "81")})),
        with_coverage(json!({"kind": "self-pay"})),
        with_coverage(json!({"payor": [{"reference": "https://h.example/RelatedPerson/1"}]})),
        json!({"insurer": {"display": "Self pay"}}),
        json!({"insurer": {"reference": "Patient/1"}, "use": "preauthorization"}),
        json!({"insurer": {"reference": "Patient/1"}, "status": "cancelled"}),
    ];
    for fields in names.map(|it| covered_by(json!({"display": it}))).into_iter().chain(others) {
        let (document, tariff) = (document(&claim(fields.clone())), tariff(&[]));
        let claim = &filed(&document)[0];
        assert!(
            matches!(claim.intent(), Ok(Intent::Skip(why)) if why.contains("self-pay")),
            "{fields}"
        );
        assert!(claim.submission(&tariff).is_err() && claim.invoice(&tariff).is_err());
        assert!(claim.requested_services(&tariff).is_err());
    }
    for name in
        ["private", "Private payer", "Casino Insurance", "Self-funded plan", "Health Cash Plan"]
    {
        assert!(submitted(&claim(covered_by(json!({"display": name})))).is_ok(), "{name}");
    }
    let replacement =
        json!({"insurer": {"display": "Cash"}, "related": [{"relationship": concept("prior")}]});
    assert_refused(replacement, "void it");
    assert_refused(covered_by(json!({"reference": "#absent"})), "does not contain");
}

#[test]
fn claims_for_different_insurers_need_a_choice() {
    let to = |id: &str, insurer: &str, coverage: &str| {
        with(
            claim(covered_by(json!({"display": coverage}))),
            json!({"id": id, "insurer": {"display": insurer}}),
        )
    };
    let file = document(&json!([
        to("1", "Acme", "PPO"),
        to("2", "ACME", "HMO"),
        to("3", "Self-pay", ""),
        to("4", "Beta", "PPO")
    ]));
    let claims = filed(&file);
    assert_eq!(select_insurer(&claims[..3], &[]), Ok(vec![true; 3]));
    assert_eq!(select_insurer(&claims, &[]).unwrap_err().names, ["Acme", "Beta"]);
    assert_eq!(select_insurer(&claims, &["acme".to_owned()]), Ok(vec![true, true, true, false]));
    assert!(select_insurer(&claims, &["Gamma".to_owned()]).is_err());
}

#[test]
fn the_first_payers_benefit_is_found_wherever_its_response_states_it() {
    let payment = json!({"amount": {"value": 3}});
    let line = json!({"adjudication": [amount("benefit", 2), amount("memberliability", 1)]});
    for (response, paid, remaining) in [
        (json!({"payment": payment}), 300, None),
        (
            json!({"payment": payment, "total": [amount("benefit", 8), amount("memberliability", 1)]}),
            800,
            Some(100),
        ),
        (json!({"total": [amount("benefit", 0)]}), 0, None),
        (
            json!({"resourceType": "ExplanationOfBenefit", "total": [amount("paidtoprovider", 4), amount("paidtopatient", 1)]}),
            500,
            None,
        ),
        (json!({"item": [line, {"detail": [line, line]}]}), 600, Some(300)),
        (json!({"item": [with(line.clone(), json!({"detail": [line]})), {}]}), 200, None),
    ] {
        let mut file = claim(secondary(response));
        let expected = Some(OtherPayment { paid, remaining });
        assert_eq!(submitted(&file).unwrap().other_payer, expected, "{file}");
        assert!(told(&file).contains("Claim.insurance"));
        file["insurance"][1]["claimResponse"] = Value::Null;
        assert_eq!(submitted(&file).unwrap().other_payer, expected, "{file}");
    }
}

#[test]
fn a_third_payer_counts_both_earlier_ones_and_a_first_payer_none() {
    let response = |id, paid, left| json!({"resourceType": "ClaimResponse", "id": id, "total": [amount("benefit", paid), amount("memberliability", left)]});
    let entry = |id| json!({"claimResponse": {"reference": format!("ClaimResponse/{id}")}});
    let third = claim(json!({"insurance": [entry("a"), entry("b"), {"focal": true}]}));
    let read = submitted(&json!([third, response("a", 5, 4), response("b", 3, 1)])).unwrap();
    assert_eq!(read.other_payer, Some(OtherPayment { paid: 800, remaining: Some(100) }));
    let first = claim(json!({"insurance": [{"focal": true}, {"focal": false}]}));
    assert_eq!(submitted(&first).unwrap().other_payer, None);
}

#[test]
fn a_secondary_claim_needs_a_final_and_plausible_response() {
    for (fields, expected) in [
        (with(secondary(json!({})), json!({"contained": []})), "insurance[1].claimResponse"),
        (with(secondary(json!({})), json!({"insurance": []})), "does not list the first insurer"),
        (json!({"insurance": [{"sequence": 2, "focal": true}]}), "does not list the first insurer"),
        (json!({"insurance": [{"focal": true}, {"focal": true}]}), "exactly one"),
        (secondary(json!({"outcome": "queued"})), "ClaimResponse.outcome"),
        (secondary(json!({"status": "cancelled"})), "ClaimResponse.status"),
        (secondary(json!({"total": [amount("benefit", 11)]})), "more than this claim charges"),
        (secondary(json!({"payment": {"amount": {"value": 1, "currency": "EUR"}}})), "is in EUR"),
        (
            secondary(json!({"payment": {"amount": {"value": 1}, "adjustment": {"value": 7}}})),
            "does not say",
        ),
    ] {
        assert_refused(fields, expected);
    }
}

#[test]
fn the_payee_is_the_billing_provider_or_the_patient() {
    let payee =
        |kind| json!({"patient": {"reference": "Patient/1"}, "payee": {"type": concept(kind)}});
    let clinic = json!({"resourceType": "Organization", "id": "o", "name": "Clinic", "identifier": [{"system": "npi", "value": "1"}]});
    let mut billed =
        with(claim(payee("provider")), json!({"provider": {"reference": "Organization/o"}}));
    billed["payee"]["party"] = json!({"reference": "Practitioner?identifier=npi|2"});
    let read = submitted(&json!([billed, clinic])).unwrap();
    assert_eq!(read.providers, ["npi|2", "2", "npi|1", "1", "Organization/o", "Clinic"]);
    let insured = |by: &str| {
        with(payee("subscriber"), with_coverage(json!({"subscriber": {"reference": by}})))
    };
    assert_eq!(submitted(&claim(insured("Patient/1"))).unwrap().payee, Payee::Subscriber);
    assert!(told(&claim(payee("subscriber"))).contains("Claim.payee"));
    assert_refused(insured("Patient/2"), "other than the patient");
    assert_refused(payee("other"), "Claim.payee.type");
}

#[test]
fn synthea_claims_keep_their_charges_and_those_without_insurance_are_skipped() {
    let Some(folder) = carecord_proto::testdata::path("synthea-r4") else {
        return carecord_proto::testdata::skipped("the Synthea claims");
    };
    let (mut read, mut skipped, mut mixed) = (0, 0, 0);
    let paths = std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    for path in paths.filter(|it| it.extension().is_some_and(|it| it == "json")) {
        let document = Document::read(&std::fs::read(path).unwrap()).unwrap();
        let claims = filed(&document);
        mixed += usize::from(select_insurer(&claims, &[]).is_err());
        for claim in claims {
            if claim.intent().unwrap() == Intent::Payment {
                assert_eq!(
                    claim.submission(&tariff(&[])).map(|it| it.invoice()),
                    claim.charges(&tariff(&[]))
                );
                read += 1;
            } else {
                skipped += 1;
            }
        }
    }
    assert_eq!((read, skipped, mixed), (431, 5, 4));
}
