//! Registers the patients of a hospital that has a home channel. Each call runs there first, and then on the main channel.

use std::collections::BTreeSet;

use carecord_chaincode::{Caller, Context, ContractError, codes, json_object};

use super::model::{Home, hashes_key};
use super::registry::main_channel;
use crate::{
    common_events::{SUBJECT_REGISTERED, SubjectChange},
    consent, error, home, identity,
    ids::{Id, KeyHash, MspId},
    keys::{self, KeyRegistration},
    model::Subject,
    person, policy, state_keys,
    vocabulary::{OrgKind, Role},
};

/// Most patients that one call registers.
pub const NEW_PATIENTS_MAX: usize = 100;

json_object! {
    /// A patient to register, with their first encryption key.
    pub struct NewPatient {
        /// The pseudonym.
        pub id: Id,
        /// The SubjectPublicKeyInfo of their certificates, DER, base64.
        pub public_key: String,
        /// Their encryption key, signed with that key as for `identity:RegisterKey`.
        pub registration: KeyRegistration,
    }
}

impl NewPatient {
    /// The patient whose serialised identity is `creator`. `None` if that has no readable certificate.
    pub fn new(id: Id, creator: &[u8], registration: KeyRegistration) -> Option<Self> {
        let public_key = keys::encode(&Caller::from_creator(creator).ok()?.public_key);
        Some(Self { id, public_key, registration })
    }
}

/// The calling registrar's hospital, and its open home channel.
struct Hospital {
    msp: MspId,
    channel: String,
}

/// `RegisterPatient(subjectId, keyHash)`.
pub(crate) fn register_one(
    context: &mut Context<'_>,
    id: Id,
    key_hash: KeyHash,
) -> Result<(), ContractError> {
    let hospital = Hospital::of_caller(context)?;
    if context.channel_id() == hospital.channel {
        return hospital.prepare(context, &id);
    }
    hospital.enter(context, &id, key_hash)?;
    announce(context, id)
}

/// `RegisterPatients(patients)`: all or none.
pub(crate) fn register_many(
    context: &mut Context<'_>,
    patients: Vec<NewPatient>,
) -> Result<(), ContractError> {
    let hospital = Hospital::of_caller(context)?;
    let public_keys = distinct_keys(&patients)?;
    for (index, (patient, public_key)) in patients.iter().zip(public_keys).enumerate() {
        let registered = hospital.register_with_key(context, patient, &public_key);
        registered.map_err(|refusal| refusal.at(format!("/patients/{index}")))?;
    }
    // A transaction has one event, and everybody whom it names can read it. So several patients get none.
    match patients.as_slice() {
        [only] if context.channel_id() != hospital.channel => announce(context, only.id.clone()),
        _ => Ok(()),
    }
}

/// The patients' public keys. A transaction does not read its own writes, so the state would not show a repetition.
fn distinct_keys(patients: &[NewPatient]) -> Result<Vec<Vec<u8>>, ContractError> {
    let invalid = |reason: &str| codes::VALUE.because(reason).at("/patients");
    if !(1..=NEW_PATIENTS_MAX).contains(&patients.len()) {
        return Err(invalid(&format!("one call registers 1 to {NEW_PATIENTS_MAX} patients")));
    }
    let mut ids = BTreeSet::new();
    let mut public_keys = Vec::new();
    for patient in patients {
        let public_key = keys::decode(&patient.public_key)
            .ok_or_else(|| invalid("a public key is not in base64"))?;
        if !ids.insert(&patient.id) || public_keys.contains(&public_key) {
            return Err(invalid("two patients have the same id or the same key"));
        }
        public_keys.push(public_key);
    }
    Ok(public_keys)
}

fn announce(context: &mut Context<'_>, subject: Id) -> Result<(), ContractError> {
    context.event(SUBJECT_REGISTERED, &SubjectChange { subject, active: true })
}

impl Hospital {
    fn of_caller(context: &mut Context<'_>) -> Result<Self, ContractError> {
        let msp = person::admin_org_of(context, OrgKind::Hospital)?.msp;
        let channel = home::name(main_channel(context), msp.as_str());
        if !context.get::<Home>(&Home::key(&channel))?.is_some_and(|home| home.is_open()) {
            return Err(error::STATE.because("the caller's hospital has no open home channel"));
        }
        Ok(Self { msp, channel })
    }

    fn register_with_key(
        &self,
        context: &mut Context<'_>,
        patient: &NewPatient,
        public_key: &[u8],
    ) -> Result<(), ContractError> {
        let registration = patient.registration.clone();
        // Checked on both channels, so that a faulty call leaves nothing behind on the first.
        let key = identity::key::signed_by(context, &patient.id, None, registration, public_key)?;
        if context.channel_id() == self.channel {
            return self.prepare(context, &patient.id);
        }
        let subject = self.enter(context, &patient.id, key.signer.clone())?;
        identity::key::store(context, subject, key)
    }

    /// On the home channel: creates the patient's keys that cannot change without the hospital. Whatever they held before the
    /// registration is discarded.
    fn prepare(&self, context: &mut Context<'_>, id: &Id) -> Result<(), ContractError> {
        if person::stored(context, id)?.is_some() {
            return Err(error::TAKEN.because("the subject id is taken").at("/subjectId"));
        }
        let epoch = consent::keys::epoch(id);
        let hashes = hashes_key(id);
        // These reads invalidate a delayed duplicate, which would otherwise reset both keys.
        context.bytes(&epoch)?;
        context.bytes(&hashes)?;
        context.put(&epoch, &0_u64)?;
        context.put(&hashes, &Vec::<String>::new())?;
        policy::protect(context, &self.msp, &[epoch, hashes])
    }

    /// On the main channel: takes the id, and names the patient's home channel.
    fn enter(
        &self,
        context: &mut Context<'_>,
        id: &Id,
        key_hash: KeyHash,
    ) -> Result<Subject, ContractError> {
        let subject = identity::person::store(
            context,
            id.clone(),
            key_hash,
            Role::Patient,
            self.msp.clone(),
        )?;
        context.put(&state_keys::home_of(id), &self.channel)?;
        let protected = [state_keys::home_of(id), state_keys::identity::subject(id)];
        policy::protect_movable(context, &self.msp, &protected)?;
        Ok(subject)
    }
}
