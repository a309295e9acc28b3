//! Learns from the own peer's blocks whose copies may have changed.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::time::Duration;

use carecord_client::chain::{self, Range};
use carecord_health::ids::Id;
use futures::future::join_all;

use super::{Connection, DowntimeReader};

const RETRY_PAUSE: Duration = Duration::from_secs(5);
const CHANNELS_AGE: Duration = Duration::from_secs(15 * 60);
/// The beginning of the state key of a patient's audit log entry, which the patient's id follows.
const TRAIL_KEY: &[u8] = b"\0trail\0p\0";
const STAFF_KEYS: [&[u8]; 2] = [b"\0emrole\0", b"\0subject\0"];
const ID_LENGTH: usize = 32;

impl DowntimeReader {
    /// Never returns.
    pub(super) async fn follow_blocks(&self) {
        let mut positions = BTreeMap::<String, Cell<Option<u64>>>::new();
        loop {
            if let Ok(connection) = self.connect() {
                let file = connection.session.file();
                let channels =
                    file.channels.iter().filter(|channel| is_of_care(&connection, &channel.name));
                for channel in channels {
                    positions.entry(channel.name.clone()).or_default();
                }
                let streams = positions
                    .iter()
                    .map(|(channel, next)| self.follow_channel(&connection, channel, next));
                // Begun anew from time to time, because the host may have joined a channel.
                let _ = tokio::time::timeout(CHANNELS_AGE, join_all(streams)).await;
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    async fn follow_channel(
        &self,
        connection: &Connection,
        channel: &str,
        next: &Cell<Option<u64>>,
    ) {
        let session = &connection.session;
        let Some(peer) = session.file().nodes_of("peer").next() else { return };
        loop {
            if next.get().is_none()
                && let Ok(height) = chain::height(session, peer, channel).await
            {
                next.set(Some(height));
                // What has changed before this block was not seen.
                self.note_all_changed();
            }
            if let Some(first) = next.get() {
                let _ =
                    Box::pin(chain::stream(session, peer, channel, Range::From(first), |block| {
                        block
                            .data
                            .iter()
                            .flat_map(|data| &data.data)
                            .for_each(|envelope| self.note_changes(envelope));
                        next.set(block.header.map(|header| header.number + 1));
                        Ok(())
                    }))
                    .await;
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    fn note_all_changed(&self) {
        let mut schedule = self.schedule.borrow_mut();
        for patient in self.labels.borrow().keys() {
            schedule.note_change(patient.clone());
        }
        schedule.has_staff_changed = true;
    }

    /// Every change of a chart or a consent writes an audit log entry. A false match costs one comparison.
    fn note_changes(&self, envelope: &[u8]) {
        let mut schedule = self.schedule.borrow_mut();
        for (at, _) in envelope.iter().enumerate().filter(|(_, byte)| **byte == 0) {
            let rest = &envelope[at..];
            schedule.has_staff_changed |= STAFF_KEYS.iter().any(|key| rest.starts_with(key));
            let patient = rest.strip_prefix(TRAIL_KEY).and_then(|rest| rest.get(..ID_LENGTH));
            let patient = patient.and_then(|id| Id::new(std::str::from_utf8(id).ok()?));
            if patient.is_some_and(|patient| schedule.note_change(patient)) {
                self.has_news.notify_one();
            }
        }
    }
}

fn is_of_care(connection: &Connection, channel: &str) -> bool {
    let main = connection.me.channel_name();
    channel == main || carecord_health::home::parent(channel) == Some(main)
}
