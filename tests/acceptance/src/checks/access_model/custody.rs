//! Random histories of custody, holds, retention, versions, deaths, links between accounts and moves, compared with a model.
//!
//! No client is interrupted here, so each patient's audit log must equal the model's, and every entitled reader must get the content.

mod changes;
mod generator;
mod history;
mod model;
mod operations;
mod probes;
mod staff;

use std::collections::BTreeMap;
use std::ops::Range;

use carecord::error::Outcome;
use futures::future::join_all;
use serde_json::json;

use self::history::{History, Phase};
use self::staff::Staff;
use super::faults::{self, Fault};
use super::history::{Kind, Stop};
use super::network::Network;
use crate::{Context, Finding};

pub(super) const NAME: &str = "access-model-custody";
const HISTORIES: usize = 100;
const HISTORIES_MIN: usize = 4;
const STEPS_PER_HISTORY: usize = 50;
const HISTORIES_AT_ONCE: usize = 20;
const HISTORIES_PER_FAULT: usize = 10;

/// What the histories have found, and how often each operation was carried out on each kind of channel.
#[derive(Default)]
struct Found {
    differences: Vec<(Kind, String)>,
    counts: BTreeMap<String, usize>,
    steps: usize,
}

pub(super) async fn compare(context: &Context) -> Outcome<Finding> {
    let count = context.scaled(HISTORIES, HISTORIES_MIN);
    let faults = &faults::OF_CUSTODY[..context.scaled(faults::OF_CUSTODY.len(), 1)];
    let mut network = Network::without_circles(context, NAME).await?;
    Box::pin(staff::populate(&mut network, count + faults.len() * HISTORIES_PER_FAULT)).await?;
    let mut found = Found::default();
    for first in (0..count).step_by(HISTORIES_AT_ONCE) {
        found.run(&network, first..count.min(first + HISTORIES_AT_ONCE), None).await?;
    }
    // A planted fault counts as caught only if the histories find nothing without it.
    let caught = if found.differences.is_empty() {
        plant(context, &network, faults, count).await?
    } else {
        BTreeMap::new()
    };
    let mut remarks =
        Vec::from_iter(found.differences.iter().map(|(kind, what)| format!("{kind:?}: {what}")));
    remarks.extend(
        faults
            .iter()
            .filter(|it| !caught.contains_key(it.name()))
            .map(|it| format!("not caught: {}", it.name())),
    );
    let lacking =
        generator::required().filter(|it| count == HISTORIES && !found.counts.contains_key(it));
    remarks.extend(lacking.map(|it| format!("the run had no \"{it}\"")));
    let figure = format!(
        "{} steps; {} differences; {} of {} planted faults caught",
        found.steps,
        found.differences.len(),
        caught.len(),
        faults.len()
    );
    let finding = remarks.iter().fold(Finding::new(figure, remarks.is_empty()), Finding::remark);
    let finding = finding
        .details(&json!({"seed": super::seed()?, "counts": found.counts, "planted": caught}));
    Ok(context.scale_remark(finding, &format!("{} steps", found.steps)))
}

/// Returns the difference by which each fault was caught.
async fn plant(
    context: &Context,
    network: &Network,
    faults: &[Fault],
    first: usize,
) -> Outcome<BTreeMap<&'static str, String>> {
    faults::replace_peers(context, network).await?;
    let mut caught = BTreeMap::new();
    for (fault, first) in faults.iter().zip((first..).step_by(HISTORIES_PER_FAULT)) {
        fault.switch_on(network)?;
        let mut found = Found::default();
        found.run(network, first..first + HISTORIES_PER_FAULT, Some(fault.symptom())).await?;
        let symptom = found.differences.into_iter().find(|it| it.0 == fault.symptom());
        caught.extend(symptom.map(|it| (fault.name(), it.1)));
    }
    Ok(caught)
}

impl Found {
    /// Runs histories side by side, until they end or show `symptom`. All peers have the same blocks between two phases.
    async fn run(
        &mut self,
        network: &Network,
        numbers: Range<usize>,
        symptom: Option<Kind>,
    ) -> Outcome<()> {
        let (staff, seed) = (Box::pin(Staff::connect(network)).await?, super::seed()?);
        let mut histories: Vec<History<'_>> =
            numbers.map(|it| History::new(network, &staff, (seed, it))).collect::<Outcome<_>>()?;
        for phase in Phase::all(STEPS_PER_HISTORY) {
            let results =
                join_all(histories.iter_mut().map(|it| Box::pin(it.advance(phase)))).await;
            for (mut history, result) in std::mem::take(&mut histories).into_iter().zip(results) {
                self.steps += usize::from(phase == Phase::Operate);
                history.done.drain(..).for_each(|it| *self.counts.entry(it).or_default() += 1);
                match result {
                    Ok(()) => histories.push(history),
                    Err(Stop::Differs(kind, what)) => {
                        self.differences.push((kind, format!("{what}; {}", history.story)))
                    }
                    Err(Stop::Failed(failure)) => return Err(failure),
                }
            }
            if self.differences.iter().any(|it| Some(it.0) == symptom) {
                break;
            }
            network.settle().await?;
        }
        Ok(())
    }
}
