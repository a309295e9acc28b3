//! The one reader of FHIR files: whatever takes patients' data as files reads them here.
//!
//! [`Document::read`] takes the bytes of a file as people and programs save it: a bundle of any type, one resource, a
//! list of them or a bulk export with one on each line. What it gives are the resources with the exact text that stands
//! in the file, because a decimal that is read as a number and written again is another one.
//!
//! ```
//! use carecord_sdk::fhir::read::Document;
//!
//! let file = br#"{"resourceType": "Bundle", "type": "collection", "entry": [
//!     {"fullUrl": "urn:uuid:1", "resource": {"resourceType": "Patient", "id": "a"}},
//!     {"resource": {"resourceType": "Condition", "id": "b", "subject": {"reference": "urn:uuid:1"}}}
//! ]}"#;
//! let document = Document::read(file)?;
//! let condition = document.resources().find(|resource| resource.kind == "Condition").unwrap();
//! let patient = document.resolve(&condition, "urn:uuid:1").unwrap();
//! assert_eq!((patient.kind, patient.id, condition.line), ("Patient", "a", 3));
//! # Ok::<(), carecord_sdk::fhir::read::Error>(())
//! ```

mod entries;
mod error;
mod part;
mod reference;
mod text;

use std::collections::BTreeMap;

use serde::Deserialize;

pub(super) use entries::entries;
pub use error::Error;
pub use part::Part;
pub(super) use reference::Target;

use entries::Entry;

/// The largest file that is read.
pub const FILE_BYTES_MAX: usize = 256 << 20;
/// Most resources of one file.
pub const RESOURCES_MAX: usize = crate::fhir::tables::RESOURCES_MAX;
/// How deep bundles may lie in bundles: the answer to a batch of searches is two deep.
pub const BUNDLES_DEEP_MAX: usize = crate::fhir::tables::BUNDLES_DEEP_MAX;

/// A file of FHIR resources.
pub struct Document {
    text: String,
    entries: Vec<Entry>,
    part: Option<Part>,
    /// Which entries go by an address; by `Type/id` too.
    known_as: BTreeMap<String, Vec<usize>>,
}

/// A resource as it stands in its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Resource<'a> {
    /// Its `resourceType`.
    pub kind: &'a str,
    /// Its id; empty if it has none.
    pub id: &'a str,
    /// The `fullUrl` of its entry; that of its container for a contained resource.
    pub full_url: Option<&'a str>,
    /// Its JSON, to the letter.
    pub text: &'a str,
    /// In which line of the file it begins, from 1.
    pub line: usize,
    /// The text of the resource that contains it, or its own.
    within: &'a str,
}

/// The text of a file in UTF-8 or UTF-16; none of a PDF, or of anything else that is no plain text.
pub fn text(bytes: &[u8]) -> Option<String> {
    text::decoded(bytes).ok().filter(|text| !text.contains('\0') && !text.starts_with("%PDF"))
}

// === impl Document ===

impl Document {
    /// Reads a file: JSON in UTF-8 or UTF-16, with or without a byte order mark.
    pub fn read(bytes: &[u8]) -> Result<Self, Error> {
        let text = text::text(bytes)?;
        let (entries, part) = entries(&text)?;
        let mut known_as: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (place, entry) in entries.iter().enumerate() {
            for name in reference::names(entry) {
                known_as.entry(name).or_default().push(place);
            }
        }
        Ok(Self { text, entries, part, known_as })
    }

    /// The resources in their order: of a history the current versions, and none that was deleted.
    pub fn resources(&self) -> impl Iterator<Item = Resource<'_>> {
        self.entries.iter().filter(|entry| !entry.older).map(|entry| self.resource(entry))
    }

    /// All that stands in the file, older versions too.
    pub fn versions(&self) -> impl Iterator<Item = Resource<'_>> {
        self.entries.iter().map(|entry| self.resource(entry))
    }

    /// The resource to which `reference` leads from the resource `from`, by FHIR's rules for bundles.
    ///
    /// None if it leads out of the file, or to several resources that differ.
    pub fn resolve<'a>(&'a self, from: &Resource<'a>, reference: &str) -> Option<Resource<'a>> {
        match reference.strip_prefix('#') {
            Some(id) => from.contained(id),
            None => self.find(&reference::Target::new(reference, from.full_url)),
        }
    }

    /// The file's JSON.
    pub fn json(&self) -> &str {
        &self.text
    }

    /// What the file says that it leaves out: it is one page of several.
    pub fn part(&self) -> Option<&Part> {
        self.part.as_ref()
    }

    /// All names by which references may lead to something here.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.known_as.keys().map(String::as_str)
    }

    fn resource<'a>(&'a self, entry: &'a Entry) -> Resource<'a> {
        let text = &self.text[entry.range.clone()];
        let Entry { kind, id, full_url, line, .. } = entry;
        Resource { kind, id, full_url: full_url.as_deref(), text, line: *line, within: text }
    }
}

// === impl Resource ===

impl<'a> Resource<'a> {
    /// Reads the fields of `T`; an error names the line of the file.
    pub fn parse<T: Deserialize<'a>>(&self) -> Result<T, Error> {
        serde_json::from_str(self.text).map_err(|error| Error::form(error, self.line))
    }

    /// Reads all of it. A field that stands twice is refused: one of the two would be lost.
    pub fn whole(&self) -> Result<serde_json::Value, Error> {
        let value: serde_json::Value = self.parse()?;
        if text::fields(self.text) == text::fields(&value.to_string()) {
            return Ok(value);
        }
        Err(Error::Form { line: self.line, expected: "this resource has a field twice".to_owned() })
    }

    /// In which line of the file a piece of its text begins.
    pub(super) fn line_of(&self, piece: &str) -> usize {
        self.line + entries::breaks(&self.text[..entries::offset(self.text, piece)])
    }
}

#[cfg(test)]
mod tests;
