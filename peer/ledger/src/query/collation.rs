//! CouchDB's order of JSON values, as a comparison and as bytes that sort the same way.
//!
//! The order is null, false, true, numbers, strings, arrays, objects. Strings follow ICU's root collation. Numbers are
//! IEEE 754 doubles, as in Fabric. They are only compared, which gives the same result on every machine.

use std::cmp::Ordering;
use std::sync::LazyLock;

use carecord_proto::hash::sha256;
use icu_collator::{CollatorBorrowed, options::CollatorOptions};
use serde_json::{Number, Value};

/// The crates that decide what a sort key looks like. A test compares this list with `Cargo.lock`.
pub(super) const VERSIONS: [(&str, &str); 2] =
    [("icu_collator", "2.4.1"), ("icu_collator_data", "2.4.0")];
/// Ends a string, an array or an object. ICU's sort keys do not contain it.
const END: u8 = 0;

static COLLATOR: LazyLock<CollatorBorrowed<'static>> = LazyLock::new(|| {
    CollatorBorrowed::try_new(Default::default(), CollatorOptions::default())
        .expect("the root collation is compiled in")
});

/// Changes with the collation. The sample of characters covers a build that ignored `Cargo.lock`.
pub(super) static FINGERPRINT: LazyLock<[u8; 32]> = LazyLock::new(|| {
    let sample: String = ('\0'..'\u{20000}').step_by(61).collect();
    let mut bytes = VERSIONS.map(|(_, version)| version).join(" ").into_bytes();
    encode_text(&sample, &mut bytes);
    sha256(&[&bytes])
});

pub(super) fn compare(a: &Value, b: &Value) -> Ordering {
    match (a, b) {
        _ if rank(a) != rank(b) => rank(a).cmp(&rank(b)),
        _ if a == b => Ordering::Equal,
        (Value::Number(a), Value::Number(b)) => ordered_bits(a).cmp(&ordered_bits(b)),
        (Value::String(a), Value::String(b)) => COLLATOR.compare(a, b),
        _ => appended(&[], a).cmp(&appended(&[], b)),
    }
}

/// `prefix` followed by the sort key of `value`.
pub(super) fn appended(prefix: &[u8], value: &Value) -> Vec<u8> {
    let mut out = prefix.to_vec();
    encode(value, &mut out);
    out
}

/// Appends the sort key of `value`. No sort key is a prefix of another.
pub(super) fn encode(value: &Value, out: &mut Vec<u8>) {
    out.push(rank(value));
    match value {
        Value::Null | Value::Bool(_) => {}
        Value::Number(number) => out.extend(ordered_bits(number).to_be_bytes()),
        Value::String(text) => encode_text(text, out),
        Value::Array(items) => {
            items.iter().for_each(|item| encode(item, out));
            out.push(END);
        }
        // Members come in the byte order of their names, which is how Fabric hands them to CouchDB.
        Value::Object(members) => {
            for (name, member) in members {
                out.push(END + 1);
                encode_text(name, out);
                encode(member, out);
            }
            out.push(END);
        }
    }
}

fn encode_text(text: &str, out: &mut Vec<u8>) {
    let Ok(()) = COLLATOR.write_sort_key_to(text, out);
    out.push(END);
}

fn rank(value: &Value) -> u8 {
    match value {
        Value::Null => 1,
        Value::Bool(false) => 2,
        Value::Bool(true) => 3,
        Value::Number(_) => 4,
        Value::String(_) => 5,
        Value::Array(_) => 6,
        Value::Object(_) => 7,
    }
}

fn ordered_bits(number: &Number) -> u64 {
    const SIGN: u64 = 1 << 63;
    let bits = number.as_f64().unwrap_or_default().to_bits();
    // Negative zero is exactly `SIGN`, and sorts with zero.
    if bits > SIGN { !bits } else { bits | SIGN }
}
