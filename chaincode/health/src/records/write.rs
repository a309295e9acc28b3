//! A patient lets the practitioners of an organisation write records for them, and takes it back.
//!
//! Both are plain grants of the verb `submit`, which [`super::may_write`] asks like any other: there is no second list of
//! who may write.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    consent::{
        self, Grant, Grantee, NewGrant,
        decision::Facts,
        grant::PERIOD_SECONDS_MAX,
        lookup,
        writing::{may_add, may_write, permitting},
    },
    error,
    ids::{Id, MspId},
    model::{Record, Version},
    page::{self, PAGE_MAX, Page},
    person,
    records::list::{SCAN_MAX, Visited, by_patient},
    state_keys::records as keys,
    vocabulary::{Effect, Purpose, Role, Verb},
};

/// `GrantWrite(grantId, org)`: for ten years, the longest a grant lasts.
pub(crate) fn grant(context: &mut Context<'_>, id: Id, org: MspId) -> Result<Grant, ContractError> {
    let patient = person::caller(context)?;
    let new = NewGrant {
        id,
        effect: None,
        grantee: practitioners(org),
        verbs: vec![Verb::Submit],
        purposes: vec![Purpose::Treatment],
        scope: None,
        from: None,
        until: context.now().saturating_add(PERIOD_SECONDS_MAX),
        delegate: None,
    };
    consent::give(context, &patient, new)
}

/// `RevokeWrite(org)`: ends every grant to the organisation's practitioners that lets them write and nothing else.
pub(crate) fn revoke(context: &mut Context<'_>, org: MspId) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    let now = context.now();
    let grants = lookup::grants_to(context, &patient.id, &practitioners(org).tag())?;
    let writing = grants.into_iter().filter(|grant| is_for_writing(grant, now));
    let ids: Vec<Id> = writing.map(|grant| grant.id).collect();
    if ids.is_empty() {
        return Err(error::ABSENT.because("the organisation has no such grant of the caller"));
    }
    ids.iter().try_for_each(|id| consent::end(context, &patient, id))
}

/// `ListWritable(after, limit)`: the patients who have said that the caller may write; to be at home there is not enough.
pub(crate) fn writable(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Id>, ContractError> {
    let author = person::caller(context)?;
    by_patient(context, &author, after, limit, |context, patient| {
        let item = permitting(context, &author, &patient)?.map(|_| patient);
        Ok(Visited { item, ends_page: false })
    })
}

/// `Written(patientId, recordIds)`: what the caller wrote for such a patient and may write again, without the right to read it.
pub(crate) fn written(
    context: &mut Context<'_>,
    patient: Id,
    ids: Vec<Id>,
) -> Result<Vec<Record>, ContractError> {
    let author = person::caller(context)?;
    check_count(&ids)?;
    let absent = || {
        error::ABSENT.because("no such patient, or they have not said that the caller may write")
    };
    let patient = permitting(context, &author, &patient)?.ok_or_else(absent)?;
    let mut written = Vec::new();
    for id in &ids {
        let record = context.get::<Record>(&keys::record(id))?;
        let Some(record) = record.filter(|it| it.owner == patient.id && it.author == author.id)
        else {
            continue;
        };
        written
            .extend(may_write(context, &author, &patient, &Facts::from(&record))?.map(|_| record));
    }
    Ok(written)
}

/// `Unwritable(patientId, recordIds)`: the ids of erased records, and of the caller's own that are closed to them.
///
/// A writer could learn the same by trying to write. A caller who may not write for the patient gets all ids back.
pub(crate) fn unwritable(
    context: &mut Context<'_>,
    patient: Id,
    ids: Vec<Id>,
) -> Result<Vec<Id>, ContractError> {
    let author = person::caller(context)?;
    check_count(&ids)?;
    let patient = person::find(context, &patient)?.filter(|it| it.role == Role::Patient);
    let Some(patient) = patient else { return Ok(ids) };
    if may_add(context, &author, &patient)?.is_none() {
        return Ok(ids);
    }
    let mut closed = Vec::new();
    for id in ids {
        let is_closed = match context.get::<Record>(&keys::record(&id))? {
            Some(it) if it.owner == patient.id && it.author == author.id => {
                may_write(context, &author, &patient, &Facts::from(&it))?.is_none()
            }
            Some(_) => false,
            None => context.bytes(&keys::erased(&id))?.is_some(),
        };
        closed.extend(is_closed.then_some(id));
    }
    Ok(closed)
}

fn check_count(ids: &[Id]) -> Result<(), ContractError> {
    if ids.len() > PAGE_MAX as usize {
        return Err(codes::VALUE
            .because(format!("at most {PAGE_MAX} records are asked for"))
            .at("/recordIds"));
    }
    Ok(())
}

/// `ListWritten(patientId, after, limit)`: the first version of each record that `Written` would return.
///
/// The bookmark is one of the caller's own records, unless a call has looked at [`SCAN_MAX`] records.
pub(crate) fn list_written(
    context: &mut Context<'_>,
    patient: Id,
    mut after: String,
    limit: u32,
) -> Result<Page<Version>, ContractError> {
    let (limit, step, mut items) = (page::limit(limit)?, PAGE_MAX as usize, Vec::new());
    for _ in 0..SCAN_MAX / step {
        let owned = page::index(context, "owned", &[patient.as_str()], &after, step)?;
        let ids = owned.items.into_iter().flatten().filter_map(Id::new).collect();
        for record in written(context, patient.clone(), ids)? {
            items.extend(context.get::<Version>(&keys::version(&record.id, 1))?);
            if items.len() == limit {
                return Ok(Page { items, next: record.id.to_string() });
            }
        }
        after = owned.next;
        if after.is_empty() {
            break;
        }
    }
    Ok(Page { items, next: after })
}

fn is_for_writing(grant: &Grant, now: i64) -> bool {
    grant.effect == Effect::Permit
        && grant.verbs == [Verb::Submit]
        && grant.revoked.is_none()
        && now < grant.until
}

fn practitioners(org: MspId) -> Grantee {
    Grantee::Role { role: Role::Practitioner, org }
}
