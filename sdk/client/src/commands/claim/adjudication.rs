//! Deciding claims, and the manual steps of their life cycle.

use carecord_health::claims::Claim;
use carecord_health::claims::api::{ClaimExplanation, ClaimQuery};
use clap::Args;
use serde_json::{Value, json};

use super::options::{NamedClaim, OptionalPlans, Plans};
use super::report::{cell, document, in_words, print, print_batch};
use crate::claims::{Batch, Client, Located};
use crate::commands::acting::{Acting, Sought, meant};
use crate::error::Outcome;
use crate::output::table;

#[derive(Debug, Args)]
pub(super) struct Adjudicate {
    #[command(flatten)]
    plans: Plans,
    /// Show how each claim would be decided if it were the next, and record no decision.
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Args)]
pub(super) struct Change {
    #[command(flatten)]
    claim: NamedClaim,
    /// The reason, which the insurer, the hospital and the member can read.
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
}

#[derive(Debug, Args)]
pub(super) struct Pend {
    #[command(flatten)]
    claim: NamedClaim,
    /// What is missing. The hospital and the member can read it.
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

#[derive(Debug, Args)]
pub(super) struct Release {
    #[command(flatten)]
    claim: NamedClaim,
    /// What you have checked. The hospital and the member can read it.
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

#[derive(Debug, Args)]
pub(super) struct Deny {
    #[command(flatten)]
    claim: NamedClaim,
    /// The reason, which the hospital and the member can read.
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// The member owes the charge. By default the hospital writes it off.
    #[arg(long)]
    member_pays: bool,
}

#[derive(Debug, Args)]
pub(super) struct Clear {
    /// Claim numbers, ids, or unique prefixes of ids. Optional if only one claim is flagged.
    id: Vec<String>,
    /// Release all flagged claims, whatever their flags.
    #[arg(long, conflicts_with = "id")]
    all: bool,
    #[command(flatten)]
    plans: OptionalPlans,
}

pub(super) async fn adjudicate(me: &Acting, step: Adjudicate) -> Outcome<()> {
    let client = step.plans.connect(me)?;
    let batch = client.decide_all(step.dry_run).await?;
    let mut value = document("decisions", &Vec::from_iter(batch.done.iter().map(decision)));
    if step.dry_run {
        value["dryRun"] = true.into();
        me.output.text("Dry run: no decision is recorded.");
    }
    print_batch(me, value, &batch, || decisions_table(me, &batch.done))
}

fn decision(decided: &ClaimExplanation) -> Value {
    let ClaimExplanation { entry, number, currency, totals, lines, overpaid, .. } = decided;
    json!({
        "claim": entry.claim.id, "patient": entry.claim.patient, "number": number, "state": entry.state,
        "currency": currency, "totals": totals, "lines": lines, "overpaid": overpaid,
    })
}

/// Scripts read the first six columns, so their order and their unit are fixed.
fn decisions_table(me: &Acting, decided: &[ClaimExplanation]) -> String {
    let names = me.session.names();
    let row = |it: &ClaimExplanation| {
        [
            it.entry.claim.id.to_string(),
            names.of(&it.entry.claim.patient),
            it.totals.submitted.to_string(),
            it.totals.insurer.to_string(),
            it.totals.patient.to_string(),
            it.totals.write_off.to_string(),
            cell(it.number.as_ref()),
            in_words(it.lines.iter().flat_map(|line| &line.reasons)),
        ]
    };
    table(
        [
            "CLAIM",
            "PATIENT",
            "BILLED (MINOR UNITS)",
            "INSURER PAYS",
            "PATIENT PAYS",
            "WRITTEN OFF",
            "NUMBER",
            "REASONS",
        ],
        decided.iter().map(row),
    )
}

pub(super) async fn void(me: &Acting, step: Change) -> Outcome<()> {
    let (client, claim) = step.claim.find(me).await?;
    print_state(me, &client.void(&claim, &step.reason.unwrap_or_default()).await?, "voided");
    Ok(())
}

pub(super) async fn reopen(me: &Acting, step: Change) -> Outcome<()> {
    let (client, claim) = step.claim.find(me).await?;
    print_state(me, &client.reopen(&claim, &step.reason.unwrap_or_default()).await?, "reopened");
    Ok(())
}

pub(super) async fn pend(me: &Acting, step: Pend) -> Outcome<()> {
    let (client, claim) = step.claim.find(me).await?;
    print_state(me, &client.pend(&claim, &step.reason).await?, "pended");
    Ok(())
}

pub(super) async fn release(me: &Acting, step: Release) -> Outcome<()> {
    let (client, claim) = step.claim.find(me).await?;
    print_state(me, &client.release(&claim, &step.reason).await?, "released for adjudication");
    Ok(())
}

pub(super) async fn deny(me: &Acting, step: Deny) -> Outcome<()> {
    let (client, claim) = step.claim.find(me).await?;
    print_state(me, &client.deny(&claim, &step.reason, step.member_pays).await?, "denied");
    Ok(())
}

fn print_state(me: &Acting, claim: &Claim, state: &str) {
    print(me, "claim", claim, || {
        format!("claim {} of {} is {state}", claim.id, me.session.names().of(&claim.patient))
    });
}

pub(super) async fn clear(me: &Acting, step: Clear) -> Outcome<()> {
    let (client, mut batch) = (step.plans.connect(me)?, Batch::default());
    for claim in step.chosen(&client).await? {
        batch.add(&claim.claim().id, client.clear(&claim).await);
    }
    let value = match batch.done.as_slice() {
        [only] if !step.all && step.id.len() < 2 => document("claim", only),
        _ => document("claims", &batch.done),
    };
    print_batch(me, value, &batch, || {
        let names = me.session.names();
        let row = |it: &Claim| [it.id.to_string(), names.of(&it.patient)];
        table(["CLEARED CLAIM", "PATIENT"], batch.done.iter().map(row))
    })
}

impl Clear {
    async fn chosen(&self, client: &Client) -> Outcome<Vec<Located>> {
        let mut flagged = client.list(&ClaimQuery::default()).await?;
        flagged.retain(|it| !it.claim().flags.is_empty());
        if self.all {
            return Ok(flagged);
        }
        let one = |given: Option<&str>| {
            let ids = flagged.iter().map(|it| it.claim().id.clone());
            meant(Sought::new("flagged claim", "claim list"), ids, ToString::to_string, given)
        };
        let mut ids = if self.id.is_empty() { vec![one(None)?] } else { Vec::new() };
        for name in &self.id {
            ids.push(one(Some(client.find(name).await?.claim().id.as_str()))?);
        }
        flagged.retain(|it| ids.contains(&it.claim().id));
        Ok(flagged)
    }
}
