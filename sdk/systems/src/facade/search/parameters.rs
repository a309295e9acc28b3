//! FHIR R4's search parameters. A line of `search.txt` is a type and its parameters, `name:kind:path|path`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde_json::Value;

use crate::chart::{Chart, Item};
use crate::resource::at;

/// Of all types; the kind `special` is a keyword anywhere.
const COMMON: &str = "_id:token:id _lastUpdated:date:meta.lastUpdated _tag:token:meta.tag _profile:uri:meta.profile _content:special: _text:special:";

pub(in crate::facade) static ALL: LazyLock<BTreeMap<&str, Vec<Parameter>>> = LazyLock::new(|| {
    let lines = include_str!("../../../definitions/search.txt")
        .lines()
        .filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(' ')).map(|(kind, own)| (kind, read(own))).collect()
});
static OF_ANY: LazyLock<Vec<Parameter>> =
    LazyLock::new(|| read("patient:reference:subject|patient"));

pub(in crate::facade) struct Parameter {
    pub(in crate::facade) name: &'static str,
    pub(in crate::facade) kind: &'static str,
    paths: &'static str,
}

pub(super) fn find(kind: &str, name: &str) -> Option<&'static Parameter> {
    ALL.get(kind).unwrap_or(&OF_ANY).iter().find(|it| it.name == name)
}

fn read(own: &'static str) -> Vec<Parameter> {
    let parameter = |word: &'static str| {
        let mut parts = word.split(':');
        Some(Parameter { name: parts.next()?, kind: parts.next()?, paths: parts.next()? })
    };
    own.split(' ').chain(COMMON.split(' ')).filter_map(parameter).collect()
}

impl Parameter {
    pub(super) fn values<'a>(&self, resource: &'a Value) -> Vec<&'a Value> {
        if self.paths.is_empty() {
            vec![resource]
        } else {
            self.paths.split('|').flat_map(|path| at(resource, path)).collect()
        }
    }

    /// Where its references lead.
    pub(super) fn targets<'c>(&self, chart: &'c Chart, from: &Item) -> Vec<&'c Item> {
        self.values(&from.value)
            .into_iter()
            .filter_map(|it| chart.at(it["reference"].as_str()?))
            .collect()
    }
}
