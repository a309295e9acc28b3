//! Releases a records office's key shares against a committed `office:Open` (decision 88).

use carecord_health::access;
use carecord_proto::carecord::vault::{ChartWrap, Wrap};

use crate::cards::nobody;
use crate::refusals::Reason;
use crate::requests::Asked;
use crate::service::Inner;

impl Inner {
    /// For each version: its share for every records key, and its card as a row without a recipient key.
    /// A row names a recipient only if the patient stored it.
    pub(crate) fn release_to_office(
        &self,
        asked: &Asked<'_>,
        event: &[u8],
    ) -> Result<Vec<ChartWrap>, Reason> {
        let (state, mut released) = (self.state(asked.channel), Vec::new());
        let evidence = access::custody_granted(&state, event, asked.by, asked.now)?;
        let record = &evidence.record.id;
        for data_key in evidence.versions.iter().map(|it| &it.data_key) {
            let kids = access::officers_keys(&state, data_key, asked.by).ok_or(Reason::Nothing)?;
            for kid in kids.into_iter().chain([nobody()?]) {
                let Some(row) = self.store.get(asked.channel, record, data_key, &kid)? else {
                    continue;
                };
                let by_patient = self.store.has_owners(asked.channel, record, data_key, &kid)?;
                let recipient_id = if by_patient { row.recipient_id } else { String::new() };
                let wrap = Some(Wrap { data_key_id: data_key.to_string(), recipient_id, ..row });
                released.push(ChartWrap { record_id: record.to_string(), wrap });
            }
        }
        self.use_up(asked).map(|()| released)
    }
}
