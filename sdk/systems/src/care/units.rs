//! Units that differ only in spelling or by a power of ten.

use super::drugs::is_among;

/// Spellings in lower case, each with its dimension and its power of ten.
const UNITS: [(&str, &str, &str); 32] = [
    ("kg kilogram kilograms", "g", "3"),
    ("g gm gram grams", "g", "0"),
    ("mg milligram milligrams", "g", "-3"),
    ("ug mcg microgram micrograms", "g", "-6"),
    ("ng", "g", "-9"),
    ("pg", "g", "-12"),
    ("mol", "mol", "0"),
    ("mmol", "mol", "-3"),
    ("umol", "mol", "-6"),
    ("nmol", "mol", "-9"),
    ("pmol", "mol", "-12"),
    ("meq mval", "eq", "-3"),
    ("l liter litre", "l", "0"),
    ("dl", "l", "-1"),
    ("ml cc", "l", "-3"),
    ("ul mm3 cumm mcl", "l", "-6"),
    ("nl", "l", "-9"),
    ("pl", "l", "-12"),
    ("fl", "l", "-15"),
    ("ku kiu", "u", "3"),
    ("u iu ie unit units", "u", "0"),
    ("mu miu", "u", "-3"),
    ("uu uiu", "u", "-6"),
    ("m", "m", "0"),
    ("cm", "m", "-2"),
    ("mm", "m", "-3"),
    ("1 cells beats breaths", "", "0"),
    ("k thou thousand", "", "3"),
    ("mill million mio", "", "6"),
    ("min minute", "min", "0"),
    ("cel degc °c", "cel", "0"),
    ("degf °f", "degf", "0"),
];
const PARTS_MAX: usize = 3;

/// The unit's dimension and power of ten. A part that is not known counts as a dimension of its own.
pub(super) fn scale(unit: &str) -> (String, i64) {
    let plain = unit.split(['{', '}']).step_by(2).collect::<String>().to_lowercase();
    let plain = plain.replace(['[', ']', ' '], "").replace(['µ', 'μ'], "u").replace("bpm", "/min");
    let (mut dimensions, mut power) = (Vec::new(), 0);
    for (place, part) in plain.splitn(PARTS_MAX, '/').enumerate() {
        let (dimension, own) = part_of(part);
        dimensions.push(dimension);
        power += if place == 0 { own } else { -own };
    }
    (dimensions.join("/"), power)
}

/// By which power of ten a value grows when it is converted. None unless the units have one dimension.
pub(super) fn shift(from: &str, to: &str) -> Option<i64> {
    let (old, new) = (scale(from), scale(to));
    (from == to || (old.0 == new.0 && !old.0.is_empty())).then_some(old.1 - new.1)
}

fn part_of(part: &str) -> (&str, i64) {
    let exponent = part.trim_start_matches('x').strip_prefix("10");
    let exponent = exponent.and_then(|it| it.strip_prefix(['*', '^', 'e'])?.parse::<u8>().ok());
    let known = UNITS.iter().find(|(spellings, ..)| is_among(part, spellings));
    match (exponent, known) {
        (Some(exponent), _) => ("", exponent.into()),
        (_, Some((_, dimension, power))) => (dimension, power.parse().unwrap_or_default()),
        _ => (part, 0),
    }
}
