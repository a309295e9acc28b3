//! Separates the claims of a file that are addressed to different insurers.

use std::collections::BTreeSet;

use super::field::{Element, Refusal};
use super::insurance::{Insurance, payors};
use super::party;

/// Most insurers that an error lists.
const LISTED_MAX: usize = 10;

/// The insurer that a claim is addressed to, as its file names it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Payer {
    insurer: Vec<String>,
    coverage: Vec<String>,
}

/// It is not clear which claims of a file are for the plan's insurer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("Claim.insurance: {cause}. The file names {names:?}")]
pub struct SeveralInsurers {
    cause: &'static str,
    /// A name of each of the first ten insurers.
    pub names: Vec<String>,
}

/// For each payer, whether it is the chosen one. A claim that names no payer is for any.
pub(super) fn select(payers: &[Payer], chosen: &[String]) -> Result<Vec<bool>, SeveralInsurers> {
    let named = BTreeSet::from_iter(payers.iter().filter(|it| it.label().is_some()));
    let mut different: Vec<&Payer> = Vec::new();
    // Payers with an insurer come first, so that a shared name of a coverage cannot hide one.
    for payer in named.iter().rev() {
        if different.len() < LISTED_MAX && !different.iter().any(|it| it.is(payer)) {
            different.push(payer);
        }
    }
    let meant = Vec::from_iter(named.iter().filter(|it| overlap(it.names(), chosen)));
    let cause = match chosen {
        [] if different.len() > 1 => "the claims are for different insurers",
        [] => return Ok(vec![true; payers.len()]),
        _ if meant.is_empty() && !named.is_empty() => "no claim is for the chosen insurer",
        _ => {
            let is_meant = |it: &Payer| it.label().is_none() || meant.iter().any(|one| one.is(it));
            return Ok(payers.iter().map(is_meant).collect());
        }
    };
    let names = different.iter().rev().filter_map(|it| it.label().cloned()).collect();
    Err(SeveralInsurers { cause, names })
}

fn overlap<'a>(mut names: impl Iterator<Item = &'a str>, others: &[String]) -> bool {
    names.any(|name| others.iter().any(|other| other.trim().eq_ignore_ascii_case(name)))
}

impl Payer {
    pub(super) fn of(claim: &Element<'_>) -> Result<Self, Refusal> {
        let mut payer = Self { insurer: party::names_in(claim, "insurer")?, coverage: Vec::new() };
        let Some(focal) = Insurance::of(claim)?.focal else { return Ok(payer) };
        payer.coverage = party::names_in(&focal, "coverage")?;
        if let Some(coverage) = focal.referred("coverage", "Coverage")? {
            for payor in payors(&coverage)? {
                if !party::is_private_person(&payor)? {
                    payer.insurer.extend(party::names(&payor)?);
                }
            }
        }
        Ok(payer)
    }

    /// The identifiers, references and display names of the insurer and the coverage.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.insurer.iter().chain(&self.coverage).map(String::as_str)
    }

    /// The coverage counts only if one of the two names no insurer.
    fn is(&self, other: &Self) -> bool {
        if self.insurer.is_empty() || other.insurer.is_empty() {
            return overlap(self.names(), &other.insurer) || overlap(self.names(), &other.coverage);
        }
        overlap(self.insurer.iter().map(String::as_str), &other.insurer)
    }

    fn label(&self) -> Option<&String> {
        self.insurer.last().or_else(|| self.coverage.last())
    }
}
