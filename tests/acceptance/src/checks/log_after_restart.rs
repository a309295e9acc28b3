//! Group `outside`: what an orderer's log keeps after kills, failed syncs and power cuts.

use crate::Check;
use crate::suite::{self, Suite};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "log-after-restart",
    group: "outside",
    goal: "In 200 seeds of kills before an fsync, failed fsyncs and power cuts, nothing acknowledged is lost. Without \
           rewriting the log's tail, something is lost",
    work: |context| Box::pin(suite::run(context, SUITES, &[])),
}];

const SUITES: &[Suite<'static>] =
    &[Suite { package: "carecord-blocks", target: "it", names: &["restarts::"], tests_min: 5 }];
