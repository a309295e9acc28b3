//! `claim show` and `claim export`.

use std::path::PathBuf;

use carecord_health::claims::api::ClaimExplanation;
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::response::Report;
use clap::{Args, ValueEnum};
use serde_json::json;

use super::lines::Lines;
use super::listing::{flags, payment};
use super::options::NamedClaim;
use super::report::{cell, document, fields, money, plain};
use crate::claims::Explained;
use crate::clock::{moment, now_unix_s};
use crate::commands::acting::Acting;
use crate::error::Outcome;
use crate::output::table;
use crate::state::replace_secret;
use crate::wallet::Names;

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Resource {
    /// The insurer's answer to the provider.
    ClaimResponse,
    /// The statement for the member.
    ExplanationOfBenefit,
}

#[derive(Debug, Args)]
pub(super) struct Export {
    #[command(flatten)]
    claim: NamedClaim,
    /// The FHIR R4 resource to write.
    #[arg(long, value_enum, default_value = "explanation-of-benefit")]
    format: Resource,
    /// File to write it to. Default: standard output.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

pub(super) async fn export(me: &Acting, step: Export) -> Outcome<()> {
    let (client, claim) = step.claim.find(me).await?;
    let explained = client.explain(&claim).await?;
    let report = Report {
        explanation: &explained.explanation,
        services: &explained.services,
        claim_type: explained.claim_type.as_deref(),
        currency: &explained.currency,
        created: now_unix_s(),
    };
    let stated = client.stated_lines(&claim).await?;
    let text = match step.format {
        Resource::ClaimResponse => report.claim_response_stating(&stated),
        Resource::ExplanationOfBenefit => report.explanation_of_benefit_stating(&stated),
    };
    match &step.out {
        Some(path) => replace_secret(path, text.as_bytes()),
        None => me.output.whole(|out| writeln!(out, "{text}")),
    }
}

pub(super) async fn show(me: &Acting, named: NamedClaim) -> Outcome<()> {
    let (client, located) = named.find(me).await?;
    let Explained { explanation: claim, services, currency, .. } = client.explain(&located).await?;
    let breakdown = client.breakdown(&located).await?;
    let stated = client.stated_lines(&located).await?;
    let mut value = document("explanation", &claim);
    value["stated"] = json!(stated);
    value["services"] = json!(services);
    value["breakdown"] = json!(breakdown);
    me.output.result(&value, || {
        let view = View { claim: &claim, currency, names: me.session.names() };
        let lines = Lines {
            lines: &claim.lines,
            services: &services,
            benefits: &breakdown.benefits,
            stated: &stated,
            currency: &view.currency,
            decided: claim.decided,
        };
        let parts = [
            view.heading(),
            view.totals(breakdown.patient_paid),
            lines.table(),
            lines.reasons(),
            view.history(),
        ];
        Vec::from_iter(parts.into_iter().filter(|it| !it.is_empty())).join("\n\n")
    });
    if claim.settlements.iter().any(|it| it.amount < 0) {
        me.note("an overpayment was charged back. `carecord claim overpayments` shows the payee and the insurer what is still owed");
    }
    Ok(())
}

/// A claim as people read it.
struct View<'a> {
    claim: &'a ClaimExplanation,
    currency: Currency,
    names: Names,
}

impl View<'_> {
    fn heading(&self) -> String {
        let ClaimExplanation { entry, number, reason, .. } = self.claim;
        let provisional = if entry.provisional.is_some() { " (provisional)" } else { "" };
        fields([
            ("Claim", number.clone()),
            ("Id", Some(entry.claim.id.to_string())),
            ("Member", Some(self.names.of(&entry.claim.patient))),
            ("Hospital", Some(entry.claim.provider.to_string())),
            ("Insurer", Some(entry.claim.insurer.to_string())),
            ("State", Some(format!("{}{provisional}", entry.state.as_str()))),
            ("Reason", reason.clone().filter(|it| !it.is_empty())),
            ("Flags", flags(entry)),
            ("Payee", Some(self.names.of(&entry.payee))),
            ("Payment", payment(entry).map(str::to_owned)),
        ])
    }

    fn totals(&self, collected: u64) -> String {
        let ClaimExplanation { totals, decided, paid, overpaid, .. } = self.claim;
        let width = money(&self.currency, totals.submitted.max(*paid)).len();
        let amount = |minor: u64| format!("{:>width$}", money(&self.currency, minor));
        let if_any = |minor: u64| (minor > 0).then(|| amount(minor));
        fields([
            ("Billed", Some(amount(totals.submitted))),
            ("Written off", if_any(totals.write_off)),
            ("Other insurer paid", if_any(totals.other_payer)),
            ("Insurer pays", decided.then(|| amount(totals.insurer))),
            ("Member owes", decided.then(|| amount(totals.patient))),
            ("  Copay", if_any(totals.copay)),
            ("  Deductible", if_any(totals.deductible)),
            ("  Coinsurance", if_any(totals.coinsurance)),
            ("  Not covered", if_any(totals.uncovered)),
            ("Member has paid", if_any(collected)),
            (
                "  Left to pay",
                if_any(totals.patient.saturating_sub(collected)).filter(|_| collected > 0),
            ),
            (
                "  To be refunded",
                if_any(collected.saturating_sub(totals.patient)).filter(|_| *decided),
            ),
            ("Insurer has paid", if_any(*paid)),
            ("Overpaid", if_any(*overpaid)),
        ])
    }

    fn history(&self) -> String {
        let steps = self.claim.history.iter().map(|step| {
            let event = format!("version {} {}", step.version, step.state.as_str());
            (Some(step.at), event, plain(step.reason.as_deref().unwrap_or_default()))
        });
        let payments = self.claim.settlements.iter().map(|it| {
            let verb = if it.amount < 0 { "charged back to" } else { "paid to" };
            let amount = money(&self.currency, it.amount.unsigned_abs());
            let note = it.remittance.as_ref().map(|id| format!("remittance {id}"));
            (
                it.at,
                format!("{amount} {verb} {}", self.names.of(&it.payee)),
                note.unwrap_or_default(),
            )
        });
        let mut events = Vec::from_iter(steps.chain(payments));
        events.sort_by_key(|(at, ..)| *at);
        let rows = events.into_iter().map(|(at, event, note)| [cell(at.map(moment)), event, note]);
        table(["WHEN", "EVENT", "NOTE"], rows)
    }
}
