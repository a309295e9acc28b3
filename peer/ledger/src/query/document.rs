//! A state value seen as a CouchDB document, and the paths that address its fields.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde_json::{Map, Value, value::RawValue};

use super::{QueryError, invalid};

/// The field that holds a document's state key.
pub(super) const ID: &str = "_id";
/// The most components of a field name. The JSON parser accepts no deeper document.
const MAX_DEPTH: usize = 128;

/// A dotted field name. The empty path addresses the value itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Path {
    pub(super) name: String,
    parts: Vec<String>,
}

/// Why a path leads to no value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Absent {
    /// An object lacks the member. Only this satisfies `$exists: false`.
    Missing,
    /// The path runs into a scalar, or names no element of an array.
    Unreachable,
}

impl Path {
    /// A backslash escapes a dot or a leading `$`.
    pub(super) fn parse(name: &str) -> Result<Self, QueryError> {
        let (mut parts, mut part, mut escaped) = (Vec::new(), String::new(), false);
        for character in name.chars() {
            match character {
                '.' if !escaped => parts.push(std::mem::take(&mut part)),
                '\\' => {}
                other => part.push(other),
            }
            escaped = character == '\\';
        }
        parts.push(part);
        if parts.len() > MAX_DEPTH || parts.iter().any(String::is_empty) {
            return Err(invalid(format!("a field name needs 1 to {MAX_DEPTH} non-empty parts")));
        }
        Ok(Self { name: name.to_owned(), parts })
    }

    pub(super) fn is_id(&self) -> bool {
        self.name == ID
    }

    pub(super) fn find<'a>(&self, document: &'a Value) -> Result<&'a Value, Absent> {
        self.parts.iter().try_fold(document, |value, part| match value {
            Value::Object(members) => members.get(part).ok_or(Absent::Missing),
            Value::Array(items) => {
                part.parse().ok().and_then(|at: usize| items.get(at)).ok_or(Absent::Unreachable)
            }
            _ => Err(Absent::Unreachable),
        })
    }
}

/// As in Fabric, a value that is not a JSON object has no field but `_id`.
pub(super) fn parse(key: &[u8], value: &[u8]) -> Value {
    let parsed = object_text(value).and_then(|text| serde_json::from_str(&text).ok());
    let mut members: Map<String, Value> = parsed.unwrap_or_default();
    members.insert(ID.to_owned(), String::from_utf8_lossy(key).into());
    Value::Object(members)
}

/// The text of what may be a JSON object. As in Fabric, broken Unicode becomes U+FFFD and does not hide the document.
fn object_text(value: &[u8]) -> Option<Cow<'_, str>> {
    if !value.trim_ascii_start().starts_with(b"{") {
        return None;
    }
    let mut text = String::from_utf8_lossy(value);
    let mut at = 0;
    while let Some(offset) = text.get(at..).and_then(|rest| rest.find('\\')) {
        at += offset;
        match (escaped_unit(&text, at), escaped_unit(&text, at + 6)) {
            (Some(0xD800..=0xDBFF), Some(0xDC00..=0xDFFF)) => at += 12,
            (Some(0xD800..=0xDFFF), _) => text.to_mut().replace_range(at..at + 6, r"\ufffd"),
            _ => at += 2,
        }
    }
    Some(text)
}

fn escaped_unit(text: &str, at: usize) -> Option<u16> {
    u16::from_str_radix(text.get(at..at + 6)?.strip_prefix(r"\u")?, 16).ok()
}

/// A JSON object with only the given fields. Their text is copied, so numbers keep every digit.
pub(super) fn project(value: &[u8], fields: &[Path]) -> String {
    let paths: Vec<_> = fields.iter().map(|path| &path.parts[..]).collect();
    let selected = object_text(value).and_then(|text| select(&text, &paths));
    selected.unwrap_or_else(|| "{}".to_owned())
}

fn select(json: &str, paths: &[&[String]]) -> Option<String> {
    if paths.is_empty() {
        return None;
    }
    if paths.iter().any(|path| path.is_empty()) {
        return Some(json.to_owned());
    }
    let member = |(name, child): (String, &RawValue)| {
        let below = paths.iter().filter(|path| path[0] == name).map(|path| &path[1..]);
        let selected = select(child.get(), &below.collect::<Vec<_>>())?;
        Some(format!("{}:{selected}", Value::String(name)))
    };
    let members: Vec<_> = children(json)?.into_iter().filter_map(member).collect();
    (!members.is_empty()).then(|| format!("{{{}}}", members.join(",")))
}

/// CouchDB returns a selected array element as a member that is named by its position.
fn children(json: &str) -> Option<BTreeMap<String, &RawValue>> {
    serde_json::from_str(json).ok().or_else(|| {
        let items: Vec<&RawValue> = serde_json::from_str(json).ok()?;
        Some(items.into_iter().enumerate().map(|(at, item)| (at.to_string(), item)).collect())
    })
}
