//! A registrar has a vault of the own home channel fetch an arriving patient's key shares and ciphertexts.

use carecord_comm::vault::moves_client::MovesClient;
use carecord_health::moves::PatientMove;
use carecord_proto::carecord::vault::ReceiveHeader;
use tonic::Status;

use super::{Vault, failed, header};
use crate::Error;
use crate::lines::is_out_of_service;

impl Vault {
    /// Succeeds once the vault has everything. `round` is the one that its ledger must have accepted, or 0.
    pub(crate) async fn receive_patient(
        &self,
        moving: &PatientMove,
        round: u64,
        finished: bool,
    ) -> Result<(), Error> {
        let signed = self.sign(&header!(
            self,
            "Receive",
            ReceiveHeader {
                patient_id: moving.patient.to_string(),
                destination: moving.destination.clone(),
                round,
                finished
            }
        ))?;
        let mut failure = Status::unavailable("no answer");
        for (connection, presence) in self.lines.all() {
            match presence
                .unless_silent(MovesClient::new(connection.clone()).receive(signed.clone()))
                .await
            {
                Some(Err(status)) if is_out_of_service(&status) => failure = status,
                Some(answer) => return answer.map(drop).map_err(failed),
                None => {}
            }
        }
        Err(failed(Status::unavailable(format!("vault {}: {}", self.name, failure.message()))))
    }
}
