//! Group `watch`: what operators see in Prometheus, on the dashboard, in traces and logs, while things are broken on purpose.

mod alerts_hosts;
mod alerts_live;
mod certificate_guards;
mod collector;
mod dashboard;
mod pairs;
mod picture;
mod prometheus;
mod tracing;

use crate::Check;
use crate::lab;
use crate::namespace::apart;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "alerts-live",
        group: "watch",
        goal: "Each fault fires its alerts in time and no others, and they resolve. An hour of ordinary load fires none. On \
               several hosts, each organisation's alerts are right with its own metrics alone",
        work: |context| {
            Box::pin(lab::apart(context, "alerts-live", Box::pin(alerts_live::check(context))))
        },
    },
    Check {
        name: "dashboard",
        group: "watch",
        goal: "Every query of every panel returns data under load, in the panel's unit. A picture is saved beside the report",
        work: |context| Box::pin(apart(context, "dashboard", Box::pin(dashboard::check(context)))),
    },
    Check {
        name: "tracing",
        group: "watch",
        goal: "One transaction's spans and log lines can be joined across all nodes, and `tx explain` takes under 100 ms. With \
               tracing off, the program is no slower than 0.1.0",
        work: |context| Box::pin(tracing::check(context)),
    },
    Check {
        name: "certificate-guards",
        group: "watch",
        goal: "Peer, orderer and CA refuse a certificate that is foreign, lacks the node's name, does not match its key or has \
               expired, at reload and at start. `cert renew` repairs it",
        work: |context| Box::pin(certificate_guards::check(context)),
    },
];
