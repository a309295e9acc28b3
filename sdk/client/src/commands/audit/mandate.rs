//! `carecord audit allow`, `approve`, `name-regulator`, `end` and `mandates`.

use carecord_health::NAME;
use carecord_health::audit::{Mandate, NewMandate};
use carecord_health::ids::MspId;
use carecord_health::vocabulary::{Decision, Role};
use carecord_sdk::health::{calls, random_id};
use clap::Args;
use serde_json::json;

use super::moment;
use crate::clock::now_unix_s;
use crate::commands::acting::Acting;
use crate::commands::record::parse_id;
use crate::commands::target::{Caller, Purposeful};
use crate::error::Outcome;
use crate::homes::across;
use crate::output::{Output, table};
use crate::session::from_sdk;
use crate::wallet::Wallet;

const DAY_S: i64 = 86_400;

#[derive(Debug, Args)]
pub(in crate::commands) struct Allow {
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    purpose: Purposeful,
    /// The auditor: a user name or an id.
    #[arg(long)]
    to: String,
    /// Organisation whose audit log may be read (regulator).
    #[arg(long, alias = "organization", value_name = "NAME")]
    organisation: Option<String>,
    /// Number of days for which it is valid.
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..=366))]
    days: u32,
    /// How many days of past entries the auditor may read.
    #[arg(long, default_value_t = 0, value_name = "DAYS")]
    back: u32,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Named {
    #[command(flatten)]
    caller: Caller,
    /// Id of the audit authorisation.
    mandate: String,
}

#[derive(Debug, Args)]
pub(in crate::commands) struct Vote {
    /// Name of the organisation. It is a regulator while more than half of the members vote for it.
    organisation: String,
    /// Withdraw your organisation's vote.
    #[arg(long)]
    withdraw: bool,
}

// === impl Allow ===

impl Allow {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        self.caller.placed(self.allow(output).await)
    }

    async fn allow(&self, output: Output) -> Outcome<()> {
        let session = self.caller.open()?;
        let person = self.caller.person(&session).await?;
        let org = match &self.organisation {
            None => None,
            Some(name) => MspId::new(session.file().organisation(name)?.msp_id.clone()),
        };
        let now = now_unix_s();
        let new = NewMandate {
            id: random_id().map_err(|error| from_sdk(&error))?,
            auditor: Wallet::id_of(&session, &self.to)?,
            org,
            purpose: self.purpose.purpose(Some(Role::Auditor))?,
            since: now - i64::from(self.back) * DAY_S,
            until: now + i64::from(self.days) * DAY_S,
        };
        let mandate = person.give_mandate(&new).await.map_err(|error| from_sdk(&error))?;
        show(output, &mandate, || match &mandate.org {
            None => format!("mandate {} lets {} read your audit log", mandate.id, self.to),
            Some(org) => format!(
                "mandate {} for the audit log of {org} waits for another organisation: `carecord audit approve`",
                mandate.id
            ),
        });
        Ok(())
    }
}

// === impl Named ===

impl Named {
    pub(super) async fn approve(self, output: Output) -> Outcome<()> {
        let approved = async {
            let session = self.caller.open()?;
            let contract = self.caller.contract(&session, NAME)?;
            let approve = calls::audit::approve_mandate(&parse_id(&self.mandate)?);
            approve.send(&contract).await.map_err(|error| from_sdk(&error))
        };
        let mandate: Mandate = self.caller.placed(approved.await)?;
        show(output, &mandate, || format!("mandate {} holds", mandate.id));
        Ok(())
    }

    pub(super) async fn end(self, output: Output) -> Outcome<()> {
        let ended = async {
            let session = self.caller.open()?;
            let person = self.caller.person(&session).await?;
            let mandate = person.end_mandate(&parse_id(&self.mandate)?).await;
            mandate.map_err(|error| from_sdk(&error))
        };
        let mandate = self.caller.placed(ended.await)?;
        show(output, &mandate, || format!("mandate {} has ended", mandate.id));
        Ok(())
    }
}

pub(super) async fn vote(me: &Acting, vote: Vote) -> Outcome<()> {
    let org = me.msp_of(&vote.organisation)?;
    let decision = if vote.withdraw { Decision::Deny } else { Decision::Permit };
    let votes = me.change(async |it| it.call(calls::audit::name_regulator(&org, &decision)).await);
    me.show("regulator", &votes.await?);
    Ok(())
}

pub(super) async fn list(caller: &Caller, output: Output) -> Outcome<()> {
    let session = caller.open()?;
    let person = caller.person(&session).await?;
    super::warn_of_pending(&person, output).await;
    let (mandates, complete) = across(&person, async |it| it.my_mandates().await).await?;
    output.result(&json!({"schema": "carecord.mandates/v1", "mandates": mandates}), || {
        let (now, names) = (now_unix_s(), session.names());
        let row = |mandate: &Mandate| {
            let trail = match (&mandate.patient, &mandate.org) {
                (Some(patient), _) => names.of(patient),
                (None, org) => org.as_ref().map(ToString::to_string).unwrap_or_default(),
            };
            let state = match mandate.holds(now) {
                true => "holds",
                false if mandate.ended.is_some() || mandate.until <= now => "ended",
                false => "waits",
            };
            [
                mandate.id.to_string(),
                trail,
                moment(mandate.since),
                moment(mandate.until),
                state.to_owned(),
            ]
        };
        table(["MANDATE", "TRAIL OF", "ACTS SINCE", "UNTIL", "STATE"], mandates.iter().map(row))
    });
    complete
}

fn show(output: Output, mandate: &Mandate, said: impl FnOnce() -> String) {
    output.result(&json!({"schema": "carecord.mandate/v1", "mandate": mandate}), said);
}
