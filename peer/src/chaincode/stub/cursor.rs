//! Queries that a chaincode service reads row by row.

use bytes::Bytes;
use carecord_ledger::{KeyModification, Simulator};

use super::TxStub;
use crate::chaincode::shim_metrics::Request;

/// Why a request failed. The chaincode receives the text.
pub(in crate::chaincode) type Failure = Box<dyn std::error::Error>;

/// One result of a query.
pub(in crate::chaincode) enum Row {
    /// A public key with its stored value. The value can be dropped and read again from the snapshot.
    Stored(String, Bytes),
    /// A key with any other value, such as a private one.
    Entry(String, Bytes),
    /// One change in the history of a key.
    Change(KeyModification),
}

/// The position of an open query.
pub(in crate::chaincode) trait Cursor: Send {
    /// The next result. This call is what the read set records.
    fn next(&mut self, simulator: &mut Simulator<'_>) -> Result<Option<Row>, Failure>;

    /// Where the next page starts. It is called once, after the last row of a page.
    fn bookmark(&mut self, _simulator: &mut Simulator<'_>) -> Result<String, Failure> {
        Ok(String::new())
    }

    /// Frees prefetched rows, because the chaincode may never ask for another batch.
    fn pause(&mut self, _simulator: &mut Simulator<'_>) {}
}

impl<'l> TxStub<'_, 'l> {
    /// The simulation that cursors read, unless the call is out of time.
    pub(in crate::chaincode) fn simulator(&mut self) -> Result<&mut Simulator<'l>, Failure> {
        self.check_deadline()?;
        Ok(&mut *self.simulator)
    }

    /// Counts `run` as one request in the metrics.
    pub(in crate::chaincode) fn counted<T>(
        &mut self,
        request: Request,
        run: impl FnOnce(&mut Self) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let metrics = self.metrics;
        metrics.count(request, || run(self))
    }
}
