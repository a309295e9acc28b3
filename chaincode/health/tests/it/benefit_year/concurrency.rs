//! Two clerks, or two hospitals, act on one member at once.

use super::fixture::*;

fn years(it: &mut Insured) -> Value {
    it.keyed("Usage", json!([]), json!({"keys": [], "groups": [key("person")]})).unwrap()[0]["years"].take()
}

fn decide(it: &mut Insured, claim: &Id, token: &Value, elsewhere: &Value) -> Value {
    it.keyed("Decide", json!([claim, token]), json!({"elsewhere": elsewhere})).unwrap()["provisional"].take()
}

#[test]
fn of_two_concurrent_filings_decisions_payments_or_enrolments_one_commits() {
    let mut it = Insured::new();
    let clerks = [it.clerk.clone(), it.second_clerk()];
    let one_commits = |it: &mut Insured, [first, second]: [Simulation; 2]| {
        it.commit(first).unwrap();
        refused(it.commit(second), "conflict");
    };
    let claims = ["A", "B"].map(|number| {
        let both = [0, 1].map(|_| it.filing(&visit(number, 30_000)));
        one_commits(&mut it, both);
        it.file(&visit(number, 30_000))
    });
    let both = [0, 1].map(|n| it.simulate(&clerks[n], "Decide", json!([claims[n]]), json!({})));
    one_commits(&mut it, both);
    assert_eq!(it.decide(&claims[1]).totals.deductible, 0);
    it.by_clerk("ClearFlags", json!([claims[0]])).unwrap();
    let both = [0, 1]
        .map(|n| it.simulate(&clerks[n], "Pay", json!([it.payment(&[&claims[0]])]), json!({})));
    one_commits(&mut it, both);
    refused(it.try_pay(&[&claims[0]], json!({})), "paid already");
    let both = [0, 1].map(|n| {
        it.simulate(
            &clerks[n],
            "SetCover",
            it.cover_change("enrol", Some(21_000), Some(21_001)),
            Value::Null,
        )
    });
    one_commits(&mut it, both);
}

#[test]
fn two_channels_charge_one_deductible() {
    let [(mut a, first), (mut b, second)] = [0, 1].map(|_| {
        let mut it = Insured::new();
        it.keyed(
            "UpdateAccount",
            json!([it.member.id]),
            json!({"account": {"groups": [key("person")]}}),
        )
        .unwrap();
        let claim = it.file(&visit("A", 30_000));
        (it, claim)
    });
    let stale = years(&mut b);
    let mut token_a = decide(&mut a, &first, &Value::Null, &stale);
    let token_b = decide(&mut b, &second, &Value::Null, &stale);
    // A second clerk with the same stale reading does not confirm it.
    assert_eq!(decide(&mut a, &first, &Value::Null, &stale), token_a);
    refused(a.try_pay(&[&first], json!({})), "not decided");
    token_a = decide(&mut a, &first, &token_a, &years(&mut b));
    assert!(token_a.is_string());
    assert!(decide(&mut b, &second, &token_b, &years(&mut a)).is_null());
    assert!(decide(&mut a, &first, &token_a, &years(&mut b)).is_null());
    assert_eq!((a.pay(&[&first]).0, b.pay(&[&second]).0), (24_000, 16_000));
    assert_eq!(a.explain(&first).entry.claim.round, 1);
    b.effect(&void("A"));
    assert_eq!(b.by_clerk("Reviews", json!(["", 10])).unwrap()["items"][0]["patient"], b.member.id);
}

#[test]
fn filing_deciding_and_opening_do_not_read_the_members_other_claims() {
    let mut it = Insured::new();
    let earlier = it.process(&visit("A", 30_000)).entry.claim;
    let claim = it.file(&visit("B", 30_000));
    let (record, clerk) = (it.explain(&claim).entry.claim.record, it.clerk.clone());
    let calls = [
        it.filing(&visit("C", 1)),
        it.simulate(&clerk, "records:Open", json!([record, "HPAYMT"]), Value::Null),
        it.simulate(&clerk, "Decide", json!([claim]), json!({})),
    ];
    // A call conflicts if a key or a range that it has read changes.
    let keys = it.town.ledger.state().keys().map(|(_, key)| key.clone());
    for key in Vec::from_iter(keys.filter(|key| key.contains(earlier.id.as_str()))) {
        it.town.ledger.forget("health", &key);
    }
    let [filed, opened, decided] = calls.map(|call| it.commit(call).unwrap());
    assert_eq!(
        [&filed["effect"], &decided["state"], &opened["decision"]],
        ["created", "adjudicated", "permit"]
    );
}
