//! `claim show` and `claim export`.

use std::path::PathBuf;

use carecord_health::claims::api::{ClaimAmounts, ClaimExplanation, ExplainedLine};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::ServiceLine;
use carecord_sdk::fhir::reasons;
use carecord_sdk::fhir::response::Report;
use clap::{Args, ValueEnum};
use serde_json::json;

use super::listing::{flags, payment};
use super::options::NamedClaim;
use super::report::{cell, document, fields, money, period, plain};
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

async fn explain(me: &Acting, named: &NamedClaim) -> Outcome<Explained> {
    let (client, claim) = named.find(me).await?;
    client.explain(&claim).await
}

pub(super) async fn export(me: &Acting, step: Export) -> Outcome<()> {
    let explained = explain(me, &step.claim).await?;
    let report = Report {
        explanation: &explained.explanation,
        services: &explained.services,
        claim_type: explained.claim_type.as_deref(),
        currency: &explained.currency,
        created: now_unix_s(),
    };
    let text = match step.format {
        Resource::ClaimResponse => report.claim_response(),
        Resource::ExplanationOfBenefit => report.explanation_of_benefit(),
    };
    match &step.out {
        Some(path) => replace_secret(path, text.as_bytes()),
        None => me.output.whole(|out| writeln!(out, "{text}")),
    }
}

pub(super) async fn show(me: &Acting, named: NamedClaim) -> Outcome<()> {
    let Explained { explanation: claim, services, currency, .. } = explain(me, &named).await?;
    let mut value = document("explanation", &claim);
    value["services"] = json!(services);
    me.output.result(&value, || {
        let view = View { claim: &claim, currency, names: me.session.names() };
        let parts =
            [view.heading(), view.totals(), view.lines(&services), view.reasons(), view.history()];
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

    fn totals(&self) -> String {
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
            ("Insurer has paid", if_any(*paid)),
            ("Overpaid", if_any(*overpaid)),
        ])
    }

    fn lines(&self, services: &[ServiceLine]) -> String {
        let share = |minor: u64| cell(self.claim.decided.then(|| self.currency.format(minor)));
        let row = |(position, line): (usize, &ExplainedLine)| {
            let ClaimAmounts { submitted, allowed, insurer, patient, write_off, .. } = line.amounts;
            [
                line.sequence.to_string(),
                cell(line.from.zip(line.until).map(|(from, until)| period(from, until))),
                cell(services.get(position).map(code_with_modifiers)),
                cell((line.units > 0).then_some(line.units)),
                self.currency.format(submitted),
                share(allowed),
                share(insurer),
                share(patient),
                share(write_off),
            ]
        };
        table(
            [
                "LINE",
                "DATE",
                "SERVICE",
                "UNITS",
                "BILLED",
                "ALLOWED",
                "INSURER",
                "MEMBER",
                "WRITTEN OFF",
            ],
            self.claim.lines.iter().enumerate().map(row),
        )
    }

    fn reasons(&self) -> String {
        let lines = self.claim.lines.iter().filter(|line| !line.reasons.is_empty());
        let texts = lines.map(|line| {
            let sentences = line.reasons.iter().map(|it| reasons::text(it.as_str()));
            format!("Line {}:\n  {}", line.sequence, Vec::from_iter(sentences).join("\n  "))
        });
        Vec::from_iter(texts).join("\n")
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

/// A service as billers write it, such as `27447-LT`.
fn code_with_modifiers(service: &ServiceLine) -> String {
    let codes = service.codes.iter().take(1).chain(&service.modifiers);
    Vec::from_iter(codes.filter_map(|code| code.rsplit('|').next())).join("-")
}
