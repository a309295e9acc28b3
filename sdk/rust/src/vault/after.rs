//! Sending a request. A vault believes only its own peer, so a request that rests on a new transaction waits for it there (decision 77).

use std::sync::Arc;

use carecord_comm::vault::vault_client::VaultClient;
use carecord_comm::{AFTER, MAX_MESSAGE_BYTES};
use tonic::metadata::AsciiMetadataValue;
use tonic::transport::Channel;
use tonic::{Request, Status};

use super::Vault;
use crate::error::is_cut_off;
use crate::{Commit, Error, Gateway};

impl Vault {
    /// The same vault, which serves requests for key shares and cards only once its peer has a committed transaction.
    ///
    /// An empty id stands for a transaction of an earlier call, which is not waited for.
    pub fn after(self, tx_id: &str) -> Self {
        Self { after: tx_id.to_owned(), ..self }
    }

    /// Sends a request to whichever replica answers.
    pub(super) async fn ask<M: Clone, T, F: Future<Output = Result<T, Status>>>(
        &self,
        message: M,
        method: impl Fn(VaultClient<Channel>, Request<M>) -> F,
    ) -> Result<T, Status> {
        let after = self.after.parse().ok().filter(|it: &AsciiMetadataValue| !it.is_empty());
        let send = |to| {
            let mut request = Request::new(message.clone());
            if let Some(tx_id) = &after {
                request.metadata_mut().insert(AFTER, tx_id.clone());
            }
            method(VaultClient::new(to).max_decoding_message_size(MAX_MESSAGE_BYTES), request)
        };
        match self.lines.ask(&send).await {
            Err(status) if after.is_some() && may_be_early(&status) => {}
            answer => return answer,
        }
        Box::pin(self.commit_status()).await?;
        self.lines.ask(&send).await
    }

    async fn commit_status(&self) -> Result<(), Status> {
        let mut gateway = Gateway::new(self.connection(0), Arc::clone(&self.signer));
        gateway.lines = Arc::clone(&self.lines);
        match Commit::new(gateway.network(&self.channel_id), &self.after).wait_valid().await {
            Ok(_) => Ok(()),
            Err(Error::Gateway { status, .. }) => Err(*status),
            Err(error) => Err(Status::failed_precondition(error.to_string())),
        }
    }
}

/// Whether the answer is from a peer that is far behind, or of a release that does not wait.
fn may_be_early(status: &Status) -> bool {
    !status.metadata().contains_key(AFTER) && !is_cut_off(status)
}
