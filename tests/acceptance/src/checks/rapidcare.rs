//! Group `health`: the RapidCare visit on a running network, and the doctor who cheats; money and channels in numbers.

mod cheat;
mod town;
mod visit;

use carecord::error::Outcome;

use crate::suite::{self, Suite};
use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding};

/// Random operations on the token.
const OPERATIONS: usize = 1_000_000;
/// Random lives of channels.
const LIVES: usize = 100_000;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "story-rapidcare",
        group: "health",
        goal: "A visit goes through request, match, payment channel, 17 metered minutes, invoice, close and refund. A doctor who \
               cheats loses money",
        work: |context| Box::pin(story(context)),
    },
    Check {
        name: "money-conserved",
        group: "health",
        goal: "No money is created or lost in 1,000,000 operations and 100,000 payment channel lifecycles",
        work: |context| Box::pin(conserved(context)),
    },
    Check {
        name: "channels-model",
        group: "health",
        goal: "Payment channels are correct in every interleaving of stale state, double close, late challenge and crash, and \
               planted faults are found",
        work: |context| Box::pin(suite::run(context, MODEL, &[])),
    },
];

const CONSERVATION: &[Suite<'static>] = &[Suite {
    package: "carecord-health",
    target: "it",
    names: &["conservation::", "channel_lives::"],
    tests_min: 2,
}];

const MODEL: &[Suite<'static>] = &[Suite {
    package: "carecord-health",
    target: "it",
    names: &["channel_model::", "channels::", "disputes::"],
    tests_min: 20,
}];

async fn story(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "rapidcare", DEMO).await?;
    let town = town::Town::settled(&trial).await?;
    let visit = visit::paid(&town).await?;
    let cheat = cheat::caught(&town).await?;
    let agreed = trial.agreed().await.is_ok();
    let figure = format!("{}; {}", visit.figure, cheat.figure);
    Ok(Finding::new(figure, visit.ok && cheat.ok && agreed)
        .remark("minutes are counted, not waited for")
        .remark(if agreed { "all nodes agree" } else { "nodes do not agree" }))
}

async fn conserved(context: &Context) -> Outcome<Finding> {
    let operations = context.scaled(OPERATIONS, 5_000);
    let lives = context.scaled(LIVES, 5_000);
    let variables =
        [("CARECORD_OPERATIONS", operations.to_string()), ("CARECORD_RUNS", lives.to_string())];
    let finding = suite::run(context, CONSERVATION, &variables).await?;
    Ok(context.scale_remark(finding, &format!("{operations} operations")))
}
