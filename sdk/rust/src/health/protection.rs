//! The last step of storing key shares: the write must survive the loss of any one vault (decision 83).

use carecord_health::ids::MspId;
use carecord_health::model::Record;
use carecord_proto::carecord::vault::Protect;
use futures::future::try_join_all;

use super::Person;
use crate::Error;
use crate::wrap::NEEDED;

/// What a write has stored.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stored {
    /// A new version, whose ciphertext only one vault may have so far.
    Version,
    /// Further key shares of a version.
    Shares,
}

impl Person {
    /// Has the first holder see to a second copy of a new ciphertext while the shares are stored. Returns whether it did.
    pub(super) async fn protect_content(
        &self,
        record: &Record,
        tx_id: &str,
        stored: Stored,
    ) -> bool {
        // Two holders get a request for spare shares in any case.
        let [first, _, _, ..] = record.keepers.as_slice() else { return false };
        let request =
            Protect { record_ids: vec![record.id.to_string()], absent: Vec::new(), contents: true };
        let protected = async { self.vault(first)?.after(tx_id).protect(request).await };
        stored == Stored::Version && !tx_id.is_empty() && protected.await.is_ok()
    }

    /// `confirmed` are the holders that have stored the shares of `readers`. If a record has none to spare, they keep spare shares.
    pub(super) async fn protect(
        &self,
        records: &[Record],
        readers: &[String],
        confirmed: &[&MspId],
        stored: Stored,
    ) -> Result<(), Error> {
        let mut requests = std::collections::BTreeMap::<&MspId, Protect>::new();
        for record in records.iter().filter(|it| it.keepers.len() > 1) {
            let (present, absent): (Vec<_>, Vec<_>) =
                record.keepers.iter().partition(|it| confirmed.contains(it));
            let is_exposed = present.len() <= NEEDED.into();
            for (place, holder) in present.into_iter().enumerate() {
                let contents = stored == Stored::Version && place == 0;
                if contents || is_exposed {
                    let request = requests.entry(holder).or_default();
                    request.record_ids.push(record.id.to_string());
                    request.absent.extend(absent.iter().map(ToString::to_string));
                    request.absent.sort();
                    request.absent.dedup();
                    request.contents |= contents;
                }
            }
        }
        let send = |(holder, request)| async move {
            self.vault(holder)?.protect_for(request, readers.to_vec()).await
        };
        try_join_all(Vec::from_iter(requests.into_iter().map(send))).await.map(drop)
    }
}
