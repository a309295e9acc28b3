//! Whether a resource has FHIR R4's structure: its elements, their types, and what is required. Codes and invariants are not looked at.
//!
//! A line of `elements.txt` is a type and its elements, `name=Type`: `|` stands between the types of a choice, `*` marks a list, and `!`
//! what is required. Of a resource that is not there, type and id are checked.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use carecord_sdk::fhir::date::moments;
use serde_json::{Map, Value};

/// What every element or resource can have.
const COMMON: &str = "id=string extension=Extension* modifierExtension=Extension*";
const OF_RESOURCES: &str = "resourceType=string meta=Meta implicitRules=uri language=code text=Narrative contained=Resource*";
const ID_BYTES_MAX: usize = 64;
const SOURCE_ID_BYTES_MAX: usize = 1024;

static TYPES: LazyLock<BTreeMap<&str, Vec<Element>>> = LazyLock::new(|| {
    let lines = include_str!("../../definitions/elements.txt")
        .lines()
        .filter(|line| !line.starts_with('#'));
    let read = |line: &'static str| {
        let mut words = line.split(' ');
        let name = words.next().unwrap_or_default();
        let of_resources = if line.contains(" resource ") { OF_RESOURCES } else { "" };
        (
            name,
            words
                .chain(COMMON.split(' '))
                .chain(of_resources.split(' '))
                .filter_map(Element::read)
                .collect(),
        )
    };
    lines.map(read).collect()
});

struct Element {
    /// Each name that it can have, with its type.
    spellings: Vec<(String, &'static str)>,
    name: &'static str,
    is_list: bool,
    is_required: bool,
}

/// Where a resource is wrong, as a JSON pointer, and how. It has nothing of what stands there.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Fault {
    pub(crate) pointer: String,
    pub(crate) why: String,
    pub(crate) rule: Rule,
}

/// The rule that a fault breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rule {
    /// An id has at most 64 letters, digits, dots and dashes.
    Id,
    /// A time has a time zone.
    Zone,
    /// A required element is there.
    Required,
    /// An element that may repeat is a list.
    List,
    /// An element that may not repeat is no list.
    Single,
    /// Each element is one that FHIR R4 defines.
    Known,
    /// A value has its element's type.
    Type,
}

pub(crate) fn is_kind(word: &str) -> bool {
    word.len() <= ID_BYTES_MAX
        && word.starts_with(|it: char| it.is_ascii_uppercase())
        && word.bytes().all(|it| it.is_ascii_alphabetic())
        && word.as_bytes().get(1).is_some_and(u8::is_ascii_lowercase)
}

pub(crate) fn is_id(word: &str) -> bool {
    let is_plain = word.bytes().all(|it| it.is_ascii_alphanumeric() || b"-.".contains(&it));
    (1..=ID_BYTES_MAX).contains(&word.len()) && is_plain && !matches!(word, "." | "..")
}

/// Whether an id can name a resource in a URL. EHRs issue longer ids than FHIR allows, and use more characters.
pub(crate) fn is_source_id(word: &str) -> bool {
    let is_plain = word.bytes().all(|it| it.is_ascii_alphanumeric() || b"-._~:=+@".contains(&it));
    (1..=SOURCE_ID_BYTES_MAX).contains(&word.len()) && is_plain && !matches!(word, "." | "..")
}

/// The first fault of a resource.
pub(crate) fn check(resource: &Value) -> Result<(), Fault> {
    faults(resource).into_iter().next().map_or(Ok(()), Err)
}

/// All faults of a resource. What lies within a faulty element is not looked at.
pub(crate) fn faults(resource: &Value) -> Vec<Fault> {
    let Some(kind) = resource["resourceType"].as_str().filter(|it| is_kind(it)) else {
        return within("resourceType", fault(Rule::Type, "is not a resource type"));
    };
    let mut all = Vec::new();
    if resource.get("id").is_some_and(|id| !id.as_str().is_some_and(is_id)) {
        all = within("id", fault(Rule::Id, "is not an id"));
    }
    if TYPES.contains_key(kind) {
        all.extend(value(kind, resource));
    }
    all
}

fn value(kind: &str, value: &Value) -> Vec<Fault> {
    let fits = match (kind, value) {
        ("Resource", _) => return faults(value),
        (_, Value::Object(fields)) if kind.starts_with(char::is_uppercase) => {
            return TYPES.get(kind).map(|elements| object(elements, fields)).unwrap_or_default();
        }
        ("boolean", _) => value.is_boolean(),
        ("integer" | "positiveInt" | "unsignedInt", _) => value.is_i64(),
        ("decimal", _) => value.is_number(),
        ("date" | "dateTime" | "instant", Value::String(text)) => is_date(text),
        (_, Value::String(_)) => kind.starts_with(char::is_lowercase),
        _ => false,
    };
    let lacks_zone = |text: &str| ["Z", ":00Z"].iter().any(|end| is_date(&format!("{text}{end}")));
    let rule = match value {
        _ if fits => return Vec::new(),
        Value::Array(_) => Rule::Single,
        Value::String(text) if lacks_zone(text) => Rule::Zone,
        _ => Rule::Type,
    };
    fault(rule, &format!("is not of type {kind}"))
}

/// FHIR has years before 1900, which the ledger's calendar has not.
fn is_date(text: &str) -> bool {
    let in_a_leap_year =
        text.split_at_checked(4).filter(|(year, _)| year.bytes().all(|it| it.is_ascii_digit()));
    in_a_leap_year.is_some_and(|(_, rest)| moments(&format!("2000{rest}")).is_ok())
}

fn object(elements: &[Element], fields: &Map<String, Value>) -> Vec<Fault> {
    let mut all = Vec::new();
    for (name, field) in fields {
        let plain = name.strip_prefix('_').unwrap_or(name);
        let found = elements
            .iter()
            .find_map(|it| Some((it, it.spellings.iter().find(|(spelt, _)| spelt == plain)?.1)));
        match found {
            None => all.extend(within(name, fault(Rule::Known, "is not an element here"))),
            Some((element, kind)) if plain == name => {
                all.extend(within(name, element.check(kind, field)));
            }
            Some(_) => {}
        }
    }
    let has = |(name, _): &(String, _)| {
        fields.contains_key(name) || fields.contains_key(&format!("_{name}"))
    };
    let missing = elements.iter().filter(|it| it.is_required && !it.spellings.iter().any(has));
    all.extend(missing.flat_map(|it| within(it.name, fault(Rule::Required, "is missing"))));
    all
}

impl Element {
    fn read(word: &'static str) -> Option<Self> {
        let (name, marked) = word.split_once('=')?;
        let kinds = marked.trim_end_matches(['*', '!']);
        let spelt = |kind: &'static str| match kinds.contains('|') {
            true => (format!("{name}{}{}", kind[..1].to_uppercase(), &kind[1..]), kind),
            false => (name.to_owned(), kind),
        };
        let spellings = kinds.split('|').filter(|kind| !kind.is_empty()).map(spelt).collect();
        Some(Self {
            spellings,
            name,
            is_list: marked.contains('*'),
            is_required: marked.contains('!'),
        })
    }

    fn check(&self, kind: &str, field: &Value) -> Vec<Fault> {
        match (self.is_list, field.as_array()) {
            // A null holds the place of a text that has extensions only.
            (true, Some(items)) => {
                let items = items.iter().enumerate().filter(|(_, item)| !item.is_null());
                items.flat_map(|(at, item)| within(&at.to_string(), value(kind, item))).collect()
            }
            (true, None) => fault(Rule::List, "is not a list"),
            (false, _) => value(kind, field),
        }
    }
}

/// A name that is no word may be somebody's text.
fn within(name: &str, mut faults: Vec<Fault>) -> Vec<Fault> {
    let is_word = || {
        name.len() <= ID_BYTES_MAX
            && name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_')
    };
    for fault in &mut faults {
        fault.pointer = format!("/{}{}", if is_word() { name } else { "?" }, fault.pointer);
    }
    faults
}

impl std::fmt::Display for Fault {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.pointer, self.why)
    }
}

fn fault(rule: Rule, why: &str) -> Vec<Fault> {
    vec![Fault { pointer: String::new(), why: why.to_owned(), rule }]
}

#[cfg(test)]
mod tests;
