//! The open queries of one call, and the batches in which their results are sent.
//!
//! How far a cursor is read decides what the read set contains, so that follows Fabric. A page is read whole, and not a row
//! further. Any other query is read 100 rows at a time, and one row ahead. Large results are then split over several messages.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use carecord_proto::{
    protos::{QueryMetadata, QueryResponse, QueryResponseMetadata, QueryResultBytes},
    queryresult::Kv,
};
use prost::Message;

use super::Served;
use crate::{
    chaincode::{
        shim_metrics::Request,
        stub::{
            TxStub,
            cursor::{Cursor, Failure, Row},
        },
    },
    config::{BATCH_BYTES, MAX_OPEN_QUERIES, MAX_PENDING_BYTES, MAX_RANGE_ROWS, RANGE_BATCH},
};

/// The pagination that a request asks for.
pub(super) struct Page {
    pub(super) size: i32,
    pub(super) bookmark: String,
}

/// The queries of one call that have results left, by id.
#[derive(Default)]
pub(super) struct Iterators {
    last_id: u64,
    open: BTreeMap<String, Query>,
    /// The sum of their pending bytes.
    pending_bytes: usize,
}

struct Query {
    cursor: Box<dyn Cursor>,
    /// How many more rows may be read. Zero when the cursor has ended.
    rows_left: usize,
    pending: VecDeque<Pending>,
    pending_bytes: usize,
    /// The row count and the bookmark of a page, encoded.
    metadata: Bytes,
}

/// A row that has been read and not sent yet.
enum Pending {
    Encoded(Bytes),
    /// A public key whose value is read again when it is sent.
    Key(String),
}

// === impl Page ===

impl Page {
    pub(super) fn of(metadata: Bytes) -> Result<Self, Failure> {
        let QueryMetadata { page_size, bookmark } = QueryMetadata::decode(metadata)?;
        Ok(Self { size: page_size, bookmark })
    }

    /// A size of zero without a bookmark asks for an ordinary query.
    pub(super) fn is_set(&self) -> bool {
        self.size != 0 || !self.bookmark.is_empty()
    }

    /// The most rows to return. A size of zero or less sets no limit of its own.
    pub(super) fn limit(&self) -> usize {
        let size = usize::try_from(self.size).ok().filter(|size| *size > 0);
        size.map_or(MAX_RANGE_ROWS, |size| size.min(MAX_RANGE_ROWS))
    }
}

// === impl Iterators ===

impl Iterators {
    /// Starts a query of at most `limit` rows, and returns its first batch.
    pub(super) fn open(
        &mut self,
        stub: &mut TxStub<'_, '_>,
        cursor: Box<dyn Cursor>,
        limit: usize,
        is_paginated: bool,
    ) -> Served {
        if self.open.len() >= MAX_OPEN_QUERIES {
            let text =
                format!("a call may have {MAX_OPEN_QUERIES} iterators open (MAX_OPEN_QUERIES)");
            return Err(text.into());
        }
        let (pending, metadata) = (VecDeque::new(), Bytes::new());
        let mut query = Query { cursor, rows_left: limit, pending, pending_bytes: 0, metadata };
        if is_paginated {
            query.read_page(stub, self.budget())?;
        }
        self.last_id += 1;
        self.send(stub, self.last_id.to_string(), query)
    }

    /// Returns the next batch of a query.
    pub(super) fn next(&mut self, stub: &mut TxStub<'_, '_>, id: String) -> Served {
        stub.counted(Request::QueryStateNext, |stub| {
            let query = self.remove(&id).ok_or("query iterator not found")?;
            self.send(stub, id, query)
        })
    }

    /// Closes a query. Shims also close queries that have ended.
    pub(super) fn close(&mut self, id: String) -> Bytes {
        self.remove(&id);
        QueryResponse { id, ..QueryResponse::default() }.encode_to_vec().into()
    }

    fn send(&mut self, stub: &mut TxStub<'_, '_>, id: String, mut query: Query) -> Served {
        query.read_ahead(stub, self.budget())?;
        query.cursor.pause(stub.simulator()?);
        let results = query.take_batch(stub)?;
        let (has_more, metadata) = (!query.pending.is_empty(), query.metadata.clone());
        if has_more {
            self.pending_bytes += query.pending_bytes;
            self.open.insert(id.clone(), query);
        }
        Ok(QueryResponse { results, has_more, id, metadata }.encode_to_vec().into())
    }

    fn remove(&mut self, id: &str) -> Option<Query> {
        self.open.remove(id).inspect(|query| self.pending_bytes -= query.pending_bytes)
    }

    /// The bytes that one more query may hold.
    fn budget(&self) -> usize {
        MAX_PENDING_BYTES.saturating_sub(self.pending_bytes)
    }
}

// === impl Query ===

impl Query {
    /// Shims take the row count and the bookmark from the first message, so the whole page is read first.
    fn read_page(&mut self, stub: &mut TxStub<'_, '_>, budget: usize) -> Result<(), Failure> {
        while self.rows_left > 0 {
            self.read_row(stub, budget)?;
        }
        let fetched_records_count = i32::try_from(self.pending.len())?;
        let bookmark = self.cursor.bookmark(stub.simulator()?)?;
        let metadata = QueryResponseMetadata { fetched_records_count, bookmark };
        self.metadata = metadata.encode_to_vec().into();
        Ok(())
    }

    /// Reads the next rows, once all but the row ahead have been sent.
    fn read_ahead(&mut self, stub: &mut TxStub<'_, '_>, budget: usize) -> Result<(), Failure> {
        if self.pending.len() > 1 {
            return Ok(());
        }
        while self.rows_left > 0 && !self.has_full_batch() {
            self.read_row(stub, budget)?;
        }
        Ok(())
    }

    fn has_full_batch(&self) -> bool {
        let holds_values = matches!(self.pending.back(), Some(Pending::Encoded(_)));
        let is_large = holds_values && self.pending_bytes > 2 * BATCH_BYTES;
        self.pending.len() > if is_large { 1 } else { RANGE_BATCH }
    }

    fn read_row(&mut self, stub: &mut TxStub<'_, '_>, budget: usize) -> Result<(), Failure> {
        let Some(row) = self.cursor.next(stub.simulator()?)? else {
            self.rows_left = 0;
            return Ok(());
        };
        let row = match row {
            Row::Stored(key, value) if self.pending_bytes + value.len() > BATCH_BYTES => {
                Pending::Key(key)
            }
            Row::Stored(key, value) | Row::Entry(key, value) => {
                Pending::Encoded(encode(stub, key, value))
            }
            Row::Change(change) => Pending::Encoded(change.encode_to_vec().into()),
        };
        self.rows_left -= 1;
        self.pending_bytes += row.size();
        self.pending.push_back(row);
        if self.pending_bytes <= budget {
            return Ok(());
        }
        self.cursor.pause(stub.simulator()?);
        let text = format!(
            "a call may have {MAX_PENDING_BYTES} bytes of unread query results \
             (MAX_PENDING_BYTES): use a smaller page size, or close iterators"
        );
        Err(text.into())
    }

    /// The rows of one message. The row ahead stays pending while the cursor may have more.
    fn take_batch(&mut self, stub: &mut TxStub<'_, '_>) -> Result<Vec<QueryResultBytes>, Failure> {
        let sendable = self.pending.len().saturating_sub(usize::from(self.rows_left > 0));
        let (mut batch, mut bytes) = (Vec::new(), 0);
        for row in self.pending.iter().take(sendable) {
            let result_bytes = row.encoded(stub)?;
            bytes += result_bytes.len();
            if bytes > BATCH_BYTES && !batch.is_empty() {
                break;
            }
            self.pending_bytes -= row.size();
            batch.push(QueryResultBytes { result_bytes });
        }
        self.pending.drain(..batch.len());
        Ok(batch)
    }
}

// === impl Pending ===

impl Pending {
    /// The memory that it occupies.
    fn size(&self) -> usize {
        let content = match self {
            Self::Encoded(bytes) => bytes.len(),
            Self::Key(key) => key.len(),
        };
        size_of::<Self>() + content
    }

    fn encoded(&self, stub: &mut TxStub<'_, '_>) -> Served {
        match self {
            Self::Encoded(bytes) => Ok(bytes.clone()),
            Self::Key(key) => {
                let namespace = stub.namespace().to_owned();
                let value = stub.simulator()?.peek(&namespace, key)?;
                Ok(encode(stub, key.clone(), value.ok_or("a key is missing from the snapshot")?))
            }
        }
    }
}

fn encode(stub: &TxStub<'_, '_>, key: String, value: Bytes) -> Bytes {
    Kv { namespace: stub.namespace().to_owned(), key, value }.encode_to_vec().into()
}
