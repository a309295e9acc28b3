//! Runs a query on a snapshot, one result at a time.

use std::collections::BTreeMap;
use std::time::Instant;

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use bytes::Bytes;

use super::definition::IndexId;
use super::layout::COLUMN;
use super::scan::{Bounds, Scan};
use super::{Index, Indexes, Plan, Query, QueryError, Scope, document};
use super::{MAX_QUERY_RESULTS, MAX_SCANNED_DOCUMENTS};
use crate::state::{Entry, Read, Version};

/// CouchDB's bookmark for a query that has found nothing.
const NO_BOOKMARK: &str = "nil";
/// Memory for the entries that stand in for an index while it is being built.
const MAX_SORTED_BYTES: usize = 16 << 20;

/// An open query. Read it with [`crate::Simulator::next_result`].
pub struct Results {
    pub(crate) scope: Scope,
    query: Query,
    index: Option<Index>,
    /// What the keys of the source's rows start with.
    prefix: Vec<u8>,
    source: Source,
    /// The source's key of the last match.
    position: Option<Vec<u8>>,
    returned: usize,
    passed_over: usize,
    deadline: Instant,
}

enum Source {
    /// Index entries, or state rows if there is no index.
    Stored(Scan),
    /// The entries that an unfinished index will have.
    Computed(BTreeMap<Vec<u8>, Bytes>),
}

pub(crate) struct Found {
    pub(crate) key: String,
    pub(crate) value: Bytes,
    /// `None` for private data.
    pub(crate) version: Option<Version>,
}

impl Results {
    pub(crate) fn open(
        reader: &dyn Read,
        scope: Scope,
        query: Query,
        indexes: &Indexes,
        deadline: Instant,
    ) -> Result<Self, QueryError> {
        let plan = Plan::new(&query, indexes, &scope.collection)?;
        let index = plan.index().cloned();
        let (column, prefix) = match &index {
            Some(index) => (COLUMN, scope.entries(&index.id)),
            None => (scope.row(b"").column(), scope.row(b"").bytes()),
        };
        let mut bounds = plan.bounds(&prefix);
        let position = read_bookmark(&query.bookmark, index.as_ref(), &prefix)?;
        if let Some(position) = &position {
            bounds.pass(position, query.sort.descending);
        }
        let source = match &index {
            Some(index) if !scope.is_ready(reader, &index.id)? => {
                compute_entries(reader, &scope, index, &bounds, deadline)?
            }
            _ => Source::Stored(Scan::new(column, bounds, query.sort.descending)),
        };
        let (returned, passed_over) = (0, 0);
        Ok(Self { scope, query, index, prefix, source, position, returned, passed_over, deadline })
    }

    /// The bookmark that continues a paginated query after the last result. It is the same on every peer.
    pub fn next_page(&self) -> String {
        if !self.query.is_paginated {
            return String::new();
        }
        let Some(position) = &self.position else { return NO_BOOKMARK.to_owned() };
        let tag = bookmark_tag(self.index.as_ref());
        URL_SAFE_NO_PAD.encode([&tag[..], &position[self.prefix.len()..]].concat())
    }

    /// Whether each result is a whole value of the public state.
    pub fn returns_public_values(&self) -> bool {
        !self.scope.is_private() && self.query.fields.is_none()
    }

    /// Frees the rows that were read ahead.
    pub fn free_read_ahead(&mut self) {
        if let Source::Stored(scan) = &mut self.source {
            scan.pause();
        }
    }

    pub(crate) fn advance(&mut self, reader: &dyn Read) -> Result<Option<Found>, QueryError> {
        let Some(mut found) = self.next_match(reader)? else { return Ok(None) };
        self.returned += 1;
        if self.returned > MAX_QUERY_RESULTS {
            return Err(QueryError::ResultLimit);
        }
        if let Some(fields) = &self.query.fields {
            found.value = document::project(&found.value, fields).into();
        }
        Ok(Some(found))
    }

    fn next_match(&mut self, reader: &dyn Read) -> Result<Option<Found>, QueryError> {
        if self.query.limit == Some(self.returned) {
            return Ok(None);
        }
        while let Some((position, value)) = self.next_row(reader)? {
            if let Some(found) = self.examine(reader, &position, value)? {
                self.position = Some(position);
                if self.query.skip == 0 {
                    return Ok(Some(found));
                }
                self.query.skip -= 1;
            }
            self.passed_over += 1;
        }
        Ok(None)
    }

    fn next_row(&mut self, reader: &dyn Read) -> Result<Option<Entry>, QueryError> {
        check_time(self.deadline)?;
        if self.passed_over > MAX_SCANNED_DOCUMENTS {
            return Err(QueryError::ScanLimit);
        }
        Ok(match &mut self.source {
            Source::Stored(scan) => scan.next(reader)?,
            Source::Computed(entries) if self.query.sort.descending => entries.pop_last(),
            Source::Computed(entries) => entries.pop_first(),
        })
    }

    fn examine(
        &self,
        reader: &dyn Read,
        position: &[u8],
        value: Bytes,
    ) -> Result<Option<Found>, QueryError> {
        let (key, row) = match self.index {
            Some(_) => self.scope.follow(reader, position, &value)?,
            None => (&position[self.prefix.len()..], value),
        };
        let (value, version) = self.scope.decode(row)?;
        let document = document::parse(key, &value);
        let filter = self.index.as_ref().and_then(|index| index.filter.as_ref());
        let matches = self.query.selector.matches(&document)?
            && filter.map_or(Ok(true), |filter| filter.matches(&document))?;
        Ok(matches.then(|| Found {
            key: String::from_utf8_lossy(key).into_owned(),
            value,
            version,
        }))
    }
}

/// Reads the whole scope, so that a peer that is still building an index answers like one that has finished.
fn compute_entries(
    reader: &dyn Read,
    scope: &Scope,
    index: &Index,
    bounds: &Bounds,
    deadline: Instant,
) -> Result<Source, QueryError> {
    let (rows, prefix) = (scope.row(b"").bytes(), scope.entries(&index.id));
    let mut scan = Scan::new(scope.row(b"").column(), Bounds::of(&rows), false);
    let (mut entries, mut scanned, mut bytes) = (BTreeMap::new(), 0, 0);
    while let Some((stored_key, row)) = scan.next(reader)? {
        check_time(deadline)?;
        let key = &stored_key[rows.len()..];
        let document = document::parse(key, &scope.decode(row)?.0);
        if let Some(entry) =
            index.entry_key(&prefix, key, &document).filter(|it| bounds.contains(it))
        {
            bytes += entry.len();
            entries.insert(entry, scope.entry_value(key, &[]));
        }
        scanned += 1;
        if scanned > MAX_SCANNED_DOCUMENTS || bytes > MAX_SORTED_BYTES {
            return Err(QueryError::Building(index.name.clone()));
        }
    }
    Ok(Source::Computed(entries))
}

fn bookmark_tag(index: Option<&Index>) -> IndexId {
    index.map(|index| index.id).unwrap_or_default()
}

/// A bookmark is relative to `prefix`, so it cannot lead out of the query's scope.
fn read_bookmark(
    bookmark: &str,
    index: Option<&Index>,
    prefix: &[u8],
) -> Result<Option<Vec<u8>>, QueryError> {
    if bookmark.is_empty() || bookmark == NO_BOOKMARK {
        return Ok(None);
    }
    let bytes = URL_SAFE_NO_PAD.decode(bookmark).map_err(|_| QueryError::Bookmark)?;
    let position = bytes.strip_prefix(&bookmark_tag(index)).ok_or(QueryError::Bookmark)?;
    Ok(Some([prefix, position].concat()))
}

fn check_time(deadline: Instant) -> Result<(), QueryError> {
    if Instant::now() > deadline { Err(QueryError::Timeout) } else { Ok(()) }
}
