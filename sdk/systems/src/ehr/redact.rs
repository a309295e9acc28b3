//! A server's explanation can name a patient or a diagnosis. Only its technical words are passed on to messages and logs.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use super::searches::KINDS;

/// Words that explain a refusal and say nothing about a person.
static TECHNICAL: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let lines = include_str!("../../definitions/technical-words.txt").lines();
    let words = lines.filter(|it| !it.starts_with('#')).flat_map(str::split_whitespace);
    words.chain(KINDS).map(str::to_lowercase).collect()
});

/// The text with `...` in the place of each run of other words.
pub(super) fn technical(text: &str) -> String {
    let mut shown = Vec::new();
    for word in text.split_whitespace() {
        let mut parts =
            word.split(|it: char| it.is_ascii_punctuation()).filter(|it| !it.is_empty());
        if parts.all(is_technical) {
            shown.push(word);
        } else if shown.last() != Some(&"...") {
            shown.push("...");
        }
    }
    shown.join(" ")
}

fn is_technical(word: &str) -> bool {
    let word = word.to_lowercase();
    let stems = ["", "s", "d", "ed", "ing"].into_iter().filter_map(|end| word.strip_suffix(end));
    stems.into_iter().any(|stem| TECHNICAL.contains(stem) && (stem == word || stem.len() > 2))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_numbers_and_diagnoses_are_left_out() {
        for (said, shown) in [
            ("No scope for this type.", "No scope for this type."),
            ("Parameter 'category' is required", "Parameter 'category' is required"),
            ("Patient Marta Lindqvist, MRN 0815, is restricted", "Patient ... is restricted"),
            (
                "HIV results of Patient/4711 are not available",
                "... results of ... are not available",
            ),
        ] {
            assert_eq!(technical(said), shown);
        }
    }
}
