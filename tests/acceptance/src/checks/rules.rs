//! Group `health`: the rules of consent and money, by judges that others wrote and by bugs that are planted.

use std::time::Duration;

use carecord::error::Outcome;

use super::outside;
use crate::program::Program;
use crate::suite::{self, Suite};
use crate::{Check, Context, Finding};

/// Requests that Cedar decides, too.
const REQUESTS: usize = 100_000;
const PATIENCE: Duration = Duration::from_secs(600);
/// Fields without which no Consent is one.
const REQUIRED: u64 = 3;
/// The health contracts with faults that can be switched on: a workspace of its own.
const FAULTS: &str = "tests/compat/faults";

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "consent-cedar",
        group: "health",
        goal: "100,000 requests, at least a fifth permitted and a fifth denied, are decided as the crate cedar-policy decides \
               them. Removing any clause is detected",
        work: |context| Box::pin(cedar(context)),
    },
    Check {
        name: "planted-bugs",
        group: "health",
        goal: "Each of 19 bugs planted in the health contracts is caught by its tests",
        work: |_| Box::pin(suite::finding_of(faults_test("planted"), 1)),
    },
    Check {
        name: "hl7-consents",
        group: "health",
        goal: "HL7's 12 Consent examples are decided as the specification says. Exported resources can be imported again, and the \
               PyPI package fhir.resources accepts them",
        work: |context| Box::pin(consents(context)),
    },
];

fn faults_test(target: &str) -> Program {
    Program::new(suite::cargo())
        .args(["test", "--locked", "--test", target, "--", "--nocapture"])
        .within(&suite::sources().join(FAULTS))
}

async fn cedar(context: &Context) -> Outcome<Finding> {
    // With fewer requests, none depends on the rarest clauses.
    let requests = context.scaled(REQUESTS, 10_000);
    let test = faults_test("cedar").env("CARECORD_REQUESTS", requests.to_string());
    let finding = suite::finding_of(test, 1).await?;
    Ok(context.scale_remark(finding, &format!("{requests} requests")))
}

async fn consents(context: &Context) -> Outcome<Finding> {
    let file = context.work.join("consents.ndjson");
    let _ = std::fs::remove_file(&file);
    let variable = ("CARECORD_CONSENTS", file.display().to_string());
    let finding =
        suite::run(context, &Suite::all_of("carecord-sdk/consents", 5), &[variable]).await?;
    let python = outside::python("fhir.resources", outside::FHIR_RESOURCES).await?;
    let script = outside::folder().join("read_consents.py");
    let said = Program::new(python).args([&script, &file]).succeed(PATIENCE).await?;
    let answer = outside::answer(&said.out)?;
    let count = |name: &str| answer[name].as_u64().unwrap_or_default();
    let (taken, refused, written) = (count("taken"), count("refused"), count("consents"));
    let ok = finding.ok && written > 0 && taken == written && refused == REQUIRED * written;
    let figure = format!("{}; fhir.resources takes {taken} of {written} written", finding.figure);
    Ok(Finding { figure, ok, ..finding })
}
