//! A record that was derived from another one, such as a passport, is hidden, retracted, withdrawn and erased with it (decision 45).
//!
//! Two steps follow: a visit's entry, and the passport that was made of that entry.
//! Showing the source again leaves them hidden: the patient may have hidden them on their own account.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    audit::{self, Act},
    consent::lookup,
    error,
    ids::Id,
    model::{Record, RecordStatus, Subject},
    person, policy,
    record_limits::TAGS_MAX,
    state_keys::records as keys,
};

/// Most records that are derived from one record.
pub const DERIVED_MAX: usize = 50;
/// The tag of a record from which others are derived. Only for such a record is their list read, so that calls on any other
/// record touch the same keys as on a peer of the previous release.
const SOURCE_TAG: &str = "64657269766564000000000000000001";

/// `Derive(recordId, sourceId)`: by the record's author. Repeating it changes nothing.
pub(crate) fn derive(context: &mut Context<'_>, id: Id, source: Id) -> Result<(), ContractError> {
    let author = person::caller(context)?;
    let absent =
        || error::ABSENT.because("no such record by the caller, or no such source of its patient");
    let record: Option<Record> = context.get(&keys::record(&id))?;
    let record = record.filter(|it| it.author == author.id).ok_or_else(absent)?;
    let source: Option<Record> = context.get(&keys::record(&source))?;
    let mut source = source.filter(|it| it.owner == record.owner).ok_or_else(absent)?;
    if source.id == id {
        return Err(codes::VALUE.because("a record is not derived from itself").at("/sourceId"));
    }
    let mut ids = Vec::from_iter(direct(context, &source)?.into_iter().map(|it| it.id));
    if ids.contains(&id) {
        return Ok(());
    }
    if ids.len() >= DERIVED_MAX {
        return Err(
            error::LIMIT.because(format!("{DERIVED_MAX} records are derived from the source"))
        );
    }
    ids.push(id);
    mark_as_source(context, &mut source)?;
    let key = keys::derived(&source.id);
    context.put(&key, &ids)?;
    policy::protect(context, &source.home, &[key])?;
    // The source may have been closed while the record was being stored.
    if restrict(context, &author, record, source.hidden, source.status != RecordStatus::Active)? {
        lookup::bump_epoch(context, &source.owner)?;
    }
    Ok(())
}

fn mark_as_source(context: &mut Context<'_>, record: &mut Record) -> Result<(), ContractError> {
    if is_source(record) {
        return Ok(());
    }
    if record.tags.len() >= TAGS_MAX {
        return Err(
            error::LIMIT.because(format!("the source has {TAGS_MAX} tags, and needs one more"))
        );
    }
    record.tags.extend(Id::new(SOURCE_TAG));
    context.put(&keys::record(&record.id), record)
}

pub(super) fn is_source(record: &Record) -> bool {
    record.tags.iter().any(|tag| tag.as_str() == SOURCE_TAG)
}

/// The records that follow `source` and are not erased, each once.
pub(super) fn of(context: &mut Context<'_>, source: &Record) -> Result<Vec<Record>, ContractError> {
    let mut records = direct(context, source)?;
    for first in records.clone() {
        for second in direct(context, &first)? {
            if second.id != source.id && records.iter().all(|known| known.id != second.id) {
                records.push(second);
            }
        }
    }
    Ok(records)
}

/// The records that are derived from `source` itself and not erased.
fn direct(context: &mut Context<'_>, source: &Record) -> Result<Vec<Record>, ContractError> {
    if !is_source(source) {
        return Ok(Vec::new());
    }
    let (ids, mut records) = (context.get::<Vec<Id>>(&keys::derived(&source.id))?, Vec::new());
    for id in ids.unwrap_or_default() {
        // After an undone link, a copy can be another patient's.
        records.extend(
            context.get::<Record>(&keys::record(&id))?.filter(|it| it.owner == source.owner),
        );
    }
    Ok(records)
}

/// Hides and retracts the derived records as far as `source` is. The caller raises the patient's consent epoch.
pub(super) fn follow(
    context: &mut Context<'_>,
    actor: &Subject,
    source: &Record,
) -> Result<(), ContractError> {
    for record in of(context, source)? {
        restrict(context, actor, record, source.hidden, source.status != RecordStatus::Active)?;
    }
    Ok(())
}

/// Hides or retracts a record, with an entry in the audit log. Returns whether that changed it.
pub(super) fn restrict(
    context: &mut Context<'_>,
    actor: &Subject,
    mut record: Record,
    hide: bool,
    retract: bool,
) -> Result<bool, ContractError> {
    let act = if retract && record.status == RecordStatus::Active {
        record.status = RecordStatus::Retracted;
        Act::Retract
    } else if hide && !record.hidden {
        Act::Hide
    } else {
        return Ok(false);
    };
    record.hidden |= hide;
    context.put(&keys::record(&record.id), &record)?;
    let patient = person::find(context, &record.owner)?;
    audit::record(context, actor, act, &record.id, patient.as_ref())?;
    Ok(true)
}
