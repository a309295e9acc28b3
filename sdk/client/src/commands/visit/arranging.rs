//! How patient and practitioner find each other.

use carecord_health::appointments::matching::{Pay, Period};
use carecord_health::appointments::model::{self, NewRequest, NewSlot, Profile, Request};
use carecord_health::appointments::words::{Language, Mode, PickReason, RequestStatus, Specialty};
use carecord_health::ids::{Id, MspId};
use carecord_sdk::Contract;
use carecord_sdk::health::{Person, freeze_batch, qualify as vouch, random_id, run_batch};
use clap::Args;

use crate::clock::now_unix_s;
use crate::commands::acting::{Acting, Nothing, Sought, Thing, meant, spelt, whole_id};
use crate::error::Outcome;
use crate::session::from_sdk;

const MINUTE_S: i64 = 60;
const DAY_S: i64 = 86_400;

#[derive(Debug, Args)]
pub(in crate::commands) struct Qualify {
    /// The practitioner: a user name or an id.
    practitioner: String,
    /// Specialties to certify, such as `general` or `cardiology`.
    #[arg(required = true, value_parser = spelt::<Specialty>)]
    specialties: Vec<Specialty>,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Terms {
    /// Price of each started minute, in minor units of CARE.
    #[arg(long)]
    rate: u64,
    /// Language that you speak. Repeatable.
    #[arg(long = "language", default_value = "en", value_parser = spelt::<Language>)]
    languages: Vec<Language>,
    /// Insurer for which you are in-network. Repeatable.
    #[arg(long = "insurer", value_name = "ORGANISATION")]
    insurers: Vec<String>,
    /// Maximum minutes of visits per day.
    #[arg(long, default_value_t = 480, value_name = "MINUTES")]
    a_day: u32,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Offer {
    /// Minutes from now until the slot starts.
    #[arg(long = "in", default_value_t = 10, value_name = "MINUTES")]
    begins_in: u32,
    /// Length of the slot, in minutes.
    #[arg(long, default_value_t = 30)]
    minutes: u32,
    /// Mode of the visit: in-person, video or phone.
    #[arg(long, default_value = "in-person", value_parser = spelt::<Mode>)]
    mode: Mode,
    #[command(flatten)]
    pool: PoolChoice,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Ask {
    /// Specialty that you need, such as `general` or `cardiology`.
    #[arg(value_parser = spelt::<Specialty>)]
    specialty: Specialty,
    /// Urgency, from 1 (most urgent) to 4.
    #[arg(long, default_value_t = 3)]
    urgency: u32,
    /// Expected length of the visit, in minutes.
    #[arg(long, default_value_t = 20)]
    minutes: u32,
    /// Number of days within which the visit must take place. Its time is that of the slot which is matched to you.
    #[arg(long, default_value_t = 7)]
    days: u32,
    /// Maximum that you will pay, in minor units of CARE. Required without --insurer.
    #[arg(long, required_unless_present = "insurer")]
    budget: Option<u64>,
    /// Insurer that pays for the visit.
    #[arg(long, value_name = "ORGANISATION", conflicts_with = "budget")]
    insurer: Option<String>,
    /// Language that you speak. Repeatable.
    #[arg(long = "language", default_value = "en", value_parser = spelt::<Language>)]
    languages: Vec<Language>,
    /// Mode of the visit: in-person, video or phone.
    #[arg(long, default_value = "in-person", value_parser = spelt::<Mode>)]
    mode: Mode,
    #[command(flatten)]
    pool: PoolChoice,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Pool {
    /// Specialty, such as `general` or `cardiology`.
    #[arg(value_parser = spelt::<Specialty>)]
    specialty: Specialty,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Matching {
    #[command(flatten)]
    of: Pool,
    #[command(flatten)]
    pool: PoolChoice,
}

#[derive(Debug, Args)]
struct PoolChoice {
    /// Use the pool that all hospitals share, which every member can read. Default: the hospital's own pool, if it has a home channel.
    #[arg(long)]
    shared: bool,
}

impl PoolChoice {
    async fn apply(&self, me: &Acting) -> Outcome<Acting> {
        if !self.shared {
            return Ok(me.clone());
        }
        let person = me.ask(async |person| person.in_shared_pool().await).await?;
        Ok(Acting { person, ..me.clone() })
    }
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Pick {
    #[command(flatten)]
    pool: Pool,
    /// Id of the request, as `visit waiting` shows it.
    #[arg(long)]
    request: Option<String>,
    /// Id of your slot, as `visit offer` printed it, or a unique prefix of it.
    #[arg(long)]
    slot: String,
    /// Reason for picking out of order: continuity, expertise, asked-for or logistics.
    #[arg(long, value_parser = spelt::<PickReason>)]
    because: Option<PickReason>,
}

pub(super) async fn qualify(me: &Acting, step: Qualify) -> Outcome<()> {
    let practitioner = me.id_of(&step.practitioner)?;
    me.administer(async |admin| vouch(admin, &practitioner, &step.specialties).await).await?;
    me.show("qualified", &step.specialties);
    Ok(())
}

pub(super) async fn profile(me: &Acting, step: Terms) -> Outcome<()> {
    let Terms { rate, languages, insurers, a_day } = step;
    let in_network =
        insurers.iter().map(|name| me.msp_of(name)).collect::<Outcome<Vec<MspId>>>()?;
    let profile = Profile { languages, in_network, rate, daily_cap: a_day };
    me.change(async |person| person.set_profile(&profile).await).await?;
    me.show("profile", &profile);
    Ok(())
}

pub(super) async fn offer(me: &Acting, step: Offer) -> Outcome<()> {
    let me = &step.pool.apply(me).await?;
    let start = now_unix_s() + i64::from(step.begins_in) * MINUTE_S;
    let end = start + i64::from(step.minutes) * MINUTE_S;
    let slot = NewSlot { id: fresh()?, start, end, mode: step.mode };
    me.change(async |person| person.publish_slots(std::slice::from_ref(&slot)).await).await?;
    me.show("slot", &slot);
    if !me.person.visited_homes().is_empty() {
        me.note("this slot is for your hospital's patients. Offer slots to all patients with `--shared`");
    }
    Ok(())
}

pub(super) async fn request(me: &Acting, step: Ask) -> Outcome<()> {
    let me = &step.pool.apply(me).await?;
    let now = now_unix_s();
    let pay = match &step.insurer {
        Some(name) => Pay::Insurance { insurance: me.msp_of(name)? },
        None => Pay::Budget { budget: step.budget.unwrap_or_default() },
    };
    let terms = model::Terms {
        periods: vec![Period { start: now + MINUTE_S, end: now + i64::from(step.days) * DAY_S }],
        languages: step.languages,
        mode: step.mode,
        minutes: step.minutes,
        pay,
        prefs: vec![],
        reach: vec![],
    };
    let Ask { specialty, urgency, .. } = step;
    let new = NewRequest { id: fresh()?, specialty, urgency, terms, condition: None };
    let request = me.change(async |person| person.request_visit(&new).await).await?;
    me.show("request", &request);
    Ok(())
}

pub(super) async fn bring_together(me: &Acting, step: Matching) -> Outcome<()> {
    let me = &step.pool.apply(me).await?;
    let (batch, family) = (fresh()?, step.of.specialty.family());
    loop {
        let now = now_unix_s();
        let freeze = async |admin: &Contract| freeze_batch(admin, &batch, family, now).await;
        let head = me.administer(freeze).await?;
        let result = me.administer(async |admin| run_batch(admin, &head).await).await?;
        // Another one waited, which somebody froze and did not run; who came since is in the next.
        if head.id == batch {
            me.show("matching", &result);
            return Ok(());
        }
    }
}

pub(super) async fn requests(me: &Acting, _: Nothing) -> Outcome<()> {
    let requests = me.ask(async |person| person.my_requests().await).await?;
    let columns = [
        ("REQUEST", "/id"),
        ("STATE", "/status"),
        ("NEEDS", "/specialty"),
        ("URGENCY", "/urgency"),
        ("WAITS SINCE", "/created"),
        ("VISIT", "/matched"),
    ];
    me.list(
        "requests",
        &requests,
        columns,
        "you have no requests for a visit. `carecord visit request` makes one",
    );
    Ok(())
}

pub(super) async fn cancel(me: &Acting, thing: Thing) -> Outcome<()> {
    let requests = me.ask(async |person| person.my_requests().await).await?;
    let lasting = [RequestStatus::Open, RequestStatus::Matched];
    let lasting = requests.into_iter().filter(|request| lasting.contains(&request.status));
    let Request { id, .. } = meant(
        Sought::new("open or matched visit request", "visit requests").if_missing(
            "give the id of the request, and not that of its visit. `carecord visit requests` shows it, for the same --as",
        ),
        lasting,
        |it| it.id.to_string(),
        thing.id.as_deref(),
    )?;
    me.change(async |person| person.cancel_request(&id).await).await?;
    me.show("cancelled", &id);
    me.note("the request is cancelled. If you have paid a deposit, `carecord visit refund --help` shows how to get it back");
    Ok(())
}

pub(super) async fn waiting(me: &Acting, pool: Pool) -> Outcome<()> {
    let mut requests = me.ask(async |person| person.open_requests(pool.specialty).await).await?;
    requests.sort_by_key(|request| request.created);
    let columns = [
        ("REQUEST", "/id"),
        ("NEEDS", "/specialty"),
        ("URGENCY", "/urgency"),
        ("MINUTES", "/terms/minutes"),
        ("WAITS SINCE", "/created"),
    ];
    me.list("requests", &requests, columns, "no request for this specialty is waiting");
    Ok(())
}

pub(super) async fn pick(me: &Acting, step: Pick) -> Outcome<()> {
    let specialty = step.pool.specialty;
    let sought = Sought::new("free slot of yours", "visit offer").if_missing(
        "give the id that `carecord visit offer` printed, or offer a new slot with that command",
    );
    let free = async |person: &Person| person.free_slots(me.own_id()).await;
    let ids = async || me.ids_across_homes(free, |free| free.slot.id).await;
    let slot = whole_id(sought, &step.slot, ids).await?;
    let in_its_pool = async |person: &Person| {
        person.for_object("slot", slot.as_str()).await?.open_requests(specialty).await
    };
    let waiting = me.ask(in_its_pool).await?;
    let request = meant(
        Sought::new("request that waits for this specialty", "visit waiting SPECIALTY"),
        waiting,
        |it| it.id.to_string(),
        step.request.as_deref(),
    )?;
    let pick = async |person: &Person| person.pick_request(&request.id, &slot, step.because).await;
    let visit = me.change(pick).await?;
    me.show("visit", &visit);
    Ok(())
}

fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| from_sdk(&error))
}
