//! Rich queries, for chaincode services and for chaincode in the peer's process.

use carecord_chaincode::{KeyValue, QueryPage};
use carecord_ledger::{
    Simulator,
    query::{Query, Results, Scope},
};

use super::{
    TxStub,
    cursor::{Cursor, Failure, Row},
    too_many_bytes,
};
use crate::{chaincode::shim_metrics::Request, config::MAX_RESULT_BYTES};

impl TxStub<'_, '_> {
    /// Opens a query on a collection, or on public state if `collection` is empty.
    pub(in crate::chaincode) fn open_query(
        &mut self,
        collection: &str,
        query: &str,
        page_size: i32,
        bookmark: &str,
    ) -> Result<Results, Failure> {
        // A query may read much of the state, so the call is repeated on a thread that may block.
        if !self.call.ask_to_wait() {
            return Err("this thread cannot wait for a rich query".into());
        }
        if !collection.is_empty() {
            self.may_read(collection)?;
        }
        let scope = Scope::new(self.namespace, collection);
        let (deployed, deadline) = (self.deployed, self.call.deadline);
        self.counted(Request::GetQueryResult, |stub| {
            let query = Query::parse(query)?.page(page_size, bookmark);
            Ok(stub.simulator()?.query(scope, query, &deployed.indexes, deadline)?)
        })
    }

    /// Reads all results of an open query.
    pub(super) fn read_query(&mut self, mut results: Results) -> Result<QueryPage, Failure> {
        let (mut rows, mut bytes) = (Vec::new(), 0);
        while let Some((key, value)) = self.simulator.next_result(&mut results)? {
            bytes += key.len() + value.len();
            if bytes > MAX_RESULT_BYTES {
                return Err(too_many_bytes().into());
            }
            rows.push(KeyValue { key, value });
        }
        Ok(QueryPage { rows, bookmark: results.next_page() })
    }
}

impl Cursor for Results {
    fn next(&mut self, simulator: &mut Simulator<'_>) -> Result<Option<Row>, Failure> {
        let row = if self.returns_public_values() { Row::Stored } else { Row::Entry };
        Ok(simulator.next_result(self)?.map(|(key, value)| row(key, value)))
    }

    fn bookmark(&mut self, _: &mut Simulator<'_>) -> Result<String, Failure> {
        Ok(self.next_page())
    }

    fn pause(&mut self, _: &mut Simulator<'_>) {
        self.free_read_ahead();
    }
}
