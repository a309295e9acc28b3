//! Numbers with their nouns, for messages.

/// Such as "1 record" or "2 records".
pub(crate) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
