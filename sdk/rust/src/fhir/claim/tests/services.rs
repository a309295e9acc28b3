use super::*;

fn lines(fields: Value) -> Vec<ServiceLine> {
    submitted(&claim(fields)).unwrap().services
}

fn one_item(fields: Value) -> Value {
    json!({"item": [with(priced("visit", 10), fields)]})
}

#[test]
fn each_line_has_its_own_dates_also_over_new_year() {
    let stay = with(
        priced("stay", 10),
        json!({"sequence": 5, "servicedDate": null, "detail": [priced("bed", 3), priced("surgery", 7)]}),
    );
    let lines = lines(
        json!({"billablePeriod": {"start": "2023-12-29", "end": "2024-01-02"}, "item": [stay, priced("visit", 1)]}),
    );
    let line = |it: &ServiceLine| {
        format!("{} {} {} {}", it.sequence, date(it.from), date(it.until), it.charge)
    };
    assert_eq!(
        Vec::from_iter(lines.iter().map(line)),
        [
            "5 2023-12-29 2024-01-02 300",
            "5 2023-12-29 2024-01-02 700",
            "2 2024-03-05 2024-03-05 100"
        ]
    );
}

#[test]
fn modifiers_and_sites_distinguish_lines_whatever_their_order_and_spelling() {
    let of = |fields| lines(one_item(fields)).pop().unwrap().modifiers;
    let left = of(json!({"modifier": [coded("cpt", "LT"), coded("", "59")]}));
    assert_eq!(left, of(json!({"modifier": [coded("hcpcs", "59"), {"text": "lt"}]})));
    assert_ne!(left, of(json!({"modifier": [coded("cpt", "RT"), coded("", "59")]})));
    let (tooth, surface) = (coded("t", "21"), coded("s", "L"));
    let expected = ["bodySite:t|21", "subSite:s|L"];
    assert_eq!(of(json!({"bodySite": tooth, "subSite": [surface]})), expected);
    assert_eq!(
        of(json!({"bodySite": [{"site": [{"concept": tooth}], "subSite": [surface]}]})),
        expected
    );
    assert_eq!(of(json!({"bodySite": tooth, "detail": [priced("surgery", 10)]})), expected[..1]);
}

#[test]
fn a_line_has_the_same_codes_as_a_service_given_by_its_code() {
    let system = "urn:oid:2.16.840.1.113883.6.96";
    let line = lines(one_item(json!({"productOrService": coded(system, "SURGERY")}))).remove(0);
    assert_eq!(line.codes, tariff(&[SURGERY]).service_codes(&format!("{system}|SURGERY")));
    assert_eq!(lines(one_item(json!({"revenue": concept("surgery")})))[0].codes[1], SURGERY);
}

#[test]
fn an_unsupported_element_that_affects_payment_is_refused_by_name() {
    let money = json!({"value": 5, "currency": "USD"});
    let paid = |value: u32| json!({"supportingInfo": [{"category": concept("patient-paid"), "valueQuantity": {"value": value}}]});
    for (fields, expected) in [
        (json!({"patientPaid": {"value": 5}}), "Claim.patientPaid"),
        (json!({"deposit": money}), "Claim.deposit"),
        (paid(5), "Claim.supportingInfo[0]"),
        (json!({"extension": [{"url": "urn:x", "valueMoney": money}]}), "extension[0].valueMoney"),
        (
            json!({"extension": [{"url": "http://x/amountPaid", "valueDecimal": 0.5}]}),
            "Claim.extension[0]",
        ),
        (json!({"careTeam": [{"modifierExtension": [{}]}]}), "careTeam[0].modifierExtension"),
        (json!({"implicitRules": "urn:x"}), "Claim.implicitRules"),
        (json!({"diagnosis": [{"packageCode": concept("surgery")}]}), "diagnosis[0].packageCode"),
        (one_item(json!({"tax": money})), "item[0].tax"),
        (one_item(json!({"quantity": {"value": 1, "comparator": "<"}})), "item[0].quantity"),
    ] {
        assert_refused(fields, expected);
    }
    for fields in [
        paid(0),
        json!({"patientPaid": {"value": 0.0}}),
        json!({"extension": [{"url": "urn:ward", "valueString": "4"}]}),
    ] {
        assert_eq!(lines(fields)[0].charge, 1_000);
    }
}

#[test]
fn a_request_has_the_dates_and_units_of_its_items() {
    let surgery = |more| item("surgery", more);
    let file = document(&claim(json!({"use": "preauthorization", "item": [
        surgery(json!({"quantity": {"value": 3}})),
        surgery(json!({})),
        item("visit", json!({"quantity": {"value": 0.5}})),
        surgery(json!({"servicedDate": null, "servicedPeriod": {"start": "2024-06-01"}})),
        item("stay", json!({"servicedDate": null, "quantity": {"value": 2}, "detail": [surgery(json!({}))]})),
    ]})));
    let requested = filed(&file)[0].requested_services(&tariff(&[SURGERY])).unwrap();
    let day = |day: Option<i64>| day.map(date).unwrap_or_default();
    let got =
        requested.iter().map(|it| format!("{}..{} x{}", day(it.from), day(it.until), it.units));
    assert_eq!(Vec::from_iter(got), ["2024-03-05..2024-03-05 x4", "2024-06-01.. x1", ".. x2"]);
}

#[test]
fn codes_that_other_services_share_are_groups() {
    let revenue = carecord_health::claims::code_forms::REVENUE;
    let (emergency, centre) =
        (format!("{revenue}|0450"), json!({"system": revenue, "code": "0450"}));
    let groups = |more: Value| {
        let file = document(&claim(json!({"item": [with(priced("surgery", 10), more)]})));
        let (_, mut annex) = filed(&file)[0].annexed(&tariff(&[SURGERY, &emergency])).unwrap();
        annex.lines.remove(0).groups
    };
    let coded = |coding: Value| groups(json!({"productOrService": {"coding": [coding]}}));
    assert_eq!(groups(json!({})), None);
    assert_eq!(
        groups(json!({"revenue": {"coding": [centre]}})).unwrap().codes,
        [tag(&KEY, &emergency)]
    );
    assert_eq!(coded(centre), None);
    let [ndc, rxnorm] =
        ["ndc", "rxnorm"].map(|it| coded(json!({"system": it, "code": "1"})).unwrap());
    assert_eq!(
        [ndc.codes, rxnorm.codes],
        [[tag(&KEY, "group|medication")], [tag(&KEY, "group|medication")]]
    );
    assert_ne!(ndc.systems, rxnorm.systems);
}
