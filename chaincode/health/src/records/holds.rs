//! Legal holds: an order of a court or an authority that a record be kept, whatever else would let it be erased.
//!
//! | who | what |
//! |---|---|
//! | an administrator of the organisation that wrote the record or where its patient is at home, or a regulator | begins a hold, which lasts [`ALONE_SECONDS`] |
//! | an administrator or a regulator of another organisation, shown the same order | makes it last |
//! | each of the two | releases it; it ends when both have |
//!
//! So no organisation keeps a patient from erasing by its own word, nor ends what protects somebody else. Its unconfirmed holds
//! on a record share one period of [`ALONE_SECONDS`] in each [`REPEAT_SECONDS`]. After that period they only wait for confirmation.

use carecord_chaincode::{Context, ContractError, codes, json_object, serde_json};

use crate::{
    audit::{self, Step},
    common_events::{RECORD_KEPT, RECORD_RELEASED},
    error,
    home::is_at_home,
    ids::{Commitment, Id, MspId},
    model::Record,
    office, person, policy,
    records::add::change,
    state_keys::records as keys,
    two_parties,
    vocabulary::Role,
};

/// How long a hold lasts that no second organisation confirmed: 14 days.
pub const ALONE_SECONDS: i64 = 14 * 24 * 3600;
/// How often an organisation's unconfirmed holds on a record get a new period: every 90 days.
const REPEAT_SECONDS: i64 = 90 * 24 * 3600;
/// Most holds that keep one record at a time.
pub const HOLDS_MAX: usize = 16;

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
    let hold = match context.get::<LegalHold>(&key)?.filter(|it| !it.is_released()) {
        Some(hold) if !hold.by.contains(&org) => confirm(context, &record, hold, org)?,
        Some(mut hold) if hold.released.contains(&org) => {
            hold.released.retain(|it| *it != org);
            hold
        }
        Some(hold) if hold.holds(now) => {
            return Err(error::STATE.because("the caller's organisation holds by this order"));
        }
        _ if is_regulator || org == record.home || org == record.org => {
            begin(context, &id, order, org)?
        }
        _ => return Err(absent()),
    };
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
    let hold: Option<LegalHold> = context.get(&key)?;
    let mut hold = hold.filter(|hold| hold.by.contains(&org)).ok_or_else(absent)?;
    if hold.released.contains(&org) {
        return Err(error::STATE.because("the caller's organisation released it already"));
    }
    hold.released.push(org);
    context.put(&key, &hold)?;
    audit::step(context, Step::ReleaseHold, &id, &record.owner)?;
    context.event(RECORD_RELEASED, &change(&record))?;
    Ok(hold)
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
