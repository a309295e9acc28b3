//! Group `privacy`: what members see of business that is not theirs, and what it costs to keep it apart.

mod bystander;
mod judge;
mod many_circles;
pub(super) mod town;

use crate::Check;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "bystander",
        group: "privacy",
        goal: "Without bilateral channels, an observer with two other members' disks infers 95 % of the facts about claims. With \
               them, it finds no amount, claim or proposal, and at most 18 of 24 insurers and 28 of 40 volumes",
        work: |context| Box::pin(bystander::check(context)),
    },
    Check {
        name: "many-circles",
        group: "privacy",
        goal: "50 idle bilateral channels on one peer use 2 MiB each and 5 % of a core in all, and start in 10 s. Together they \
               reach a tenth of one channel's throughput",
        work: |context| Box::pin(many_circles::check(context)),
    },
];
