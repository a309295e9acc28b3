//! A vault compares the records that it holds with the other holders, and recovers what it lacks (decisions 83 and 86).
//!
//! ```text
//! agenda ──► reconcile ──► Compare at each other holder ──► merge their rows ──► fetch ciphertexts
//! ```
//!
//! A vault writes only what it has asked for. An operator's `Recover` runs the same steps at once.

pub(crate) mod agenda;
mod compare;
mod contents;
mod generations;
mod holding;
mod merge;
mod parts;
pub(crate) mod pending;
pub(crate) mod reconcile;
pub(crate) mod refresh;
mod release;
pub(crate) mod shares;
pub(crate) mod spares;

use carecord_comm::vault::recovery_server::Recovery;
use carecord_proto::carecord::vault::{
    CompareResponse, PartsResponse, RecoverHeader, RecoverResponse, SignedRequest,
};
use tonic::{Request, Response, Status};

use crate::VaultService;
use crate::caller::Verified;
use crate::requests::{id, unless_empty};

#[tonic::async_trait]
impl Recovery for VaultService {
    async fn recover(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<RecoverResponse>, Status> {
        let signed = request.into_inner();
        let caller: Verified<RecoverHeader> = self.blocking(move |it| it.verify(&signed)).await?;
        self.0.require_own_operator(&caller)?;
        let RecoverHeader { channel_id, cursor, .. } = caller.header;
        let (report, last) = self.check_page(&channel_id, unless_empty(cursor, id)?).await?;
        if let Some(failure) = report.failure {
            return Err(Status::unavailable(failure));
        }
        let cursor = last.map(|it| it.to_string()).unwrap_or_default();
        let (recovered, missing) = (report.recovered, report.missing);
        Ok(Response::new(RecoverResponse { recovered, missing, cursor }))
    }

    async fn compare(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<CompareResponse>, Status> {
        self.answer_comparison(request.into_inner()).await.map(Response::new)
    }

    async fn parts(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<PartsResponse>, Status> {
        let signed = request.into_inner();
        self.blocking(move |inner| inner.parts(&signed)).await.map(Response::new)
    }
}
