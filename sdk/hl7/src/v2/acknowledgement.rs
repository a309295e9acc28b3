//! The answer to a message, in original or in enhanced mode.

use super::message::Message;
use super::segment::{Delimiters, Segment};

/// What a receiver has done with a message.
#[derive(Clone, Copy)]
pub enum Verdict<'a> {
    /// It is on disk, so the sender may forget it.
    Stored,
    /// It can never be stored, for this reason.
    Refused(&'a str),
}

/// The ACK for the bytes of a message, or none if MSH-15 and MSH-16 ask for none. `now` is an HL7 timestamp.
///
/// There is at most one answer, because a second one would be taken for that of the next message.
pub fn acknowledgement(message: &[u8], verdict: Verdict<'_>, now: &str) -> Option<String> {
    let header = Message::header_of(message).unwrap_or_else(default_header);
    let is_stored = matches!(verdict, Verdict::Stored);
    let is_wanted = |field: usize| match header.get(field).as_str() {
        "NE" | "" => false,
        "ER" => !is_stored,
        "SU" => is_stored,
        _ => true,
    };
    let is_original_mode = header.get(15).is_empty() && header.get(16).is_empty();
    let mode = match (is_wanted(15), is_original_mode || is_wanted(16)) {
        (true, _) => 'C',
        (false, true) => 'A',
        (false, false) => return None,
    };
    let Delimiters { field: separator, component, .. } = header.delimiters;
    let field = |number: usize| header.field(number).raw;
    let kind = format!("ACK{component}{}{component}ACK", header.field(9).component(2).raw);
    let head = [
        "MSH",
        field(2),
        field(5),
        field(6),
        field(3),
        field(4),
        now,
        "",
        &kind,
        field(10),
        field(11),
        field(12),
    ];
    let (code, reason) = match verdict {
        Verdict::Stored => (format!("{mode}A"), String::new()),
        Verdict::Refused(reason) => {
            let is_delimiter = |letter: char| letter == separator || field(2).contains(letter);
            (format!("{mode}R"), format!("{separator}{}", reason.replace(is_delimiter, " ")))
        }
    };
    let head = head.join(&separator.to_string());
    Some(format!("{head}\rMSA{separator}{code}{separator}{}{reason}\r", field(10)))
}

fn default_header() -> Segment {
    Message::header_of(b"MSH|^~\\&|||||||||P|2.5").expect("it has the standard's delimiters")
}
