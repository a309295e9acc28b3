//! Gives each module an address with its hash, so that browsers need not ask whether it has changed.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde_json::json;
use sha2::{Digest, Sha256};

use super::ALL;

/// In the first page, where its import map goes.
const IMPORTS: &str = r#"{"imports":{}}"#;
/// In the service worker, where the hash of all files goes.
const BUILD: &str = "{{build}}";
/// These are not imported, so the import map does not apply to them.
const ENTRY_POINTS: [&str; 2] = ["/app/main.js", "/worker.js"];
const HASH_BYTES: usize = 6;

static IMPORT_MAP: LazyLock<String> = LazyLock::new(|| {
    let addresses = ALL.iter().map(|(path, text)| (*path, address_of(path, text)));
    let imports = BTreeMap::from_iter(addresses.filter(|(path, address)| path != address));
    json!({"imports": imports}).to_string()
});

/// The address at which browsers ask for one of [`ALL`].
pub fn address_of(path: &str, text: &str) -> String {
    match path.ends_with(".js") && !ENTRY_POINTS.contains(&path) {
        true => format!("{path}?v={}", hash(text)),
        false => path.to_owned(),
    }
}

pub(super) fn hash(text: &str) -> String {
    hex::encode(&Sha256::digest(text)[..HASH_BYTES])
}

/// A file's text as it is served.
pub(super) fn filled(text: &str) -> Cow<'_, str> {
    if text.contains(IMPORTS) {
        text.replace(IMPORTS, &IMPORT_MAP).into()
    } else if text.contains(BUILD) {
        text.replace(BUILD, &hash(&String::from_iter(ALL.iter().map(|it| it.1)))).into()
    } else {
        text.into()
    }
}
