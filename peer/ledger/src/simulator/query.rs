//! Rich queries in a simulation.
//!
//! As in Fabric, each public result is recorded as an ordinary read. The query itself is not recorded, so validation
//! does not notice documents that begin to match later.

use std::time::Instant;

use bytes::Bytes;

use super::Simulator;
use crate::query::{Indexes, Query, QueryError, Results, Scope};

impl Simulator<'_> {
    /// Opens a query. A transaction that paginates, or that queries a collection, cannot write.
    pub fn query(
        &mut self,
        scope: Scope,
        query: Query,
        indexes: &Indexes,
        deadline: Instant,
    ) -> Result<Results, QueryError> {
        if scope.is_private() {
            self.about_to_scan_private(&scope.namespace, &scope.collection)?;
        } else if query.is_paginated {
            self.about_to_page()?;
        }
        Results::open(&*self.snapshot, scope, query, indexes, deadline)
    }

    /// The next key and value of a query that this simulation opened.
    pub fn next_result(
        &mut self,
        results: &mut Results,
    ) -> Result<Option<(String, Bytes)>, QueryError> {
        let Some(found) = results.advance(&*self.snapshot)? else { return Ok(None) };
        if let Some(version) = found.version {
            let namespace = &results.scope.namespace;
            self.rwset.add_read(namespace, &found.key, Some((version.block, version.tx)));
            self.touch(namespace);
        }
        Ok(Some((found.key, found.value)))
    }
}
