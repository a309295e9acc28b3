//! The circle between the first hospital and the insurer, and that hospital's records office.

use super::seeder::{Seeder, unless_refused};
use crate::error::Outcome;

/// Each of these can be repeated.
const COMMANDS: [&str; 7] = [
    "circle create HospitalA",
    "identity register officer-1",
    "identity register officer-2",
    "office appoint officer-1 --as registrar-a",
    "office appoint officer-1 --as registrar-b",
    "office appoint officer-2 --as registrar-a",
    "office appoint officer-2 --as registrar-b",
];

const RECORDS_KEY: &str = "office key --as officer-1";

pub(super) async fn create(seeder: &Seeder) -> Outcome<()> {
    // A demo that an earlier release filled stays as its users know it.
    if seeder.journal.is_done("charts") {
        return Ok(());
    }
    for line in COMMANDS {
        seeder.step(line, async { seeder.command(line) }).await?;
    }
    // If a user has set up the office already, only their officers can share its key.
    seeder.step(RECORDS_KEY, async { unless_refused(seeder.command(RECORDS_KEY)) }).await
}
