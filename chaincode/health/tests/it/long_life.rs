//! Everyday calls on an old ledger. The tests count reads instead of time.

use carecord_chaincode::{
    Chaincode, Response, Stub,
    serde_json::{Value, json},
    test_util::KeyKind,
};
use carecord_health::{
    audit::{Act, Entry, bookmark_at},
    identity::GUARDIANS_MAX,
    model::Tombstone,
    page::Page,
    records::{ListedChart, RecentChart},
};

use crate::{
    people,
    records::new_version,
    town::{
        Person, Town, YEAR, add_record, appoint, assert_valid, grant_to, new_record, random_id,
        register,
    },
};

/// Writes these rows, whatever it is asked.
struct Rows(Vec<(String, String)>);

impl Chaincode for Rows {
    fn name(&self) -> &str {
        "health"
    }

    fn invoke(&self, stub: &mut dyn Stub) -> Response {
        for (key, value) in &self.0 {
            stub.put_state(key, value.clone().into()).unwrap();
        }
        Response::success(bytes::Bytes::new())
    }
}

fn rows_with(town: &Town, id: &str) -> Vec<(String, String)> {
    let rows = town.ledger.state().iter().filter(|((_, key), _)| key.contains(id));
    rows.map(|((_, key), it)| (key.clone(), String::from_utf8(it.value.to_vec()).unwrap()))
        .collect()
}

fn write(town: &mut Town, rows: Vec<(String, String)>) {
    town.ledger.define(Rows(rows));
    assert_valid(&town.ledger.submit("health", &town.admin_a, &["write"]));
    town.ledger.define(carecord_health::chaincode());
}

/// Copies the rows that have an id in their key, each time under a new id.
pub(crate) fn repeat_rows(town: &mut Town, id: &str, times: usize) {
    let (rows, mut copies) = (rows_with(town, id), Vec::new());
    for new in std::iter::repeat_with(random_id).take(times) {
        copies.extend(
            rows.iter().map(|(key, value)| (key.replace(id, &new), value.replace(id, &new))),
        );
    }
    write(town, copies);
}

/// The size of a successful call's read set.
pub(crate) fn reads(town: &mut Town, who: &Person, call: &[&str]) -> usize {
    let simulation = town.ledger.simulate("health", &who.identity, call);
    let count = simulation.read_count();
    assert_valid(&town.ledger.commit(simulation));
    count
}

fn log(town: &mut Town, who: &Person, function: &str, limit: &str) -> Vec<Entry> {
    let (mut entries, mut after) = (Vec::new(), String::new());
    loop {
        let page: Page<Entry> = town.ok(&who.identity, &[function, &after, limit]);
        entries.extend(page.items);
        if page.next.is_empty() {
            return entries;
        }
        after = page.next;
    }
}

#[test]
fn the_log_newest_first_is_the_whole_log_reversed() {
    let mut town = Town::new();
    people!(town: patient);
    assert_eq!(log(&mut town, &patient, "audit:ListMineLatest", "3"), []);
    for (pause, entries) in [(0, 1), (1, 25), (1, 2), (YEAR, 7), (60, 1), (5 * YEAR, 4)] {
        town.ledger.now += pause;
        for _ in 0..entries {
            add_record(&mut town, &patient, &patient.id);
        }
    }
    let mut expected = log(&mut town, &patient, "audit:ListMine", "100");
    let since = ["audit:ListMine", &bookmark_at(town.ledger.now), "100"];
    assert_eq!(town.ok::<Page<Entry>>(&patient.identity, &since).items, expected[36..]);
    expected.reverse();
    for limit in ["1", "3", "10", "20", "100"] {
        assert_eq!(log(&mut town, &patient, "audit:ListMineLatest", limit), expected);
    }
}

#[test]
fn a_bookmark_that_is_no_time_is_not_the_end_of_the_log() {
    let mut town = Town::new();
    people!(town: patient);
    add_record(&mut town, &patient, &patient.id);
    let (seconds, milliseconds) =
        (town.ledger.now.to_string(), bookmark_at(town.ledger.now * 1000));
    for list in ["audit:ListMine", "audit:ListMineLatest"] {
        for bookmark in ["next", "2027-01-03", "-1", &seconds, &milliseconds] {
            town.refused(&patient.identity, &[list, bookmark, "10"], "CR-CC-010");
        }
    }
}

#[test]
fn ten_times_the_log_takes_at_most_twice_the_reads() {
    let mut town = Town::new();
    people!(town: patient);
    let [few, many] = [200, 1800].map(|more| {
        for _ in 0..more {
            town.ledger.now += 3600;
            add_record(&mut town, &patient, &patient.id);
        }
        reads(&mut town, &patient, &["audit:ListMineLatest", "", "10"])
    });
    assert!(many <= 2 * few, "{few} and {many}");
}

#[test]
fn a_page_of_patients_takes_the_same_reads_with_ten_times_as_many() {
    let mut town = Town::new();
    people!(town: doctor);
    let [few, many] = [5, 45].map(|more| {
        for _ in 0..more {
            let patient = register(&mut town.ledger, &town.admin_a, "patient", KeyKind::P256);
            add_record(&mut town, &patient, &patient.id);
            grant_to(&mut town, &patient, &doctor.id, "TREAT");
        }
        reads(&mut town, &doctor, &["records:ListCharts", "TREAT", "", "4"])
    });
    assert_eq!(few, many);
}

#[test]
fn a_digest_follows_what_the_reader_sees_and_a_former_patients_chart_is_not_read() {
    let mut town = Town::new();
    people!(town: patient, doctor);
    let list = ["records:ListCharts", "TREAT", "", "10"];
    let charts = |town: &mut Town| town.ok::<Page<ListedChart>>(&doctor.identity, &list).items;
    let grant = grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let empty = charts(&mut town);
    let record = add_record(&mut town, &patient, &patient.id);
    assert_ne!(charts(&mut town)[0].digest, empty[0].digest);
    let _: Value = town.ok(&patient.identity, &["records:Hide", &record]);
    assert_eq!(charts(&mut town), empty);
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &grant]);
    assert_eq!(charts(&mut town), []);
    repeat_rows(&mut town, &record, 100);
    assert!(reads(&mut town, &doctor, &["records:ListForMe", "TREAT", "", "10"]) < 30);
}

#[test]
fn the_inbox_follows_recent_records_and_does_not_read_old_ones() {
    let mut town = Town::new();
    people!(town: patient, doctor);
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let old = add_record(&mut town, &patient, &patient.id);
    town.ledger.now += YEAR / 2;
    let since = town.ledger.now.to_string();
    let list = ["records:ListRecentCharts", "TREAT", &since, "", "10"];
    let [few, many] = [100, 900].map(|more| {
        repeat_rows(&mut town, &old, more);
        reads(&mut town, &doctor, &list)
    });
    assert_eq!(few, many);
    let chart =
        |town: &mut Town| town.ok::<Page<RecentChart>>(&doctor.identity, &list).items.remove(0);
    let quiet = chart(&mut town);
    let record = add_record(&mut town, &patient, &patient.id);
    let changed = chart(&mut town);
    assert_eq!((quiet.added, changed.added), (0, 1));
    assert_ne!(quiet.digest, changed.digest);
    for (function, id, expected) in [
        ("records:Hide", &record, &quiet),
        ("records:Unhide", &record, &changed),
        ("records:Hide", &old, &changed),
        ("records:Unhide", &old, &changed),
    ] {
        let _: Value = town.ok(&patient.identity, &[function, id]);
        assert_eq!(&chart(&mut town), expected, "{function}");
    }
    let version = new_version(&old, 2);
    let _: Value = town.ok(&patient.identity, &["records:AddVersion", &version.to_string()]);
    let RecentChart { added, revised, .. } = chart(&mut town);
    assert_eq!((added, json!(revised)), (1, json!([version["dataKey"]])));
    // Each copy has three audit entries, which is too many to search the log.
    repeat_rows(&mut town, &record, 700);
    assert_eq!(chart(&mut town).added, 701);
}

#[test]
fn one_transaction_erases_many_records_or_none() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let own = [(); 3].map(|()| add_record(&mut town, &patient, &patient.id));
    let foreign = add_record(&mut town, &other_patient, &other_patient.id);
    for (ids, code) in [
        (json!([own[0], foreign]), "CR-CC-030"),
        (json!([own[0], own[0]]), "CR-CC-010"),
        (json!([]), "CR-CC-010"),
    ] {
        town.refused(&patient.identity, &["records:EraseMany", &ids.to_string()], code);
    }
    let left: Vec<Tombstone> =
        town.ok(&patient.identity, &["records:EraseMany", &json!(own).to_string()]);
    assert_eq!(Vec::from_iter(left.iter().map(|it| it.record.to_string())), own);
    assert!(
        town.ok::<Page<Value>>(&patient.identity, &["records:ListMine", "", "10"]).items.is_empty()
    );
    let entries = log(&mut town, &patient, "audit:ListMine", "100");
    assert_eq!(entries.iter().filter(|it| it.act == Act::Erase).count(), own.len());
}

#[test]
fn a_record_gets_more_than_a_thousand_versions() {
    let mut town = Town::new();
    people!(town: patient);
    let id = add_record(&mut town, &patient, &patient.id);
    let aged = |(key, value): (String, String)| {
        (key, value.replace(r#""version":1,"#, r#""version":1000,"#))
    };
    let rows = rows_with(&town, &id).into_iter().map(aged).collect();
    write(&mut town, rows);
    let mut version = new_record(&patient.id);
    version.as_object_mut().unwrap().remove("patient");
    (version["id"], version["version"]) = (json!(id), json!(1001));
    let _: Value = town.ok(&patient.identity, &["records:AddVersion", &version.to_string()]);
}

#[test]
fn former_guardians_make_way_and_stay_listed() {
    let mut town = Town::new();
    people!(town: patient);
    for _ in 0..=GUARDIANS_MAX {
        let guardian = register(&mut town.ledger, &town.admin_a, "patient", KeyKind::P256);
        appoint(&mut town, &guardian, &patient);
        let _: Value =
            town.ok(&guardian.identity, &["identity:EndGuardian", &patient.id, &guardian.id]);
    }
    let all: Vec<Value> = town.ok(&patient.identity, &["identity:Guardians", &patient.id]);
    assert_eq!(all.len(), GUARDIANS_MAX + 1);
}
