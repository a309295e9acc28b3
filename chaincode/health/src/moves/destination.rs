//! The channel that a patient moves to. Imported rows stay hidden until `Finish` has compared them with the source.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use carecord_chaincode::{Context, ContractError, KeyValue, codes, key::split};

use super::{
    guard, leftovers,
    model::{Mark, PatientMove, PatientState, Stage, StateRow},
    registry, source, tables, walk,
};
use crate::{
    audit, error,
    home::on_main,
    homes::{model::hashes_key, unconfirmed},
    ids::{Commitment, Id},
    policy,
    state_keys::imported_key,
    store::MARK,
};

/// How many rows of an earlier stay one transaction deletes.
const CLEARED_AT_ONCE: usize = 5_000;

/// `Prepare(patientId)`: idempotent.
pub(crate) fn prepare(context: &mut Context<'_>, id: Id) -> Result<bool, ContractError> {
    let (PatientMove { destination: channel, round, .. }, mark) = arriving(context, &id)?;
    let entry = match mark {
        Some(mark) if mark.round >= round => return Ok(true),
        Some(mark) if mark.stage != Stage::Frozen => mark.entry,
        _ if !clear(context, &id)? => return Ok(false),
        _ => Vec::new(),
    };
    Mark { channel, stage: Stage::Importing, round, at: context.now(), entry }
        .save(context, &id)
        .map(|()| true)
}

/// Deletes rows of an earlier stay, last first so that the rest can still be found. Returns whether all are gone.
fn clear(context: &mut Context<'_>, patient: &Id) -> Result<bool, ContractError> {
    let studies = on_main(context, |main| source::studies(main, patient))?;
    let mut rows = walk::rows(context.stub(), patient, &studies)?;
    rows.extend(walk::scan(context.stub(), &imported_key(patient, ""))?);
    rows.iter().rev().take(CLEARED_AT_ONCE).try_for_each(|row| context.delete(&row.key))?;
    Ok(rows.len() <= CLEARED_AT_ONCE)
}

/// `Imported(patientId)`.
pub(crate) fn imported(context: &mut Context<'_>, id: Id) -> Result<PatientState, ContractError> {
    arriving(context, &id)?;
    walk::state(&rows(context, &id)?)
}

/// `Import(patientId, rows)`.
pub(crate) fn import(
    context: &mut Context<'_>,
    id: Id,
    rows: Vec<StateRow>,
) -> Result<(), ContractError> {
    let (moving, mark) = arriving(context, &id)?;
    if mark.is_none_or(|it| it.stage != Stage::Importing) {
        return Err(not_open());
    }
    let rows = BTreeMap::from_iter(rows.into_iter().map(|it| (it.key, Bytes::from(it.value))));
    let freed = leftovers::remove(context, &id, &rows)?;
    for (key, value) in &rows {
        let index = imported_key(&id, key);
        if value.is_empty() && context.bytes(&index)?.is_some() {
            // Since an abandoned move imported the row, it may have become another patient's.
            if stored_owner(context, key, &rows)?.is_none_or(|it| it == id) {
                context.delete(key)?;
            }
            context.delete(&index)?;
        } else if !value.is_empty() {
            check_row(context, &id, (key, value), &rows, &freed)?;
            context.put_bytes(key, value.clone())?;
            context.put_bytes(&index, MARK)?;
            if tables::needs_hospital(key) {
                context.protect(key, policy::only(&moving.to))?;
            }
        }
    }
    Ok(())
}

fn stored_owner(
    context: &mut Context<'_>,
    key: &str,
    batch: &BTreeMap<String, Bytes>,
) -> Result<Option<Id>, ContractError> {
    let Some(stored) = context.bytes(key)? else { return Ok(None) };
    Ok(guard::owner(context.stub(), key, &stored, batch)?)
}

/// A row must be the patient's, and must not replace anybody else's. This transaction has deleted the rows in `freed`.
fn check_row(
    context: &mut Context<'_>,
    patient: &Id,
    (key, value): (&str, &Bytes),
    batch: &BTreeMap<String, Bytes>,
    freed: &BTreeSet<String>,
) -> Result<(), ContractError> {
    let owner = tables::owner(key, value, &mut |parent| match batch.get(parent) {
        Some(imported) if !imported.is_empty() => Ok(Some(imported.clone())),
        _ if freed.contains(parent) => Ok(None),
        _ => context.stub().peek_state(parent),
    })?;
    if split(key).is_err() || key.contains(char::MAX) || owner.as_ref() != Some(patient) {
        return Err(codes::VALUE.because("a row does not belong to the patient").at("/rows"));
    }
    if context.bytes(key)?.is_none() || freed.contains(key) {
        return Ok(());
    }
    match stored_owner(context, key, batch)? {
        Some(owner) if owner == *patient => Ok(()),
        Some(other) if tables::is_reusable(key) && guard::is_away(context.stub(), &other)? => {
            Ok(())
        }
        _ => Err(error::TAKEN
            .because(format!("an id of table {} is in use on this channel", tables::table(key)))),
    }
}

/// `Accept(patientId, round, digest)`: idempotent.
pub(crate) fn accept(
    context: &mut Context<'_>,
    id: Id,
    round: u64,
    digest: Commitment,
) -> Result<(), ContractError> {
    let (moving, mark) = arriving(context, &id)?;
    let mark = mark.ok_or_else(not_open)?;
    if mark.is(Stage::Accepted, round) {
        return Ok(());
    }
    if mark.stage != Stage::Importing || round != moving.round || round < mark.round {
        return Err(not_open());
    }
    let rows = rows(context, &id)?;
    if walk::state(&rows)?.digest != digest {
        return Err(error::STATE.because("the imported state has another digest").at("/digest"));
    }
    let hashes = unconfirmed::hashes_of(context.stub(), &rows)?;
    context.put(&hashes_key(&id), &hashes)?;
    context.protect(&hashes_key(&id), policy::only(&moving.to))?;
    mark.entry.iter().try_for_each(|key| context.delete(key))?;
    let entry = audit::record_move(context, &id, &moving.to)?;
    Mark { stage: Stage::Accepted, round, at: context.now(), entry, ..mark }.save(context, &id)
}

/// Whether this channel has closed the import with this digest. Two witnesses could have endorsed it, so all of it is checked again.
pub(super) fn is_complete(
    context: &mut Context<'_>,
    moving: &PatientMove,
    digest: &Commitment,
) -> Result<bool, ContractError> {
    let (id, policy) = (&moving.patient, Some(policy::only(&moving.to)));
    let (rows, list) = (rows(context, id)?, hashes_key(id));
    for key in rows.iter().map(|it| &it.key).filter(|it| tables::needs_hospital(it)).chain([&list])
    {
        if context.stub().get_state_validation_parameter(key)? != policy {
            return Ok(false);
        }
    }
    let mark: Option<Mark> = context.get(&Mark::key(id))?;
    Ok(mark.is_some_and(|it| it.is(Stage::Accepted, moving.round))
        && Some(unconfirmed::hashes_of(context.stub(), &rows)?) == context.get(&list)?
        && walk::state(&rows)?.digest == *digest)
}

/// Everything that was imported for a patient.
fn rows(context: &mut Context<'_>, patient: &Id) -> Result<Vec<KeyValue>, ContractError> {
    let (prefix, mut rows) = (imported_key(patient, ""), Vec::new());
    for mut index in walk::scan(context.stub(), &prefix)? {
        let key = index.key.split_off(prefix.len());
        rows.extend(context.stub().peek_state(&key)?.map(|value| KeyValue { key, value }));
    }
    Ok(rows)
}

fn arriving(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<(PatientMove, Option<Mark>), ContractError> {
    let moving = registry::running(context, id)?;
    if moving.destination != context.channel_id() {
        return Err(error::STATE.because("this is not the move's destination"));
    }
    Ok((moving, context.get(&Mark::key(id))?))
}

fn not_open() -> ContractError {
    error::STATE.because("no import is open in this round of the move")
}
