//! Parts without a nonce, as version 0.2.0 writes and reads them.
//!
//! In an exact answer the first hospital locks each cell's blind once for each hospital, so the asker sees whose key opens a cell.
//! That format is therefore only written to complete an answer that another hospital has begun in it.

use carecord_health::questions::Masked;

use super::{BLINDER, Seat, Terms, added, count, masked, opens};
use crate::questions::Tally;

impl Seat {
    /// As a hospital, its part in the first format.
    pub(crate) fn part_without_nonce(&self, tally: &Tally, terms: Terms) -> Masked {
        masked(&match terms.epsilon {
            Some(epsilon) => self.noisy(tally, epsilon, terms),
            None => self.locked(tally, terms),
        })
    }

    /// Rows of cells: the sums, this hospital's keys, and the blinder's locks.
    fn locked(&self, tally: &Tally, terms: Terms) -> Vec<u64> {
        let mut sums = self.with_masks(&tally.cells);
        let choices = self.stream(BLINDER, "lock").zip(self.stream(self.place, "no key"));
        let key = |(opens, (key, none))| if opens { key } else { none };
        let keys = Vec::from_iter(opens(tally, terms).into_iter().zip(choices).map(key));
        let mut rest = added(&keys, self.stream(0, "key"));
        if self.place == BLINDER {
            let blinds = Vec::from_iter(self.stream(BLINDER, "blind").take(terms.cells));
            rest.extend(
                (1..self.links.len())
                    .flat_map(|hospital| added(&blinds, self.stream(hospital, "lock"))),
            );
            sums = added(&sums, blinds);
        }
        [sums, rest].concat()
    }

    /// As the asker, the sums that some hospital's key opens.
    pub(super) fn unlocked(&self, sums: &[u64], parts: &[Vec<u64>]) -> Vec<Option<i64>> {
        let cells = sums.len();
        let mut totals = vec![None; cells];
        for (at, part) in parts.iter().enumerate() {
            let keys = added(&part[cells..], self.stream(at + 1, "key").map(u64::wrapping_neg));
            let locks = parts[0].iter().skip((2 + at) * cells).map(|lock| lock.wrapping_neg());
            for (total, opened) in totals.iter_mut().zip(added(&added(sums, keys), locks)) {
                *total = total.or_else(|| count(opened));
            }
        }
        totals
    }
}
