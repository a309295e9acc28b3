//! The circle between the first hospital and the insurer, and that hospital's records office.

use super::seeder::Seeder;
use crate::error::Outcome;

/// Each of these can be repeated.
const COMMANDS: [&str; 8] = [
    "circle create HospitalA",
    "identity register officer-1",
    "identity register officer-2",
    "office appoint officer-1 --as registrar-a",
    "office appoint officer-1 --as registrar-b",
    "office appoint officer-2 --as registrar-a",
    "office appoint officer-2 --as registrar-b",
    "office key --as officer-1",
];

pub(super) async fn create(seeder: &Seeder) -> Outcome<()> {
    for line in COMMANDS {
        seeder.step(line, seeder.command(line)).await?;
    }
    Ok(())
}
