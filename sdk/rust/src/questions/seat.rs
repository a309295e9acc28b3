//! One party of a question: the asker at place 0, then each hospital.
//!
//! Each two parties have a secret, of which one adds a mask and the other takes it off: only the asker can read the sum, and only that.
//! A part also carries a nonce, from which a second mask and the noise are derived. In an exact answer the first hospital blinds each cell
//! (`gate`). Parts of the first format, which has no nonce, are still written and read where released programs need it (`first_format`).

mod first_format;
mod gate;

use aws_lc_rs::hmac;
use carecord_health::ids::Commitment;
use carecord_health::questions::{Masked, NONCE_NUMBERS, Question, SealedQuestion};
use carecord_proto::hash::sha256;

use super::stream::{Stream, numbers};
use super::{Tally, noise};
use crate::Error;
use crate::wrap::EncryptionKey;

/// No count is as large; a sum that is still blinded nearly always is.
const PEOPLE_MAX: u64 = 1 << 28;
const BLINDER: usize = 1;

/// How a question is answered.
#[derive(Clone, Copy, Debug)]
pub struct Terms {
    /// In thousandths; none for an exact answer.
    pub epsilon: Option<u32>,
    /// Smaller groups are not told.
    pub smallest: u32,
    /// How many groups are counted.
    pub cells: usize,
}

/// A party's secrets for one question.
pub struct Seat {
    place: usize,
    /// With each party, itself too.
    links: Vec<hmac::Key>,
}

impl From<&Question> for Terms {
    fn from(question: &Question) -> Self {
        Self {
            epsilon: question.epsilon,
            smallest: question.smallest,
            cells: question.cells as usize,
        }
    }
}

impl Terms {
    /// By how much one person can change the counts: they leave one cell for another.
    pub fn sensitivity(&self) -> u64 {
        if self.cells > 1 { 2 } else { 1 }
    }
}

impl Seat {
    /// The seat of `own` among the public `keys`; `context` serves no other question.
    pub fn new(
        own: &EncryptionKey,
        place: usize,
        keys: &[Vec<u8>],
        context: &str,
    ) -> Result<Self, Error> {
        let link = |(other, key): (usize, &Vec<u8>)| {
            let label =
                format!("carecord-question-v1/{context}/{}/{}", place.min(other), place.max(other));
            let link = hmac::sign(
                &hmac::Key::new(hmac::HMAC_SHA256, own.agree(key)?.as_slice()),
                label.as_bytes(),
            );
            Ok(hmac::Key::new(hmac::HMAC_SHA256, link.as_ref()))
        };
        let links = keys.iter().enumerate().map(link).collect::<Result<Vec<_>, Error>>()?;
        (place < links.len())
            .then_some(Self { place, links })
            .ok_or(Error::Answer("a question's parties"))
    }

    /// As the asker, seals a text for all parties.
    pub fn seal(&self, text: &[u8]) -> SealedQuestion {
        let (key, mut text) = (Vec::from_iter(self.stream(0, "text").take(4)), text.to_vec());
        text.resize(text.len().next_multiple_of(256), b' ');
        let for_party = |party| masked(&added(&key, self.stream(party, "text key")));
        SealedQuestion {
            text: masked(&added(&numbers(&text), Stream::new(&key_of(&key), String::new()))),
            keys: (0..self.links.len()).map(for_party).collect(),
            commitment: commitment(&key, &text),
        }
    }

    /// The text, if it is the one that all parties read.
    pub fn open(&self, sealed: &SealedQuestion) -> Result<Vec<u8>, Error> {
        let own = sealed.keys.get(self.place).map(read).unwrap_or_default();
        let key = added(&own, self.stream(0, "text key").map(u64::wrapping_neg));
        let text = bytes(&added(
            &read(&sealed.text),
            Stream::new(&key_of(&key), String::new()).map(u64::wrapping_neg),
        ));
        let is_theirs = key.len() == 4 && commitment(&key, &text) == sealed.commitment;
        is_theirs
            .then_some(text)
            .ok_or(Error::Untrusted("the question is not sealed to this key, or was altered"))
    }

    /// As a hospital, its part. Each adds the whole noise, so that the others together cannot take it off.
    ///
    /// The same tally always gives the same part, so repeated parts cannot be averaged. Another tally gives a part with another
    /// nonce, mask and noise. An asker who gets to see both has two answers for the price of one, so send only one tally for a question.
    pub fn part(&self, tally: &Tally, terms: Terms) -> Masked {
        let (nonce, numbers) = match terms.epsilon {
            Some(epsilon) => (self.nonce(&tally.cells), self.noisy(tally, epsilon, terms)),
            None => {
                let opens = opens(tally, terms);
                let told = tally.cells.iter().copied().chain(opens.iter().map(|it| u64::from(*it)));
                (self.nonce(&Vec::from_iter(told)), self.gated(&tally.cells, &opens))
            }
        };
        masked(&[added(&numbers, self.nonce_mask(0, &nonce)), nonce].concat())
    }

    /// As the asker, each cell's sum over the parts of all hospitals; none where it stays locked.
    pub fn totals(&self, parts: &[Masked], terms: Terms) -> Result<Vec<Option<i64>>, Error> {
        let (mut parts, cells) = (Vec::from_iter(parts.iter().map(read)), terms.cells);
        if parts.len() + 1 != self.links.len() || parts.iter().any(|part| part.len() < cells) {
            return Err(Error::Untrusted("not all hospitals have answered"));
        }
        let mut with_nonce = 0;
        for (hospital, part) in (1..).zip(&mut parts) {
            let rows = if terms.epsilon.is_some() { 1 } else { self.gate_rows(hospital) };
            if part.len() == rows * cells + NONCE_NUMBERS {
                let (numbers, nonce) = part.split_at(rows * cells);
                *part = added(numbers, self.nonce_mask(hospital, nonce).map(u64::wrapping_neg));
                with_nonce += 1;
            }
        }
        let sums = parts.iter().fold(self.with_masks(&vec![0; cells]), |sums, part| {
            added(&sums, part.iter().copied())
        });
        match terms.epsilon {
            Some(_) => Ok(sums.into_iter().map(|sum| Some(sum as i64)).collect()),
            None if with_nonce == parts.len() => Ok(gate::opened(&sums, &parts)),
            None if with_nonce == 0 => Ok(self.unlocked(&sums, &parts)),
            None => Err(Error::Untrusted("the hospitals have answered in different formats")),
        }
    }

    /// The masked counts with their noise, which depends on all counts.
    fn noisy(&self, tally: &Tally, epsilon: u32, terms: Terms) -> Vec<u64> {
        let mut chance = self.stream(self.place, &label("noise", &tally.cells));
        let rate = (epsilon.into(), 1000 * terms.sensitivity());
        let noise = std::iter::repeat_with(|| noise::laplace(&mut chance, rate) as u64);
        added(&self.with_masks(&tally.cells), noise)
    }

    /// Derived from all that a part depends on, with a key that only this hospital has.
    fn nonce(&self, content: &[u64]) -> Vec<u64> {
        self.stream(self.place, &label("nonce", content)).take(NONCE_NUMBERS).collect()
    }

    /// The mask between the asker and a hospital for the part with this nonce.
    fn nonce_mask(&self, with: usize, nonce: &[u64]) -> Stream<'_> {
        self.stream(with, &label("part", nonce))
    }

    fn with_masks(&self, counts: &[u64]) -> Vec<u64> {
        let others = (0..self.links.len()).filter(|other| *other != self.place);
        others.fold(counts.to_vec(), |sums, other| {
            let signed = |mask: u64| if self.place < other { mask } else { mask.wrapping_neg() };
            added(&sums, self.stream(other, "mask").map(signed))
        })
    }

    fn stream(&self, with: usize, label: &str) -> Stream<'_> {
        Stream::new(&self.links[with], label.to_owned())
    }
}

/// For each cell, whether this hospital alone has enough people in it, and enough who are in no cell at all.
fn opens(tally: &Tally, terms: Terms) -> Vec<bool> {
    let is_many = |people: u64| people >= terms.smallest.into();
    tally.cells.iter().map(|count| is_many(*count) && is_many(tally.outside)).collect()
}

/// A sum from which the blind was taken off, if it is a count now.
fn count(sum: u64) -> Option<i64> {
    (sum < PEOPLE_MAX).then_some(sum as i64)
}

fn label(purpose: &str, numbers: &[u64]) -> String {
    format!("{purpose}/{}", hex::encode(sha256(&[&bytes(numbers)])))
}

/// Number by number, modulo 2^64.
fn added(numbers: &[u64], more: impl IntoIterator<Item = u64>) -> Vec<u64> {
    numbers.iter().zip(more).map(|(one, other)| one.wrapping_add(other)).collect()
}

fn bytes(numbers: &[u64]) -> Vec<u8> {
    numbers.iter().flat_map(|number| number.to_be_bytes()).collect()
}

fn masked(numbers: &[u64]) -> Masked {
    Masked::new(hex::encode(bytes(numbers))).expect("a text and a question's cells are never empty")
}

fn read(masked: &Masked) -> Vec<u64> {
    numbers(&hex::decode(masked.as_str()).expect("it is hexadecimal by its type"))
}

fn key_of(numbers: &[u64]) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, &bytes(numbers))
}

fn commitment(key: &[u64], text: &[u8]) -> Commitment {
    Commitment::new(hex::encode(sha256(&[&bytes(key), text]))).expect("32 bytes are 64 hex digits")
}
