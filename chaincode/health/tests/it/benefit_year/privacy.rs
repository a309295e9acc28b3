//! Consent, keys, endorsement, and what blocks show.

use super::fixture::*;

fn revoke(it: &mut Insured) {
    let grants = it.by_member("consent:ListMine", json!(["", 10])).unwrap();
    it.by_member("consent:Revoke", json!([grants["items"][0]["id"]])).unwrap();
}

#[test]
fn no_write_event_or_result_shows_an_amount_a_day_a_code_or_a_number() {
    let mut it = Insured::new();
    let (clerk, mut public) = (it.clerk.clone(), String::new());
    let mut commit = |it: &mut Insured, call: Simulation| {
        // This has every key and value that is written, the event and the result.
        public += &format!("{call:?}");
        it.commit(call).unwrap()
    };
    let mut claims = Vec::new();
    for number in ["SECRET1", "SECRET2"] {
        let call = it.filing(&bill(number, &[(number, DAY - 77, 7_654_320)]));
        let claim: Id =
            serde_json::from_value(commit(&mut it, call)["claim"]["id"].take()).unwrap();
        let reason = json!({"reason": {"text": "SECRET3"}});
        for (function, transient) in [
            ("Deny", reason.clone()),
            ("Reopen", reason),
            ("Decide", json!({})),
            ("ClearFlags", Value::Null),
        ] {
            let call = it.simulate(&clerk, function, json!([claim]), transient);
            commit(&mut it, call);
        }
        claims.push(claim);
    }
    let call =
        it.simulate(&clerk, "Pay", json!([it.payment(&[&claims[0], &claims[1]])]), json!({}));
    commit(&mut it, call);
    let words = Vec::from_iter(public.split(|c: char| !c.is_ascii_alphanumeric()));
    assert!(words.contains(&"12238912"), "the remittance's total is public");
    for number in ["7654320", "6115456", "6123456", "1538864", "1530864", "19598"] {
        assert!(!words.contains(&number), "{number}");
    }
    for text in ["SECRET", tag("SECRET1").as_str(), key("plan").as_str()] {
        assert!(!public.contains(text), "{text}");
    }
}

#[test]
fn reading_needs_both_a_role_and_a_key() {
    let mut it = Insured::new();
    let claim = it.decided(&visit("A", 4_000));
    for outsider in [it.town.doctor.clone(), it.town.other_patient.clone()] {
        refused(it.call(&outsider, "Explanation", json!([claim]), json!({})), "CR-CC-030");
    }
    it.keys = vec![key("wrong")];
    refused(it.keyed("Explanation", json!([claim]), json!({})), "/keys");
    refused(it.try_file(&visit("B", 1)), "/keys");
    let benefits = it.benefits(DAY);
    assert_eq!(json!([benefits["complete"], benefits["deductibleLeft"]]), json!([false, null]));
}

#[test]
fn a_later_clerk_continues_also_after_consent_is_withdrawn() {
    let mut it = Insured::new();
    let claim = it.file(&visit("A", 30_000));
    let record = it.explain(&claim).entry.claim.record;
    let _: Value = it.town.ok(&it.town.admin_i.clone(), &["identity:Suspend", &it.clerk.id]);
    refused(it.try_decide(&claim), "suspended");
    it.clerk = it.second_clerk();
    assert!(town::opens(&mut it.town, &it.clerk, record.as_str(), "HPAYMT"));
    it.file(&visit("B", 1));
    revoke(&mut it);
    assert!(!town::opens(&mut it.town, &it.clerk, record.as_str(), "HPAYMT"));
    it.by_member("records:Hide", json!([record])).unwrap();
    refused(it.try_file(&visit("C", 1)), "no consent");
    assert_eq!(it.effect(&void("B")), "voided");
    it.decide(&claim);
    assert_eq!(it.pay(&[&claim]).0, 16_000);
    town::grant_to(&mut it.town, &it.member, &it.clerk.id, "HPAYMT");
    assert_eq!(it.effect(&visit("C", 1)), "created");
}

#[test]
fn the_insurer_endorses_every_change_but_a_new_claim_changes_nothing() {
    let mut it = Insured::new();
    let claim = it.decided(&visit("A", 30_000));
    it.pay(&[&claim]);
    let before = it.town.ledger.state().clone();
    let indexes = ["claimof", "claimqueue", "claimrecord", "claimcover", "claimindexed"];
    it.file(&visit("B", 1));
    for (key, value) in before.iter().filter(|((_, key), _)| key.starts_with("\0claim")) {
        let table = key.1.split('\0').nth(1).unwrap();
        let policy = String::from_utf8_lossy(value.policy.as_deref().unwrap_or_default());
        assert!(indexes.contains(&table) || policy.contains("InsurerMSP"), "{table}");
        assert!(
            table != "claimstate"
                || (policy.contains("HospitalAMSP") && !policy.contains("HospitalBMSP"))
        );
        assert!(it.town.ledger.state()[key] == *value, "{table}");
    }
}
