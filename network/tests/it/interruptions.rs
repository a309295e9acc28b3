//! Each multi-step operation of the Rust SDK, with the connection cut at each of its calls in turn: the error's claim, the repeat
//! and the result.

mod line;
mod overtaken;

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::path::Path;

use carecord::clock::now_unix_s;
use carecord::session::{Session, is_passing, retry};
use carecord::wallet::Wallet;
use carecord_health::consent::{
    EmergencyMode, EmergencyPreset, Grant, Grantee, NewGrant, NewReferral, ReferralStatus,
};
use carecord_health::ids::Id;
use carecord_health::keys::custodian_id;
use carecord_health::model::Record;
use carecord_health::vocabulary::{Purpose, Verb};
use carecord_sdk::health::{Person, random_id};
use carecord_sdk::vault::Vault;
use carecord_sdk::wrap::EncryptionKey;
use carecord_sdk::{Effect, Error, operation};
use futures::FutureExt;
use futures::future::join_all;

use crate::support::Running;
use line::Line;

/// One for each operation, so that they can run at the same time.
const PATIENTS: usize = 11;
const CALLS_MAX: usize = 200;

/// Somebody with a sound connection, and with one that can be cut.
struct Actor<'a> {
    session: &'a Session,
    name: String,
    me: Person,
    cut: Person,
    line: Line,
}

impl<'a> Actor<'a> {
    fn new(session: &'a Session, name: &str) -> Self {
        let user = session.file().user(name).unwrap();
        let (me, line) = (session.person(user, "care").unwrap(), Line::of(session, name));
        let key = Wallet::open(user).unwrap().keys().next().unwrap().clone();
        Self { session, name: name.to_owned(), cut: line.carrying(&me, key), me, line }
    }

    /// `prepare` makes the state before `run`; `is_on_ledger` tells whether its transaction counts; `check` asserts the result.
    async fn at_each_call<S>(
        &self,
        prepare: impl AsyncFn() -> S,
        run: impl AsyncFn(&Person, &S) -> Result<(), Error>,
        is_on_ledger: impl AsyncFn(&S) -> bool,
        check: impl AsyncFn(&S),
    ) -> BTreeSet<Effect> {
        let (mut state, mut seen) = (prepare().await, BTreeSet::new());
        for number in 0.. {
            assert!(number < CALLS_MAX, "{}: the operation does not end", self.name);
            // The list of home channels is cached. Fetching it first gives each call the same number in every attempt.
            self.line.cut_at(CALLS_MAX);
            self.cut.homes().await.unwrap();
            self.line.cut_at(number);
            if let Err(error) = run(&self.cut, &state).await {
                let effect = error.effect();
                let at = format!("{}, cut at call {number}, {effect:?}: {error}", self.name);
                seen.insert(effect);
                assert!(self.line.was_cut() || is_passing(&error), "{at}");
                match effect {
                    Effect::None => {
                        assert!(!error.is_unsure() && !is_on_ledger(&state).await, "{at}")
                    }
                    Effect::Partial => {
                        assert!(!error.is_retryable() && is_on_ledger(&state).await, "{at}")
                    }
                    Effect::Unknown => assert!(!error.is_retryable(), "{at}"),
                }
                if effect == Effect::None {
                    continue;
                }
                // The first transaction may still be on its way, and then conflicts with the repeat.
                retry(|| run(&self.me, &state)).await.expect(&at);
            }
            assert!(is_on_ledger(&state).await, "{}, cut at call {number}", self.name);
            check(&state).await;
            if !self.line.was_cut() {
                break;
            }
            state = prepare().await;
        }
        assert!(
            seen.is_superset(&[Effect::None, Effect::Unknown].into()),
            "{}: {seen:?}",
            self.name
        );
        seen
    }

    /// Lists without delivering keys.
    async fn chart(&self) -> Vec<Record> {
        self.me.records_of(self.me.id(), Purpose::PatientRequest).await.unwrap()
    }

    async fn add(&self) -> Record {
        retry(|| self.me.add_record(self.me.id(), b"a finding")).await.unwrap()
    }

    async fn give(&self, reader: &Person) -> Grant {
        let new = reading(reader);
        retry(|| self.me.give(&new)).await.unwrap()
    }

    async fn grants_to(&self, reader: &Person) -> Vec<Grant> {
        let to = Grantee::Subject { subject: reader.id().clone() };
        let mut grants = self.me.my_grants().await.unwrap();
        grants.retain(|it| it.revoked.is_none() && it.grantee == to);
        grants
    }

    async fn revoke_all(&self, reader: &Person) {
        for grant in self.grants_to(reader).await {
            retry(|| self.me.revoke(&grant.id, reader.id())).await.unwrap();
        }
    }

    /// Whether enough vaults have a share of a record's key for one of these to open it.
    async fn opens_for(&self, record: &Record, readers: &[Id]) -> bool {
        let user = self.session.file().user(&self.name).unwrap();
        let (peers, mut count) = (self.session.peers(user, "care").unwrap(), 0);
        for org in &record.keepers {
            let signer = self.session.signer(user).unwrap();
            let vault = Vault::new(&peers[org.as_str()], org.as_str(), "care", signer);
            let holders = vault.holders(vec![record.id.to_string()]).await.unwrap();
            let mut holders = holders.values().flatten();
            count += usize::from(
                holders.any(|it| readers.iter().any(|id| it.recipient_id == id.as_str())),
            );
        }
        count >= 2
    }

    async fn opens_to(&self, record: &Record, reader: &Person) -> bool {
        self.opens_for(record, std::slice::from_ref(reader.id())).await
    }
}

fn reading(reader: &Person) -> NewGrant {
    NewGrant {
        id: random_id().unwrap(),
        effect: None,
        grantee: Grantee::Subject { subject: reader.id().clone() },
        verbs: vec![Verb::Read],
        purposes: vec![Purpose::Treatment],
        scope: None,
        from: None,
        until: now_unix_s() + 86_400,
        delegate: None,
    }
}

fn custodians(record: &Record) -> Vec<Id> {
    record.keepers.iter().map(custodian_id).collect()
}

/// The author may write and not read. Whatever is on the ledger opens, also before the repeat.
async fn store(patient: &Actor<'_>, author: &Actor<'_>) {
    let ids = async || BTreeSet::from_iter(patient.chart().await.into_iter().map(|it| it.id));
    let new = async |before: &BTreeSet<Id>| {
        Vec::from_iter(patient.chart().await.into_iter().filter(|it| !before.contains(&it.id)))
    };
    let seen = author.at_each_call(
        ids,
        async |me, _| me.add_record(patient.me.id(), b"a scan").await.map(drop),
        async |before| {
            let Some(record) = new(before).await.pop() else { return false };
            let opened =
                retry(|| patient.me.open_record(&record.id, Purpose::PatientRequest)).await;
            assert!(patient.opens_for(&record, &custodians(&record)).await);
            opened.unwrap().content == b"a scan"
        },
        async |before| {
            let records = new(before).await;
            assert_eq!(records.len(), 1);
            assert!(patient.opens_for(&records[0], &custodians(&records[0])).await);
        },
    );
    assert!(seen.await.contains(&Effect::Partial));
}

async fn version(patient: &Actor<'_>) {
    patient.add().await;
    let current = async || patient.chart().await.remove(0);
    let is_next = async |before: &Record| current().await.version == before.version + 1;
    let run =
        async |me: &Person, before: &Record| me.add_version(before, b"corrected").await.map(drop);
    let check = async |before: &Record| {
        let opened =
            retry(|| patient.me.open_record(&before.id, Purpose::PatientRequest)).await.unwrap();
        assert_eq!(opened.content, b"corrected");
        assert!(patient.opens_for(before, &custodians(before)).await);
    };
    patient.at_each_call(async || current().await, run, is_next, check).await;
}

async fn grant(patient: &Actor<'_>, reader: &Person) {
    let record = patient.add().await;
    let run = async |me: &Person, (): &()| {
        me.grant(reader.id(), Purpose::Treatment, now_unix_s() + 86_400, None).await.map(drop)
    };
    let check = async |(): &()| {
        assert_eq!(patient.grants_to(reader).await.len(), 1);
        assert!(patient.opens_to(&record, reader).await);
    };
    let is_given = async |(): &()| !patient.grants_to(reader).await.is_empty();
    patient.at_each_call(async || patient.revoke_all(reader).await, run, is_given, check).await;
}

async fn revoke(patient: &Actor<'_>, reader: &Person) {
    let record = patient.add().await;
    let prepare = async || patient.give(reader).await;
    let run = async |me: &Person, grant: &Grant| me.revoke(&grant.id, reader.id()).await;
    let is_ended = async |_: &Grant| patient.grants_to(reader).await.is_empty();
    let check = async |_: &Grant| assert!(!patient.opens_to(&record, reader).await);
    patient.at_each_call(prepare, run, is_ended, check).await;
}

async fn hide(patient: &Actor<'_>, reader: &Person, hidden: bool) {
    patient.give(reader).await;
    let record = patient.add().await;
    let set = async |me: &Person, hidden| match hidden {
        true => me.hide(&record).await,
        false => me.unhide(&record).await,
    };
    let prepare = async || retry(|| set(&patient.me, !hidden)).await.unwrap();
    let is_set = async |(): &()| patient.chart().await[0].hidden == hidden;
    let check = async |(): &()| assert_eq!(patient.opens_to(&record, reader).await, !hidden);
    patient.at_each_call(prepare, async |me, ()| set(me, hidden).await, is_set, check).await;
}

async fn erase(patient: &Actor<'_>) {
    let run = async |me: &Person, record: &Record| me.erase(&record.id).await.map(drop);
    let is_gone = async |_: &Record| patient.chart().await.is_empty();
    let check = async |record: &Record| {
        assert!(!retry(|| patient.me.erase(&record.id)).await.unwrap().receipts.is_empty())
    };
    patient.at_each_call(async || patient.add().await, run, is_gone, check).await;
}

async fn refer(patient: &Actor<'_>, sender: &Actor<'_>, to: &Person) {
    let record = patient.add().await;
    let verbs = vec![Verb::Read, Verb::Forward];
    let given = NewGrant { verbs, delegate: Some(1), ..reading(&sender.me) };
    let Grant { id: grant, purposes, until, .. } = retry(|| patient.me.give(&given)).await.unwrap();
    let (id, verbs) = (grant.clone(), vec![Verb::Read]);
    let new = NewReferral {
        id,
        grant,
        to: to.id().clone(),
        verbs,
        purposes,
        scope: None,
        until,
        delegate: None,
    };
    let open = async || {
        let all = to.my_referrals().await.unwrap().into_iter();
        Vec::from_iter(all.filter(|it| it.status == ReferralStatus::Offered))
    };
    let prepare = async || {
        for referral in open().await {
            retry(|| sender.me.end_referral(&referral.grant.id)).await.unwrap();
        }
        patient.me.take_keys_back(to.id()).await.unwrap();
        // Other terms each time, so that the number of calls does not grow with the referrals that have ended.
        let earlier = to.my_referrals().await.unwrap().len() as i64;
        NewReferral { until: until - earlier, ..new.clone() }
    };
    let check = async |_: &NewReferral| {
        assert_eq!(open().await.len(), 1);
        assert!(patient.opens_to(&record, to).await);
    };
    let run = async |me: &Person, new: &NewReferral| me.refer_once(new).await.map(drop);
    sender.at_each_call(prepare, run, async |_| !open().await.is_empty(), check).await;
}

async fn grant_for(ward: &Actor<'_>, guardian: &Actor<'_>, reader: &Person) {
    let record = ward.add().await;
    let run = async |me: &Person, (): &()| {
        let new = me.as_given_for(ward.me.id(), &reading(reader)).await?;
        me.grant_for(ward.me.id(), &new).await.map(drop)
    };
    let check = async |(): &()| {
        assert_eq!(ward.grants_to(reader).await.len(), 1);
        assert!(ward.opens_to(&record, reader).await);
    };
    let is_given = async |(): &()| !ward.grants_to(reader).await.is_empty();
    guardian.at_each_call(async || ward.revoke_all(reader).await, run, is_given, check).await;
}

async fn allow_emergencies(patient: &Actor<'_>) {
    let record = patient.add().await;
    let preset = |mode| EmergencyPreset { mode, summary: Vec::new() };
    let forbid = preset(EmergencyMode::Forbid);
    let prepare = async || retry(|| patient.me.set_emergency(&forbid)).await.unwrap();
    let run = async |me: &Person, (): &()| me.set_emergency(&preset(EmergencyMode::Allow)).await;
    let is_allowed = async |(): &()| {
        let custodians =
            patient.me.contract().evaluate("consent:Custodians", [record.id.to_string()]);
        custodians.await.unwrap() != "[]"
    };
    let check = async |(): &()| assert!(patient.opens_for(&record, &custodians(&record)).await);
    patient.at_each_call(prepare, run, is_allowed, check).await;
}

/// Each round exchanges the key once more, so a record that was not resealed would be lost.
async fn rotate(patient: &Actor<'_>) {
    let (record, user) = (patient.add().await, patient.session.file().user(&patient.name).unwrap());
    let present = RefCell::new(Wallet::open(user).unwrap().keys().next().unwrap().clone());
    let peers = patient.session.peers(user, "care").unwrap();
    let holding = |like: &Person, key: &EncryptionKey| match std::ptr::eq(like, &patient.cut) {
        true => patient.line.carrying(like, key.clone()),
        false => {
            Person::new(like.id().clone(), like.contract().network(), key.clone(), peers.clone())
        }
    };
    let run = async |me: &Person, next: &EncryptionKey| {
        let me = holding(me, &present.borrow());
        operation(async { me.rotate_key(next.clone()).await?.reseal().await.map(drop) }).await
    };
    let is_registered = async |next: &EncryptionKey| {
        let known = patient.me.subject(patient.me.id()).await.unwrap().encryption_key.unwrap();
        known.registration.kid == holding(&patient.me, next).kid()
    };
    let check = async |next: &EncryptionKey| {
        let me = holding(&patient.me, next);
        retry(|| me.open_record(&record.id, Purpose::PatientRequest)).await.unwrap();
        present.replace(next.clone());
    };
    patient.at_each_call(async || EncryptionKey::random(), run, is_registered, check).await;
}

#[tokio::test]
async fn each_operation_tells_its_effect_and_is_finished_by_a_repeat_wherever_it_is_cut() {
    let network = Running::with_people(&["alice", "doctor-a", "doctor-b", "insurer-clerk"]);
    let names = Vec::from_iter((0..PATIENTS).map(|number| format!("patient-{number}")));
    for name in &names {
        network.run(&format!("identity register {name} --organisation HospitalA --role patient"));
    }
    // Of the patients' hospital, so that all ask one peer and none of them is a block behind.
    network.run("identity register specialist --organisation HospitalA --role practitioner");
    network.write("birth.txt", &"a certificate of birth");
    for step in [
        "propose patient-8 --by alice --basis parent --evidence birth.txt --days 300 --as registrar-a",
        "approve patient-8 --by alice --as registrar-b",
        "accept patient-8 --as alice",
    ] {
        network.run(&format!("guardian {step}"));
    }
    let session = Session::open(Path::new(network.dir())).unwrap();
    let actor = |name: &str| Actor::new(&session, name);
    let patients = Vec::from_iter(names.iter().map(|name| actor(name)));
    let (author, sender, guardian) = (actor("doctor-a"), actor("doctor-a"), actor("alice"));
    let reader = &actor("specialist").me;
    join_all([
        store(&patients[0], &author).boxed_local(),
        version(&patients[1]).boxed_local(),
        grant(&patients[2], reader).boxed_local(),
        revoke(&patients[3], reader).boxed_local(),
        hide(&patients[4], reader, true).boxed_local(),
        hide(&patients[5], reader, false).boxed_local(),
        erase(&patients[6]).boxed_local(),
        refer(&patients[7], &sender, reader).boxed_local(),
        grant_for(&patients[8], &guardian, reader).boxed_local(),
        allow_emergencies(&patients[9]).boxed_local(),
        rotate(&patients[10]).boxed_local(),
    ])
    .await;
}
