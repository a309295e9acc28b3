//! Gives each module and style sheet an address with its hash, so that browsers need not ask whether it has changed.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use serde_json::json;
use sha2::{Digest, Sha256};

use super::{ALL, ONCE, imports};

/// In the first page, where its import map goes.
const IMPORTS: &str = r#"{"imports":{}}"#;
/// In the service worker, where the hash of all files goes.
const BUILD: &str = "{{build}}";
/// A browser replaces its service worker only with one at the same address.
const WORKER: &str = "/worker.js";
/// Places in the first page, each with the modules that are fetched there together with all that they import. A browser would
/// otherwise find their imports one level at a time.
const PRELOADS: [(&str, &[&str]); 2] = [
    ("<!-- modules for every visitor -->", &["/app/main.js"]),
    ("<!-- modules for a session -->", &["/app/session.js", "/app/pages/patient/health.js"]),
];
const HASH_BYTES: usize = 6;

/// The address of each file whose address is not its path.
static ADDRESSES: LazyLock<BTreeMap<&str, String>> = LazyLock::new(|| {
    let addresses = ALL.iter().map(|(path, text)| (*path, address_of(path, text)));
    addresses.filter(|(path, address)| path != address).collect()
});

/// The address at which browsers ask for one of [`ALL`].
pub fn address_of(path: &str, text: &str) -> String {
    if path.ends_with(".css") || (path.ends_with(".js") && path != WORKER) {
        format!("{path}?v={}", hash(text))
    } else {
        path.to_owned()
    }
}

pub(super) fn hash(text: &str) -> String {
    hex::encode(&Sha256::digest(text)[..HASH_BYTES])
}

/// A file's text as it is served.
pub(super) fn filled(text: &str) -> Cow<'_, str> {
    if text.contains(IMPORTS) {
        fill_template(text).into()
    } else if text.contains(BUILD) {
        text.replace(BUILD, &hash(&String::from_iter(ALL.iter().map(|it| it.1)))).into()
    } else {
        text.into()
    }
}

fn fill_template(template: &str) -> String {
    let mut page = template.to_owned();
    for (path, address) in ADDRESSES.iter() {
        page = page.replace(&format!("=\"{path}\""), &format!("=\"{address}\""));
    }
    let mut preloaded = BTreeSet::new();
    for (place, modules) in PRELOADS {
        let mut links = String::new();
        for path in imports::with_all_imports(modules) {
            if preloaded.insert(path) {
                let address = &ADDRESSES[path];
                links.push_str(&format!(r#"<link rel="modulepreload" href="{address}" {ONCE}>"#));
            }
        }
        page = page.replace(place, &links);
    }
    let modules = BTreeMap::from_iter(ADDRESSES.iter().filter(|(path, _)| path.ends_with(".js")));
    page.replace(IMPORTS, &json!({"imports": modules}).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_page_names_each_file_that_it_needs_once_and_with_its_hash() {
        let (_, template) = ALL.iter().find(|(path, _)| *path == "/").unwrap();
        let page = filled(template);
        let (for_everybody, for_a_session) = page.split_once("<template").unwrap();
        let links_to =
            |part: &str, path: &str| part.matches(&format!("href=\"{}\"", ADDRESSES[path])).count();
        for path in ["/style.css", "/app/main.js", "/app/dom.js"] {
            assert_eq!((links_to(for_everybody, path), links_to(for_a_session, path)), (1, 0));
        }
        for path in ["/app/health/load.js", "/sdk/javascript/src/gateway.js"] {
            assert_eq!((links_to(for_everybody, path), links_to(for_a_session, path)), (0, 1));
        }
        assert_eq!(links_to(&page, "/app/pages/insurer/claims.js"), 0);
        assert!(page.contains(&format!("src=\"{}\"", ADDRESSES["/app/main.js"])));
    }
}
