//! A denial on a home channel raises no epoch in a circle. The hospital's vault therefore reads the denials itself.

use carecord_chaincode::key::{composite_bounds, split};

use super::circle::{end_at_home, is_linked_at_home};
use crate::{
    committed::{Committed, read},
    consent::{
        Grant, Grantee,
        decision::{Facts, Question, Reader, Reason, decide, purposes_of},
    },
    model::Record,
    store,
    vocabulary::{Effect, Verb},
};

/// A table that no ledger stores. [`denials_at_home`] computes its values.
const HOME_DENIALS: &str = "homedenials";

/// The value of `key` in a circle, if it stands for a patient's denials. `range` reads the home channel of the vault's organisation.
pub fn denials_at_home(
    key: &str,
    range: impl FnOnce(&str, &str) -> Option<Vec<(String, Vec<u8>)>>,
) -> Option<Vec<u8>> {
    let (_, patient) = split(key).ok().filter(|(table, _)| *table == HOME_DENIALS)?;
    let (start, end) = composite_bounds("grant", &patient).ok()?;
    let rows = range(&start, &end)?;
    let grants = rows.iter().filter_map(|(_, it)| serde_json::from_slice::<Grant>(it).ok());
    let denials = grants.filter(|it| it.effect == Effect::Deny && it.revoked.is_none());
    serde_json::to_vec(&Vec::from_iter(denials)).ok()
}

/// In a circle: whether a denial at home covers a record that the reader was permitted to read at the time `at`.
pub(super) fn is_denied(state: &dyn Committed, found: &Record, reader: &Reader, at: i64) -> bool {
    let (owner, record) = (&found.owner, &Facts::from(found));
    let key = store::build(HOME_DENIALS, &[owner.as_str()]);
    let Ok(denials) = read::<Vec<Grant>>(state, &key) else { return false };
    // A later permit in the circle lifts an ending's denial, so endings have their own check.
    let of_ending = end_at_home(state, owner, &reader.id).map(|it| it.denial);
    denials.iter().filter(|it| Some(&it.id) != of_ending.as_ref()).any(|denial| {
        let groups = match &denial.grantee {
            Grantee::Group { group } if is_linked_at_home(state, owner, group, &reader.id) => {
                vec![group.clone()]
            }
            _ => Vec::new(),
        };
        let (reader, now) = (&Reader { groups, ..reader.clone() }, at.max(denial.created));
        let is_covered = |purpose| {
            let question = Question { reader, owner, record, verb: Verb::Read, purpose, now };
            decide(&question, std::slice::from_ref(denial)).reason == Reason::Denied
        };
        // The evidence has no purpose. The reader may have stated one that an earlier denial does not cover.
        let mut purposes = purposes_of(reader.role).iter().copied();
        if denial.created >= at { purposes.any(is_covered) } else { purposes.all(is_covered) }
    })
}
