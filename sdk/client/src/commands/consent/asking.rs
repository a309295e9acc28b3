//! Consent that somebody asks for, and why something is permitted.

use std::sync::Arc;

use carecord_health::consent::{Grant, NewRequest};
use carecord_health::vocabulary::{Decision, Purpose, Role, Verb};
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::{Person, calls, random_id};
use clap::Args;

use crate::clock::now_unix_s;
use crate::commands::Found;
use crate::commands::acting::{Acting, Nothing, Sought, Thing, meant};
use crate::commands::target::Purposeful;
use crate::error::Outcome;
use crate::homes::across;
use crate::session::from_sdk;

const DAY_S: i64 = 86_400;
const COLUMNS: [(&str, &str); 5] = [
    ("GRANT", "/id"),
    ("PATIENT", "/patient"),
    ("TO", "/grantee/subject"),
    ("PURPOSES", "/purposes"),
    ("UNTIL", "/until"),
];

#[derive(Debug, Args)]
pub(in crate::commands) struct Ask {
    /// The patient: a user name or an id.
    #[arg(long, alias = "of")]
    patient: String,
    #[command(flatten)]
    purpose: Purposeful,
    /// Number of days of access to request.
    #[arg(long, default_value_t = 30)]
    days: u32,
    /// Request a payment grant on this channel, visible to all its members. Use it for a plan without a circle.
    #[arg(long)]
    no_circle: bool,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct About {
    #[command(flatten)]
    record: Thing,
    /// The reader to check: a user name or an id.
    #[arg(long)]
    by: String,
    #[command(flatten)]
    purpose: Purposeful,
}

pub(super) async fn request(me: &Acting, step: Ask, found: Found) -> Outcome<()> {
    let role = me.role_of(me.own_id()).await?;
    let new = NewRequest {
        id: random_id().map_err(|error| from_sdk(&error))?,
        patient: me.id_of(&step.patient)?,
        verbs: vec![Verb::Read],
        purposes: vec![step.purpose.granted_to(role)?],
        scope: None,
        from: None,
        until: now_unix_s() + i64::from(step.days) * DAY_S,
        delegate: None,
    };
    let mut there = me.clone();
    if (role, &new.purposes[..]) == (Role::Insurer, &[Purpose::Payment]) && !step.no_circle {
        let home = me.at_home(&new.patient).await?.msp;
        there = me
            .between([&me.user.organisation, me.session.file().name_of(home.as_str())?], found)
            .await?;
        there.enter(&new.patient).await?;
    }
    let ask = async |person: &Person| match person.call(calls::consent::request_once(&new)).await {
        Err(error) if error.is_refused(NO_SUCH_FUNCTION) => person.request_consent(&new).await,
        asked => asked,
    };
    me.show("request", &Box::pin(there.change(ask)).await?);
    Ok(())
}

pub(super) async fn requests(me: &Acting, _: Nothing) -> Outcome<()> {
    let (requests, is_incomplete) =
        me.joined_readable(async |p| p.consent_requests().await).await?;
    me.list_beside(
        "requests",
        &requests,
        COLUMNS,
        serde_json::json!({"incomplete": is_incomplete}),
    );
    if !is_incomplete {
        me.note_if_empty(
            &requests,
            "no request for access is open. A doctor makes one with `carecord consent request`",
        );
    }
    Ok(())
}

pub(super) async fn approve(me: &Acting, thing: Thing) -> Outcome<()> {
    let (there, asked) = asked(me, &thing).await?;
    there.enter(me.own_id()).await?;
    let grant = there.change(async |person| person.approve_request(&asked.id).await).await?;
    me.show("grant", &grant);
    super::ending::note_if_lifted(me, &there, None, &grant).await;
    Ok(())
}

pub(super) async fn reject(me: &Acting, thing: Thing) -> Outcome<()> {
    let (me, asked) = asked(me, &thing).await?;
    me.change(async |person| person.reject_request(&asked.id).await).await?;
    me.show("rejected", &asked);
    Ok(())
}

/// What the caller may do, as somebody whom patients permitted something.
pub(super) async fn permissions(me: &Acting, _: Nothing) -> Outcome<()> {
    let places = me.gather_readable(async |person| Ok(vec![person.clone()])).await?;
    let (mut grants, mut complete) = (Vec::new(), Ok(()));
    for (_, person) in &places.items {
        let (found, answered) = across(person, async |it| it.grants_for_me().await).await?;
        grants.extend(found);
        complete = complete.and(answered);
    }
    let is_incomplete = places.is_incomplete || complete.is_err();
    me.list_beside("grants", &grants, COLUMNS, serde_json::json!({"incomplete": is_incomplete}));
    if !is_incomplete {
        me.note_if_empty(&grants, "no patient has granted you access. `carecord consent request --patient NAME` asks for it");
    }
    complete
}

pub(super) async fn explain(me: &Acting, step: About) -> Outcome<()> {
    let records =
        me.candidates(step.record.id.as_deref(), async |person| person.my_records().await).await?;
    let (me, record) = meant(
        Sought::new("record of yours", "record list"),
        records,
        |(_, it)| it.id.to_string(),
        step.record.id.as_deref(),
    )?;
    let reader = me.id_of(&step.by)?;
    let purpose = step.purpose.purpose(Some(me.role_of(&reader).await?))?;
    let told =
        me.ask(async |person| person.explain(&record.id, &reader, Verb::Read, purpose).await);
    let told = told.await?;
    me.show("explanation", &told);
    if told.decision == Decision::Permit {
        me.note("this does not check the reader's certificate: one that is revoked or has expired opens nothing");
    }
    Ok(())
}

async fn asked(me: &Acting, thing: &Thing) -> Outcome<(Arc<Acting>, Grant)> {
    let requests =
        me.candidates(thing.id.as_deref(), async |person| person.consent_requests().await).await?;
    meant(
        Sought::new("unanswered access request", "consent requests"),
        requests,
        |(_, request)| request.id.to_string(),
        thing.id.as_deref(),
    )
}
