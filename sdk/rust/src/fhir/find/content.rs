//! The search of one record: its resources and their attachments, or its text.

use serde::Serialize;
use serde_json::Value;

use super::{Find, Words, label, line, moment};
use crate::fhir::attachment::{self, Unreadable};
use crate::fhir::read::{self, Document, Resource};

/// The result of searching one record.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Searched {
    /// The resources, or the line of a text, that have the words.
    pub finds: Vec<Find>,
    /// The attachments that could not be searched.
    pub skipped: Vec<Skipped>,
    /// The ids of the record's Binary resources. Attachments in other records may refer to them.
    pub binaries: Vec<String>,
}

/// An attachment that could not be searched.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Skipped {
    /// The resource that has the attachment.
    #[serde(flatten)]
    pub resource: Find,
    /// The attachment's media type.
    pub content_type: Option<String>,
    /// Why it has no text.
    pub reason: String,
    /// The id of the Binary that holds its content, if that Binary is not in this record.
    #[serde(skip)]
    pub binary: Option<String>,
}

impl Words {
    /// Searches a record. None if it is neither FHIR nor text.
    pub fn search(&self, content: &[u8]) -> Option<Searched> {
        let mut searched = Searched::default();
        let Ok(document) = Document::read(content) else {
            searched.finds.extend(self.in_file(content)?);
            return Some(searched);
        };
        for resource in document.resources() {
            self.in_resource(&document, &resource, &mut searched);
        }
        Some(searched)
    }

    /// Markup is searched as a reader sees it, and also as it is written.
    fn in_file(&self, content: &[u8]) -> Option<Option<Find>> {
        let texts =
            [attachment::text_of_bytes(content, "").ok()?, read::text(content).unwrap_or_default()];
        let found = texts.iter().find(|text| self.are_in_any(&Value::Null, &[text.to_lowercase()]));
        let first = found.and_then(|text| self.first_line(text));
        Some(first.map(|what| Find { kind: None, date: None, what }))
    }

    fn in_resource(&self, document: &Document, resource: &Resource<'_>, searched: &mut Searched) {
        let value = resource.parse::<Value>().unwrap_or_default();
        let mut find = Find {
            kind: Some(resource.kind.to_owned()),
            date: moment(&value).map(line),
            what: line(label(&value).unwrap_or_default()),
        };
        let mut texts = Vec::new();
        for own in attachment::all(&value) {
            let url = own["url"].as_str().filter(|_| own.get("data").is_none());
            let binary = url.and_then(|url| document.resolve(resource, url)?.parse::<Value>().ok());
            match attachment::text(binary.as_ref().unwrap_or(own)) {
                Ok(text) => texts.push(text),
                // The Binary is reported itself.
                Err(_) if binary.as_ref().is_some_and(|it| it["resourceType"] == "Binary") => {}
                Err(reason) => searched.skipped.push(Skipped::new(&find, own, reason)),
            }
        }
        if self.are_in_any(&value, &Vec::from_iter(texts.iter().map(|it| it.to_lowercase()))) {
            if find.what.is_empty() {
                find.what = texts.iter().find_map(|it| self.first_line(it)).unwrap_or_default();
            }
            searched.finds.push(find);
        }
        searched.binaries.extend((resource.kind == "Binary").then(|| resource.id.to_owned()));
    }

    fn first_line(&self, text: &str) -> Option<String> {
        text.lines().find(|it| it.to_lowercase().contains(&self.0[0])).map(line)
    }
}

impl Skipped {
    fn new(resource: &Find, attachment: &Value, reason: Unreadable) -> Self {
        let url = attachment["url"].as_str().filter(|_| reason == Unreadable::Absent);
        let binary = url.and_then(|it| it.rsplit_once("Binary/")?.1.split('/').next());
        Self {
            resource: resource.clone(),
            content_type: attachment["contentType"].as_str().map(line),
            reason: reason.to_string(),
            binary: binary.map(str::to_owned),
        }
    }
}
