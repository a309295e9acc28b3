//! Hashes of what a reference may lead to. They only decide what is read together, so a false match does no harm.

use std::hash::{DefaultHasher, Hash, Hasher};

use serde_json::Value;

use crate::resource::{ABOUT, items, word};

pub(super) type Key = u64;

/// The key of a reference, a URL or a `Type/id`. A UUID counts without its type, which a URN does not have.
pub(super) fn key_of(address: &str) -> Key {
    if let Some((_, number)) = address.split_once("?identifier=") {
        return hash(number);
    }
    let plain = address.split("/_history/").next().unwrap_or(address);
    let mut parts = plain.rsplit(['/', ':']);
    match (parts.next().unwrap_or_default(), parts.next()) {
        (id, _) if uuid::Uuid::try_parse(id).is_ok() => hash(id.to_ascii_lowercase()),
        name => hash(name),
    }
}

/// The key of a reference by this identifier.
pub(super) fn key_of_number(identifier: &Value) -> Option<Key> {
    Some(hash(format!("{}|{}", word(identifier, "system"), identifier["value"].as_str()?)))
}

pub(super) fn keys_referred_by(resource: &Value) -> Box<[Key]> {
    let subjects = ABOUT.iter().flat_map(|field| items(&resource[*field]));
    let mut keys = Vec::from_iter(subjects.filter_map(|it| key_of_number(&it["identifier"])));
    // A Group would join the charts of all its members.
    if resource["resourceType"] != "Group" {
        collect(resource, "", &mut keys);
    }
    keys.sort_unstable();
    keys.dedup();
    keys.into()
}

/// Besides references, it finds the URLs of attachments, and Patients who are named in the wrong form.
fn collect(value: &Value, field: &str, keys: &mut Vec<Key>) {
    match value {
        Value::Array(all) => all.iter().for_each(|it| collect(it, field, keys)),
        Value::Object(all) => all.iter().for_each(|(field, it)| collect(it, field, keys)),
        Value::String(text)
            if field == "reference" || text.contains("Patient/") || text.contains("Binary/") =>
        {
            keys.push(key_of(text));
        }
        _ => {}
    }
}

pub(super) fn hash(value: impl Hash) -> Key {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
