//! FHIR R4's search parameters. A line of `search.txt` is a type and its parameters, `name:kind:path|path`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde_json::Value;

use crate::resource::{items, target, word};

const TABLES: [&str; 2] = [
    include_str!("../../../definitions/search.txt"),
    include_str!("../../../definitions/search-extra.txt"),
];
const CODE_SYSTEMS: &str = include_str!("../../../definitions/code-systems.txt");
/// Of all types; the kind `special` is a keyword anywhere.
const COMMON: &str = "_id:token:id _lastUpdated:date:meta.lastUpdated _tag:token:meta.tag _security:token:meta.security \
    _profile:uri:meta.profile _source:uri:meta.source _content:special: _text:special:";

pub(in crate::facade) static ALL: LazyLock<BTreeMap<&str, Vec<Parameter>>> = LazyLock::new(|| {
    let lines = TABLES.iter().flat_map(|it| it.lines()).filter(|line| !line.starts_with('#'));
    let mut all = BTreeMap::new();
    for (kind, own) in lines.filter_map(|line| line.split_once(' ')) {
        all.entry(kind).or_insert_with(|| read(COMMON)).extend(read(own));
    }
    all
});
static OF_ANY: LazyLock<Vec<Parameter>> = LazyLock::new(|| {
    read("patient:reference:subject|patient").into_iter().chain(read(COMMON)).collect()
});
static BOOLEANS: [Value; 2] = [Value::Bool(false), Value::Bool(true)];

pub(in crate::facade) struct Parameter {
    pub(in crate::facade) name: &'static str,
    pub(in crate::facade) kind: &'static str,
    pub(in crate::facade) paths: &'static str,
}

/// The parameters of a resource type.
pub(super) fn of(kind: &str) -> &'static [Parameter] {
    ALL.get(kind).unwrap_or_else(|| &OF_ANY)
}

pub(in crate::facade) fn find(kind: &str, name: &str) -> Option<&'static Parameter> {
    of(kind).iter().find(|it| it.name == name)
}

/// The systems that a parameter's plain codes belong to. Empty if its element is not a plain code.
pub(super) fn code_systems(kind: &str, name: &str) -> Vec<&'static str> {
    let lines = CODE_SYSTEMS.lines().filter_map(|it| it.split_once(' '));
    let is_own = |parameter: &str| parameter.split_once('.') == Some((kind, name));
    lines.filter(|(_, all)| all.split(' ').any(is_own)).map(|(system, _)| system).collect()
}

fn read(words: &'static str) -> Vec<Parameter> {
    let parameter = |word: &'static str| {
        let mut parts = word.split(':');
        Some(Parameter { name: parts.next()?, kind: parts.next()?, paths: parts.next()? })
    };
    words.split(' ').filter_map(parameter).collect()
}

impl Parameter {
    pub(super) fn values<'a>(&self, resource: &'a Value) -> Vec<&'a Value> {
        match (self.name, self.paths) {
            (_, "") => vec![resource],
            ("deceased", flag) => {
                let has_died = resource[flag] == true || !resource["deceasedDateTime"].is_null();
                vec![&BOOLEANS[usize::from(has_died)]]
            }
            (_, paths) => paths.split('|').flat_map(|path| at(resource, path)).collect(),
        }
    }

    /// The literal references among its values.
    pub(super) fn references<'a>(&self, resource: &'a Value) -> Vec<&'a str> {
        self.values(resource).into_iter().filter_map(|it| it["reference"].as_str()).collect()
    }
}

fn at<'a>(resource: &'a Value, path: &str) -> Vec<&'a Value> {
    path.split('.').fold(vec![resource], |found, step| {
        let (name, condition) = step.trim_end_matches(')').split_once('(').unzip();
        let all = found.into_iter().flat_map(|it| items(&it[name.unwrap_or(step)]));
        all.filter(|it| !it.is_null() && condition.is_none_or(|wanted| is(it, wanted))).collect()
    })
}

fn is(element: &Value, wanted: &str) -> bool {
    element["system"] == wanted
        || word(element, "url").rsplit('/').next() == Some(wanted)
        || target(word(element, "reference")).and_then(|it| it.split('/').next()) == Some(wanted)
}
