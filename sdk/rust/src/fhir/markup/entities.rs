//! Character references: numeric ones, and the named ones of HTML 4 that occur in letters.

use crate::fhir::tables::{ENTITIES, LATIN_1};

const NAME_BYTES_MAX: usize = 10;

/// The text with its references replaced. An unknown reference stays as it is, and a soft hyphen is dropped.
pub(super) fn decoded(text: &str) -> String {
    let mut parts = text.split('&');
    let mut decoded = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let known = part.split_once(';').and_then(|(name, rest)| Some((character(name)?, rest)));
        let (first, rest) = known.unwrap_or(('&', part));
        decoded.push(first);
        decoded.push_str(rest);
    }
    decoded.replace('\u{ad}', "")
}

fn character(name: &str) -> Option<char> {
    if name.len() > NAME_BYTES_MAX {
        return None;
    }
    if let Some(number) = name.strip_prefix('#') {
        let (digits, radix) = number.strip_prefix(['x', 'X']).map_or((number, 10), |it| (it, 16));
        let number = u32::from_str_radix(digits, radix).ok()?;
        return match u8::try_from(number) {
            // HTML reads these as Windows-1252, in which 150 is a dash.
            Ok(byte @ 0x80..=0x9f) => encoding_rs::WINDOWS_1252.decode(&[byte]).0.chars().next(),
            _ => char::from_u32(number),
        };
    }
    let other = ENTITIES.split(' ').find_map(|word| word.strip_prefix(name)?.parse().ok());
    other.or_else(|| LATIN_1.split(' ').zip('\u{a0}'..).find(|(it, _)| *it == name).map(|it| it.1))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_windows_dash_stays_between_two_numbers() {
        assert_eq!(super::decoded("1&#150;2 tablets of 5 &#181;g"), "1–2 tablets of 5 \u{b5}g");
    }
}
