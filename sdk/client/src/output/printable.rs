//! Keeps other people's text from controlling a terminal or reordering a line.
//!
//! Everything that [`Output`](super::Output) prints passes through here. `vectors/untrusted.json`
//! holds JavaScript's `formats/printable.js` to the same results.

/// Control characters, line and paragraph separators, and Unicode's `Bidi_Control` characters.
fn is_unprintable(character: char) -> bool {
    character.is_control()
        || matches!(
            character,
            '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        )
}

/// A name or a title as one line, with a space for each unprintable character.
pub fn printable_line(text: &str) -> String {
    text.replace(is_unprintable, " ")
}

/// The same for a text whose line breaks and tabs are its layout.
pub(super) fn printable_text(text: &str) -> String {
    let mut printable = String::with_capacity(text.len());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let is_layout = matches!(character, '\n' | '\t')
            || (character == '\r' && characters.peek() == Some(&'\n'));
        printable.push(if is_unprintable(character) && !is_layout { ' ' } else { character });
    }
    printable
}

/// JSON with unprintable characters as `\u` escapes, so that a program still reads the original.
pub(super) fn printable_json(json: &str) -> String {
    let mut printable = String::with_capacity(json.len());
    for character in json.chars() {
        // A serialiser has escaped the line breaks inside strings. The others are indentation.
        if is_unprintable(character) && character != '\n' {
            printable += &format!("\\u{:04x}", u32::from(character));
        } else {
            printable.push(character);
        }
    }
    printable
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn lines_match_the_shared_vectors_and_json_keeps_the_original() {
        let vectors: Value =
            serde_json::from_str(include_str!("../../vectors/untrusted.json")).unwrap();
        for case in vectors["lines"].as_array().unwrap() {
            let text = case["text"].as_str().unwrap();
            assert_eq!(printable_line(text), case["printable"]);

            let original = json!({"title": text});
            let printed = printable_json(&format!("{original:#}"));
            assert_eq!(printable_text(&printed), printed);
            assert_eq!(serde_json::from_str::<Value>(&printed).unwrap(), original);
        }
    }

    #[test]
    fn a_text_keeps_its_layout_but_cannot_overwrite_a_line() {
        assert_eq!(printable_text("a\tb\r\nc\n5 mg\r9\u{1b}[2J"), "a\tb\r\nc\n5 mg 9 [2J");
    }
}
