//! The people of the story, registered, with money.

use std::future::Future;
use std::path::PathBuf;

use carecord::chain;
use carecord::error::Outcome;
use carecord::session::{from_sdk, retry};
use carecord_health::token::{Amount, Currency};
use carecord_sdk::health::Person;
use carecord_sdk::{Contract, Error};

use crate::checks::stories::issue;
use crate::registered::registered;
use crate::trial::{CHANNEL, Trial};

/// What patient and doctor have at first.
pub(super) const PURSE: Amount = Amount(10_000);

/// A network with a patient, a doctor, and a clerk of the insurer who watches over channels.
pub(super) struct Town<'a> {
    pub(super) trial: &'a Trial,
    pub(super) patient: Person,
    pub(super) doctor: Person,
    pub(super) clerk: Person,
    /// The hospital's administrator.
    pub(super) registrar: Contract,
    /// The network's name as channels sign it.
    pub(super) network: String,
}

// === impl Town ===

impl<'a> Town<'a> {
    /// Everyone registered, the token set up by two organisations, patient and doctor with money.
    pub(super) async fn settled(trial: &'a Trial) -> Outcome<Self> {
        let names = ["alice", "doctor-a", "insurer-clerk"];
        let [patient, doctor, clerk] = registered(trial.session(), names).await?;
        let registrars = [trial.admin("registrar-a")?, trial.admin("registrar-b")?];
        issue(trial, &registrars, &[&patient, &doctor], PURSE).await?;
        let network = retry(|| patient.network_name()).await.map_err(|e| from_sdk(&e))?;
        let [registrar, _] = registrars;
        Ok(Self { trial, patient, doctor, clerk, registrar, network })
    }

    /// One call whose effect every peer then knows.
    pub(super) async fn done<T, F: Future<Output = Result<T, Error>>>(
        &self,
        call: impl Fn() -> F,
    ) -> Outcome<T> {
        self.trial.done(call).await
    }

    /// What patient and doctor have.
    pub(super) async fn purses(&self) -> Outcome<(u128, u128)> {
        let (patient, doctor) = (&self.patient, &self.doctor);
        let patient = retry(|| patient.balance(Currency::Care)).await;
        let doctor = retry(|| doctor.balance(Currency::Care)).await;
        let (patient, doctor) =
            (patient.map_err(|e| from_sdk(&e))?, doctor.map_err(|e| from_sdk(&e))?);
        Ok((patient.0, doctor.0))
    }

    /// How many blocks the clerk's peer has.
    pub(super) async fn height(&self) -> Outcome<u64> {
        let session = self.trial.session();
        chain::height(session, session.file().peer_of("Insurer")?, CHANNEL).await
    }

    /// A folder for what one side of a channel keeps.
    pub(super) fn folder(&self, whose: &str) -> PathBuf {
        self.trial.dir().join("channels").join(whose)
    }
}
