//! Group `growth`: silent neighbours, too many callers, ten times the size. Sizes are compared within one run.

pub(super) mod consortium;
mod counts;
pub(super) mod homes;
mod large_files;
mod many_records;
mod old_ledger;
mod organisations;
mod overload;
mod polls;
mod repair_idle;
mod silent_node;
mod spent;

use crate::Check;

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "counts",
        group: "growth",
        goal: "Each everyday command, and an idle minute, stays within its limits of calls, transactions, syncs and stored bytes",
        work: |context| Box::pin(counts::check(context)),
    },
    Check {
        name: polls::NAME,
        group: "growth",
        goal: "With 24 hospitals, a clinician's poll and an idle host cost at most 1.5 times what they cost with 4",
        work: |context| Box::pin(polls::check(context)),
    },
    Check {
        name: silent_node::NAME,
        group: "growth",
        goal: "Each node's packets are dropped for 30 s in turn. No call fails or takes 2 s (3 s with an election), and no transaction \
               is lost or duplicated",
        work: |context| Box::pin(silent_node::check(context)),
    },
    Check {
        name: "organisations",
        group: "growth",
        goal: "Networks of 4, 8, 16 and 24 organisations write with a minority stopped. A transaction with 16 costs at most 5 \
               times as much as with 4",
        work: |context| Box::pin(organisations::check(context)),
    },
    Check {
        name: "overload",
        group: "growth",
        goal: "With 4, 16 and 64 times the best number of callers, throughput stays at 0.9 of the best, nothing fails, and p99 is \
               under 2 s. Memory at 64 times is within twice that at 4 times",
        work: |context| Box::pin(overload::check(context)),
    },
    Check {
        name: "many-records",
        group: "growth",
        goal: "With 100, 1,000 and 10,000 records and each command interrupted once, ten times as many records cost at most 12 \
               times as much. Revocation takes under 2 minutes, and lists are complete",
        work: |context| Box::pin(many_records::check(context)),
    },
    Check {
        name: "old-ledger",
        group: "growth",
        goal: "With 2 million transactions, a peer and an orderer start in at most 1.5 times the time and memory that they need \
               with 200,000",
        work: |context| Box::pin(old_ledger::check(context)),
    },
    Check {
        name: "repair-idle",
        group: "growth",
        goal: "Idle peers with 100,000 records spend at most twice the CPU time on them as with 10,000, apart from the read-back \
               of their block logs",
        work: |context| Box::pin(repair_idle::check(context)),
    },
    Check {
        name: "large-files",
        group: "growth",
        goal: "250 MB is stored and opened in at most 1.5 times the memory of 1 MB. A request over a limit is refused within a \
               second, and the error names the limit",
        work: |context| Box::pin(large_files::check(context)),
    },
];
