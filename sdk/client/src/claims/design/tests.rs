use carecord_health::claims::trial::Sample;
use carecord_sdk::fhir::claim::{Tariff, filed};
use carecord_sdk::fhir::read::Document;
use carecord_sdk::spreadsheet::price_list;
use serde_json::{Value, json};

use super::*;

const HEAD: &str = "currency = 'USD'\n[in_network]\ncoinsurance = '20%'\n";

/// The insurer's and the member's share of each line, and why the claim is held.
fn decide(benefits: Option<&str>, prices: &str, mut claim: Value) -> Outcome<String> {
    let terms = json!({"currency": "USD", "deductible": 0, "coinsuranceBps": 2000, "unscheduled": "charge", "filingDays": 9});
    let terms = serde_json::from_value(terms).unwrap();
    let spec = PlanSpec {
        hospitals: vec![],
        terms,
        billed: None,
        services: vec![],
        excluded_diagnoses: vec![],
        year_starts: None,
        no_circle: false,
    };
    let benefits =
        benefits.map(|it| BenefitsFile::parse(format!("{HEAD}{it}").as_bytes())).transpose()?;
    let mut design = PlanDesign::new(spec, Currency::in_hundredths("USD"), benefits);
    if !prices.is_empty() {
        design.prices =
            price_list(prices.as_bytes(), &design.billed).map_err(|it| refusal(it.cause))?;
    }
    let mut plan = design.blind(&[1; 32])?;
    let tariff = Tariff { currency: design.billed, schedule: plan.schedule, tag_key: [1; 32] };
    claim["resourceType"] = json!("Claim");
    claim["billablePeriod"] = json!({"start": "2026-03-01", "end": "2026-03-04"});
    let document = Document::read(claim.to_string().as_bytes()).unwrap();
    let (submission, annex) = filed(&document)[0].annexed(&tariff).map_err(|it| refusal(it.why))?;
    let tried =
        plan.trial.decide(0, &Sample { annex, ..submission.blinded(&[1; 32]) }, true).unwrap();
    let shares =
        tried.lines.iter().map(|it| format!("{}/{}", it.amounts.insurer, it.amounts.patient));
    Ok(Vec::from_iter(shares.chain(tried.held)).join(" "))
}

fn concept(coded: &str) -> Value {
    let (system, code) = coded.split_once('|').unwrap();
    json!({"coding": [{"system": system, "code": code}]})
}

fn item(coded: &str, dollars: u32, mut more: Value) -> Value {
    (more["productOrService"], more["net"]) = (concept(coded), json!({"value": dollars}));
    more
}

#[test]
fn a_price_applies_however_an_office_lists_it() {
    let with_modifier = |modifier| {
        let more = json!({"modifier": [concept(modifier)], "quantity": {"value": 0.5}});
        json!({"item": [item("cpt|70552", 900, more)], "patientPaid": {"value": 5}})
    };
    let claim = with_modifier("cpt|26");
    for (prices, expected) in [
        ("Code Type,Code,Allowed\nHCPCS,70552,100.00", "4000/1000"),
        ("CPT Code;Allowed\n70551-70553;100,00", "4000/1000"),
        ("cpt,fee,from\n70552,100.00,2026-01-01\n70551-70553,7.00,2026-02-01", "4000/1000"),
        ("cpt;fee\n70552;100.–\n70551-70553;7.00", "4000/1000"),
        (
            "cpt,mod,fee,until\n70552,,5.00,\n70552,26,1.00,2026-02-28",
            "72000/18000 line 1 has no price for its date and modifiers",
        ),
        ("CPT,Mod,Fee\n70552,,500.00\n70552,26,100.00\n70552,TC,400.00", "4000/1000"),
        (
            "code,allowed,effective date\n70552,100.00,2026-01-01\n70552,7.00,2026-03-02",
            "4000/1000",
        ),
        ("cpt,allowed,copay,coinsurance\n70552,100.00,35.00,0%", "1500/3500"),
        (
            "cpt,mod,fee\n70552,TC,1.00",
            "72000/18000 line 1 has no price for its date and modifiers",
        ),
    ] {
        let decided = decide(None, prices, claim.clone()).unwrap();
        if prices.to_lowercase().contains(",mod,") {
            assert_eq!(decided, expected, "{prices}");
        } else {
            let held = "line 1 has a modifier that changes the payment, and the price list has no price for it";
            assert_eq!(decided, format!("{expected} {held}"), "{prices}");
            assert_eq!(
                decide(None, prices, with_modifier("cpt|LT")).unwrap(),
                expected,
                "{prices}"
            );
        }
    }
    for prices in [
        "cpt,fee\n840,1.00",
        "code,fee\n450,1.00",
        "code,fee\n70552-26,1.00",
        "cpt,fee,coinsurance\n70552,1.00,0.2",
    ] {
        assert!(decide(None, prices, claim.clone()).is_err(), "{prices}");
    }
}

#[test]
fn a_hospital_bill_is_placed_by_its_revenue_codes_and_its_total_is_no_service() {
    let benefits = "[[category]]\nname = 'Stay'\nplaces = ['21']\ncopay = 100\ncopay_per = 'day'\n\
                    [[category]]\nname = 'Emergency'\nplaces = ['23']\ncopay = 250.50";
    let bill = |revenue: &str, total| {
        let first = item("cpt|99283", 200, json!({"revenue": concept(revenue)}));
        let items =
            [first, item("cpt|70551", 800, json!({})), item("revenue|0001", total, json!({}))];
        decide(Some(benefits), "", json!({"item": items}))
    };
    assert_eq!(bill("revenue|0120", 1000).unwrap(), "0/20000 70000/10000");
    assert_eq!(bill("revenue|450", 1000).unwrap(), "0/20000 74950/5050");
    assert!(bill("revenue|0450", 999).unwrap_err().cause().contains("total line"));
}

#[test]
fn a_line_whose_place_or_units_are_in_doubt_is_held() {
    let benefits = "[[category]]\nname = 'Emergency'\nplaces = ['23']\n\
                    [[category]]\nname = 'Therapy'\ncodes = ['cpt|97110']\ncopay = 5";
    for (coded, quantity, expected) in [
        ("cpt|99284", Value::Null, "no place of service"),
        ("cpt|97110", json!({"value": 30, "unit": "min"}), "units of its price"),
        ("cpt|99284", json!({"value": 30, "unit": "min"}), "it also has a quantity"),
        ("revenue|0120", Value::Null, "units of its price"),
        ("cpt|97110", json!({"value": 3}), "counts visits"),
    ] {
        let claim = json!({"item": [item(coded, 900, json!({"quantity": quantity}))]});
        let decided = decide(Some(benefits), &format!("code,fee\n{coded},9.00"), claim).unwrap();
        assert!(decided.contains(expected), "{decided}");
    }
}

#[test]
fn a_room_without_a_quantity_is_held_unless_each_night_has_a_line() {
    let night = |day| item("revenue|0120", 9, json!({"servicedDate": format!("2026-03-0{day}")}));
    let stay =
        |items: Value| decide(None, "code,fee\nrevenue|0120,5.00", json!({"item": items})).unwrap();
    assert!(stay(json!([night(1)])).contains("units of its price"));
    assert_eq!(stay(json!([night(1), night(2), night(3)])), "400/100 400/100 400/100");
}

#[test]
fn half_a_unit_above_a_limit_costs_half_a_units_charge() {
    let benefits = "[[category]]\nname = 'Therapy'\ncodes = ['cpt|97110']\nunits_max = 2";
    let claim = json!({"item": [item("cpt|97110", 125, json!({"quantity": {"value": 2.5}}))]});
    assert_eq!(decide(Some(benefits), "cpt,fee\n97110,30.50", claim).unwrap(), "4880/3720");
}

#[test]
fn a_first_insurers_result_applies_to_its_own_line() {
    let amount = |kind: &str, value| json!({"category": concept(kind), "amount": {"value": value}});
    let second = json!({"itemSequence": 2, "adjudication": [amount("x|eligible", 950), amount("x|benefit", 800)]});
    let claim = json!({
        "item": [item("cpt|15780", 1000, json!({})), item("cpt|27447", 1000, json!({}))],
        "contained": [{"resourceType": "ClaimResponse", "id": "first", "item": [second]}],
        "insurance": [{"sequence": 1, "focal": false, "claimResponse": {"reference": "#first"}}, {"sequence": 2, "focal": true}],
    });
    let benefits = "[[category]]\nname = 'Cosmetic'\ncodes = ['cpt|15780']\ncovered = false";
    assert_eq!(decide(Some(benefits), "", claim).unwrap(), "0/100000 15000/0");
}

#[test]
fn a_benefits_file_that_could_be_misread_is_refused_with_its_line() {
    for (text, expected) in [
        ("deductible = 1.500", "line 4: expected an amount"),
        ("deductible = '1,500'", "line 4: expected an amount"),
        ("deductable = 5", "line 4: unknown field"),
        ("deductible = 5\nfamily_deductible = 4", "line 2: a family's limit"),
        ("[out_of_network]\ncoinsurance = 0.4", "line 5: expected a percentage"),
        ("[drugs]\ndeductible = 5", "line 4: no category"),
        ("[[category]]\nname = 'A'\ncopay = 5", "line 5: the category \"A\" needs `codes`"),
        ("[[category]]\nname = 'A'\ncodes = ['99213']", "line 6: \"99213\" needs its code system"),
        ("[[category]]\nname = 'A'\nplaces = ['2']", "two digits"),
    ] {
        let refusal = decide(Some(text), "", json!({})).unwrap_err();
        assert!(refusal.cause().contains(expected), "{}", refusal.cause());
    }
}
