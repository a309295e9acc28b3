//! Guardians, key recovery, monitoring and emergencies of a patient of a home channel. A recovery needs three days to pass.

use std::time::Duration;

use carecord::error::Outcome;
use carecord_health::identity::WAIT_SECONDS;

use super::scenario::Scenario;
use crate::checks::privacy::town::{Town, topology};
use crate::checks::role_matrix::{Clock, with_clock};
use crate::{Check, Context, Finding, disk};

const NAME: &str = "home-care";
const PATIENCE: Duration = Duration::from_secs(3_600);
/// What a holder's blocks contain, and those of hospital D must not.
const CONFINED: &str =
    "$GUARDIANSHIP $GRANT $RECORD $LINK $EMERGENCY identity:SetRecovery identity:VoteRecovery";

pub(in crate::checks) const CHECK: Check = Check {
    name: NAME,
    group: "privacy",
    goal: "Guardians, key recovery, monitoring and emergency reviews work for a patient of a home channel, and leave no \
           relation on the main channel",
    work: |context| Box::pin(with_clock(context, NAME, PATIENCE, |context| Box::pin(run(context)))),
};

async fn run(context: &Context) -> Outcome<Finding> {
    let topology = topology(&["A", "B", "C", "D"], &["I"], &["orderer1"]);
    let mut scenario = Scenario::new(Town::of(context, NAME, &topology).await?)?;
    scenario.play(include_str!("setup.txt")).await?;
    scenario.play(include_str!("relations.txt")).await?;
    Clock::open()?.forward(WAIT_SECONDS + 1)?;
    scenario.play(include_str!("recovered.txt")).await?;
    let all = scenario.words(CONFINED)?;
    let (held, leaked) = (stored(&scenario, "b", &all)?, stored(&scenario, "d", &all)?);
    let (steps, count) = (scenario.steps, all.len());
    let figure = format!(
        "{steps} commands as expected; of {count} ids and function names, a witness stores {held} and a visitor {leaked}"
    );
    Ok(Finding::new(figure, held == count && leaked == 0))
}

/// How many of the words are in a peer's ledgers.
fn stored(scenario: &Scenario, peer: &str, words: &[String]) -> Outcome<usize> {
    let files =
        disk::files(&scenario.town.trial.session().file().node(peer)?.data_dir.join("ledgers"))?;
    let texts = Vec::from_iter(files.iter().map(|(_, bytes)| String::from_utf8_lossy(bytes)));
    Ok(words.iter().filter(|word| texts.iter().any(|it| it.contains(word.as_str()))).count())
}
