//! Group `claims`: the right amount over a whole benefit year, through every client.

mod fhir;
mod growth;
mod office;
mod rust_clerk;
mod scenario;
mod year;

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use super::outside::{self, FHIR_RESOURCES};
use crate::program::Program;
use crate::suite::sources;
use crate::{Check, Context, Finding, script};

pub(crate) use rust_clerk::clerk_if_asked;

/// Its directory `checks` has the checks that are written in JavaScript.
const SCRIPTS: &str = "tests/acceptance";
/// The PyPI package, at the version that the checks were written with.
const GRPC_TOOLS: &str = "grpcio-tools==1.86.1";
const INSTALLING: Duration = Duration::from_secs(600);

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
        goal: "Every case gets its expected amounts and reasons through the commands, Rust, Python, JavaScript, the portal and the insurer's API",
        work: |context| Box::pin(clients(context)),
    },
    Check {
        name: "insurer-api",
        group: "claims",
        goal: "A program that is generated from insurer.proto handles members, authorisations, a partial denial, a correction, \
               a second insurer and two remittances. Wrong requests change nothing. curl and grpcurl follow the guide",
        work: |context| Box::pin(with_grpcurl(context)),
    },
    Check {
        name: "insurer-api-crashes",
        group: "claims",
        goal: "With two workers, and a worker or the service killed in every kind of step, 500 claims are each decided once and paid once",
        work: |context| {
            Box::pin(async {
                script::verdict(with_grpc(context, "insurer-api-crashes").await?).await
            })
        },
    },
    Check {
        name: "insurer-api-speed",
        group: "claims",
        goal: "Deciding 1,000 claims through the service takes at most 1.5 times as long as by command, in one run",
        work: |context| {
            Box::pin(async {
                script::verdict(with_grpc(context, "insurer-api-speed").await?).await
            })
        },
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

async fn with_grpc(context: &Context, name: &str) -> Outcome<Program> {
    let python = outside::python("grpc_tools", GRPC_TOOLS).await?;
    Ok(script::check(context, SCRIPTS, name).env("PYTHON", python))
}

async fn with_grpcurl(context: &Context) -> Outcome<Finding> {
    let prefix = crate::run::cache().join("grpcurl");
    if !prefix.join("bin/grpcurl").exists() {
        let install = r#". "$0" && conda_install "$1" grpcurl"#;
        let paths = [&sources().join("scripts/env.sh"), &prefix];
        Program::new("bash").args(["-c", install]).args(paths).succeed(INSTALLING).await?;
    }
    let check = with_grpc(context, "insurer-api").await?;
    script::verdict(check.env("GRPCURL_DIRECTORY", prefix.join("bin"))).await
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
