//! `$regex`. CouchDB runs PCRE on the bytes of a string, so patterns are translated where `fancy-regex` differs.

use fancy_regex::{BytesMode, Regex, RegexBuilder};

use super::{QueryError, invalid};

/// Backtracking steps for one string.
const MAX_BACKTRACKING: usize = 1_000_000;
/// Memory of one compiled pattern.
const MAX_COMPILED_BYTES: usize = 1 << 20;
/// The longest pattern.
const MAX_PATTERN_BYTES: usize = 4096;

#[derive(Clone, Debug)]
pub(super) struct Pattern(Box<Regex>);

impl Pattern {
    pub(super) fn new(pcre: &str) -> Result<Self, QueryError> {
        if pcre.len() > MAX_PATTERN_BYTES {
            return Err(invalid(format!("a $regex may have {MAX_PATTERN_BYTES} bytes")));
        }
        RegexBuilder::new(&translate(pcre.as_bytes()))
            .bytes_mode(BytesMode::Ascii)
            .backtrack_limit(MAX_BACKTRACKING)
            .delegate_size_limit(MAX_COMPILED_BYTES)
            .build()
            .map(|regex| Self(Box::new(regex)))
            .map_err(|_| invalid("a $regex is malformed, too large or uses unsupported syntax"))
    }

    pub(super) fn matches(&self, text: &str) -> Result<bool, QueryError> {
        self.0.is_match(text.as_bytes()).map_err(|_| QueryError::PatternLimit)
    }
}

fn translate(mut rest: &[u8]) -> String {
    let (mut out, mut in_class) = (String::new(), false);
    while let [first, ..] = rest {
        let (length, text) = match (rest, in_class) {
            ([b'\\', b'Q', quoted @ ..], _) => {
                let quoted = before(quoted, br"\E").unwrap_or(quoted);
                (quoted.len() + 4, quoted.iter().map(literal).collect())
            }
            // In PCRE, a hyphen after a character type starts no range.
            ([b'\\', kind, b'-', ..], true) if b"dDsSwWhv".contains(kind) => {
                (3, escape(kind) + &literal(&b'-'))
            }
            ([b'\\', escaped, ..], _) => (2, escape(escaped)),
            ([b'[', ..], false) => {
                in_class = true;
                open_class(rest)
            }
            ([b'[', b':', ..], true) => match before(rest, b":]") {
                Some(name) => (name.len() + 2, format!("{}:]", name.escape_ascii())),
                None => (1, literal(first)),
            },
            ([b']', ..], true) => {
                in_class = false;
                (1, "]".to_owned())
            }
            // PCRE has no nested classes and no set operations.
            ([b'[' | b'&' | b'~', ..], true) | ([0x80..=0xFF, ..], _) => (1, literal(first)),
            // `$` also matches before a final newline. At the end of a pattern that needs no lookahead.
            ([b'$'], false) => (1, r"(?:$|\n\z)".to_owned()),
            ([b'$', ..], false) => (1, r"(?:$|(?=\n\z))".to_owned()),
            _ => (1, char::from(*first).to_string()),
        };
        out.push_str(&text);
        rest = rest.get(length..).unwrap_or_default();
    }
    out
}

/// A closing bracket at the start of a class is an ordinary character.
fn open_class(class: &[u8]) -> (usize, String) {
    match class {
        [_, b'^', b']', ..] => (3, r"[^\]".to_owned()),
        [_, b']', ..] => (2, r"[\]".to_owned()),
        _ => (1, "[".to_owned()),
    }
}

fn escape(byte: &u8) -> String {
    match byte {
        b'h' => r"[\t\x20\xA0]".to_owned(),
        b'H' => r"[^\t\x20\xA0]".to_owned(),
        b'v' => r"[\n-\r\x85]".to_owned(),
        b'Z' => r"(?=\n?\z)".to_owned(),
        _ if byte.is_ascii_alphanumeric() => format!(r"\{}", char::from(*byte)),
        _ => literal(byte),
    }
}

fn literal(byte: &u8) -> String {
    match byte.is_ascii_alphabetic() {
        true => char::from(*byte).to_string(),
        false => format!(r"\x{byte:02X}"),
    }
}

fn before<'a>(bytes: &'a [u8], end: &[u8]) -> Option<&'a [u8]> {
    bytes.windows(end.len()).position(|window| window == end).map(|at| &bytes[..at])
}

#[cfg(test)]
mod tests {
    use super::Pattern;

    #[test]
    fn a_hyphen_after_a_character_type_is_literal() {
        let pattern = Pattern::new(r"^[\w-.]+$").unwrap();
        assert_eq!(["a-b.c", "a,b"].map(|it| pattern.matches(it).unwrap()), [true, false]);
    }
}
