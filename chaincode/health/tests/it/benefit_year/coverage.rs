//! Renewals, plan changes and terminations.

use super::fixture::*;

#[test]
fn a_renewal_keeps_the_deductible_and_an_overlap_is_refused() {
    let mut it = Insured::new();
    it.process(&visit("A", 4_000));
    for action in ["renew", "renew", "extend"] {
        let from = (action == "extend").then_some(DAY);
        let renewed = it.set_cover(action, from, Some(21_000)).unwrap();
        assert_eq!(
            (&renewed["enrolment"]["id"], &renewed["review"]),
            (&json!(it.cover.enrolment), &json!(false))
        );
    }
    assert_eq!(it.deductible_left(), 6_000);
    refused(it.set_cover("renew", None, Some(DAY)), "/change/until");
    refused(it.set_cover("enrol", Some(21_000), Some(21_100)), "overlap");
    let new = json!({"id": id(), "plan": it.cover.plan.id, "member": it.member.id, "secret": key("s"), "from": DAY, "until": DAY});
    refused(it.by_clerk("Enroll", json!([new])), "overlap");
    for _ in 0..2 {
        it.set_cover("enrol", Some(21_001), Some(21_100)).unwrap();
    }
    assert_eq!(
        it.by_member("Coverage", json!([it.member.id])).unwrap().as_array().unwrap().len(),
        2
    );
}

#[test]
fn after_a_plan_change_an_old_plan_file_bills_only_its_own_days() {
    let mut it = Insured::new();
    let old = (it.cover.plan.clone(), it.cover.schedule.clone(), it.keys.clone());
    it.process(&bill("A", &[("a", DAY - 9, 4_000)]));
    it.next_plan(&json!({}));
    it.keys = vec![key("new plan")];
    refused(it.set_cover("changePlan", Some(DAY), None), "/keys");
    it.keys.push(key("plan"));
    assert_eq!(
        it.set_cover("changePlan", Some(DAY), None).unwrap()["previousPlan"],
        json!(old.0.id)
    );
    it.keys.pop();
    assert_eq!(it.process(&visit("B", 16_000)).totals.insurer, 8_000);
    (it.cover.plan, it.cover.schedule, it.keys) = old;
    refused(it.try_file(&visit("B", 16_000)), "not covered");
    refused(it.set_cover("renew", None, Some(21_000)), "overlap");
    let both = it.process(&bill("C", &[("c", DAY - 1, 1_000), ("c", DAY, 1_000)]));
    assert_eq!((first_reasons(&both), both.totals.insurer), (vec!["covered", "otherPlan"], 800));
}

#[test]
fn a_backdated_termination_reopens_only_the_claims_after_it() {
    let mut it = Insured::new();
    it.process(&bill("A", &[("a", DAY - 9, 4_000)]));
    let paid = it.decided(&visit("B", 16_000));
    it.pay(&[&paid]);
    let mut stay = bill("C", &[("bed", DAY - 6, 3_000)]);
    (stay.lines[0].units, stay.filing["lines"][0]["until"]) = (3, json!(DAY - 4));
    let unpaid = it.decided(&stay);
    it.by_clerk("ClearFlags", json!([unpaid])).unwrap();
    assert_eq!(it.set_cover("terminate", None, Some(DAY - 5)).unwrap()["review"], true);
    refused(it.try_pay(&[&unpaid], json!({})), "cover has changed");
    assert_eq!(
        it.by_clerk("Reviews", json!(["", 10])).unwrap()["items"][0]["patient"],
        it.member.id
    );
    assert_eq!(it.keyed("Review", json!([it.member.id]), json!({})).unwrap()["done"], true);
    assert_eq!(it.queue("waiting"), 2);
    let again = it.decide(&paid);
    assert_eq!((again.totals.patient, again.overpaid), (16_000, 8_000));
    assert_eq!(first_reasons(&it.decide(&unpaid)), ["partlyCovered"]);
    assert_eq!(it.benefits(DAY - 5)["deductibleLeft"], 6_000);
    assert_eq!(it.benefits(DAY - 4)["covered"], false);
}

#[test]
fn a_plan_has_its_own_benefit_year_currency_and_exclusions() {
    let mut it = Insured::new();
    let july = 19_539;
    it.next_plan(&json!({"yearStartMonth": 7, "billed": "USD"}));
    it.set_cover("extend", Some(19_000), Some(21_000)).unwrap();
    let benefits = it.benefits(NEW_YEAR);
    assert_eq!([&benefits["yearStart"], &benefits["yearEnd"]], [july, july + 365]);
    let mut claim = bill("A", &[("a", july - 1, 30_000), ("a", july, 30_000), ("b", july, 500)]);
    claim.lines[2].diagnoses = vec![tag("cosmetic")];
    let totals = it.process(&claim).totals;
    assert_eq!((totals.deductible, totals.uncovered), (20_000, 500));
    refused(it.try_file(&visit("B", 1).with("currency", "EUR")), "/filing/currency");
    let new = json!({"id": id(), "terms": cover::terms(), "schedule": key("s"), "network": []});
    refused(
        it.by_clerk("RegisterPlan", json!([new, {"yearStartMonth": 2, "yearStartDay": 29}])),
        "/options",
    );
}

#[test]
fn a_circle_refuses_cover_that_the_main_channel_has() {
    let mut it = Insured::new();
    let main = it.town.ledger.clone();
    it.set_cover("terminate", None, Some(DAY)).unwrap();
    it.town.ledger = it.town.ledger.named(&carecord_health::circle::name("care", &id()));
    it.town.ledger.other = Some(Box::new(main));
    refused(it.set_cover("renew", None, Some(DAY + 1)), "/change/parent");
    it.set_cover("enrol", Some(21_000), Some(21_001)).unwrap();
}

#[test]
fn a_circle_decides_no_day_that_the_main_channel_also_covers() {
    let mut it = Insured::with_terms(cover::terms());
    let covered = it.town.ledger.clone();
    it.set_cover("terminate", None, Some(DAY - 1)).unwrap();
    let ended = it.town.ledger.clone();
    it.town.ledger = covered.clone().named(&carecord_health::circle::name("care", &id()));
    it.town.ledger.other = Some(Box::new(ended));
    let claim = it.decided(&visit("A", 1_000));
    it.by_clerk("ClearFlags", json!([claim])).unwrap();

    it.town.ledger.other = Some(Box::new(covered));
    refused(it.try_pay(&[&claim], json!({})), "main channel");
    refused(it.by_clerk("Remit", json!([{"id": id(), "claims": [claim]}])), "two plans");
    it.change("Reopen", &claim).unwrap();
    refused(it.try_decide(&claim), "main channel");
}

#[test]
fn a_claim_that_spans_a_plan_change_keeps_its_payment() {
    let mut it = Insured::with_terms(cover::terms());
    let lines = [("a", DAY - 1, 1_000), ("b", DAY, 2_000)];
    let first = it.decided(&bill("A", &lines));
    it.process(&bill("misdated", &[("c", DAY - 1, 500)]));
    it.next_plan(&json!({}));
    it.set_cover("changePlan", Some(DAY), None).unwrap();
    it.keyed("Review", json!([it.member.id]), json!({})).unwrap();
    it.decide(&first);
    refused(it.try_file(&bill("A", &lines)), "new number");
    refused(it.try_file(&bill("A", &lines[1..])), "new number");
    assert_eq!(it.process(&bill("B", &lines)).totals.insurer, 1_600);
    assert_eq!(it.explain(&first).totals.insurer, 800);
    assert_eq!(it.process(&bill("misdated", &[("c", DAY, 500)])).totals.insurer, 400);
}
