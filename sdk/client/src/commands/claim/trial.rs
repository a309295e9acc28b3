//! `claim try`.

use std::path::{Path, PathBuf};

use carecord_health::claims::api::ClaimAmounts;
use carecord_health::claims::trial::{Sample, Trial, Tried};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::{
    Action, Filed, Intent, Refusal, ServiceLine, Tariff, Whose, filed,
};
use clap::Args;
use serde::Serialize;
use serde_json::json;

use super::lines::Lines;
use super::plans::Design;
use super::report::{document, money, plain};
use crate::codes::Code;
use crate::commands::fhir;
use crate::error::{Failure, Outcome};
use crate::output::Output;

/// Nothing of a trial leaves the process, so its key is no secret.
const KEY: [u8; 32] = [0; 32];

#[derive(Debug, Args)]
pub(super) struct Try {
    /// FHIR R4 files with sample claims. They are decided in order, and their patients are one family.
    #[arg(required = true, value_name = "FILE")]
    claims: Vec<PathBuf>,
    /// Billing provider that is out of network, by its name, identifier or reference in the claims. Repeatable.
    #[arg(long, value_name = "PROVIDER")]
    outside: Vec<String>,
    #[command(flatten)]
    design: Design,
}

#[derive(Serialize)]
struct Decided {
    number: String,
    services: Vec<ServiceLine>,
    #[serde(flatten)]
    decision: Tried,
}

struct Family {
    trial: Trial,
    tariff: Tariff,
    members: Vec<Whose>,
    providers: Vec<String>,
}

pub(super) fn run(step: &Try, output: Output) -> Outcome<()> {
    let design = step.design.read(output)?;
    let plan = design.blind(&KEY)?;
    let tariff = Tariff { currency: design.billed.clone(), schedule: plan.schedule, tag_key: KEY };
    let mut family =
        Family { trial: plan.trial, tariff, members: Vec::new(), providers: Vec::new() };
    let mut all = Vec::new();
    for path in &step.claims {
        let document = fhir::document(path)?;
        let mut claims = filed(&document);
        claims.retain(|it| !matches!(it.intent(), Ok(Intent::Skip(_) | Intent::Authorisation)));
        if claims.is_empty() {
            return Err(invalid(path, "no claim in this file asks for payment"));
        }
        for claim in &claims {
            all.push(family.decide(claim, &step.outside, path)?);
        }
    }
    if let Some(name) = step.outside.iter().find(|it| !family.providers.contains(it)) {
        return Err(Failure::new(Code::Argument, format!("no claim has the provider {name:?}"))
            .hint("give --outside a name, identifier or reference from Claim.provider"));
    }
    print(&all, &design.billed, output);
    Ok(())
}

impl Family {
    fn decide(&mut self, claim: &Filed<'_>, outside: &[String], path: &Path) -> Outcome<Decided> {
        let unread = |refusal: Refusal| invalid(path, &refusal.to_string());
        let (submission, annex) = claim.annexed(&self.tariff).map_err(unread)?;
        if submission.action != Action::Original {
            return Err(invalid(
                path,
                &format!("{} replaces or voids another claim", claim.name()),
            ));
        }
        let whose = claim.whose().map_err(unread)?;
        let member = self.members.iter().position(|it| it.is(whose)).unwrap_or_else(|| {
            self.members.push(whose.clone());
            self.members.len() - 1
        });
        let in_network = !submission.providers.iter().any(|it| outside.contains(it));
        let decision =
            self.trial.decide(member, &Sample { annex, ..submission.blinded(&KEY) }, in_network);
        let decision =
            decision.map_err(|it| invalid(path, &format!("{}: {}", claim.name(), it.reason)))?;
        self.providers.extend(submission.providers);
        Ok(Decided { number: submission.number, services: submission.services, decision })
    }
}

fn print(all: &[Decided], currency: &Currency, output: Output) {
    let sum = |part: fn(&ClaimAmounts) -> u64| -> u64 {
        all.iter().flat_map(|it| &it.decision.lines).map(|it| part(&it.amounts)).sum()
    };
    let (insurer, patient) = (sum(|it| it.insurer), sum(|it| it.patient));
    let mut value = document("trial", &all);
    value["totals"] = json!({"insurer": insurer, "patient": patient});
    let describe = |Decided { number, services, decision }: &Decided| {
        let lines = Lines {
            lines: &decision.lines,
            services,
            benefits: &decision.benefits,
            stated: &[],
            currency,
            decided: true,
        };
        let held =
            String::from_iter(decision.held.iter().map(|it| format!("Held for a clerk: {it}.\n")));
        format!("Claim {}\n{held}\n{}\n\n{}\n\n", plain(number), lines.table(), lines.reasons())
    };
    output.result(&value, || {
        let [insurer, patient] = [insurer, patient].map(|it| money(currency, it));
        let claims = String::from_iter(all.iter().map(describe));
        format!("{claims}In all, the insurer pays {insurer} and the members owe {patient}.")
    });
}

fn invalid(path: &Path, cause: &str) -> Failure {
    Failure::new(Code::Argument, cause)
        .at(path.display())
        .hint("give FHIR R4 files with original claims")
}
