//! Both ends of the call `Cluster.Readmit` (decision 84).

use std::time::Duration;

use bytes::Bytes;
use carecord_consensus::NodeId;
use carecord_consensus::readmission::{LogEnd, Report};
use carecord_proto::carecord::orderer::{ReadmitReport, ReadmitRequest, ReadmitResponse};
use tokio::sync::oneshot;
use tonic::Status;

use super::Links;
use crate::Error;
use crate::channel::{Input, Shared};
use crate::storage::Incarnation;

/// How long a consenter may take to answer.
const TIMEOUT: Duration = Duration::from_secs(3);

/// The highest epoch that the consenter at `address` has accepted from this node, and its report if that is `epoch` now.
pub(crate) async fn ask(
    links: &Links,
    shared: &Shared,
    address: &str,
    epoch: u64,
) -> Result<(u64, Option<Report>), Error> {
    let incarnation = Bytes::copy_from_slice(shared.greeting.incarnation().bytes());
    let request = ReadmitRequest { channel: shared.name.clone(), epoch, incarnation };
    let mut answer = Err(Error::NoCertificate);
    for attempt in 0..links.certificates() {
        let mut client = links.client(&shared.name, address, attempt)?;
        let call = tokio::time::timeout(TIMEOUT, client.readmit(request.clone())).await;
        answer =
            call.unwrap_or_else(|_| Err(Status::unavailable("no answer"))).map_err(Error::from);
        if !answer.as_ref().is_err_and(Error::is_stranger) {
            break;
        }
    }
    let ReadmitResponse { epoch, report } = answer?.into_inner();
    let report = report.map(|ReadmitReport { term, log_term, log_index, members }| Report {
        term,
        log: LogEnd { term: log_term, index: log_index },
        members,
    });
    Ok((epoch, report))
}

/// Pins the caller's new life, and reports what the core knows after the last message of its earlier one.
pub(super) async fn answer(
    shared: &Shared,
    node: NodeId,
    request: &ReadmitRequest,
) -> Result<ReadmitResponse, Status> {
    let unfit = || Status::unavailable("it does not vote, or has new data itself");
    let incarnation = Incarnation::from_bytes(&request.incarnation)
        .ok_or_else(|| Status::invalid_argument("no incarnation"))?;
    if shared.greeting.own().is_none_or(|own| own == node) || shared.has_new_data() {
        return Err(unfit());
    }
    let fenced = shared.fence.write().await;
    let is_newest = shared.pins.readmit(node, (incarnation, request.epoch));
    drop(fenced);
    if !is_newest.map_err(|error| Status::unavailable(error.to_string()))? {
        return Ok(ReadmitResponse { epoch: shared.pins.epoch(node), report: None });
    }
    let (reply, replied) = oneshot::channel();
    shared.inbox.send(Input::Fence { node, reply }).await;
    let Report { term, log, members } = replied.await.ok().flatten().ok_or_else(unfit)?;
    let report = ReadmitReport { term, log_term: log.term, log_index: log.index, members };
    Ok(ReadmitResponse { epoch: request.epoch, report: Some(report) })
}
