//! Claims that wait for a clerk.

use super::fixture::*;

#[test]
fn an_unpriced_service_waits_for_a_release_of_its_version_or_a_price() {
    let rules = BenefitRules { holds_unpriced: true, ..BenefitRules::default() };
    let mut insured = Insured::with_rules(&rules).unwrap();
    let claim = insured.file(&visit("x", 900));
    refused(insured.try_decide(&claim), "line 1 is not in the price list");
    insured.change("Release", &claim).unwrap();
    assert_eq!(insured.decide(&claim).totals.allowed, 900);
    insured.file(&visit("x", 9_000));
    refused(insured.try_decide(&claim), "not in the price list");
    insured.set_price("x", &[], DAY, 100);
    assert_eq!(insured.decide(&claim).totals.allowed, 100);
}

#[test]
fn a_code_cannot_escape_the_rules_in_another_system() {
    let rules = BenefitRules { systems: vec![tag("rxnorm")], ..BenefitRules::default() };
    let mut insured = Insured::with_rules(&rules).unwrap();
    let [same, other] = ["rxnorm", "ndc"].map(|system| {
        insured.file(&visit(system, 900).annexed(|it| it.lines[0].systems = vec![tag(system)]))
    });
    assert_eq!(insured.decide(&same).totals.allowed, 900);
    refused(insured.try_decide(&other), "code system");
}

#[test]
fn a_stay_can_follow_another_but_not_overlap_it() {
    let mut insured = Insured::new();
    let [first, next, within] =
        [("a", 9, 5), ("b", 5, 2), ("c", 7, 6)].map(|(code, from, until)| {
            let stay = InpatientStay { from: DAY - from, until: DAY - until };
            insured.file(&bill(code, &[(code, stay.from, 900)]).annexed(|it| it.stay = Some(stay)))
        });
    insured.decide(&first);
    insured.decide(&next);
    refused(insured.try_decide(&within), &format!("overlap the stay of claim {first}"));
    insured.change("Void", &first).unwrap();
    assert_eq!(insured.decide(&within).totals.allowed, 900);
}

#[test]
fn an_original_with_a_used_number_never_cancels_a_paid_visit() {
    let mut insured = Insured::new();
    let [march, april] = [9, 2].map(|ago| bill("account", &[("therapy", DAY - ago, 50_000)]));
    let first = insured.decided(&march);
    insured.pay(&[&first]);
    let second = insured.file(&april);
    refused(insured.try_decide(&second), &format!("the number of claim {first}"));
    assert_eq!([insured.effect(&march), insured.effect(&april)], ["unchanged"; 2]);
    insured.change("Release", &second).unwrap();
    assert_eq!(insured.decide(&second).number.unwrap(), "account/2");
    refused(insured.try_file(&void("account")), "several claims have this number");
    assert_eq!(insured.file(&Bill { new: json!({"replaces": second}), ..void("account") }), second);
    let kept = insured.explain(&first);
    assert_eq!((kept.entry.version, kept.paid, kept.overpaid), (1, 32_000, 0));
}

#[test]
fn a_service_that_may_be_billed_twice_is_held_until_the_first_is_void() {
    let (separating, informational) = (vec![tag("76")], vec![tag("25"), tag("95")]);
    let modifiers = Some(ModifierRules { separating, informational });
    let mut insured =
        Insured::with_rules(&BenefitRules { modifiers, ..Default::default() }).unwrap();
    for (one, other, is_held) in [
        ("", "25", true),
        ("95", "25", true),
        ("LT", "", true),
        ("LT", "RT 25", false),
        ("LT", "LT 76", false),
        ("76", "", false),
    ] {
        let code = format!("{one}/{other}");
        let [first, second] = [one, other].map(|modifiers| {
            let mut claim = bill(&format!("n{code}:{modifiers}."), &[(&code, DAY, 900)]);
            claim.filing["lines"][0]["modifiers"] =
                json!(Vec::from_iter(modifiers.split_whitespace().map(tag)));
            insured.file(&claim)
        });
        insured.decide(&first);
        if is_held {
            refused(insured.try_decide(&second), &format!("may repeat a service of claim {first}"));
            insured.change("Void", &first).unwrap();
        }
        assert_eq!(insured.decide(&second).totals.allowed, 900, "{code}");
    }
}

#[test]
fn a_second_billing_provider_is_paid_for_the_same_code_after_a_release() {
    let mut insured = Insured::with_rules(&BenefitRules::default()).unwrap();
    let from =
        |number, provider| bill(number, &[("visit", DAY, 900)]).with("providers", [provider]);
    let first = insured.decided(&from("1", "cardiology"));
    refused(insured.try_file(&from("2", "cardiology")), first.as_str());
    let second = insured.file(&from("3", "dermatology"));
    refused(insured.try_decide(&second), "may repeat a service");
    insured.change("Release", &second).unwrap();
    assert_eq!(insured.decide(&second).totals.allowed, 900);
}

/// A service in a code system and a group.
fn grouped(code: &str, system: &str, group: &str) -> Bill {
    let groups = ServiceGroups { codes: vec![tag(group)], systems: vec![tag(system)] };
    visit(code, 900).annexed(|it| it.lines[0].groups = Some(groups))
}

#[test]
fn two_services_that_share_a_revenue_code_are_both_paid() {
    for mut insured in [Insured::new(), Insured::with_rules(&BenefitRules::default()).unwrap()] {
        for code in ["suture", "x-ray"] {
            let mut claim = grouped(code, "cpt", "0450");
            claim.lines.push(Line {
                tag: tag("0450"),
                charge: 0,
                units: 0,
                ..claim.lines[0].clone()
            });
            let paid = insured.process(&claim);
            assert_eq!(paid.totals.allowed, 900);
            refused(insured.try_file(&claim.with("number", "again")), paid.entry.claim.id.as_str());
        }
        let unnamed = insured.file(&visit("0450", 900));
        refused(insured.try_decide(&unnamed), "may repeat a service");
        refused(insured.try_file(&grouped("0450", "cpt", "0450")), "only the codes of its groups");
    }
}

#[test]
fn a_medication_of_the_same_day_in_another_code_system_is_held() {
    for mut insured in [Insured::new(), Insured::with_rules(&BenefitRules::default()).unwrap()] {
        for code in ["aspirin", "insulin"] {
            assert_eq!(insured.process(&grouped(code, "rxnorm", "drug")).totals.allowed, 900);
        }
        let recoded = insured.file(&grouped("0002-8215-01", "ndc", "drug"));
        refused(insured.try_decide(&recoded), "may repeat a service");
        insured.change("Release", &recoded).unwrap();
        assert_eq!(insured.decide(&recoded).totals.allowed, 900);
    }
}

#[test]
fn a_claim_without_groups_holds_another_service_of_its_revenue_code() {
    let with_revenue_code = |mut claim: Bill| {
        let line = Line { tag: tag("0450"), charge: 0, units: 0, ..claim.lines[0].clone() };
        claim.lines.push(line);
        claim
    };
    let mut insured = Insured::new();
    let earlier = insured.process(&with_revenue_code(visit("suture", 900)));
    let same = with_revenue_code(grouped("suture", "cpt", "0450"));
    refused(insured.try_file(&same.with("number", "again")), earlier.entry.claim.id.as_str());
    let other = insured.file(&with_revenue_code(grouped("x-ray", "cpt", "0450")));
    refused(insured.try_decide(&other), "may repeat a service");
    insured.change("Release", &other).unwrap();
    assert_eq!(insured.decide(&other).totals.allowed, 900);
}

#[test]
fn a_modifier_that_changes_the_payment_needs_its_own_price() {
    let mut insured = Insured::with_rules(&BenefitRules::default()).unwrap();
    insured.set_price("surgery", &[], DAY, 1_000);
    let mut assisted = visit("surgery", 2_000);
    assisted.filing["lines"][0]["modifiers"] = json!([tag("80")]);
    let claim = insured.file(&assisted);
    let decide = |insured: &mut Insured| {
        insured.keyed("Decide", json!([claim]), json!({"modifiers": [tag("80")]}))
    };
    refused(decide(&mut insured), "has a modifier that changes the payment");
    insured.set_price("surgery", &["80"], DAY, 160);
    decide(&mut insured).unwrap();
    assert_eq!(insured.explain(&claim).totals.allowed, 160);
}
