//! Runs histories side by side, one step of each per round, with the events that concern them all.
//!
//! A peer may be killed while the operations of a round are under way. Errors are checked and probes are sent only after all
//! peers are back and have the same blocks, so a peer that lags is never taken for a difference.

use std::ops::Range;
use std::time::Duration;

use carecord::error::Outcome;
use carecord::output::Output;
use futures::future::{join_all, try_join_all};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::super::role_matrix::Clock;
use super::cast::Org;
use super::clients::{Clients, Driver};
use super::faults::Fault;
use super::history::{Difference, History, Stop};
use super::model::Model;
use super::network::Network;
use super::tally::{PEERS_KILLED, REMOVALS, STEPS, Tally};

/// The shares of rounds in which a peer is killed, and in which the Node process is.
const PEER_KILL_SHARE: f64 = 0.1;
const NODE_KILL_SHARE: f64 = 0.03;
/// The latest moment of a round at which that happens.
const KILL_DELAY_MAX_MS: u64 = 600;
/// The clock is set forward every so many rounds, by more than the 72 hours of a key recovery.
const ROUNDS_PER_JUMP: usize = 12;
const JUMP_S: i64 = 73 * 3_600;
/// After this share of the steps an organisation is removed from the main channel.
const REMOVAL_AFTER: f64 = 0.85;
/// A run stops when it has found so many differences.
const DIFFERENCES_MAX: usize = 8;

pub(super) struct Plan {
    pub(super) output: Output,
    pub(super) seed: u64,
    /// The numbers of the histories; each can be used once in a network.
    pub(super) histories: Range<usize>,
    pub(super) steps: usize,
    /// A run with a planted fault stops at the first difference that shows it, and leaves peers and members as they are.
    pub(super) fault: Option<Fault>,
}

#[derive(Default)]
pub(super) struct Run {
    pub(super) tally: Tally,
    pub(super) differences: Vec<Difference>,
}

struct Rounds {
    histories: Vec<History>,
    rng: StdRng,
    removed: Option<Org>,
    run: Run,
    output: Output,
}

pub(super) async fn run(network: &mut Network, clock: &mut Clock, plan: &Plan) -> Outcome<Run> {
    network.populate(&plan.histories).await?;
    let driver = Driver::new(network.dir(), plan.fault.map_or("", Fault::name));
    let mut rounds = Rounds {
        histories: plan.histories.clone().map(|it| History::new(plan.seed, it)).collect(),
        rng: StdRng::seed_from_u64(!plan.seed),
        removed: None,
        run: Run::default(),
        output: plan.output,
    };
    for round in 1_usize.. {
        let steps = rounds.run.tally.of(STEPS);
        if steps >= plan.steps
            || rounds.histories.is_empty()
            || plan.has_found_enough(&rounds.run.differences)
        {
            break;
        }
        if plan.fault.is_none()
            && rounds.removed.is_none()
            && steps as f64 >= plan.steps as f64 * REMOVAL_AFTER
        {
            let org = if plan.seed.is_multiple_of(2) { Org::HospitalB } else { Org::InsurerY };
            network.remove(org).await?;
            // The driver reads the members of each channel when it starts.
            driver.kill().await?;
            rounds.removed = Some(org);
            rounds.run.tally.add(REMOVALS, 1);
            let clients = Clients { network, driver: &driver };
            rounds.announce(clients, &format!("{org:?} is removed"), |it| it.without(org)).await?;
        }
        let clients = Clients { network, driver: &driver };
        if round.is_multiple_of(ROUNDS_PER_JUMP) {
            plan.output.note(&rounds.run.tally.figure());
            clock.forward(JUMP_S)?;
            rounds.announce(clients, "73 hours pass", Model::later).await?;
        }
        Box::pin(rounds.round(clients, plan.fault.is_none())).await?;
    }
    Ok(rounds.run)
}

impl Plan {
    fn has_found_enough(&self, differences: &[Difference]) -> bool {
        match self.fault {
            Some(fault) => differences.iter().any(|it| it.kind == fault.symptom()),
            None => differences.len() >= DIFFERENCES_MAX,
        }
    }
}

impl Rounds {
    async fn round(&mut self, clients: Clients<'_>, may_kill: bool) -> Outcome<()> {
        let members = Vec::from_iter(Org::ALL.into_iter().filter(|org| self.removed != Some(*org)));
        let peer = members
            .choose(&mut self.rng)
            .copied()
            .filter(|_| may_kill && self.rng.random_bool(PEER_KILL_SHARE));
        let kills_node = may_kill && self.rng.random_bool(NODE_KILL_SHARE);
        let delay = Duration::from_millis(self.rng.random_range(0..KILL_DELAY_MAX_MS));
        if let Some(org) = peer {
            self.run.tally.add(PEERS_KILLED, 1);
            for history in &mut self.histories {
                history.is_disturbed = true;
                history.log(format!("the peer of {org:?} is killed during the next step"));
            }
        }
        let attempts = try_join_all(self.histories.iter_mut().map(|it| it.attempt(clients)));
        let (attempts, ()) = futures::try_join!(attempts, kill(clients, peer, kills_node, delay))?;
        clients.network.settle().await?;

        let concluded = self
            .histories
            .iter_mut()
            .zip(attempts)
            .map(|(it, attempts)| it.conclude(clients, attempts));
        let concluded = join_all(concluded).await;
        let taken = self.survivors(concluded)?;
        clients.network.settle().await?;

        let probed = self
            .histories
            .iter_mut()
            .zip(&taken)
            .map(|(it, taken)| it.probe(clients, &taken.other, taken.operation));
        let probed = join_all(probed).await;
        self.survivors(probed)?;
        clients.network.settle().await
    }

    /// Changes every model for an event of the whole network, and probes what the event has changed.
    async fn announce(
        &mut self,
        clients: Clients<'_>,
        event: &str,
        change: impl Fn(&Model) -> Model,
    ) -> Outcome<()> {
        let probed = self.histories.iter_mut().map(async |history| {
            let before = history.model.clone();
            history.model = change(&before);
            history.log(event);
            history.probe(clients, &before, None).await
        });
        let probed = join_all(probed).await;
        self.survivors(probed)?;
        clients.network.settle().await
    }

    /// Takes one result for each history, and ends the histories that differ from their model. Returns the others' results.
    fn survivors<T>(&mut self, results: Vec<Result<T, Stop>>) -> Outcome<Vec<T>> {
        let mut kept = Vec::new();
        for (mut history, result) in std::mem::take(&mut self.histories).into_iter().zip(results) {
            self.run.tally.merge(std::mem::take(&mut history.tally));
            match result {
                Ok(value) => {
                    kept.push(value);
                    self.histories.push(history);
                }
                Err(stop) => {
                    let difference = history.difference(stop)?;
                    self.output.note(&difference.to_string());
                    self.run.differences.push(difference);
                }
            }
        }
        Ok(kept)
    }
}

async fn kill(
    clients: Clients<'_>,
    peer: Option<Org>,
    kills_node: bool,
    delay: Duration,
) -> Outcome<()> {
    if peer.is_some() || kills_node {
        tokio::time::sleep(delay).await;
    }
    if kills_node {
        clients.driver.kill().await?;
    }
    match peer {
        Some(org) => clients.network.crash(org).await,
        None => Ok(()),
    }
}
