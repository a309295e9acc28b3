//! The functions with which a patient screens new records. [`crate::consent::screening`] has the rule.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use super::list::{self, Sight, View, Visited};
use crate::{
    audit::{self, Step},
    consent::{lookup, screening},
    error,
    identity::guardian::limits,
    ids::Id,
    model::{Record, RecordStatus},
    page::{self, Page},
    person, policy,
    record_limits::OPENED_MAX,
    state_keys::records as keys,
    vocabulary::Purpose,
};

json_object! {
    /// A version that the patient has checked.
    pub struct ScreenedVersion {
        /// The record.
        pub id: Id,
        /// The version's number.
        pub version: u64,
    }
}

json_object! {
    /// What a patient's screening means for the caller. Both are false for a caller who wrote no record, and whose grants cover none.
    pub struct Screening {
        /// Whether new records wait for the patient.
        pub enabled: bool,
        /// Whether a record waits that the caller could otherwise open.
        pub withheld: bool,
    }
}

/// `StartScreening()`. Idempotent. It applies to existing records too, so a client releases those first.
pub(crate) fn start(context: &mut Context<'_>) -> Result<(), ContractError> {
    set(context, true)
}

/// `StopScreening()`. Idempotent.
pub(crate) fn stop(context: &mut Context<'_>) -> Result<(), ContractError> {
    set(context, false)
}

fn set(context: &mut Context<'_>, enabled: bool) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    let key = keys::screening(&patient.id);
    if context.bytes(&key)?.is_some() == enabled {
        return Ok(());
    }
    if enabled {
        screening::enable(context, &patient)?;
        lookup::bump_epoch(context, &patient.id)?;
    } else {
        context.delete(&key)?;
    }
    let step = if enabled { Step::StartScreening } else { Step::StopScreening };
    audit::step(context, step, &patient.id, &patient.id)
}

/// `ReleaseScreened(versions)`. A version that was replaced in the meantime releases nothing.
pub(crate) fn release(
    context: &mut Context<'_>,
    versions: Vec<ScreenedVersion>,
) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    if !(1..=OPENED_MAX).contains(&versions.len()) {
        let reason = format!("name 1 to {OPENED_MAX} versions");
        return Err(codes::VALUE.because(reason).at("/versions"));
    }
    let guardian = limits::acting(context)?;
    for ScreenedVersion { id, version } in versions {
        let record = context.get::<Record>(&keys::record(&id))?.filter(|it| it.owner == patient.id);
        let record = record.filter(|record| guardian.as_ref().is_none_or(|it| it.may_see(record)));
        let record = record.ok_or_else(|| error::ABSENT.because("no such record of the caller"))?;
        if record.version == version {
            context.put(&keys::screened(&id), &version)?;
            policy::protect(context, &patient.msp, &[keys::screened(&id)])?;
        }
    }
    audit::step(context, Step::ReleaseScreened, &patient.id, &patient.id)
}

/// `ListUnscreened(after, limit)`: a page of `ListMine` with only the records that wait, or would wait.
pub(crate) fn unscreened(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Record>, ContractError> {
    let mut page = list::mine(context, after, limit)?;
    let guardian = limits::acting(context)?;
    for record in std::mem::take(&mut page.items) {
        if guardian.as_ref().is_some_and(|guardian| !guardian.may_see(&record)) {
            continue;
        }
        let read = &mut |key: &str| screening::peek(context, key);
        if record.status == RecordStatus::Active
            && screening::is_unscreened(&record, &record.owner, read)?
        {
            page.items.push(record);
        }
    }
    Ok(page)
}

/// `ListWithholding(purpose, after, limit)`: the patients for whom `GetScreening` says `withheld`.
pub(crate) fn withholding(
    context: &mut Context<'_>,
    purpose: Purpose,
    after: String,
    limit: u32,
) -> Result<Page<Id>, ContractError> {
    /// Most charts that one call reads.
    const CHARTS_MAX: usize = 10;
    let (reader, mut charts) = (person::caller(context)?, 0);
    list::by_patient(context, &reader, after, limit, |context, patient| {
        let Screening { enabled, withheld } = get(context, patient.clone(), purpose)?;
        charts += usize::from(enabled);
        Ok(Visited { item: withheld.then_some(patient), ends_page: charts == CHARTS_MAX })
    })
}

/// `GetScreening(patientId, purpose)`. It gives no count, from which a reader could tell that a record was hidden afterwards.
pub(crate) fn get(
    context: &mut Context<'_>,
    patient: Id,
    purpose: Purpose,
) -> Result<Screening, ContractError> {
    let caller = person::caller(context)?;
    let enabled = screening::is_enabled(context, &patient)?;
    if !enabled || caller.id == patient {
        return Ok(Screening { enabled, withheld: false });
    }
    let (view, mut is_reader) = (View::of(context, &caller, &patient, purpose)?, false);
    for id in page::whole(context, "owned", &[patient.as_str()])?
        .into_iter()
        .flatten()
        .filter_map(Id::new)
    {
        let Some(record) = context.get(&keys::record(&id))? else { continue };
        match view.sight(context, &record)? {
            Sight::Waiting => return Ok(Screening { enabled, withheld: true }),
            Sight::Open => is_reader = true,
            // A synchronisation must not move entries to new records, which would then wait.
            Sight::Closed => is_reader |= record.author == caller.id,
        }
    }
    Ok(Screening { enabled: is_reader, withheld: false })
}
