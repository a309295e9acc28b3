//! `claim payee`.

use std::path::PathBuf;

use carecord_health::claims::api::ProviderPayee;
use carecord_sdk::health::calls;
use clap::Args;

use super::report::{cell, print};
use crate::claims::PlanFile;
use crate::commands::acting::Acting;
use crate::error::Outcome;
use crate::output::table;

#[derive(Debug, Args)]
pub(super) struct Payee {
    /// Practitioner of your hospital who is paid: a user name or an id. Without it, the payees are listed.
    #[arg(group = "change")]
    payee: Option<String>,
    /// Remove the payee.
    #[arg(long, group = "change")]
    remove: bool,
    /// The billing provider's identifier or reference on claims. Default: all providers without a payee of their own.
    #[arg(long, value_name = "IDENTIFIER", requires = "change")]
    provider: Option<String>,
    /// Any plan file of the insurer. The payee applies to all plans on that plan's channel.
    #[arg(long, value_name = "FILE")]
    plan: PathBuf,
}

pub(super) async fn set_or_list(me: &Acting, step: Payee) -> Outcome<()> {
    let (plan, hospital) = (PlanFile::read(&step.plan)?, me.msp_of(&me.user.organisation)?);
    let there = me.on(plan.circle_of(&hospital)?.unwrap_or(&me.channel))?;
    let payee = step.payee.as_deref().map(|name| me.id_of(name)).transpose()?;
    if let Some(payee) = &payee {
        there.enter(payee).await?;
    }
    let payees = if payee.is_some() || step.remove {
        let entry = ProviderPayee { provider: step.provider, payee };
        there.change(async |it| it.call(calls::claims::set_payee(&entry)).await).await?
    } else {
        there.ask(async |it| it.call(calls::claims::payees()).await).await?
    };
    print(me, "payees", &payees, || {
        let names = me.session.names();
        let row = |ProviderPayee { provider, payee }: &ProviderPayee| {
            [
                cell(provider.as_deref().or(Some("(default)"))),
                cell(payee.as_ref().map(|id| names.of(id))),
            ]
        };
        table(["PROVIDER", "PAYEE"], payees.iter().map(row))
    });
    Ok(())
}
