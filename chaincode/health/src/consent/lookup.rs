//! From a reader and a record on the ledger to a verdict: which grants are read, and nothing else.
//!
//! Only the grants that can concern the reader are read: those to the person, to their role in their organisation, to
//! their organisation, and to the patient's groups to which they are linked. The patient's epoch is read as well, so a withdrawal that was ordered before makes every
//! transaction invalid that decided without knowing of it.

use carecord_chaincode::{Context, ContractError, serde_json};

use crate::claimed_records::Claimed;
use crate::consent::decision::{Facts, Question, Reader, Reason, Verdict, decide, deny};
use crate::consent::grant::{Grant, Grantee};
use crate::consent::screening::{self, Permitted};
use crate::consent::{emergency_terms, from_home, inherited, keys};
use crate::homes::placement;
use crate::ids::Id;
use crate::model::{Record, RecordStatus, Subject};
use crate::vocabulary::{Effect, Purpose, Role, Verb};
use crate::{account, error, page, state_keys, status};

/// Most grants that a patient can have for one grantee at a time; those that have ended make way.
pub const GRANTS_PER_GRANTEE_MAX: usize = 1000;

/// Most groups of one patient that one person is linked to.
pub const GROUPS_MAX: usize = 16;

/// A person as a reader of one patient's records.
pub(crate) fn reader(
    context: &mut Context<'_>,
    person: &Subject,
    patient: &Id,
) -> Result<Reader, ContractError> {
    let groups = match person.id == *patient {
        true => vec![],
        false => groups_of(context, &person.id, patient)?,
    };
    Ok(Reader { id: person.id.clone(), role: person.role, msp: person.msp.clone(), groups })
}

/// The groups of a patient to which a person is linked.
pub(crate) fn groups_of(
    context: &mut Context<'_>,
    person: &Id,
    patient: &Id,
) -> Result<Vec<Id>, ContractError> {
    let prefix = [person.as_str(), patient.as_str()];
    let listed = page::index(context, "links", &prefix, "", GROUPS_MAX)?;
    Ok(listed.items.into_iter().flatten().filter_map(Id::new).collect())
}

impl From<&Record> for Facts {
    fn from(record: &Record) -> Self {
        Self {
            id: record.id.clone(),
            tags: record.tags.clone(),
            created: record.created,
            withdrawn: record.hidden || record.status != RecordStatus::Active,
        }
    }
}

/// The grantees under which a reader can be meant.
pub(crate) fn grantees_of(reader: &Reader) -> Vec<Grantee> {
    let mut grantees = vec![
        Grantee::Subject { subject: reader.id.clone() },
        Grantee::Role { role: reader.role, org: reader.msp.clone() },
        Grantee::Org { org: reader.msp.clone() },
    ];
    grantees.extend(reader.groups.iter().map(|group| Grantee::Group { group: group.clone() }));
    grantees
}

/// The patient's consent epoch: how often something was withdrawn.
///
/// For staff a circle counts the main channel's withdrawals, too. They void no permit of the patient herself, so her calls do not
/// depend on them, and go on when the peer of a removed insurer has only an old copy of the main channel.
pub(crate) fn epoch(context: &mut Context<'_>, patient: &Id) -> Result<u64, ContractError> {
    let key = keys::epoch(patient);
    let here: u64 = context.get(&key)?.unwrap_or(0);
    let here = here.saturating_add(extra_epochs(context, patient)?);
    if context.caller()?.role() == Some(Role::Patient.as_str()) {
        return Ok(here);
    }
    Ok(here.saturating_add(status::parent_value(context, &key)?.unwrap_or(0)))
}

/// How often the patient revoked a permit without their home organisation.
///
/// These keys stay out of the read set, so that older peers endorse alike during a rolling upgrade.
pub(crate) fn extra_epochs(context: &mut Context<'_>, patient: &Id) -> Result<u64, ContractError> {
    let mut count = 0;
    while context.peek::<i64>(&keys::extra_epoch(patient, count))?.is_some() {
        count += 1;
    }
    Ok(count)
}

/// Counts a withdrawal; answers the new epoch.
pub(crate) fn bump_epoch(context: &mut Context<'_>, patient: &Id) -> Result<u64, ContractError> {
    let key = keys::epoch(patient);
    let here: u64 = context.get(&key)?.unwrap_or(0);
    let next = epoch(context, patient)?.saturating_add(1);
    context.put(&key, &here.saturating_add(1))?;
    Ok(next)
}

/// Raises two patients' epochs above both. A vault compares an access with the epoch of whoever has the record by then.
pub(crate) fn raise_epochs(
    context: &mut Context<'_>,
    patients: [&Id; 2],
) -> Result<(), ContractError> {
    let next = epoch(context, patients[0])?.max(epoch(context, patients[1])?).saturating_add(1);
    patients.iter().try_for_each(|it| context.put(&keys::epoch(it), &next))
}

/// All grants of a patient that can concern a reader.
pub(crate) fn grants_for(
    context: &mut Context<'_>,
    patient: &Id,
    reader: &Reader,
) -> Result<Vec<Grant>, ContractError> {
    let mut grants = Vec::new();
    for grantee in grantees_of(reader) {
        grants.extend(grants_to(context, patient, &grantee.tag())?);
    }
    grants.extend(denials_of_parent(context, patient, reader)?);
    if reader.role == Role::Patient && reader.id != *patient {
        grants.extend(denials_to_duplicates(context, patient, &reader.id)?);
    }
    Ok(grants)
}

/// A denial is meant for a person, so it follows them to the account that theirs was linked to. A permit does not.
fn denials_to_duplicates(
    context: &mut Context<'_>,
    patient: &Id,
    reader: &Id,
) -> Result<Vec<Grant>, ContractError> {
    let mut denials = Vec::new();
    for duplicate in account::duplicates(context, reader)? {
        let grantee = Grantee::Subject { subject: duplicate };
        for grant in grants_to(context, patient, &grantee.tag())? {
            if grant.effect == Effect::Deny {
                denials
                    .push(Grant { grantee: Grantee::Subject { subject: reader.clone() }, ..grant });
            }
        }
    }
    Ok(denials)
}

/// In a circle: what the patient denies a reader on the main channel, as denials to that person.
pub(crate) fn denials_of_parent(
    context: &mut Context<'_>,
    patient: &Id,
    reader: &Reader,
) -> Result<Vec<Grant>, ContractError> {
    let on_parent =
        status::of_parent(context, |parent| match placement::home_of(parent, patient)? {
            Some(_) => Ok(Vec::new()),
            None => denials(parent, patient, reader),
        })?;
    let Some(mut denials) = on_parent else { return Ok(Vec::new()) };
    let lifted = inherited::lifted_denial(context, patient, &reader.id)?;
    denials.retain(|it| Some(&it.id) != lifted.as_ref());
    Ok(denials)
}

/// What the patient denies a reader on this channel, as denials to that person.
pub(super) fn denials(
    context: &mut Context<'_>,
    patient: &Id,
    reader: &Reader,
) -> Result<Vec<Grant>, ContractError> {
    let groups = groups_of(context, &reader.id, patient)?;
    let mut denials = grants_for(context, patient, &Reader { groups, ..reader.clone() })?;
    denials.retain(|it| it.effect == Effect::Deny);
    for denial in &mut denials {
        denial.grantee = Grantee::Subject { subject: reader.id.clone() };
    }
    Ok(denials)
}

/// All grants of a patient to one grantee.
pub(crate) fn grants_to(
    context: &mut Context<'_>,
    patient: &Id,
    grantee: &str,
) -> Result<Vec<Grant>, ContractError> {
    let prefix = [patient.as_str(), grantee];
    let entries = context.composite_range("grant", &prefix, GRANTS_PER_GRANTEE_MAX + 1)?;
    if entries.len() > GRANTS_PER_GRANTEE_MAX {
        // Deciding on a part of the grants could miss a denial.
        return Err(error::LIMIT.because("the patient has too many grants for one grantee"));
    }
    let mut grants = Vec::with_capacity(entries.len());
    for entry in &entries {
        let stored = serde_json::from_slice(&entry.value)
            .map_err(|e| carecord_chaincode::codes::FAILED.because(e.to_string()))?;
        grants.push(inherited::current(context, stored)?);
    }
    Ok(grants)
}

/// Decides whether a person may act on a record, from the committed state.
pub(crate) fn ask(
    context: &mut Context<'_>,
    person: &Subject,
    owner: &Id,
    record: &Facts,
    verb: Verb,
    purpose: Purpose,
) -> Result<(Verdict, u64), ContractError> {
    Consents::of(context, person, owner)?.ask(context, record, verb, purpose)
}

/// What decides about one reader and one patient's records. Each part is read once, when a decision first needs it.
pub(crate) struct Consents {
    reader: Reader,
    owner: Id,
    epoch: u64,
    grants: Option<Vec<Grant>>,
    /// See [`from_home::restricted`].
    restricted: Option<Vec<Grant>>,
    /// Whether `grants` has got [`emergency_terms::downtime_grant`], which only emergencies need.
    knows_downtime: bool,
}

impl Consents {
    pub(crate) fn of(
        context: &mut Context<'_>,
        person: &Subject,
        owner: &Id,
    ) -> Result<Self, ContractError> {
        let (reader, epoch) = (reader(context, person, owner)?, epoch(context, owner)?);
        let grants = (reader.id == *owner).then(Vec::new);
        Ok(Self {
            reader,
            owner: owner.clone(),
            epoch,
            grants,
            restricted: None,
            knows_downtime: false,
        })
    }

    /// The verdict on one of the patient's records, and the consent epoch. A record that its hospital withdrew is closed to everybody.
    pub(crate) fn ask(
        &mut self,
        context: &mut Context<'_>,
        record: &Facts,
        verb: Verb,
        purpose: Purpose,
    ) -> Result<(Verdict, u64), ContractError> {
        let (reader, owner, epoch) = (&self.reader, &self.owner, self.epoch);
        if (record.withdrawn && is_withdrawn(context, &record.id)?)
            || is_of_stopped_study(context, reader.role, &record.tags)?
        {
            return Ok((deny(Reason::Hidden, vec![]), epoch));
        }
        let grants = match &mut self.grants {
            Some(grants) => grants,
            unread => {
                let grants = grants_for(context, owner, reader)?;
                self.restricted = from_home::restricted(context, owner, reader, &grants)?;
                unread.insert(grants)
            }
        };
        if purpose == Purpose::EmergencyTreatment && !self.knows_downtime {
            grants.extend(emergency_terms::downtime_grant(context, &reader.id, owner)?);
            self.knows_downtime = true;
        }
        let now = context.now();
        let restricted = self.restricted.as_deref();
        let verdict = |record: &Facts| {
            let question = Question { reader, owner, record, verb, purpose, now };
            let own = decide(&question, grants);
            restricted.map_or(Ok(()), |it| from_home::check(&question, &own, it)).map(|()| own)
        };
        let found = verdict(record)?;
        let permitted = Permitted { reader: &reader.id, purpose, grants: &found.grants };
        if verb == Verb::Read
            && found.reason == Reason::Granted
            && screening::is_enabled(context, owner)?
            && let Some(record) = context.peek(&state_keys::records::record(&record.id))?
            && permitted.waits(&record, &mut |key| screening::peek(context, key))?
        {
            return Ok((deny(Reason::Hidden, vec![]), epoch));
        }
        if purpose != Purpose::Payment || found.reason != Reason::Default || grants.is_empty() {
            return Ok((found, epoch));
        }
        // Claims may name records that were not sealed as claims.
        let record = Claimed::of_record(context, owner, &record.id)?.mark(record.clone());
        Ok((verdict(&record)?, epoch))
    }
}

/// Whether an ethics board has closed a record to this reader. This is in no read set, because the vaults check it again.
pub(crate) fn is_of_stopped_study(
    context: &mut Context<'_>,
    reader: Role,
    tags: &[Id],
) -> Result<bool, ContractError> {
    for key in state_keys::stopped_studies(reader, tags) {
        if context.stub().peek_state(&key)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether its hospital withdrew a record. Only a retracted one can be.
fn is_withdrawn(context: &mut Context<'_>, id: &Id) -> Result<bool, ContractError> {
    let record: Option<Record> = context.get(&state_keys::records::record(id))?;
    let is_retracted = record.is_some_and(|it| it.status == RecordStatus::Retracted);
    Ok(is_retracted && context.bytes(&state_keys::records::withdrawn(id))?.is_some())
}
