//! Where somebody is at home, found by how they are reached.
//!
//! The key is an HMAC of a telephone number or address under a pepper that the organisations share, never a plain hash, which
//! anybody could try out. For a contact that nobody has the answer is a hospital too, always the same one: who asks for
//! a person from outside learns nothing from it. Organisations have the index on their own peers and could try numbers there.

use carecord_chaincode::{Context, ContractError, json_object};
use sha2::{Digest, Sha256};

use crate::{
    audit::{self, Step},
    error,
    ids::{Commitment, Id, MspId},
    page, person, policy,
    state_keys::identity as keys,
    vocabulary::OrgKind,
};

json_object! {
    /// Whom to ask for a person.
    pub struct Located {
        /// The hospital.
        pub home: MspId,
    }
}

/// `SetContact(patientId, contact)`: in place of an earlier one.
pub(crate) fn set(
    context: &mut Context<'_>,
    id: Id,
    contact: Commitment,
) -> Result<(), ContractError> {
    let org = person::admin_org(context)?.msp;
    let patient = person::patient(context, &id)?;
    let patient = patient.ok_or_else(|| error::ABSENT.because("no such patient"))?;
    if patient.msp != org {
        return Err(error::FOREIGN.because("the patient is at home in another organisation"));
    }
    audit::step(context, Step::SetContact, &id, &id)?;
    let own = keys::contact(&id);
    if let Some(old) = context.get::<Commitment>(&own)? {
        context.delete(&keys::reached(&old, &id))?;
    }
    let reached = keys::reached(&contact, &id);
    context.put(&own, &contact)?;
    context.put(&reached, &org)?;
    policy::protect(context, &org, &[own, reached])
}

/// `Locate(contact)`.
pub(crate) fn locate(
    context: &mut Context<'_>,
    contact: Commitment,
) -> Result<Located, ContractError> {
    person::admin_org(context)?;
    let reached = page::whole(context, "reached", &[contact.as_str()])?;
    for id in reached.into_iter().flatten().filter_map(Id::new) {
        if let Some(patient) = person::patient(context, &id)? {
            return Ok(Located { home: patient.msp });
        }
    }
    let orgs = super::org::list(context)?;
    let hospitals = orgs.into_iter().filter(|org| org.kind == OrgKind::Hospital);
    let rank = |msp: &MspId| Sha256::digest(format!("{contact}{msp}"));
    let home = hospitals.map(|org| org.msp).min_by_key(rank);
    home.map(|home| Located { home }).ok_or_else(|| error::ABSENT.because("no hospital yet"))
}
