//! An operator's check of every ciphertext that this vault keeps, one page for each request.

use carecord_comm::vault::maintenance_server::Maintenance;
use carecord_proto::carecord::vault::{ContentFault, SignedRequest, VerifyHeader, VerifyResponse};
use tonic::{Request, Response, Status};

use crate::caller::Verified;
use crate::copies::Kept;
use crate::limits::{VERIFIED_BYTES_PER_ANSWER, VERIFIED_FAULTS_PER_ANSWER};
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
