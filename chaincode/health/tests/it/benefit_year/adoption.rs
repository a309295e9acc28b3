//! Claims of `Submit`, `Adjudicate` and `Remit`, alone and mixed with member accounts.

use super::fixture::*;
use crate::cover::Held;
use carecord_health::claims::outcome::Outcome;

fn submit(it: &mut Insured, code: &str, charge: u64) -> Held {
    it.cover.submit(&mut it.town, &it.doctor, &it.member, cover::lines(&[(&tag(code), charge)]))
}

fn adjudicate(it: &mut Insured, held: &Held, earlier: Option<&Outcome>) -> Outcome {
    it.cover.adjudicate(&mut it.town, &it.clerk, held, earlier)
}

fn remit(it: &mut Insured, outcome: &Outcome) {
    it.by_clerk("ClearFlags", json!([outcome.claim])).unwrap();
    let outcomes = json!([serde_json::to_string(outcome).unwrap()]).to_string();
    it.town.ledger.transient = cover::fields([("outcomes", outcomes.as_bytes())]);
    it.by_clerk("Remit", json!([{"id": id(), "claims": [outcome.claim]}])).unwrap();
}

/// The record's lines and the salts, without the decisions themselves.
fn evidence(held: &Held, decisions: &[&Outcome]) -> ClaimEvidence {
    ClaimEvidence {
        claim: held.id.clone(),
        lines: String::from_utf8(held.bytes.clone()).ok(),
        authorised: vec![],
        outcomes: vec![],
        salts: decisions.iter().map(|it| it.salt.clone()).collect(),
    }
}

/// Adopts each claim twice. Returns the number of lost claims.
fn adopt(it: &mut Insured, evidence: &[ClaimEvidence]) -> usize {
    let args = json!([it.member.id, it.cover.plan.id, "USD"]);
    let replayed =
        it.keyed("Replay", args, json!({"schedule": true, "evidence": evidence})).unwrap();
    let ReplayResult { adoptions, lost } = serde_json::from_value(replayed).unwrap();
    for adoption in adoptions.iter().chain(&adoptions) {
        it.keyed("Adopt", json!([adoption.claim]), json!({"schedule": true, "adoption": adoption}))
            .unwrap();
    }
    lost.len()
}

/// Removes the keys that earlier releases did not write.
fn as_released(it: &mut Insured) {
    forget(it, &["claimstate", "claimqueue", "claimrecord", "claimcover", "claimindexed"]);
}

fn forget(it: &mut Insured, tables: &[&str]) {
    for (_, key) in it.town.ledger.state().clone().into_keys() {
        if key.split('\0').any(|part| tables.contains(&part)) {
            it.town.ledger.forget("health", &key);
        }
    }
}

#[test]
fn stored_claims_are_rebuilt_decided_corrected_and_paid() {
    let mut it = Insured::with_care();
    let [a, b, c] = [("A", 4_000), ("B", 16_000), ("C", 1_000)]
        .map(|(code, charge)| submit(&mut it, code, charge));
    let [first, second] = [&a, &b].map(|held| adjudicate(&mut it, held, None));
    remit(&mut it, &second);
    it.by_member("Appeal", json!([{"claim": a.id, "grounds": key("grounds")}])).unwrap();
    let again = adjudicate(&mut it, &a, Some(&first));
    as_released(&mut it);
    refused(it.try_file(&visit("B", 16_000)), "claimed before");
    let resent = it.file(&bill("N", &[("B", DAY, 16_000), ("new", DAY - 1, 1_000)]));
    refused(it.try_decide(&resent), "/adopt");
    assert_eq!(it.benefits(DAY)["complete"], false);
    assert_eq!(
        adopt(
            &mut it,
            &[evidence(&a, &[&first, &again]), evidence(&b, &[&second]), evidence(&c, &[])]
        ),
        0
    );
    assert_eq!(it.explain(&b.id).outcome, Some(second));
    assert_eq!(first_reasons(&it.decide(&resent)), ["duplicate", "covered"]);
    assert_eq!(it.decide(&c.id).totals.insurer, 800);
    it.process(&Bill { new: json!({"replaces": b.id}), ..visit("B", 15_000) });
    assert_eq!(it.pay(&[&a.id, &b.id, &c.id, &resent]), (800, 0, 0));
}

#[test]
fn a_hospital_can_void_or_replace_a_paid_claim_before_it_is_adopted() {
    for (filing, overpaid, left) in [(void("A"), 16_000, 10_000), (visit("A", 20_000), 8_000, 0)] {
        let mut it = Insured::with_care();
        let held = submit(&mut it, "A", 30_000);
        let outcome = adjudicate(&mut it, &held, None);
        remit(&mut it, &outcome);
        as_released(&mut it);
        it.file(&Bill { new: json!({"replaces": held.id}), ..filing });
        assert_eq!(it.queue("waiting") + it.queue("overpaid"), 1);
        adopt(&mut it, &[evidence(&held, &[&outcome])]);
        if it.queue("waiting") == 1 {
            it.decide(&held.id);
        }
        assert_eq!(it.pay(&[&held.id]), (0, 0, overpaid));
        assert_eq!(it.deductible_left(), left);
    }
}

#[test]
fn released_calls_work_until_their_amount_would_be_wrong() {
    let mut it = Insured::with_care();
    let lines = Insured::claim_lines(&visit("A", 30_000));
    let filed =
        Held { id: it.file(&visit("A", 30_000)), bytes: json!(lines).to_string().into(), lines };
    let outcome = adjudicate(&mut it, &filed, None);
    adopt(&mut it, &[evidence(&filed, &[&outcome])]);
    remit(&mut it, &outcome);
    assert_eq!(it.explain(&filed.id).paid, 16_000);
    let second = submit(&mut it, "B", 1_000);
    let outcome = adjudicate(&mut it, &second, None);
    assert_eq!(adopt(&mut it, &[evidence(&second, &[&outcome])]), 0);
    let outcome = it.process(&visit("C", 1_000)).outcome.unwrap();
    remit(&mut it, &outcome);
    assert_eq!(it.process(&visit("C", 500)).overpaid, 400);
    let last = submit(&mut it, "D", 1_000);
    it.town.ledger.transient = it.cover.decision(&last, None).0;
    refused(it.by_clerk("Adjudicate", json!([last.id])), "claims:Decide");
}

#[test]
fn an_adjustment_stands_for_a_lost_decision_until_it_is_found() {
    let mut it = Insured::new();
    let held = submit(&mut it, "A", 4_000);
    let outcome = adjudicate(&mut it, &held, None);
    assert_eq!(adopt(&mut it, &[evidence(&held, &[])]), 1);
    let wrong = json!({"claim": held.id, "currency": "USD", "authorised": [], "year": 2023,
        "outcomes": [Outcome { deductible: 1, ..outcome.clone() }]});
    refused(it.keyed("Adopt", json!([held.id]), json!({"adoption": wrong})), "/adoption/outcomes");
    let adjustment = json!({"plan": it.cover.plan.id, "day": DAY, "currency": "USD", "deductible": 4_000,
        "outOfPocket": 4_000, "replacesLost": true});
    it.keyed("AdjustAccumulators", json!([it.member.id]), json!({"adjustment": adjustment}))
        .unwrap();
    it.process(&visit("B", 1_000));
    assert_eq!(it.deductible_left(), 5_000);
    assert_eq!(
        adopt(
            &mut it,
            &[ClaimEvidence { lines: None, outcomes: vec![outcome], ..evidence(&held, &[]) }]
        ),
        0
    );
    assert_eq!(it.deductible_left(), 5_000);
    it.change("Reopen", &held.id).unwrap();
    refused(it.try_decide(&held.id), "/adopt");
    adopt(&mut it, &[evidence(&held, &[])]);
    assert_eq!(it.decide(&held.id).totals.deductible, 4_000);
    assert_eq!(it.deductible_left(), 5_000);
}

#[test]
fn answers_are_the_same_before_during_and_after_the_migration() {
    let mut it = Insured::new();
    let held = submit(&mut it, "A", 1);
    let record = it.by_clerk("Get", json!([held.id])).unwrap()["record"].take();
    for day in 21_000..21_200 {
        it.by_clerk("SetCover", it.cover_change("enrol", Some(day), Some(day))).unwrap();
    }
    as_released(&mut it);
    for done in [false, true, true] {
        assert_eq!(it.queue("waiting"), 1);
        assert_eq!(
            it.by_member("Coverage", json!([it.member.id])).unwrap().as_array().unwrap().len(),
            201
        );
        assert!(town::opens(&mut it.town, &it.clerk, record.as_str().unwrap(), "HPAYMT"));
        assert_eq!(it.by_clerk("Migrate", json!([])).unwrap()["done"], done);
    }
}

#[test]
fn transferred_accumulators_count_until_the_accounts_are_linked() {
    let mut it = Insured::new();
    let circle = it.town.ledger.clone().named(&carecord_health::circle::name("care", &id()));
    it.set_cover("terminate", None, Some(DAY - 1)).unwrap();
    let main = std::mem::replace(&mut it.town.ledger, circle);
    it.town.ledger.other = Some(Box::new(main));
    let carry = json!([{"enrolment": it.cover.enrolment, "year": 2023, "deductible": 3_000, "outOfPocket": 3_000}]);
    it.by_clerk("CarrySums", carry.clone()).unwrap();
    it.by_member("CarrySums", carry).unwrap();
    it.process(&visit("A", 1_000));
    assert_eq!(it.deductible_left(), 6_000);
    let row = json!({"yearStart": NEW_YEAR - 365, "currency": "USD", "deductible": 2_000, "outOfPocket": 2_000});
    it.keyed("UpdateAccount", json!([it.member.id]), json!({"account": {"elsewhere": [row, row]}}))
        .unwrap();
    assert_eq!(it.deductible_left(), 5_000);
}

#[test]
fn stored_covers_that_overlap_do_not_both_pay_for_a_day() {
    let mut it = Insured::with_terms(cover::terms());
    let first = it.decided(&visit("A", 1_000));
    it.pay(&[&first]);
    // While the first cover is missing from the index, the contract accepts what earlier releases did.
    it.by_clerk("Migrate", json!([])).unwrap();
    forget(&mut it, &["claimcover"]);
    it.next_plan(&json!({}));
    it.set_cover("enrol", Some(DAY - 5), Some(DAY + 5)).unwrap();
    let second = it.decided(&visit("B", 1_000));
    forget(&mut it, &["claimindexed"]);

    it.by_clerk("ClearFlags", json!([second])).unwrap();
    refused(it.try_pay(&[&second], json!({})), "two plans");
    refused(it.by_clerk("Remit", json!([{"id": id(), "claims": [second]}])), "two plans");
    it.change("Reopen", &second).unwrap();
    refused(it.try_decide(&second), "two plans");
    assert_eq!(it.process(&bill("C", &[("c", DAY - 1, 500)])).totals.insurer, 400);
    it.set_cover("changePlan", Some(DAY - 5), None).unwrap();
    it.keyed("Review", json!([it.member.id]), json!({})).unwrap();
    assert_eq!(it.decide(&first).overpaid, 800);
    it.decide(&second);
    assert_eq!(it.pay(&[&second]).0, 800);
}
