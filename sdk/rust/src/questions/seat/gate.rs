//! Gives the asker the blind of an exact cell if any hospital opens the cell, and does not show which or how many do (decision 50).
//!
//! Each hospital has a vote `x` for each cell: a random number if it opens the cell, and zero otherwise. The asker gets `D`, the sum of
//! the votes, and `B·D`, where `B` is the blind. If `D` is not zero, division gives `B`. All of this is modulo a prime.
//!
//! The first hospital chooses `B`. With each other hospital it shares the random numbers `m`, `a` and `u`.
//!
//! | row | other hospital | first hospital |
//! |---|---|---|
//! | 0 | masked count | masked count + `B` |
//! | 1 | `x + m` | `x - Σ m` |
//! | 2 | `a·x + u` | `B·x - Σ (c·m + u)` |
//! | 3 and on | | `c = B - a`, for each other hospital |
//!
//! Row 1 sums to `D`. Row 2, plus each `c` times that hospital's row 1, sums to `B·D`. Apart from these two sums, `m`, `u` and `a` make
//! the rows from 1 on uniformly random.

use super::{BLINDER, Seat, added, count};

const PRIME: u64 = (1 << 61) - 1;

/// What a hospital shares with the first one for a cell: `m`, `a` and `u`.
struct Pad {
    vote: u64,
    factor: u64,
    product: u64,
}

impl Seat {
    /// How many rows of cells the exact part of a hospital has.
    pub(super) fn gate_rows(&self, hospital: usize) -> usize {
        if hospital == BLINDER { self.links.len() + 1 } else { 3 }
    }

    /// This hospital's rows, one after another.
    pub(super) fn gated(&self, counts: &[u64], opens: &[bool]) -> Vec<u64> {
        let column = |(cell, opens): (usize, &bool)| {
            let vote = if *opens { self.secret(self.place, "vote", cell) } else { 0 };
            if self.place == BLINDER {
                return self.blinders_column(cell, vote);
            }
            let pad = self.pad(BLINDER, cell);
            vec![0, plus(vote, pad.vote), plus(times(pad.factor, vote), pad.product)]
        };
        let columns = &Vec::from_iter(opens.iter().enumerate().map(column));
        let row = |row: usize| columns.iter().map(move |column| column[row]);
        let sums = added(&self.with_masks(counts), row(0));
        sums.into_iter().chain((1..self.gate_rows(self.place)).flat_map(row)).collect()
    }

    fn blinders_column(&self, cell: usize, vote: u64) -> Vec<u64> {
        let blind = self.secret(BLINDER, "blind", cell);
        let mut column = vec![blind, vote, times(blind, vote)];
        for hospital in BLINDER + 1..self.links.len() {
            let pad = self.pad(hospital, cell);
            let correction = minus(blind, pad.factor);
            column[1] = minus(column[1], pad.vote);
            column[2] = minus(column[2], plus(times(correction, pad.vote), pad.product));
            column.push(correction);
        }
        column
    }

    fn pad(&self, with: usize, cell: usize) -> Pad {
        let [vote, factor, product] = ["m", "a", "u"].map(|name| self.secret(with, name, cell));
        Pad { vote, factor, product }
    }

    fn secret(&self, with: usize, name: &str, cell: usize) -> u64 {
        self.stream(with, &format!("gate/{name}/{cell}")).below(PRIME)
    }
}

/// As the asker, the blinded `sums` without their blinds. Each of `parts` has all of its rows.
pub(super) fn opened(sums: &[u64], parts: &[Vec<u64>]) -> Vec<Option<i64>> {
    let open = |(cell, sum): (usize, &u64)| {
        let at = |hospital: usize, row: usize| parts[hospital][row * sums.len() + cell] % PRIME;
        let total = |row| (0..parts.len()).map(|hospital| at(hospital, row)).fold(0, plus);
        let corrections = (1..parts.len()).map(|other| times(at(0, 2 + other), at(other, 1)));
        let blind = times(corrections.fold(total(2), plus), inverse(total(1))?);
        count(sum.wrapping_sub(blind))
    };
    sums.iter().enumerate().map(open).collect()
}

fn plus(one: u64, other: u64) -> u64 {
    (one + other) % PRIME
}

fn minus(one: u64, other: u64) -> u64 {
    plus(one, PRIME - other)
}

fn times(one: u64, other: u64) -> u64 {
    (u128::from(one) * u128::from(other) % u128::from(PRIME)) as u64
}

/// By Fermat's little theorem. Zero has none.
fn inverse(number: u64) -> Option<u64> {
    let step = |power: u64, bit: u32| {
        times(times(power, power), if ((PRIME - 2) >> bit) & 1 == 1 { number } else { 1 })
    };
    (number != 0).then(|| (0..u64::BITS).rev().fold(1, step))
}
