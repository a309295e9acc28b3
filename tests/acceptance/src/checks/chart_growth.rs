//! `chart-growth`: what a chart costs as it grows, and how long opening it takes beside the previous release.

use carecord::error::Outcome;

use super::released::{BASELINE_VARIABLE, baseline_of};
use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding, script};

/// The release that opens one record per transaction.
const BASELINE: &str = "145e6ad";

pub(super) const CHECKS: &[Check] = &[Check {
    name: "chart-growth",
    group: "chart",
    goal: "A chart of 5,000 resources costs at most 12 times the CPU time of one of 500. Opening a chart of 500 records takes \
           at most a fifth of the time of 0.2.0 (145e6ad), with each record in the audit log",
    work: |context| Box::pin(check(context)),
}];

async fn check(context: &Context) -> Outcome<Finding> {
    let binary = baseline_of(context, BASELINE).await?;
    let baseline = Context { binary, ..context.clone() };
    let old = Trial::up(&baseline, "chart-baseline", DEMO).await?;
    let new = Trial::up(context, "chart-growth", DEMO).await?;
    let check = script::check(context, "sdk/systems", "growth")
        .env("CARECORD_DIR", new.dir())
        .env("CARECORD_BASELINE_DIR", old.dir())
        .env(BASELINE_VARIABLE, &baseline.binary);
    script::verdict(check).await
}
