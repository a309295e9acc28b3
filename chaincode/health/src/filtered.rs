//! Range reads through a view of the state that hides or rewrites rows.

use bytes::Bytes;
use carecord_chaincode::{KeyValue, Stub, StubError};

pub(crate) trait Filtered {
    /// The state below the view.
    fn unfiltered(&mut self) -> &mut dyn Stub;

    /// The value that the view shows for a stored row, if any.
    fn filter(&mut self, key: &str, value: Bytes) -> Result<Option<Bytes>, StubError>;

    /// Callers take a short answer for the end of the range, so each hidden row is replaced by a later one.
    fn filtered_range(
        &mut self,
        start: &str,
        end: &str,
        limit: usize,
    ) -> Result<Vec<KeyValue>, StubError> {
        let (mut rows, mut start) = (Vec::new(), Some(start.to_owned()));
        while let Some(from) = start.filter(|_| rows.len() < limit) {
            let wanted = limit - rows.len();
            let stored = self.unfiltered().range(&from, end, wanted)?;
            start = stored.get(wanted - 1).map(|last| format!("{}\0", last.key));
            for KeyValue { key, value } in stored {
                rows.extend(self.filter(&key, value)?.map(|value| KeyValue { key, value }));
            }
        }
        Ok(rows)
    }
}
