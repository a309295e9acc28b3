//! `claim remittance`.

use std::path::PathBuf;

use carecord_health::claims::api::{RemittanceAdvice, RemittanceDetails, RemittanceLine};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::spreadsheet;
use clap::Args;

use super::options::{Connection, OptionalPlans};
use super::payments::{Payment, payment, payments_table};
use super::report::{cell, fields, in_words, money, plain, print};
use crate::clock::moment;
use crate::codes::Code;
use crate::commands::acting::{Acting, Sought, meant};
use crate::error::{Failure, Outcome};
use crate::output::table;
use crate::state::replace_secret;

#[derive(Debug, Args)]
pub(super) struct Remittances {
    /// The remittance's id, or a unique prefix of it. Default: all remittances.
    id: Option<String>,
    /// CSV file to write, with one row per claim.
    #[arg(long, value_name = "FILE", requires = "plan")]
    csv: Option<PathBuf>,
    /// Write a row for each service line and each adjustment instead.
    #[arg(long, requires = "csv")]
    lines: bool,
    #[command(flatten)]
    plans: OptionalPlans,
}

pub(super) async fn show(me: &Acting, step: Remittances) -> Outcome<()> {
    let client = step.plans.connect(me)?;
    let mut all = client.remittances().await?;
    all.sort_by_key(|it| it.remittance.at);
    if let Some(id) = &step.id {
        all = vec![meant(
            Sought::new("remittance", "claim remittance"),
            all,
            |it| it.remittance.id.to_string(),
            Some(id),
        )?];
    }
    let mut advices = Vec::new();
    for details in all.iter().filter(|_| step.id.is_some() || step.csv.is_some()) {
        advices.push(advice(me, &client, details).await?);
    }
    if let Some(path) = &step.csv {
        replace_secret(path, csv(&client, &advices, step.lines).await?.as_bytes())?;
    }
    let all = Payment::all(&client, &all).await?;
    match step.id.and_then(|_| advices.first().zip(all.first())) {
        Some((advice, paid)) => {
            print(me, "remittance", advice, || describe(me, &client, advice, &paid.currency))
        }
        None => {
            let values = Vec::from_iter(all.iter().map(payment));
            print(me, "remittances", &values, || payments_table(me, &all));
        }
    }
    Ok(())
}

async fn advice(
    me: &Acting,
    client: &Connection,
    details: &RemittanceDetails,
) -> Outcome<RemittanceAdvice> {
    let id = &details.remittance.id;
    let advice = client.remittance_advice(id).await?;
    for claim in &advice.missing {
        me.output.warning(&format!(
            "remittance {id} lacks the amount of claim {claim}: its plan file was not given, or an earlier version paid it"
        ));
    }
    Ok(advice)
}

async fn csv(client: &Connection, advices: &[RemittanceAdvice], by_line: bool) -> Outcome<String> {
    let (currency, mut itemised) = (only_currency(client)?, Vec::new());
    for advice in advices {
        let RemittanceDetails { remittance, plan, .. } = &advice.details;
        let services =
            if by_line { client.remitted_services(&remittance.id).await? } else { Vec::new() };
        let stated = client.stated_claims(plan, &remittance.id).await?;
        itemised.push((advice.clone(), services, stated));
    }
    let write =
        if by_line { spreadsheet::stated_service_lines } else { spreadsheet::stated_remittance };
    Ok(write(&itemised, &currency))
}

fn only_currency(client: &Connection) -> Outcome<Currency> {
    let currency = client.plan()?.currency();
    if client.plan_files().iter().any(|file| file.currency() != currency) {
        return Err(Failure::new(Code::Argument, "the plans are billed in different currencies")
            .hint("write one CSV file for each currency"));
    }
    Ok(currency)
}

fn describe(me: &Acting, client: &Connection, advice: &RemittanceAdvice, paid_in: &str) -> String {
    let RemittanceDetails { remittance, plan, reference, offset, carried_forward, .. } =
        &advice.details;
    let (names, currency) = (me.session.names(), client.billed(plan));
    let if_any = |minor: u64| (minor > 0).then(|| money(&currency, minor));
    let heading = fields([
        ("Remittance", Some(remittance.id.to_string())),
        ("When", Some(moment(remittance.at))),
        ("Payee", Some(names.of(&remittance.practitioner))),
        ("Reference", reference.clone()),
        ("Earlier overpayments offset", if_any(*offset)),
        ("Overpayment carried forward", if_any(*carried_forward)),
        ("Total", i128::try_from(remittance.total.0).ok().map(|it| money(&currency, it))),
        ("Paid in", Some(paid_in.to_owned())),
    ]);
    let row = |line: &RemittanceLine| {
        [
            plain(line.number.as_deref().unwrap_or(line.claim.as_str())),
            names.of(&line.patient),
            money(&currency, line.totals.submitted),
            money(&currency, line.totals.patient),
            cell(if_any(line.paid_before)),
            money(&currency, line.amount),
            in_words(&line.reasons),
        ]
    };
    let headings =
        ["CLAIM", "PATIENT", "BILLED", "MEMBER OWES", "PAID BEFORE", "PAID NOW", "REASONS"];
    format!("{heading}\n\n{}", table(headings, advice.lines.iter().map(row)))
}
