//! Group `privacy`: what members see of business that is not theirs, and what it costs to keep it apart.

mod bystander;
mod bystander_care;
mod consortium_file;
mod home_hosts;
mod homes;
mod judge;
mod many_circles;
mod recorder;
pub(super) mod town;
pub(super) mod variants;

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
        goal: "With two other members' disks and received requests, an observer infers 95 % of the doctors, purposes and volumes \
               on the main channel. On home channels it does no better than chance, and sees no patient, record or grant of a treatment",
        work: |context| Box::pin(bystander_care::check(context)),
    },
    Check {
        name: "bystander-care-demo",
        group: "privacy",
        goal: "On the demo's network, the insurer does no better than chance, and sees no patient, record or grant of a treatment",
        work: |context| Box::pin(bystander_care::defaults::in_demo(context)),
    },
    Check {
        name: "consortium-file",
        group: "privacy",
        goal: "At most 25 commands set up seven hosts, with the same result in any order and after kills. The insurer sees no care. \
               Edits add a member, replace a witness, and remove a host and a member",
        work: |it| {
            Box::pin(crate::lab::apart(it, "consortium-file", Box::pin(consortium_file::check(it))))
        },
    },
    Check {
        name: "home-visitor",
        group: "privacy",
        goal: "A doctor of a fourth organisation treats a patient of a home channel. That organisation gets no blocks, events or \
               discovery. Suspensions, CRLs and membership changes on the main channel count there",
        work: |context| Box::pin(homes::visitor(context)),
    },
    Check {
        name: "home-money",
        group: "privacy",
        goal: "A patient of a home channel uses both appointment pools, a study and claims. Denials count in the circle, and the \
               main channel has no private id",
        work: |context| Box::pin(homes::money::run(context)),
    },
    Check {
        name: "home-failover",
        group: "privacy",
        goal: "With any one holder of a home channel down, a patient revokes, and a visiting doctor opens a record and gets \
               emergency access. With all three down, a list says that it is incomplete",
        work: |context| Box::pin(homes::failover(context)),
    },
    Check {
        name: "home-routing",
        group: "privacy",
        goal: "A running SDK client notices new home channels, lists and opens records on all of them, and names one that is down",
        work: |context| Box::pin(homes::routing::routing(context)),
    },
    homes::relations::CHECK,
    super::growth::homes::CHECK,
    super::systems::ON_HOMES,
    Check {
        name: "home-hosts",
        group: "privacy",
        goal: "On several hosts, a home channel is created, follows CRLs, members and roots by itself, and survives a cut-off \
               holder, a restore and the replacement of a dead witness",
        work: |it| Box::pin(crate::lab::apart(it, "home-hosts", Box::pin(home_hosts::check(it)))),
    },
    Check {
        name: "home-move",
        group: "privacy",
        goal: "A patient moves from the main channel to a home, on, back, and away from a removed hospital, with all their care. \
               Interruptions, a competing move and revocations lose nothing, and old vaults keep nothing",
        work: |context| Box::pin(homes::moves::check(context)),
    },
    Check {
        name: "home-witness",
        group: "privacy",
        goal: "After both witnesses are replaced, the new ones alone open old records. A former holder gets no blocks, and a \
               former witness's endorsement does not count",
        work: |context| Box::pin(homes::witness::check(context)),
    },
];
