//! The rules by which three holders move one row to its next generation (decision 86). They do no I/O.
//!
//! ```text
//! (old, no step) ──adopt──► (old, step) ──apply──► (new, step) ──forget──► (new, no step)
//! ```
//!
//! No holder applies a step before all have it, and none forgets it before all have applied it. Any two holders can therefore
//! always reach a common generation without the third.

use carecord_proto::carecord::vault::{RefreshStep, ShareGeneration};
use carecord_proto::hash::sha256;

/// The id of the generation that a step leads to. It is never 0.
pub(super) fn target(step: &RefreshStep) -> u64 {
    let hash = sha256(&[&step.from.to_be_bytes(), &step.seed]);
    hash.iter().take(8).fold(0, |id, byte| id << 8 | u64::from(*byte)) | 1
}

/// Whether a share is of this generation, or its step connects the two.
pub(super) fn reaches(own: &ShareGeneration, id: u64) -> bool {
    own.id == id || own.step.as_ref().is_some_and(|it| it.from == id || target(it) == id)
}

/// Whether a refresh may begin. An entry of `others` is `None` if that holder is silent or lacks the row.
pub(super) fn is_at_rest(own: &ShareGeneration, others: &[Option<ShareGeneration>; 2]) -> bool {
    own.step.is_none() && others.iter().all(|it| it.as_ref() == Some(own))
}

/// The row's next state, if it can advance.
pub(super) fn advanced(
    own: &ShareGeneration,
    others: &[Option<ShareGeneration>; 2],
) -> Option<ShareGeneration> {
    let known = Vec::from_iter(others.iter().flatten());
    let are_all_known = known.len() == others.len();
    if own.step.as_ref().is_some_and(|it| it.from != own.id) {
        let have_all_applied = are_all_known && known.iter().all(|it| it.id == own.id);
        return have_all_applied.then_some(ShareGeneration { id: own.id, step: None });
    }
    // A restore or a replica can cause competing steps. One that is applied wins, and otherwise the lowest id.
    let is_applied = |step: &RefreshStep| known.iter().any(|it| it.id == target(step));
    let steps = known.iter().copied().chain([own]).filter_map(|it| it.step.as_ref());
    let step =
        steps.filter(|it| it.from == own.id).min_by_key(|it| (!is_applied(it), target(it)))?;
    if own.step.as_ref() != Some(step) {
        return Some(ShareGeneration { id: own.id, step: Some(step.clone()) });
    }
    let has_it = |it: &&ShareGeneration| it.id == target(step) || it.step.as_ref() == Some(step);
    let is_safe = known.iter().all(has_it) && (are_all_known || is_applied(step));
    is_safe.then(|| ShareGeneration { id: target(step), step: Some(step.clone()) })
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use prost::Message;

    use super::*;

    type Holders = [ShareGeneration; 3];

    fn prepared(seed: u8) -> ShareGeneration {
        ShareGeneration { id: 0, step: Some(RefreshStep { from: 0, seed: vec![seed].into() }) }
    }

    fn after_turn(mut all: Holders, at: usize, down: Option<usize>) -> Holders {
        let others =
            [1, 2].map(|it| (at + it) % 3).map(|it| (Some(it) != down).then(|| all[it].clone()));
        all[at] = advanced(&all[at], &others).unwrap_or_else(|| all[at].clone());
        all
    }

    fn settled(all: Holders, down: Option<usize>) -> Holders {
        let turns = (0..30).map(|it| it % 3).filter(|it| Some(*it) != down);
        turns.fold(all, |all, at| after_turn(all, at, down))
    }

    #[test]
    fn in_every_reachable_state_any_two_holders_can_agree_and_all_three_finish() {
        let idle = ShareGeneration::default;
        let mut open = vec![[prepared(1), idle(), idle()], [prepared(1), prepared(2), idle()]];
        let mut seen = HashSet::new();
        while let Some(all) = open.pop() {
            if !seen.insert(all.each_ref().map(Message::encode_to_vec)) {
                continue;
            }
            let [a, b, c] = settled(all.clone(), None);
            assert!(a.id != 0 && is_at_rest(&a, &[Some(b), Some(c)]), "{all:?}");
            for lost in 0..3 {
                let left = settled(all.clone(), Some(lost));
                assert_eq!(left[(lost + 1) % 3].id, left[(lost + 2) % 3].id, "{all:?}");
                let downs = [None, Some((lost + 1) % 3), Some((lost + 2) % 3)];
                open.extend(downs.map(|down| after_turn(all.clone(), lost, down)));
            }
        }
        assert!(seen.len() > 20);
    }
}
