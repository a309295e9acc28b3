//! The checks that are functions. Those that consist of tests are in `tests/suites.toml`.

use std::path::Path;
use std::time::Duration;

use carecord::error::Outcome;

use super::program::Program;
use super::{Check, Context};

mod access_model;
mod add_organisation;
mod audit;
mod bench;
mod books_lost;
mod bringup;
mod broken_off;
mod catch_up;
mod certificates;
mod chart;
mod chart_growth;
mod claims;
mod clean_clone;
mod discovery;
mod emergency;
mod erasure;
mod expiry;
mod fabric;
mod fabric_ca_client;
mod fault_cases;
mod feeds;
mod flips;
mod fuzz;
mod gateway_sdk;
mod golden;
mod growth;
mod guardians;
mod health_speed;
mod hosts;
mod insurers_day;
mod journeys;
mod kills;
mod leaks;
mod ledger_tools;
mod lifecycle;
mod main_job;
mod manual;
mod operations;
mod orderer_faults;
mod osnadmin;
mod osnadmin_cryptogen;
mod outside;
mod portal;
mod privacy;
mod private_data;
mod rapidcare;
mod read_matrix;
mod released;
mod renewal_at_ca;
mod role_matrix;
mod rules;
mod sixteen;
mod speed;
mod stories;
mod syncs;
mod systems;
pub(super) mod threats;
mod under_load;
mod vaults;
mod verifier;
mod watch;
mod wiped_orderer;

pub(super) use access_model::peer_if_asked;
pub(super) use claims::clerk_if_asked;
pub(super) use operations::{listener_if_asked, patient_if_asked};

const GROUPS: &[&[Check]] = &[
    fault_cases::CHECKS,
    golden::CHECKS,
    flips::CHECKS,
    bringup::CHECKS,
    main_job::CHECKS,
    leaks::CHECKS,
    gateway_sdk::CHECKS,
    verifier::CHECKS,
    syncs::CHECKS,
    kills::CHECKS,
    catch_up::CHECKS,
    add_organisation::CHECKS,
    fabric_ca_client::CHECKS,
    certificates::CHECKS,
    renewal_at_ca::CHECKS,
    ledger_tools::CHECKS,
    lifecycle::CHECKS,
    osnadmin::CHECKS,
    wiped_orderer::CHECKS,
    under_load::CHECKS,
    orderer_faults::CHECKS,
    expiry::CHECKS,
    private_data::CHECKS,
    insurers_day::CHECKS,
    vaults::CHECKS,
    emergency::CHECKS,
    erasure::CHECKS,
    outside::CHECKS,
    rapidcare::CHECKS,
    rules::CHECKS,
    role_matrix::CHECKS,
    read_matrix::CHECKS,
    sixteen::CHECKS,
    health_speed::CHECKS,
    guardians::CHECKS,
    broken_off::CHECKS,
    audit::CHECKS,
    manual::CHECKS,
    journeys::CHECKS,
    stories::CHECKS,
    discovery::CHECKS,
    osnadmin_cryptogen::CHECKS,
    books_lost::CHECKS,
    fuzz::CHECKS,
    growth::CHECKS,
    watch::CHECKS,
    hosts::CHECKS,
    privacy::CHECKS,
    privacy::variants::CHECKS,
    portal::CHECKS,
    systems::CHECKS,
    access_model::CHECKS,
    chart::CHECKS,
    chart_growth::CHECKS,
    feeds::CHECKS,
    claims::CHECKS,
    operations::CHECKS,
    fabric::CHECKS,
    speed::CHECKS,
    released::CHECKS,
    clean_clone::CHECKS,
];

/// Every check of every group.
pub(super) fn all() -> Vec<Check> {
    GROUPS.concat()
}

/// Runs our own binary on the network of `dir`; it must succeed.
async fn program(context: &Context, arguments: &[&str], dir: &Path) -> Outcome<()> {
    const PATIENCE: Duration = Duration::from_secs(180);
    let program = Program::new(&context.binary).args(arguments).env("CARECORD_DIR", dir);
    program.succeed(PATIENCE).await.map(|_| ())
}
