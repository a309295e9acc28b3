//! Emergency access: a short grant that a practitioner gives themselves, in everyone's sight, and that is reviewed.
//!
//! | step | rule |
//! |---|---|
//! | who | a practitioner whom two organisations named ([`crate::identity::EmergencyRole`]) |
//! | how long | [`SECONDS`] from the transaction's time, to read, for emergency treatment |
//! | what | records with one of the patient's summary tags; all of them if asked for and the patient allows that |
//! | what never | what the patient hid or forbids this reader: a denial wins over this permit as over any other |
//! | how often | [`PER_DAY_MAX`] times in 24 hours, and not at all while a use waits longer than [`REVIEW_SECONDS`] for review |
//! | review | by an auditor of another organisation than the practitioner's; an unjustified use ends the right, and revokes what is running |
//!
//! That the patient forbids it and that there is no such patient are one answer.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    audit::{self, Act},
    closure,
    common_events::{ConsentChange, EMERGENCY_ACCESS, EMERGENCY_REVIEWED},
    consent::{
        emergency_terms::{EmergencyMode, EmergencyPreset, preset},
        functions::write,
        grant::{Grant, Grantee, LIST_MAX, Scope},
        keys, lookup, running_emergencies,
    },
    error,
    identity::{self, EmergencyRole, designation::is_reader},
    ids::{Commitment, Id, MspId},
    model::Subject,
    office,
    page::{self, Page},
    person, policy, store,
    vocabulary::{Decision, Effect, Purpose, Role, Verb, vocabulary},
};

/// How long an emergency grant lasts: four hours.
pub const SECONDS: i64 = 4 * 3600;
/// Within what time a use is to be reviewed: 72 hours.
pub const REVIEW_SECONDS: i64 = 72 * 3600;
/// How often a practitioner breaks the glass in 24 hours.
pub const PER_DAY_MAX: usize = 3;
/// Most uses of one practitioner that are looked at for a missing review.
const OPEN_MAX: usize = 64;
const DAY: i64 = 24 * 3600;

vocabulary! {
    /// What a review came to.
    Outcome {
        /// There was an emergency.
        Justified = "justified",
        /// There was none.
        Unjustified = "unjustified",
    }
}

json_object! {
    /// An emergency as the practitioner states it.
    pub struct NewEmergency {
        /// Chosen by the client; the grant that comes of it has the same id.
        pub id: Id,
        /// Who is to be treated.
        pub patient: Id,
        /// A salted commitment to the reason, which reviewers are shown outside the ledger.
        pub reason: Commitment,
        /// Whether more than the summary is needed.
        pub full: bool,
    }
}

json_object! {
    /// What a reviewer found.
    pub struct Review {
        /// Who.
        pub by: Id,
        /// Their organisation.
        pub org: MspId,
        /// What.
        pub outcome: Outcome,
        /// When, seconds since 1970.
        pub at: i64,
    }
}

json_object! {
    /// One use of emergency access.
    pub struct Emergency {
        /// Its id, and that of the grant.
        pub id: Id,
        /// Whose records.
        pub patient: Id,
        /// The patient's organisation.
        pub home: MspId,
        /// Who broke the glass.
        pub by: Id,
        /// Their organisation.
        pub org: MspId,
        /// As stated.
        pub reason: Commitment,
        /// As stated.
        pub full: bool,
        /// When, seconds since 1970.
        pub at: i64,
        /// Absent until it is reviewed.
        pub review: Option<Review>,
    }
}

/// `SetEmergency(preset)`.
pub(crate) fn set(
    context: &mut Context<'_>,
    preset: EmergencyPreset,
) -> Result<EmergencyPreset, ContractError> {
    let patient = person::caller(context)?;
    if preset.summary.len() > LIST_MAX {
        return Err(codes::VALUE.because("more than 64 tags").at("/preset/summary"));
    }
    if preset.mode == EmergencyMode::Summary && preset.summary.is_empty() {
        return Err(codes::VALUE.because("a summary needs tags").at("/preset/summary"));
    }
    let key = keys::emergency_preset(&patient.id);
    context.put(&key, &preset)?;
    policy::protect(context, &patient.msp, &[key])?;
    match preset.mode {
        EmergencyMode::Allow => {}
        EmergencyMode::Summary => running_emergencies::of_patient(context, &patient, |grant| {
            grant.scope.tags != preset.summary
        })?,
        EmergencyMode::Forbid => running_emergencies::of_patient(context, &patient, |_| true)?,
    }
    audit::record(context, &patient, Act::SetEmergency, &patient.id, Some(&patient))?;
    Ok(preset)
}

/// `BreakGlass(emergency)`: answers the grant, which `records:Open` then goes by.
pub(crate) fn break_glass(
    context: &mut Context<'_>,
    new: NewEmergency,
) -> Result<Grant, ContractError> {
    let caller = person::caller(context)?;
    let role = check_right(context, &caller)?;
    let absent = || error::ABSENT.because("no such patient, or no emergency access to them");
    let patient = person::patient(context, &new.patient)?.ok_or_else(absent)?;
    if let Some(kept) = closure::kept_account(context, &patient.id)? {
        return Err(error::DUPLICATE
            .because(format!("this is a duplicate: declare the emergency for account {kept}")));
    }
    let scope = scope(context, &patient, new.full)?.ok_or_else(absent)?;
    let now = context.now();
    let grant = Grant {
        id: new.id.clone(),
        patient: patient.id.clone(),
        effect: Effect::Permit,
        grantee: Grantee::Subject { subject: caller.id.clone() },
        verbs: vec![Verb::Read],
        purposes: vec![Purpose::EmergencyTreatment],
        scope,
        from: now,
        until: now.saturating_add(SECONDS),
        // On a home channel, a grant that is older than the designation reads as revoked.
        created: now.max(role.named),
        revoked: None,
        delegate: None,
        parent: None,
    };
    write(context, &patient, &grant, "/emergency")?;
    note(context, &caller, &patient, new)?;
    audit::record(context, &caller, Act::BreakGlass, &grant.id, Some(&patient))?;
    let epoch = lookup::epoch(context, &patient.id)?;
    context.event(EMERGENCY_ACCESS, &ConsentChange { grant: grant.id.clone(), epoch })?;
    Ok(grant)
}

/// `ReviewBreakGlass(emergencyId, outcome)`.
pub(crate) fn review(
    context: &mut Context<'_>,
    id: Id,
    outcome: Outcome,
) -> Result<Emergency, ContractError> {
    let reviewer = person::caller(context)?;
    let mut emergency = found(context, &id)?;
    if !may_review(context, &reviewer, &emergency)? {
        return Err(none());
    }
    if emergency.review.is_some() {
        return Err(error::STATE.because("it is reviewed already"));
    }
    let mut at = context.now();
    if outcome == Outcome::Unjustified {
        // Clients carry a verdict to the main channel only if it is not older than the designation.
        let role = identity::emergency_role(context, &emergency.by)?;
        at = role.map_or(at, |role| at.max(role.named));
        identity::take_back_emergency(context, &emergency.by)?;
    }
    let by = reviewer.id.clone();
    emergency.review = Some(Review { by, org: reviewer.msp.clone(), outcome, at });
    context.put(&keys::emergency(&id), &emergency)?;
    context.delete(&keys::emergency_open(&emergency.by, &id))?;
    let patient = person::find(context, &emergency.patient)?;
    let decision = if outcome == Outcome::Justified { Decision::Permit } else { Decision::Deny };
    audit::record_review(context, &reviewer, &id, patient.as_ref(), decision)?;
    let epoch = lookup::epoch(context, &emergency.patient)?;
    context.event(EMERGENCY_REVIEWED, &ConsentChange { grant: id, epoch })?;
    Ok(emergency)
}

/// `GetEmergency(emergencyId)`: for its patient, its practitioner and whoever may review it.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<Emergency, ContractError> {
    let caller = person::caller(context)?;
    let emergency = found(context, &id)?;
    let concerned = [&emergency.patient, &emergency.by].contains(&&caller.id);
    match concerned || may_review(context, &caller, &emergency)? {
        true => Ok(emergency),
        false => Err(none()),
    }
}

/// `Overdue(subjectId)`: the uses of a practitioner that nobody reviewed in time, by id.
pub(crate) fn overdue(context: &mut Context<'_>, id: Id) -> Result<Vec<Id>, ContractError> {
    let now = context.now();
    let listed = page::index(context, "emopen", &[id.as_str()], "", OPEN_MAX)?;
    let mut late = Vec::new();
    for use_id in listed.items.into_iter().flatten().filter_map(Id::new) {
        let at: Option<i64> = context.get(&keys::emergency_open(&id, &use_id))?;
        if at.is_some_and(|at| now - at > REVIEW_SECONDS) {
            late.push(use_id);
        }
    }
    Ok(late)
}

/// `AwaitingReview(after, limit)`: those that the caller may review. A records officer also sees all of their hospital's patients'.
pub(crate) fn awaiting_review(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Emergency>, ContractError> {
    let caller = person::caller(context)?;
    let is_officer = office::is_officer(context, &caller)?;
    page::picked(context, ("emopen", &[]), (after, limit), |context, id| {
        let emergency = found(context, &id)?;
        let is_shown = (is_officer && emergency.home == caller.msp)
            || may_review(context, &caller, &emergency)?;
        Ok(is_shown.then_some(emergency))
    })
}

/// `EmergencyUses(subjectId)`: each channel enforces [`PER_DAY_MAX`] alone, so reviewers add up the uses of all channels.
pub(crate) fn uses(context: &mut Context<'_>, id: Id) -> Result<Vec<i64>, ContractError> {
    const LISTED_DAYS: i64 = 7;
    person::caller(context)?;
    let since = context.now().saturating_sub(LISTED_DAYS * DAY);
    let all = page::whole(context, "emuse", &[id.as_str()])?;
    Ok(all.iter().filter_map(|it| it.first()?.parse().ok()).filter(|at| *at >= since).collect())
}

/// Returns the caller's designation, if they may break the glass now.
fn check_right(
    context: &mut Context<'_>,
    caller: &Subject,
) -> Result<EmergencyRole, ContractError> {
    let role = identity::emergency_role(context, &caller.id)?;
    let Some(role) = role.filter(|role| role.org == caller.msp && role.holds()) else {
        let reason = "two organisations have to name the practitioner for emergencies";
        return Err(error::EMERGENCY.because(reason));
    };
    if is_reader(context, &caller.id)? {
        return Err(error::EMERGENCY.because("a downtime reader cannot break the glass"));
    }
    if !overdue(context, caller.id.clone())?.is_empty() {
        return Err(error::STATE.because("an earlier emergency was not reviewed in time"));
    }
    // The index is by time: what comes after this moment are the uses of the last 24 hours.
    let since = store::padded(u64::try_from(context.now() - DAY).unwrap_or(0));
    let today = page::index(context, "emuse", &[caller.id.as_str()], &since, PER_DAY_MAX)?;
    if today.items.len() >= PER_DAY_MAX {
        return Err(error::LIMIT.because("the glass was broken three times in 24 hours"));
    }
    Ok(role)
}

/// What an emergency opens of this patient; none if nothing.
fn scope(
    context: &mut Context<'_>,
    patient: &Subject,
    full: bool,
) -> Result<Option<Scope>, ContractError> {
    let EmergencyPreset { mode, summary } = preset(context, &patient.id)?;
    Ok(match mode {
        EmergencyMode::Forbid => None,
        EmergencyMode::Allow if full => Some(Scope::everything()),
        _ if summary.is_empty() => None,
        _ => Some(Scope { tags: summary, ..Scope::everything() }),
    })
}

fn note(
    context: &mut Context<'_>,
    caller: &Subject,
    patient: &Subject,
    new: NewEmergency,
) -> Result<(), ContractError> {
    let at = context.now();
    let emergency = Emergency {
        id: new.id,
        patient: patient.id.clone(),
        home: patient.msp.clone(),
        by: caller.id.clone(),
        org: caller.msp.clone(),
        reason: new.reason,
        full: new.full,
        at,
        review: None,
    };
    context.put_bytes(&keys::emergency_use(&caller.id, at, &emergency.id), store::MARK)?;
    put_for_review(context, &emergency)
}

/// The time for its review begins now.
pub(super) fn put_for_review(
    context: &mut Context<'_>,
    emergency: &Emergency,
) -> Result<(), ContractError> {
    let key = keys::emergency(&emergency.id);
    let now = context.now();
    context.put(&key, emergency)?;
    context.put(&keys::emergency_open(&emergency.by, &emergency.id), &now)?;
    policy::protect(context, &emergency.home, &[key])
}

/// An auditor of the patient's organisation; if that is the practitioner's too, one of the organisation that approved the
/// practitioner's right.
fn may_review(
    context: &mut Context<'_>,
    reviewer: &Subject,
    emergency: &Emergency,
) -> Result<bool, ContractError> {
    if reviewer.role != Role::Auditor {
        return Ok(false);
    }
    if emergency.home != emergency.org {
        return Ok(reviewer.msp == emergency.home);
    }
    let role = identity::emergency_role(context, &emergency.by)?;
    Ok(role.is_some_and(|role| role.approved_by.as_ref() == Some(&reviewer.msp)))
}

fn found(context: &mut Context<'_>, id: &Id) -> Result<Emergency, ContractError> {
    context.get(&keys::emergency(id))?.ok_or_else(none)
}

fn none() -> ContractError {
    error::ABSENT.because("no such emergency, or none that the caller may see")
}
