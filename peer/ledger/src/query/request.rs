//! A query as chaincode writes it: a selector and its options.

use serde_json::{Map, Value};

use super::document::Path;
use super::selector::Selector;
use super::{MAX_QUERY_BYTES, QueryError, invalid};

const OPTIONS: [&str; 7] = ["selector", "sort", "fields", "limit", "skip", "use_index", "bookmark"];
/// Options for CouchDB's replicas and statistics. They are accepted and have no effect.
const IGNORED: [&str; 6] = ["r", "conflicts", "stale", "update", "stable", "execution_stats"];
/// Optional in front of the name of a design document.
const DESIGN: &str = "_design/";

/// A parsed Mango query.
#[derive(Clone, Debug)]
pub struct Query {
    pub(super) selector: Selector,
    pub(super) sort: Sort,
    pub(super) fields: Option<Vec<Path>>,
    pub(super) limit: Option<usize>,
    pub(super) skip: usize,
    /// A design document, and perhaps one of its indexes.
    pub(super) use_index: Option<(String, Option<String>)>,
    pub(super) bookmark: String,
    pub(crate) is_paginated: bool,
}

/// The fields of a sort or of an index.
#[derive(Clone, Debug, Default)]
pub(super) struct Sort {
    pub(super) fields: Vec<Path>,
    pub(super) descending: bool,
}

impl Query {
    /// Parses and validates a query.
    pub fn parse(text: &str) -> Result<Self, QueryError> {
        let json = parse_json(text.as_bytes())?;
        let options = members(&json, &[&OPTIONS[..], &IGNORED[..]].concat())?;
        let skip = options.get("skip").map_or(Some(0), whole_number);
        let bookmark =
            if json["bookmark"].is_null() { Some("") } else { json["bookmark"].as_str() };
        Ok(Self {
            selector: Selector::parse(&json["selector"])?,
            sort: options.get("sort").map(Sort::parse).transpose()?.unwrap_or_default(),
            fields: options.get("fields").map(fields).transpose()?,
            // Fabric never reads `limit`, so working chaincode may hold 0 or anything else here.
            limit: whole_number(&json["limit"]).filter(|limit| *limit > 0),
            skip: skip.ok_or_else(|| invalid("skip needs a whole number"))?,
            use_index: use_index(&json["use_index"])?,
            bookmark: bookmark.ok_or(QueryError::Bookmark)?.to_owned(),
            is_paginated: false,
        })
    }

    /// Applies the shim's pagination. A positive size replaces the query's `limit`, and a bookmark its `bookmark`.
    #[must_use]
    pub fn page(mut self, size: i32, bookmark: &str) -> Self {
        self.is_paginated = size != 0 || !bookmark.is_empty();
        self.limit = usize::try_from(size).ok().filter(|size| *size > 0).or(self.limit);
        if !bookmark.is_empty() {
            bookmark.clone_into(&mut self.bookmark);
        }
        self
    }
}

impl Sort {
    pub(super) fn parse(json: &Value) -> Result<Self, QueryError> {
        let malformed =
            || invalid(r#"sort and index fields are an array of "name" or {"name":"asc"|"desc"}"#);
        let mut sort = Self::default();
        for item in json.as_array().ok_or_else(malformed)? {
            let (name, descending) = sort_field(item).ok_or_else(malformed)?;
            if !sort.fields.is_empty() && descending != sort.descending {
                return Err(invalid("all sort or index fields must have the same direction"));
            }
            sort.descending = descending;
            sort.fields.push(Path::parse(name)?);
        }
        Ok(sort)
    }
}

fn sort_field(item: &Value) -> Option<(&str, bool)> {
    if let Some(name) = item.as_str() {
        return Some((name, false));
    }
    let (name, direction) = item.as_object().filter(|it| it.len() == 1)?.iter().next()?;
    (direction == "asc" || direction == "desc").then_some((name.as_str(), direction == "desc"))
}

/// Like Fabric, this ignores whatever follows the first JSON value.
pub(super) fn parse_json(bytes: &[u8]) -> Result<Value, QueryError> {
    if bytes.len() > MAX_QUERY_BYTES {
        return Err(invalid(format!("the JSON has more than {MAX_QUERY_BYTES} bytes")));
    }
    serde::Deserialize::deserialize(&mut serde_json::Deserializer::from_slice(bytes))
        .map_err(|error| invalid(format!("malformed JSON: {error}")))
}

/// The members of an object that may have only the `known` ones.
pub(super) fn members<'a>(
    json: &'a Value,
    known: &[&str],
) -> Result<&'a Map<String, Value>, QueryError> {
    let expected = || invalid(format!("expected an object with the member '{}'", known[0]));
    let members = json.as_object().ok_or_else(expected)?;
    match members.keys().find(|name| !known.contains(&name.as_str())) {
        Some(name) => Err(invalid(format!("the option '{name:.32}' is not supported"))),
        None => Ok(members),
    }
}

pub(super) fn design_name(name: &str) -> &str {
    name.strip_prefix(DESIGN).unwrap_or(name)
}

fn whole_number(json: &Value) -> Option<usize> {
    json.as_u64()?.try_into().ok()
}

fn strings(json: &Value) -> Option<Vec<&str>> {
    json.as_array()?.iter().map(Value::as_str).collect()
}

fn fields(json: &Value) -> Result<Vec<Path>, QueryError> {
    let names = strings(json).ok_or_else(|| invalid("fields needs an array of strings"))?;
    names.into_iter().map(Path::parse).collect()
}

fn use_index(json: &Value) -> Result<Option<(String, Option<String>)>, QueryError> {
    let names = match json {
        Value::Null => return Ok(None),
        Value::String(name) => Some(design_name(name).splitn(2, '/').collect()),
        other => strings(other),
    };
    match names.as_deref() {
        Some([]) => Ok(None),
        Some([design]) => Ok(Some((design_name(design).to_owned(), None))),
        Some([design, name]) => {
            Ok(Some((design_name(design).to_owned(), Some((*name).to_owned()))))
        }
        _ => Err(invalid("use_index needs a design document, and optionally an index name")),
    }
}
