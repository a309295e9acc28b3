//! Multiples of P-256 keys that sign often, with which a signature is checked in half the time.
//!
//! Place in the flow: a peer checks its neighbours' endorsements in every transaction, and the same clients again and
//! again. Libraries begin each check anew; here, from some use on, some multiples of the key are kept, with which a check
//! needs an eighth of the doublings.
//!
//! *Invariant:* only a "yes" counts. Whoever gets a "no" asks the library, which alone refuses a signature.

mod kept;
mod point;
mod residue;
pub(crate) mod together;

use std::fmt;
use std::sync::OnceLock;

use kept::{Kept, Room};
use point::{Affine, Jacobian};
use residue::{Order, Residue, Words, is_proper, words};
use together::{Signed, Table};

use crate::cache::CAPACITY;
use crate::signature::hex_bytes;

/// Parts of a scalar, of which the key is multiplied by all at once: so many doublings are spared.
const PARTS: usize = 8;
/// Bits of a part.
const PART_BITS: usize = 256 / PARTS;
/// From this use on a key's multiples are kept. Making them costs as much as one check.
const USES_MIN: u32 = 3;
/// Keys with multiples in this process, of 4 KiB each: as many as one cache remembers identities.
const KEYS_MAX: usize = CAPACITY;

/// The generator of P-256 (FIPS 186-5).
const GENERATOR: [&[u8; 32]; 2] = [
    &hex_bytes("6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296"),
    &hex_bytes("4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5"),
];

static WITH_MULTIPLES: Room = Room::new(USES_MIN, KEYS_MAX);
/// A table costs as much as a hundred checks save by it; all of them take 52 MiB at most.
static WITH_TABLE: Room = Room::new(100, 64);
/// An application usually signs everything with one key, and so does an orderer.
static BUSIEST: Room = Room::new(2_000, 4);

/// A key and how often it was asked for.
pub(crate) struct OftenUsed {
    key: Affine,
    multiples: Kept<Multiples>,
    table: Kept<Table>,
    /// For signatures other than endorsements.
    busy_table: Kept<Table>,
}

/// `digit * 2^(PART_BITS * part)` times a point, by part and odd digit.
pub(crate) struct Multiples<const ODD: usize = 8>(Vec<[Affine; ODD]>);

fn affine([x, y]: [&[u8; 32]; 2]) -> Affine {
    Affine { x: Residue::new(&words(x)), y: Residue::new(&words(y)) }
}

/// The generator's multiples, more than of other keys; none never happens.
fn generator() -> Option<&'static Multiples<64>> {
    static MULTIPLES: OnceLock<Option<Multiples<64>>> = OnceLock::new();
    MULTIPLES.get_or_init(|| Multiples::of(affine(GENERATOR))).as_ref()
}

// === impl OftenUsed ===

impl OftenUsed {
    /// A key by its coordinates, which somebody has found to be a point of the curve.
    pub(crate) fn new(x: &[u8; 32], y: &[u8; 32]) -> Self {
        let (multiples, table) = (Kept::within(&WITH_MULTIPLES), Kept::within(&WITH_TABLE));
        OftenUsed { key: affine([x, y]), multiples, table, busy_table: Kept::within(&BUSIEST) }
    }

    /// Counts a use; whether the signature `r`, `s` over a digest is known to hold. `false` says nothing.
    pub(crate) fn holds(&self, numbers @ [digest, r, s]: &[[u8; 32]; 3]) -> bool {
        match self.busy_table.get(|| Table::of(self.key)) {
            Some(table) => together::hold(&[Signed::new(table, numbers)]) == [true],
            None => self.multiples().is_some_and(|it| it.holds(digest, r, s)),
        }
    }

    /// Counts a use; the key's multiples if it is used often.
    fn multiples(&self) -> Option<&Multiples> {
        self.multiples.get(|| Multiples::of(self.key))
    }

    /// Counts an endorsement; it as one of several that are checked [`together`], if the key endorses often.
    pub(crate) fn signed(&self, numbers: &[[u8; 32]; 3]) -> Option<Signed<'_>> {
        Some(Signed::new(self.table.get(|| Table::of(self.key))?, numbers))
    }
}

impl fmt::Debug for OftenUsed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OftenUsed").finish_non_exhaustive()
    }
}

/// ECDSA's check (FIPS 186-5, 6.4.2), without the rare cases; none if it meets one of them.
fn holds(of_key: &Multiples, digest: &Words, r: &Words, s: &Words) -> Option<bool> {
    if !is_proper::<Order>(r) || !is_proper::<Order>(s) {
        return None;
    }
    let inverse = Residue::<Order>::new(s).inverse()?;
    let share = |number: &Words| Residue::new(number).times(&inverse).number();
    let sum = sum((generator()?, &share(digest)), (of_key, &share(r)))?;
    (sum.z != Residue::ZERO).then(|| sum.has_x(r))
}

/// Two points, each times a number, in a single pass over the digits of both (Straus); none of two zeros.
fn sum<const M: usize, const N: usize>(
    (first, m): (&Multiples<M>, &Words),
    (second, n): (&Multiples<N>, &Words),
) -> Option<Jacobian> {
    let mut sum: Option<Jacobian> = None;
    for (m, n) in first.digits(m).iter().zip(&second.digits(n)).rev() {
        sum = sum.map(|sum| sum.twice());
        sum = first.add_to(sum, m);
        sum = second.add_to(sum, n);
    }
    sum
}

// === impl Multiples ===

impl Multiples {
    /// Whether the signature `r`, `s` of the key over a digest is known to hold; `false` says nothing.
    pub(crate) fn holds(&self, digest: &[u8; 32], r: &[u8; 32], s: &[u8; 32]) -> bool {
        holds(self, &words(digest), &words(r), &words(s)).unwrap_or(false)
    }
}

impl<const ODD: usize> Multiples<ODD> {
    fn of(point: Affine) -> Option<Self> {
        let next = |base: &Jacobian| Some((0..PART_BITS).fold(*base, |point, _| point.twice()));
        let bases = std::iter::successors(Some(Jacobian::from(point)), next).take(PARTS);
        let bases: Vec<_> = bases.flat_map(|base| [base, base.twice()]).collect();
        let mut all = Vec::with_capacity(PARTS * ODD);
        for [base, twice] in Jacobian::to_affine(&bases)?.as_chunks().0 {
            let mut multiple = Jacobian::from(*base);
            all.push(multiple);
            for _ in 1..ODD {
                multiple = multiple.plus(twice);
                all.push(multiple);
            }
        }
        Some(Multiples(Jacobian::to_affine(&all)?.as_chunks().0.to_vec()))
    }

    /// A number's digits by place, for each part: odd ones between as many zeros as there can be (a "windowed
    /// non-adjacent form"; Handbook of Elliptic and Hyperelliptic Curve Cryptography, 9.1.4).
    fn digits(&self, number: &Words) -> [[i8; PARTS]; PART_BITS + 1] {
        let mut digits = [[0; PARTS]; PART_BITS + 1];
        let window = 4 * ODD as i64;
        for part in 0..PARTS {
            let word = number[part * PART_BITS / 64] >> (part * PART_BITS % 64);
            let (mut rest, mut place) = (i64::from(word as u32), 0);
            while rest != 0 {
                place += rest.trailing_zeros() as usize;
                rest >>= rest.trailing_zeros();
                let low = rest & (window - 1);
                let digit = if low < window / 2 { low } else { low - window };
                digits[place][part] = digit as i8;
                rest -= digit;
            }
        }
        digits
    }

    /// `sum` and the multiples for one digit of each part; without a sum the first of them begins it.
    fn add_to(&self, mut sum: Option<Jacobian>, digits: &[i8; PARTS]) -> Option<Jacobian> {
        for (multiples, digit) in self.0.iter().zip(digits).filter(|(_, digit)| **digit != 0) {
            let multiple = multiples[usize::from(digit.unsigned_abs()) / 2];
            let point = if *digit < 0 { multiple.negated() } else { multiple };
            sum = Some(match sum {
                None => point.into(),
                Some(sum) => sum.plus(&point),
            });
        }
        sum
    }
}

#[cfg(test)]
mod tests;
