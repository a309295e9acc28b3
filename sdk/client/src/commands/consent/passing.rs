//! Consent that is passed on: from one practitioner to the next, under the patient's grant.

use carecord_health::consent::{Grantee, NewReferral, Referral, ReferralStatus};
use carecord_health::vocabulary::Verb;
use carecord_sdk::health::random_id;
use clap::Args;

use crate::commands::acting::{Acting, Nothing, Thing, meant};
use crate::error::Outcome;
use crate::session::from_sdk;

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
    let grants = me.ask(async |person| person.grants_for_me().await).await?;
    let mine = grants.into_iter().filter(|grant| {
        let to_me = matches!(&grant.grantee, Grantee::Subject { subject } if *subject == own);
        to_me && grant.delegate.is_some() && grant.revoked.is_none()
    });
    let grant = meant("grant", mine, |grant| grant.id.to_string(), step.grant.id.as_deref())?;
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
    me.list("referrals", &told(me).await?, columns);
    Ok(())
}

pub(super) async fn accept(me: &Acting, thing: Thing) -> Outcome<()> {
    let offered = told(me).await?.into_iter().filter(|it| it.status == ReferralStatus::Offered);
    let referral = meant("referral", offered, |it| it.grant.id.to_string(), thing.id.as_deref())?;
    let id = &referral.grant.id;
    me.show("grant", &me.change(async |person| person.accept_referral(id).await).await?);
    Ok(())
}

async fn told(me: &Acting) -> Outcome<Vec<Referral>> {
    me.ask(async |person| person.my_referrals().await).await
}
