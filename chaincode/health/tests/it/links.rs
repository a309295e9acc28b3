//! Sharing by link.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::{
    audit::Entry,
    links::{LINKS_MAX, Link, LinkStatus, TRIES},
    page::Page,
    vocabulary::Decision,
};

use crate::{
    people,
    town::{Person, Town, add_record, random_id},
};

const DAY: i64 = 24 * 3600;

/// A town in which a patient has shared one record.
struct Shared {
    town: Town,
    patient: Person,
    record: String,
    link: String,
}

impl Shared {
    fn new() -> Self {
        let mut town = Town::new();
        people!(town: patient);
        let record = add_record(&mut town, &patient, &patient.id);
        let mut shared = Self { town, patient, record, link: String::new() };
        shared.link = shared.share();
        shared
    }

    fn wish(&self) -> Value {
        json!({"id": random_id(), "portal": "HospitalAMSP", "records": [self.record],
               "until": self.town.ledger.now + DAY, "openings": 2})
    }

    fn share(&mut self) -> String {
        let wish = self.wish().to_string();
        self.town.ok::<Link>(&self.patient.identity, &["links:Share", &wish]).id.to_string()
    }

    fn open(&mut self, decision: &str) -> Link {
        self.town.ok(&self.town.admin_a.clone(), &["links:Open", &self.link, decision])
    }

    fn does(&mut self, function: &str, object: &str) {
        let _: Value = self.town.ok(&self.patient.identity, &[function, object]);
    }

    fn is_shut(&mut self, status: LinkStatus) {
        let portal = self.town.admin_a.clone();
        self.town.refused(&portal, &["links:Open", &self.link, "permit"], "CR-CC-050");
        assert_eq!(self.town.ok::<Link>(&portal, &["links:Get", &self.link]).status, status);
    }
}

#[test]
fn a_link_opens_as_often_as_it_may_and_each_try_is_in_the_trail() {
    let mut it = Shared::new();
    for decision in ["permit", "deny", "permit"] {
        it.town.ledger.now += 1;
        it.open(decision);
    }
    it.is_shut(LinkStatus::Ended);
    let trail: Page<Entry> = it.town.ok(&it.patient.identity, &["audit:ListMine", "", "100"]);
    let by_link = trail.items.iter().filter(|entry| entry.actor.as_str() == it.link);
    let told = Vec::from_iter(by_link.map(|entry| (entry.object.as_str(), entry.decision)));
    let expected = [Decision::Permit, Decision::Deny, Decision::Permit];
    assert_eq!(told, expected.map(|decision| (it.record.as_str(), decision)));
}

#[test]
fn wrong_passcodes_time_revoking_retracting_and_erasing_each_end_a_link() {
    let ends: [fn(&mut Shared); 5] = [
        |it| (0..TRIES).for_each(|_| drop(it.open("deny"))),
        |it| it.town.ledger.now += DAY,
        |it| it.does("links:Revoke", &it.link.clone()),
        |it| it.does("records:Retract", &it.record.clone()),
        |it| it.does("records:Erase", &it.record.clone()),
    ];
    for end in ends {
        let mut it = Shared::new();
        end(&mut it);
        it.is_shut(LinkStatus::Ended);
    }
}

#[test]
fn a_hidden_record_is_not_shared_and_pauses_its_links() {
    let mut it = Shared::new();
    it.does("records:Hide", &it.record.clone());
    it.is_shut(LinkStatus::Paused);
    let wish = it.wish().to_string();
    it.town.refused(&it.patient.identity, &["links:Share", &wish], "CR-CC-050");
    it.does("records:Unhide", &it.record.clone());
    assert_eq!(it.open("permit").openings, 1);
}

#[test]
fn links_that_have_ended_make_room_for_new_ones() {
    let mut it = Shared::new();
    (1..LINKS_MAX).for_each(|_| drop(it.share()));
    let wish = it.wish().to_string();
    it.town.refused(&it.patient.identity, &["links:Share", &wish], "CR-CC-060");
    it.town.ledger.now += DAY;
    it.share();
    assert_eq!(it.town.ok::<Vec<Link>>(&it.patient.identity, &["links:Mine"]).len(), 1);
}

#[test]
fn a_link_does_not_take_the_id_of_a_person() {
    let mut it = Shared::new();
    let mut wish = it.wish();
    wish["id"] = json!(it.town.doctor.id);
    it.town.refused(&it.patient.identity, &["links:Share", &wish.to_string()], "CR-CC-040");
}

#[test]
fn the_last_opening_is_served_until_its_record_is_hidden_retracted_or_erased() {
    for function in ["records:Hide", "records:Retract", "records:Erase"] {
        let mut it = Shared::new();
        let portal = it.town.admin_a.clone();
        it.open("permit");
        assert_eq!(it.open("permit").status, LinkStatus::Ended);
        assert!(it.town.ok::<bool>(&portal, &["links:Serves", &it.link]));
        it.does(function, &it.record.clone());
        assert!(!it.town.ok::<bool>(&portal, &["links:Serves", &it.link]), "{function}");
    }
}
