//! Checks of the ciphertexts that this vault keeps: the routine read-back, and an operator's check of all.

use std::time::Duration;

use carecord_comm::vault::maintenance_server::Maintenance;
use carecord_proto::carecord::vault::{ContentFault, SignedRequest, VerifyHeader, VerifyResponse};
use tonic::{Request, Response, Status};

use crate::caller::Verified;
use crate::copies::Kept;
use crate::limits::{
    READ_BACK_BYTES, READ_BACK_CONTENTS, READ_BACK_STEPS, VERIFIED_BYTES_PER_ANSWER,
    VERIFIED_FAULTS_PER_ANSWER,
};
use crate::service::Inner;
use crate::{Error, VaultService};

#[tonic::async_trait]
impl Maintenance for VaultService {
    async fn verify(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<VerifyResponse>, Status> {
        let signed = request.into_inner();
        let (header, page) = self.blocking(move |inner| inner.page_to_verify(&signed)).await?;
        let mut answer = VerifyResponse::default();
        for kept in page {
            answer.cursor = kept.key();
            if kept.channel != header.channel_id {
                continue;
            }
            let fault = self.check_content(&kept, header.repair).await;
            answer.faults.extend(fault);
            answer.contents += 1;
            answer.bytes += kept.size;
            if answer.bytes >= VERIFIED_BYTES_PER_ANSWER
                || answer.faults.len() >= VERIFIED_FAULTS_PER_ANSWER
            {
                break;
            }
        }
        Ok(Response::new(answer))
    }
}

impl VaultService {
    /// Reads all contents in turn and replaces damaged ones, until the future is dropped. Until damage is found, a record has one
    /// copy less than anybody knows. An object store guards its own data and charges for reads, so it gets one step for each pause.
    pub(crate) async fn keep_reading_back(&self, pause: Duration) {
        let is_on_disk = matches!(self.blocking(|it| it.contents.free_bytes()).await, Ok(Some(_)));
        let mut after = String::new();
        loop {
            tokio::time::sleep(if is_on_disk { pause / READ_BACK_STEPS } else { pause }).await;
            let (page, mut bytes) = (self.0.store.kept_in_turn(&after).unwrap_or_default(), 0);
            for kept in page.iter().take(READ_BACK_CONTENTS) {
                // A known damage has its own, slower repetition.
                if !self.0.is_damaged(&kept.cid) {
                    self.check_content(kept, true).await;
                }
                (after, bytes) = (kept.key(), bytes + kept.size);
                if bytes >= READ_BACK_BYTES {
                    break;
                }
            }
            // One large content uses up several steps.
            let steps = u32::try_from(bytes / READ_BACK_BYTES).unwrap_or(u32::MAX);
            tokio::time::sleep(pause / READ_BACK_STEPS * steps.saturating_sub(1)).await;
        }
    }

    /// Reads a whole ciphertext, and returns what was wrong with it.
    pub(crate) async fn check_content(&self, kept: &Kept, repairs: bool) -> Option<ContentFault> {
        let row = kept.clone();
        let read = self.blocking(move |inner| {
            // It may have been erased or moved since it was listed.
            Ok(inner.contents.verify(row.cid.as_str()).err().filter(|_| inner.still_keeps(&row)))
        });
        let error = read.await.unwrap_or(Some(Error::Damaged));
        self.0.note_damage(&kept.cid, error.is_some());
        let error = error?;
        let (cid, missing) = (kept.cid.to_string(), matches!(error, Error::NoContent));
        let mut fault = ContentFault { cid, missing, ..ContentFault::default() };
        if repairs {
            match self.repair(kept).await {
                Ok(()) => fault.repaired = true,
                Err(reason) => fault.reason = reason,
            }
        }
        self.0.note_damage(&kept.cid, !fault.repaired);
        let ContentFault { cid, repaired, reason, .. } = &fault;
        tracing::warn!(%cid, %error, %repaired, %reason, "a ciphertext failed verification");
        Some(fault)
    }
}

impl Inner {
    fn page_to_verify(&self, signed: &SignedRequest) -> Result<(VerifyHeader, Vec<Kept>), Error> {
        let caller: Verified<VerifyHeader> = self.verify(signed)?;
        self.require_own_operator(&caller)?;
        if caller.header.cursor.is_empty() {
            // New records still count as uploads until the next sweep.
            self.settle_all()?;
        }
        let page = self.store.kept_after(&caller.header.cursor)?;
        Ok((caller.header, page))
    }
}
