//! Markers that find the same service on another claim without reading the member's claims.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};
use serde::{Deserialize, Serialize};

use crate::{
    claims::{
        account::{Account, Address},
        model::Claim,
        pricing::ServiceLine,
    },
    error,
    ids::Id,
};

/// Most claims that share one marker.
const HOLDERS_MAX: usize = 10_000;

/// Which lines a set of markers stands for.
#[derive(Clone, Copy)]
pub(super) enum Stage {
    /// The present version of each claim.
    Filed,
    /// The lines that present decisions have accepted.
    Decided,
    /// The lines that present decisions cover, without their modifiers.
    Covered,
    /// The stays that present decisions cover.
    Stay,
}

/// One code of a line.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Marker {
    tag: Id,
    modifiers: Option<BTreeSet<Id>>,
    from: i64,
    until: i64,
}

#[derive(Serialize, Deserialize)]
struct Holder {
    claim: Id,
    from: i64,
    until: i64,
}

/// A group's code leaves no marker, because a different service can have it too.
pub(super) fn markers(line: &ServiceLine) -> impl Iterator<Item = Marker> {
    line.own_tags().map(|tag| marker_of(line, tag))
}

fn marker_of(line: &ServiceLine, tag: &Id) -> Marker {
    Marker {
        tag: tag.clone(),
        modifiers: line.modifiers.clone(),
        from: line.from,
        until: line.until,
    }
}

/// The marker of a stay. Stays with the same `kind` cannot overlap.
pub(super) fn stay(kind: Id, from: i64, until: i64) -> Marker {
    Marker { tag: kind, modifiers: None, from, until }
}

/// Another claim with a stay that overlaps one of these. A stay can begin on the day on which another ends.
pub(super) fn overlapping_stay(
    context: &mut Context<'_>,
    account: &Account,
    claim: &Claim,
    stays: &BTreeSet<Marker>,
) -> Result<Option<Id>, ContractError> {
    for stay in stays {
        let address = Stage::Stay.address(account, claim, stay);
        let holders: Vec<Holder> = account.get(context, &address)?.unwrap_or_default();
        let overlaps = |it: &Holder| it.from < stay.until && stay.from < it.until;
        if let Some(other) = holders.into_iter().find(|it| it.claim != claim.id && overlaps(it)) {
            return Ok(Some(other.claim));
        }
    }
    Ok(None)
}

impl Stage {
    /// Replaces the markers that a claim holds.
    pub(super) fn replace(
        self,
        context: &mut Context<'_>,
        account: &mut Account,
        claim: &Claim,
        held: &mut BTreeSet<Marker>,
        new: BTreeSet<Marker>,
    ) -> Result<(), ContractError> {
        for marker in held.symmetric_difference(&new) {
            let address = self.address(account, claim, marker);
            let mut holders: Vec<Holder> = account.get(context, &address)?.unwrap_or_default();
            holders.retain(|it| {
                (&it.claim, it.from, it.until) != (&claim.id, marker.from, marker.until)
            });
            if new.contains(marker) {
                holders.push(Holder {
                    claim: claim.id.clone(),
                    from: marker.from,
                    until: marker.until,
                });
            }
            match holders.len() {
                0 => account.delete(address),
                1..=HOLDERS_MAX => account.put(address, &holders)?,
                _ => return Err(error::LIMIT.because("the same service is on too many claims")),
            }
        }
        *held = new;
        Ok(())
    }

    /// The provider's other claims that have this service.
    ///
    /// A claim made with `Submit` has only a period, so its services match on each day of that period.
    pub(super) fn others(
        self,
        context: &mut Context<'_>,
        account: &Account,
        claim: &Claim,
        line: &ServiceLine,
    ) -> Result<BTreeSet<Id>, ContractError> {
        let mut read = |marker: Marker| -> Result<Vec<Holder>, ContractError> {
            Ok(account.get(context, &self.address(account, claim, &marker))?.unwrap_or_default())
        };
        let mut found = Vec::new();
        for marker in line.tags.iter().map(|tag| marker_of(line, tag)) {
            let undated = read(Marker { modifiers: None, ..marker.clone() })?.into_iter();
            if marker.modifiers.is_some() {
                found.extend(undated.filter(|it| (it.from..=it.until).contains(&line.from)));
                found.extend(read(marker)?);
                continue;
            }
            found.extend(undated.filter(|it| (it.from, it.until) == (line.from, line.until)));
            for from in line.from..=line.until {
                found.extend(read(Marker {
                    modifiers: Some(BTreeSet::new()),
                    from,
                    ..marker.clone()
                })?);
            }
        }
        Ok(found.into_iter().map(|it| it.claim).filter(|id| *id != claim.id).collect())
    }

    fn address(self, account: &Account, claim: &Claim, marker: &Marker) -> Address {
        let stage = match self {
            Self::Filed => "filed",
            Self::Decided => "decided",
            Self::Covered => "covered",
            Self::Stay => "stay",
        };
        let day = marker.from.to_string();
        let mut name = vec![stage, marker.tag.as_str()];
        if let Some(modifiers) = &marker.modifiers {
            name.push(&day);
            name.extend(modifiers.iter().map(Id::as_str));
        }
        account.address(Some(&claim.provider), &name)
    }
}
