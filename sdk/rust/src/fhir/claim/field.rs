//! A place in a resource: whatever is wrong there is told with its path and its line, and never with what stands there.

use std::collections::BTreeMap;
use std::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, Error as _, MapAccess, Visitor};
use serde_json::value::RawValue;

use crate::fhir::read::{Document, Resource};

/// Most entries of one list of a claim.
const ENTRIES_MAX: usize = 1_000;
/// The longest id that FHIR allows.
const ID_CHARS_MAX: usize = 64;

/// Why a claim is not taken.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {field} {why}")]
pub struct Refusal {
    /// In which line of the file.
    pub line: usize,
    /// Which field, as `Claim.item[0].net`.
    pub field: String,
    /// What is wrong with it.
    pub why: String,
}

/// A value of any kind.
#[derive(Clone)]
pub(super) struct Field<'a> {
    document: &'a Document,
    resource: Resource<'a>,
    path: String,
    json: &'a str,
}

/// A value with fields.
#[derive(Clone)]
pub(super) struct Element<'a> {
    place: Field<'a>,
    fields: Fields<'a>,
}

#[derive(Clone, Default)]
struct Fields<'a>(BTreeMap<String, &'a RawValue>);

// === impl Field ===

impl<'a> Field<'a> {
    pub(super) fn refuse(&self, why: impl fmt::Display) -> Refusal {
        let line = self.resource.line_of(self.json);
        Refusal { line, field: self.path.clone(), why: why.to_string() }
    }

    /// To the letter.
    pub(super) fn json(&self) -> &'a str {
        self.json
    }

    pub(super) fn parse<T: Deserialize<'a>>(&self) -> Result<T, Refusal> {
        serde_json::from_str(self.json).map_err(|error| {
            self.refuse(format_args!("cannot be read: {}", crate::fhir::expected(&error)))
        })
    }

    /// FHIR forbids to go on past a modifier that is not understood, and none is.
    fn element(self) -> Result<Element<'a>, Refusal> {
        let element = Element { fields: self.parse()?, place: self };
        match element.list("modifierExtension")?.first() {
            Some(modifier) => {
                Err(modifier.refuse("changes the meaning in a way that is not known"))
            }
            None => Ok(element),
        }
    }

    fn below(&self, step: fmt::Arguments<'_>, value: &'a RawValue) -> Self {
        Self { path: format!("{}{step}", self.path), json: value.get(), ..*self }
    }
}

// === impl Element ===

impl<'a> Element<'a> {
    pub(super) fn of(document: &'a Document, resource: Resource<'a>) -> Result<Self, Refusal> {
        Field { document, resource, path: plain(resource.kind), json: resource.text }.element()
    }

    pub(super) fn refuse(&self, why: impl fmt::Display) -> Refusal {
        self.place.refuse(why)
    }

    /// Refuses one of its fields, which may be absent.
    pub(super) fn refuse_field(&self, name: &str, why: impl fmt::Display) -> Refusal {
        let refusal = self.field(name).as_ref().unwrap_or(&self.place).refuse(why);
        Refusal { field: format!("{}.{name}", self.place.path), ..refusal }
    }

    /// The resource that it is part of.
    pub(super) fn resource(&self) -> Resource<'a> {
        self.place.resource
    }

    /// The names of its fields.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.fields.0.keys().map(String::as_str)
    }

    /// None if it is left out, or `null`.
    pub(super) fn field(&self, name: &str) -> Option<Field<'a>> {
        let value = self.fields.0.get(name).filter(|value| value.get() != "null")?;
        Some(self.place.below(format_args!(".{}", plain(name)), value))
    }

    /// None also if it is blank.
    pub(super) fn text(&self, name: &str) -> Result<Option<String>, Refusal> {
        let text = self.field(name).map(|field| field.parse::<String>()).transpose()?;
        Ok(text.map(|text| text.trim().to_owned()).filter(|text| !text.is_empty()))
    }

    pub(super) fn element(&self, name: &str) -> Result<Option<Self>, Refusal> {
        self.field(name).map(Field::element).transpose()
    }

    pub(super) fn list(&self, name: &str) -> Result<Vec<Field<'a>>, Refusal> {
        let Some(list) = self.field(name) else { return Ok(Vec::new()) };
        let entries: Vec<&RawValue> = list.parse()?;
        if entries.len() > ENTRIES_MAX {
            return Err(list.refuse(format_args!("has more than {ENTRIES_MAX} entries")));
        }
        let entry = |(place, value)| list.below(format_args!("[{place}]"), value);
        Ok(entries.into_iter().enumerate().map(entry).collect())
    }

    pub(super) fn elements(&self, name: &str) -> Result<Vec<Self>, Refusal> {
        self.list(name)?.into_iter().map(Field::element).collect()
    }

    /// The objects in a field of any type: none, one or a list.
    pub(super) fn objects(&self, name: &str) -> Result<Vec<Self>, Refusal> {
        let values = match self.field(name) {
            Some(field) if field.json.starts_with('[') => self.list(name)?,
            field => Vec::from_iter(field),
        };
        values.into_iter().filter(|it| it.json.starts_with('{')).map(Field::element).collect()
    }

    /// The contained resources of these kinds.
    pub(super) fn contained(&self, kinds: &[&str]) -> Result<Vec<Self>, Refusal> {
        let is_wanted = |it: &Field<'a>| {
            let kind = it.parse::<Fields<'a>>().ok().and_then(|mut it| it.0.remove("resourceType"));
            kind.is_some_and(|kind| kinds.contains(&kind.get().trim_matches('"')))
        };
        self.list("contained")?.into_iter().filter(is_wanted).map(Field::element).collect()
    }

    /// Whether both are the same place in the file.
    pub(super) fn is(&self, other: &Self) -> bool {
        std::ptr::eq(self.place.json, other.place.json)
    }

    /// Where this Reference leads, if to a resource in the file.
    pub(super) fn target(&self) -> Result<Option<Self>, Refusal> {
        self.follow_if(|_| true)
    }

    /// Where this Reference leads, if to a resource in the file whose kind is wanted.
    pub(super) fn follow_if(&self, wanted: impl Fn(&str) -> bool) -> Result<Option<Self>, Refusal> {
        let Field { document, resource, .. } = self.place;
        let found = self.text("reference")?.and_then(|to| document.resolve(&resource, &to));
        found.filter(|it| wanted(it.kind)).map(|it| Self::of(document, it)).transpose()
    }

    /// Where this Reference leads, if to a resource of that kind in the file.
    pub(super) fn follow(&self, kind: &str) -> Result<Option<Self>, Refusal> {
        self.follow_if(|it| it == kind)
    }

    /// The same of the Reference in a field.
    pub(super) fn referred(&self, name: &str, kind: &str) -> Result<Option<Self>, Refusal> {
        self.element(name)?.map_or(Ok(None), |reference| reference.follow(kind))
    }
}

// === impl Fields ===

impl<'a> Deserialize<'a> for Fields<'a> {
    fn deserialize<D: Deserializer<'a>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self::default())
    }
}

/// Of a field that stands twice, programs differ in which they take.
impl<'a> Visitor<'a> for Fields<'a> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<M: MapAccess<'a>>(mut self, mut map: M) -> Result<Self, M::Error> {
        while let Some((name, value)) = map.next_entry::<String, _>()? {
            if self.0.contains_key(&name) {
                return Err(M::Error::custom(format_args!("duplicate field `{}`", plain(&name))));
            }
            self.0.insert(name, value);
        }
        Ok(self)
    }
}

/// A name out of a file as a message may have it: with the letters of FHIR's ids.
pub(super) fn plain(name: &str) -> String {
    let fit = |it: char| if it.is_ascii_alphanumeric() || "-._".contains(it) { it } else { '?' };
    name.chars().take(ID_CHARS_MAX).map(fit).collect()
}
