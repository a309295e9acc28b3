//! The workload of real care. Every operation is complete: it encrypts or decrypts, and reaches the vaults.

use std::io::Cursor;

use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::Error;
use carecord_sdk::card::Card;
use carecord_sdk::health::{Person, Upload};
use tokio::sync::{Mutex, mpsc};

use super::town::{Patient, Town};
use super::trail::Meter;
use super::work::until;
use crate::error::Outcome;
use crate::output::Output;
use crate::session::{Session, retry};
use crate::tools::bench::load::{self, End};
use crate::tools::bench::{CARE, Plan, Report, cost};
use Operation::{Grant, List, Open, Revoke, Store};

#[derive(Clone, Copy)]
enum Operation {
    Open,
    Store,
    List,
    Grant,
    Revoke,
}

/// Ten opens, four stores, four lists, one grant and one revocation. Each revocation ends an earlier grant.
const MIX: [Operation; 20] = [
    Grant, Open, Store, Open, List, Open, Store, Open, List, Open, Store, Open, List, Open, Store,
    Open, List, Open, Revoke, Open,
];
/// The size of a stored record, which is that of a short letter.
const CONTENT_BYTES: usize = 4_096;

/// A grant and its patient, or `None` for a grant that failed.
type Given<'a> = Option<(&'a Patient, Id)>;

struct Care<'a> {
    town: &'a Town,
    /// The grants that wait for their revocation. There is at most one for each call in flight.
    given: mpsc::UnboundedSender<Given<'a>>,
    to_revoke: Mutex<mpsc::UnboundedReceiver<Given<'a>>>,
}

/// Registers `patients`, and measures the operations of [`MIX`] on them.
pub(crate) async fn care(
    session: &Session,
    plan: &Plan,
    patients: usize,
    output: Output,
) -> Outcome<Report> {
    let town = &Box::pin(Town::settled(session, plan, patients, output)).await?;
    let (given, to_revoke) = mpsc::unbounded_channel();
    let care = &Care { town, given, to_revoke: Mutex::new(to_revoke) };
    cost::copied(session.file()).await;
    let meter = Meter::start(session, plan).await?;
    let tally = load::run(plan.in_flight, plan.seconds, |number| Box::pin(care.work(number))).await;
    let (spent, _) = meter.stop().await?;
    Ok(Report::new(CARE, plan, tally, spent))
}

impl<'a> Care<'a> {
    async fn work(&self, number: u64) -> Result<End, Error> {
        let index = rand::random_range(0..self.town.patients.len());
        let patient = &self.town.patients[index];
        match MIX[number as usize % MIX.len()] {
            Open => self.open(patient).await,
            // Patients and doctors are both numbered through the hospitals in turn, so this doctor is at the patient's.
            Store => store(&self.town.doctors[index % self.town.doctors.len()], patient).await,
            List => self.list(patient).await,
            Grant => self.grant(patient).await,
            Revoke => self.revoke().await,
        }?;
        Ok(End::Done)
    }

    async fn open(&self, patient: &Patient) -> Result<(), Error> {
        let doctor = self.town.at(&self.town.doctors[patient.doctor], patient).await?;
        let opened = retry(|| doctor.open_record(&patient.record, Purpose::Treatment)).await?;
        if opened.content != patient.content {
            return Err(Error::Untrusted("a record was returned with different content"));
        }
        Ok(())
    }

    /// The patient's doctor lists the chart with its titles.
    async fn list(&self, patient: &Patient) -> Result<(), Error> {
        let doctor = self.town.at(&self.town.doctors[patient.doctor], patient).await?;
        let records = retry(|| doctor.records_of(patient.person.id(), Purpose::Treatment)).await?;
        if records.iter().all(|record| record.id != patient.record) {
            return Err(Error::Untrusted("a list lacks a record that its reader may open"));
        }
        retry(|| doctor.cards(&records, Purpose::Treatment)).await.map(drop)
    }

    /// The patient lets another doctor read the chart, and delivers its keys.
    async fn grant(&self, patient: &'a Patient) -> Result<(), Error> {
        let reader = self.second_doctor(patient).id();
        let until = until();
        let grant = retry(|| patient.person.grant(reader, Purpose::Treatment, until, None)).await;
        let given = grant.as_ref().ok().map(|grant| (patient, grant.id.clone()));
        self.given.send(given).expect("the receiver lives as long as the sender");
        grant.map(drop)
    }

    /// Ends the oldest grant, and deletes its keys. If that grant is still under way, this waits for it.
    async fn revoke(&self) -> Result<(), Error> {
        let given = self.to_revoke.lock().await.recv().await.flatten();
        let (patient, grant) = given.ok_or(Error::Untrusted("the grant to revoke had failed"))?;
        retry(|| patient.person.revoke(&grant, self.second_doctor(patient).id())).await
    }

    fn second_doctor(&self, patient: &Patient) -> &Person {
        &self.town.visitors[patient.doctor % self.town.visitors.len()]
    }
}

async fn store(author: &Person, patient: &Patient) -> Result<(), Error> {
    let mut content = vec![0_u8; CONTENT_BYTES];
    rand::fill(content.as_mut_slice());
    let card = Card::new("Letter".to_owned(), None, None, None).expect("this title is valid");
    let upload = Upload::new()?;
    let store = || {
        let content = Cursor::new(content.clone());
        author.store_record(&upload, patient.person.id(), content, &[], Some(&card))
    };
    retry(store).await.map(drop)
}
