//! An administrator's view of what a vault has lost for good.

use carecord_comm::vault::maintenance_client::MaintenanceClient;
use carecord_proto::carecord::vault::{
    Acknowledge, Loss, LossesHeader, LossesResponse, losses_header::Step,
};

use super::{Vault, failed, header};
use crate::Error;

/// Records that a vault acknowledges in one request.
const RECORDS_PER_REQUEST: usize = 250;

impl Vault {
    /// The next records that the vault cannot complete, or whose loss is acknowledged.
    ///
    /// Start with an empty `cursor`, and repeat with each response's cursor until that is empty.
    pub async fn losses_page(&self, cursor: &str) -> Result<LossesResponse, Error> {
        self.losses(Step::List(cursor.to_owned())).await
    }

    /// Acknowledges that records are lost for good. The vault refuses one that may still be repaired. Idempotent.
    pub async fn acknowledge_losses(
        &self,
        records: &[String],
        reason: &str,
    ) -> Result<Vec<Loss>, Error> {
        let mut losses = Vec::new();
        for ids in records.chunks(RECORDS_PER_REQUEST) {
            let asked = Acknowledge { record_ids: ids.to_vec(), reason: reason.to_owned() };
            losses.extend(self.losses(Step::Acknowledge(asked)).await?.losses);
        }
        Ok(losses)
    }

    async fn losses(&self, step: Step) -> Result<LossesResponse, Error> {
        let signed = self.sign(&header!(self, "Losses", LossesHeader { step: Some(step) }))?;
        let mut client = MaintenanceClient::new(self.connection(self.lines.current()));
        let answer = self.lines.unless_silent(client.losses(signed)).await;
        let answer = answer.unwrap_or_else(|| Err(tonic::Status::unavailable("no answer")));
        Ok(answer.map_err(failed)?.into_inner())
    }
}
