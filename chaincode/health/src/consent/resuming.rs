//! A permit to a person by name lets them in again after the patient had ended their access (decision 40).

use carecord_chaincode::{Context, ContractError};

use crate::{
    account,
    audit::{self, Step},
    closure::{AccountLinks, Closure},
    consent::{
        from_home,
        grant::{FOREVER, Grant, Grantee},
        inherited::{self, AccessEnd},
        keys, lookup, passed,
    },
    error,
    ids::Id,
    model::Subject,
    person, policy, status,
    vocabulary::{Effect, Role},
};

/// Lifts the denial of an earlier ending, if `grant` is such a permit. The grants that the ending revoked stay revoked.
///
/// `earlier` are the other grants to that person. Without a denial among them nothing more is read, so that peers of version 0.2.0
/// endorse an ordinary grant alike during a rolling upgrade.
pub(crate) fn resume(
    context: &mut Context<'_>,
    (actor, patient): (&Subject, &Subject),
    grant: &Grant,
    earlier: &[Grant],
) -> Result<(), ContractError> {
    let (Effect::Permit, Grantee::Subject { subject }) = (grant.effect, &grant.grantee) else {
        return Ok(());
    };
    if let Some(denial) = from_home::denial_to_lift(context, (&patient.id, subject), earlier)? {
        check_may_lift(context, &denial)?;
    }
    carry_out_parents(context, patient, subject, earlier)?;
    let mut accounts = Vec::new();
    if earlier.iter().any(|it| it.effect == Effect::Deny && it.revoked.is_none()) {
        accounts.push(subject.clone());
    }
    if person::stored(context, subject)?.is_some_and(|grantee| grantee.role == Role::Patient) {
        accounts.extend(account::duplicates(context, subject)?);
    }
    for blocked in &accounts {
        let Some(found) = denial(context, &patient.id, blocked)? else { continue };
        check_may_lift(context, &found.1)?;
        audit::step(context, Step::LiftBlock, blocked, &patient.id)?;
        passed::end(context, actor, patient, found)?;
    }
    Ok(())
}

/// A guardian's permit does not lift the patient's own ending. Only hers has no end: a guardian's lasts as long as the guardianship.
fn check_may_lift(context: &Context<'_>, denial: &Grant) -> Result<(), ContractError> {
    if context.proxy().is_none() || denial.until < FOREVER {
        return Ok(());
    }
    let reason =
        format!("only the patient can let this person in again, because of denial {}", denial.id);
    Err(error::GUARDIAN.because(reason))
}

/// Whether a referral was offered before or while the patient had ended its receiver's access. It can then never be accepted.
///
/// `earlier` are the other grants to that person.
pub(super) fn voids_offer(
    context: &mut Context<'_>,
    (patient, receiver): (&Id, &Id),
    offered: i64,
    earlier: &[Grant],
) -> Result<bool, ContractError> {
    if !earlier.iter().any(|it| it.effect == Effect::Deny) {
        return Ok(false);
    }
    let end: Option<AccessEnd> = context.get(&keys::access_end(patient, receiver))?;
    let Some(end) = end else { return Ok(false) };
    let denial = earlier.iter().find(|it| it.id == end.denial);
    let lifted = denial.map_or(end.at, |denial| denial.revoked.unwrap_or(denial.until));
    Ok(offered <= end.at || offered < lifted)
}

/// The denial by which the patient ended a person's access on this channel, with its key, while it is in force.
pub(crate) fn denial(
    context: &mut Context<'_>,
    patient: &Id,
    subject: &Id,
) -> Result<Option<(String, Grant)>, ContractError> {
    let end: Option<AccessEnd> = context.get(&keys::access_end(patient, subject))?;
    let Some(end) = end else { return Ok(None) };
    let (found, now) = (passed::find(context, &end.denial)?, context.now());
    Ok(found.filter(|(_, denial)| denial.revoked.is_none() && now < denial.until))
}

/// Whether an ending keeps a person out now, on this channel or from the main channel.
pub(super) fn is_shut_out(
    context: &mut Context<'_>,
    patient: &Id,
    subject: &Id,
) -> Result<bool, ContractError> {
    // Every ending raises the epoch. Until then nothing more is read than on a peer of version 0.2.0.
    if lookup::epoch(context, patient)? > 0 && denial(context, patient, subject)?.is_some() {
        return Ok(true);
    }
    if inherited::pending_end(context, patient, subject)?.is_none() {
        return Ok(false);
    }
    Ok(status::of_parent(context, |parent| denial(parent, patient, subject))?.flatten().is_some())
}

/// Like [`is_shut_out`] for a guardian, but the linked accounts of both people count too. It adds nothing to the read set unless the
/// guardian's access was ever ended, or one of the two has a duplicate.
pub(crate) fn is_blocked(
    context: &mut Context<'_>,
    patient: &Id,
    guardian: &Id,
) -> Result<bool, ContractError> {
    for subject in account::with_duplicates(context, guardian)? {
        let key = keys::access_end(patient, &subject);
        let was_ended = context.peek::<AccessEnd>(&key)?.is_some()
            || status::of_parent(context, |parent| parent.bytes(&key))?.flatten().is_some();
        if was_ended && is_shut_out(context, patient, &subject)?
            || !copied_endings(context, patient, &subject)?.is_empty()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The denials by which duplicates had ended a person's access, as their links have copied them, while the copies are in force.
pub(crate) fn copied_endings(
    context: &mut Context<'_>,
    patient: &Id,
    subject: &Id,
) -> Result<Vec<(String, Grant)>, ContractError> {
    let links: Option<AccountLinks> = context.peek(&AccountLinks::key(patient))?;
    let mut copies = Vec::new();
    for duplicate in links.unwrap_or_default().duplicates {
        let Some((_, ending)) = denial(context, &duplicate, subject)? else { continue };
        let link: Option<Closure> = context.get(&Closure::key(&duplicate))?;
        for id in link.into_iter().flat_map(|link| link.denials) {
            copies.extend(passed::find(context, &id)?.filter(|(_, copy)| {
                copy.revoked.is_none()
                    && (&copy.grantee, &copy.scope) == (&ending.grantee, &ending.scope)
                    && copy.until == ending.until
            }));
        }
    }
    Ok(copies)
}

/// Whether a grant is the denial of an ending.
pub(super) fn is_ending(context: &mut Context<'_>, grant: &Grant) -> Result<bool, ContractError> {
    let (Effect::Deny, Grantee::Subject { subject }) = (grant.effect, &grant.grantee) else {
        return Ok(false);
    };
    Ok(denial(context, &grant.patient, subject)?.is_some_and(|(_, it)| it.id == grant.id))
}

/// In a circle: stores the revocations that an ending on the main channel implies, so that they outlast it.
fn carry_out_parents(
    context: &mut Context<'_>,
    patient: &Subject,
    subject: &Id,
    earlier: &[Grant],
) -> Result<(), ContractError> {
    let Some(end) = inherited::pending_end(context, &patient.id, subject)? else { return Ok(()) };
    let on_parent = status::of_parent(context, |parent| denial(parent, &patient.id, subject))?;
    if let Some((_, denial)) = on_parent.flatten() {
        check_may_lift(context, &denial)?;
        audit::step(context, Step::LiftBlock, subject, &patient.id)?;
    }
    // While the ending is pending, every earlier permit is read as revoked.
    for grant in earlier.iter().filter(|it| it.effect == Effect::Permit) {
        context.put(&keys::grant(&patient.id, &grant.grantee.tag(), &grant.id), grant)?;
    }
    let key = keys::access_end_seen(&patient.id, subject);
    context.put(&key, &end.id)?;
    policy::protect(context, &patient.msp, &[key])
}

impl Grant {
    /// Whether this is the denial that ended a person's access, and `permit` has lifted it.
    pub fn was_lifted_by(&self, permit: &Self) -> bool {
        (self.effect, self.from, self.revoked) == (Effect::Deny, 0, Some(permit.created))
            && self.grantee == permit.grantee
    }
}
