//! Plans, claims and appeals.

mod flags;
mod nonsense;

use std::collections::BTreeSet;

use carecord_chaincode::{
    serde_json::{self, Value, json},
    test_util::Verdict,
};
use carecord_health::{
    claims::{
        Authorisation, Claim, DecidedYear, Eligibility,
        opening::{self, AuthorisedService, Kind, MemberSecret},
        outcome::ClaimLines,
        terms::{Service, Terms},
    },
    page::Page,
    vocabulary::{ClaimStatus, Unscheduled},
};

use crate::{
    cover::{DAY, Fields, Held, cover, id, lines, service, terms},
    people,
    town::{Person, Town, YEAR, add_record, assert_valid, random_id},
};

#[test]
fn a_claim_is_handed_in_and_decided_as_both_parties_compute_it() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let tags = [id(), id()];
    let services = vec![service(&tags[0], 10_000), service(&tags[1], 5_000)];
    let terms = Terms { deductible: 2_000, out_of_pocket_max: Some(5_000), ..terms() };
    let mut cover = cover(&mut town, &insurer, &patient, terms, services);
    let held = cover.submit(&mut town, &author, &patient, lines(&[(&tags[0], 12_000)]));
    let outcome = cover.adjudicate(&mut town, &insurer, &held, None);
    let totals = &outcome.totals;
    assert_eq!((totals.insurer, totals.patient, totals.write_off), (6_400, 3_600, 2_000));
    // The second claim of the year knows what the first one used up.
    let held = cover.submit(&mut town, &author, &patient, lines(&[(&tags[1], 5_000)]));
    let outcome = cover.adjudicate(&mut town, &insurer, &held, None);
    assert_eq!((outcome.totals.insurer, outcome.totals.patient), (4_000, 1_000));
    let held = cover.submit(&mut town, &author, &patient, lines(&[(&id(), 9_000)]));
    let outcome = cover.adjudicate(&mut town, &insurer, &held, None);
    assert_eq!((outcome.totals.insurer, outcome.totals.patient), (8_600, 400));
}

#[test]
fn what_was_used_up_cannot_be_left_out_or_made_up() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let terms = Terms { deductible: 2_000, ..terms() };
    let mut cover = cover(&mut town, &insurer, &patient, terms, vec![]);
    let first = cover.submit(&mut town, &author, &patient, lines(&[(&id(), 1_500)]));
    cover.adjudicate(&mut town, &insurer, &first, None);
    let second = cover.submit(&mut town, &author, &patient, lines(&[(&id(), 1_500)]));
    let args = ["claims:Adjudicate", second.id.as_str()];
    let (good, _) = cover.decision(&second, None);
    let mut forgotten = good.clone();
    forgotten.remove("accumulators");
    town.refused_with(&insurer.identity, &args, &forgotten, "CR-CC-010");
    let mut paid = cover.paid.values().next().unwrap().clone();
    paid.deductible = 0;
    let mut forged = good.clone();
    forged.insert("accumulators".to_owned(), serde_json::to_vec(&paid).unwrap().into());
    town.refused_with(&insurer.identity, &args, &forged, "CR-CC-075");
    // Nor the lines, nor the schedule.
    let other = opening::seal(Kind::Claim, &lines(&[(&id(), 1)])).unwrap().0;
    for (field, bytes) in [("claim", other), ("schedule", b"{}".to_vec())] {
        let mut forged = good.clone();
        forged.insert(field.to_owned(), bytes.into());
        town.refused_with(&insurer.identity, &args, &forged, "CR-CC-075");
    }
    let mut unknown = good;
    unknown.insert("note".to_owned(), "x".into());
    town.refused_with(&insurer.identity, &args, &unknown, "CR-CC-006");
    let outcome = cover.adjudicate(&mut town, &insurer, &second, None);
    assert_eq!(outcome.lines[0].deductible, 500);
}

#[test]
fn a_service_is_claimed_once_whoever_words_the_claim() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let tag = id();
    cover.submit(&mut town, &author, &patient, lines(&[(&tag, 100), (&id(), 5)]));
    let again = |town: &mut Town, again: ClaimLines, code: &str| {
        let (new, held) = cover.draft(town, &author, &patient, again);
        let args = ["claims:Submit", &new.to_string()];
        let transient = cover.submission(&held.bytes);
        town.refused_with(&author.identity, &args, &transient, code);
    };
    // Another charge, other salt, other lines beside it: still the same service.
    again(&mut town, lines(&[(&id(), 7), (&tag, 90)]), "CR-CC-040");
    // Nor does another code before its own make it another.
    let mut renamed = lines(&[(&id(), 100), (&tag, 0)]);
    renamed.lines[1].units = 0;
    again(&mut town, renamed.clone(), "CR-CC-040");
    // One more code is nothing without its service.
    renamed.lines.reverse();
    again(&mut town, renamed, "CR-CC-010");
    // Two sessions stand on two lines of one claim.
    let twice = id();
    cover.submit(&mut town, &author, &patient, lines(&[(&twice, 7), (&twice, 7)]));
    // The next day it is another service.
    let mut next = lines(&[(&tag, 100)]);
    (next.from, next.until) = (DAY + 1, DAY + 1);
    cover.submit(&mut town, &author, &patient, next);
    // A provider that knows the member under another secret is noticed.
    let (new, held) = cover.draft(&mut town, &author, &patient, lines(&[(&id(), 1)]));
    let other = opening::seal(Kind::Member, &MemberSecret { secret: id() }).unwrap().0;
    let mut transient = cover.submission(&held.bytes);
    transient.insert("member".to_owned(), other.into());
    let args = ["claims:Submit", &new.to_string()];
    town.refused_with(&author.identity, &args, &transient, "CR-CC-075");
}

#[test]
fn of_two_claims_for_a_service_in_one_block_the_first_counts() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let tag = id();
    let drafts = [100, 120]
        .map(|charge| cover.draft(&mut town, &author, &patient, lines(&[(&tag, charge)])));
    let simulated = drafts.map(|(new, held)| {
        town.ledger.transient = cover.submission(&held.bytes);
        let args = ["claims:Submit", &new.to_string()];
        town.ledger.simulate("health", &author.identity, &args)
    });
    town.ledger.transient.clear();
    let verdicts = simulated.map(|simulation| town.ledger.commit(simulation).verdict);
    assert_eq!(verdicts, [Verdict::Valid, Verdict::ReadConflict]);
}

#[test]
fn of_two_decisions_in_one_block_the_first_counts_and_the_second_is_repeated() {
    for order in [[0, 1], [1, 0]] {
        let mut town = Town::new();
        people!(town: patient, author, insurer);
        let terms = Terms { deductible: 1_000, ..terms() };
        let mut cover = cover(&mut town, &insurer, &patient, terms, vec![]);
        let held: Vec<Held> = [900, 700]
            .map(|charge| cover.submit(&mut town, &author, &patient, lines(&[(&id(), charge)])))
            .into();
        let mut simulated = Vec::new();
        for at in order {
            let (transient, salts) = cover.decision(&held[at], None);
            town.ledger.transient = transient;
            let args = ["claims:Adjudicate", held[at].id.as_str()];
            simulated.push((town.ledger.simulate("health", &insurer.identity, &args), at, salts));
            town.ledger.transient.clear();
        }
        let (second, first) = (simulated.pop().unwrap(), simulated.pop().unwrap());
        let before: Claim = {
            let held = &held[first.1];
            town.ok(&insurer.identity, &["claims:Get", held.id.as_str()])
        };
        assert_valid(&town.ledger.commit(first.0));
        cover.recompute(&before, &held[first.1], first.2, None, BTreeSet::new());
        assert_eq!(town.ledger.commit(second.0).verdict, Verdict::ReadConflict);
        let outcome = cover.adjudicate(&mut town, &insurer, &held[second.1], None);
        // Whichever came second finds the deductible nearly used up: never twice, never forgotten.
        assert_eq!(outcome.lines[0].deductible, [300, 100][second.1]);
    }
}

#[test]
fn only_the_parties_act_and_each_in_its_own_part() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, doctor, other_doctor, insurer, researcher);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let held = cover.submit(&mut town, &author, &patient, lines(&[(&id(), 100)]));
    let (decision, _) = cover.decision(&held, None);
    let adjudicate = ["claims:Adjudicate", held.id.as_str()];
    for who in [&author, &patient, &researcher] {
        town.refused_with(&who.identity, &adjudicate, &decision, "CR-CC-020");
    }
    for who in [&doctor, &other_patient] {
        town.refused(&who.identity, &["claims:Get", held.id.as_str()], "CR-CC-030");
    }
    // A claim with somebody else's record, or with a record of another hospital, is for no record at all.
    let foreign = add_record(&mut town, &other_doctor, &other_patient.id);
    let (mut new, held) = cover.draft(&mut town, &author, &patient, lines(&[(&id(), 1)]));
    let own = new["record"].as_str().unwrap().to_owned();
    for (who, record) in [(&author, &foreign), (&author, &random_id()), (&doctor, &own)] {
        new["record"] = json!(record);
        let args = ["claims:Submit", &new.to_string()];
        town.refused_with(&who.identity, &args, &cover.submission(&held.bytes), "CR-CC-030");
    }
}

#[test]
fn without_the_patients_consent_to_payment_nothing_is_claimed() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let mine: Page<Value> = town.ok(&patient.identity, &["consent:ListMine", "", "10"]);
    let grant = mine.items[0]["id"].as_str().unwrap().to_owned();
    let (new, held) = cover.draft(&mut town, &author, &patient, lines(&[(&id(), 1)]));
    let args = ["claims:Submit", &new.to_string()];
    let transient = cover.submission(&held.bytes);
    // A claim that did not see the withdrawal which was ordered before it does not count.
    town.ledger.transient = transient.clone();
    let early = town.ledger.simulate("health", &author.identity, &args);
    town.ledger.transient.clear();
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &grant]);
    assert_ne!(town.ledger.commit(early).verdict, Verdict::Valid);
    town.refused_with(&author.identity, &args, &transient, "CR-CC-030");
}

#[test]
fn cover_holds_from_its_first_to_its_last_day_and_claims_are_due_in_time() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let terms = Terms { filing_days: 30, ..terms() };
    let mut cover = cover(&mut town, &insurer, &patient, terms, vec![]);
    let day = |day: i64| ClaimLines { from: day, until: day, ..lines(&[(&id(), 100)]) };
    for (of, code) in [(19_357, "CR-CC-050"), (20_089, "CR-CC-050")] {
        let (new, held) = cover.draft(&mut town, &author, &patient, day(of));
        let args = ["claims:Submit", &new.to_string()];
        town.refused_with(&author.identity, &args, &cover.submission(&held.bytes), code);
    }
    // The last day in time is the thirtieth after the service.
    let now = town.ledger.now / 86_400;
    for (of, insurer_pays) in [(now - 30, 80), (now - 31, 0)] {
        let held = cover.submit(&mut town, &author, &patient, day(of));
        let outcome = cover.adjudicate(&mut town, &insurer, &held, None);
        assert_eq!(outcome.totals.insurer, insurer_pays);
    }
    let eligible = |town: &mut Town, who: &Person| -> Eligibility {
        town.ok(&who.identity, &["claims:CheckEligibility", cover.enrolment.as_str()])
    };
    let today = eligible(&mut town, &author);
    assert!(today.covered && today.in_network);
    people!(town: doctor);
    assert!(!eligible(&mut town, &doctor).in_network);
    town.ledger.now += 3 * YEAR;
    assert!(!eligible(&mut town, &author).covered);
}

#[test]
fn a_service_that_needs_authorisation_is_paid_only_with_one() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let tag = id();
    let services = vec![Service { authorisation: true, ..service(&tag, 1_000) }];
    let mut cover = cover(&mut town, &insurer, &patient, terms(), services);
    let day = |n: i64| ClaimLines { from: DAY + n, until: DAY + n, ..lines(&[(&tag, 1_000)]) };
    let held = cover.submit(&mut town, &author, &patient, day(0));
    assert_eq!(cover.adjudicate(&mut town, &insurer, &held, None).totals.write_off, 1_000);
    for (decision, until, pays) in
        [("permit", DAY + 1, 800), ("permit", DAY + 1, 0), ("deny", DAY + 9, 0)]
    {
        let asked = AuthorisedService { salt: id(), tag: tag.clone() };
        let (bytes, service) = opening::seal(Kind::Authorisation, &asked).unwrap();
        let new = json!({"id": id(), "enrolment": cover.enrolment, "service": service});
        let new: Authorisation = town.ok(&author.identity, &["claims:PriorAuth", &new.to_string()]);
        let until = until.to_string();
        let args = ["claims:DecidePriorAuth", new.id.as_str(), decision, &until];
        let _: Value = town.ok(&insurer.identity, &args);
        town.refused(&insurer.identity, &args, "CR-CC-050");
        let offset = if pays > 0 { 1 } else { 2 + i64::from(decision == "deny") };
        let (mut claim, held) = cover.draft(&mut town, &author, &patient, day(offset));
        claim["authorisations"] = json!([new.id]);
        let args = ["claims:Submit", &claim.to_string()];
        assert_valid(&town.submit_with(&author.identity, &args, &cover.submission(&held.bytes)));
        let (mut transient, salts) = cover.decision(&held, None);
        let openings = json!([String::from_utf8(bytes).unwrap()]).to_string();
        transient.insert("authorisations".to_owned(), openings.into());
        let before: Claim = town.ok(&insurer.identity, &["claims:Get", held.id.as_str()]);
        let args = ["claims:Adjudicate", held.id.as_str()];
        let done = town.submit_with(&insurer.identity, &args, &transient);
        assert_valid(&done);
        let authorised = if pays > 0 { [tag.clone()].into() } else { BTreeSet::new() };
        let outcome = cover.recompute(&before, &held, salts, None, authorised);
        assert_eq!(outcome.totals.insurer, pays);
        let after: Claim = serde_json::from_slice(&done.response.payload).unwrap();
        assert_eq!(after.outcome, Some(opening::seal(Kind::Outcome, &outcome).unwrap().1));
    }
}

#[test]
fn an_appeal_is_decided_from_where_the_claim_began() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, insurer);
    let terms = Terms { deductible: 1_000, unscheduled: Unscheduled::None, ..terms() };
    let (known, unknown) = (id(), id());
    let services = vec![service(&known, 5_000)];
    let mut cover = cover(&mut town, &insurer, &patient, terms, services);
    let first =
        cover.submit(&mut town, &author, &patient, lines(&[(&known, 2_000), (&unknown, 500)]));
    let earlier = cover.adjudicate(&mut town, &insurer, &first, None);
    assert_eq!((earlier.totals.insurer, earlier.totals.patient), (800, 1_700));
    let grounds = opening::commitment(Kind::Claim, b"a letter").to_string();
    let appeal = |more: Value| {
        let mut appeal = json!({"claim": first.id, "grounds": grounds});
        for (name, value) in more.as_object().unwrap() {
            appeal[name] = value.clone();
        }
        appeal.to_string()
    };
    let corrected = lines(&[(&known, 2_600)]);
    let (bytes, commitment) = opening::seal(Kind::Claim, &corrected).unwrap();
    let with_lines = appeal(json!({"lines": commitment}));
    let mut transient = cover.submission(&bytes);
    transient.insert("before".to_owned(), first.bytes.clone().into());
    // Strangers cannot, patients do not correct lines.
    town.refused(&other_patient.identity, &["claims:Appeal", &appeal(json!({}))], "CR-CC-030");
    town.refused_with(&patient.identity, &["claims:Appeal", &with_lines], &transient, "CR-CC-010");
    let args = ["claims:Appeal", &with_lines];
    assert_valid(&town.submit_with(&author.identity, &args, &transient));
    town.refused_with(&author.identity, &args, &transient, "CR-CC-050");
    let held = Held { id: first.id.clone(), lines: corrected, bytes };
    let mut without = cover.decision(&held, Some(&earlier)).0;
    without.remove("outcome");
    let adjudicate = ["claims:Adjudicate", held.id.as_str()];
    town.refused_with(&insurer.identity, &adjudicate, &without, "CR-CC-010");
    let outcome = cover.adjudicate(&mut town, &insurer, &held, Some(&earlier));
    // The deductible of 1,000 counts once: 1,000 + 20 % of 1,600.
    assert_eq!((outcome.round, outcome.totals.patient, outcome.totals.insurer), (2, 1_320, 1_280));
    assert_eq!(cover.paid.values().next().unwrap().deductible, 1_000);
    // The service that was dropped can be claimed properly, the other one cannot.
    cover.submit(&mut town, &author, &patient, lines(&[(&unknown, 500)]));
    // After 180 days a decision stands.
    town.ledger.now += 180 * 86_400 + 1;
    town.refused(&patient.identity, &["claims:Appeal", &appeal(json!({}))], "CR-CC-050");
}

#[test]
fn an_insurer_goes_through_its_decisions_again_in_the_order_in_which_they_were_made() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let terms = Terms { deductible: 1_000, ..terms() };
    let mut cover = cover(&mut town, &insurer, &patient, terms, vec![]);
    let held = [900, 700].map(|charge| {
        let held = cover.submit(&mut town, &author, &patient, lines(&[(&id(), charge)]));
        let outcome = cover.adjudicate(&mut town, &insurer, &held, None);
        (held, outcome)
    });
    let grounds = opening::commitment(Kind::Claim, b"a letter");
    let appeal = json!({"claim": held[0].0.id, "grounds": grounds}).to_string();
    let _: Claim = town.ok(&author.identity, &["claims:Appeal", &appeal]);
    let again = cover.adjudicate(&mut town, &insurer, &held[0].0, Some(&held[0].1));
    let args = ["claims:Decisions", cover.enrolment.as_str()];
    let years: Vec<DecidedYear> = town.ok(&insurer.identity, &args);
    let [DecidedYear { year, sums, decisions }] = &years[..] else { panic!("{years:?}") };
    assert_eq!((*year, sums.count), (held[0].0.lines.year(), 3));
    let outcomes = [&held[0].1, &held[1].1, &again];
    let commitments = outcomes.map(|outcome| opening::seal(Kind::Outcome, outcome).unwrap().1);
    let decided: Vec<_> = decisions.iter().filter_map(|it| it.claim.outcome.clone()).collect();
    assert_eq!(decided, commitments);
    assert_eq!(decisions.iter().map(|it| it.claim.round).collect::<Vec<_>>(), [1, 1, 2]);
    let paid = opening::seal(Kind::Accumulators, &cover.paid[year]).unwrap().1;
    assert!(paid == sums.paid && paid == decisions[2].paid);
    town.refused(&author.identity, &args, "CR-CC-020");
}

#[test]
fn what_submit_would_refuse_is_told_before_there_is_a_record() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let tag = id();
    let (mut good, held) = cover.draft(&mut town, &author, &patient, lines(&[(&tag, 100)]));
    let record = good["record"].take();
    good["record"] = json!(id());
    let submission = cover.submission(&held.bytes);
    let check = |town: &mut Town, new: &Value| {
        town.ledger.transient = submission.clone();
        let args = ["claims:CheckClaim", &new.to_string()];
        let done = town.ledger.simulate("health", &author.identity, &args);
        town.ledger.transient.clear();
        done.response.unwrap().message
    };
    assert_eq!(check(&mut town, &good), "");
    let args = ["claims:Submit", &good.to_string()];
    town.refused_with(&author.identity, &args, &submission, "CR-CC-030");
    good["record"] = record;
    let args = ["claims:Submit", &good.to_string()];
    assert_valid(&town.submit_with(&author.identity, &args, &submission));
    assert!(check(&mut town, &good).starts_with("CR-CC-040"), "the id is taken");
    good["id"] = json!(id());
    assert!(check(&mut town, &good).starts_with("CR-CC-040"), "the service is claimed");
    good["enrolment"] = json!(id());
    assert!(check(&mut town, &good).starts_with("CR-CC-030"));
}

#[test]
fn each_party_lists_its_claims_page_by_page() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, insurer, doctor);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    for _ in 0..3 {
        cover.submit(&mut town, &author, &patient, lines(&[(&id(), 100)]));
    }
    for (who, count) in
        [(&patient, 3), (&insurer, 3), (&author, 3), (&other_patient, 0), (&doctor, 0)]
    {
        let page: Page<Claim> = town.ok(&who.identity, &["claims:Statement", "", "2"]);
        let rest: usize = if page.next.is_empty() {
            0
        } else {
            let args = ["claims:Statement", &page.next, "2"];
            town.ok::<Page<Claim>>(&who.identity, &args).items.len()
        };
        assert_eq!(page.items.len() + rest, count);
        assert!(page.items.iter().all(|claim| claim.status == ClaimStatus::Submitted));
    }
}

#[test]
fn neither_codes_nor_amounts_of_a_claim_are_on_the_ledger() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let (tag, diagnosis) = (id(), id());
    let services = vec![service(&tag, 987_654_321)];
    let mut cover = cover(&mut town, &insurer, &patient, terms(), services);
    let mut private = lines(&[(&tag, 123_456_789)]);
    private.lines[0].diagnoses = vec![diagnosis.clone()];
    let held = cover.submit(&mut town, &author, &patient, private);
    let outcome = cover.adjudicate(&mut town, &insurer, &held, None);
    let mut text = String::new();
    for ((_, key), value) in town.ledger.state() {
        text.push_str(key);
        text.push_str(&String::from_utf8_lossy(&value.value));
    }
    for secret in [
        tag.to_string(),
        diagnosis.to_string(),
        "123456789".to_owned(),
        "987654321".to_owned(),
        outcome.totals.insurer.to_string(),
        held.lines.salt.to_string(),
        outcome.salt.to_string(),
        cover.secret.secret.to_string(),
    ] {
        assert!(!text.contains(&secret), "{secret} is on the ledger");
    }
}

#[test]
fn both_sides_of_a_claim_must_endorse_what_becomes_of_it() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let held = cover.submit(&mut town, &author, &patient, lines(&[(&id(), 100)]));
    let msp = |name: &str| carecord_health::ids::MspId::new(name).unwrap();
    let both =
        carecord_health::policy::home_and_one_other(&msp("InsurerMSP"), &[msp("HospitalAMSP")]);
    let policies: Vec<_> = town
        .ledger
        .state()
        .iter()
        .filter(|((_, key), _)| {
            key.starts_with("\0claimonce\0")
                || (key.starts_with("\0claim\0") && key.contains(held.id.as_str()))
        })
        .map(|(_, value)| value.policy.clone())
        .collect();
    assert_eq!(policies, [both.clone(), both]);
}
