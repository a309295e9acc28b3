//! Lists of records: one's own, and those that others let one open.

pub(crate) mod charts;
pub(crate) mod recent;

use carecord_chaincode::{Context, ContractError, codes};

use crate::claimed_records::Claimed;
use crate::consent::decision::{Facts, Question, Reader, decide};
use crate::consent::lists::{granting_patient, reads};
use crate::consent::screening::{self, Permitted};
use crate::consent::{Grant, lookup};
use crate::ids::Id;
use crate::keys::is_office;
use crate::model::{Record, Subject};
use crate::page::{self, LAST_ID, PAGE_MAX, Page};
use crate::state_keys::records as keys;
use crate::vocabulary::{Decision, Effect, Purpose, Verb};
use crate::{error, office, person};

/// Most records that one call looks at; then its page ends, however short.
pub(super) const SCAN_MAX: usize = 10_000;
/// Most patients that one call looks at. Each takes several range queries, which a peer limits.
const PATIENTS_MAX: usize = 200;

/// A reader's way through other people's records, for one page.
struct Scan {
    /// The most items, and the most records to look at.
    limits: (usize, usize),
    looked_at: usize,
    items: Vec<Record>,
}

/// `ListMine(after, limit)`.
pub(crate) fn mine(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Record>, ContractError> {
    let patient = person::caller(context)?;
    let limit = page::limit(limit)?;
    let listed = page::index(context, "owned", &[patient.id.as_str()], &after, limit)?;
    let mut items = Vec::with_capacity(listed.items.len());
    for id in listed.items.into_iter().flatten().filter_map(Id::new) {
        items.extend(context.get::<Record>(&keys::record(&id))?);
    }
    Ok(Page { items, next: listed.next })
}

/// `ListClosedTo(subjectId, after, limit)`: a page of `ListMine` without what that person has a key to by right. Hidden or not
/// makes no difference: it may be shown again.
pub(crate) fn closed_to(
    context: &mut Context<'_>,
    subject: Id,
    after: String,
    limit: u32,
) -> Result<Page<Record>, ContractError> {
    let owner = person::caller(context)?.id;
    let subject = person::find(context, &subject)?;
    let subject = subject.ok_or_else(|| error::ABSENT.because("no such person"))?;
    if is_office(&subject.id) {
        let page = mine(context, after, limit)?;
        return not_written_by(context, page, &subject);
    }
    let reader = lookup::reader(context, &subject, &owner)?;
    let grants = lookup::grants_for(context, &owner, &reader)?;
    let claimed = match grants.iter().any(|grant| grant.revoked.is_none()) {
        true => Claimed::of(context, &owner)?,
        false => Claimed::default(),
    };
    let mut page = mine(context, after, limit)?;
    page.items.retain(|record| {
        let record = Facts { withdrawn: false, ..Facts::from(record) };
        let billed = claimed.mark(record.clone());
        !(subject.active && reads(&reader, (&owner, &grants), (&record, &billed), context.now()))
    });
    Ok(page)
}

fn not_written_by(
    context: &mut Context<'_>,
    mut page: Page<Record>,
    office: &Subject,
) -> Result<Page<Record>, ContractError> {
    for record in std::mem::take(&mut page.items) {
        if office::custodian(&office::current_author(context, &record)?) != Some(&office.msp) {
            page.items.push(record);
        }
    }
    Ok(page)
}

/// `ListForMe(purpose, after, limit)`; a bookmark is `patient~record`.
pub(crate) fn for_me(
    context: &mut Context<'_>,
    purpose: Purpose,
    after: String,
    limit: u32,
) -> Result<Page<Record>, ContractError> {
    let person = person::caller(context)?;
    let limit = page::limit(limit)?;
    let (from_patient, from_record) = bookmark(&after)?;
    let mut scan = Scan::new(limit, SCAN_MAX);
    let mut behind = from_patient.to_owned();
    for _ in 0..PATIENTS_MAX {
        let Some(patient) = granting_patient(context, &person, &behind)? else {
            return Ok(Page { items: scan.items, next: String::new() });
        };
        let view = View::of(context, &person, &patient, purpose)?;
        let from = if patient.as_str() == from_patient { from_record } else { "" };
        let last = scan.chart(context, &view, &patient, from)?;
        behind = format!("{patient}~{}", last.as_ref().map_or(LAST_ID, Id::as_str));
        if scan.is_over() {
            break;
        }
    }
    Ok(Page { items: scan.items, next: behind })
}

/// What one patient adds to a page of [`by_patient`].
pub(super) struct Visited<T> {
    pub(super) item: Option<T>,
    /// Whether the call has now read as much as it may.
    pub(super) ends_page: bool,
}

/// A page with at most one item for each patient who has given `reader` a grant.
pub(super) fn by_patient<T>(
    context: &mut Context<'_>,
    reader: &Subject,
    mut after: String,
    limit: u32,
    mut visit: impl FnMut(&mut Context<'_>, Id) -> Result<Visited<T>, ContractError>,
) -> Result<Page<T>, ContractError> {
    let (limit, mut items) = (page::limit(limit)?, Vec::new());
    for _ in 0..PATIENTS_MAX {
        let Some(patient) = granting_patient(context, reader, &after)? else {
            return Ok(Page { items, next: String::new() });
        };
        after = format!("{patient}~{LAST_ID}");
        let Visited { item, ends_page } = visit(context, patient)?;
        items.extend(item);
        if ends_page || items.len() == limit {
            break;
        }
    }
    Ok(Page { items, next: after })
}

fn bookmark(after: &str) -> Result<(&str, &str), ContractError> {
    match after.split_once('~') {
        Some((patient, record)) if Id::new(patient).is_some() && Id::new(record).is_some() => {
            Ok((patient, record))
        }
        None if after.is_empty() => Ok(("", "")),
        _ => Err(codes::VALUE.because("not a bookmark that a page gave").at("/after")),
    }
}

// === impl Scan ===

impl Scan {
    fn new(items_max: usize, looked_at_max: usize) -> Self {
        Self { limits: (items_max, looked_at_max), looked_at: 0, items: Vec::new() }
    }

    fn is_over(&self) -> bool {
        self.items.len() == self.limits.0 || self.looked_at >= self.limits.1
    }

    /// Takes one of the patient's records, if the reader may open it.
    fn record(
        &mut self,
        context: &mut Context<'_>,
        view: &View,
        id: &Id,
    ) -> Result<(), ContractError> {
        self.looked_at += 1;
        if let Some(record) = context.get::<Record>(&keys::record(id))?
            && view.sight(context, &record)? == Sight::Open
            && !lookup::is_of_stopped_study(context, view.reader.role, &record.tags)?
        {
            self.items.push(record);
        }
        Ok(())
    }

    /// Goes through a patient's records behind `from`; answers the one at which the page ended, if it did.
    fn chart(
        &mut self,
        context: &mut Context<'_>,
        view: &View,
        owner: &Id,
        from: &str,
    ) -> Result<Option<Id>, ContractError> {
        let may_read = view.permits(context.now()).any(|it| it.verbs.contains(&Verb::Read));
        if !may_read && view.reader.id != *owner {
            return Ok(None);
        }
        let mut after = from.to_owned();
        loop {
            let owned =
                page::index(context, "owned", &[owner.as_str()], &after, PAGE_MAX as usize)?;
            for id in owned.items.into_iter().flatten().filter_map(Id::new) {
                self.record(context, view, &id)?;
                if self.is_over() {
                    return Ok(Some(id));
                }
            }
            if owned.next.is_empty() {
                return Ok(None);
            }
            after = owned.next;
        }
    }
}

/// What a reader gets of a record.
#[derive(PartialEq)]
pub(super) enum Sight {
    Closed,
    /// A grant covers it, but the patient has not screened it yet.
    Waiting,
    Open,
}

/// Decides which of a patient's records a person may open.
pub(super) struct View {
    reader: Reader,
    purpose: Purpose,
    grants: Vec<Grant>,
    claimed: Claimed,
    is_screened: bool,
}

impl View {
    pub(super) fn of(
        context: &mut Context<'_>,
        person: &Subject,
        owner: &Id,
        purpose: Purpose,
    ) -> Result<Self, ContractError> {
        let reader = lookup::reader(context, person, owner)?;
        let grants = lookup::grants_for(context, owner, &reader)?;
        let claimed = match purpose {
            Purpose::Payment => Claimed::of(context, owner)?,
            _ => Claimed::default(),
        };
        let is_screened = screening::is_enabled(context, owner)?;
        Ok(Self { reader, purpose, grants, claimed, is_screened })
    }

    /// The permits that are in force.
    fn permits(&self, now: i64) -> impl Iterator<Item = &Grant> {
        self.grants.iter().filter(move |it| {
            it.effect == Effect::Permit && it.revoked.is_none() && it.from <= now && now < it.until
        })
    }

    pub(super) fn sight(
        &self,
        context: &mut Context<'_>,
        record: &Record,
    ) -> Result<Sight, ContractError> {
        let (reader, owner, purpose) = (&self.reader, &record.owner, self.purpose);
        let (facts, now) = (&self.claimed.mark(Facts::from(record)), context.now());
        let question = Question { reader, owner, record: facts, verb: Verb::Read, purpose, now };
        let verdict = decide(&question, &self.grants);
        if verdict.decision == Decision::Deny {
            return Ok(Sight::Closed);
        }
        let permitted = Permitted { reader: &reader.id, purpose, grants: &verdict.grants };
        let waits = self.is_screened
            && permitted.waits(record, &mut |key| screening::peek(context, key))?;
        Ok(if waits { Sight::Waiting } else { Sight::Open })
    }
}
