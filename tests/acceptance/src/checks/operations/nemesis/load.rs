//! One client at each hospital stores, grants, revokes, erases, moves patients and submits claims.

use std::cell::{Cell, RefCell};
use std::time::Duration;

use rand::rngs::StdRng;
use rand::seq::IteratorRandom;
use rand::{RngExt, SeedableRng};

use super::cluster::{A, B, Cluster, organisation};
use super::history::{Grant, History, Record};

const PAUSE: Duration = Duration::from_millis(400);
const RECORD_BYTES: std::ops::Range<usize> = 1..200_000;

struct Client<'a> {
    cluster: &'a Cluster,
    history: &'a RefCell<History>,
    rng: StdRng,
    host: &'static str,
    patients: [&'static str; 2],
    /// A host and a doctor of the other hospital.
    reader: (&'static str, &'static str),
}

pub(super) async fn run(
    cluster: &Cluster,
    history: &RefCell<History>,
    seed: u64,
    is_over: &Cell<bool>,
) {
    let client = |at: u64, host, patients, reader| Client {
        cluster,
        history,
        rng: StdRng::seed_from_u64(!(2 * seed + at)),
        host,
        patients,
        reader,
    };
    tokio::join!(
        client(0, A, ["early-a", "late-a"], (B, "doctor-b")).work(is_over),
        client(1, B, ["early-b", "late-b"], (A, "doctor-a")).work(is_over)
    );
}

impl Client<'_> {
    async fn work(mut self, is_over: &Cell<bool>) {
        for number in (0..).take_while(|_| !is_over.get()) {
            while self.cluster.is_silent.get() && !is_over.get() {
                tokio::time::sleep(PAUSE).await;
            }
            let (name, patient) =
                (format!("{}-{number}", self.host), self.patients[self.rng.random_range(0..2)]);
            let (kind, acknowledged) = match self.rng.random_range(0..20) {
                0..=3 => ("grants", self.grant().await),
                4..=6 => ("revocations", self.revoke().await),
                7..=8 => ("erasures", self.erase().await),
                9 => ("moves", self.relocate(patient).await),
                10..=11 if self.host == A => ("claims", self.claim(name).await),
                _ => ("stores", self.store(patient, name).await),
            };
            *self.history.borrow_mut().acknowledged.entry(kind).or_default() +=
                usize::from(acknowledged.is_some());
            tokio::time::sleep(PAUSE).await;
        }
        // The destination of an interrupted move learns of no erasure until the move ends.
        for patient in self.patients {
            self.ask(&format!("cancel_move {patient}")).await;
        }
    }

    async fn store(&mut self, patient: &'static str, file: String) -> Option<()> {
        let mut bytes = vec![0; self.rng.random_range(RECORD_BYTES)];
        self.rng.fill(&mut bytes[..]);
        std::fs::write(self.cluster.lab().await.post().join(&file), bytes).ok()?;
        let stored = self.ask(&format!("store {patient} {file}")).await?;
        let (id, cid) = stored.split_once(' ').map(|(id, cid)| (id.to_owned(), cid.to_owned()))?;
        let (patient, reader) = ((self.host, patient), self.reader);
        self.history.borrow_mut().records.push(Record {
            id,
            cid,
            file,
            patient,
            reader,
            is_erased: Some(false),
            grant: Grant::Never,
        });
        Some(())
    }

    async fn grant(&mut self) -> Option<()> {
        let (at, Record { id, patient, .. }) = self.pick(|it| it.grant == Grant::Never)?;
        let grant = self.ask(&format!("grant {} {id} {}", patient.1, self.reader.1)).await;
        self.history.borrow_mut().records[at].grant =
            grant.clone().map_or(Grant::Unknown, Grant::InForce);
        grant.map(drop)
    }

    async fn revoke(&mut self) -> Option<()> {
        let (at, Record { grant: Grant::InForce(grant), patient, .. }) =
            self.pick(|it| matches!(it.grant, Grant::InForce(_)))?
        else {
            return None;
        };
        let revoked = self.ask(&format!("revoke {} {grant}", patient.1)).await.map(drop);
        self.history.borrow_mut().records[at].grant =
            revoked.map_or(Grant::Unknown, |()| Grant::Revoked);
        revoked
    }

    async fn erase(&mut self) -> Option<()> {
        let (at, Record { id, patient, .. }) = self.pick(|_| true)?;
        let erased = self.ask(&format!("erase {} {id}", patient.1)).await.map(drop);
        self.history.borrow_mut().records[at].is_erased = erased.map(|()| true);
        erased
    }

    /// The approval is refused where none is needed.
    async fn relocate(&mut self, patient: &str) -> Option<()> {
        let to = if self.rng.random() { A } else { B };
        self.ask(&format!("approve_move {patient} {}", organisation(to))).await;
        self.cluster.run(to, &format!("move {patient} {}", organisation(to))).await.ok().map(drop)
    }

    async fn claim(&self, number: String) -> Option<()> {
        let record = self.ask(&format!("claim {number}")).await?;
        self.history.borrow_mut().claims.push((record, number));
        Some(())
    }

    /// One of this client's records that is not erased.
    fn pick(&mut self, fits: impl Fn(&Record) -> bool) -> Option<(usize, Record)> {
        let history = self.history.borrow();
        let own =
            history.records.iter().enumerate().filter(|(_, it)| {
                it.patient.0 == self.host && it.is_erased == Some(false) && fits(it)
            });
        own.choose(&mut self.rng).map(|(at, it)| (at, it.clone()))
    }

    async fn ask(&self, step: &str) -> Option<String> {
        self.cluster.run(self.host, step).await.ok()
    }
}
