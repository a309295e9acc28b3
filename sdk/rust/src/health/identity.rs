//! Who is who: organisations, people, and the keys that people vouch for.

use carecord_health::error::ABSENT;
use carecord_health::home;
use carecord_health::homes::NewPatient;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::{Id, KeyHash, Kid, MspId};
use carecord_health::keys::{self, EncryptionKey, KeyRegistration};
use carecord_health::vocabulary::Role;
use carecord_proto::hash::sha256;
use data_encoding::BASE64;

use super::{Call, Person};
use crate::effect::aside;
use crate::health::calls;
use crate::vault::Vault;
use crate::wrap::SUITE;
use crate::{Contract, Error};

/// Registers a person of the caller's organisation under a pseudonym; an administrator's act.
///
/// A new patient of a hospital with a home channel is registered there.
pub async fn register_person(
    admin: &Contract,
    id: &Id,
    key: &KeyHash,
    role: Role,
) -> Result<(), Error> {
    let register = match role {
        Role::Patient => calls::identity::register_patient(id, key),
        Role::Practitioner => calls::identity::register_practitioner(id, key),
        _ => calls::identity::register_member(id, key, &role),
    };
    match register.ignore_result().send_as_routed(admin).await {
        Err(error) if error.is_wrong_channel() && role == Role::Patient => {
            match admin.routed().router {
                Some(router) => {
                    Box::pin(on_both(&router.pin(None), calls::homes::register_patient(id, key)))
                        .await
                }
                None => Err(error),
            }
        }
        registered => registered,
    }
}

/// Registers patients of the administrator's hospital with their encryption keys, all or none.
///
/// It takes one transaction on the hospital's home channel and one on the main channel, for up to
/// [`NEW_PATIENTS_MAX`](carecord_health::homes::NEW_PATIENTS_MAX) patients. A hospital without a home channel uses [`register_person`].
pub async fn register_patients(admin: &Contract, patients: &[NewPatient]) -> Result<(), Error> {
    let main = admin.network().contract(admin.chaincode());
    Box::pin(on_both(&main, calls::homes::register_patients(patients))).await
}

/// Prepares the hospital's home channel, and then registers on the main channel. Only the second step takes an id.
async fn on_both(main: &Contract, register: Call<()>) -> Result<(), Error> {
    let gateway = main.network().gateway();
    let channel = home::name(main.network().name(), gateway.signer().msp_id());
    let at_home = gateway.network(&channel).contract(main.chaincode());
    aside(register.send_as_routed(&at_home)).await?;
    register.send_as_routed(main).await
}

/// Registers the key of the vault of the administrator's organisation as custodian, if the ledger has another one or none.
pub async fn register_custodian(admin: &Contract, vault: &Vault) -> Result<(), Error> {
    let msp_id = admin.network().gateway().signer().msp_id().to_owned();
    let org = MspId::new(msp_id).ok_or(Error::Answer("own MSP id"))?;
    let public = vault.custodian_key().await?;
    let kid = keys::kid(SUITE, &public);
    let current = match calls::identity::custodian(&org).send_as_routed(admin).await {
        Ok(key) => Some(key.registration),
        Err(error) if error.is_refused(ABSENT.id) => None,
        Err(error) => return Err(error),
    };
    if current.as_ref().is_some_and(|current| current.kid == kid) {
        return Ok(());
    }
    let seq = current.as_ref().map_or(0, |current| current.seq) + 1;
    let previous = current.map(|current| current.kid);
    let owner = keys::custodian_id(&org);
    let network = admin.network();
    let message =
        keys::statement(network.name(), &owner, &kid, SUITE, &public, seq, previous.as_ref());
    let signature = BASE64.encode(&network.gateway().sign(&message)?);
    let key = BASE64.encode(&public);
    let registration = KeyRegistration { kid, suite: SUITE, key, seq, previous, signature };
    calls::identity::register_custodian(&registration).send_as_routed(admin).await?;
    Ok(())
}

impl Person {
    /// Registers the person's first encryption key, signed by their certificate key.
    pub async fn register_key(&self) -> Result<(), Error> {
        let registration = self.statement(1, None)?;
        self.call(calls::identity::register_key(&registration)).await
    }

    /// The person as an entry for [`register_patients`], with their signature over their first encryption key.
    pub fn as_new_patient(&self) -> Result<NewPatient, Error> {
        let creator = self.gateway().signer().serialized();
        NewPatient::new(self.id.clone(), &creator, self.statement(1, None)?)
            .ok_or(Error::Answer("own certificate"))
    }

    /// Like [`Self::subject`], but peers of two organisations must give the same answer.
    pub(super) async fn agreed_subject(&self, id: &Id) -> Result<PublicSubject, Error> {
        let get = calls::identity::get(id);
        match *id == self.id {
            true => self.agreed_call(get).await,
            // Only the holders of a patient's channel may learn whom the patient asks about.
            false => self.at(&self.id).await?.agreed_call(get).await,
        }
    }

    pub(super) fn statement(
        &self,
        seq: u64,
        previous: Option<Kid>,
    ) -> Result<KeyRegistration, Error> {
        let (key, kid) = (self.encryption.public(), self.kid());
        let channel = self.network().name();
        let message = keys::statement(channel, &self.id, &kid, SUITE, key, seq, previous.as_ref());
        let signature = BASE64.encode(&self.gateway().sign(&message)?);
        let key = BASE64.encode(key);
        Ok(KeyRegistration { kid, suite: SUITE, key, seq, previous, signature })
    }

    /// The public key of a registration, once its owner's signature has been checked here.
    pub(super) fn verified_key(&self, owner: &Id, key: &EncryptionKey) -> Result<Vec<u8>, Error> {
        verified_key(self.network().name(), owner, key)
    }
}

/// See [`Person::verified_key`].
pub(super) fn verified_key(
    channel: &str,
    owner: &Id,
    key: &EncryptionKey,
) -> Result<Vec<u8>, Error> {
    let signer = BASE64
        .decode(key.signer_key.as_bytes())
        .map_err(|_| Error::Untrusted("a registered key names no signing key"))?;
    if hex::encode(sha256(&[&signer])) != key.signer.as_str() {
        return Err(Error::Untrusted("a registered key names another signing key"));
    }
    keys::verify(channel, owner, &key.registration, &signer).map_err(|error| match error {
        keys::KeyError::Key => Error::Untrusted("a registered key is no usable X25519 key"),
        _ => Error::Untrusted("a registered key is not signed by its owner"),
    })
}
