//! Group `privacy`: what members see of business that is not theirs, and what it costs to keep it apart.

mod bystander;
mod judge;
mod many_circles;
mod old_claims;
mod town;

use crate::Check;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "bystander",
        group: "privacy",
        goal: "of claims without circles a judge with two other members' disks gets 95 % right; with circles no amount, no claim, no proposal, \
               at most 18 of 24 insurers and 28 of 40 volumes",
        work: |context| Box::pin(bystander::check(context)),
    },
    Check {
        name: "claims-released",
        group: "privacy",
        goal: "claims that the released commit has stored, decided or not, are decided and paid where they lie, once a witness is named",
        work: |context| Box::pin(old_claims::check(context)),
    },
    Check {
        name: "many-circles",
        group: "privacy",
        goal: "50 circles on one peer, idle: 2 MiB each, 5 % of a core in all; started in 10 s; a tenth of one channel's rate over all of them",
        work: |context| Box::pin(many_circles::check(context)),
    },
];
