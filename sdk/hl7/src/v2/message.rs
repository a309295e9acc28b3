//! One message, as a list of segments.

use encoding_rs::Encoding;

use super::segment::{Delimiters, Segment};
use crate::{Fault, Settings, decode};

/// The largest HL7 v2 message, in bytes.
pub const MESSAGE_BYTES_MAX: usize = 16 << 20;
/// Most segments in one message.
const SEGMENTS_MAX: usize = 50_000;
/// The longest MSH-10 that the standard allows.
const CONTROL_ID_LENGTH_MAX: usize = 199;
/// What surrounds messages in files and on the wire: MLLP's frame, an end-of-file mark and a byte order mark.
pub(super) const PADDING: [char; 7] = ['\u{b}', '\u{1c}', '\u{1a}', '\u{feff}', '\0', '\r', '\n'];

/// An HL7 v2 message. Its first segment is MSH.
pub struct Message {
    pub(super) segments: Vec<Segment>,
}

impl Message {
    /// Reads one message. Segments may end with CR, LF or both.
    pub fn read(bytes: &[u8], settings: &Settings) -> Result<Self, Fault> {
        if bytes.len() > MESSAGE_BYTES_MAX {
            return Err(Fault::new(format!("is larger than {} MiB", MESSAGE_BYTES_MAX >> 20)));
        }
        let bytes = decode::narrowed(bytes)?;
        let declared = Self::header_of(&bytes).and_then(|header| encoding(&header.get(18)));
        let message = Self::parse(&decode::text(&bytes, declared, settings)?)?;
        if message.segments[1..].iter().any(|segment| segment.name() == "MSH") {
            return Err(Fault::new("has a second MSH segment; send one message in each frame"));
        }
        Ok(message)
    }

    /// The message as UTF-8, with CR after each segment.
    pub fn text(&self) -> String {
        String::from_iter(self.segments.iter().flat_map(|segment| [&segment.line, "\r"]))
    }

    /// MSH-10, by which an operator finds the message in the sender's log. Only what is safe to print is kept of it.
    pub fn control_id(&self) -> String {
        let is_safe = |letter: &char| letter.is_ascii_alphanumeric() || "-._".contains(*letter);
        self.header().get(10).chars().filter(is_safe).take(CONTROL_ID_LENGTH_MAX).collect()
    }

    pub(super) fn header(&self) -> &Segment {
        &self.segments[0]
    }

    /// The MSH segment of bytes that may be unreadable otherwise.
    pub(super) fn header_of(bytes: &[u8]) -> Option<Segment> {
        let head = decode::head(bytes);
        let line = head.trim_start_matches(is_padding).split(['\r', '\n']).next()?;
        Some(Segment { line: line.to_owned(), delimiters: delimiters(line)? })
    }

    fn parse(text: &str) -> Result<Self, Fault> {
        let text = text.trim_matches(is_padding);
        let delimiters = delimiters(text)
            .ok_or_else(|| Fault::new("does not begin with an MSH segment and its delimiters"))?;
        let mut segments = Vec::<Segment>::new();
        for line in text.split(['\r', '\n']).filter(|line| !line.trim().is_empty()) {
            let name = segment_name(line.trim_start(), delimiters.field);
            match (name, segments.last_mut()) {
                (Some("ADD"), Some(last)) => {
                    last.line.push_str(line.trim_start().get(4..).unwrap_or_default())
                }
                // A line break in a text that its sender has not escaped.
                (None, Some(last)) => last.line.extend(["\n", line]),
                _ => segments.push(Segment { line: line.trim_start().to_owned(), delimiters }),
            }
            if segments.len() > SEGMENTS_MAX {
                return Err(Fault::new(format!("has more than {SEGMENTS_MAX} segments")));
            }
        }
        debug_assert_eq!(segments[0].name(), "MSH");
        Ok(Self { segments })
    }
}

pub(super) fn is_padding(letter: char) -> bool {
    PADDING.contains(&letter) || letter == ' ' || letter == '\t'
}

fn segment_name(line: &str, separator: char) -> Option<&str> {
    let (name, rest) = line.split_at_checked(3)?;
    let is_name = name.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
        && name.starts_with(|letter: char| letter.is_ascii_uppercase());
    (is_name && rest.starts_with(separator)).then_some(name)
}

/// MSH-2 has up to five characters. The fifth, for truncation, splits nothing.
fn delimiters(text: &str) -> Option<Delimiters> {
    let mut letters = text.strip_prefix("MSH")?.chars();
    let field = letters.next().filter(char::is_ascii_punctuation)?;
    let others = Vec::from_iter(letters.take(6).take_while(|letter| *letter != field));
    let is_usable = |(at, letter): (usize, &char)| {
        !letter.is_alphanumeric() && !letter.is_whitespace() && !others[..at].contains(letter)
    };
    if others.len() > 5 || !others.iter().enumerate().all(is_usable) {
        return None;
    }
    let nth = |at: usize| others.get(at).copied();
    Some(Delimiters {
        field,
        component: nth(0)?,
        repetition: nth(1),
        escape: nth(2),
        subcomponent: nth(3),
    })
}

/// The character set that MSH-18 names. `ASCII` is often only a default, so it names none.
fn encoding(name: &str) -> Option<&'static Encoding> {
    let label = match name.strip_prefix("8859/") {
        Some(part) => format!("iso-8859-{part}"),
        None if name.eq_ignore_ascii_case("ASCII") => return None,
        None => name.replace("GB 18030-2000", "gb18030").replace("BIG-5", "big5"),
    };
    Encoding::for_label_no_replacement(label.as_bytes())
}
