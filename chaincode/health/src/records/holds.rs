//! Legal holds: an order of a court or an authority that a record be kept, whatever else would let it be erased.
//!
//! | who | what |
//! |---|---|
//! | an administrator of the organisation that wrote the record or where its patient is at home, or a regulator | begins a hold, which lasts [`ALONE_SECONDS`] |
//! | an administrator or a regulator of another organisation, shown the same order | makes it last |
//! | each of the two, or another member in place of one that has left | releases it; it ends when both have |
//!
//! So no organisation keeps a patient from erasing by its own word, nor ends what protects somebody else. Its unconfirmed holds
//! on a record share one period of [`ALONE_SECONDS`] in each [`REPEAT_SECONDS`]. After that period they only wait for confirmation.
//!
//! A hold preserves, and does not freeze: staff still add versions and withdraw records. A records office can open every version
//! of a held record that its hospital wrote, if need be from the emergency shares.

use carecord_chaincode::{Context, ContractError, codes, json_object, serde_json};

use crate::{
    approval::{self, ApprovalKind, ApprovalRequest, Draft, Matter, NO_END, SecondParty},
    audit::{self, Step},
    closure::ClosureProgress,
    common_events::{RECORD_KEPT, RECORD_RELEASED},
    consent::{EmergencyMode, emergency_terms},
    error,
    home::is_at_home,
    ids::{Commitment, Id, MspId},
    keys::office_id,
    model::{Record, Subject, Version},
    office, person, policy,
    records::add::change,
    state_keys::{self, records as keys},
    two_parties,
    vocabulary::Role,
};

/// How long a hold lasts that no second organisation confirmed: 14 days.
pub const ALONE_SECONDS: i64 = 14 * 24 * 3600;
/// How often an organisation's unconfirmed holds on a record get a new period: every 90 days.
const REPEAT_SECONDS: i64 = 90 * 24 * 3600;
/// Most holds that keep one record at a time.
pub const HOLDS_MAX: usize = 16;
/// Most records of one request that a transaction changes.
const RECORDS_AT_ONCE: usize = 50;

json_object! {
    /// An order that a record be kept.
    pub struct LegalHold {
        /// A salted hash of the order, which lies outside the ledger.
        pub order: Commitment,
        /// Who began it, and who confirmed it.
        pub by: Vec<MspId>,
        /// When it began, seconds since 1970. For a repeated hold that is not confirmed, when the first one began.
        pub at: i64,
        /// Which of them released it.
        pub released: Vec<MspId>,
    }
}

// === impl LegalHold ===

impl LegalHold {
    /// Whether it keeps the record at this time.
    pub fn holds(&self, now: i64) -> bool {
        let lasts = self.by.len() > 1 || now < self.at.saturating_add(ALONE_SECONDS);
        lasts && !self.is_released()
    }

    fn is_released(&self) -> bool {
        self.released.len() >= self.by.len()
    }

    fn is_alone_of(&self, org: &MspId) -> bool {
        self.by.as_slice() == std::slice::from_ref(org)
    }
}

/// What a queue does to the records that a request waits for.
#[derive(Clone, Copy)]
pub(crate) enum Change {
    Confirm,
    Release,
    /// Only the request ends. The hold lasts its 14 days, unless it is released.
    CancelHold,
    CancelRelease,
}

/// `Hold(recordId, order)`.
pub(crate) fn hold(
    context: &mut Context<'_>,
    id: Id,
    order: Commitment,
) -> Result<LegalHold, ContractError> {
    let (org, is_regulator) = authority(context)?;
    let record = found(context, &id)?;
    let now = context.now();
    let key = keys::legal_hold(&id, &order);
    let own_request = matter(ApprovalKind::Hold, &record, &order, &org);
    let hold = match context.get::<LegalHold>(&key)?.filter(|it| !it.is_released()) {
        Some(hold) if !hold.by.contains(&org) => confirm(context, &record, hold, org.clone())?,
        Some(mut hold) if hold.released.contains(&org) => {
            hold.released.retain(|it| *it != org);
            let release = matter(ApprovalKind::ReleaseHold, &record, &order, &org);
            release.remove_parts(context, std::slice::from_ref(&id))?;
            hold
        }
        Some(hold)
            if hold.holds(now)
                && (!hold.is_alone_of(&org) || own_request.is_waiting(context)?) =>
        {
            return Err(error::STATE.because("the caller's organisation holds by this order"));
        }
        _ if is_regulator || org == record.home || org == record.org => {
            begin(context, &id, order, org.clone())?
        }
        _ => return Err(absent()),
    };
    if hold.is_alone_of(&org) {
        add_to_request(context, &own_request, (&record, &hold), None)?;
    }
    context.put(&key, &hold)?;
    policy::protect_jointly(context, &[key])?;
    audit::step(context, Step::Hold, &id, &record.owner)?;
    context.event(RECORD_KEPT, &change(&record))?;
    Ok(hold)
}

/// `ReleaseHold(recordId, order)`: by each of those who hold.
pub(crate) fn release(
    context: &mut Context<'_>,
    id: Id,
    order: Commitment,
) -> Result<LegalHold, ContractError> {
    let (org, _) = authority(context)?;
    let record = found(context, &id)?;
    let key = keys::legal_hold(&id, &order);
    let mut hold: LegalHold = context.get(&key)?.ok_or_else(absent)?;
    let request_of = |org: &MspId| matter(ApprovalKind::ReleaseHold, &record, &order, org);
    if let [first] = hold.released.as_slice()
        && !hold.is_released()
        && request_of(first).is_over(context)?
    {
        request_of(first).remove_parts(context, std::slice::from_ref(&id))?;
        hold.released.clear();
    }
    if !hold.by.contains(&org) {
        *departed_holder(context, &mut hold)?.ok_or_else(absent)? = org.clone();
    }
    if hold.released.contains(&org) {
        return Err(error::STATE.because("the caller's organisation released it already"));
    }
    let other = hold.by.iter().find(|holder| **holder != org).cloned();
    let settled = match other {
        None => Some(matter(ApprovalKind::Hold, &record, &order, &org)),
        Some(other) if hold.released.contains(&other) => Some(request_of(&other)),
        other => {
            add_to_request(context, &request_of(&org), (&record, &hold), other).map(|()| None)?
        }
    };
    if let Some(request) = settled {
        request.remove_parts(context, std::slice::from_ref(&id))?;
    }
    hold.released.push(org);
    context.put(&key, &hold)?;
    audit::step(context, Step::ReleaseHold, &id, &record.owner)?;
    context.event(RECORD_RELEASED, &change(&record))?;
    Ok(hold)
}

/// Changes the next records that a request waits for. One that was erased or settled in the meantime is left out.
pub(crate) fn change_waiting(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
    change: Change,
) -> Result<ClosureProgress, ContractError> {
    let matter = Matter::of(request);
    let order = order_of(request)?;
    let proposer = &request.proposer;
    if matches!(change, Change::Confirm | Change::Release) {
        matter.check_second(context, None)?;
    }
    let mut records = matter.parts(context, RECORDS_AT_ONCE + 1)?;
    let is_last = records.len() <= RECORDS_AT_ONCE;
    records.truncate(RECORDS_AT_ONCE);
    for id in &records {
        let key = keys::legal_hold(id, &order);
        let stored = context.get::<LegalHold>(&key)?.filter(|hold| !hold.is_released());
        let Some(mut stored) = stored else { continue };
        if context.bytes(&keys::record(id))?.is_none() {
            continue;
        }
        let is_unconfirmed = stored.is_alone_of(proposer);
        match change {
            Change::Confirm if is_unconfirmed => drop(hold(context, id.clone(), order.clone())?),
            Change::Release if stored.released.contains(proposer) => {
                release(context, id.clone(), order.clone())?;
            }
            Change::CancelRelease => {
                stored.released.retain(|org| org != proposer);
                context.put(&key, &stored)?;
            }
            _ => {}
        }
    }
    matter.remove_parts(context, &records)?;
    Ok(if is_last { ClosureProgress::Done } else { ClosureProgress::Unfinished })
}

/// Moves records that change accounts from the requests about the former account to those about the new one.
///
/// A request must name the patient whose records its signer confirms or releases.
pub(super) fn follow_records(
    context: &mut Context<'_>,
    records: &[Id],
    from: &Id,
    to: &Id,
) -> Result<(), ContractError> {
    for request in approval::stored_about(context, from)? {
        if !matches!(request.kind, ApprovalKind::Hold | ApprovalKind::ReleaseHold) {
            continue;
        }
        let former = Matter::of(&request);
        let mut moving = Vec::new();
        for record in records {
            if former.has_part(context, record)? {
                moving.push(record.clone());
            }
        }
        if moving.is_empty() {
            continue;
        }
        former.remove_parts(context, &moving)?;
        let successor = matter_about(request.kind, to, &order_of(&request)?, &request.proposer);
        if successor.is_waiting(context)? {
            successor.renew(context)?;
        } else {
            successor.open_like(context, request)?;
        }
        for record in &moving {
            successor.add_part(context, record)?;
        }
    }
    Ok(())
}

fn order_of(request: &ApprovalRequest) -> Result<Commitment, ContractError> {
    serde_json::from_str(&request.terms).map_err(|_| absent())
}

/// Refuses a new version of a held record unless a records office will be able to open the present one.
pub(super) fn check_replaceable(
    context: &mut Context<'_>,
    record: &Record,
    writer: &Subject,
) -> Result<(), ContractError> {
    let author = office::current_author(context, record)?;
    let has_emergency_shares = record.keepers.len() > 1
        && emergency_terms::preset(context, &record.owner)?.mode != EmergencyMode::Forbid;
    let is_preserved = match office::custodian(&author) {
        Some(hospital) => has_emergency_shares || is_in_custody(context, record, hospital)?,
        None => false,
    };
    if is_preserved && writer.role != Role::Patient {
        return Ok(());
    }
    Err(error::HELD.because(
        "a legal hold keeps this version, which no records office could open afterwards: add another record",
    ))
}

/// Whether the hospital had a records key when the present version was stored.
fn is_in_custody(
    context: &mut Context<'_>,
    record: &Record,
    hospital: &MspId,
) -> Result<bool, ContractError> {
    let first_key = state_keys::identity::encryption_key(&office_id(hospital), 1);
    let first_key: Option<crate::keys::EncryptionKey> = context.get(&first_key)?;
    let version: Option<Version> = context.get(&keys::version(&record.id, record.version))?;
    Ok(first_key.zip(version).is_some_and(|(key, version)| key.registered <= version.at))
}

/// One request stands for all of a patient's records that an organisation holds or releases under one order.
fn matter(kind: ApprovalKind, record: &Record, order: &Commitment, proposer: &MspId) -> Matter {
    matter_about(kind, &record.owner, order, proposer)
}

fn matter_about(kind: ApprovalKind, patient: &Id, order: &Commitment, proposer: &MspId) -> Matter {
    Matter::new(kind, Some(patient), &format!("{proposer}/{order}"))
}

fn add_to_request(
    context: &mut Context<'_>,
    request: &Matter,
    (record, hold): (&Record, &LegalHold),
    approver: Option<MspId>,
) -> Result<(), ContractError> {
    if request.is_waiting(context)? {
        request.renew(context)?;
    } else {
        let offices = hold.by.iter().chain([&record.home]).map(office_id);
        let draft = Draft::new(&hold.order, SecondParty::OtherOrganisation, NO_END);
        request.open(context, Draft { approver, ..draft.shown_to(offices) })?;
    }
    request.add_part(context, &record.id)
}

/// The place of a holder that has left the consortium without releasing its part.
fn departed_holder<'a>(
    context: &mut Context<'_>,
    hold: &'a mut LegalHold,
) -> Result<Option<&'a mut MspId>, ContractError> {
    for holder in &mut hold.by {
        if !hold.released.contains(holder) && !two_parties::is_member(context, holder)? {
            return Ok(Some(holder));
        }
    }
    Ok(None)
}

/// All orders about a record, ended ones included.
pub(super) fn of(context: &mut Context<'_>, record: &Id) -> Result<Vec<LegalHold>, ContractError> {
    let entries = context.composite_range("legalhold", &[record.as_str()], HOLDS_MAX)?;
    let read = |entry: &carecord_chaincode::KeyValue| serde_json::from_slice(&entry.value);
    let holds: Result<Vec<_>, _> = entries.iter().map(read).collect();
    holds.map_err(|e| codes::FAILED.because(e.to_string()))
}

fn begin(
    context: &mut Context<'_>,
    id: &Id,
    order: Commitment,
    org: MspId,
) -> Result<LegalHold, ContractError> {
    let (holds, now) = (of(context, id)?, context.now());
    let unconfirmed = holds.iter().filter(|it| it.is_alone_of(&org)).map(|it| it.at);
    let at = unconfirmed.filter(|at| now.saturating_sub(*at) < REPEAT_SECONDS).min().unwrap_or(now);
    if holds.len() >= HOLDS_MAX && holds.iter().all(|it| it.order != order) {
        let ended =
            holds.iter().filter(|it| !it.holds(now)).min_by_key(|it| (!it.is_released(), it.at));
        let full = || error::LIMIT.because(format!("{HOLDS_MAX} holds keep the record already"));
        context.delete(&keys::legal_hold(id, &ended.ok_or_else(full)?.order))?;
    }
    Ok(LegalHold { order, by: vec![org], at, released: vec![] })
}

fn confirm(
    context: &mut Context<'_>,
    record: &Record,
    mut hold: LegalHold,
    org: MspId,
) -> Result<LegalHold, ContractError> {
    let [proposer] = hold.by.as_slice() else {
        return Err(error::STATE.because("the hold is confirmed already"));
    };
    let hospital = is_at_home(context).then_some(&record.home);
    two_parties::check(context, [proposer, &org], hospital)?;
    let request = matter(ApprovalKind::Hold, record, &hold.order, proposer);
    request.check_second(context, Some(proposer))?;
    request.remove_parts(context, std::slice::from_ref(&record.id))?;
    if !hold.holds(context.now()) {
        hold.at = context.now();
    }
    hold.by.push(org);
    Ok(hold)
}

/// The organisation for which a regulator, a registrar or a records officer speaks, and whether it is a regulator.
pub(super) fn authority(context: &mut Context<'_>) -> Result<(MspId, bool), ContractError> {
    if context.caller()?.role() == Some(Role::Regulator.as_str()) {
        return Ok((person::caller(context)?.msp, true));
    }
    Ok((office::acting_org(context)?, false))
}

fn found(context: &mut Context<'_>, id: &Id) -> Result<Record, ContractError> {
    context.get(&keys::record(id))?.ok_or_else(absent)
}

fn absent() -> ContractError {
    error::ABSENT.because("no such record or order, or none that the caller has to do with")
}
