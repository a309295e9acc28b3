//! Paths in the commands that a message suggests.

use std::ffi::OsStr;

/// Quotes a path or a text for a POSIX shell, if necessary, so that the suggested command can be pasted.
pub fn shell_word(word: impl AsRef<OsStr>) -> String {
    let text = word.as_ref().to_string_lossy();
    if text.chars().all(|letter| letter.is_alphanumeric() || "/._-".contains(letter)) {
        return text.into_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}
