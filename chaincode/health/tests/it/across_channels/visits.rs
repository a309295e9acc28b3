//! The hospital's own pool.

use carecord_chaincode::serde_json::{Value, json};

use super::{
    HOSPITAL, Network,
    On::{Home, Main},
    admin, id,
};
use crate::money::assert_conserved;
use crate::town::{Person, random_id};

const DAY: i64 = 86_400;
const DEPOSIT: &str = r#"{"mode": "uni", "amount": "60"}"#;

/// The network, its patient, and a doctor of the hospital who works 30 minutes a day.
fn clinic() -> (Network, Person, Person) {
    let mut net = Network::new();
    net.now += DAY - net.now % DAY;
    let (patient, doctor) = (net.patient.clone(), net.town.author.clone());
    let profile =
        json!({"languages": ["en"], "inNetwork": ["InsurerMSP"], "rate": 2, "dailyCap": 30});
    for (org, doctor) in [(HOSPITAL, doctor.clone()), ("HospitalBMSP", net.town.doctor.clone())] {
        net.ok(Main, &admin(org), &["appointments:Qualify", &doctor.id, r#"["general"]"#]);
        net.ok(Main, &doctor, &["appointments:SetProfile", &profile.to_string()]);
    }
    (net, patient, doctor)
}

/// The id of a new slot of 30 minutes, and the argument that publishes it.
fn slot(net: &Network, after: i64) -> (String, String) {
    let (id, start) = (random_id(), net.now + after);
    let slots = json!([{"id": id, "start": start, "end": start + 1800, "mode": "in-person"}]);
    (id, slots.to_string())
}

fn offer_at_home(net: &mut Network, doctor: &Person, rate: u64) -> String {
    let (id, slots) = slot(net, 600);
    net.ok(Main, doctor, &["appointments:ReserveSlots", &slots]);
    net.ok(Home, doctor, &["appointments:OfferSlots", &slots, &json!({"rate": rate}).to_string()]);
    id
}

fn request(net: &Network) -> Value {
    json!({"id": random_id(), "specialty": "general", "urgency": 2, "terms": {
        "periods": [{"start": net.now, "end": net.now + DAY}], "languages": ["en"], "mode": "in-person",
        "minutes": 20, "pay": {"insurance": "InsurerMSP"}, "prefs": [], "reach": []}})
}

#[test]
fn a_doctors_time_is_in_one_pool_only() {
    let (mut net, patient, doctor) = clinic();
    let (_, overlapping) = slot(&net, 900);
    net.refused(Home, &doctor, &["appointments:PublishSlots", &overlapping], "CR-CC-050");
    let own = offer_at_home(&mut net, &doctor, 0);
    net.refused(Main, &doctor, &["appointments:PublishSlots", &overlapping], "CR-CC-050");
    net.ok(Main, &doctor, &["appointments:ReleaseSlots", &json!([own]).to_string()]);
    net.ok(Main, &doctor, &["appointments:PublishSlots", &overlapping]);
    net.refused(Home, &patient, &["appointments:Book", &random_id(), &own], "CR-CC-050");
    net.refused(Main, &doctor, &["appointments:ReserveSlots", &slot(&net, 600).1], "CR-CC-050");
}

#[test]
fn the_daily_capacity_covers_both_pools() {
    let (mut net, patient, doctor) = clinic();
    let own = offer_at_home(&mut net, &doctor, 0);
    let ((shared, slots), asked) = (slot(&net, 7200), request(&net));
    net.ok(Main, &doctor, &["appointments:PublishSlots", &slots]);
    net.ok(Main, &patient, &["appointments:Request", &asked.to_string()]);
    net.refused(Main, &doctor, &["appointments:Claim", id(&asked), &shared], "CR-CC-060");
    net.ok(Main, &doctor, &["appointments:ReleaseSlots", &json!([own]).to_string()]);
    net.ok(Main, &doctor, &["appointments:Claim", id(&asked), &shared]);
    let (own, asked) = (offer_at_home(&mut net, &doctor, 0), request(&net));
    net.ok(Home, &patient, &["appointments:Request", &asked.to_string()]);
    net.refused(Home, &doctor, &["appointments:Claim", id(&asked), &own], "CR-CC-060");
}

#[test]
fn others_neither_see_nor_use_the_own_pool() {
    let (mut net, patient, doctor) = clinic();
    let (visitor, stranger) = (net.town.doctor.clone(), net.town.other_patient.clone());
    let own = offer_at_home(&mut net, &doctor, 0);
    net.ok(Home, &patient, &["appointments:Request", &request(&net).to_string()]);
    for (who, count) in [(&doctor, 1), (&visitor, 0)] {
        let open = net.ok(Home, who, &["appointments:ListOpen", "general", "", "10"]);
        assert_eq!(open["items"].as_array().unwrap().len(), count);
    }
    for (who, count) in [(&patient, 1), (&stranger, 0), (&visitor, 0)] {
        let free = net.ok(Home, who, &["appointments:ListFreeSlots", &doctor.id, "", "10"]);
        assert_eq!(free["items"].as_array().unwrap().len(), count);
    }
    net.refused(Home, &stranger, &["appointments:Book", &random_id(), &own], "CR-CC-023");
    net.refused(
        Home,
        &stranger,
        &["appointments:Request", &request(&net).to_string()],
        "CR-CC-023",
    );
    net.refused(Home, &visitor, &["appointments:PublishSlots", &slot(&net, 600).1], "CR-CC-023");
    let freeze = ["appointments:FreezeBatch", &random_id(), "general", &net.now.to_string()];
    net.refused(Home, &admin("InsurerMSP"), &freeze, "CR-CC-023");
    net.ok(Home, &admin(HOSPITAL), &freeze);
    net.refused(Home, &visitor, &["appointments:GetBatchPart", freeze[1], "0"], "CR-CC-023");
}

#[test]
fn a_deposit_is_paid_once_and_can_be_refunded_until_the_visit_starts() {
    let (mut net, patient, doctor) = clinic();
    let own = offer_at_home(&mut net, &doctor, 2);
    let visit = net.ok(Home, &patient, &["appointments:Book", &random_id(), &own]);
    let confirm = ["appointments:Confirm", id(&visit), DEPOSIT];
    net.refused(Home, &patient, &confirm, "CR-CC-050");
    let terms = net.ok(Home, &patient, &["appointments:DepositTerms", id(&visit), DEPOSIT]);
    let mut cheap = terms.clone();
    cheap["depositPayer"] = json!("1");
    let cheap = net.ok(Main, &patient, &["appointments:OpenDeposit", &cheap.to_string()]);
    net.refused(Home, &patient, &confirm, "CR-CC-050");
    net.ok(Main, &patient, &["appointments:RefundDeposit", id(&cheap)]);
    let pay = ["appointments:OpenDeposit", &terms.to_string()];
    let channel = net.ok(Main, &patient, &pay);
    assert_eq!(net.ok(Main, &patient, &pay), channel);
    assert_eq!(net.balance(), "940");
    assert_eq!(net.ok(Home, &patient, &confirm)["channel"], channel["id"]);
    net.ok(Home, &patient, &["appointments:CheckIn", id(&visit)]);
    net.refused(Home, &doctor, &["appointments:Start", id(&visit)], "CR-CC-050");
    net.ok(Main, &doctor, &["channels:Accept", id(&channel)]);
    net.ok(Home, &doctor, &["appointments:Start", id(&visit)]);
    net.refused(Main, &patient, &["appointments:RefundDeposit", id(&channel)], "CR-CC-050");
    net.on(Main, |town| assert_conserved(&town.ledger));
}
