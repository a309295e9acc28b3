//! An operator's check of the ciphertexts in their own organisation's vault.

use carecord_comm::vault::maintenance_client::MaintenanceClient;
use carecord_proto::carecord::vault::{VerifyHeader, VerifyResponse};

use super::{Vault, failed, header};
use crate::Error;

impl Vault {
    /// Has the vault verify its next ciphertexts. With `repair`, it replaces bad ones with other vaults' copies.
    ///
    /// Start with an empty `cursor`, and repeat with each response's cursor until that is empty.
    pub async fn verify_page(&self, cursor: &str, repair: bool) -> Result<VerifyResponse, Error> {
        let signed = self.sign(&header!(
            self,
            "Verify",
            VerifyHeader { cursor: cursor.to_owned(), repair }
        ))?;
        let mut client = MaintenanceClient::new(self.connection(self.lines.current()));
        let answer = self.lines.unless_silent(client.verify(signed)).await;
        let answer = answer.unwrap_or_else(|| Err(tonic::Status::unavailable("no answer")));
        Ok(answer.map_err(failed)?.into_inner())
    }
}
