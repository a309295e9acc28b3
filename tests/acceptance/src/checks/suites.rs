//! Group `network`: what single rooms prove in their tests, with the figures that they print.

use carecord::error::Outcome;

use crate::suite::{self, LIB, Suite};
use crate::{Check, Context, Finding};

/// Simulated clusters whose unsynced writes are dropped at each crash.
const POWER_LOSSES: usize = 200;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "golden-killers",
        group: "network",
        goal: "The seven inputs that crash or stop a Fabric peer get their validation codes",
        work: |context| Box::pin(suite::run(context, KILLERS, &[])),
    },
    Check {
        name: "fabric-vectors",
        group: "network",
        goal: "Identities, policies, range queries and configuration are decided as Fabric decides them, with 0 differences",
        work: |context| Box::pin(suite::run(context, VECTORS, &[])),
    },
    Check {
        name: "power-loss",
        group: "network",
        goal: "In 200 simulated runs that drop every unsynced write, nothing acknowledged is lost",
        work: |context| Box::pin(power_loss(context)),
    },
    Check {
        name: "power-loss-unsynced",
        group: "network",
        goal: "Removing any one fsync makes `power-loss` fail",
        work: |context| Box::pin(suite::run(context, UNSYNCED, &[])),
    },
];

const KILLERS: &[Suite<'static>] =
    &[Suite { package: "carecord-ledger", target: "it", names: &["killers::"], tests_min: 7 }];

const VECTORS: &[Suite<'static>] = &[
    Suite {
        package: "carecord-proto",
        target: "it",
        names: &["rwset_vectors::", "golden::"],
        tests_min: 9,
    },
    Suite { package: "carecord-msp", target: "it", names: &["golden::", "ledger::"], tests_min: 2 },
    Suite {
        package: "carecord-channel",
        target: "it",
        names: &["policies::", "updates::", "configs::", "genesis::the_same_channel"],
        tests_min: 7,
    },
    Suite { package: "carecord-ledger", target: LIB, names: &["simulator::tests::"], tests_min: 2 },
];

const POWER: &[Suite<'static>] = &[
    Suite {
        package: "carecord-consensus",
        target: "it",
        names: &["campaign::nothing_is_lost"],
        tests_min: 1,
    },
    Suite { package: "carecord-ledger", target: "it", names: &["crash::a_crash_at"], tests_min: 1 },
    Suite {
        package: "carecord-blocks",
        target: "it",
        names: &["record_log::what_was_synced", "record_log::a_log_cut_at"],
        tests_min: 3,
    },
];

const UNSYNCED: &[Suite<'static>] = &[
    Suite {
        package: "carecord-consensus",
        target: "it",
        names: &["leaving_out_an_fsync", "a_vote_that_was_not_made_durable"],
        tests_min: 2,
    },
    Suite {
        package: "carecord-ledger",
        target: "it",
        names: &["crash::without_its_fsync"],
        tests_min: 1,
    },
];

async fn power_loss(context: &Context) -> Outcome<Finding> {
    let seeds = context.scaled(POWER_LOSSES, 5);
    let finding = suite::run(context, POWER, &[("CARECORD_SEEDS", seeds.to_string())]).await?;
    Ok(context.scale_remark(finding, &format!("{seeds} simulated clusters")))
}
