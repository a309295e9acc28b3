//! Which URLs mean this server. Behind a proxy, a server often writes its inner address, which is never contacted.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

use serde_json::Value;
use url::{Position, Url};

use crate::resource::{target, text, word};

const INNER_BASES_MAX: usize = 16;

pub(super) struct Addresses {
    base: String,
    /// The base URLs by which the server has called itself in the paging links of searches.
    inner: Mutex<BTreeSet<String>>,
}

impl Addresses {
    pub(super) fn new(base: &str) -> Self {
        Self { base: base.to_owned(), inner: Mutex::default() }
    }

    /// Learns the server's own name from the `self` or `next` link of a search of `path`, such as `Observation`.
    pub(super) fn learn(&self, link: &str, path: &str) {
        let (place, query) = link.split_once('?').unwrap_or((link, ""));
        let place = place.trim_end_matches('/').replace("%24", "$");
        let before_path = place.strip_suffix(path).and_then(|it| it.strip_suffix('/'));
        // HAPI pages at its base URL.
        let base = before_path.or_else(|| query.contains("_getpages=").then_some(&place));
        let mut inner = self.inner.lock().unwrap_or_else(PoisonError::into_inner);
        if inner.len() < INNER_BASES_MAX {
            let base = base.filter(|it| it.contains("://") && *it != self.base);
            inner.extend(base.map(str::to_owned));
        }
    }

    /// A `next` link as it is reached from here. One that cannot be mapped stays as it is, and is refused if it leads elsewhere.
    pub(super) fn page(&self, link: &str) -> String {
        let same_path = || {
            let (url, base) = (Url::parse(link).ok()?, Url::parse(&self.base).ok()?);
            let rest = below(&url[Position::BeforePath..], base.path().trim_end_matches('/'))?;
            (rest.len() > 1).then(|| format!("{}{rest}", self.base))
        };
        self.reachable(link).or_else(same_path).unwrap_or_else(|| link.to_owned())
    }

    /// The URL to ask for, if `url` is on this server.
    pub(super) fn reachable(&self, url: &str) -> Option<String> {
        match (Url::parse(url), Url::parse(&self.base)) {
            (Err(_), _) => (!url.starts_with("//")).then(|| url.to_owned()),
            (Ok(it), Ok(base)) if it.origin() == base.origin() => Some(url.to_owned()),
            _ => self.below_inner(url).map(|rest| format!("{}{rest}", self.base)),
        }
    }

    /// `Type/id`, if a reference leads to this server.
    pub(super) fn own<'a>(&self, reference: &'a str) -> Option<&'a str> {
        target(reference).filter(|_| self.is_own(reference))
    }

    /// Another server's `Patient/2` is not this one's.
    pub(super) fn drop_foreign_links(&self, patient: &mut Value) {
        if let Some(Value::Array(links)) = patient.get_mut("link") {
            links.retain(|it| self.is_own(word(&it["other"], "reference")));
        }
    }

    /// The resource, with the public base URL in the references that have an inner one.
    pub(super) fn with_public_references<'a>(&self, resource: &'a str) -> Cow<'a, str> {
        let inner = self.inner.lock().unwrap_or_else(PoisonError::into_inner).clone();
        if !inner.iter().any(|base| resource.contains(base.as_str())) {
            return Cow::Borrowed(resource);
        }
        Cow::Owned(text::with_references(resource, |it| {
            self.below_inner(it).map(|rest| format!("{}{rest}", self.base))
        }))
    }

    fn is_own(&self, reference: &str) -> bool {
        super::who::is_own(reference, Some(&self.base)) || self.below_inner(reference).is_some()
    }

    fn below_inner<'a>(&self, url: &'a str) -> Option<&'a str> {
        let inner = self.inner.lock().unwrap_or_else(PoisonError::into_inner);
        inner.iter().rev().find_map(|base| below(url, base))
    }
}

/// What follows `base` in `url`.
fn below<'a>(url: &'a str, base: &str) -> Option<&'a str> {
    url.strip_prefix(base).filter(|rest| rest.starts_with(['/', '?']))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_to_an_inner_host_is_followed_at_the_public_one() {
        for (link, expected) in [
            ("http://in.invalid:8080/r4/Goal?page=2", "https://ehr.invalid/fhir/Goal?page=2"),
            ("http://in.invalid/hapi?_getpages=7", "https://ehr.invalid/fhir?_getpages=7"),
            ("http://ehr.invalid/fhir/_page/7", "https://ehr.invalid/fhir/_page/7"),
            ("https://ehr.invalid/pages/7", "https://ehr.invalid/pages/7"),
            ("https://elsewhere.invalid/7", "https://elsewhere.invalid/7"),
        ] {
            let addresses = Addresses::new("https://ehr.invalid/fhir");
            addresses.learn(link, "Goal");
            assert_eq!(addresses.page(link), expected);
        }
    }

    #[test]
    fn only_a_base_that_the_server_gave_itself_is_its_own() {
        let addresses = Addresses::new("https://ehr.invalid/fhir");
        addresses.learn("http://in.invalid/r4/Goal?patient=1", "Goal");
        assert_eq!(addresses.own("http://in.invalid/r4/Patient/1"), Some("Patient/1"));
        assert_eq!(addresses.own("http://in.invalid/r4b/Patient/1"), None);
        assert_eq!(addresses.reachable("https://elsewhere.invalid/fhir/Binary/1"), None);
        assert_eq!(addresses.reachable("urn:uuid:1"), None);
    }
}
