//! Links: a patient wants to be measured by a device, the device takes it on, either may end it.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    audit::{self, Step},
    consent::{decision::Facts, lookup},
    error, home,
    homes::{attested::read_if_held, placement},
    ids::Id,
    model::Subject,
    page::{self, Page},
    person, policy,
    state_keys::moved_key,
    store::MARK,
    telemetry::{
        events::{BATCHES_ERASED, DEVICE_LINKED, LinkChange},
        model::{Link, NewLink, Tip},
        statement, store,
        words::LinkStatus,
    },
    vocabulary::{Decision, Purpose, Role, Verb},
};

/// Longest link: a year.
pub const LINK_SECONDS_MAX: i64 = 366 * 24 * 3600;

/// `LinkDevice(link)`: for a device of the patient's home organisation.
pub(crate) fn propose(context: &mut Context<'_>, new: NewLink) -> Result<Link, ContractError> {
    let patient = person::caller(context)?;
    let now = context.now();
    if new.until <= now || new.until > now.saturating_add(LINK_SECONDS_MAX) {
        return Err(codes::VALUE.because("a link ends within a year").at("/link/until"));
    }
    if context.bytes(&store::link(&new.id))?.is_some() {
        return Err(error::TAKEN.because("the link id is taken").at("/link/id"));
    }
    let device = person::find(context, &new.device)?
        .filter(|d| d.role == Role::Device && d.active && d.msp == patient.msp);
    let absent = || error::ABSENT.because("no such device of the caller's home").at("/link/device");
    let device = device.ok_or_else(absent)?;
    let link = Link {
        id: new.id,
        device: device.id,
        patient: patient.id,
        home: patient.msp,
        from: now,
        until: new.until,
        status: LinkStatus::Proposed,
    };
    context.put_bytes(&store::of_patient(&link.patient, &link.id), MARK)?;
    save(context, &link)?;
    policy::protect(context, &link.home, &[store::link(&link.id)])?;
    Ok(link)
}

/// `AcceptLink(linkId)`: by the device, which measures one patient at a time.
pub(crate) fn accept(context: &mut Context<'_>, id: Id) -> Result<Link, ContractError> {
    let device = person::caller(context)?;
    let mut link = of_device(context, &device, &id)?;
    if link.status != LinkStatus::Proposed || context.now() >= link.until {
        return Err(error::STATE.because("the link is not waiting for the device"));
    }
    if active_link(context, &device.id)?.is_some() || is_busy_elsewhere(context, &device)? {
        return Err(error::STATE.because("the device measures somebody already"));
    }
    link.status = LinkStatus::Active;
    link.from = context.now();
    let hash = statement::link_hash(signed_channel(context), &id);
    context.put(&store::tip(&id), &Tip { seq: 0, hash, to: 0, gaps: 0 })?;
    context.put(&store::device(&device.id), &id)?;
    save(context, &link)?;
    Ok(link)
}

/// `UnlinkDevice(linkId)`: by the patient or the device.
pub(crate) fn end(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let caller = person::caller(context)?;
    let mut link = find(context, &id)?
        .filter(|l| l.patient == caller.id || l.device == caller.id)
        .ok_or_else(absent)?;
    if link.status == LinkStatus::Ended {
        return Err(error::STATE.because("the link is over"));
    }
    // After its time another link may have taken its place.
    let binding = store::device(&link.device);
    if context.get::<Id>(&binding)?.as_ref() == Some(&link.id) {
        context.delete(&binding)?;
    }
    link.status = LinkStatus::Ended;
    save(context, &link)
}

/// `EraseBatches(linkId)`: the vaults delete the link's batches that are not records. The anchors stay.
pub(crate) fn erase_batches(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    let link = find(context, &id)?.filter(|it| it.patient == patient.id).ok_or_else(absent)?;
    if link.status != LinkStatus::Ended {
        return Err(error::STATE.because("the device is still linked: unlink it first"));
    }
    let mark = store::erased(&id);
    if context.bytes(&mark)?.is_some() {
        return Err(error::STATE.because("the link's batches are already erased"));
    }
    context.put_bytes(&mark, MARK)?;
    policy::protect(context, &patient.msp, &[mark])?;
    audit::step(context, Step::EraseBatches, &id, &patient.id)?;
    context.event(BATCHES_ERASED, &LinkChange { link: id, status: link.status })
}

/// `EraseFormerBatches(linkId)`: returns false, and changes nothing, if the caller has never moved.
///
/// A former home channel may no longer commit anything, so its vaults read this on the main channel. They check whose link it is.
pub(crate) fn erase_former_batches(
    context: &mut Context<'_>,
    id: Id,
) -> Result<bool, ContractError> {
    let patient = person::caller(context)?;
    if context.bytes(&moved_key(&patient.id))?.is_none() {
        return Ok(false);
    }
    context.put_bytes(&store::erased_after_move(&patient.id, &id), MARK)?;
    context.event(BATCHES_ERASED, &LinkChange { link: id, status: LinkStatus::Ended })?;
    Ok(true)
}

/// `ListLinks(after, limit)`: the calling patient's links, including those that have ended.
pub(crate) fn mine(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Link>, ContractError> {
    let patient = person::caller(context)?;
    let limit = page::limit(limit)?;
    let listed = page::index(context, store::OF_PATIENT, &[patient.id.as_str()], &after, limit)?;
    let mut items = Vec::new();
    for id in listed.items.into_iter().flatten().filter_map(Id::new) {
        items.extend(find(context, &id)?);
    }
    Ok(Page { items, next: listed.next })
}

/// The link that a device is bound by, unless its time is over.
fn active_link(context: &mut Context<'_>, device: &Id) -> Result<Option<Link>, ContractError> {
    let id: Option<Id> = context.get(&store::device(device))?;
    let Some(id) = id else { return Ok(None) };
    let now = context.now();
    Ok(find(context, &id)?.filter(|link| now < link.until))
}

/// Whether a device measures a patient on its hospital's other channel. That hospital has both, and endorses every link.
fn is_busy_elsewhere(context: &mut Context<'_>, device: &Subject) -> Result<bool, ContractError> {
    let (patient, channel) = if let Some(main) =
        home::parent(context.channel_id()).map(str::to_owned)
    {
        (context.on_channel(&main, |main| measured_by(main, &device.id))?, None)
    } else {
        let Some(home) = placement::open_home(context, &device.msp)? else { return Ok(false) };
        let patient = read_if_held(context, &home.channel, |home| measured_by(home, &device.id))?;
        (patient.flatten(), Some(home.channel))
    };
    // A move leaves a copy of the link behind.
    let Some(patient) = patient else { return Ok(false) };
    Ok(placement::home_of(context, &patient)?.map(|it| it.channel) == channel)
}

/// The channel's name in a device's statements. At home it is the main channel's, so that they stay valid after a move.
pub(super) fn signed_channel<'a>(context: &'a Context<'_>) -> &'a str {
    home::parent(context.channel_id()).unwrap_or_else(|| context.channel_id())
}

/// The patient whom a device measures now.
pub(crate) fn measured_by(
    context: &mut Context<'_>,
    device: &Id,
) -> Result<Option<Id>, ContractError> {
    Ok(active_link(context, device)?.map(|link| link.patient))
}

fn save(context: &mut Context<'_>, link: &Link) -> Result<(), ContractError> {
    context.put(&store::link(&link.id), link)?;
    let change = LinkChange { link: link.id.clone(), status: link.status };
    context.event(DEVICE_LINKED, &change)
}

pub(super) fn find(context: &mut Context<'_>, id: &Id) -> Result<Option<Link>, ContractError> {
    context.get(&store::link(id))
}

pub(super) fn absent() -> ContractError {
    error::ABSENT.because("no such link, or none that the caller may know of")
}

/// A link of the calling device.
pub(super) fn of_device(
    context: &mut Context<'_>,
    device: &Subject,
    id: &Id,
) -> Result<Link, ContractError> {
    find(context, id)?.filter(|link| link.device == device.id).ok_or_else(absent)
}

/// A link of the calling device that is active now.
pub(super) fn measuring(
    context: &mut Context<'_>,
    device: &Subject,
    id: &Id,
) -> Result<Link, ContractError> {
    let link = of_device(context, device, id)?;
    if link.status == LinkStatus::Active && context.now() < link.until {
        return Ok(link);
    }
    Err(error::STATE.because("the link is not active"))
}

/// Whether the patient lets somebody do something with what a link measures.
pub(super) fn permits(
    context: &mut Context<'_>,
    link: &Link,
    who: &Subject,
    verb: Verb,
) -> Result<bool, ContractError> {
    let facts = Facts { id: link.id.clone(), tags: vec![], created: link.from, withdrawn: false };
    let purpose = match who.role {
        Role::Patient => Purpose::PatientRequest,
        _ => Purpose::Treatment,
    };
    let (verdict, _) = lookup::ask(context, who, &link.patient, &facts, verb, purpose)?;
    Ok(verdict.decision == Decision::Permit)
}

/// A link that the caller may see: its patient, its device, and whom the patient lets read or be notified.
pub(super) fn visible(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<(Link, Subject), ContractError> {
    let caller = person::caller(context)?;
    let link = find(context, id)?.ok_or_else(absent)?;
    let own = link.device == caller.id || link.patient == caller.id;
    if own
        || permits(context, &link, &caller, Verb::Notify)?
        || permits(context, &link, &caller, Verb::Read)?
    {
        return Ok((link, caller));
    }
    Err(absent())
}
