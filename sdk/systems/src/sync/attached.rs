//! C-CDA documents that arrive as attachments. Their text and entries go into the attachment's own record, and are hidden with it.

use std::collections::{BTreeMap, BTreeSet};

use carecord_hl7::Settings;
use carecord_hl7::ccda::{self, Document};
use data_encoding::BASE64;
use serde_json::{Value, json};

use super::resources::Resources;
use crate::ehr::{Cause, Extent, Gap, kind_of};
use crate::resource::text::with_fields;
use crate::resource::{items, name, word};

/// So much of an attachment's base64 shows whether it is a C-CDA document.
const HEAD_BYTES: usize = 16 << 10;

/// What one DocumentReference gains.
pub(crate) struct Reading {
    /// Its position among those given.
    pub(crate) host: usize,
    /// Its `content`, with the note by which the chart knows that the document was read.
    pub(crate) content: Value,
    pub(crate) resources: Vec<Value>,
}

/// A resource that was read from an attachment of the resource `host`.
pub(super) struct Derived<'a> {
    pub(super) host: &'a str,
    pub(super) name: String,
    pub(super) url: String,
    pub(super) text: String,
    pub(super) value: Value,
}

/// Reads the attachments of a chart. `texts` has the resources that have changed on their way, and gets those that were read.
pub(super) fn derive<'a>(
    resources: &'a Resources,
    (texts, is_shown): (&mut BTreeMap<&'a str, String>, &impl Fn(&str) -> bool),
    (system, settings): (&str, &Settings),
    gaps: &mut Vec<Gap>,
) -> Vec<Derived<'a>> {
    let of_kind = |kind| resources.all.iter().filter(move |(name, _)| kind_of(name) == kind);
    let Some((_, (held, patient))) =
        of_kind("Patient").min_by_key(|(_, (_, patient))| patient["active"] == false)
    else {
        return Vec::new();
    };
    let hosts = Vec::from_iter(of_kind("DocumentReference").filter(|(name, _)| is_shown(name)));
    let mut values = Vec::new();
    for (name, (_, value)) in &hosts {
        let changed = texts.get(name.as_str()).and_then(|text| text.parse().ok());
        values.push(changed.unwrap_or_else(|| value.clone()));
    }
    let (readings, found) = read(&values, (patient, &json!({"reference": held.url})), settings);
    gaps.extend(found);
    let mut derived = Vec::new();
    for reading in readings {
        let (host, (held, _)) = hosts[reading.host];
        let text = with_fields(
            texts.get(host.as_str()).unwrap_or(&held.text),
            &[("content", reading.content)],
        );
        texts.insert(host, text);
        for value in reading.resources {
            let url = format!("https://{}.invalid/{}", system.to_lowercase(), name(&value));
            derived.push(Derived { host, name: name(&value), url, text: value.to_string(), value });
        }
    }
    derived
}

/// Reads the current documents among `hosts`. `subject` is the reference to `patient`.
pub(crate) fn read(
    hosts: &[Value],
    (patient, subject): (&Value, &Value),
    settings: &Settings,
) -> (Vec<Reading>, Vec<Gap>) {
    let mut gaps = Vec::new();
    let mut documents = Vec::new();
    let links = hosts
        .iter()
        .flat_map(|host| items(&host["relatesTo"]))
        .filter(|link| link["code"] == "replaces");
    let replaced = BTreeSet::from_iter(
        links.filter_map(|link| crate::resource::target(word(&link["target"], "reference"))),
    );
    for (at, host) in hosts.iter().enumerate() {
        let is_ended = matches!(word(host, "status"), "superseded" | "entered-in-error")
            || host["docStatus"] == "entered-in-error"
            || replaced.contains(name(host).as_str());
        // Such an original was read when its DocumentReference was made.
        if is_ended || host["meta"]["source"] == ccda::SOURCE {
            continue;
        }
        let Some(bytes) =
            items(&host["content"]).iter().find_map(|content| document_in(&content["attachment"]))
        else {
            continue;
        };
        match Document::read(&bytes, settings) {
            Ok(document) => documents.push((at, document)),
            Err(fault) => gaps.push(Gap::new(
                Extent::Unseen(None),
                Cause::OnlyText,
                format!("an attachment of {}", name(host)),
                fault,
            )),
        }
    }
    let read = ccda::attached(
        &Vec::from_iter(documents.iter().map(|(_, document)| document)),
        (patient, subject),
        settings,
    );
    gaps.extend(read.gaps.iter().map(Gap::of_original));
    let note = json!({"attachment": {"contentType": "text/plain", "data": BASE64.encode(ccda::READ_NOTE.as_bytes())}});
    let mut readings = Vec::new();
    for ((host, _), resources) in
        documents.into_iter().zip(read.resources).filter(|(_, resources)| !resources.is_empty())
    {
        let content = items(&hosts[host]["content"]).iter().chain([&note]).cloned().collect();
        readings.push(Reading { host, content, resources });
    }
    (readings, gaps)
}

/// Servers give a C-CDA document many content types, so its content decides.
fn document_in(attachment: &Value) -> Option<Vec<u8>> {
    let letters = || word(attachment, "data").bytes().filter(|byte| !byte.is_ascii_whitespace());
    let head = BASE64.decode(&Vec::from_iter(letters().take(HEAD_BYTES))).ok()?;
    ccda::is_recognised(&head).then(|| BASE64.decode(&Vec::from_iter(letters())).ok())?
}
