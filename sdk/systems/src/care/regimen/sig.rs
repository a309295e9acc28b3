//! Reads the amount and the frequency from a dosage in English, such as "Take 1 tablet by mouth twice daily".

use std::collections::BTreeSet;

use crate::care::course::in_hours;
use crate::care::decimal::Decimal;
use crate::care::drugs::{has_phrase, is_among};
use crate::care::units;
use crate::tables::{
    AS_NEEDED, COUNTED, DAY_PARTS, SIG_WORDS, STRENGTH_UNITS, TIMES_MAX, WEEKDAYS,
};

/// Each text is empty if the dosage does not say.
#[derive(Default)]
pub(super) struct Sig {
    /// How many tablets, puffs or the like.
    pub(super) count: String,
    /// In milligrams.
    pub(super) weight: String,
    pub(super) rate: String,
    pub(super) is_as_needed: bool,
    /// The days of the week, and all other numbers.
    pub(super) rest: BTreeSet<String>,
}

impl Sig {
    pub(super) fn read(text: &str) -> Self {
        let all = tokens(text);
        let mut sig = Self { is_as_needed: has_phrase(text, AS_NEEDED), ..Self::default() };
        let (mut times, mut hours) = (None, None);
        let at = |place: usize| all.get(place).map_or("", String::as_str);
        for (place, token) in all.iter().enumerate() {
            let (before, next) = (at(place.wrapping_sub(1)), at(place + 1));
            let span = Decimal::parse(token).and_then(|it| in_hours(&it, next));
            if !is_number(token) {
                let single = Decimal::parse("1").and_then(|it| in_hours(&it, token));
                hours = hours.or_else(|| single.filter(|_| !is_number(before) && token.len() > 1));
                let weekday = WEEKDAYS
                    .iter()
                    .find(|it| token.len() > 2 && it.starts_with(token.trim_end_matches('s')));
                sig.rest.extend(weekday.map(|it| it[..3].to_owned()));
            } else if span.is_some() && before != "every" {
                // The length of the course is no part of the dose.
            } else if span.is_some() && hours.is_none() {
                hours = span;
            } else if let (Ok(count), "times", None) = (token.parse::<i64>(), next, times) {
                times = Some(count);
            } else if let Some(weight) = milligrams(token, next).filter(|_| sig.weight.is_empty()) {
                sig.weight = weight;
            } else if is_among(next, COUNTED) && sig.count.is_empty() {
                sig.count = token.clone();
            } else {
                sig.rest.insert(token.clone());
            }
        }
        let parts =
            DAY_PARTS.split(' ').filter(|it| all.iter().any(|token| token == it)).count() as i64;
        let hours = hours.or_else(|| (parts > 0).then_some(24));
        sig.rate =
            hours.map(|it| rate(times.unwrap_or_else(|| parts.max(1)), it)).unwrap_or_default();
        sig
    }
}

/// Equal for "twice a day" and "every 12 hours".
pub(super) fn rate(times: i64, hours: i64) -> String {
    let times = times.clamp(1, TIMES_MAX);
    let common = (1..=times).rev().find(|it| times % it == 0 && hours % it == 0).unwrap_or(1);
    format!("{}/{}", times / common, hours / common)
}

/// None unless the unit is one of weight.
pub(super) fn milligrams(number: &str, unit: &str) -> Option<String> {
    Some(Decimal::parse(number)?.shifted(units::shift(unit, "mg")?).to_string())
}

/// The numbers that have a unit, such as `5 mg` and `2 %`. A name without any gives its bare numbers.
pub(super) fn strengths(name: &str) -> BTreeSet<String> {
    let all = tokens(name);
    let strength = |pair: &[String]| {
        let [number, unit] = pair else { return None };
        let other = (is_number(number) && is_among(unit, STRENGTH_UNITS)).then(|| number.clone());
        milligrams(number, unit).map(|it| format!("{it} mg")).or(other)
    };
    let found = BTreeSet::from_iter(all.windows(2).filter_map(strength));
    if found.is_empty() { numbers(name).collect() } else { found }
}

pub(super) fn numbers(text: &str) -> impl Iterator<Item = String> + use<> {
    tokens(text).into_iter().filter(|it| is_number(it))
}

/// Words, and numbers with their inner punctuation as in `1-0-1`. Dates are left out.
fn tokens(text: &str) -> Vec<String> {
    let class = |it: char| match it {
        '0'..='9' | '.' | ',' | '/' | '-' => 1,
        _ if it.is_alphabetic() || it == '%' => 2,
        _ => 0,
    };
    let letters = Vec::from_iter(text.to_lowercase().replace('½', "0.5").chars());
    let runs = letters.chunk_by(|one, other| class(*one) == class(*other));
    let runs = runs.filter(|it| it.first().is_some_and(|it| class(*it) > 0)).map(String::from_iter);
    let token = |run: String| {
        let run = run.trim_end_matches(['.', ',', '/', '-']).trim_start_matches([',', '/', '-']);
        let is_date = run.matches(['.', '/', '-']).count() == 2 && run.len() >= "1.1.2026".len();
        let meant = SIG_WORDS.iter().find(|(words, _)| is_among(run, words)).map(|(_, it)| *it);
        let number =
            Decimal::parse(if run == "1/2" { "0.5" } else { run }).map(|it| it.to_string());
        let text = number.unwrap_or_else(|| meant.unwrap_or(run).to_owned());
        Vec::from_iter(text.split(' ').filter(|it| !it.is_empty() && !is_date).map(str::to_owned))
    };
    runs.flat_map(token).collect()
}

fn is_number(token: &str) -> bool {
    token.starts_with(|it: char| it.is_ascii_digit())
}
