//! A study is on the main channel, and its grant and contributions are at home.

use carecord_chaincode::{serde_json::json, test_util::KeyKind};
use carecord_health::{ids::Id, research::tag};

use super::{
    Network,
    On::{Home, Main},
    id,
};
use crate::town::{YEAR, new_record, opens, random_id, register};

#[test]
fn an_interrupted_acceptance_leaves_no_grant_after_the_withdrawal() {
    let mut net = Network::new();
    let (patient, researcher, study) =
        (net.patient.clone(), net.town.researcher.clone(), random_id());
    let ethics =
        net.on(Main, |town| register(&mut town.ledger, &town.admin_b, "regulator", KeyKind::P256));
    let new = json!({"id": study, "ethics": "HospitalBMSP", "protocol": "c".repeat(64), "currency": "CARE",
        "use": {"purpose": "DUO:0000006", "keeps": []}, "reward": "25", "places": 1, "until": net.now + YEAR});
    net.ok(Main, &researcher, &["research:PublishStudy", &new.to_string()]);
    net.ok(Main, &ethics, &["research:Approve", &study, "permit"]);
    net.ok(Main, &patient, &["research:Offer", &study, &patient.id, "0"]);
    let terms = json!({"permission": "DUO:0000006", "diseases": [], "conditions": []});
    let [first, second] =
        [(); 2].map(|()| json!({"study": study, "use": terms, "grant": random_id()}).to_string());
    for acceptance in [&first, &second, &second] {
        net.ok(Home, &patient, &["research:Accept", acceptance]);
    }
    net.refused(Main, &patient, &["research:Accept", &second], "CR-CC-011");
    net.ok(Main, &patient, &["main:research:Accept", &second]);
    assert_eq!(net.balance(), "1025");

    let mut record = new_record(&patient.id);
    record["tags"] = json!([tag(&Id::new(study.clone()).unwrap())]);
    net.ok(Home, &patient, &["records:Add", &record.to_string()]);
    net.ok(Home, &patient, &["research:Contribute", &study, id(&record)]);
    let collect = ["research:Collect", &study, "", "10"];
    assert_eq!(net.ok(Home, &researcher, &collect)["items"][0]["record"], record["id"]);
    assert!(net.on(Home, |town| opens(town, &researcher, id(&record), "HRESCH")));

    net.ok(Main, &ethics, &["research:Suspend", &study]);
    assert!(!net.on(Home, |town| opens(town, &researcher, id(&record), "HRESCH")));
    net.refused(Home, &researcher, &collect, "CR-CC-050");
    net.ok(Main, &ethics, &["research:Approve", &study, "permit"]);
    assert!(net.on(Home, |town| opens(town, &researcher, id(&record), "HRESCH")));

    net.refused(Main, &patient, &["research:Withdraw", &study], "CR-CC-011");
    net.ok(Home, &patient, &["research:Withdraw", &study]);
    assert!(!net.on(Home, |town| opens(town, &researcher, id(&record), "HRESCH")));
    net.ok(Home, &patient, &["research:Withdraw", &study]);
    net.ok(Main, &patient, &["main:research:Withdraw", &study]);
    assert_eq!(net.ok(Home, &researcher, &collect)["items"], json!([]));
}
