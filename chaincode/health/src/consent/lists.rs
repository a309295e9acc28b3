//! Who has what from whom.

use std::borrow::Cow;

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::claimed_records::{Claimed, claim_tags};
use crate::consent::candidates::candidates;
use crate::consent::decision::{Facts, Question, Reader, decide, in_scope, purposes_of};
use crate::consent::emergency_terms::{self, EmergencyMode};
use crate::consent::grant::{Grant, GrantRef, Grantee};
use crate::consent::scan::{all_grants, grants_in};
use crate::consent::writing::{may_write, writable_patient};
use crate::consent::{inherited, keys, lookup, running_emergencies};
use crate::identity::custodian::Custodian;
use crate::ids::{Id, MspId};
use crate::model::{DataKey, Record, Subject};
use crate::page::{self, Page};
use crate::record_limits::TAGS_MAX;
use crate::vocabulary::{Decision, Effect, Purpose, Role, Verb};
use crate::{account, circle, error, identity, keepers, office, person, state_keys};

json_object! {
    /// Somebody to whom a data key is to be wrapped; their key is to be checked with [`crate::keys::verify`].
    pub struct Recipient {
        /// The person.
        pub subject: Id,
        /// Their current encryption key, signed by themselves.
        pub key: crate::keys::EncryptionKey,
    }
}

/// `Recipients(patientId, tags)`: the patient, and everyone who could read such a record now.
///
/// A hospital may hand in as a claim what it wrote without a tag, and has no key to it by then. So insurers whom the patient
/// lets read for payment are among them; no vault releases the key before there is a claim.
pub(crate) fn recipients(
    context: &mut Context<'_>,
    patient: Id,
    tags: Vec<Id>,
) -> Result<Vec<Recipient>, ContractError> {
    let (author, owner, draft) = new_record(context, &patient, tags)?;
    let mut billed = draft.clone();
    if draft.tags.is_empty() && author.role == Role::Practitioner {
        billed.tags.extend(claim_tags(context)?);
    }
    let patient = owner.id.clone();
    let recipients = readers(context, owner, &author, &draft, &billed)?;
    // Another author's client, or their records office, can deliver the patient's key later. In a circle, only an insurer may need one.
    let is_unreadable = match author.id == patient {
        true => recipients.iter().all(|recipient| recipient.subject != patient),
        false => recipients.is_empty(),
    };
    if is_unreadable && circle::parent(context.channel_id()).is_none() {
        let reason = "the patient has no encryption key, and could never open the record: they must register one first";
        return Err(error::STATE.because(reason));
    }
    Ok(recipients)
}

/// The author, the patient and the facts of a record that the caller may add.
fn new_record(
    context: &mut Context<'_>,
    patient: &Id,
    tags: Vec<Id>,
) -> Result<(Subject, Subject, Facts), ContractError> {
    let author = person::caller(context)?;
    if tags.len() > TAGS_MAX {
        return Err(codes::VALUE.because("a record has at most 16 tags").at("/tags"));
    }
    let draft = draft(context, tags);
    let owner = writable_patient(context, &author, patient, &draft)?;
    Ok((author, owner, draft))
}

/// The facts of a record that is added now. No record and no grant has its id, so it is judged by its tags alone.
fn draft(context: &Context<'_>, tags: Vec<Id>) -> Facts {
    let id = Id::new("0".repeat(32)).expect("32 hex digits");
    Facts { id, tags, created: context.now(), withdrawn: false }
}

/// `HasOwnRules(recordId)`: whether somebody could gain or lose access to content that moves from this record to a new one.
///
/// Comparing today's readers would not tell, because a denial can name somebody who gets a permit only later.
pub(crate) fn has_own_rules(context: &mut Context<'_>, id: Id) -> Result<bool, ContractError> {
    let (record, owner) = of_caller(context, &id)?;
    let stored = Claimed::of_record(context, &owner.id, &id)?.mark(Facts::from(&record));
    if claim_tags(context)?.iter().any(|tag| stored.tags.contains(tag)) {
        return Ok(true);
    }
    let new = draft(context, Vec::new());
    let grants = all_grants(context, &owner.id)?;
    Ok(grants.iter().any(|grant| in_scope(&grant.scope, &stored) != in_scope(&grant.scope, &new)))
}

/// `RecipientsOf(recordId)`: the same of a record that is there, for its owner and its author. Hidden or not makes no
/// difference: it may be shown again.
pub(crate) fn recipients_of(
    context: &mut Context<'_>,
    id: Id,
) -> Result<Vec<Recipient>, ContractError> {
    let (record, owner) = of_caller(context, &id)?;
    let author = office::current_author(context, &record)?;
    let record = Facts { withdrawn: false, ..Facts::from(&record) };
    let billed = Claimed::of_record(context, &owner.id, &id)?.mark(record.clone());
    readers(context, owner, &author, &record, &billed)
}

/// `Custodians(recordId)`.
pub(crate) fn custodians(
    context: &mut Context<'_>,
    id: Id,
) -> Result<Vec<Custodian>, ContractError> {
    let (record, owner) = of_caller(context, &id)?;
    unless_forbidden(context, &owner, &record.keepers)
}

/// `CustodiansFor(patientId, tags, recordId)`. The ledger chooses the keepers, because a gateway that chose them could collect two shares.
pub(crate) fn custodians_for(
    context: &mut Context<'_>,
    patient: Id,
    tags: Vec<Id>,
    id: Id,
) -> Result<Vec<Custodian>, ContractError> {
    let (author, owner, _) = new_record(context, &patient, tags)?;
    let keepers = keepers::of_new(context, &id, &owner.msp, &author.msp)?;
    unless_forbidden(context, &owner, &keepers)
}

fn unless_forbidden(
    context: &mut Context<'_>,
    owner: &Subject,
    keepers: &[MspId],
) -> Result<Vec<Custodian>, ContractError> {
    match emergency_terms::preset(context, &owner.id)?.mode {
        EmergencyMode::Forbid => Ok(vec![]),
        EmergencyMode::Allow | EmergencyMode::Summary => identity::custodians(context, keepers),
    }
}

/// `records:Authored(recordId)`: a writer who may not read the record learns from it whether an interrupted upload was committed.
pub(crate) fn authored(context: &mut Context<'_>, id: Id) -> Result<Record, ContractError> {
    of_caller(context, &id).map(|(record, _)| record)
}

/// A record for which the caller stores wraps, and its patient.
fn of_caller(context: &mut Context<'_>, id: &Id) -> Result<(Record, Subject), ContractError> {
    let caller = person::caller(context)?;
    let absent = || error::ABSENT.because("no such record, or none of the caller's");
    let record: Record = context.get(&state_keys::records::record(id))?.ok_or_else(absent)?;
    let key: Option<DataKey> = context.get(&state_keys::records::data_key(&record.data_key))?;
    let wrote = key.is_some_and(|key| key.author == caller.id) || record.author == caller.id;
    let owner = person::patient(context, &record.owner)?.ok_or_else(absent)?;
    let draft = Facts { withdrawn: false, ..Facts::from(&record) };
    let writes = wrote && may_write(context, &caller, &owner, &draft)?.is_some();
    let requests = office::approved_requests(context, &caller, &record)?;
    let is_requested = requests.iter().any(|it| !it.terms.ground.is_disclosure());
    match owner.id == caller.id || writes || is_requested {
        true => Ok((record, owner)),
        false => Err(absent()),
    }
}

/// The author's records office, the patient and everyone who may read such a record, with their keys. `billed` is the record
/// as those see it who read for payment.
fn readers(
    context: &mut Context<'_>,
    owner: Subject,
    author: &Subject,
    draft: &Facts,
    billed: &Facts,
) -> Result<Vec<Recipient>, ContractError> {
    let patient = owner.id.clone();
    let current = all_grants(context, &patient)?;
    let mut people = candidates(context, &patient, &current)?;
    people.insert(patient.clone(), owner);
    // Who breaks the glass gets keys from two custodians only, who check the emergency each time.
    let mut grants = Vec::new();
    for grant in current {
        if !running_emergencies::is_break_glass(context, &grant)? {
            grants.push(grant);
        }
    }
    let now = context.now();
    // Clients store only the first readers' shares before the commit, so the office comes first.
    let mut recipients = Vec::from_iter(office::of_author(context, author)?.and_then(recipient));
    for subject in people.into_values().filter(|subject| subject.active) {
        let reader = lookup::reader(context, &subject, &patient)?;
        let denials = lookup::denials_of_parent(context, &patient, &reader)?;
        let mut grants = Cow::from(&grants);
        if !denials.is_empty() {
            grants.to_mut().extend(denials);
        }
        if reads(&reader, (&patient, &grants), (draft, billed), now) {
            recipients.extend(recipient(subject));
        }
    }
    Ok(recipients)
}

fn recipient(reader: Subject) -> Option<Recipient> {
    let key = reader.encryption_key.filter(|key| key.revoked.is_none())?;
    Some(Recipient { subject: reader.id, key })
}

/// Whether a patient's grants let somebody read a record for any purpose of their role, now or when a permit begins.
///
/// Keys are delivered when a permit is given, and nobody is there to do it when the permit begins. To a caller whose clock is
/// behind, every new permit is one that begins later.
pub(crate) fn reads(
    reader: &Reader,
    (owner, grants): (&Id, &[Grant]),
    (record, billed): (&Facts, &Facts),
    now: i64,
) -> bool {
    let reads_at = |now: i64| {
        purposes_of(reader.role).iter().any(|&purpose| {
            let record = if purpose == Purpose::Payment { billed } else { record };
            let question = Question { reader, owner, record, verb: Verb::Read, purpose, now };
            decide(&question, grants).decision == Decision::Permit
        })
    };
    let begins_later = |grant: &&Grant| {
        grant.effect == Effect::Permit && grant.revoked.is_none() && grant.from > now
    };
    reads_at(now) || grants.iter().filter(begins_later).any(|grant| reads_at(grant.from))
}

/// `ListMine(after, limit)`: those that were put aside come last.
pub(crate) fn mine(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Grant>, ContractError> {
    const ASIDE: &str = "ended~";
    const LINKED: &str = "linked~";
    let patient = person::caller(context)?.id;
    let limit = page::limit(limit)?;
    let linked = permits_of_duplicates(context, &patient)?;
    if let Some(last) = after.strip_prefix(LINKED) {
        let items =
            Vec::from_iter(linked.into_iter().filter(|it| it.id.as_str() > last).take(limit));
        let next = items.get(limit - 1).map(|last| format!("{LINKED}{}", last.id));
        return Ok(Page { items, next: next.unwrap_or_default() });
    }
    let mut items = Vec::new();
    if !after.starts_with(ASIDE) {
        let page = grants_in(context, "grant", &patient, &after, limit)?;
        if !page.next.is_empty() {
            return Ok(page);
        }
        items = page.items;
    }
    let after = after.strip_prefix(ASIDE).unwrap_or_default();
    let aside = grants_in(context, keys::ENDED, &patient, after, limit - items.len())?;
    items.extend(aside.items);
    let next = match aside.next.as_str() {
        "" if linked.is_empty() => String::new(),
        "" => LINKED.to_owned(),
        next => format!("{ASIDE}{next}"),
    };
    Ok(Page { items, next })
}

/// The permits that outlast a link, which are those for payment, in the order of their ids.
fn permits_of_duplicates(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<Vec<Grant>, ContractError> {
    let mut permits = Vec::new();
    for duplicate in account::duplicates(context, patient)? {
        permits.extend(all_grants(context, &duplicate)?);
    }
    permits.retain(|grant| grant.effect == Effect::Permit);
    permits.sort_by(|one, other| one.id.cmp(&other.id));
    Ok(permits)
}

/// `ListForMe(after, limit)`.
pub(crate) fn for_me(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Grant>, ContractError> {
    let reader = person::caller(context)?;
    let limit = page::limit(limit)?;
    let tag = Grantee::Subject { subject: reader.id }.tag();
    let listed = page::index(context, "granted", &[&tag], &after, limit)?;
    let mut items = Vec::new();
    for id in listed.items.iter().filter_map(|a| Id::new(a.last()?.as_str())) {
        let Some(found) = context.get::<GrantRef>(&keys::grant_ref(&id))? else { continue };
        let stored = context.get(&keys::grant(&found.patient, &found.grantee, &id))?;
        let grant = stored.map(|grant| inherited::current(context, grant)).transpose()?;
        let now = context.now();
        items.extend(grant.filter(|g| {
            g.effect == Effect::Permit && g.revoked.is_none() && g.from <= now && now < g.until
        }));
    }
    Ok(Page { items, next: listed.next })
}

/// The first patient behind a bookmark who granted something to a reader: in person, through their organisation or through a group.
pub(crate) fn granting_patient(
    context: &mut Context<'_>,
    person: &Subject,
    after: &str,
) -> Result<Option<Id>, ContractError> {
    let mut firsts = page::index(context, "links", &[person.id.as_str()], after, 1)?.items;
    let (id, role, msp) = (person.id.clone(), person.role, person.msp.clone());
    for grantee in lookup::grantees_of(&Reader { id, role, msp, groups: vec![] }) {
        firsts.extend(page::index(context, "granted", &[&grantee.tag()], after, 1)?.items);
    }
    Ok(firsts.iter().filter_map(|attributes| Id::new(attributes.first()?.as_str())).min())
}
