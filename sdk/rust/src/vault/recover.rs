//! An operator has their own organisation's vault recover its key shares of a home channel.

use carecord_comm::vault::recovery_client::RecoveryClient;
use carecord_proto::carecord::vault::{RecoverHeader, RecoverResponse};

use super::{Vault, failed, header};
use crate::Error;

impl Vault {
    /// Has the vault recover the next records' key shares and ciphertexts from the two other holders.
    ///
    /// Start with an empty `cursor`, and repeat with each response's cursor until that is empty.
    pub async fn recover_page(&self, cursor: &str) -> Result<RecoverResponse, Error> {
        let signed =
            self.sign(&header!(self, "Recover", RecoverHeader { cursor: cursor.to_owned() }))?;
        let mut client = RecoveryClient::new(self.connection(self.lines.current()));
        let answer = self.lines.unless_silent(client.recover(signed)).await;
        let answer = answer.unwrap_or_else(|| Err(tonic::Status::unavailable("no answer")));
        Ok(answer.map_err(failed)?.into_inner())
    }
}
