//! Consent that is passed on: from one practitioner to the next, under the patient's grant.

use carecord_health::consent::{Grant, Grantee, NewReferral, Referral, ReferralStatus};
use carecord_health::vocabulary::Verb;
use carecord_sdk::health::{Person, random_id};
use clap::Args;

use crate::commands::acting::{Acting, Nothing, Sought, Thing};
use crate::error::{Exit, Outcome};
use crate::session::from_sdk;

const NEEDS_MAY_REFER: &str = "a referral needs a current grant from the patient with `--may-refer`. `carecord consent permissions` lists your grants";

#[derive(Debug, Args)]
pub(in crate::commands) struct Passed {
    #[command(flatten)]
    grant: Thing,
    /// The practitioner to refer to: a user name or an id.
    #[arg(long)]
    to: String,
}

/// Passes on what the caller may read, for as long as they may.
pub(super) async fn refer(me: &Acting, step: Passed) -> Outcome<()> {
    let own = me.own_id().clone();
    let grants = async |person: &Person| person.grants_for_me().await;
    let mine = |grant: &Grant| {
        let to_me = matches!(&grant.grantee, Grantee::Subject { subject } if *subject == own);
        (to_me && grant.delegate.is_some() && grant.revoked.is_none()).then(|| grant.id.clone())
    };
    let selected = me
        .select(
            (
                Sought::new("grant that lets you refer the patient", "consent permissions"),
                step.grant.id.as_deref(),
            ),
            grants,
            mine,
        )
        .await;
    let (me, grant) = selected.map_err(|failure| match failure.kind() {
        Exit::NotFound => failure.hint(NEEDS_MAY_REFER),
        _ => failure,
    })?;
    let new = NewReferral {
        id: random_id().map_err(|error| from_sdk(&error))?,
        grant: grant.id,
        to: me.id_of(&step.to)?,
        verbs: vec![Verb::Read],
        purposes: grant.purposes,
        scope: None,
        until: grant.until,
        delegate: None,
    };
    me.show("referral", &me.change(async |person| person.refer_once(&new).await).await?);
    Ok(())
}

pub(super) async fn referrals(me: &Acting, _: Nothing) -> Outcome<()> {
    let columns = [
        ("REFERRAL", "/grant/id"),
        ("FROM", "/from"),
        ("PATIENT", "/grant/patient"),
        ("STATE", "/status"),
        ("UNTIL", "/grant/until"),
    ];
    let (all, complete) = me.across_homes(received).await?;
    me.list_partial(
        "referrals",
        (&Vec::from_iter(all.into_iter().map(|(_, it)| it)), complete),
        columns,
        "you have neither sent nor received a referral",
    )
}

pub(super) async fn accept(me: &Acting, thing: Thing) -> Outcome<()> {
    let offered =
        |it: &Referral| (it.status == ReferralStatus::Offered).then(|| it.grant.id.clone());
    let (me, referral) = me
        .select(
            (Sought::new("unanswered referral", "consent referrals"), thing.id.as_deref()),
            received,
            offered,
        )
        .await?;
    let id = &referral.grant.id;
    me.show("grant", &me.change(async |person| person.accept_referral(id).await).await?);
    Ok(())
}

async fn received(person: &Person) -> Result<Vec<Referral>, carecord_sdk::Error> {
    person.my_referrals().await
}
