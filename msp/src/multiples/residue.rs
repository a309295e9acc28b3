//! Numbers modulo a prime of 256 bits, in Montgomery form. Everything here takes a time that depends on the numbers:
//! signatures and public keys only.
//!
//! A product may be the prime or little more, which is taken off where numbers are added, compared or read. With two such
//! numbers a result can be wrong, once in 2^64 times; a signature that meets that is left to the library.

use std::marker::PhantomData;

/// Little-endian words of a number below 2^256.
pub(super) type Words = [u64; 4];

/// An odd prime above 2^255.
pub(super) trait Prime: Copy + Eq {
    const WORDS: Words;
    /// `-1 / prime` modulo 2^64: how many primes take the lowest word off a number.
    const STEP: u64 = negated_inverse(Self::WORDS[0]);

    /// Adds as many primes as make the lowest word zero, and leaves that word out.
    #[inline(always)]
    fn drop_word([s0, s1, s2, s3]: Words) -> Words {
        let (factor, p) = (s0.wrapping_mul(Self::STEP), &Self::WORDS);
        let (_, carry) = add_product(s0, factor, p[0], 0);
        let (t0, carry) = add_product(s1, factor, p[1], carry);
        let (t1, carry) = add_product(s2, factor, p[2], carry);
        let (t2, t3) = add_product(s3, factor, p[3], carry);
        [t0, t1, t2, t3]
    }
}

/// The prime over which P-256 is defined (FIPS 186-5).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Field;

/// The number of points of P-256.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Order;

impl Prime for Field {
    const WORDS: Words = [0xffff_ffff_ffff_ffff, 0x0000_0000_ffff_ffff, 0, 0xffff_ffff_0000_0001];

    /// The prime is `2^96 - 1` and its highest word, and `STEP` is 1: one product instead of five.
    #[inline(always)]
    fn drop_word([s0, s1, s2, s3]: Words) -> Words {
        let (t0, carry) = add(s1, s0 << 32, false);
        let (t1, carry) = add(s2, s0 >> 32, carry);
        let (t2, t3) = add_product(s3, s0, Self::WORDS[3], u64::from(carry));
        [t0, t1, t2, t3]
    }
}

impl Prime for Order {
    const WORDS: Words = [
        0xf3b9_cac2_fc63_2551,
        0xbce6_faad_a717_9e84,
        0xffff_ffff_ffff_ffff,
        0xffff_ffff_0000_0000,
    ];
}

/// A number `a`, kept as `a * 2^256`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Residue<P>(Words, PhantomData<P>);

/// `a + b + carry`, with the new carry.
const fn add(a: u64, b: u64, carry: bool) -> (u64, bool) {
    let (sum, first) = a.overflowing_add(b);
    let (sum, second) = sum.overflowing_add(carry as u64);
    (sum, first | second)
}

/// `a - b - borrow`, with the new borrow.
const fn sub(a: u64, b: u64, borrow: bool) -> (u64, bool) {
    let (rest, first) = a.overflowing_sub(b);
    let (rest, second) = rest.overflowing_sub(borrow as u64);
    (rest, first | second)
}

/// `sum + a * b + carry` as low and high word; it cannot overflow.
const fn add_product(sum: u64, a: u64, b: u64, carry: u64) -> (u64, u64) {
    let wide = sum as u128 + a as u128 * b as u128 + carry as u128;
    (wide as u64, (wide >> 64) as u64)
}

const fn add_words(a: &Words, b: &Words) -> (Words, bool) {
    let (w0, carry) = add(a[0], b[0], false);
    let (w1, carry) = add(a[1], b[1], carry);
    let (w2, carry) = add(a[2], b[2], carry);
    let (w3, carry) = add(a[3], b[3], carry);
    ([w0, w1, w2, w3], carry)
}

const fn sub_words(a: &Words, b: &Words) -> (Words, bool) {
    let (w0, borrow) = sub(a[0], b[0], false);
    let (w1, borrow) = sub(a[1], b[1], borrow);
    let (w2, borrow) = sub(a[2], b[2], borrow);
    let (w3, borrow) = sub(a[3], b[3], borrow);
    ([w0, w1, w2, w3], borrow)
}

/// The number if `kept`, else zero. Which it is falls like a coin here: a branch would often be guessed wrong.
const fn only_if(kept: bool, number: &Words) -> Words {
    let mask = (kept as u64).wrapping_neg();
    [number[0] & mask, number[1] & mask, number[2] & mask, number[3] & mask]
}

/// A number below twice the prime, brought below it; `carry` is its 257th bit.
const fn reduced(number: &Words, carry: bool, prime: &Words) -> Words {
    let (rest, borrow) = sub_words(number, prime);
    add_words(&rest, &only_if(borrow && !carry, prime)).0
}

const fn is_even(number: &Words) -> bool {
    number[0] & 1 == 0
}

/// `2^exponent` modulo the prime.
const fn power_of_two(exponent: usize, prime: &Words) -> Words {
    let (mut power, mut done) = ([1, 0, 0, 0], 0);
    while done < exponent {
        let (double, carry) = add_words(&power, &power);
        power = reduced(&double, carry, prime);
        done += 1;
    }
    power
}

/// `-1 / number` modulo 2^64, by Newton's method: each step doubles the right bits.
const fn negated_inverse(number: u64) -> u64 {
    let (mut inverse, mut step) = (1u64, 0);
    while step < 6 {
        inverse = inverse.wrapping_mul(2u64.wrapping_sub(number.wrapping_mul(inverse)));
        step += 1;
    }
    inverse.wrapping_neg()
}

impl<P: Prime> PartialEq for Residue<P> {
    fn eq(&self, other: &Self) -> bool {
        self.words() == other.words()
    }
}

// === impl Residue ===

impl<P: Prime> Residue<P> {
    /// 2^512: what brings a number into this form.
    const ENTRY: Words = power_of_two(512, &P::WORDS);

    pub(super) const ZERO: Self = Residue([0; 4], PhantomData);
    pub(super) const ONE: Self = Residue(power_of_two(256, &P::WORDS), PhantomData);

    /// Any number of 256 bits, modulo the prime.
    pub(super) fn new(number: &Words) -> Self {
        Residue(*number, PhantomData).times(&Residue(Self::ENTRY, PhantomData))
    }

    /// The number itself.
    pub(super) fn number(&self) -> Words {
        self.times(&Residue([1, 0, 0, 0], PhantomData)).words()
    }

    /// The one form below the prime.
    fn words(&self) -> Words {
        reduced(&self.0, false, &P::WORDS)
    }

    pub(super) fn plus(&self, other: &Self) -> Self {
        let (sum, carry) = add_words(&self.0, &other.0);
        Residue(reduced(&sum, carry, &P::WORDS), PhantomData)
    }

    pub(super) fn minus(&self, other: &Self) -> Self {
        let (rest, borrow) = sub_words(&self.0, &other.0);
        Residue(add_words(&rest, &only_if(borrow, &P::WORDS)).0, PhantomData)
    }

    pub(super) fn twice(&self) -> Self {
        self.plus(self)
    }

    /// The product with itself: that of two different words counts twice, so it is made once.
    #[inline(always)]
    pub(super) fn square(&self) -> Self {
        let [a, b, c, d] = self.0;
        let (m1, carry) = add_product(0, a, b, 0);
        let (m2, carry) = add_product(0, a, c, carry);
        let (m3, m4) = add_product(0, a, d, carry);
        let (m3, carry) = add_product(m3, b, c, 0);
        let (m4, m5) = add_product(m4, b, d, carry);
        let (m5, m6) = add_product(m5, c, d, 0);
        let [(s0, a1), (b0, b1), (c0, c1), (d0, d1)] = self.0.map(|w| add_product(0, w, w, 0));
        let twice = |below: u64, word: u64| word << 1 | below >> 63;
        let (s1, carry) = add(twice(0, m1), a1, false);
        let (s2, carry) = add(twice(m1, m2), b0, carry);
        let (s3, carry) = add(twice(m2, m3), b1, carry);
        let (s4, carry) = add(twice(m3, m4), c0, carry);
        let (s5, carry) = add(twice(m4, m5), c1, carry);
        let (s6, carry) = add(twice(m5, m6), d0, carry);
        let (s7, _) = add(twice(m6, 0), d1, carry);
        Self::of_product([s0, s1, s2, s3], &[s4, s5, s6, s7])
    }

    /// The product. Each call spared is a third.
    #[inline(always)]
    pub(super) fn times(&self, other: &Self) -> Self {
        let mut sum = [0; 8];
        for (place, b) in other.0.into_iter().enumerate() {
            let mut carry = 0;
            for (a, sum) in self.0.iter().zip(&mut sum[place..]) {
                (*sum, carry) = add_product(*sum, *a, b, carry);
            }
            sum[place + 4] = carry;
        }
        let [s0, s1, s2, s3, s4, s5, s6, s7] = sum;
        Self::of_product([s0, s1, s2, s3], &[s4, s5, s6, s7])
    }

    /// A product of two words' worth, divided by 2^256 (Montgomery's reduction).
    #[inline(always)]
    fn of_product(low: Words, high: &Words) -> Self {
        let low = P::drop_word(P::drop_word(P::drop_word(P::drop_word(low))));
        let (sum, carry) = add_words(&low, high);
        Residue(sub_words(&sum, &only_if(carry, &P::WORDS)).0, PhantomData)
    }

    /// The inverse (Kaliski, "The Montgomery Inverse and Its Applications"); none of zero.
    pub(super) fn inverse(&self) -> Option<Self> {
        const ONE: Words = [1, 0, 0, 0];
        let number = self.words();
        if number == [0; 4] {
            return None;
        }
        // Throughout: u * y + v * x is the prime, self * x = -u * 2^twos and self * y = v * 2^twos.
        let (mut u, mut v, mut x, mut y) = (P::WORDS, number, [0; 4], ONE);
        let mut twos = move_twos(&mut v, &mut x);
        while u != ONE && v != ONE {
            let sum = add_words(&x, &y).0;
            twos += match sub_words(&u, &v) {
                (rest, false) => {
                    (u, x) = (rest, sum);
                    move_twos(&mut u, &mut y)
                }
                _ => {
                    (v, y) = (sub_words(&v, &u).0, sum);
                    move_twos(&mut v, &mut x)
                }
            };
        }
        let found = if v == ONE { y } else { sub_words(&P::WORDS, &x).0 };
        Some(Residue(found, PhantomData).without_twos(twos))
    }

    /// The inverses of many, out of that of their product (Montgomery's trick); none if one is zero.
    ///
    /// Those at even and at odd places have a product each, so that the processor need not wait for one to begin the next.
    pub(super) fn inverses(all: &[Self]) -> Option<Vec<Self>> {
        let (mut products, mut inverses) = ([Self::ONE; 2], Vec::with_capacity(all.len()));
        for (at, number) in all.iter().enumerate() {
            inverses.push(products[at % 2]);
            products[at % 2] = products[at % 2].times(number);
        }
        let of_both = products[0].times(&products[1]).inverse()?;
        let mut inverse = [of_both.times(&products[1]), of_both.times(&products[0])];
        for (at, (before, number)) in inverses.iter_mut().zip(all).enumerate().rev() {
            *before = inverse[at % 2].times(before);
            inverse[at % 2] = inverse[at % 2].times(number);
        }
        Some(inverses)
    }

    /// The number divided by `2^twos`, of which there are at most 511, and brought into this form twice.
    fn without_twos(mut self, mut twos: usize) -> Self {
        // Nearly never: so few twos are in the inverses of small numbers only.
        while twos <= 256 {
            (self, twos) = (self.twice(), twos + 1);
        }
        let mut power = [0; 4];
        power[(512 - twos) / 64] = 1 << ((512 - twos) % 64);
        self.times(&Residue(power, PhantomData)).times(&Residue(Self::ENTRY, PhantomData))
    }
}

/// Halves `even` until it is odd and doubles `other` as often; how often.
fn move_twos(even: &mut Words, other: &mut Words) -> usize {
    let mut twos = 0;
    while is_even(even) {
        let by = even[0].trailing_zeros().min(63);
        let [n, m] = [*even, *other];
        let right = |low: u64, high: u64| low >> by | high << (64 - by);
        let left = |low: u64, high: u64| high << by | low >> (64 - by);
        *even = [right(n[0], n[1]), right(n[1], n[2]), right(n[2], n[3]), right(n[3], 0)];
        *other = [left(0, m[0]), left(m[0], m[1]), left(m[1], m[2]), left(m[2], m[3])];
        twos += by as usize;
    }
    twos
}

/// A big-endian number.
pub(super) fn words(bytes: &[u8; 32]) -> Words {
    let word =
        |at: usize| bytes[at..at + 8].iter().fold(0, |word, byte| word << 8 | u64::from(*byte));
    [word(24), word(16), word(8), word(0)]
}

/// Whether a number is a residue of its own, and not zero.
pub(super) fn is_proper<P: Prime>(number: &Words) -> bool {
    *number != [0; 4] && sub_words(number, &P::WORDS).1
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Numbers at which carries and reductions change.
    fn numbers<P: Prime>() -> Vec<Residue<P>> {
        let edge = [0, 1, 2, u64::MAX, u64::MAX - 1, 1 << 63, 0xffff_ffff, 0xffff_ffff_0000_0001];
        let mut numbers = Vec::new();
        for a in edge {
            numbers.push(Residue([a, 0, 0, 0], PhantomData));
            for b in edge {
                numbers.push(Residue::new(&[a, b, b, a]));
                numbers.push(Residue(reduced(&[b, a, a, b], false, &P::WORDS), PhantomData));
            }
        }
        numbers.into_iter().map(exact).collect()
    }

    /// The same number, below the prime: what may be left over in a product is not for numbers like these.
    fn exact<P: Prime>(number: Residue<P>) -> Residue<P> {
        Residue(number.words(), PhantomData)
    }

    fn check<P: Prime + std::fmt::Debug>() {
        let numbers = numbers::<P>();
        for a in &numbers {
            assert_eq!(Residue::new(&a.number()), *a);
            assert_eq!(
                a.inverse().map(|inverse| inverse.times(a)),
                (*a != Residue::ZERO).then_some(Residue::ONE)
            );
            for b in &numbers {
                assert_eq!(a.plus(b).minus(b), *a);
                assert_eq!(a.times(b), b.times(a));
                // (a + b)² = a² + 2ab + b²
                let [aa, ab, bb] = [a.square(), a.times(b), b.square()].map(exact);
                let parts = aa.plus(&ab.twice()).plus(&bb);
                assert_eq!(a.plus(b).square(), parts);
            }
        }
    }

    #[test]
    fn the_laws_of_arithmetic_hold_where_carries_change() {
        check::<Field>();
        check::<Order>();
    }
}
