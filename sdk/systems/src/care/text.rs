//! FHIR values as text for people. A field that no rule here knows is still written, under its own name.

mod concept;
mod dosage;
mod types;

use serde::Serialize;
use serde_json::Value;

use super::when::readable;
use crate::chart::Chart;
use crate::resource::{items, word};
use crate::tables::{CHOICE_TYPES, CHOICES, LABELS};
pub(super) use concept::{Code, codes, concept_name, other_name};
pub(super) use types::{human_name, quantity};

/// One field, in words.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Detail {
    pub(super) label: String,
    pub(super) text: String,
}

/// Writes the values of one resource. It follows references only to name their targets.
#[derive(Clone, Copy)]
pub(super) struct Writer<'a> {
    pub(super) chart: &'a Chart,
    /// The resource that holds the contained ones.
    pub(super) container: &'a Value,
}

impl<'a> Writer<'a> {
    /// The resource to which a Reference leads.
    pub(super) fn resolve(&self, reference: &Value) -> Option<&'a Value> {
        self.follow(reference["reference"].as_str()?)
    }

    pub(super) fn follow(&self, address: &str) -> Option<&'a Value> {
        match address.strip_prefix('#') {
            Some(id) => items(&self.container["contained"]).iter().find(|it| it["id"] == id),
            None => self.chart.at(address).map(|it| &it.value),
        }
    }

    /// The writer for a resource that a reference led to. Only a resource that is not contained can contain others.
    pub(super) fn within(&self, resource: &'a Value) -> Self {
        if resource.get("contained").is_some() {
            Self { container: resource, ..*self }
        } else {
            *self
        }
    }

    /// Any value. Empty if it says nothing.
    pub(super) fn text(&self, value: &Value) -> String {
        match value {
            Value::Null => String::new(),
            Value::Bool(is_so) => is_so.to_string(),
            Value::Number(_) => types::number(value),
            Value::String(text) => clean(&readable(text)),
            Value::Array(all) => {
                let texts = Vec::from_iter(all.iter().map(|it| self.text(it)));
                let between = if texts.iter().any(|it| it.contains(", ")) { " | " } else { ", " };
                joined(texts, between)
            }
            Value::Object(_) => {
                let (text, used) = types::known(self, value).unwrap_or_default();
                self.with_rest(text, value, used)
            }
        }
    }

    /// `text`, followed by the fields of `value` that it has not used.
    pub(super) fn with_rest(&self, text: String, value: &Value, used: &[&str]) -> String {
        let rest = self.details(value, |field| used.contains(&field));
        let rest = joined(rest.iter().map(Detail::to_string), ", ");
        match (text.is_empty(), rest.is_empty()) {
            (false, false) => format!("{text} ({rest})"),
            _ => text + &rest,
        }
    }

    /// All fields of an object that are not `skipped`.
    pub(super) fn details(&self, value: &Value, skipped: impl Fn(&str) -> bool) -> Vec<Detail> {
        let fields = value.as_object().into_iter().flatten();
        let mut fields = Vec::from_iter(fields.filter(|(name, _)| *name != "id" && !skipped(name)));
        fields.sort_by_key(|(name, _)| *name);
        let details = fields.into_iter().flat_map(|(name, field)| match name.as_str() {
            "extension" => Vec::from_iter(items(field).iter().map(|it| self.extension(it))),
            "modifierExtension" => {
                let all = items(field).iter().map(|it| self.extension(it).to_string());
                vec![Detail { label: label(name), text: joined(all, ", ") }]
            }
            _ => vec![Detail { label: label(name), text: self.text(field) }],
        });
        details.filter(|it| !it.text.is_empty()).collect()
    }

    fn extension(&self, extension: &Value) -> Detail {
        let name = word(extension, "url").rsplit(['/', ':', '#']).next().unwrap_or_default();
        let value = choice(extension, "value");
        let text = value.map_or_else(String::new, |(_, it)| self.text(it));
        let used = ["url", value.map_or("", |(field, _)| field)];
        Detail { label: in_words(name), text: self.with_rest(text, extension, &used) }
    }
}

impl std::fmt::Display for Detail {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{}: {}", self.label, self.text)
    }
}

/// The name and value of a choice field such as `value[x]`.
pub(super) fn choice<'v>(object: &'v Value, name: &str) -> Option<(&'v str, &'v Value)> {
    let mut fields = object.as_object()?.iter();
    fields.find(|(field, _)| stem(field) == name).map(|(field, it)| (field.as_str(), it))
}

/// A field's name without the type of a choice: `onset` for `onsetDateTime`.
pub(super) fn stem(field: &str) -> &str {
    let is_type = |rest: &str| CHOICE_TYPES.split(' ').any(|it| it == rest);
    let capitals = field.match_indices(|it: char| it.is_ascii_uppercase());
    let mut parts = capitals.map(|(at, _)| field.split_at(at));
    let found =
        parts.find(|(name, rest)| is_type(rest) && CHOICES.split(' ').any(|it| it == *name));
    found.map_or(field, |(name, _)| name)
}

fn label(field: &str) -> String {
    let name = stem(field.trim_start_matches('_'));
    let special = LABELS.iter().find(|(it, _)| *it == name);
    special.map_or_else(|| in_words(name), |(_, label)| (*label).to_owned())
}

/// `dose and rate` for `doseAndRate`, and `entered in error` for `entered-in-error`.
pub(super) fn in_words(name: &str) -> String {
    let mut words = String::new();
    let mut follows_lower = false;
    for letter in name.chars() {
        if letter.is_uppercase() && follows_lower {
            words.push(' ');
        }
        follows_lower = letter.is_lowercase();
        words.extend(if matches!(letter, '-' | '_') { ' ' } else { letter }.to_lowercase());
    }
    clean(&words)
}

/// The parts that are not empty.
pub(super) fn joined(parts: impl IntoIterator<Item = String>, between: &str) -> String {
    Vec::from_iter(parts.into_iter().filter(|it| !it.is_empty())).join(between)
}

/// Text with its line breaks. Other control characters become spaces and never vanish, so they cannot join two numbers.
pub(super) fn clean(text: &str) -> String {
    let is_break = |it: char| {
        matches!(it, '\n' | '\r' | '\u{b}' | '\u{c}' | '\u{85}' | '\u{2028}' | '\u{2029}')
    };
    // These reverse the direction of the text that follows, or have no width.
    let is_hidden = |it: char| matches!(it, '\u{200b}' | '\u{feff}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let is_space = |it: char| it.is_whitespace() || it.is_control() || is_hidden(it);
    let line = |line: &str| joined(line.split(is_space).map(str::to_owned), " ");
    joined(text.split(is_break).map(line), "\n")
}

/// Text as XHTML. A line break keeps a space beside it, for readers that strip the tags.
pub(crate) fn escaped(text: &str) -> String {
    let safe = clean(text).replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    safe.replace('"', "&quot;").replace('\n', " <br/>\n")
}
