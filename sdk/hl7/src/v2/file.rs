//! A file of messages, with or without batch headers or MLLP frames.

use super::message::{Message, is_padding};
use crate::{Fault, Settings, decode};

pub(crate) fn is_recognised(head: &[u8]) -> bool {
    let head = decode::head(head);
    envelope_segment(head.trim_start_matches(is_padding).as_bytes()).is_some()
}

/// Each message is decoded by itself, because each can declare its own character set.
pub(crate) fn read_file(file: &[u8], settings: &Settings) -> Result<Vec<Message>, Fault> {
    let file = decode::narrowed(file)?;
    let mut starts = Vec::from_iter((0..file.len()).filter(|at| begins_at(&file, *at)));
    starts.push(file.len());
    let mut messages = Vec::new();
    let mut batch_start = 0;
    for range in starts.windows(2) {
        let part = &file[range[0]..range[1]];
        match &part[..3] {
            b"MSH" => {
                let part = part.strip_suffix(b"\xef\xbb\xbf").unwrap_or(part);
                let number = messages.len() + 1;
                let message = Message::read(part, settings);
                messages.push(
                    message.map_err(|fault| Fault::new(format!("message {number} {fault}")))?,
                );
            }
            b"BHS" => batch_start = messages.len(),
            b"BTS" => {
                check_count(part, messages.len() - batch_start)?;
                batch_start = messages.len();
            }
            _ => {}
        }
    }
    Ok(messages)
}

/// The name of a segment that begins a message, or begins or ends a batch.
fn envelope_segment(bytes: &[u8]) -> Option<&[u8]> {
    let (name, rest) = bytes.split_at_checked(3)?;
    let punctuation = rest.iter().take(3).take_while(|byte| byte.is_ascii_punctuation()).count();
    let is_one = match name {
        b"MSH" | b"FHS" | b"BHS" => punctuation == 3,
        b"BTS" | b"FTS" => punctuation > 0 || matches!(rest, [] | [b'\r' | b'\n', ..]),
        _ => false,
    };
    is_one.then_some(name)
}

/// Files that were joined can have a message in the middle of a line.
fn begins_at(file: &[u8], at: usize) -> bool {
    let starts_line = || {
        let before = file[..at].iter().rev().find(|byte| !matches!(byte, b' ' | b'\t'));
        before.is_none_or(|byte| is_padding(char::from(*byte)))
            || file[..at].ends_with(b"\xef\xbb\xbf")
    };
    envelope_segment(&file[at..]).is_some()
        && (starts_line() || file[at..].starts_with(b"MSH|^~\\&|"))
}

fn check_count(trailer: &[u8], found: usize) -> Result<(), Fault> {
    let digits = trailer.iter().skip(4).take_while(|byte| byte.is_ascii_digit());
    match String::from_iter(digits.map(|byte| char::from(*byte))).parse::<usize>() {
        Ok(announced) if announced > found => Err(Fault::new(format!(
            "a batch has {found} messages, but its BTS segment announces {announced}"
        ))),
        _ => Ok(()),
    }
}
