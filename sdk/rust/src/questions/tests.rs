#![allow(clippy::unwrap_used, reason = "a test that cannot go on should stop")]

use carecord_health::questions::Masked;

use super::*;
use crate::fhir::{charts::Charts, folder::File, read::Document};
use crate::wrap::EncryptionKey;

fn query(all: &[&str], by: &[&str]) -> Result<Query, String> {
    let texts = |all: &[&str]| all.iter().map(ToString::to_string).collect();
    Wording { all: texts(all), by: texts(by), measure: None }.try_into()
}

/// The asker, and a hospital for each tally.
fn seats(hospitals: usize) -> Vec<Seat> {
    let keys = Vec::from_iter((0..=hospitals).map(|_| EncryptionKey::random()));
    let public = Vec::from_iter(keys.iter().map(|key| key.public().to_vec()));
    keys.iter()
        .enumerate()
        .map(|(place, key)| Seat::new(key, place, &public, "care/1").unwrap())
        .collect()
}

fn asked(epsilon: Option<u32>, tallies: &[(&[u64], u64)]) -> (Vec<Seat>, Vec<Masked>, Terms) {
    let (seats, terms) =
        (seats(tallies.len()), Terms { epsilon, smallest: 11, cells: tallies[0].0.len() });
    let part = |(seat, (cells, outside)): (&Seat, &(&[u64], u64))| {
        seat.part(&Tally { cells: cells.to_vec(), outside: *outside }, terms)
    };
    let parts = seats[1..].iter().zip(tallies).map(part).collect();
    (seats, parts, terms)
}

fn totals(epsilon: Option<u32>, tallies: &[(&[u64], u64)]) -> Vec<Option<i64>> {
    let (seats, parts, terms) = asked(epsilon, tallies);
    seats[0].totals(&parts, terms).unwrap()
}

#[test]
fn an_exact_cell_is_told_if_one_hospital_alone_has_enough_people_in_it() {
    let told = totals(None, &[(&[11, 0, 10, 1], 11), (&[2, 40, 10, 0], 11), (&[0, 3, 10, 0], 0)]);
    assert_eq!(told, [Some(13), Some(43), None, None]);
}

#[test]
fn an_exact_question_that_fits_nearly_everybody_is_not_answered() {
    assert_eq!(totals(None, &[(&[300], 1), (&[300], 10)]), [None]);
}

fn numbers(part: &Masked) -> Vec<u64> {
    stream::numbers(&hex::decode(part.as_str()).unwrap())
}

#[test]
fn a_cell_opens_for_each_set_of_hospitals_but_the_empty_one() {
    // Cell `n` has enough people at the hospitals whose bits are set in `n`.
    let at = |hospital: u64| Vec::from_iter((0..16_u64).map(|n| 10 + ((n >> hospital) & 1)));
    let tallies = [0, 1, 2, 3].map(at);
    let expected = (0..16_u64).map(|n| (n > 0).then(|| 40 + i64::from(n.count_ones())));
    let told = totals(None, &tallies.each_ref().map(|it| (&it[..], 11)));
    assert_eq!(told, Vec::from_iter(expected));
}

#[test]
fn the_asker_cannot_tell_which_hospital_opens_a_cell_by_leaving_out_its_key() {
    // Each cell has 24 people. Its opener is the first, the second, the third, or two of the hospitals.
    let (seats, parts, terms) =
        asked(None, &[(&[20, 2, 2, 12], 11), (&[2, 20, 2, 12], 11), (&[2, 2, 20, 0], 11)]);
    assert_eq!(seats[0].totals(&parts, terms).unwrap(), [Some(24); 4]);
    for hospital in 0..parts.len() {
        for row in 1..numbers(&parts[hospital]).len() / 4 {
            let (mut tried, mut text) = (parts.clone(), parts[hospital].to_string());
            text.replace_range(row * 64..(row + 1) * 64, &"0".repeat(64));
            tried[hospital] = Masked::new(text).unwrap();
            assert_eq!(seats[0].totals(&tried, terms).unwrap(), [None; 4], "{hospital}, {row}");
        }
    }
}

#[test]
fn a_part_for_changed_data_shares_no_mask_with_the_first() {
    let seats = seats(2);
    for (epsilon, hospital) in [(None, 1), (None, 2), (Some(1000), 1)] {
        let part = |cells: [u64; 2]| {
            let terms = Terms { epsilon, smallest: 11, cells: 2 };
            numbers(&seats[hospital].part(&Tally { cells: cells.to_vec(), outside: 20 }, terms))
        };
        for (first, second) in part([30, 5]).into_iter().zip(part([31, 5])) {
            assert!(first.abs_diff(second) > 1 << 20, "{epsilon:?}");
        }
    }
}

#[test]
fn changed_counts_get_new_noise_and_unchanged_counts_never_do() {
    let (seats, parts, terms) = asked(Some(100), &[(&[50; 20], 7), (&[50; 20], 7)]);
    for write in [Seat::part, Seat::part_without_nonce] {
        let told = |last: u64, outside: u64| {
            let tally = Tally { cells: [&[50; 19][..], &[last]].concat(), outside };
            let parts = [write(&seats[1], &tally, terms), parts[1].clone()];
            seats[0].totals(&parts, terms).unwrap()
        };
        assert_ne!(told(50, 7)[..19], told(51, 7)[..19]);
        assert_eq!(told(50, 7), told(50, 8));
        assert_eq!(told(50, 7), seats[0].totals(&parts, terms).unwrap());
    }
}

#[test]
fn an_exact_answer_of_the_first_format_is_still_read_and_a_mixed_one_is_refused() {
    let (seats, new, terms) = asked(None, &[(&[11, 3], 11), (&[2, 4], 11)]);
    let old = [(1, [11, 3]), (2, [2, 4])].map(|(hospital, cells)| {
        seats[hospital].part_without_nonce(&Tally { cells: cells.to_vec(), outside: 11 }, terms)
    });
    assert_eq!(seats[0].totals(&old, terms).unwrap(), [Some(13), None]);
    assert!(seats[0].totals(&[old[0].clone(), new[1].clone()], terms).is_err());
}

#[test]
fn a_hospital_that_sums_all_parts_learns_nothing() {
    let (seats, parts, terms) = asked(Some(10_000), &[(&[5, 5], 0), (&[7, 7], 0)]);
    assert!(
        seats[1]
            .totals(&parts, terms)
            .unwrap()
            .iter()
            .flatten()
            .all(|sum| sum.unsigned_abs() > 1 << 32)
    );
    assert!(seats[0].totals(&parts[..1], terms).is_err());
}

#[test]
fn the_noise_has_the_mean_and_the_variance_of_two_discrete_laplace_draws() {
    let errors = Vec::from_iter(
        (0..200).flat_map(|_| totals(Some(500), &[(&[0; 100], 0), (&[0; 100], 0)])).flatten(),
    );
    let mean = |of: fn(i64) -> i64| {
        errors.iter().map(|it| of(*it)).sum::<i64>() as f64 / errors.len() as f64
    };
    let decay = (-0.25_f64).exp();
    let variance = 2.0 * 2.0 * decay / (1.0 - decay).powi(2);
    assert!(mean(|it| it).abs() < 0.35);
    assert!((mean(|it| it * it) / variance - 1.0).abs() < 0.09);
}

#[test]
fn all_parties_read_one_text_and_a_stranger_none() {
    let (seats, strangers) = (seats(2), seats(2));
    let sealed = seats[0].seal(b"has=44054006");
    assert!(seats.iter().all(|seat| seat.open(&sealed).unwrap().trim_ascii() == b"has=44054006"));
    assert!(strangers[1].open(&sealed).is_err());
}

#[test]
fn what_could_be_misread_is_no_question() {
    for text in [
        "4548-4>6.5",
        "born>1950 a",
        "sex=f",
        "has=",
        "has=1,2",
        "age",
        "born=>1950",
        "4548-4>6,5 %",
    ] {
        assert!(query(&[text], &[]).is_err(), "{text}");
    }
    assert!(query(&[], &["born=1960,1940"]).is_err());
    assert!(query(&[], &["sex", "sex", "sex", "sex"]).is_err());
}

#[test]
fn the_newest_value_counts_in_its_own_unit_and_an_error_is_no_fact() {
    let measured = |day: &str, status: &str, value: &str| {
        format!(
            r#"{{"resourceType":"Observation","status":"{status}","code":{{"coding":[{{"system":"l","code":"w"}}]}},
            "effectiveDateTime":"{day}","valueQuantity":{{"value":{value},"code":"kg"}}}}"#
        )
    };
    let patient =
        r#"{"resourceType":"Patient","id":"p","gender":"female","birthDate":"1960-02-03"}"#
            .to_owned();
    let text = [
        patient,
        measured("2020-01-01", "final", "8.00e1"),
        measured("2019-01-01", "final", "95"),
        measured("2021-01-01", "entered-in-error", "9"),
    ];
    let files =
        [File { name: String::new(), document: Document::read(text.concat().as_bytes()).unwrap() }];
    let facts = Facts::of(&Charts::sort(&files).charts[0].resources);
    let cells = |all, by| query(all, by).unwrap().tally([&facts]).cells;
    assert_eq!(cells(&["l|w=80 kg", "sex=female", "has=w"], &["born=1950, 1960"]), [0, 0, 1]);
    assert_eq!(cells(&["w>1 [lb_av]"], &[]), [0]);
}

#[test]
fn the_newest_value_is_that_of_the_latest_moment_even_if_it_is_no_plain_number() {
    let told = |code: &str, when: &str, value: &str| {
        format!(
            r#"{{"resourceType":"Observation","code":{{"coding":[{{"code":"{code}"}}]}},{when},"valueQuantity":{{"code":"%",{value}}}}}"#
        )
    };
    let (morning, evening) =
        (r#""effectiveDateTime":"2026-01-01T08:00:00Z""#, r#""issued":"2026-01-01T18:00:00Z""#);
    let text = [
        r#"{"resourceType":"Patient","id":"p"}{"resourceType":"Medication","id":"m","code":{"coding":[{"code":"drug"}]}}"#,
        r#"{"resourceType":"MedicationStatement","medicationReference":{"reference":"Medication/m"},"dateAsserted":"soon"}"#,
        &told("a", morning, r#""value":9"#),
        &told("a", evening, r#""value":5"#),
        &told("b", morning, r#""value":5"#),
        &told("b", evening, r#""value":14,"comparator":">""#),
    ];
    let files =
        [File { name: String::new(), document: Document::read(text.concat().as_bytes()).unwrap() }];
    let facts = Facts::of(&Charts::sort(&files).charts[0].resources);
    let counts = ["a<6.5 %", "b<6.5 %", "has=drug"]
        .map(|it| query(&[it], &[]).unwrap().tally([&facts]).cells[0]);
    assert_eq!(counts, [1, 0, 1]);
}
