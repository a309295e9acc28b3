//! A request can wait for the transaction on which it rests, which saves its client a round trip (decision 77).

use carecord_comm::AFTER;
use carecord_proto::carecord::vault::SignedRequest;
use tonic::{Request, Status};

use crate::caller::Header;
use crate::limits::TRANSACTION_WAIT;
use crate::{Error, VaultService};

const BEHIND: &str = "the vault's peer has not committed the transaction yet";

impl VaultService {
    /// Serves a request once the peer has the transaction that its header [`AFTER`] names.
    pub(crate) async fn after_commit<H: Header, T, F: Future<Output = Result<T, Status>>>(
        &self,
        request: Request<SignedRequest>,
        serve: impl FnOnce(SignedRequest) -> F,
    ) -> Result<T, Status> {
        let (metadata, _, signed) = request.into_parts();
        let Some(tx_id) = metadata.get(AFTER) else { return serve(signed).await };
        let answer = match self.commits::<H>(&signed, tx_id.to_str().unwrap_or_default()).await {
            Ok(true) => serve(signed).await,
            // This is no refusal, so auditors do not see it.
            Ok(false) => return Err(Status::unavailable(BEHIND)),
            Err(status) => Err(status),
        };
        answer.map_err(|mut status| {
            status.metadata_mut().insert(AFTER, tx_id.clone());
            status
        })
    }

    async fn commits<H: Header>(
        &self,
        signed: &SignedRequest,
        tx_id: &str,
    ) -> Result<bool, Status> {
        let header = H::decode(signed.request.clone()).map_err(|_| Error::Malformed("header"))?;
        let (ledger, channel) = (&self.0.ledger, header.channel());
        // Subscribing first means that no block can slip in between the look and the wait.
        let heights = ledger.heights(channel);
        if ledger.has_transaction(channel, tx_id) {
            return Ok(true);
        }
        // A stranger may neither hold a request open nor learn that the transaction is missing.
        let signed = signed.clone();
        self.blocking(move |inner| inner.verify::<H>(&signed).map(drop)).await?;
        let Some(mut heights) = heights else { return Ok(false) };
        let arrives = async {
            while heights.changed().await.is_ok() {
                if ledger.has_transaction(channel, tx_id) {
                    return true;
                }
            }
            false
        };
        Ok(tokio::time::timeout(TRANSACTION_WAIT, arrives).await.unwrap_or(false))
    }
}
