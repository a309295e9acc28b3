//! Chooses the index for a query, and the part of it to read.
//!
//! The choice decides the order of the results, so it follows CouchDB's rules and uses no statistics.

use std::cmp::Reverse;

use serde_json::Value;

use super::document::{ID, Path};
use super::scan::Bounds;
use super::selector::{Comparison, Selector, Test};
use super::{Index, Indexes, Query, QueryError, collation};
use crate::state::successor;

/// How a query is answered.
#[derive(Debug)]
pub struct Plan<'a> {
    query: &'a Query,
    index: Option<&'a Index>,
}

impl<'a> Plan<'a> {
    /// Plans a query on a collection, or on public state if `collection` is empty.
    pub fn new(
        query: &'a Query,
        indexes: &'a Indexes,
        collection: &str,
    ) -> Result<Self, QueryError> {
        let selector = &query.selector;
        let usable = indexes.of(collection).filter(|index| query.cannot_use(index).is_none());
        let index = usable.min_by_key(|&index| {
            let compared = index.fields.iter().take_while(|it| selector.compares(&it.name)).count();
            (!query.names(index), Reverse(compared), index.fields.len(), &index.design, &index.name)
        });
        let has_key_order = match &query.sort.fields[..] {
            [] => true,
            [only] => only.is_id() && selector.compares(ID),
            _ => false,
        };
        if index.is_none() && !has_key_order {
            return Err(QueryError::NoUsableIndex);
        }
        Ok(Self { query, index })
    }

    /// The chosen index. Without one, the state is read in key order.
    pub fn index(&self) -> Option<&'a Index> {
        self.index
    }

    /// Whether the query may have to read the whole index, or the whole state.
    pub fn is_full_scan(&self) -> bool {
        self.bounds(&[0]) == Bounds::of(&[0])
    }

    /// The rows below `prefix` that can match.
    pub(super) fn bounds(&self, prefix: &[u8]) -> Bounds {
        match (&self.query.selector, self.index) {
            // CouchDB finds nothing if an empty list is the whole selector.
            (Selector::And(parts) | Selector::Or(parts), _) if parts.is_empty() => {
                Bounds::default()
            }
            (selector, Some(index)) => index_bounds(selector, index, prefix.to_vec()),
            (selector, None) => key_bounds(selector, prefix),
        }
    }
}

/// Equal fields extend the prefix. The first other field may limit the range.
fn index_bounds(selector: &Selector, index: &Index, mut prefix: Vec<u8>) -> Bounds {
    for path in &index.fields {
        if let Some(value) = selector.constant(&path.name) {
            collation::encode(value, &mut prefix);
            continue;
        }
        let mut bounds = Bounds::of(&prefix);
        // An index collates `_id`, but a selector compares its bytes.
        if !path.is_id() {
            for (comparison, value) in selector.comparisons(&path.name) {
                let first = collation::appended(&prefix, value);
                narrow(&mut bounds, comparison, &first, &successor(first.clone()));
            }
        }
        return bounds;
    }
    Bounds::of(&prefix)
}

fn key_bounds(selector: &Selector, prefix: &[u8]) -> Bounds {
    let mut bounds = Bounds::of(prefix);
    for (comparison, value) in selector.comparisons(ID) {
        let Some(key) = value.as_str() else { continue };
        let first = [prefix, key.as_bytes()].concat();
        narrow(&mut bounds, comparison, &first, &[&first[..], &[0]].concat());
    }
    bounds
}

/// The rows that equal the compared value lie in `first..end`.
fn narrow(bounds: &mut Bounds, comparison: Comparison, first: &[u8], end: &[u8]) {
    match comparison {
        Comparison::Lt => bounds.end_before(first),
        Comparison::Lte => bounds.end_before(end),
        Comparison::Gte => bounds.start_at(first),
        Comparison::Gt => bounds.start_at(end),
        Comparison::Eq => {
            bounds.start_at(first);
            bounds.end_before(end);
        }
    }
}

impl Query {
    /// Why this query cannot use an index, if it cannot.
    pub fn cannot_use(&self, index: &Index) -> Option<String> {
        if index.filter.is_some() && !self.names(index) {
            return Some("it is partial, and use_index does not name it".to_owned());
        }
        let is_required = |path: &Path| {
            path.is_id() || self.sort.fields.contains(path) || self.selector.requires(path)
        };
        if let Some(path) = index.fields.iter().find(|path| !is_required(path)) {
            return Some(format!("the selector does not require the field '{}'", path.name));
        }
        let first = self.sort.fields.first()?;
        let is_fixed =
            |path: &&Path| *path != first && self.selector.constant(&path.name).is_some();
        let fixed = index.fields.iter().take_while(is_fixed).count();
        let is_sorted = index.fields[fixed..].starts_with(&self.sort.fields);
        (!is_sorted).then(|| "it does not provide the sort order".to_owned())
    }

    fn names(&self, index: &Index) -> bool {
        self.use_index.as_ref().is_some_and(|(design, name)| {
            *design == index.design && name.as_ref().is_none_or(|name| *name == index.name)
        })
    }
}

impl Selector {
    /// Whether only documents with this field can match.
    fn requires(&self, field: &Path) -> bool {
        match self {
            Self::And(parts) => parts.iter().any(|part| part.requires(field)),
            Self::Or(parts) => parts.iter().all(|part| part.requires(field)),
            Self::Field(path, test) => path == field && !matches!(test, Test::Exists(false)),
            Self::Everything | Self::Not(_) => false,
        }
    }

    /// The comparisons of a field that every match satisfies.
    fn comparisons(&self, field: &str) -> Vec<(Comparison, &Value)> {
        match self {
            Self::And(parts) => parts.iter().flat_map(|part| part.comparisons(field)).collect(),
            Self::Field(path, Test::Compare(comparison, value)) if path.name == field => {
                vec![(*comparison, value)]
            }
            _ => Vec::new(),
        }
    }

    fn compares(&self, field: &str) -> bool {
        !self.comparisons(field).is_empty()
    }

    fn constant(&self, field: &str) -> Option<&Value> {
        let mut comparisons = self.comparisons(field).into_iter();
        comparisons.find(|(comparison, _)| *comparison == Comparison::Eq).map(|(_, value)| value)
    }
}
