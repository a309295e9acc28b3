//! Replacements, voids and the insurer's own steps, in any order.

use super::fixture::*;

#[test]
fn a_claim_that_is_corrected_twice_counts_once() {
    let mut it = Insured::new();
    let claim = it.decided(&visit("A", 30_000));
    for (charge, share, left) in [(4_000, 0, 6_000), (20_000, 8_000, 0)] {
        assert_eq!(it.file(&visit("A", charge)), claim);
        assert!(!it.explain(&claim).decided);
        assert_eq!(it.decide(&claim).totals.insurer, share);
        assert_eq!(it.deductible_left(), left);
    }
    assert_eq!(it.effect(&visit("A", 20_000)), "unchanged");
    assert_eq!(it.effect(&visit("A", 30_000)), "superseded");
    assert_eq!(it.pay(&[&claim]), (8_000, 0, 0));
    assert_eq!((it.queue("waiting"), it.queue("unsettled")), (0, 0));
}

#[test]
fn the_date_of_a_version_decides_which_one_counts() {
    let mut it = Insured::new();
    for (charge, created, effect) in
        [(1, 5, "created"), (2, 4, "superseded"), (3, 5, "replaced"), (1, 6, "replaced")]
    {
        assert_eq!(it.effect(&visit("A", charge).with("created", created)), effect);
    }
}

#[test]
fn a_replacement_finds_its_claim_by_an_alias_unless_that_is_ambiguous() {
    let mut it = Insured::new();
    let claim = it.file(&visit("A", 1).with("aliases", ["Claim/1"]));
    assert_eq!(it.file(&visit("B", 2).replacing("Claim/1")), claim);
    for number in ["A", "B"] {
        let found = it.keyed("FindClaims", json!([]), json!({"number": number})).unwrap();
        assert_eq!(found[0]["claim"]["id"], json!(claim));
    }
    assert_ne!(it.file(&visit("C", 3).with("aliases", ["Claim/1"])), claim);
    refused(it.try_file(&visit("D", 4).replacing("Claim/1")), "/filing/replaces");
    refused(it.try_file(&visit("C", 4).replacing("A")), "/filing/number");
}

#[test]
fn a_void_that_arrives_first_cancels_its_claim() {
    let mut it = Insured::new();
    assert_eq!(it.effect(&void("A")), "awaitingClaim");
    assert_eq!(it.effect(&visit("A", 30_000)), "voided");
    assert_eq!(it.effect(&visit("A", 30_000)), "voided");
    assert_eq!(it.queue("waiting"), 0);
    assert_eq!(it.process(&visit("A", 20_000)).totals.insurer, 8_000);
    assert_eq!(it.effect(&visit("A", 30_000)), "superseded");
}

#[test]
fn a_chain_of_replacements_leaves_the_last_one_in_every_order() {
    let mut it = Insured::new();
    for (chain, order) in
        [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]].into_iter().enumerate()
    {
        let [a, b, c] = ["A", "B", "C"].map(|name| format!("{name}{chain}"));
        let bills = [visit(&a, 1), visit(&b, 2).replacing(&a), visit(&c, 3).replacing(&b)];
        for position in order.repeat(2) {
            it.effect(&bills[position]);
        }
        assert_eq!(it.queue("waiting"), 1, "{order:?}");
        assert_eq!(it.process(&bills[2]).totals.submitted, 3, "{order:?}");
    }
}

#[test]
fn an_original_does_not_undo_an_earlier_replacement_with_its_number() {
    let mut it = Insured::new();
    let claim = it.file(&visit("A", 2).with("action", "replace"));
    for _ in 0..2 {
        assert_eq!(it.effect(&visit("A", 1)), "superseded");
    }
    assert_eq!(it.decide(&claim).totals.submitted, 2);
    assert_eq!(it.effect(&visit("A", 3)), "replaced");
}

#[test]
fn a_pended_denied_or_voided_claim_uses_nothing() {
    let mut it = Insured::new();
    let claim = it.decided(&visit("A", 30_000));
    for function in ["Pend", "Deny"] {
        it.change(function, &claim).unwrap();
        assert_eq!(it.deductible_left(), 10_000);
        assert_eq!(it.explain(&claim).reason.unwrap(), "Documents are missing.");
        refused(it.try_decide(&claim), "/claimId");
        assert_eq!(it.change("Reopen", &claim).unwrap()["claim"]["flags"], json!(["unsigned"]));
        assert_eq!(it.decide(&claim).totals.insurer, 16_000);
    }
    assert_eq!(it.effect(&void("A")), "voided");
    assert_eq!(it.effect(&visit("A", 30_000)), "voided");
    assert_eq!((it.queue("waiting"), it.queue("unsettled")), (0, 0));
    refused(it.change("Reopen", &claim), "/claimId");
    refused(
        it.by_member("Appeal", json!([{"claim": claim, "grounds": key("grounds")}])),
        "no decision",
    );
    assert_eq!(it.process(&bill("B", &[("A", DAY, 30_000)])).totals.insurer, 16_000);
}

#[test]
fn a_denial_can_be_appealed_with_or_without_corrected_lines() {
    let mut it = Insured::new();
    let claim = it.file(&visit("A", 30_000));
    refused(it.keyed("Deny", json!([claim]), json!({"reason": {"text": " "}})), "/reason/text");
    it.keyed(
        "Deny",
        json!([claim]),
        json!({"reason": {"text": "Not necessary.", "memberPays": true}}),
    )
    .unwrap();
    assert_eq!(it.explain(&claim).totals.patient, 30_000);
    it.by_member("Appeal", json!([{"claim": claim, "grounds": key("grounds")}])).unwrap();
    assert_eq!(it.decide(&claim).totals.insurer, 16_000);
    let corrected =
        it.process(&Bill { new: json!({"appeal": key("more grounds")}), ..visit("A", 40_000) });
    assert_eq!(corrected.totals.insurer, 24_000);
    let states = Vec::from_iter(corrected.history.iter().map(|step| step.state.as_str()));
    assert_eq!(
        states,
        ["submitted", "denied", "appealed", "adjudicated", "appealed", "adjudicated"]
    );
}

#[test]
fn an_erased_claim_is_closed_only_before_its_decision() {
    let mut it = Insured::new();
    let claim = it.file(&visit("A", 30_000));
    let record = it.explain(&claim).entry.claim.record;
    it.by_member("records:Erase", json!([record])).unwrap();
    assert_eq!(it.decide(&claim).entry.state, ClaimState::Closed);
    let record = it.process(&visit("A", 30_000)).entry.claim.record;
    it.by_member("records:Erase", json!([record])).unwrap();
    refused(it.try_file(&bill("B", &[("A", DAY, 30_000)])), "claimed before");
    assert_eq!(it.pay(&[&claim]).0, 16_000);
}

#[test]
fn a_misfiled_claim_is_reversed_and_frees_its_number() {
    let mut it = Insured::new();
    let numbered = visit("A", 30_000).with("numberTag", key("A"));
    let claim = it.process(&numbered).entry.claim;
    it.pay(&[&claim.id]);
    let other = town::register(&mut it.town.ledger, &it.town.admin_a, "patient", KeyKind::P256);
    let first = std::mem::replace(&mut it.member, other);
    town::grant_to(&mut it.town, &it.member, &it.clerk.id, "HPAYMT");
    it.set_cover("enrol", Some(DAY), Some(DAY)).unwrap();
    assert!(it.filing(&numbered).response.unwrap().is_endorsable(), "an original may reuse it");
    let numbered = numbered.with("action", "replace");
    refused(it.try_file(&numbered), "void that first");
    it.by_doctor("records:Withdraw", json!([claim.record])).unwrap();
    assert_eq!(it.queue("waiting"), 1);
    assert_eq!(it.process(&numbered).totals.insurer, 16_000);
    it.member = first;
    assert_eq!(it.decide(&claim.id).overpaid, 16_000);
    assert_eq!(it.deductible_left(), 10_000);
}

#[test]
fn billing_systems_with_the_same_claim_number_keep_their_own_claims() {
    let from = |own: &str, replaced: Option<&str>, bill: Bill| {
        let systems = NumberSystems { own: Some(own.into()), replaced: replaced.map(Into::into) };
        bill.annexed(|it| it.number_systems = Some(systems))
    };
    let original = |system, charge| from(system, None, bill("7", &[(system, DAY, charge)]));
    let mut it = Insured::new();
    let [ward, lab] = ["ward", "lab"].map(|system| it.file(&original(system, 900)));
    assert_eq!([&ward, &lab].map(|id| it.explain(id).number.unwrap()), ["7", "7@2"]);
    assert_eq!(it.effect(&original("lab", 900)), "unchanged");
    assert_eq!(it.file(&original("lab", 800)), lab);
    assert_eq!(it.file(&from("lab", None, visit("8", 700).replacing("7"))), lab);
    assert_eq!(it.file(&from("lab", Some("ward"), visit("9", 600).replacing("7"))), ward);
    let found = it.keyed("FindClaims", json!([]), json!({"number": "7"})).unwrap();
    assert_eq!(found.as_array().unwrap().len(), 2);
    refused(it.try_file(&void("7")), "several claims have this number");
    refused(it.try_file(&visit("10", 500).replacing("7")), "several billing systems");
    assert_eq!(it.effect(&from("pharmacy", None, void("7"))), "awaitingClaim");
    assert_eq!(it.file(&from("lab", None, void("7"))), lab);
}
