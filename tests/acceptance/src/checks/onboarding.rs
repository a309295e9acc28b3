//! Group `access`: an ordering cluster that is joined to an existing chain never replaces a block.

use carecord::error::Outcome;

use crate::suite::{self, Suite};
use crate::{Check, Context, Finding};

/// Simulated clusters.
const SEEDS: usize = 200;

pub(super) const CHECKS: &[Check] = &[Check {
    name: "onboarding-cluster",
    group: "access",
    goal: "200 seeds of whole-cluster onboarding with crashes: no block is replaced; a planted fault is caught",
    work: |context| Box::pin(onboarding_cluster(context)),
}];

const SIMULATION: &[Suite<'static>] = &[Suite {
    package: "carecord-consensus",
    target: "it",
    names: &["onboarding::"],
    tests_min: 2,
}];

async fn onboarding_cluster(context: &Context) -> Outcome<Finding> {
    let seeds = context.scaled(SEEDS, 12);
    let finding = suite::run(context, SIMULATION, &[("CARECORD_SEEDS", seeds.to_string())]).await?;
    Ok(context.scale_remark(finding, &format!("{seeds} seeds")))
}
