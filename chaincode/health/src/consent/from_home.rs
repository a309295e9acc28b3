//! How a patient's denials and endings on a home channel count in a circle (decision 73).
//!
//! Only the hospital's peer has both ledgers, and a circle needs its endorsement. It refuses what the patient forbids at home.
//! What it reads there must change nothing else in a transaction, because the insurer's peer has to get the same result.

use carecord_chaincode::{Context, ContractError, Stub, StubError, codes::STALE};

use crate::{
    consent::{
        decision::{Question, Reader, Reason, Verdict, decide},
        grant::{FOREVER, Grant, Grantee},
        inherited::{self, AccessEnd},
        keys, lookup,
    },
    error::ABSENT,
    homes::{model::Home, placement},
    ids::{Id, MspId},
    state_keys, status,
    vocabulary::{Decision, Effect, Purpose, Verb},
};

/// The patient's home channel, if the call runs in a circle.
pub(crate) fn home(context: &mut Context<'_>, patient: &Id) -> Result<Option<Home>, ContractError> {
    Ok(status::of_parent(context, |main| placement::home_of(main, patient))?.flatten())
}

/// A hospital's open home channel, if the call runs in a circle.
pub(crate) fn of_hospital(
    context: &mut Context<'_>,
    hospital: &MspId,
) -> Result<Option<Home>, ContractError> {
    let found = status::of_parent(context, |main| {
        main.get(&Home::key(&crate::home::name(main.channel_id(), hospital.as_str())))
    })?;
    Ok(found.flatten().filter(Home::is_open))
}

/// In a circle: what `read` finds on a home channel, if this peer belongs to that channel's hospital.
pub(crate) fn read<T>(
    context: &mut Context<'_>,
    channel: &str,
    read: impl Fn(&mut Context<'_>) -> Result<T, ContractError>,
) -> Result<Option<T>, ContractError> {
    let mut answer = None;
    let mut once = |stub: &mut dyn Stub| answer = Some(read(&mut Context::new(stub)));
    status::of_parent(context, |main| match main.stub().read_channel(channel, &mut once) {
        Ok(()) | Err(StubError::Unavailable(_)) => Ok(()),
        Err(error) => Err(STALE.because(error.to_string())),
    })?;
    answer.transpose()
}

/// Whether the patient has ever ended a person's access at home.
pub(crate) fn has_ended(
    context: &mut Context<'_>,
    patient: &Id,
    person: &Id,
) -> Result<bool, ContractError> {
    let Some(home) = home(context, patient)? else { return Ok(false) };
    Ok(has_left(context, &home) || ending(context, &home, patient, person)?.is_some())
}

/// A reader's grants in a circle, with the home channel's denials and without the permits that were ended there.
///
/// `None` if no home channel has a say.
pub(crate) fn restricted(
    context: &mut Context<'_>,
    patient: &Id,
    reader: &Reader,
    grants: &[Grant],
) -> Result<Option<Vec<Grant>>, ContractError> {
    if reader.id == *patient {
        return Ok(None);
    }
    let Some(home) = home(context, patient)? else { return Ok(None) };
    if has_left(context, &home) {
        return Ok(Some(Vec::new()));
    }
    let denials = read(context, &home.channel, |home| lookup::denials(home, patient, reader))?;
    let mut counted = denials.unwrap_or_default();
    let end = ending(context, &home, patient, &reader.id)?;
    for grant in grants {
        if let Some(end) = &end
            && let Some(at) = counted.iter().position(|it| it.id == end.denial)
            && lifts(context, grant, end, &counted[at])?
        {
            counted.remove(at);
        }
        if grant.revoked.is_none()
            && (grant.effect == Effect::Deny || !is_ended(context, &home, grant)?)
        {
            counted.push(grant.clone());
        }
    }
    Ok(Some(counted))
}

/// Refuses if the circle's own verdict allows more than the [`restricted`] grants.
pub(super) fn check(
    question: &Question<'_>,
    own: &Verdict,
    restricted: &[Grant],
) -> Result<(), ContractError> {
    let counted = decide(question, restricted);
    // The hospital's practitioners write without a permit.
    let is_barred = question.verb == Verb::Submit
        && own.reason == Reason::Default
        && counted.reason == Reason::Denied;
    let is_revoked = own.decision == Decision::Permit && counted.decision == Decision::Deny;
    if is_barred || is_revoked { Err(refusal()) } else { Ok(()) }
}

/// Refuses `records:Browse` if the home channel may restrict it, because vaults see only the circle's own grants.
pub(crate) fn check_browse(
    context: &mut Context<'_>,
    (patient, reader): (&Id, &Reader),
    purpose: Purpose,
    grants: &[Grant],
) -> Result<(), ContractError> {
    let Some(counted) = restricted(context, patient, reader, grants)? else { return Ok(()) };
    let now = context.now();
    let applies = |it: &&Grant| {
        it.revoked.is_none()
            && (it.from..it.until).contains(&now)
            && (it.verbs.is_empty() || it.verbs.contains(&Verb::Read))
            && (it.purposes.is_empty() || it.purposes.contains(&purpose))
    };
    let is_kept = |own: &Grant| {
        counted.iter().filter(applies).any(|it| it.effect == own.effect && it.scope == own.scope)
    };
    let mut is_restricted = !grants.iter().filter(applies).all(is_kept);
    for denial in counted.iter().filter(applies).filter(|it| !grants.contains(it)) {
        is_restricted |= denial.scope.records.is_empty();
        for record in &denial.scope.records {
            is_restricted |=
                context.stub().peek_state(&state_keys::records::record(record))?.is_some();
        }
    }
    if is_restricted { Err(refusal()) } else { Ok(()) }
}

fn refusal() -> ContractError {
    ABSENT.because("no such record, or no consent of the patient")
}

/// After a move to another hospital, no member of the circle can see what the patient forbids.
pub(crate) fn has_left(context: &mut Context<'_>, home: &Home) -> bool {
    !context.stub().is_member(home.hospital.as_str())
}

fn ending(
    context: &mut Context<'_>,
    home: &Home,
    patient: &Id,
    person: &Id,
) -> Result<Option<AccessEnd>, ContractError> {
    Ok(read(context, &home.channel, |home| home.get(&keys::access_end(patient, person)))?.flatten())
}

/// The denial of an ending at home that a new permit to `person` has to lift. `earlier` are their other grants in the circle.
///
/// Refuses a permit that is not later than the ending, because it would be stored and never count.
pub(super) fn denial_to_lift(
    context: &mut Context<'_>,
    (patient, person): (&Id, &Id),
    earlier: &[Grant],
) -> Result<Option<Grant>, ContractError> {
    let Some(home) = home(context, patient)? else { return Ok(None) };
    let Some(end) = ending(context, &home, patient, person)? else { return Ok(None) };
    let now = context.now();
    if now <= end.at {
        return Err(STALE.because("this person's access was ended a moment ago; try again"));
    }
    let key =
        keys::grant(patient, &Grantee::Subject { subject: person.clone() }.tag(), &end.denial);
    let denial = read(context, &home.channel, |home| home.get::<Grant>(&key))?.flatten();
    let Some(denial) = denial.filter(|it| it.revoked.is_none() && now < it.until) else {
        return Ok(None);
    };
    for grant in earlier {
        if lifts(context, grant, &end, &denial)? {
            return Ok(None);
        }
    }
    Ok(Some(denial))
}

/// A later permit to a person lets them into the circle again. A guardian's does not lift the patient's own ending.
fn lifts(
    context: &mut Context<'_>,
    grant: &Grant,
    end: &AccessEnd,
    denial: &Grant,
) -> Result<bool, ContractError> {
    let giver: Option<Id> = context.peek(&keys::given_under(&grant.id))?;
    Ok(matches!((grant.effect, &grant.grantee), (Effect::Permit, Grantee::Subject { .. }))
        && grant.parent.is_none()
        && grant.created > end.at
        && (denial.until < FOREVER || giver.is_none_or(|it| it == grant.patient)))
}

/// Whether a permit has ended with its grantee's access, with the guardianship under which it was given, or with its origin.
fn is_ended(context: &mut Context<'_>, home: &Home, grant: &Grant) -> Result<bool, ContractError> {
    // This comes first, so that both peers read the same keys of the circle.
    let mut has_ended = match inherited::origin(context, grant)? {
        Some(origin) => is_ended(context, home, &origin)?,
        None => false,
    };
    if let Grantee::Subject { subject } = &grant.grantee {
        has_ended |= ending(context, home, &grant.patient, subject)?
            .is_some_and(|end| grant.created <= end.at);
    }
    if let Some(guardianship) = context.peek::<Id>(&keys::given_under(&grant.id))? {
        let key = keys::revoked_in_circles(&grant.patient, &guardianship);
        has_ended |= read(context, &home.channel, |home| home.bytes(&key))?.flatten().is_some();
    }
    Ok(has_ended)
}
