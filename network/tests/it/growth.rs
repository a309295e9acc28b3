//! Many records, large ones, many people, and peers that say nothing.

use std::path::Path;

use carecord::process::Process;
use carecord::session::{Session, retry};
use carecord::state::UserEntry;
use carecord_health::audit::Act;
use carecord_health::ids::MspId;
use carecord_health::records::OPENED_MAX;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::vault::Vault;
use carecord_wait::eventually;
use futures::{StreamExt, stream};

use crate::support::{Running, binary};

pub(crate) fn session(network: &Running) -> Session {
    Session::open(Path::new(network.dir())).unwrap()
}

/// A node that keeps its connections and answers nothing, until this is dropped.
pub(crate) struct Frozen(Process);

impl Frozen {
    pub(crate) fn node(session: &Session, name: &str) -> Self {
        let process = Process::of_file(&session.file().node(name).unwrap().pid_file).unwrap();
        process.freeze();
        Self(process)
    }
}

impl Drop for Frozen {
    fn drop(&mut self) {
        self.0.thaw();
    }
}

#[tokio::test]
async fn a_chart_is_shared_in_batches_and_what_is_done_is_not_done_again() {
    let network = Running::with_people(&["alice", "doctor-b"]);
    let session = session(&network);
    let [alice, doctor] = ["alice", "doctor-b"].map(|name| session.file().user(name).unwrap());
    let patient = session.person(alice, "care").unwrap();
    let add = |_| retry(|| patient.add_record(patient.id(), b"a finding"));
    let added = stream::iter(0..=OPENED_MAX).map(add).buffered(8);
    let ids: Vec<String> = added.map(|it| it.unwrap().id.to_string()).collect().await;
    let opens = async || {
        let trail = patient.my_audit().await.unwrap().into_iter();
        Vec::from_iter(trail.filter(|it| it.act == Act::Open).map(|it| it.tx))
    };
    let grant = network.run("consent grant --to doctor-b --as alice");
    let before = opens().await;
    assert!(before.len() > OPENED_MAX);
    assert!(before.chunk_by(|one, other| one == other).count() < OPENED_MAX / 2);

    let peer = &session.peers(alice, "care").unwrap()[&alice.msp_id];
    let vault = Vault::new(peer, &alice.msp_id, "care", session.signer(alice).unwrap());
    let kid = session.person(doctor, "care").unwrap().kid();
    network.run("consent complete --as alice");
    let before = opens().await.len();
    vault.delete_many(ids[..3].to_vec(), Some(kid.as_str())).await.unwrap();
    network.run("consent complete --as alice");
    assert_eq!(opens().await.len(), before + 3);

    network.run(&format!("consent grant --to doctor-b --as alice --record {}", ids[0]));
    network.run(&format!("consent revoke {} --as alice", grant["grant"]["id"].as_str().unwrap()));
    assert_eq!(vault.find_many(ids.clone(), kid.as_str()).await.unwrap(), ids[..1]);
    network.run("record open --as doctor-b --out opened");

    network.run(&format!("record erase --as alice {}", ids[0]));
    let erased = network.run(&format!("record erase --as alice {}", ids[..3].join(" ")));
    assert_eq!(erased["erasures"].as_array().unwrap().len(), 3);
    let unknown = "0".repeat(32);
    let said = network
        .attempt(&format!("record erase --as alice {0} {0} {unknown} {1}", ids[0], ids[3]))
        .unwrap_err();
    assert!(said.contains(&unknown) && said.contains("1 of 3 records are erased"), "{said}");
    assert_eq!(patient.my_records().await.unwrap().len(), ids.len() - 3);
    // A listener for `RecordErased` needs one transaction for each record.
    // Of the last four records, one is already erased. That splits the batch, but not into single records.
    let cases = [("", &ids[3..5], 2), (" --batch", &ids[5..7], 1), (" --batch", &ids[6..10], 3)];
    for (option, some, transactions) in cases {
        network.run(&format!("record erase{option} --as alice {}", some.join(" ")));
        let mut log = patient.my_audit().await.unwrap();
        log.retain(|it| it.act == Act::Erase && some.contains(&it.object.to_string()));
        assert_eq!(log.chunk_by(|one, other| one.tx == other.tx).count(), transactions);
    }
}

#[test]
fn a_shorter_grant_warns_that_the_longer_one_still_holds() {
    let network = Running::with_people(&["alice", "doctor-b"]);
    let warns = |days| {
        let line = ["consent", "grant", "--to", "doctor-b", "--as", "alice", "--days", days];
        let output = network.program(binary()).args(line).output().unwrap();
        assert!(output.status.success());
        String::from_utf8_lossy(&output.stderr).contains("lasts longer")
    };
    assert_eq!(["30", "30", "2"].map(warns), [false, false, true]);
}

#[test]
fn files_of_any_size_come_back_and_a_denial_leaves_the_named_file_alone() {
    let network = Running::with_people(&["alice", "doctor-b"]);
    for size in [0, 512 << 10, (2 << 20) + 1] {
        let content = Vec::from_iter((0..size).map(|at| (at % 251) as u8));
        std::fs::write(network.path("scan"), &content).unwrap();
        let added = network.run("record add scan --as alice");
        let open = format!("record open {} --out back", added["record"]["id"].as_str().unwrap());
        assert_eq!(network.run(&format!("{open} --as alice"))["bytes"], size);
        assert!(network.attempt(&format!("{open} --as doctor-b")).is_err());
        assert!(std::fs::read(network.path("back")).unwrap() == content);
    }
}

#[tokio::test]
async fn beside_a_silent_peer_its_colleague_serves_and_each_transfer_is_made_once() {
    let spare = "[[nodes]]\nname = 'spare'\norganisation = 'HospitalA'\n";
    let network =
        Running::of_text(&format!("{}{spare}", include_str!("../../topologies/bench.toml")));
    let session = session(&network);
    let gateway = session.gateway(session.file().user("client-a").unwrap(), None).unwrap();
    let bench = gateway.network("care").follow().await.unwrap().contract("bench");
    for account in ["a", "b"] {
        bench.submit("put", [account, "10"]).await.unwrap();
    }
    carecord::chain::settle(&session, "care").await.unwrap();
    let proposal = bench.proposal("transfer").arguments(["a", "b", "1"]).build().unwrap();
    let endorsed = proposal.endorse().await.unwrap();
    let silent = Frozen::node(&session, "hospital-a");
    endorsed.submit().await.unwrap().wait_valid().await.unwrap();
    carecord::chain::settle(&session, "care").await.unwrap();
    drop(silent);
    retry(|| bench.submit("transfer", ["a", "b", "1"])).await.unwrap();
    assert_eq!(bench.evaluate("get", ["b"]).await.unwrap(), "12");
}

#[tokio::test]
async fn more_people_than_an_address_has_connections_work_in_one_program() {
    let network = Running::up("bench.toml");
    let session = session(&network);
    let user = session.file().user("client-a").unwrap();
    let bench =
        |user: &UserEntry| session.gateway(user, None).unwrap().network("care").contract("bench");
    bench(user).submit("put", ["key", "value"]).await.unwrap();
    for number in 0..=carecord_comm::Limits::peer().connections_per_address {
        let name = format!("person-{number}");
        let tls_certificate_file = network.path(&name);
        std::fs::copy(&user.tls_certificate_file, &tls_certificate_file).unwrap();
        let person = UserEntry { name, tls_certificate_file, ..user.clone() };
        assert_eq!(bench(&person).evaluate("get", ["key"]).await.unwrap(), "value");
    }
}

#[tokio::test]
async fn a_record_opens_from_a_copy_while_its_hospital_is_silent_also_in_a_task_of_its_own() {
    let network = Running::with_people(&["insurer-clerk", "researcher", "alice", "doctor-b"]);
    let session = session(&network);
    let [patient, doctor] = ["alice", "doctor-b"]
        .map(|name| session.person(session.file().user(name).unwrap(), "care").unwrap());
    let hospital = MspId::new("HospitalBMSP").unwrap();
    retry(|| patient.grant_write(&hospital)).await.unwrap();
    carecord::chain::settle(&session, "care").await.unwrap();
    let record = retry(|| doctor.add_record(patient.id(), b"a finding")).await.unwrap();
    copied(&session, record.cid.as_str()).await;
    let _silent = Frozen::node(&session, "hospital-b");
    let work = tokio::spawn(async move {
        let opened = patient.open_record(&record.id, Purpose::PatientRequest).await.unwrap();
        patient.reseal().await.unwrap();
        patient.take_keys_back(doctor.id()).await.unwrap();
        patient.add_record(patient.id(), b"another").await.unwrap();
        (opened.content, patient.erase(&record.id).await.unwrap().silent)
    });
    let (content, silent) = work.await.unwrap();
    assert_eq!(content, b"a finding");
    assert!(silent.contains(&hospital));
}

/// Waits until two vaults have a content.
async fn copied(session: &Session, cid: &str) {
    let user = session.file().user("alice").unwrap();
    eventually(|| async {
        let mut copies = 0;
        for (org, peer) in session.peers(user, "care").unwrap().iter() {
            let vault = Vault::new(peer, org, "care", session.signer(user).unwrap());
            copies += usize::from(vault.get(cid).await.is_ok());
        }
        copies > 1
    })
    .await;
}
