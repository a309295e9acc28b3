//! Contract `links`: records that a patient shares with whoever has a link (decision 35).
//!
//! A portal keeps a sealed copy, and hands it out once the ledger has counted the opening; the key is in the link alone. In the trail the link
//! is a grant, and the actor of each opening.
//!
//! | key | value |
//! |---|---|
//! | `link` id | [`Link`] |
//! | `sharing` patient, id | a mark, until the patient makes another link after its end |

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    audit::{self, Act, Entry},
    closure,
    error::{ABSENT, LIMIT, STATE, TAKEN},
    ids::{Id, MspId},
    model::{Org, Record, RecordStatus},
    page, person, policy, state_keys,
    store::{MARK, build},
    vocabulary::{Decision, Purpose, Role, vocabulary},
};

/// Most records of a link. The entries that a patient chooses can each have their own.
pub const RECORDS_MAX: usize = 500;
/// Most links of a patient that have not ended.
pub const LINKS_MAX: usize = 20;
/// Most openings of a link.
pub const OPENINGS_MAX: u32 = 100;
/// Wrong passcodes that end a link.
pub const TRIES: u32 = 10;
/// The longest life of a link: a year.
pub const SECONDS_MAX: i64 = 366 * 24 * 3600;

vocabulary! {
    /// Whether a link opens.
    LinkStatus {
        /// It does.
        Open = "open",
        /// Not while one of its records is hidden, or its patient suspended.
        Paused = "paused",
        /// Never again.
        Ended = "ended",
    }
}

json_object! {
    /// A link as its patient makes it.
    pub struct NewLink {
        /// A random id. It must not follow from the link's address.
        pub id: Id,
        /// The organisation whose portal serves it.
        pub portal: MspId,
        /// What it shows.
        pub records: Vec<Id>,
        /// When it ends, seconds since 1970.
        pub until: i64,
        /// How often it opens.
        pub openings: u32,
    }
}

json_object! {
    /// A link.
    pub struct Link {
        /// Its id.
        pub id: Id,
        /// Whose it is.
        pub patient: Id,
        /// The organisation whose portal serves it.
        pub portal: MspId,
        /// What it shows.
        pub records: Vec<Id>,
        /// The version of each.
        pub versions: Vec<u64>,
        /// When it ends, seconds since 1970.
        pub until: i64,
        /// How often it still opens.
        pub openings: u32,
        /// How many wrong passcodes it still takes.
        pub tries: u32,
        /// Whether it opens now.
        pub status: LinkStatus,
    }
}

/// `Share(link)`.
pub(crate) fn share(context: &mut Context<'_>, new: NewLink) -> Result<Link, ContractError> {
    let patient = person::caller(context)?;
    check(&new, context.now())?;
    let NewLink { id, portal, records, until, openings } = new;
    let known: Option<Org> = context.get(&state_keys::identity::org(&portal))?;
    known.ok_or_else(|| ABSENT.because("no such organisation").at("/link/portal"))?;
    let versions = records.iter().map(|record| version(context, record, &patient.id));
    let versions = versions.collect::<Result<_, _>>()?;
    let key = link_key(&id);
    // The id stands for the reader in the trail, and must not pass for a person's.
    if context.bytes(&key)?.is_some() || person::find(context, &id)?.is_some() {
        return Err(TAKEN.because("the link's id is taken").at("/link/id"));
    }
    make_room(context)?;
    let (tries, status) = (TRIES, LinkStatus::Open);
    let link = Link {
        id,
        patient: patient.id.clone(),
        portal,
        records,
        versions,
        until,
        openings,
        tries,
        status,
    };
    context.put(&key, &link)?;
    context.put_bytes(&sharing_key(&link), MARK)?;
    policy::protect(context, &patient.msp, &[key, sharing_key(&link)])?;
    audit::record(context, &patient, Act::Grant, &link.id, Some(&patient))?;
    Ok(link)
}

/// `Open(linkId, decision)`. What is asked of a link that does not open leaves no trace: anybody could fill the trail so.
pub(crate) fn open(
    context: &mut Context<'_>,
    id: Id,
    decision: Decision,
) -> Result<Link, ContractError> {
    let mut link = get(context, id)?;
    if link.status != LinkStatus::Open {
        return Err(STATE.because("the link does not open"));
    }
    match decision {
        Decision::Permit => link.openings -= 1,
        Decision::Deny => link.tries -= 1,
    }
    context.put(&link_key(&link.id), &link)?;
    let home = person::find(context, &link.patient)?.map(|patient| patient.msp);
    for record in &link.records {
        let entry = Entry {
            act: Act::Open,
            object: record.clone(),
            actor: link.id.clone(),
            on_behalf_of: None,
            org: link.portal.clone(),
            patient: Some(link.patient.clone()),
            purpose: Some(Purpose::PatientRequest),
            decision,
            grants: vec![link.id.clone()],
            at: context.now(),
            tx: context.tx_id().to_owned(),
        };
        audit::write(context, &entry, home.as_ref())?;
    }
    as_it_stands(context, link)
}

/// `Revoke(linkId)`.
pub(crate) fn revoke(context: &mut Context<'_>, id: Id) -> Result<Link, ContractError> {
    let (patient, link) = (person::caller(context)?, get(context, id)?);
    if link.status == LinkStatus::Ended {
        return Err(STATE.because("the link has ended already"));
    }
    let link = Link { status: LinkStatus::Ended, ..link };
    context.put(&link_key(&link.id), &link)?;
    audit::record(context, &patient, Act::Revoke, &link.id, Some(&patient))?;
    Ok(link)
}

/// `Get(linkId)`.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<Link, ContractError> {
    let link = stored(context, &id)?;
    as_it_stands(context, link)
}

/// `Serves(linkId)`: whether the link would open if it had an opening left.
pub(crate) fn serves(context: &mut Context<'_>, id: Id) -> Result<bool, ContractError> {
    let link = Link { openings: 1, ..stored(context, &id)? };
    Ok(as_it_stands(context, link)?.status == LinkStatus::Open)
}

/// A link of the calling patient, or of the caller's portal.
fn stored(context: &mut Context<'_>, id: &Id) -> Result<Link, ContractError> {
    let link: Option<Link> = context.get(&link_key(id))?;
    let link = if context.caller()?.role() == Some(Role::Admin.as_str()) {
        let org = person::admin_org(context)?;
        link.filter(|link| link.portal == org.msp)
    } else {
        let patient = person::caller(context)?;
        link.filter(|link| link.patient == patient.id)
    };
    link.ok_or_else(|| ABSENT.because("no such link of the caller"))
}

/// `Mine()`.
pub(crate) fn mine(context: &mut Context<'_>) -> Result<Vec<Link>, ContractError> {
    let patient = person::caller(context)?;
    let ids = page::whole(context, "sharing", &[patient.id.as_str()])?;
    ids.into_iter().flatten().filter_map(Id::new).map(|id| get(context, id)).collect()
}

fn check(new: &NewLink, now: i64) -> Result<(), ContractError> {
    let distinct = std::collections::BTreeSet::from_iter(&new.records).len();
    let (reason, field) = if distinct != new.records.len() || !(1..=RECORDS_MAX).contains(&distinct)
    {
        (format!("a link shows 1 to {RECORDS_MAX} records, each once"), "records")
    } else if new.until <= now || new.until > now.saturating_add(SECONDS_MAX) {
        ("a link ends after now and within a year".to_owned(), "until")
    } else if !(1..=OPENINGS_MAX).contains(&new.openings) {
        (format!("a link opens 1 to {OPENINGS_MAX} times"), "openings")
    } else {
        return Ok(());
    };
    Err(codes::VALUE.because(reason).at(format!("/link/{field}")))
}

/// Of a record that this patient can share.
fn version(context: &mut Context<'_>, id: &Id, patient: &Id) -> Result<u64, ContractError> {
    let record =
        context.get::<Record>(&state_keys::records::record(id))?.filter(|it| it.owner == *patient);
    let record =
        record.ok_or_else(|| ABSENT.because("no such record of the caller").at("/link/records"))?;
    if record.hidden || record.status != RecordStatus::Active {
        return Err(STATE
            .because("a record is hidden, or was entered in error")
            .at("/link/records"));
    }
    Ok(record.version)
}

fn make_room(context: &mut Context<'_>) -> Result<(), ContractError> {
    let (ended, lasting): (Vec<_>, Vec<_>) =
        mine(context)?.into_iter().partition(|link| link.status == LinkStatus::Ended);
    if lasting.len() >= LINKS_MAX {
        return Err(LIMIT.because(format!("the patient has {LINKS_MAX} links")));
    }
    ended.iter().try_for_each(|link| context.delete(&sharing_key(link)))
}

/// A copy must not outlive its record: one that was changed, retracted or erased ends the link.
fn as_it_stands(context: &mut Context<'_>, link: Link) -> Result<Link, ContractError> {
    let mut is_ended = link.status == LinkStatus::Ended
        || link.until <= context.now()
        || closure::in_force(context, &link.patient)?.is_some()
        || link.openings.min(link.tries) == 0;
    let mut is_paused = person::patient(context, &link.patient)?.is_none();
    for (id, version) in link.records.iter().zip(&link.versions) {
        let record = context.get::<Record>(&state_keys::records::record(id))?;
        is_paused |= record.as_ref().is_some_and(|it| it.hidden);
        is_ended |= record.is_none_or(|it| {
            it.owner != link.patient || it.version != *version || it.status != RecordStatus::Active
        });
    }
    let status = match (is_ended, is_paused) {
        (true, _) => LinkStatus::Ended,
        (_, true) => LinkStatus::Paused,
        _ => LinkStatus::Open,
    };
    Ok(Link { status, ..link })
}

fn link_key(id: &Id) -> String {
    build("link", &[id.as_str()])
}

fn sharing_key(link: &Link) -> String {
    build("sharing", &[link.patient.as_str(), link.id.as_str()])
}
