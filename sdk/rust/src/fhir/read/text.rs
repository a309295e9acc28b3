//! The letters of a file, however an editor saved them.

use super::{Error, FILE_BYTES_MAX};

/// The text without its byte order mark.
pub(super) fn text(bytes: &[u8]) -> Result<String, Error> {
    if bytes.len() > FILE_BYTES_MAX {
        return Err(Error::Large);
    }
    let text = decoded(bytes)?;
    match text.trim_start().chars().next() {
        None => Err(Error::Empty),
        Some('<') => Err(Error::Xml),
        Some(_) => Ok(text),
    }
}

pub(super) fn decoded(bytes: &[u8]) -> Result<String, Error> {
    match bytes {
        [0xef, 0xbb, 0xbf, rest @ ..] => utf8(rest),
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        // JSON begins with a sign of one byte: the zero beside it tells UTF-16 without a mark.
        [b'{' | b'[', 0, ..] => utf16(bytes, u16::from_le_bytes),
        [0, b'{' | b'[', ..] => utf16(bytes, u16::from_be_bytes),
        [0x1f, 0x8b, ..] | [b'P', b'K', 3, 4, ..] => Err(Error::Compressed),
        _ => utf8(bytes),
    }
}

/// How many fields a JSON text has at all depths: its colons outside of strings.
pub(super) fn fields(json: &str) -> usize {
    let unescaped = json.replace(r"\\", "").replace(r#"\""#, "");
    unescaped.split('"').step_by(2).map(|outside| outside.matches(':').count()).sum()
}

fn utf8(bytes: &[u8]) -> Result<String, Error> {
    std::str::from_utf8(bytes).map(str::to_owned).map_err(|_| Error::Encoding)
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, Error> {
    let (pairs, rest) = bytes.as_chunks::<2>();
    if !rest.is_empty() {
        return Err(Error::Encoding);
    }
    let units = pairs.iter().map(|pair| unit(*pair));
    char::decode_utf16(units).collect::<Result<_, _>>().map_err(|_| Error::Encoding)
}
