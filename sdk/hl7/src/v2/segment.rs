//! Segments and their fields. A field is split first, and its escape sequences are resolved afterwards.

use data_encoding::HEXUPPER_PERMISSIVE;
use encoding_rs::WINDOWS_1252;

/// The characters that MSH-1 and MSH-2 define.
#[derive(Clone, Copy)]
pub(super) struct Delimiters {
    pub(super) field: char,
    pub(super) component: char,
    pub(super) repetition: Option<char>,
    pub(super) escape: Option<char>,
    pub(super) subcomponent: Option<char>,
}

pub(super) struct Segment {
    /// As it was sent.
    pub(super) line: String,
    pub(super) delimiters: Delimiters,
}

/// A field, or a part of one.
#[derive(Clone, Copy)]
pub(super) struct Field<'a> {
    pub(super) raw: &'a str,
    delimiters: Delimiters,
}

impl Segment {
    pub(super) fn name(&self) -> &str {
        self.line.get(..3).unwrap_or_default()
    }

    /// By the standard's numbers, in which MSH-1 is the separator itself.
    pub(super) fn field(&self, number: usize) -> Field<'_> {
        let index = if self.name() == "MSH" { number - 1 } else { number };
        let raw = self.line.split(self.delimiters.field).nth(index).unwrap_or_default();
        Field { raw, delimiters: self.delimiters }
    }

    /// The first component of a field's first repetition.
    pub(super) fn get(&self, number: usize) -> String {
        self.field(number).get(1)
    }
}

impl<'a> Field<'a> {
    /// The standard's `""`, which deletes a value. An empty field leaves it unchanged.
    pub(super) fn is_deletion(self) -> bool {
        self.raw.trim() == "\"\""
    }

    pub(super) fn is_empty(self) -> bool {
        let Delimiters { component, repetition, subcomponent, .. } = self.delimiters;
        let delimiters = [Some(component), repetition, subcomponent];
        self.raw.chars().all(|letter| letter.is_whitespace() || delimiters.contains(&Some(letter)))
    }

    pub(super) fn repetitions(self) -> impl Iterator<Item = Field<'a>> {
        self.split(self.delimiters.repetition)
    }

    pub(super) fn components(self) -> impl Iterator<Item = Field<'a>> {
        self.repetitions().take(1).flat_map(|first| first.split(Some(first.delimiters.component)))
    }

    pub(super) fn component(self, number: usize) -> Field<'a> {
        self.components().nth(number - 1).unwrap_or(Self { raw: "", ..self })
    }

    /// A component's text. An unescaped `&`, as in "urea & electrolytes", stays in it.
    pub(super) fn get(self, component: usize) -> String {
        self.component(component).text()
    }

    pub(super) fn subcomponent(self, number: usize) -> String {
        self.split(self.delimiters.subcomponent).nth(number - 1).map(Self::text).unwrap_or_default()
    }

    /// All of it as text, with any delimiters that it has.
    pub(super) fn text(self) -> String {
        if self.is_deletion() {
            return String::new();
        }
        let Some(escape) = self.delimiters.escape else { return self.raw.trim().to_owned() };
        let mut text = String::new();
        let mut rest = self.raw;
        while let Some((before, after)) = rest.split_once(escape) {
            text.push_str(before);
            let sequence = after.split_once(escape);
            match sequence.and_then(|(name, tail)| Some((self.meaning(name)?, tail))) {
                Some((meaning, tail)) => {
                    text.push_str(&meaning);
                    rest = tail;
                }
                // A lone backslash is text.
                None => {
                    text.push(escape);
                    rest = after;
                }
            }
        }
        text.push_str(rest);
        text.trim().to_owned()
    }

    /// Each repetition as one line.
    pub(super) fn lines(self) -> String {
        Vec::from_iter(self.repetitions().map(Self::text)).join("\n").trim().to_owned()
    }

    fn split(self, delimiter: Option<char>) -> impl Iterator<Item = Field<'a>> {
        self.raw.split(move |letter| Some(letter) == delimiter).map(move |raw| Self { raw, ..self })
    }

    fn meaning(self, sequence: &str) -> Option<String> {
        let delimiters = self.delimiters;
        let command = sequence.trim_end_matches(|letter: char| "0123456789+- ".contains(letter));
        match (sequence, command) {
            ("F", _) => Some(delimiters.field.into()),
            ("S", _) => Some(delimiters.component.into()),
            ("T", _) => delimiters.subcomponent.map(String::from),
            ("R", _) => delimiters.repetition.map(String::from),
            ("E", _) => delimiters.escape.map(String::from),
            ("H" | "N", _) => Some(String::new()),
            (_, ".br" | ".sp" | ".ce") => Some("\n".to_owned()),
            (_, ".in" | ".ti" | ".sk" | ".fi" | ".nf") => Some(" ".to_owned()),
            _ => {
                let bytes =
                    HEXUPPER_PERMISSIVE.decode(sequence.strip_prefix('X')?.as_bytes()).ok()?;
                let western = || WINDOWS_1252.decode_without_bom_handling(&bytes).0.into_owned();
                let text = str::from_utf8(&bytes).map_or_else(|_| western(), str::to_owned);
                // Some senders write two bytes for each character.
                Some(text.replace('\0', "").replace("\r\n", "\n").replace('\r', "\n"))
            }
        }
    }
}
