//! People: registered by their organisation under a random pseudonym, known by the key of their certificates.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    audit::{self, Step},
    common_events::{SUBJECT_CHANGED, SUBJECT_REGISTERED, SubjectChange},
    consent, error,
    homes::placement,
    identity::recovery,
    ids::{Commitment, Id, KeyHash, MspId},
    keys::{EncryptionKey, is_office, is_registrar},
    model::Subject,
    person, policy,
    state_keys::identity as keys,
    vocabulary::{OrgKind, Role},
};

json_object! {
    /// What everyone on the channel may know of a person.
    pub struct PublicSubject {
        /// The pseudonym.
        pub id: Id,
        /// What they are.
        pub role: Role,
        /// Their organisation.
        pub msp: MspId,
        /// The public key of their certificates.
        pub key_hash: KeyHash,
        /// Whether they may act.
        pub active: bool,
        /// The encryption key to wrap to.
        pub encryption_key: Option<EncryptionKey>,
    }
}

impl From<Subject> for PublicSubject {
    fn from(subject: Subject) -> Self {
        let Subject { id, role, msp, key_hash, active, encryption_key, .. } = subject;
        Self { id, role, msp, key_hash, active, encryption_key }
    }
}

/// `RegisterPatient(subjectId, keyHash)`.
pub(crate) fn register_patient(
    context: &mut Context<'_>,
    id: Id,
    key_hash: KeyHash,
) -> Result<PublicSubject, ContractError> {
    let home = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    let subject = register(context, id, key_hash, Role::Patient, home.clone())?;
    placement::check_new_patient(context, &home)?;
    let epoch = consent::keys::epoch(&subject.id);
    context.put(&epoch, &0_u64)?;
    policy::protect(context, &home, &[epoch, keys::subject(&subject.id)])?;
    Ok(subject.into())
}

/// `RegisterPractitioner(subjectId, keyHash)`.
pub(crate) fn register_practitioner(
    context: &mut Context<'_>,
    id: Id,
    key_hash: KeyHash,
) -> Result<PublicSubject, ContractError> {
    let home = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    Ok(register(context, id, key_hash, Role::Practitioner, home)?.into())
}

/// `RegisterMember(subjectId, keyHash, role)`.
pub(crate) fn register_member(
    context: &mut Context<'_>,
    id: Id,
    key_hash: KeyHash,
    role: Role,
) -> Result<PublicSubject, ContractError> {
    let org = match role {
        Role::Auditor | Role::Regulator => person::admin_org(context)?,
        Role::Insurer => person::admin_org_of(context, OrgKind::Insurer)?,
        Role::Researcher => person::admin_org_of(context, OrgKind::Research)?,
        Role::Device => person::admin_org_of(context, OrgKind::Hospital)?,
        Role::StorageProvider => person::admin_org(context)?,
        Role::Patient | Role::Practitioner | Role::Admin => {
            let reason = "a member is an insurer, researcher, auditor, regulator, device or storage provider";
            return Err(codes::VALUE.because(reason).at("/role"));
        }
    };
    Ok(register(context, id, key_hash, role, org.msp)?.into())
}

fn register(
    context: &mut Context<'_>,
    id: Id,
    key_hash: KeyHash,
    role: Role,
    msp: MspId,
) -> Result<Subject, ContractError> {
    let subject = store(context, id.clone(), key_hash, role, msp)?;
    context.event(SUBJECT_REGISTERED, &SubjectChange { subject: id, active: true })?;
    Ok(subject)
}

/// Writes a new person's rows, without an event.
pub(crate) fn store(
    context: &mut Context<'_>,
    id: Id,
    key_hash: KeyHash,
    role: Role,
    msp: MspId,
) -> Result<Subject, ContractError> {
    if is_office(&id) || is_registrar(&id) || person::find(context, &id)?.is_some() {
        return Err(error::TAKEN.because("the subject id is taken").at("/subjectId"));
    }
    let taken = context.bytes(&keys::key_ref(&key_hash))?.is_some()
        || context.bytes(&keys::promised(&key_hash))?.is_some();
    if taken {
        return Err(error::TAKEN.because("the key belongs to a registered person").at("/keyHash"));
    }
    let subject = Subject {
        id: id.clone(),
        role,
        msp: msp.clone(),
        key_hash: key_hash.clone(),
        active: true,
        encryption_key: None,
        profile: None,
        registered: context.now(),
    };
    context.put(&keys::subject(&id), &subject)?;
    context.put(&keys::key_ref(&key_hash), &id)?;
    context.put(&keys::member(&msp, &id), &role)?;
    Ok(subject)
}

/// `Suspend(subjectId)`.
pub(crate) fn suspend(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    set_active(context, id, false)
}

/// `Reinstate(subjectId)`.
pub(crate) fn reinstate(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    set_active(context, id, true)
}

fn set_active(context: &mut Context<'_>, id: Id, active: bool) -> Result<(), ContractError> {
    if is_registrar(&id) {
        return set_registrar_active(context, id, active);
    }
    let org = person::admin_org(context)?;
    let Some(mut subject) = person::stored(context, &id)? else {
        return Err(error::ABSENT.because("no such person"));
    };
    if subject.msp != org.msp {
        return Err(error::FOREIGN.because("the person belongs to another organisation"));
    }
    if subject.active == active {
        return Err(error::STATE.because("the person is in that state already"));
    }
    if !active {
        recovery::abandon(context, &subject)?;
    }
    recovery::at_home::note_status_change(context, &subject)?;
    if subject.role == Role::Patient {
        audit::step(context, if active { Step::Reinstate } else { Step::Suspend }, &id, &id)?;
    }
    subject.active = active;
    context.put(&keys::subject(&id), &subject)?;
    context.event(SUBJECT_CHANGED, &SubjectChange { subject: id, active })
}

/// Nobody suspends themselves, so an organisation always keeps a registrar who can reinstate the others.
fn set_registrar_active(
    context: &mut Context<'_>,
    id: Id,
    active: bool,
) -> Result<(), ContractError> {
    let caller = person::actor(context)?;
    if caller.id == id {
        return Err(error::FOREIGN.because("another registrar of the organisation must do this"));
    }
    // Reading the caller's own mark keeps two registrars from suspending each other in one block.
    context.bytes(&keys::suspended_registrar(&caller.msp, &caller.id))?;
    let key = keys::suspended_registrar(&caller.msp, &id);
    if context.bytes(&key)?.is_none() == active {
        return Err(error::STATE.because("the person is in that state already"));
    }
    if active {
        context.delete(&key)?;
    } else {
        context.put(&key, &true)?;
        policy::protect(context, &caller.msp, &[key])?;
    }
    context.event(SUBJECT_CHANGED, &SubjectChange { subject: id, active })
}

/// `UpsertProfile(commitment)`.
pub(crate) fn upsert_profile(
    context: &mut Context<'_>,
    commitment: Commitment,
) -> Result<(), ContractError> {
    let mut subject = person::caller(context)?;
    subject.profile = Some(commitment);
    context.put(&keys::subject(&subject.id), &subject)
}

/// `Me()`.
pub(crate) fn me(context: &mut Context<'_>) -> Result<Subject, ContractError> {
    person::caller(context)
}

/// `Get(subjectId)`.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<PublicSubject, ContractError> {
    person::find(context, &id)?
        .map(PublicSubject::from)
        .ok_or_else(|| error::ABSENT.because("no such person"))
}
