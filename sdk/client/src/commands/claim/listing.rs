//! `claim list`.

use carecord_health::calendar;
use carecord_health::claims::api::{ClaimEntry, ClaimExplanation, ClaimQuery, ClaimState};
use carecord_sdk::fhir::date::date;
use clap::Args;
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use super::options::{Connection, OptionalPlans};
use super::report::{cell, money, period, print};
use crate::claims::{Client, Located};
use crate::commands::acting::{Acting, spelt};
use crate::error::Outcome;
use crate::output::table;

/// Claims whose details are read at the same time.
const CLAIMS_AT_ONCE: usize = 8;
/// Characters of an id that a wide table shows. Commands accept such a prefix.
const ID_PREFIX: usize = 10;

#[derive(Debug, Args)]
pub(super) struct List {
    /// Only the claims of this member: a user name or an id.
    #[arg(long)]
    patient: Option<String>,
    /// Only claims in this state: submitted, pended, adjudicated, denied, appealed, reopened, voided or closed.
    #[arg(long, value_parser = spelt::<ClaimState>)]
    state: Option<ClaimState>,
    /// Show claim numbers, dates of service and amounts. --plan implies this, and lists only that plan's claims.
    #[arg(long)]
    details: bool,
    #[command(flatten)]
    plans: OptionalPlans,
}

pub(super) async fn list(me: &Acting, step: List) -> Outcome<()> {
    let client = step.plans.connect(me)?;
    let patient = step.patient.as_deref().map(|name| me.id_of(name)).transpose()?;
    let mut claims = client.list(&ClaimQuery { patient, ..ClaimQuery::default() }).await?;
    claims.retain(|it| step.state.is_none_or(|state| it.entry.state == state));
    let mut values = Vec::from_iter(claims.iter().map(|it| summary(&it.entry)));
    if !step.details && client.plan_files().is_empty() {
        print(me, "claims", &values, || summary_table(me, &claims));
        return Ok(());
    }
    let details = explanations(me, &client, &claims).await?;
    for (value, details) in values.iter_mut().zip(&details) {
        let details = json!(details);
        for key in ["number", "currency", "totals", "paid", "overpaid"] {
            value[key] = details[key].clone();
        }
    }
    print(me, "claims", &values, || details_table(me, &client, &claims, &details));
    Ok(())
}

/// The explanation of each claim. It is absent, with a warning, if the caller cannot open it.
pub(super) async fn explanations(
    me: &Acting,
    client: &Client,
    claims: &[Located],
) -> Outcome<Vec<Option<ClaimExplanation>>> {
    let explain = async |claim: &Located| match client.explanation(claim).await {
        Err(failure) if !failure.is_of_network() => {
            let (id, why) = (&claim.claim().id, failure.in_one_line());
            me.output.warning(&format!("the amounts of claim {id} are not shown: {why}"));
            Ok(None)
        }
        explained => explained.map(Some),
    };
    stream::iter(claims).map(explain).buffered(CLAIMS_AT_ONCE).try_collect().await
}

fn summary(entry: &ClaimEntry) -> Value {
    let mut value = json!(entry.claim);
    value["state"] = json!(entry.state);
    value["version"] = json!(entry.version);
    value["payee"] = json!(entry.payee);
    value["payment"] = json!(payment(entry));
    value
}

/// Where the payment of a claim stands. An undecided claim has none.
pub(super) fn payment(entry: &ClaimEntry) -> Option<&'static str> {
    match entry.unsettled.as_slice() {
        _ if entry.waiting || entry.state == ClaimState::Pended => None,
        [] if matches!(entry.state, ClaimState::Voided | ClaimState::Closed) => Some("cancelled"),
        // Not "settled": the remittance may have carried a debt forward.
        [] => Some("remitted"),
        open if open.iter().any(|it| it.overpaid) => Some("overpaid"),
        // A denial waits to be reported in a remittance, but nothing is owed.
        _ if entry.state == ClaimState::Denied => Some("none"),
        _ if entry.claim.flags.is_empty() => Some("due"),
        _ => Some("held"),
    }
}

pub(super) fn flags(entry: &ClaimEntry) -> Option<String> {
    let words = Vec::from_iter(entry.claim.flags.iter().map(|flag| flag.as_str()));
    (!words.is_empty()).then(|| words.join(","))
}

fn summary_table(me: &Acting, claims: &[Located]) -> String {
    let names = me.session.names();
    let row = |Located { entry, .. }: &Located| {
        [
            entry.claim.id.to_string(),
            entry.state.as_str().to_owned(),
            names.of(&entry.claim.patient),
            names.of(&entry.claim.practitioner),
            names.of_organisation(entry.claim.insurer.as_str()),
            cell(flags(entry)),
            date(calendar::day(entry.claim.submitted)),
            cell(payment(entry)),
        ]
    };
    table(
        ["CLAIM", "STATE", "PATIENT", "PRACTITIONER", "INSURER", "FLAGS", "RECEIVED", "PAYMENT"],
        claims.iter().map(row),
    )
}

fn details_table(
    me: &Acting,
    client: &Connection,
    claims: &[Located],
    details: &[Option<ClaimExplanation>],
) -> String {
    let names = me.session.names();
    let row = |(Located { entry, .. }, details): (&Located, &Option<ClaimExplanation>)| {
        let (details, plan) = (details.as_ref(), &entry.claim.plan);
        let currency = details.map(|it| client.currency(plan, &it.currency));
        let decided = details.filter(|it| it.decided);
        [
            entry.claim.id.as_str().chars().take(ID_PREFIX).collect(),
            cell(details.and_then(|it| it.number.as_ref())),
            names.of(&entry.claim.patient),
            cell(details.and_then(days_of_service)),
            entry.state.as_str().to_owned(),
            cell(details.map(|it| money(&currency, it.totals.submitted))),
            cell(decided.map(|it| money(&currency, it.totals.insurer))),
            cell(decided.map(|it| money(&currency, it.totals.patient))),
            cell(payment(entry)),
            cell(flags(entry)),
        ]
    };
    table(
        [
            "CLAIM", "NUMBER", "PATIENT", "SERVICE", "STATE", "BILLED", "INSURER", "MEMBER",
            "PAYMENT", "FLAGS",
        ],
        claims.iter().zip(details).map(row),
    )
}

fn days_of_service(claim: &ClaimExplanation) -> Option<String> {
    let days = || claim.lines.iter().flat_map(|line| [line.from, line.until]).flatten();
    Some(period(days().min()?, days().max()?))
}
