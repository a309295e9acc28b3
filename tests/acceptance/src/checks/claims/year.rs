//! `benefit-year`: random years against a reference calculator, in memory and on a real network.

mod compare;
mod events;
mod generator;
mod memory;
mod network;
mod reference;

use carecord::clock::now_unix_s;
use carecord::error::Outcome;

use super::broken;
use crate::{Context, Finding};
use compare::{Tally, wrong_payments};
use generator::{Settings, Year, generate};
use memory::{Fault, Ledgers};

const MEMBERS: usize = 200;
const MEMORY_SEEDS: usize = 50;
const NETWORK_SEEDS: usize = 3;
const BUSY_IN_MEMORY: usize = 25;
const BUSY_ON_NETWORK: usize = 15;
/// A year in which every kind of event occurs, and each planted fault changes a payment.
const SMALL: Settings =
    Settings { seed: 1, members: 22, busy_members: 20, calendar_year: 2024, today: None };

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let first_seed = std::env::var("SEED").map_or(Ok(1), |seed| seed.parse()).map_err(broken)?;
    let members = context.scaled(MEMBERS, BUSY_IN_MEMORY + 2);
    let settings = Settings { seed: first_seed, members, busy_members: BUSY_IN_MEMORY, ..SMALL };
    let memory = in_memory(settings, context.scaled(MEMORY_SEEDS, 2))?;
    let missed = missed_faults()?;
    let caught = Fault::ALL.len() - missed.len();
    context.output.note(&format!("in memory: {memory}; {caught} planted faults caught"));
    let network = Box::pin(on_network(context, settings)).await?;
    // One short year cannot have every kind of event.
    let problems = [memory.problems(true), network.problems(context.scale >= 1.0), missed].concat();
    let figure = format!(
        "in memory: {memory}; on a network: {network}; {caught} of {} planted faults caught",
        Fault::ALL.len()
    );
    let finding = Finding::new(figure, problems.is_empty())
        .details(&serde_json::json!({"memory": memory.counts, "network": network.counts}));
    let finding = problems.into_iter().fold(finding, Finding::remark);
    Ok(context.scale_remark(finding, &format!("{members} members")))
}

/// Spreads the seeds over the cores.
fn in_memory(first: Settings, seeds: usize) -> Outcome<Tally> {
    let ledgers = Ledgers::new(first.members)?;
    let cores = crate::run::cores::count();
    let play = |later: usize| {
        let year = generate(Settings { seed: first.seed + later as u64, ..first });
        let observed = memory::play(ledgers.clone(), &year.scenario, None);
        (year, observed)
    };
    let mut tally = Tally::default();
    std::thread::scope(|scope| {
        let share =
            |core| scope.spawn(move || Vec::from_iter((core..seeds).step_by(cores).map(play)));
        for thread in Vec::from_iter((0..cores).map(share)) {
            for (year, observed) in thread.join().map_err(|_| broken("a year has panicked"))? {
                tally.add(&year, observed);
            }
        }
        Ok(tally)
    })
}

/// A fault is caught only by a wrong payment, in a year that is right without the fault.
fn missed_faults() -> Outcome<Vec<String>> {
    let (ledgers, year) = (Ledgers::new(SMALL.members)?, generate(SMALL));
    let is_right = |fault| {
        let observed = memory::play(ledgers.clone(), &year.scenario, fault);
        observed.ok().map(|it| wrong_payments(&year, &it).is_empty())
    };
    let has_control = is_right(None) == Some(true);
    let missed =
        Fault::ALL.into_iter().filter(|it| !has_control || is_right(Some(*it)) != Some(false));
    Ok(missed.map(|fault| format!("the planted fault {fault:?} was not caught")).collect())
}

/// The same members live through one past benefit year for each seed, so they are registered only once.
async fn on_network(context: &Context, first: Settings) -> Outcome<Tally> {
    let office = network::open(context, first.members).await?;
    let mut tally = Tally::default();
    for later in 0..context.scaled(NETWORK_SEEDS, 1) {
        let year = past_year(first, later);
        tally.add(&year, Box::pin(network::play(&office, &year.scenario)).await);
        context.output.note(&format!("on a network: {tally}"));
    }
    Ok(tally)
}

fn past_year(first: Settings, later: usize) -> Year {
    generate(Settings {
        seed: first.seed + later as u64,
        busy_members: BUSY_ON_NETWORK,
        calendar_year: 2018 + 2 * later as i32,
        today: Some(now_unix_s() / 86_400),
        ..first
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_benefit_year_is_paid_as_the_reference_calculator_says() {
        assert_eq!(in_memory(SMALL, 1).unwrap().problems(true), [""; 0]);
    }

    #[test]
    fn the_years_for_the_network_have_every_kind_of_event() {
        let first = Settings { members: MEMBERS, ..SMALL };
        let years = Vec::from_iter((0..NETWORK_SEEDS).map(|later| past_year(first, later)));
        let missing = compare::REQUIRED
            .iter()
            .filter(|kind| !years.iter().any(|it| it.counts.contains_key(*kind)));
        // These are counted while a year is played.
        assert_eq!(Vec::from_iter(missing.copied()), ["recovery", "two clerks at once", "kill"]);
    }

    #[test]
    fn the_reference_calculator_imports_nothing_of_the_product() {
        for source in [include_str!("year/reference.rs"), include_str!("scenario.rs")] {
            assert!(!source.contains("carecord"));
            let mut imports = source.lines().filter(|line| line.starts_with("use "));
            assert!(imports.all(|line| line.starts_with("use crate::checks::claims::scenario::")));
        }
    }
}
