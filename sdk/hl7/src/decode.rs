//! Bytes to text. No byte is dropped or replaced, because `µg` must not become `g`.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

use crate::{Fault, Settings};

/// How much of a file says what it is.
const HEAD_BYTES: usize = 16 << 10;

/// Without a byte order mark, and in UTF-8 if it was in UTF-16. Afterwards, ASCII characters are single bytes.
pub(crate) fn narrowed(bytes: &[u8]) -> Result<Cow<'_, [u8]>, Fault> {
    match marked(bytes) {
        (Some(encoding), body) if encoding != UTF_8 => {
            Ok(Cow::Owned(strictly(encoding, body)?.into_bytes()))
        }
        (_, body) => Ok(Cow::Borrowed(body)),
    }
}

/// The beginning of a file, for recognising its format.
pub(crate) fn head(bytes: &[u8]) -> String {
    let (encoding, body) = marked(&bytes[..bytes.len().min(HEAD_BYTES)]);
    encoding.unwrap_or(UTF_8).decode_without_bom_handling(body).0.into_owned()
}

/// Text that is valid UTF-8 is taken as that, because converted text often keeps its old declaration.
pub(crate) fn text(
    bytes: &[u8],
    declared: Option<&'static Encoding>,
    settings: &Settings,
) -> Result<String, Fault> {
    if let Ok(text) = str::from_utf8(bytes) {
        return Ok(text.to_owned());
    }
    let declared = declared.filter(|encoding| ![UTF_8, UTF_16LE, UTF_16BE].contains(encoding));
    strictly(declared.or(settings.encoding).unwrap_or(WINDOWS_1252), bytes)
}

fn marked(bytes: &[u8]) -> (Option<&'static Encoding>, &[u8]) {
    match (Encoding::for_bom(bytes), bytes) {
        (Some((encoding, length)), _) => (Some(encoding), &bytes[length..]),
        (None, [1..=255, 0, ..]) => (Some(UTF_16LE), bytes),
        (None, [0, 1..=255, ..]) => (Some(UTF_16BE), bytes),
        _ => (None, bytes),
    }
}

fn strictly(encoding: &'static Encoding, bytes: &[u8]) -> Result<String, Fault> {
    let text = encoding.decode_without_bom_handling_and_without_replacement(bytes);
    text.map(Cow::into_owned).ok_or_else(|| {
        Fault::new(format!(
            "is not valid {}; give its character set with --encoding",
            encoding.name()
        ))
    })
}
