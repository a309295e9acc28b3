//! One-time codes: who has the telephone gets a reference that serves one sign-up. Time comes from outside.
//!
//! Nothing of it is on a disk: after a restart people ask for a new code.

pub(crate) mod delivery;
mod phone;
pub(crate) mod routes;
pub(crate) mod settings;
pub(crate) mod sms;
mod template;

use std::collections::HashMap;
use std::net::IpAddr;

use aws_lc_rs::constant_time::verify_slices_are_equal;
use sha2::{Digest, Sha256};

use crate::expiry::is_in_force;
use crate::refusal::{Answer, Refusal};

const CODE_SECONDS: i64 = 5 * 60;
/// For writing twelve words down.
const REFERENCE_SECONDS: i64 = 30 * 60;
const TRIES: u8 = 5;
const DAY_SECONDS: i64 = 86_400;
const A_DAY_PER_NUMBER: usize = 5;
/// One address gets one part in this many of a day's codes.
const ADDRESS_SHARE_DIVISOR: usize = 8;

/// A telephone number under the portal's pepper.
pub(crate) type Number = String;

#[derive(Default)]
pub(crate) struct Codes {
    a_day: usize,
    today: Day,
    sent: HashMap<String, Sent>,
    verified: HashMap<String, (Number, i64)>,
}

#[derive(Default)]
struct Day {
    number: i64,
    all: usize,
    to: HashMap<Number, usize>,
    from: HashMap<IpAddr, usize>,
}

struct Sent {
    number: Number,
    /// Salted with its reference.
    hash: [u8; 32],
    tries: u8,
    until: i64,
}

impl Codes {
    pub(crate) fn new(a_day: usize) -> Self {
        Self { a_day, ..Self::default() }
    }

    /// A reference for the browser, and six digits for the telephone.
    pub(crate) fn issue(
        &mut self,
        number: Number,
        from: IpAddr,
        now: i64,
    ) -> Answer<(String, String)> {
        self.count(&number, from, now)?;
        let (reference, code) = (reference(), format!("{:06}", rand::random_range(0..1_000_000)));
        let sent =
            Sent { number, hash: salted(&reference, &code), tries: 0, until: now + CODE_SECONDS };
        self.sent.insert(reference.clone(), sent);
        Ok((reference, code))
    }

    /// A code that could not be sent does not count against its number.
    pub(crate) fn take_back(&mut self, reference: &str) {
        if let Some(count) =
            self.sent.remove(reference).and_then(|sent| self.today.to.get_mut(&sent.number))
        {
            *count = count.saturating_sub(1);
        }
    }

    /// The reference for signing up, and whose number it is.
    pub(crate) fn verify(&mut self, asked: &str, code: &str, now: i64) -> Answer<(String, Number)> {
        let sent = self.sent.get_mut(asked).filter(|sent| sent.tries < TRIES);
        let sent =
            sent.filter(|sent| is_in_force(sent.until, CODE_SECONDS, now)).ok_or(Refusal::Spent)?;
        sent.tries += 1;
        verify_slices_are_equal(&sent.hash, &salted(asked, code)).map_err(|_| Refusal::Spent)?;
        let (reference, number) = (reference(), sent.number.clone());
        self.sent.remove(asked);
        self.verified.insert(reference.clone(), (number.clone(), now + REFERENCE_SECONDS));
        Ok((reference, number))
    }

    pub(crate) fn spend(&mut self, reference: &str, now: i64) -> Answer<Number> {
        let found = self
            .verified
            .remove(reference)
            .filter(|(_, until)| is_in_force(*until, REFERENCE_SECONDS, now));
        found.map(|(number, _)| number).ok_or(Refusal::Spent)
    }

    /// The day's limit bounds all that is kept, too.
    fn count(&mut self, number: &Number, from: IpAddr, now: i64) -> Answer<()> {
        if self.today.number != now / DAY_SECONDS {
            self.today = Day { number: now / DAY_SECONDS, ..Day::default() };
            self.sent.retain(|_, sent| is_in_force(sent.until, CODE_SECONDS, now));
            self.verified.retain(|_, (_, until)| is_in_force(*until, REFERENCE_SECONDS, now));
        }
        let Day { all, to, from: addresses, .. } = &mut self.today;
        let is_over = *all >= self.a_day
            || to.get(number).is_some_and(|it| *it >= A_DAY_PER_NUMBER)
            || addresses
                .get(&from)
                .is_some_and(|it| *it >= self.a_day.div_ceil(ADDRESS_SHARE_DIVISOR));
        if is_over {
            return Err(Refusal::TooMany("no more codes are sent today"));
        }
        *all += 1;
        *to.entry(number.clone()).or_default() += 1;
        *addresses.entry(from).or_default() += 1;
        Ok(())
    }
}

pub(crate) fn reference() -> String {
    hex::encode(rand::random::<[u8; 16]>())
}

fn salted(reference: &str, code: &str) -> [u8; 32] {
    Sha256::new().chain_update(reference).chain_update(code).finalize().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn issue(codes: &mut Codes, number: usize, from: u8, now: i64) -> Answer<(String, String)> {
        codes.issue(number.to_string(), [192, 0, 2, from].into(), now)
    }

    #[test]
    fn a_code_and_its_reference_serve_once() {
        let mut codes = Codes::new(80);
        let (asked, code) = issue(&mut codes, 1, 1, 0).unwrap();
        let (reference, _) = codes.verify(&asked, &code, 1).unwrap();
        assert_eq!(codes.verify(&asked, &code, 1), Err(Refusal::Spent));
        assert_eq!(codes.spend(&reference, 2).unwrap(), "1");
        assert_eq!(codes.spend(&reference, 2), Err(Refusal::Spent));
    }

    #[test]
    fn the_right_code_is_refused_after_five_wrong_ones_and_after_five_minutes() {
        let mut codes = Codes::new(80);
        let (asked, code) = issue(&mut codes, 1, 1, 0).unwrap();
        assert_eq!(codes.verify(&asked, &code, CODE_SECONDS), Err(Refusal::Spent));
        assert!((0..TRIES).all(|_| codes.verify(&asked, "no", 1).is_err()));
        assert_eq!(codes.verify(&asked, &code, 1), Err(Refusal::Spent));
    }

    #[test]
    fn codes_that_were_never_sent_lock_no_number_out() {
        let mut codes = Codes::new(800);
        for _ in 0..A_DAY_PER_NUMBER {
            let (asked, _) = issue(&mut codes, 1, 1, 0).unwrap();
            codes.take_back(&asked);
        }
        assert!(issue(&mut codes, 1, 1, 0).is_ok());
    }

    #[test]
    fn a_number_an_address_and_all_together_each_get_so_many_codes_a_day() {
        let sent = |ask: fn(usize) -> (usize, u8)| {
            let mut codes = Codes::new(80);
            let today = (0..200).filter(|at| issue(&mut codes, ask(*at).0, ask(*at).1, 0).is_ok());
            (today.count(), issue(&mut codes, 0, 0, DAY_SECONDS).is_ok())
        };
        assert_eq!(sent(|at| (0, at as u8)), (5, true));
        assert_eq!(sent(|at| (at, 0)), (10, true));
        assert_eq!(sent(|at| (at, at as u8)), (80, true));
    }

    #[test]
    fn a_code_that_was_sent_while_the_clock_was_ahead_does_not_last_until_then() {
        let mut codes = Codes::new(80);
        let (asked, code) = issue(&mut codes, 1, 1, 30 * DAY_SECONDS).unwrap();
        assert_eq!(codes.verify(&asked, &code, 0), Err(Refusal::Spent));
    }
}
