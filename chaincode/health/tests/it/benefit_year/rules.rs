//! Each line is judged by its own dates and details.

use super::fixture::*;

fn request(it: &mut Insured, from: i64, until: i64, units: Option<u32>) -> Id {
    let request = id();
    let service = member_keys::authorised_service(&it.keys[0], &request, &tag("scan"));
    let new = json!({"id": request, "plan": it.cover.plan.id, "patient": it.member.id, "from": from, "until": until,
        "units": units, "service": opening::seal(Kind::Authorisation, &service).unwrap().1});
    it.by_doctor("RequestAuthorisation", json!([new])).unwrap();
    request
}

fn authorise(it: &mut Insured, from: i64, until: i64, units: Option<u32>) -> Id {
    let request = request(it, from, until, units);
    it.by_clerk(
        "AnswerAuthorisation",
        json!([{"id": request, "decision": "permit", "until": until}]),
    )
    .unwrap();
    request
}

#[test]
fn a_duplicate_has_the_same_code_day_and_modifiers() {
    let mut it = Insured::new();
    it.process(&bill("A", &[("knee", DAY, 100)]));
    refused(it.try_file(&bill("B", &[("knee", DAY, 200)])), "claimed before");
    let mut second = bill(
        "B",
        &[("knee", DAY, 100), ("knee", DAY, 100), ("knee", DAY - 1, 100), ("knee", DAY - 1, 100)],
    );
    second.filing["lines"][1]["modifiers"] = json!([tag("left")]);
    assert_eq!(first_reasons(&it.process(&second)), ["duplicate", "covered", "covered", "covered"]);
}

#[test]
fn a_correction_keeps_the_receipt_day_of_its_line() {
    let mut it = Insured::with_terms(Terms { filing_days: 30, ..cover::terms() });
    let first = it.process(&bill("A", &[("a", DAY - 31, 100), ("b", DAY - 30, 100)]));
    assert_eq!(first_reasons(&first), ["late", "covered"]);
    it.town.ledger.now += 10 * 86_400;
    let second = it.process(&bill("A", &[("b", DAY - 30, 200), ("c", DAY - 29, 100)]));
    assert_eq!(first_reasons(&second), ["covered", "late"]);
}

#[test]
fn impossible_filings_are_refused() {
    let mut it = Insured::new();
    refused(it.try_file(&bill("A", &[("a", DAY + 1, 1), ("a", DAY + 2, 1)])), "/filing/lines/1");
    refused(it.try_file(&bill("A", &[("a", DAY - 400, 1)])), "not covered");
    refused(it.try_file(&bill("A", &[("a", i64::MIN, 1)])), "1900");
    refused(it.try_file(&visit("A", u64::MAX)), "too large");
    refused(it.try_file(&visit("", 1)), "/filing/number");
    refused(it.try_file(&visit("A", 1).with("lines", json!([]))), "/filing/lines");
}

#[test]
fn a_stay_over_new_year_counts_in_both_years() {
    let mut it = Insured::new();
    it.town.ledger.now = (NEW_YEAR + 5) * 86_400;
    let stay = it.process(&bill("A", &[("bed", NEW_YEAR - 1, 30_000), ("bed", NEW_YEAR, 4_000)]));
    assert_eq!((stay.totals.deductible, stay.totals.insurer), (14_000, 16_000));
    assert_eq!(it.benefits(NEW_YEAR)["deductibleLeft"], 6_000);
    it.effect(&void("A"));
    for day in [DAY, NEW_YEAR] {
        assert_eq!(it.benefits(day)["deductibleLeft"], 10_000);
    }
}

#[test]
fn authorised_units_are_used_once_and_return_with_a_void() {
    let mut it = Insured::new();
    let later = authorise(&mut it, DAY - 5, DAY + 9, Some(2));
    let sooner = authorise(&mut it, DAY - 5, DAY, Some(1));
    let first = it.process(&bill("A", &[("scan", DAY - 6, 10_000), ("scan", DAY - 5, 10_000)]));
    assert_eq!(first_reasons(&first), ["unauthorised", "covered"]);
    assert_eq!(first.lines[1].authorisations, [sooner]);
    let mut four = bill("B", &[("scan", DAY, 40_000)]);
    four.lines[0].units = 4;
    let second = it.process(&four);
    assert_eq!((second.totals.insurer, second.totals.write_off), (16_000, 20_000));
    assert_eq!(second.lines[0].authorisations, [later]);
    it.effect(&void("A"));
    it.change("Reopen", &second.entry.claim.id).unwrap();
    assert_eq!(it.decide(&second.entry.claim.id).totals.insurer, 24_000);
}

#[test]
fn an_open_request_holds_the_claim_and_a_withdrawal_ends_the_period() {
    let mut it = Insured::new();
    let request = request(&mut it, DAY - 5, DAY + 5, None);
    let claim =
        it.file(&bill("A", &[("scan", DAY - 2, 100), ("scan", DAY - 1, 100), ("scan", DAY, 100)]));
    refused(it.try_decide(&claim), "/authorisation");
    it.by_clerk("DecidePriorAuth", json!([request, "permit", DAY + 5])).unwrap();
    it.by_clerk("WithdrawAuthorisation", json!([request])).unwrap();
    assert_eq!(first_reasons(&it.decide(&claim)), ["covered", "covered", "unauthorised"]);
    assert_eq!(
        it.keyed("Authorisations", json!([it.member.id, "", 10]), json!({})).unwrap()["items"][0]["used"],
        2
    );
    it.by_doctor(
        "Appeal",
        json!([{"claim": claim, "grounds": key("grounds"), "authorisations": []}]),
    )
    .unwrap();
    assert_eq!(it.decide(&claim).totals.insurer, 0);
}

#[test]
fn a_second_insurer_pays_at_most_what_is_left() {
    let mut it = Insured::new();
    for (paid, remaining, expected) in [
        (5_000, None, (16_000, 9_000, 0)),
        (24_000, None, (6_000, 0, 0)),
        (5_000, Some(7_000), (7_000, 0, 18_000)),
        (u64::MAX, None, (0, 0, 0)),
    ] {
        let totals = it
            .process(&visit("A", 30_000).with("otherPayer", OtherPayer { paid, remaining }))
            .totals;
        assert_eq!((totals.insurer, totals.patient, totals.write_off), expected);
        assert_eq!(it.deductible_left(), 0);
    }
}

#[test]
fn the_out_of_pocket_maximum_holds_across_claims() {
    let mut it = Insured::with_terms(Terms { out_of_pocket_max: Some(5_000), ..cover::terms() });
    assert_eq!(it.process(&visit("A", 20_000)).totals.patient, 4_000);
    assert_eq!(it.benefits(DAY)["outOfPocketLeft"], 1_000);
    assert_eq!(it.process(&visit("B", 20_000)).totals.patient, 1_000);
}

#[test]
fn what_a_first_insurer_paid_counts_for_the_deductible_but_is_not_out_of_pocket() {
    let terms = Terms { deductible: 10_000, out_of_pocket_max: Some(15_000), ..cover::terms() };
    let mut it = Insured::with_terms(terms);
    for (paid, left) in [(5_000, 6_000), (24_000, 15_000)] {
        let other = OtherPayer { paid, remaining: None };
        let decided = it.process(&visit("A", 30_000).with("otherPayer", other));
        assert_eq!(decided.lines[0].deductible_credit, 10_000);
        assert_eq!(it.benefits(DAY)["outOfPocketLeft"], left);
    }
    assert_eq!(it.process(&visit("B", 20_000)).totals.patient, 4_000);
    it.effect(&void("A"));
    assert_eq!(it.benefits(DAY)["outOfPocketLeft"], 11_000);
}

#[test]
fn a_refused_duplicate_names_the_first_claim_with_that_service() {
    let mut it = Insured::new();
    let line = ("a", DAY, 1_000);
    let first = it.decided(&bill("first", &[line]));
    for other in ["b", "c", "d", "e"] {
        it.town.ledger.now += 1;
        it.process(&bill(other, &[line, (other, DAY, 100)]));
    }
    refused(it.try_file(&bill("again", &[line])), first.as_str());
}
