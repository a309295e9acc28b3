//! FHIR files: the reader, charts, de-identification, consents, claims, dates and amounts. Also the CSV files of claims, and what becomes FHIR.

mod charts;
mod claims;
mod consent;
mod hl7;
mod spreadsheets;

use bytes::Bytes;
use carecord_health::ids::Id;
use carecord_sdk::fhir::{amount, date};

use crate::mutate::Shape::{Flat, Json};
use crate::world::{taken, texts};
use crate::{Target, Way};

/// An invoice asks what its claim says, a study gets no text for a number, a permission ends, and a date is the day that was written.
pub const TARGET: Target = Target {
    name: "fhir",
    ways: &[
        Way::new("charts", Json, charts::read, charts::seeds),
        Way::new("consent", Json, consent::read, || texts(&[consent::SEED])),
        Way::new("date", Flat, day, || {
            texts(&["2024-02-29", "2024-12", "2024", "2024-01-31T23:59:60.5+14:00"])
        }),
        Way::new("amount", Flat, money, || texts(&["12.345", "1.5e3"])),
        Way::new("claims", Json, claims::read, claims::seeds),
        Way::new("members", Flat, spreadsheets::members, || texts(&[spreadsheets::MEMBERS])),
        Way::new("fees", Flat, spreadsheets::fees, || texts(&[spreadsheets::FEES])),
        Way::new("hl7-v2", Flat, |file| hl7::messages(file), || texts(&[hl7::MESSAGES])),
        Way::new("c-cda", Flat, |file| hl7::document(file), || texts(&[hl7::DOCUMENT])),
    ],
};

fn day(text: &Bytes) -> Option<()> {
    let text = str::from_utf8(text).ok()?;
    assert!(taken(date::moments(text)).is_none_or(|(first, after)| first < after));
    let written = date::date(taken(date::day(text))?);
    assert!(text.starts_with(&written), "{text:?} is read as {written}");
    Some(())
}

fn money(text: &Bytes) -> Option<()> {
    let text = str::from_utf8(text).ok()?;
    let ours = amount::minor_units(text)? as f64;
    let roughly = text.parse::<f64>().expect("an amount is a number") * 100.0;
    assert!((ours - roughly).abs() <= 0.5 + roughly * 1e-12, "{text} is read as {ours}");
    Some(())
}

fn id(number: u8) -> Id {
    Id::new(format!("{number:032x}")).expect("32 digits")
}
