//! Benefit categories, dated prices, second insurers, and decisions that become outdated.

use super::fixture::*;

fn category(code: &str, sharing: CostSharing) -> BenefitCategory {
    let codes = BenefitCategory::pack(&[tag(code)]);
    BenefitCategory { name: code.into(), codes, in_network: Some(sharing), ..Default::default() }
}

fn copay(copay: u64, copay_per: CopayUnit) -> CostSharing {
    CostSharing { copay, copay_per, ..CostSharing::default() }
}

fn with_categories(categories: Vec<BenefitCategory>) -> Insured {
    Insured::with_rules(&BenefitRules { categories, ..BenefitRules::default() }).unwrap()
}

fn reopened(insured: &mut Insured) -> Value {
    insured.keyed("Review", json!([insured.member.id]), json!({})).unwrap()["reopened"].take()
}

#[test]
fn a_visit_has_one_copay_over_its_claims_and_a_void_moves_it() {
    let codes = BenefitCategory::pack(&["a", "b", "c"].map(tag));
    let therapy = BenefitCategory { codes, ..category("therapy", copay(2_500, CopayUnit::Visit)) };
    let mut insured = with_categories(vec![therapy]);
    let first =
        insured.process(&bill("1", &[("a", DAY, 1_000), ("b", DAY, 3_000), ("a", DAY - 1, 3_000)]));
    assert_eq!(
        Vec::from_iter(first.lines.iter().map(|it| it.amounts.patient)),
        [1_000, 1_500, 2_500]
    );
    let second = insured.decided(&visit("c", 3_000));
    assert_eq!(insured.explain(&second).totals.patient, 0);
    insured.change("Void", &first.entry.claim.id).unwrap();
    assert_eq!(reopened(&mut insured), json!([second]));
    assert_eq!(insured.decide(&second).totals.patient, 2_500);
}

#[test]
fn an_emergency_visit_past_midnight_has_one_copay_in_either_order() {
    let codes = BenefitCategory::pack(&["a", "b"].map(tag));
    let emergency = BenefitCategory { codes, ..category("emergency", copay(250, CopayUnit::Stay)) };
    let claims = [bill("facility", &[("a", DAY - 1, 900), ("a", DAY, 900)]), visit("b", 100)];
    for (order, expected) in [([0, 1], [250, 0]), ([1, 0], [100, 150])] {
        let mut insured = with_categories(vec![emergency.clone()]);
        assert_eq!(order.map(|it| insured.process(&claims[it]).totals.patient), expected);
    }
}

#[test]
fn a_fractional_quantity_is_never_reported_rounded() {
    let mut insured = with_categories(Vec::new());
    let mut claim = visit("a", 900).annexed(|it| it.lines[0].thousandths = Some(1_500));
    claim.lines[0].units = 2;
    let decided = insured.process(&claim);
    let breakdown = insured.keyed("Breakdown", json!([decided.entry.claim.id]), json!({})).unwrap();
    assert_eq!(
        (decided.lines[0].units, &breakdown["benefits"][0]["thousandths"]),
        (0, &json!(1_500))
    );
}

#[test]
fn a_daily_copay_skips_the_day_of_discharge_and_stops_at_its_limit() {
    let daily = CostSharing { copay_days_max: Some(5), ..copay(100, CopayUnit::Day) };
    let mut insured = with_categories(vec![category("bed", daily)]);
    for (from, nights, expected) in [(DAY - 20, 3, 300), (DAY - 10, 8, 500)] {
        let stay = bill(&from.to_string(), &[("bed", from, 90_000)])
            .annexed(|it| it.stay = Some(InpatientStay { from, until: from + nights }));
        assert_eq!(insured.process(&stay).totals.patient, expected);
    }
}

#[test]
fn the_member_bears_what_exceeds_a_yearly_limit() {
    let free = |code| category(code, CostSharing::default());
    let mut insured = with_categories(vec![
        BenefitCategory { visits_max: Some(1), ..free("therapy") },
        BenefitCategory { benefit_max: Some(150), ..free("lens") },
        BenefitCategory { units_max: Some(1), ..free("strip") },
    ]);
    let mut claim = bill(
        "1",
        &[
            ("therapy", DAY - 1, 100),
            ("therapy", DAY - 1, 100),
            ("therapy", DAY, 100),
            ("lens", DAY, 200),
            ("strip", DAY, 400),
        ],
    );
    claim.lines[4].units = 4;
    let shares = insured
        .process(&claim)
        .lines
        .into_iter()
        .map(|it| (it.amounts.insurer, it.amounts.uncovered));
    assert_eq!(Vec::from_iter(shares), [(100, 0), (100, 0), (0, 100), (150, 50), (100, 300)]);
}

#[test]
fn a_category_that_can_never_apply_is_refused() {
    let wide = category("a", CostSharing::default());
    let narrow = BenefitCategory { name: "b".into(), places: vec![tag("23")], ..wide.clone() };
    let rules = |categories| BenefitRules { categories, ..BenefitRules::default() };
    assert!(Insured::with_rules(&rules(vec![narrow.clone(), wide.clone()])).is_ok());
    refused(
        Insured::with_rules(&rules(vec![wide, narrow])).map(|_| Value::Null),
        "can never apply",
    );
    let codes = json!({"keys": null, "codes": ["http://www.ama-assn.org/go/cpt|840"]});
    refused(Insured::new().keyed("CheckCodes", json!([]), codes), "can never apply");
}

#[test]
fn a_price_is_chosen_by_modifier_and_date_and_applies_to_fractions() {
    let mut insured = Insured::new();
    let mut claim =
        bill("1", &[("x", DAY - 9, 900), ("x", DAY - 1, 900), ("x", DAY, 900), ("x", DAY, 900)])
            .annexed(|it| it.lines[3].thousandths = Some(500));
    claim.filing["lines"][2]["modifiers"] = json!([tag("LT"), tag("26")]);
    let claim = insured.file(&claim);
    insured.set_price("x", &[], DAY - 9, 100);
    insured.set_price("x", &["26"], DAY - 9, 30);
    insured.set_price("x", &[], DAY - 1, 999);
    insured.set_price("x", &[], DAY - 1, 120);
    let allowed = insured.decide(&claim).lines.into_iter().map(|it| it.amounts.allowed);
    assert_eq!(Vec::from_iter(allowed), [100, 120, 30, 60]);
}

#[test]
fn each_coordination_method_applies_line_by_line() {
    // The plan allows 125.00 of 175.00, and its normal benefit is 100.00. The first insurer allows 150.00.
    for (coordination, paid, expected) in [
        (Coordination::Standard, 12_000, 500),
        (Coordination::HigherAllowed, 12_000, 3_000),
        (Coordination::NonDuplication, 7_000, 3_000),
    ] {
        let share = CostSharing { coinsurance_bps: 2_000, ..CostSharing::default() };
        let excluded = BenefitCategory { in_network: None, ..category("y", share.clone()) };
        let rules = BenefitRules {
            categories: vec![category("x", share), excluded],
            coordination,
            ..Default::default()
        };
        let mut insured = Insured::with_rules(&rules).unwrap();
        insured.set_price("x", &[], DAY, 12_500);
        let claim = bill("1", &[("y", DAY, 50_000), ("x", DAY, 17_500)])
            .with("otherPayer", json!({"paid": paid}));
        let totals_only = insured.file(&claim);
        refused(insured.try_decide(&totals_only), "not itemised");
        let lines = insured
            .process(&claim.annexed(|it| {
                it.lines[0].other_payer = Some(PriorResult::default());
                it.lines[1].other_payer =
                    Some(PriorResult { paid, allowed: Some(15_000), remaining: None });
            }))
            .lines;
        assert_eq!((lines[0].amounts.patient, lines[1].amounts.insurer), (50_000, expected));
    }
}

#[test]
fn a_correction_reopens_the_claims_that_counted_on_its_deductible() {
    let mut insured = Insured::new();
    insured.decided(&visit("a", 50_000));
    let later = insured.decided(&visit("b", 50_000));
    insured.decided(&visit("a", 20_000));
    assert_eq!(reopened(&mut insured), json!([]));
    insured.decided(&visit("a", 4_000));
    insured.by_clerk("ClearFlags", json!([later])).unwrap();
    refused(insured.try_pay(&[&later], json!({})), "accumulators have fallen");
    assert_eq!(reopened(&mut insured), json!([later]));
    assert_eq!(insured.decide(&later).totals.deductible, 6_000);
}

#[test]
fn relatives_use_up_the_family_deductible_until_the_link_is_undone() {
    let limits =
        vec![YearlyLimit { of: Accumulator::Deductible, person: None, family: Some(20_000) }];
    let mut insured = Insured::with_rules(&BenefitRules { limits, ..Default::default() }).unwrap();
    let (member, claim) = (json!([insured.member.id]), insured.file(&visit("a", 50_000)));
    let family = json!({"account": {}, "family": {"subscriber": "W1", "keys": [key("W1")]}});
    insured.keyed("UpdateAccount", member.clone(), family).unwrap();
    refused(insured.try_decide(&claim), "has a family");
    let year = insured.benefits(DAY)["yearStart"].take();
    let used = json!({"relatives": [{"yearStart": year, "currency": "USD", "deductible": 17_000, "outOfPocket": 17_000}]});
    let token =
        insured.keyed("Decide", json!([claim]), used.clone()).unwrap()["provisional"].take();
    insured.keyed("Decide", json!([claim, token]), used).unwrap();
    assert_eq!(
        (insured.explain(&claim).totals.deductible, insured.deductible_left()),
        (3_000, json!(0))
    );
    insured.keyed("Unlink", member.clone(), json!({})).unwrap();
    assert_eq!(reopened(&mut insured), json!([claim]));
    assert_eq!(insured.decide(&claim).totals.deductible, 10_000);
    insured.keys = vec![key("W1")];
    refused(insured.keyed("Account", member, json!({})), "no given key");
}

#[test]
fn a_facilitys_claim_is_no_duplicate_of_the_physicians() {
    let mut insured = with_categories(vec![]);
    let of = |number, kind: &str| {
        bill(number, &[("x", DAY, 900)]).annexed(|it| it.claim_type = Some(kind.into()))
    };
    insured.decided(&of("1", "professional"));
    assert_eq!(insured.process(&of("2", "institutional")).totals.allowed, 900);
    refused(insured.try_file(&of("3", "institutional")), "claimed before");
}

#[test]
fn a_stay_needs_no_cover_on_its_day_of_discharge() {
    let mut insured = Insured::new();
    insured.by_clerk("SetCover", insured.cover_change("terminate", None, Some(DAY - 1))).unwrap();
    let mut stay = bill("1", &[("bed", DAY - 3, 900)])
        .annexed(|it| it.stay = Some(InpatientStay { from: DAY - 3, until: DAY }));
    stay.filing["lines"][0]["until"] = json!(DAY);
    for (units, expected) in [(3, "covered"), (4, "partlyCovered")] {
        stay.lines[0].units = units;
        assert_eq!(first_reasons(&insured.process(&stay)), [expected]);
    }
}

#[test]
fn one_benefit_maximum_spans_all_categories() {
    let categories = ["crown", "filling"].map(|code| category(code, CostSharing::default())).into();
    let limits = vec![YearlyLimit { of: Accumulator::Benefit, person: Some(1_000), family: None }];
    let mut insured =
        Insured::with_rules(&BenefitRules { categories, limits, ..BenefitRules::default() })
            .unwrap();
    let crown = insured.decided(&visit("crown", 700));
    let filling = insured.process(&visit("filling", 700));
    assert_eq!((filling.totals.insurer, filling.totals.patient), (300, 400));
    insured.change("Void", &crown).unwrap();
    assert_eq!(reopened(&mut insured), json!([filling.entry.claim.id]));
}
