//! Claims whose decision the insurer's own system states.

use super::fixture::*;

fn external() -> Insured {
    let mut insured = Insured::new();
    let plan = &insured.cover.plan;
    let terms = Terms {
        deductible: 0,
        coinsurance_bps: 0,
        outside_bps: None,
        out_of_pocket_max: None,
        ..plan.terms.clone()
    };
    let new = json!([{"id": id(), "terms": terms, "schedule": plan.schedule, "network": plan.network}, {}]);
    insured.cover.plan =
        serde_json::from_value(insured.by_clerk("RegisterExternalPlan", new).unwrap()).unwrap();
    insured.set_cover("changePlan", Some(DAY - 30), None).unwrap();
    insured
}

/// Each adjustment is its group and reason, such as `CO-45`, and its amount.
fn line(paid: u64, adjustments: &[(&str, u64)]) -> Value {
    let adjustment = |(code, amount): &(&str, u64)| json!({"group": code[..2], "reason": code[3..], "amount": amount});
    json!({"paid": paid, "adjustments": Vec::from_iter(adjustments.iter().map(adjustment)), "remarks": []})
}

fn state(
    insured: &mut Insured,
    claim: &Id,
    (version, round): (u32, u32),
    lines: &[Value],
) -> Answer {
    insured.keyed(
        "StateDecision",
        json!([claim, version, round]),
        json!({"decision": {"lines": lines}}),
    )
}

fn periods(insured: &mut Insured, periods: &[(i64, i64)]) -> Answer {
    let periods =
        Vec::from_iter(periods.iter().map(|(from, until)| json!({"from": from, "until": until})));
    let secret = opening::seal(Kind::Member, &insured.cover.secret).unwrap().1;
    let cover = json!({"id": id(), "plan": insured.cover.plan.id, "patient": insured.member.id, "secret": secret, "periods": periods});
    insured.by_clerk("SetPeriods", json!([cover]))
}

#[test]
fn a_decision_must_balance_and_fit_the_plan() {
    let mut insured = external();
    let claim = insured.file(&visit("a", 100));
    refused(insured.try_decide(&claim), "the insurer's own system decides");
    for (wrong, cause) in [
        (vec![line(60, &[("CO-45", 39)])], "do not add up"),
        (vec![line(60, &[("CO-45", u64::MAX), ("CO-45", 41)])], "do not add up"),
        (vec![line(60, &[("CO-4 5", 40)])], "reason or remark code"),
        (vec![], "each needs one"),
    ] {
        refused(state(&mut insured, &claim, (1, 0), &wrong), cause);
    }
    state(&mut insured, &claim, (1, 0), &[line(60, &[("CO-45", 25), ("PR-3", 10), ("PR-96", 5)])])
        .unwrap();
    let totals = insured.explain(&claim).totals;
    assert_eq!((totals.insurer, totals.write_off, totals.copay, totals.patient), (60, 25, 10, 15));

    let mut computed = Insured::new();
    let claim = computed.file(&visit("a", 100));
    refused(
        state(&mut computed, &claim, (1, 0), &[line(100, &[])]),
        "the claim's plan is computed",
    );
}

#[test]
fn a_decision_is_for_the_version_that_was_read() {
    let mut insured = external();
    let claim = insured.file(&bill("a", &[("x", DAY, 100)]));
    insured.file(&bill("a", &[("y", DAY, 100)]));
    refused(state(&mut insured, &claim, (1, 0), &[line(100, &[])]), "in version 2");
    let decision = json!({"decision": {"lines": [line(100, &[])]}});
    let clerks = [insured.clerk.clone(), insured.second_clerk()];
    let both = clerks.map(|clerk| {
        insured.simulate(&clerk, "StateDecision", json!([claim, 2, 0]), decision.clone())
    });
    assert_eq!(both.map(|simulation| insured.commit(simulation).is_ok()), [true, false]);
}

#[test]
fn an_appeal_is_paid_its_difference_and_each_payment_waits_until_it_is_sent() {
    let mut insured = external();
    let claim = insured.file(&visit("a", 100));
    let record = |insured: &mut Insured| {
        let payment = insured.payment(&[&claim]);
        insured.keyed("RecordPayment", json!([payment]), json!({})).unwrap()["remittance"].take()
    };
    state(&mut insured, &claim, (1, 0), &[line(60, &[("CO-45", 40)])]).unwrap();
    let first = record(&mut insured);
    let appeal = json!([{"claim": claim, "grounds": "a".repeat(64)}]);
    insured.by_doctor("Appeal", appeal).unwrap();
    state(&mut insured, &claim, (1, 1), &[line(90, &[("CO-45", 10)])]).unwrap();
    let second = record(&mut insured);
    assert_eq!([&first["total"], &second["total"]], ["60", "30"]);
    let remitted = insured.keyed("RemittedDecisions", json!([second["id"]]), json!({})).unwrap();
    assert_eq!(
        [
            &remitted[0]["reversed"]["lines"][0]["paid"],
            &remitted[0]["decision"]["lines"][0]["paid"]
        ],
        [60, 90]
    );
    insured.by_clerk("MarkPaymentSent", json!([first["id"]])).unwrap();
    let unsent = insured.by_clerk("UnsentPayments", json!(["", 10])).unwrap()["items"].take();
    assert_eq!(
        Vec::from_iter(unsent.as_array().unwrap().iter().map(|details| &details["remittance"])),
        [&second]
    );
}

#[test]
fn nothing_is_paid_twice() {
    let mut insured = external();
    let second = insured.file(&visit("a", 100).with("otherPayer", json!({"paid": 70})));
    refused(
        state(&mut insured, &second, (1, 0), &[line(40, &[("OA-23", 60)])]),
        "exceed the charge",
    );
    refused(state(&mut insured, &second, (1, 0), &[line(30, &[("CO-45", 70)])]), "reason 23");
    state(&mut insured, &second, (1, 0), &[line(30, &[("OA-23", 70)])]).unwrap();
    let totals = insured.explain(&second).totals;
    assert_eq!((totals.other_payer, totals.allowed), (70, 100));

    let again = insured.file(&bill("b", &[("a", DAY, 100), ("c", DAY, 50)]));
    refused(
        state(&mut insured, &again, (1, 0), &[line(100, &[]), line(50, &[])]),
        "already accepted",
    );
    state(&mut insured, &again, (1, 0), &[line(0, &[("OA-18", 100)]), line(50, &[])]).unwrap();
}

#[test]
fn the_service_of_a_denied_claim_can_be_billed_again() {
    let mut insured = external();
    let [first, second] = ["a", "b"].map(|number| bill(number, &[("x", DAY, 100)]));
    let denied = insured.file(&first);
    state(&mut insured, &denied, (1, 0), &[line(0, &[("CO-16", 100)])]).unwrap();
    let again = insured.file(&second);
    state(&mut insured, &again, (1, 0), &[line(100, &[])]).unwrap();
    insured.change("Reopen", &denied).unwrap();
    refused(state(&mut insured, &denied, (1, 1), &[line(100, &[])]), "already accepted");
}

#[test]
fn an_approval_keeps_the_requests_last_day_and_counts_no_units() {
    let mut insured = external();
    let request = json!({"id": id(), "plan": insured.cover.plan.id, "patient": insured.member.id, "service": "a".repeat(64), "until": DAY + 3});
    insured.by_doctor("RequestAuthorisation", json!([request])).unwrap();
    insured
        .by_clerk("AnswerAuthorisation", json!([{"id": request["id"], "decision": "permit"}]))
        .unwrap();
    let listed =
        insured.keyed("Authorisations", json!([insured.member.id, "", 10]), json!({})).unwrap();
    assert_eq!(
        [&listed["items"][0]["until"], &listed["items"][0]["used"]],
        [&json!(DAY + 3), &Value::Null]
    );
}

#[test]
fn all_periods_are_set_at_once() {
    let mut insured = external();
    let mut covered = |wanted: &[(i64, i64)]| {
        periods(&mut insured, wanted).unwrap();
        [DAY - 25, DAY - 15, DAY].map(|day| insured.benefits(day)["covered"] == true)
    };
    assert_eq!(covered(&[(DAY - 30, DAY - 20), (DAY - 10, DAY + 10)]), [true, false, true]);
    assert_eq!(covered(&[(DAY - 20, DAY + 10)]), [false, true, true]);
    assert_eq!(covered(&[]), [false; 3]);
    refused(periods(&mut insured, &[(DAY - 9, DAY), (DAY, DAY + 9)]), "overlap");
}

#[test]
fn a_card_that_has_replaced_another_is_not_removed_with_it() {
    let mut insured = external();
    let mut present = |sealed: &str| {
        let arguments = json!([insured.cover.plan.id, insured.member.id, sealed.repeat(32)]);
        insured.by_doctor("PresentCard", arguments)?;
        Ok(insured.by_clerk("PresentedCards", json!(["", 10]))?["items"][0].take())
    };
    refused(present("M-"), "ciphertext");
    let [mistyped, corrected] = ["aa", "bb"].map(|sealed| present(sealed).unwrap());
    for (card, left) in [(&mistyped, json!([corrected])), (&corrected, json!([]))] {
        insured.by_clerk("RemoveCard", json!([card])).unwrap();
        assert_eq!(insured.by_clerk("PresentedCards", json!(["", 10])).unwrap()["items"], left);
    }
}
