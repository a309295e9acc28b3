//! The last step of a client's write: it is confirmed only when it would survive the loss of any one vault (decision 83).

use carecord_health::access;
use carecord_health::ids::{Id, MspId};
use carecord_proto::carecord::vault::Protect;
use tonic::Status;

use crate::copies::{COPIES, Kept};
use crate::copying::Copy;
use crate::limits::{COPY_TRIES, UPLOAD_COPY_WAIT, WRAPS_PER_REQUEST};
use crate::missing::Reason;
use crate::pacing::pause_before;
use crate::recovery::reconcile::Purpose;
use crate::replication::Lane;
use crate::requests::id;
use crate::{Error, VaultService};

/// A write whose shares the client has stored.
pub(crate) struct Write {
    pub(crate) channel: String,
    pub(crate) asked: Protect,
    /// The key ids of the readers whose shares it stored. Clients of 0.4.0 name none.
    pub(crate) readers: Vec<String>,
}

impl VaultService {
    pub(crate) async fn protect(&self, write: Write) -> Result<(), Status> {
        let Write { ref channel, asked, readers } = write;
        if asked.record_ids.len().max(asked.absent.len()) > WRAPS_PER_REQUEST
            || readers.len() > self.0.limits.wraps_per_version
        {
            return Err(Error::TooManyWraps.into());
        }
        let records = asked.record_ids.into_iter().map(id).collect::<Result<Vec<_>, _>>()?;
        let absent = asked.absent.into_iter().map(MspId::new).collect::<Option<Vec<_>>>();
        let absent = absent.ok_or(Error::Malformed("MSP id"))?;
        let mut exposed = Vec::new();
        for record in records.iter().filter_map(|it| access::record(&self.0.state(channel), it)) {
            let is_exposed =
                record.keepers.len() == 2 || record.keepers.iter().any(|it| absent.contains(it));
            exposed.extend(is_exposed.then(|| record.id.clone()));
            if asked.contents {
                let (cid, version, size) = (record.cid, record.version, record.size);
                self.protect_content(Kept {
                    cid,
                    channel: channel.to_owned(),
                    record: record.id,
                    version,
                    size,
                })
                .await?;
            }
        }
        if exposed.is_empty() {
            Ok(())
        } else {
            let readers = readers.into_iter().collect();
            self.protect_shares(channel, exposed, Purpose::Protect { absent, readers }).await
        }
    }

    /// Sends an upload to a second organisation before its record is committed. Otherwise the loss of this vault could leave a
    /// record on the ledger that never opens. If this fails or takes long, [`Self::protect`] still makes the copy.
    pub(crate) async fn copy_upload(&self, upload: Option<Kept>) {
        let (Some(kept), vault) = (upload, self.clone()) else { return };
        let copying = tokio::spawn(async move {
            for other in vault.0.places_of_upload(&kept).iter().take(COPIES) {
                if matches!(vault.copy_new(other, &kept).await, Ok(Copy::Proven | Copy::Sent)) {
                    return;
                }
            }
        });
        let _ = tokio::time::timeout(UPLOAD_COPY_WAIT, copying).await;
    }

    async fn protect_shares(
        &self,
        channel: &str,
        records: Vec<Id>,
        purpose: Purpose,
    ) -> Result<(), Status> {
        let report = self.reconcile(channel, records, purpose).await?;
        self.wait_for_replicas(Lane::Keys).await;
        report.outage.map_or(Ok(()), |cause| Err(Error::Unprotected(cause).into()))
    }

    /// The transfer goes on if the client gives up, so a repeated request for a large ciphertext ends.
    async fn protect_content(&self, kept: Kept) -> Result<(), Status> {
        let vault = self.clone();
        let copying = tokio::spawn(async move {
            // A vault of 0.3.0 takes a ciphertext only when its ledger names it, and it may be a block behind.
            for attempt in 0..COPY_TRIES {
                pause_before(attempt).await;
                if vault.has_second_copy(&kept).await {
                    return true;
                }
            }
            false
        });
        let alone = || Error::Unprotected("no second organisation has its ciphertext".to_owned());
        if copying.await.unwrap_or(false) { Ok(()) } else { Err(alone().into()) }
    }

    /// Sends the ciphertext to another organisation, or fetches it from one.
    async fn has_second_copy(&self, kept: &Kept) -> bool {
        let Some(places) = self.0.places(kept).filter(|it| !it.others.is_empty()) else {
            return true;
        };
        if !self.has_content(kept).await {
            // A storage contract may have placed it elsewhere.
            let is_elsewhere = !(places.is_here || places.is_home);
            return is_elsewhere || self.fetch(kept, Reason::Named).await.is_ok();
        }
        for other in &places.others {
            if matches!(self.copy_at(other, kept).await, Ok(Copy::Proven | Copy::Sent)) {
                return true;
            }
        }
        false
    }
}
