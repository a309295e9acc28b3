//! Units that differ only in spelling or by a power of ten.

use super::drugs::is_among;
use crate::tables::{UNIT_PARTS_MAX, UNITS};

/// The unit's dimension and power of ten. A part that is not known counts as a dimension of its own.
pub(super) fn scale(unit: &str) -> (String, i64) {
    let plain = unit.split(['{', '}']).step_by(2).collect::<String>().to_lowercase();
    let plain = plain.replace(['[', ']', ' '], "").replace(['µ', 'μ'], "u").replace("bpm", "/min");
    let (mut dimensions, mut power) = (Vec::new(), 0);
    for (place, part) in plain.splitn(UNIT_PARTS_MAX, '/').enumerate() {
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
