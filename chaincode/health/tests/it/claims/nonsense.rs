//! Plans, members and lines that make no sense.

use super::*;

#[test]
fn plans_and_members_that_make_no_sense_are_refused() {
    let mut town = Town::new();
    people!(town: patient, insurer, author);
    let commitment = opening::commitment(Kind::Schedule, b"x").to_string();
    let good = json!({"id": id(), "terms": terms(), "schedule": commitment,
                      "network": ["HospitalAMSP", "HospitalBMSP"]});
    for (place, bad, code) in [
        ("/network", json!(["HospitalBMSP", "HospitalAMSP"]), "CR-CC-010"),
        ("/network", json!(["HospitalAMSP", "HospitalAMSP"]), "CR-CC-010"),
        ("/network", json!(["ResearchMSP"]), "CR-CC-030"),
        ("/network", json!(["NobodyMSP"]), "CR-CC-030"),
        ("/terms/coinsuranceBps", json!(10_001), "CR-CC-010"),
        ("/terms/coinsuranceBps", json!(-1), "CR-CC-003"),
        ("/terms/deductible", json!(1.5), "CR-CC-003"),
        ("/terms/outOfPocketMax", json!(1_000_000_000_001u64), "CR-CC-010"),
        ("/terms/filingDays", json!(0), "CR-CC-010"),
        ("/terms/currency", json!("dollars"), "CR-CC-003"),
        ("/schedule", json!("E11.9"), "CR-CC-003"),
        ("/insurer", json!("OtherMSP"), "CR-CC-003"),
    ] {
        let mut plan = good.clone();
        match plan.pointer_mut(place) {
            Some(at) => *at = bad,
            None => plan[&place[1..]] = bad,
        }
        town.refused(&insurer.identity, &["claims:RegisterPlan", &plan.to_string()], code);
    }
    let _: Value = town.ok(&insurer.identity, &["claims:RegisterPlan", &good.to_string()]);
    town.refused(&insurer.identity, &["claims:RegisterPlan", &good.to_string()], "CR-CC-040");
    let member = json!({"id": id(), "plan": good["id"], "member": patient.id,
                        "secret": commitment, "from": 10, "until": 20});
    for (field, bad, code) in [
        ("member", json!(author.id), "CR-CC-030"),
        ("member", json!(random_id()), "CR-CC-030"),
        ("plan", json!(random_id()), "CR-CC-030"),
        ("until", json!(9), "CR-CC-010"),
        ("until", json!(3_000_000), "CR-CC-010"),
    ] {
        let mut new = member.clone();
        new[field] = bad;
        town.refused(&insurer.identity, &["claims:Enroll", &new.to_string()], code);
    }
    let _: Value = town.ok(&insurer.identity, &["claims:Enroll", &member.to_string()]);
}

#[test]
fn lines_that_make_no_sense_are_refused_without_being_quoted() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let good = serde_json::to_value(lines(&[(&id(), 100)])).unwrap();
    for (place, bad, code) in [
        ("/lines", json!([]), "CR-CC-010"),
        ("/lines/0/charge", json!(1_000_000_000_001u64), "CR-CC-010"),
        ("/lines/0/charge", json!(-5), "CR-CC-003"),
        ("/lines/0/units", json!(0), "CR-CC-010"),
        ("/lines/0/tag", json!("E11.9 diabetes"), "CR-CC-003"),
        ("/lines/0/diagnoses", json!(["E11.9 diabetes"]), "CR-CC-003"),
        ("/until", json!(DAY - 1), "CR-CC-010"),
        ("/until", json!(DAY + 200), "CR-CC-010"),
        ("/note", json!("E11.9 diabetes"), "CR-CC-003"),
    ] {
        let mut value = good.clone();
        match value.pointer_mut(place) {
            Some(at) => *at = bad,
            None => value[&place[1..]] = bad,
        }
        let bytes = value.to_string().into_bytes();
        let (mut new, _) = cover.draft(&mut town, &author, &patient, lines(&[(&id(), 1)]));
        new["lines"] = json!(opening::commitment(Kind::Claim, &bytes));
        let args = ["claims:Submit", &new.to_string()];
        let transient: Fields = cover.submission(&bytes);
        town.refused_with(&author.identity, &args, &transient, code);
        town.ledger.transient = transient;
        let message = town.ledger.evaluate("health", &author.identity, &args).message;
        town.ledger.transient.clear();
        assert!(!message.contains("diabetes"), "{place}: {message}");
    }
}
