//! An organisation's vaults are replicas, and each accepts a request that is signed for another (decision 60).

use std::sync::Arc;

use carecord_comm::vault::replication_client::ReplicationClient;
use carecord_proto::carecord::vault::{GetResponse, ReplicasHeader};
use tonic::transport::Channel;
use tonic::{Status, Streaming};

use super::{Vault, failed, header};
use crate::Error;
use crate::lines::{Lines, is_out_of_service};

/// How often one transfer may move to another replica.
pub(crate) const FAILOVERS_MAX: usize = 3;

/// A part of a ciphertext that is being received. It continues at another replica if its own fails.
pub(super) struct Download<'a> {
    vault: &'a Vault,
    cid: &'a str,
    offset: u64,
    /// Where it ends, unless that is the end of the ciphertext.
    end: Option<u64>,
    line: usize,
    stream: Streaming<GetResponse>,
}

impl Vault {
    /// The addresses of the replicas that have all of this vault's data. Only operators of its organisation may ask.
    pub async fn replicas_in_sync(&self) -> Result<Vec<String>, Error> {
        let signed = self.sign(&header!(self, "Replicas", ReplicasHeader {}))?;
        let mut client = ReplicationClient::new(self.connection(self.lines.current()));
        Ok(client.replicas(signed).await.map_err(failed)?.into_inner().in_sync)
    }

    /// The same vault, reached at any of these replicas.
    pub(crate) fn over(self, lines: Arc<Lines>) -> Self {
        Self { lines, ..self }
    }

    /// Each replica by itself.
    pub(super) fn replicas(&self) -> Vec<Self> {
        let only = |line| self.clone().over(Arc::new(Lines::to(self.connection(line))));
        (0..self.lines.all().len()).map(only).collect()
    }

    pub(super) fn connection(&self, line: usize) -> Channel {
        self.lines.all()[line].0.clone()
    }

    /// The result of a transfer on `line`, or `None` if that replica has failed and another one answers.
    pub(super) async fn unless_failed_over<T>(
        &self,
        line: usize,
        transfer: impl Future<Output = Result<T, Status>>,
    ) -> Result<Option<T>, Error> {
        let mut transfer = Box::pin(transfer);
        loop {
            let failure = tokio::select! {
                biased;
                result = &mut transfer => match result {
                    Err(status) if self.lines.are_several() && is_out_of_service(&status) => Some(status),
                    result => return result.map(Some).map_err(failed),
                },
                () = self.lines.all()[line].1.silence(), if self.lines.are_several() => None,
            };
            // Any small request finds the replica that answers.
            if Box::pin(self.custodian_key()).await.is_ok() && self.lines.current() != line {
                return Ok(None);
            }
            if let Some(status) = failure {
                return Err(failed(status));
            }
        }
    }
}

impl<'a> Download<'a> {
    /// Asks for `length` bytes from `offset`, or for all to the end if `length` is 0.
    pub(super) async fn begin(
        vault: &'a Vault,
        cid: &'a str,
        offset: u64,
        length: u64,
    ) -> Result<Self, Error> {
        let stream = Box::pin(vault.part(cid, offset, length)).await?;
        let (end, line) = ((length > 0).then_some(offset + length), vault.lines.current());
        Ok(Self { vault, cid, offset, end, line, stream })
    }

    pub(super) async fn next(&mut self) -> Result<Option<GetResponse>, Error> {
        for _ in 0..=FAILOVERS_MAX {
            let next = self.vault.unless_failed_over(self.line, self.stream.message());
            if let Some(part) = next.await? {
                self.offset += part.as_ref().map_or(0, |part| part.chunk.len() as u64);
                return Ok(part);
            }
            let left = self.end.map(|end| end.saturating_sub(self.offset));
            if left == Some(0) {
                return Ok(None);
            }
            *self = Self::begin(self.vault, self.cid, self.offset, left.unwrap_or(0)).await?;
        }
        Err(no_steady_replica())
    }
}

/// The error after [`FAILOVERS_MAX`] failovers.
pub(crate) fn no_steady_replica() -> Error {
    failed(Status::unavailable("no replica of the vault stayed reachable"))
}
