//! Group `privacy`: what members see of business that is not theirs, and what it costs to keep it apart.

mod bystander;
mod bystander_care;
mod homes;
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
    Check {
        name: "bystander-care",
        group: "privacy",
        goal: "On the main channel, an observer with two other members' disks infers every patient's doctor, purpose and volume. \
               On home channels it gets at most 12 of 16 right, finds no record id, and receives no request",
        work: |context| Box::pin(bystander_care::check(context)),
    },
    Check {
        name: "home-visitor",
        group: "privacy",
        goal: "A doctor of a fourth organisation treats a patient of a home channel. That organisation gets no blocks, events or \
               discovery. Suspensions, CRLs and membership changes on the main channel count there",
        work: |context| Box::pin(homes::visitor(context)),
    },
    Check {
        name: "home-failover",
        group: "privacy",
        goal: "With any one holder of a home channel down, a patient revokes, and a visiting doctor opens a record and gets \
               emergency access. With all three down, a list says that it is incomplete",
        work: |context| Box::pin(homes::failover(context)),
    },
];
