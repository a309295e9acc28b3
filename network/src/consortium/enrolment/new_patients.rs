//! Registers new patients of home channels together with their encryption keys, many in one transaction.
//!
//! This is one attempt, and all or none. It fails if a patient is registered already, or if peers of 0.4.0 must endorse.
//! The caller then takes each patient's steps singly, which also names the patient who is at fault.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::home;
use carecord_health::homes::{NEW_PATIENTS_MAX, NewPatient};
use carecord_health::vocabulary::Role;
use carecord_sdk::health::register_patients;

use super::{contract, health_role};
use crate::session::Session;
use crate::state::UserEntry;

/// Returns the names of the users whom it has registered.
pub(super) async fn register<'a>(
    session: &Session,
    channel: &str,
    users: &[&'a UserEntry],
) -> BTreeSet<&'a str> {
    let mut by_hospital = BTreeMap::<&str, Vec<(&'a str, NewPatient)>>::new();
    for user in users {
        if let Some(patient) = as_new_patient(session, channel, user) {
            by_hospital.entry(&user.organisation).or_default().push((&user.name, patient));
        }
    }
    let mut registered = BTreeSet::new();
    for (hospital, all) in by_hospital {
        for some in all.chunks(NEW_PATIENTS_MAX) {
            let (names, patients): (Vec<&str>, Vec<NewPatient>) = some.iter().cloned().unzip();
            if try_with_keys(session, channel, hospital, &patients).await {
                registered.extend(names);
            }
        }
    }
    registered
}

/// Whether the patients are now registered. `hospital` is the name of an organisation.
pub(crate) async fn try_with_keys(
    session: &Session,
    channel: &str,
    hospital: &str,
    patients: &[NewPatient],
) -> bool {
    let file = session.file();
    let Ok(registrar) = file.registrar(hospital) else { return false };
    if file.channel(Some(&home::name(channel, &registrar.msp_id))).is_err() {
        return false;
    }
    let Ok(contract) = contract(session, registrar, channel) else { return false };
    register_patients(&contract, patients).await.is_ok()
}

fn as_new_patient(session: &Session, channel: &str, user: &UserEntry) -> Option<NewPatient> {
    health_role(user).ok().filter(|role| *role == Role::Patient)?;
    session.person(user, channel).ok()?.as_new_patient().ok()
}
