//! Several signatures at once, of keys that endorse: a sum of multiples that are looked up, without any doubling.
//!
//! Two points in plain coordinates are added with half the products, and a division. One division serves any number of sums, so
//! the multiples of all signatures are added pair by pair, round after round, for as long as there are enough pairs.

use std::sync::OnceLock;

use super::point::{Affine, Jacobian};
use super::residue::{Order, Residue, Words, is_proper, words};
use super::{GENERATOR, affine};

/// Bits of one digit of a number.
const BITS: usize = 10;
/// A number's digits; the last has room for what carries over.
const PLACES: usize = 256 / BITS + 1;
/// The largest digit; larger ones are written as negative ones.
const DIGIT_MAX: usize = 1 << (BITS - 1);
/// Below so many pairs a division costs more than it spares.
const PAIRS_MIN: usize = 32;

/// `digit * 1024^place` times a point, by place and digit: 832 KiB.
pub(crate) struct Table(Vec<Multiple>);

/// One line of a processor's cache, not parts of two.
#[derive(Clone, Copy)]
#[repr(align(64))]
struct Multiple(Affine);

/// A signature over a digest, and its key.
pub(crate) struct Signed<'a> {
    pub(super) table: &'a Table,
    pub(super) digest: Words,
    pub(super) r: Words,
    pub(super) s: Words,
}

impl<'a> Signed<'a> {
    pub(super) fn new(table: &'a Table, numbers: &[[u8; 32]; 3]) -> Self {
        let [digest, r, s] = numbers.each_ref().map(words);
        Self { table, digest, r, s }
    }
}

/// ECDSA's check for each; `false` says nothing, as one rare case leaves all of them undecided.
pub(crate) fn hold(all: &[Signed<'_>]) -> Vec<bool> {
    let holds = |(sum, signed): (Vec<Affine>, &Signed<'_>)| {
        let Some((first, others)) = sum.split_first() else { return false };
        others.iter().fold(Jacobian::from(*first), |sum, point| sum.plus(point)).has_x(&signed.r)
    };
    match sums(all) {
        Some(sums) => sums.into_iter().zip(all).map(holds).collect(),
        None => vec![false; all.len()],
    }
}

/// For each signature a few points whose sum is the one that it speaks of.
fn sums(all: &[Signed<'_>]) -> Option<Vec<Vec<Affine>>> {
    static OF_GENERATOR: OnceLock<Option<Table>> = OnceLock::new();
    if all.is_empty()
        || !all.iter().all(|it| is_proper::<Order>(&it.r) && is_proper::<Order>(&it.s))
    {
        return None;
    }
    let generator = OF_GENERATOR.get_or_init(|| Table::of(affine(GENERATOR))).as_ref()?;
    let inverses =
        Residue::<Order>::inverses(&Vec::from_iter(all.iter().map(|it| Residue::new(&it.s))))?;
    let terms = |(signed, inverse): (&Signed<'_>, Residue<Order>)| {
        let share = |number: &Words| Residue::new(number).times(&inverse).number();
        let mut wanted = Vec::with_capacity(2 * PLACES);
        wanted.extend(generator.multiples(share(&signed.digest)));
        wanted.extend(signed.table.multiples(share(&signed.r)));
        // In a loop that does nothing else: few of them are in a cache, and so they come from memory side by side.
        let mut terms = Vec::from_iter(wanted.iter().map(|(multiple, _)| multiple.0));
        for (term, (_, is_negative)) in terms.iter_mut().zip(wanted) {
            *term = [*term, term.negated()][usize::from(is_negative)];
        }
        terms
    };
    let mut sums = Vec::from_iter(all.iter().zip(inverses).map(terms));
    while sums.iter().map(|sum| sum.len() / 2).sum::<usize>() >= PAIRS_MIN {
        add_pairs(&mut sums)?;
    }
    Some(sums)
}

/// Halves every sum; none if two points of a pair are equal or opposite.
fn add_pairs(sums: &mut [Vec<Affine>]) -> Option<()> {
    let mut runs = Vec::with_capacity(sums.iter().map(|sum| sum.len() / 2).sum());
    for sum in &*sums {
        runs.extend(sum.as_chunks().0.iter().map(|[a, b]| b.x.minus(&a.x)));
    }
    let mut inverses = Residue::inverses(&runs)?.into_iter();
    for sum in sums {
        let pairs = sum.len() / 2;
        for at in 0..pairs {
            sum[at] = sum[2 * at].plus(&sum[2 * at + 1], &inverses.next()?);
        }
        sum.drain(pairs..2 * pairs);
    }
    Some(())
}

impl Table {
    pub(super) fn of(point: Affine) -> Option<Self> {
        let (mut all, mut base) = (Vec::with_capacity(PLACES * DIGIT_MAX), point);
        for _ in 0..PLACES {
            let mut row = vec![Jacobian::from(base), Jacobian::from(base).twice()];
            while row.len() < DIGIT_MAX {
                row.push(row.last()?.plus(&base));
            }
            row.push(row.last()?.twice());
            let mut row = Jacobian::to_affine(&row)?;
            base = row.pop()?;
            all.extend(row.into_iter().map(Multiple));
        }
        Some(Self(all))
    }

    /// The multiples whose sum is `number` times the point, each with whether it is taken off.
    fn multiples(&self, number: Words) -> impl Iterator<Item = (&Multiple, bool)> {
        let mut carry = false;
        let (rows, _) = self.0.as_chunks::<DIGIT_MAX>();
        rows.iter().enumerate().filter_map(move |(place, row)| {
            let digit = digit(&number, place) + usize::from(carry);
            carry = digit > DIGIT_MAX;
            Some((&row[digit.min(2 * DIGIT_MAX - digit).checked_sub(1)?], carry))
        })
    }
}

fn digit(number: &Words, place: usize) -> usize {
    let (word, bit) = (place * BITS / 64, place * BITS % 64);
    let word = |at: usize| u128::from(number.get(word + at).copied().unwrap_or(0));
    ((word(1) << 64 | word(0)) >> bit) as usize % (2 * DIGIT_MAX)
}
