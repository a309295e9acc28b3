//! A patient moves: another hospital becomes their home.
//!
//! | step | who | what |
//! |---|---|---|
//! | `Transfer` | the patient | says where to; the home they have takes the wish back |
//! | `AcceptTransfer` | an administrator of the new home | takes over the patient, who signs with a certificate of the new home for the same key from then on |
//! | `MoveOn` | an administrator of the new home, until nothing is left | takes over a page of records, grants and other rows |
//!
//! What a patient owns is under a key-level policy of their home and one other ([`crate::policy`]), so the old home has to endorse
//! each step: its peers do, since the contract says so. What was not moved yet works as before. Who wrote a record, and whose
//! law keeps it, does not change.

mod rows;

use carecord_chaincode::{Context, ContractError, json_object};

use self::rows::{FIRST_STAYING, LOG, MOVED};
use crate::{
    audit::{self, Act, Step},
    common_events::{PATIENT_MOVED, SubjectChange},
    consent::{self, lookup},
    error,
    homes::placement,
    ids::{Id, MspId},
    model::{Org, Subject},
    moves::PatientMove,
    page, person, policy,
    state_keys::{self, records as keys},
    vocabulary::{OrgKind, Role},
};

json_object! {
    /// A patient's way to another home.
    pub struct Move {
        /// The new home.
        pub to: MspId,
        /// When the new home accepted, seconds since 1970; absent before.
        pub accepted: Option<i64>,
        /// Which kind of thing is being moved, from 0; 3 when all is done.
        pub stage: u32,
        /// The last thing of that kind that was moved.
        pub after: String,
    }
}

// === impl Move ===

impl Move {
    /// Whether the patient has moved with all that is theirs.
    pub fn is_done(&self) -> bool {
        self.stage >= stages()
    }

    fn is_under_way(&self) -> bool {
        self.accepted.is_some() && !self.is_done()
    }
}

/// `Transfer(org)`.
pub(crate) fn wish(context: &mut Context<'_>, to: MspId) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    refuse_home_patient(context, &patient.id)?;
    let key = keys::moving(&patient.id);
    let current: Option<Move> = context.get(&key)?;
    audit::step(
        context,
        if to == patient.msp { Step::CancelMove } else { Step::ApproveMove },
        &patient.id,
        &patient.id,
    )?;
    if to == patient.msp {
        return match current.filter(|way| way.accepted.is_none()) {
            Some(_) => match take_suspended(context, &patient.id)? {
                Some(earlier) => context.put(&key, &earlier),
                None => context.delete(&key),
            },
            None => Err(error::STATE.because("the patient is at home there")),
        };
    }
    let org: Option<Org> = context.get(&state_keys::identity::org(&to))?;
    if org.is_none_or(|org| org.kind != OrgKind::Hospital) {
        return Err(error::ABSENT.because("no such hospital").at("/org"));
    }
    // The next hospital takes over everything, including what the last one left behind.
    if let Some(unfinished) = current.filter(Move::is_under_way) {
        let suspended = keys::suspended_move(&patient.id);
        context.put(&suspended, &unfinished)?;
        policy::protect(context, &patient.msp, &[suspended])?;
    }
    context.put(&key, &Move { to, accepted: None, stage: 0, after: String::new() })?;
    policy::protect(context, &patient.msp, &[key])
}

/// Removes and returns the suspended move. It changes only together with the current move, so it need not be in the read set.
fn take_suspended(context: &mut Context<'_>, patient: &Id) -> Result<Option<Move>, ContractError> {
    let key = keys::suspended_move(patient);
    let Some(suspended) = context.peek(&key)? else { return Ok(None) };
    context.delete(&key).map(|()| Some(suspended))
}

/// `AcceptTransfer(patientId)`. After a finished move it only restarts `MoveOn`, for rows that an earlier release left behind.
///
/// For a patient who came to the caller's home channel from another hospital, `MoveOn` takes what stays on the main channel.
pub(crate) fn accept(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let org = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    let key = keys::moving(&id);
    let to_home: Option<PatientMove> = context.peek(&state_keys::moved_key(&id))?;
    if to_home.is_some_and(|it| it.to == org && it.from != org) {
        let (accepted, after) = (Some(context.now()), format!("{FIRST_STAYING}/"));
        return context.put(&key, &Move { to: org, accepted, stage: stages() - 1, after });
    }
    let way: Option<Move> = context.get(&key)?;
    let way = way.filter(|way| way.to == org && !way.is_under_way());
    let patient = person::patient(context, &id)?;
    let (Some(mut way), Some(mut patient)) = (way, patient) else {
        return Err(error::ABSENT.because("no such patient, or none who wants to come"));
    };
    refuse_home_patient(context, &id)?;
    if way.is_done() {
        return context.put(&key, &Move { stage: 0, ..way });
    }
    take_suspended(context, &id)?;
    context.delete(&state_keys::identity::member(&patient.msp, &id))?;
    context.put(&state_keys::identity::member(&org, &id), &Role::Patient)?;
    patient.msp = org.clone();
    way.accepted = Some(context.now());
    context.put(&state_keys::identity::subject(&id), &patient)?;
    context.put(&key, &way)?;
    // Counts as a withdrawal: whom the old home's people could write for, they cannot any more.
    lookup::bump_epoch(context, &id)?;
    let mut keys = vec![key, state_keys::identity::subject(&id), consent::keys::epoch(&id)];
    keys.extend(
        (0..lookup::extra_epochs(context, &id)?).map(|it| consent::keys::extra_epoch(&id, it)),
    );
    let preset = consent::keys::emergency_preset(&id);
    if context.bytes(&preset)?.is_some() {
        keys.push(preset);
    }
    policy::protect(context, &org, &keys)?;
    audit::record(context, &patient, Act::Transfer, &id, Some(&patient))?;
    context.event(PATIENT_MOVED, &SubjectChange { subject: id, active: true })
}

/// `MoveOn(patientId, limit)`: the next things of a patient who came; again until the stage is 3.
pub(crate) fn next(context: &mut Context<'_>, id: Id, limit: u32) -> Result<Move, ContractError> {
    let org = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    let limit = page::limit(limit)?;
    let key = keys::moving(&id);
    let way: Option<Move> = context.get(&key)?.filter(|way: &Move| way.to == org);
    let patient = person::find(context, &id)?.filter(|patient| way.is_some() && patient.msp == org);
    let absent = || error::ABSENT.because("no such patient, or none who came");
    let patient = patient.ok_or_else(absent)?;
    let way = way.filter(Move::is_under_way);
    let mut way = way.ok_or_else(|| error::STATE.because("nothing is left to be moved"))?;
    way.after = take_page(context, &patient, &way, limit)?;
    if way.after.is_empty() {
        way.stage += 1;
    }
    context.put(&key, &way)?;
    Ok(way)
}

/// Takes up to `limit` rows of a stage. Returns the next bookmark, which is empty at the stage's end.
///
/// Beyond the stage's first table, a bookmark begins with its table and a slash.
fn take_page(
    context: &mut Context<'_>,
    patient: &Subject,
    way: &Move,
    mut limit: usize,
) -> Result<String, ContractError> {
    let tables = MOVED[way.stage as usize];
    let (current, mut after) =
        way.after.split_once('/').unwrap_or_else(|| (tables[0], way.after.as_str()));
    for table in tables.iter().copied().skip_while(|it| *it != current) {
        if table == LOG && placement::home_of(context, &patient.id)?.is_some() {
            continue;
        }
        if limit == 0 {
            return Ok(format!("{table}/"));
        }
        let prefix = rows::prefix(table, &patient.id);
        let prefix = Vec::from_iter(prefix.iter().map(String::as_str));
        let listed = page::index(context, table, &prefix, after, limit)?;
        for attributes in &listed.items {
            rows::take(context, patient, table, attributes)?;
        }
        if !listed.next.is_empty() {
            return Ok(if table == tables[0] {
                listed.next
            } else {
                format!("{table}/{}", listed.next)
            });
        }
        (limit, after) = (limit.saturating_sub(listed.items.len()), "");
    }
    Ok(String::new())
}

fn refuse_home_patient(context: &mut Context<'_>, patient: &Id) -> Result<(), ContractError> {
    let reason = "a patient of a home channel changes hospital with `carecord home move`";
    placement::home_of(context, patient)?.map_or(Ok(()), |_| Err(error::STATE.because(reason)))
}

fn stages() -> u32 {
    u32::try_from(MOVED.len()).expect("three kinds")
}
