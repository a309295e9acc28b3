//! A record number that somebody else uses after a merge has retired it.
//!
//! A47 often corrects a mistyped number, which then belongs to another patient. The merge must take only the first person's
//! messages along, and leave the number to its owner.

use serde_json::Value;

use super::event::Event;
use super::registrations::{described, is_merge};
use crate::Identifier;
use crate::person::are_strangers;

/// Files the merged person's messages under the surviving number, so that the merge has nothing left to join.
pub(super) fn separate(events: &mut [Event<'_>]) {
    for position in 0..events.len() {
        if !is_merge(&events[position]) {
            continue;
        }
        let survivor = events[position].subject.number.clone();
        for (at, retired) in events[position].subject.prior.clone().iter().enumerate() {
            let Some(moved) = messages_to_move(events, position, retired) else { continue };
            for moved in moved {
                events[moved].file_under(&survivor);
            }
            events[position].subject.prior[at] = survivor.clone();
        }
    }
}

/// The positions of the merged person's messages under the retired number. None unless somebody else has it afterwards.
fn messages_to_move(
    events: &[Event<'_>],
    merge: usize,
    retired: &Identifier,
) -> Option<Vec<usize>> {
    let mut own = Vec::new();
    for (at, event) in events.iter().enumerate() {
        if event.subject.number == *retired && at != merge {
            own.push((at, event.kind == "ADT", described(event)));
        }
    }
    let merged = described(&events[merge]);
    let registered = own.iter().rfind(|(at, is_adt, _)| *at < merge && *is_adt);
    let is_other = |person: &Value| {
        are_strangers(person, &merged)
            && registered.is_none_or(|(_, _, registered)| are_strangers(person, registered))
    };
    let (_, _, owner) =
        own.iter().find(|(at, is_adt, person)| *at > merge && *is_adt && is_other(person))?;
    let mut moved = Vec::new();
    for (at, _, person) in &own {
        if !is_other(person) && (*at < merge || are_strangers(person, owner)) {
            moved.push(*at);
        }
    }
    Some(moved)
}
