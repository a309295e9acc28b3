//! A real network with an insurer, two hospitals and their circles, and the real claims client on it.

use std::sync::Arc;

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::people::enrol_all;
use carecord::session::{Session, from_sdk, retry};
use carecord::wallet::Wallet;
use carecord_ca::{KeyKind, Person};
use carecord_client::claims::{Client, FilingOptions};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use futures::{StreamExt, TryStreamExt, stream};

use super::scenario::{Claim, HOSPITALS};
use super::{broken, fhir};
use crate::Context;
use crate::checks::privacy::town::{Town, topology};
use crate::registered::{enrol, register_on};
use crate::trial::CHANNEL;

pub(super) const CLERKS: [&str; 2] = ["clerk-I", "second-clerk"];
pub(super) const DOCTORS: [&str; HOSPITALS] = ["doctor-A", "doctor-B"];
pub(super) const HOSPITAL_NAMES: [&str; HOSPITALS] = ["A", "B"];
const IN_FLIGHT: usize = 16;
const CONSENT_S: i64 = 86_400;

pub(super) struct Office {
    pub(super) town: Town,
    pub(super) circles: Vec<String>,
    /// By hospital. Each has given consent to payment to the first clerk only.
    pub(super) patients: Vec<Vec<Id>>,
    session: Arc<Session>,
}

impl Office {
    /// Starts a network with so many patients at each hospital.
    pub(super) async fn open(context: &Context, name: &str, patients: &[usize]) -> Outcome<Self> {
        let town =
            Town::of(context, name, &topology(&HOSPITAL_NAMES, &["I"], &["orderer"])).await?;
        let role = Some("insurer".to_owned());
        let clerk = Person { name: CLERKS[1].to_owned(), role, admin: false, key: KeyKind::P256 };
        enrol_all(town.trial.session().dir(), "I", &[clerk])?;
        let mut users = Vec::new();
        for (hospital, count) in HOSPITAL_NAMES.into_iter().zip(patients) {
            town.run(&format!("circle create {hospital}")).await?;
            users.push(enrol(
                town.trial.session(),
                (hospital, &format!("patient-{hospital}")),
                *count,
            )?);
        }
        let session = Arc::new(Session::open(town.trial.dir())?);
        let (mut circles, mut patients) = (Vec::new(), Vec::new());
        for (hospital, users) in users.iter().enumerate() {
            let circle = session.file().circle(CHANNEL, ["I", HOSPITAL_NAMES[hospital]]);
            let circle = circle.ok_or_else(|| broken("the circle was not created"))?.name.clone();
            let staff = [CLERKS[0], CLERKS[1], DOCTORS[hospital]].map(|it| session.file().user(it));
            let all = users.iter().map(Ok).chain(staff).collect::<Outcome<Vec<_>>>()?;
            register_on(&session, CHANNEL, &all).await?;
            let people = register_on(&session, &circle, &all).await?;
            let (clerk, until) = (Wallet::id_of(&session, CLERKS[0])?, now_unix_s() + CONSENT_S);
            let consents = people[..users.len()].iter().map(async |patient| {
                let granted = retry(|| patient.grant(&clerk, Purpose::Payment, until, None)).await;
                granted.map(|_| patient.id().clone()).map_err(|error| from_sdk(&error))
            });
            patients.push(concurrently(consents).await?);
            circles.push(circle);
        }
        Ok(Self { town, circles, patients, session })
    }

    pub(super) fn session(&self) -> &Session {
        &self.session
    }

    pub(super) fn client(&self, user: &str, plan_file: &str) -> Outcome<Client> {
        Client::new(Arc::clone(&self.session), user, None)?
            .with_plan(&self.town.desk.join(plan_file))
    }
}

/// Submits a claim as FHIR with this status. Returns its ledger id, if it has one.
pub(super) async fn submit(
    doctor: &Client,
    patient: &Id,
    claim: &Claim,
    status: &str,
) -> Outcome<Option<Id>> {
    let (bundle, options) = (fhir::bundle(claim, status), FilingOptions::default());
    let mut batch = Box::pin(doctor.submit_fhir(patient, bundle.as_bytes(), &options)).await?;
    match batch.failed.pop() {
        Some(failed) => Err(failed.failure),
        None => Ok(batch.done.pop().and_then(|filed| filed.claim).map(|claim| claim.id)),
    }
}

/// Runs several tasks at a time, and returns their results in order.
pub(super) async fn concurrently<T>(
    tasks: impl Iterator<Item = impl Future<Output = Outcome<T>>>,
) -> Outcome<Vec<T>> {
    stream::iter(tasks).buffered(IN_FLIGHT).try_collect().await
}
