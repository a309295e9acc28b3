//! An ethics board stops a study, and a participant erases her copy.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::{access::still_granted, ids::Id, research::tag};

use super::{Lab, REWARD};
use crate::town::{Town, add_record, new_record, open, opens, random_id};

fn tagged(lab: &mut Lab, study: &str) -> String {
    let mut record = new_record(&lab.bank.patient.id);
    record["tags"] = json!([tag(&Id::new(study).unwrap())]);
    let _: Value = lab.bank.town.ok(&lab.author.identity, &["records:Add", &record.to_string()]);
    record["id"].as_str().unwrap().to_owned()
}

/// A new study that the patient has joined, and her contribution.
fn contributed(lab: &mut Lab) -> (String, String) {
    let study = lab.approved(json!({}));
    lab.joined(&study, 0);
    let copy = tagged(lab, &study);
    let _: Value = lab.bank.town.ok(&lab.author.identity, &["research:Contribute", &study, &copy]);
    (study, copy)
}

#[test]
fn a_suspended_study_gives_nothing_until_it_is_approved_again() {
    let mut lab = Lab::new();
    let [(study, copy), (_, other)] = [(); 2].map(|()| contributed(&mut lab));
    let (town, researcher) = (&mut lab.bank.town, &lab.researcher);
    let earlier = open(town, researcher, &copy, "HRESCH");
    let is_released = |town: &Town| {
        let state = |key: &str| {
            Some(town.ledger.state().get(&("health".into(), key.into()))?.value.to_vec())
        };
        still_granted(&state, &earlier).is_ok()
    };
    assert!(is_released(town));
    let _: Value = town.ok(&lab.ethics.identity, &["research:Suspend", &study]);
    assert!(!is_released(town) && !opens(town, researcher, &copy, "HRESCH"));
    assert!(
        opens(town, researcher, &other, "HRESCH")
            && opens(town, &lab.bank.patient, &copy, "PATRQT")
    );
    let listed: Value = town.ok(&researcher.identity, &["records:ListForMe", "HRESCH", "", "10"]);
    assert!(listed.to_string().contains(&other) && !listed.to_string().contains(&copy));
    town.refused(&researcher.identity, &["research:Collect", &study, "", "10"], "CR-CC-050");
    town.refused(&researcher.identity, &["research:Settle", &study], "CR-CC-050");
    town.refused(&lab.author.identity, &["research:Offer", &study, &random_id(), "1"], "CR-CC-050");
    let _: Value = town.ok(&lab.ethics.identity, &["research:Approve", &study, "permit"]);
    assert!(opens(town, researcher, &copy, "HRESCH"));
}

#[test]
fn an_ended_study_stays_closed_and_returns_the_unearned_rewards() {
    let mut lab = Lab::new();
    let (study, copy) = contributed(&mut lab);
    let (town, board) = (&mut lab.bank.town, &lab.ethics.identity);
    let _: Value = town.ok(board, &["research:Suspend", &study]);
    assert_eq!(
        town.ok::<Value>(board, &["research:Approve", &study, "deny"])["status"],
        "rejected"
    );
    town.refused(board, &["research:Approve", &study, "permit"], "CR-CC-050");
    town.refused(board, &["research:Suspend", &study], "CR-CC-050");
    let _: Value = town.ok(&lab.researcher.identity, &["research:Settle", &study]);
    town.refused(&lab.researcher.identity, &["research:Settle", &study], "CR-CC-050");
    assert!(!opens(town, &lab.researcher, &copy, "HRESCH"));
    assert_eq!(lab.bank.balance(&lab.researcher.id), 10_000 - REWARD);
}

#[test]
fn the_clinical_retention_period_does_not_keep_a_studys_copy() {
    let mut lab = Lab::new();
    let seat = json!({"id": random_id(), "org": "HospitalAMSP", "jurisdiction": "DE"});
    let law = json!({"id": random_id(), "jurisdiction": "DE", "kind": "clinical", "years": 10, "minorsUntilAge": 0});
    for admin in [&lab.bank.admin_a, &lab.bank.admin_b] {
        let _: Value = lab.bank.town.ok(admin, &["governance:SetSeat", &seat.to_string()]);
        let _: Value =
            lab.bank.town.ok(admin, &["governance:SetRetentionPolicy", &law.to_string()]);
    }
    let ((study, copy), patient) = (contributed(&mut lab), lab.bank.patient.clone());
    let never_joined = lab.approved(json!({}));
    lab.offer(&never_joined, &patient.id, 0);
    let [classified, mislabelled] = [&study, &never_joined].map(|it| tagged(&mut lab, it));
    let town = &mut lab.bank.town;
    let retention = json!({"record": classified, "kind": "clinical"});
    let _: Value = town.ok(&lab.bank.admin_a, &["records:SetRetention", &retention.to_string()]);
    let _: Value = town.ok(&patient.identity, &["research:Withdraw", &study]);
    for record in [add_record(town, &lab.author, &patient.id), classified, mislabelled] {
        town.refused(&patient.identity, &["records:Erase", &record], "CR-CC-052");
    }
    assert_eq!(town.ok::<Value>(&patient.identity, &["records:Kept", &copy])["until"], Value::Null);
    let _: Value = town.ok(&patient.identity, &["records:Erase", &copy]);
}
