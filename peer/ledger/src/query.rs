//! Rich queries: CouchDB's Mango language over the JSON values in the state.
//!
//! A query is parsed (`request`, `selector`), assigned an index (`plan`) and run on a snapshot (`results`). The index is
//! chosen from the chaincode package's definitions alone, so the answer does not depend on how far a peer has built it.
//! `engine` adds index entries to every write batch, and `maintenance` builds and removes indexes in small steps.
//! Validation uses none of this. See `docs/decisions/0063-rich-queries.md`.

mod collation;
mod definition;
mod document;
mod engine;
mod layout;
mod maintenance;
mod matching;
mod pattern;
mod plan;
mod request;
mod results;
mod scan;
mod selector;

pub use definition::{Index, Indexes};
pub(crate) use engine::IndexedEngine;
pub use layout::Scope;
pub use maintenance::WantedIndexes;
pub use plan::Plan;
pub use request::Query;
pub use results::Results;

use crate::{SimulationError, state::EngineError};

/// Documents that one query may read without returning them.
pub const MAX_SCANNED_DOCUMENTS: usize = 100_000;
/// Results of one query or page.
pub const MAX_QUERY_RESULTS: usize = 100_000;
/// The longest query or index definition.
const MAX_QUERY_BYTES: usize = 1 << 20;

/// Why a query failed. Each message starts with a stable identifier, and quotes no value from the query or the state.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum QueryError {
    /// The query is malformed.
    #[error("invalid_query: {0}")]
    Invalid(String),
    /// The bookmark is malformed or belongs to another index.
    #[error(
        "invalid_bookmark: the bookmark does not belong to this query's index; start again without it"
    )]
    Bookmark,
    /// No index provides the requested order.
    #[error(
        "no_usable_index: no index provides this sort order; add an index on the sort fields to the chaincode package"
    )]
    NoUsableIndex,
    /// The query read too many documents that it did not return.
    #[error(
        "scan_limit: the query passed over more than {MAX_SCANNED_DOCUMENTS} documents (MAX_SCANNED_DOCUMENTS); \
         add an index for its selector, and check it with `carecord chaincode explain`"
    )]
    ScanLimit,
    /// The query has too many results.
    #[error(
        "result_limit: the query has more than {MAX_QUERY_RESULTS} results (MAX_QUERY_RESULTS); read it in smaller pages"
    )]
    ResultLimit,
    /// The index is not ready, and there is too much data to answer without it.
    #[error("index_building: this peer is still building the index '{0}'; try again later")]
    Building(String),
    /// A regular expression needs too much backtracking.
    #[error("regex_limit: a $regex needs too much backtracking (MAX_BACKTRACKING); simplify it")]
    PatternLimit,
    /// The transaction's time ran out.
    #[error("timeout: the query did not finish within the chaincode's execution timeout")]
    Timeout,
    /// The transaction may not make this query.
    #[error(transparent)]
    Simulation(#[from] SimulationError),
    /// The state could not be read.
    #[error(transparent)]
    State(#[from] EngineError),
}

fn invalid(reason: impl Into<String>) -> QueryError {
    QueryError::Invalid(reason.into())
}

#[cfg(test)]
mod tests;
