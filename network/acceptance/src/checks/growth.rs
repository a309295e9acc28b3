//! Group `growth`: silent neighbours, too many callers, ten times the size. Sizes are compared within one run.

pub(super) mod consortium;
mod large_files;
mod many_records;
mod organisations;
mod overload;
mod silent_node;
mod spent;

use crate::Check;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: silent_node::NAME,
        group: "growth",
        goal: "packets of each node in turn dropped for 30 s: no call fails or takes 2 s (3 s with an election), none lost or doubled",
        work: |context| Box::pin(silent_node::check(context)),
    },
    Check {
        name: "organisations",
        group: "growth",
        goal: "4, 8, 16, 24 organisations write with a minority stopped; a transaction at 16 costs at most 5 times one at 4",
        work: |context| Box::pin(organisations::check(context)),
    },
    Check {
        name: "overload",
        group: "growth",
        goal: "4, 16, 64 times the best number of callers: 0.9 of the best rate, no failure, p99 under 2 s, memory at 64 within twice that at 4",
        work: |context| Box::pin(overload::check(context)),
    },
    Check {
        name: "many-records",
        group: "growth",
        goal: "100, 1,000, 10,000 records, each command broken off once: ten times as many cost at most 12 times as much; revoked in 2 minutes; lists whole",
        work: |context| Box::pin(many_records::check(context)),
    },
    Check {
        name: "large-files",
        group: "growth",
        goal: "250 MB stored and opened in at most 1.5 times the memory of 1 MB; over a limit a refusal that names it, within a second",
        work: |context| Box::pin(large_files::check(context)),
    },
];
