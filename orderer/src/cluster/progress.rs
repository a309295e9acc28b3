//! How consenters tell each other how far their data is, before one with new data starts Raft.
//!
//! Place in the flow: the report is a header of every answer to `Cluster.Blocks`. To get only the report, a node asks for
//! an empty range of blocks.

use std::time::Duration;

use carecord_consensus::onboarding::{Answer, Progress};
use carecord_proto::carecord::orderer::BlocksRequest;
use tonic::metadata::MetadataMap;

use super::Links;
use crate::Error;

/// The header: height, reach of the Raft log, and 1 or 0 for whether the node may vote, separated by spaces.
const HEADER: &str = "carecord-progress";
/// The header with [`Reply::unconfirmed_height`].
const UNCONFIRMED: &str = "carecord-unconfirmed-height";
/// How long a consenter may take to answer.
const TIMEOUT: Duration = Duration::from_secs(3);
/// An earlier version sends no report. It is assumed to hold the chain, so that no second Raft log starts beside its own.
const UNREPORTED: Progress = Progress { height: 0, log_reach: u64::MAX, votes: true };

/// What a consenter has replied.
#[derive(Clone, Copy)]
pub(crate) struct Reply {
    pub(crate) answer: Answer,
    /// How many blocks it has stored, if its data is new. Earlier versions do not report this.
    pub(crate) unconfirmed_height: Option<u64>,
}

/// Adds this node's report to an answer.
pub(super) fn write(
    progress: Progress,
    unconfirmed_height: Option<u64>,
    headers: &mut MetadataMap,
) {
    if let Some(height) = unconfirmed_height {
        headers.insert(UNCONFIRMED, height.into());
    }
    let text = format!("{} {} {}", progress.height, progress.log_reach, u8::from(progress.votes));
    if let Ok(value) = text.parse() {
        headers.insert(HEADER, value);
    }
}

fn read(headers: &MetadataMap) -> Option<Progress> {
    let mut numbers = headers.get(HEADER)?.to_str().ok()?.split(' ').map(str::parse::<u64>);
    let mut next = || numbers.next()?.ok();
    Some(Progress { height: next()?, log_reach: next()?, votes: next()? == 1 })
}

/// Asks the consenter at `address`, with each of this node's certificates until one is known there.
pub(crate) async fn ask(links: &Links, channel: &str, address: &str) -> Reply {
    for attempt in 0..links.certificates() {
        match tokio::time::timeout(TIMEOUT, ask_once(links, channel, address, attempt)).await {
            Ok(Ok(reply)) => return reply,
            Ok(Err(error)) if error.is_stranger() => {}
            Ok(Err(_)) | Err(_) => {
                return Reply { answer: Answer::Unreachable, unconfirmed_height: None };
            }
        }
    }
    Reply { answer: Answer::Absent, unconfirmed_height: None }
}

async fn ask_once(
    links: &Links,
    channel: &str,
    address: &str,
    attempt: usize,
) -> Result<Reply, Error> {
    let request = BlocksRequest { channel: channel.to_owned(), start: 1, end: 0 };
    let answer = links.client(channel, address, attempt)?.blocks(request).await?;
    let headers = answer.metadata();
    Ok(Reply {
        answer: Answer::Joined(read(headers).unwrap_or(UNREPORTED)),
        unconfirmed_height: headers.get(UNCONFIRMED).and_then(|it| it.to_str().ok()?.parse().ok()),
    })
}
