//! Group `claims`: the right amount over a whole benefit year, through every client.

mod fhir;
mod growth;
mod office;
mod rust_clerk;
mod scenario;
mod year;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use super::outside::{self, FHIR_RESOURCES};
use crate::{Check, Context, Finding, script};

pub(crate) use rust_clerk::clerk_if_asked;

/// Its directory `checks` has the checks that are written in JavaScript.
const SCRIPTS: &str = "tests/acceptance";

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "benefit-year",
        group: "claims",
        goal: "In random years of 200 members at 2 hospitals, paid minus recovered equals an independent calculator to the cent, \
               for every member and provider: 50 seeds in memory and 3 on a network. So it does under 50 random plans with \
               categories, families, dated prices and both networks. 10 of 10 planted faults are caught",
        work: |context| Box::pin(year::check(context)),
    },
    Check {
        name: "published-plans",
        group: "claims",
        goal: "The worked examples of at least 5 published plans, and that of 42 CFR 411.33(b), are right to the cent",
        work: |context| {
            Box::pin(script::verdict(script::check(context, SCRIPTS, "published-plans")))
        },
    },
    Check {
        name: "claims-clients",
        group: "claims",
        goal: "Every case gets its expected amounts and reasons through the commands, Rust, Python, JavaScript and the portal",
        work: |context| Box::pin(clients(context)),
    },
    Check {
        name: "claims-fhir",
        group: "claims",
        goal: "In every state of a claim, its ClaimResponse and ExplanationOfBenefit pass fhir.resources and have the right amounts",
        work: |context| Box::pin(exports(context)),
    },
    Check {
        name: "claims-released",
        group: "claims",
        goal: "Claims and plans that 0.1.0 (543fc2c), 0.2.0 (145e6ad) and 0.4.0 (afdb3a80) stored are decided, corrected and paid to the cent. \
               Outside a circle this needs a named extra endorser",
        work: |context| Box::pin(released(context)),
    },
    Check {
        name: "claims-growth",
        group: "claims",
        goal: "Opening and deciding a member's 1,000th claim takes at most twice the time and CPU time of the 100th, in one run",
        work: |context| Box::pin(growth::check(context)),
    },
];

async fn clients(context: &Context) -> Outcome<Finding> {
    let runner = std::env::current_exe().map_err(broken)?;
    let check = script::check(context, SCRIPTS, "claims-clients");
    script::verdict(check.env("CARECORD_ACCEPTANCE", runner)).await
}

async fn exports(context: &Context) -> Outcome<Finding> {
    let python = outside::python("fhir.resources", FHIR_RESOURCES).await?;
    script::verdict(script::check(context, SCRIPTS, "claims-fhir").env("PYTHON", python)).await
}

async fn released(context: &Context) -> Outcome<Finding> {
    let mut check = script::check(context, SCRIPTS, "claims-released");
    for commit in ["543fc2c", "145e6ad", super::released::LATEST] {
        let program = super::released::any_build_of(commit).await?;
        check = check.env(&format!("CARECORD_BIN_{commit}"), program);
    }
    script::verdict(check).await
}

fn broken(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Short, cause)
}
