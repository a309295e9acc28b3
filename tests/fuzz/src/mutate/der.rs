//! Changes one element of DER, however deep.

use super::Mutation;

pub(super) fn change(mutation: &mut Mutation, mut bytes: &[u8]) -> Option<Vec<u8>> {
    let mut elements = Vec::new();
    while !bytes.is_empty() {
        let (tag, content, rest) = split(bytes)?;
        elements.push(element(tag, content));
        bytes = rest;
    }
    mutation.one_of(elements, |mutation, bytes| {
        let (tag, content, _) = split(bytes)?;
        let content = change(mutation, content).unwrap_or_else(|| mutation.blindly(content));
        Some(element(tag, &content))
    })
}

/// The first element's tag and content, and what follows it.
pub(crate) fn split(bytes: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let (tag, length, rest) = match bytes {
        [tag, low @ ..=0x7f, rest @ ..] | [tag, 0x81, low, rest @ ..] => (tag, [0, *low], rest),
        [tag, 0x82, high, low, rest @ ..] => (tag, [*high, *low], rest),
        _ => return None,
    };
    let (content, rest) = rest.split_at_checked(u16::from_be_bytes(length).into())?;
    Some((*tag, content, rest))
}

/// An element of less than 64 KiB.
pub(crate) fn element(tag: u8, content: &[u8]) -> Vec<u8> {
    let head: &[u8] = match (content.len() as u16).to_be_bytes() {
        [0, low @ ..=0x7f] => &[tag, low],
        [0, low] => &[tag, 0x81, low],
        [high, low] => &[tag, 0x82, high, low],
    };
    [head, content].concat()
}
