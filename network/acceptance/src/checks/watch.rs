//! Group `watch`: what operators see in Prometheus, on the dashboard, in traces and logs, while things are broken on purpose.

mod alerts_live;
mod certificate_guards;
mod collector;
mod dashboard;
mod pairs;
mod picture;
mod prometheus;
mod tracing;

use crate::Check;
use crate::namespace::apart;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "alerts-live",
        group: "watch",
        goal: "each trouble fires its alerts in time and no other, and they resolve; an hour of ordinary load fires none",
        work: |context| {
            Box::pin(apart(context, "alerts-live", Box::pin(alerts_live::check(context))))
        },
    },
    Check {
        name: "dashboard",
        group: "watch",
        goal: "every query of every panel gives data under load, in the panel's unit; a picture lies beside the report",
        work: |context| Box::pin(apart(context, "dashboard", Box::pin(dashboard::check(context)))),
    },
    Check {
        name: "tracing",
        group: "watch",
        goal: "one transaction's spans and log lines join over all nodes; `tx explain` within 100 ms; with tracing off no slower than the released commit",
        work: |context| Box::pin(tracing::check(context)),
    },
    Check {
        name: "certificate-guards",
        group: "watch",
        goal: "a foreign, a nameless, a mismatched and an ended pair are refused by peer, orderer and CA, at reload and at start; `cert renew` mends it",
        work: |context| Box::pin(certificate_guards::check(context)),
    },
];
