//! Group `health`: the RapidCare visit on a running network, and the doctor who cheats.

mod cheat;
mod town;
mod visit;

use carecord::error::Outcome;

use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "story-rapidcare",
    group: "health",
    goal: "A visit goes through request, match, payment channel, 17 metered minutes, invoice, close and refund. A doctor who \
               cheats loses money",
    work: |context| Box::pin(story(context)),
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
