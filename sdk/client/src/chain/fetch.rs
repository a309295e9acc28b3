//! Blocks from a node, over Deliver; orderers and peers serve it under two names with the same rules.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use carecord_comm::orderer::atomic_broadcast_client::AtomicBroadcastClient;
use carecord_comm::protos::deliver_client::DeliverClient;
use carecord_comm::{MAX_MESSAGE_BYTES, cause_of_end, requiring_leader};
use carecord_msp::Signer;
use carecord_proto::common::{Block, Envelope, Status};
use carecord_proto::envelope::{SeekHeader, seek_payload};
use carecord_proto::orderer::seek_info::SeekContentType;
use carecord_proto::orderer::{
    SeekInfo, SeekNewest, SeekPosition, SeekSpecified, deliver_response, seek_info, seek_position,
};
use carecord_proto::protos;
use futures::StreamExt;
use futures::stream::BoxStream;
use prost::Message;
use tonic::Streaming;

use crate::codes::Code;
use crate::error::{Failure, Outcome, Symptom};
use crate::session::{Session, unreachable};
use crate::state::{NodeEntry, UserEntry};

const FIRST_ANSWER: Duration = Duration::from_secs(10);

/// Which blocks are wanted; a range that ends beyond the tip fails at the tip instead of waiting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Range {
    /// The newest block.
    Newest,
    /// From the first number to the second, both included.
    Between(u64, u64),
    /// From this number on; what is not there yet is waited for.
    From(u64),
}

/// What either Deliver service answers.
enum Answer {
    Block(Box<Block>),
    /// How it ended, and why if it was not SUCCESS and the node says.
    Status(Status, Option<String>),
}

/// Block `number` of `channel` at `node`.
pub async fn block(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
    number: u64,
) -> Outcome<Block> {
    let mut found = None;
    stream(session, node, channel, Range::Between(number, number), |block| {
        found = Some(block);
        Ok(())
    })
    .await?;
    found.ok_or_else(|| no_block(node, number))
}

/// Hands every block of `range` to `each`, in order; read by the administrator of the node's organisation, or by whoever has keys here.
pub async fn stream(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
    range: Range,
    each: impl FnMut(Block) -> Outcome<()>,
) -> Outcome<()> {
    let reader = session.file().reader(&node.organisation)?;
    stream_as(session, node, reader, channel, range, each).await
}

/// The same, read by `user`.
pub async fn stream_as(
    session: &Session,
    node: &NodeEntry,
    user: &UserEntry,
    channel: &str,
    range: Range,
    each: impl FnMut(Block) -> Outcome<()>,
) -> Outcome<()> {
    read(session, node, user, channel, (range, SeekContentType::Block), each).await
}

/// The same without the transactions, which peers also give to patients and staff. Configuration blocks are whole.
pub async fn headers_as(
    session: &Session,
    node: &NodeEntry,
    user: &UserEntry,
    channel: &str,
    range: Range,
    each: impl FnMut(Block) -> Outcome<()>,
) -> Outcome<()> {
    read(session, node, user, channel, (range, SeekContentType::HeaderWithSig), each).await
}

/// Waits until `node` has block `number`. Returns `None` if it fails or refuses.
pub(super) async fn arrival(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
    number: u64,
) -> Option<()> {
    let reader = session.file().reader(&node.organisation).ok()?;
    let answers =
        open(session, node, reader, channel, Range::From(number), SeekContentType::HeaderWithSig);
    let mut answers = answers.await.ok()?;
    matches!(answers.next().await, Some(Ok(Answer::Block(_)))).then_some(())
}

/// Whether an orderer votes on `channel` and has a leader. An orderer of 0.3.0 also says so while it only follows.
pub async fn has_leader(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<bool> {
    Ok(height_with_leader(session, node, channel).await?.is_some())
}

/// An orderer's height, if [`has_leader`] holds for it.
pub async fn height_with_leader(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
) -> Outcome<Option<u64>> {
    let reader = session.file().reader(&node.organisation)?;
    let seek = seek(
        session.signer(reader)?.as_ref(),
        channel,
        Range::Newest,
        SeekContentType::HeaderWithSig,
    )?;
    let mut client = AtomicBroadcastClient::new(session.connect(node, reader)?)
        .max_decoding_message_size(MAX_MESSAGE_BYTES);
    let stream = client.deliver(requiring_leader(futures::stream::iter([seek]))).await;
    let stream = stream.map_err(|status| unreachable(node, &status))?.into_inner();
    let mut answers = answers_of(stream, of_orderer);
    let mut height = None;
    while let Some(Ok(answer)) = answers.next().await {
        match answer {
            Answer::Block(block) => {
                height = block.header.map(|header| header.number.saturating_add(1));
            }
            Answer::Status(status, _) => return Ok(height.filter(|_| status == Status::Success)),
        }
    }
    Ok(None)
}

async fn read(
    session: &Session,
    node: &NodeEntry,
    user: &UserEntry,
    channel: &str,
    (range, content): (Range, SeekContentType),
    mut each: impl FnMut(Block) -> Outcome<()>,
) -> Outcome<()> {
    let mut answers = open(session, node, user, channel, range, content).await?;
    while let Some(answer) = answers.next().await {
        match answer.map_err(|status| unreachable(node, &status))? {
            Answer::Block(block) => each(*block)?,
            Answer::Status(Status::Success, _) => return Ok(()),
            Answer::Status(status, cause) => {
                let why = cause.map(|cause| format!(": {cause}")).unwrap_or_default();
                return Err(ended(node, user, channel, range, status, &why));
            }
        }
    }
    Err(Failure::new(Code::Deliver, "the stream ended without a status").at(&node.name))
}

/// What a stream means that ended with anything but SUCCESS.
fn ended(
    node: &NodeEntry,
    user: &UserEntry,
    channel: &str,
    range: Range,
    status: Status,
    why: &str,
) -> Failure {
    let failure = match (status, range) {
        (Status::NotFound, Range::Between(first, last)) if first == last => {
            return no_block(node, first);
        }
        (Status::NotFound, _) => {
            let cause = format!("the node has no such blocks of channel {channel}{why}");
            Failure::new(Code::NoBlock, cause)
        }
        (Status::Forbidden, _) => {
            let cause = format!("{} may not read channel {channel} (FORBIDDEN){why}", user.name);
            Failure::new(Code::Refused, cause)
        }
        (status, _) => {
            let name = status.as_str_name();
            let cause = format!("the stream of channel {channel} ended with {name}{why}");
            let symptom = (status == Status::ServiceUnavailable).then_some(Symptom::NoLeader);
            Failure::new(Code::Deliver, cause).showing(symptom)
        }
    };
    failure.at(&node.name)
}

/// What `user` is sent of `range` with the private data that they may have, all answers one after the other as bytes.
pub async fn private(
    session: &Session,
    node: &NodeEntry,
    user: &UserEntry,
    channel: &str,
    range: Range,
) -> Outcome<Vec<u8>> {
    let seek = seek(session.signer(user)?.as_ref(), channel, range, SeekContentType::Block)?;
    let requests = futures::stream::iter([seek]);
    let mut client = DeliverClient::new(session.connect(node, user)?)
        .max_decoding_message_size(MAX_MESSAGE_BYTES);
    let told = async {
        let mut answers = client.deliver_with_private_data(requests).await?.into_inner();
        let mut bytes = Vec::new();
        while let Some(answer) = answers.message().await? {
            bytes.extend(answer.encode_to_vec());
        }
        Ok::<_, tonic::Status>(bytes)
    };
    told.await.map_err(|status| unreachable(node, &status))
}

async fn open(
    session: &Session,
    node: &NodeEntry,
    user: &UserEntry,
    channel: &str,
    range: Range,
    content: SeekContentType,
) -> Outcome<BoxStream<'static, Result<Answer, tonic::Status>>> {
    let signer = session.signer(user)?;
    let seek = seek(signer.as_ref(), channel, range, content)?;
    let connection = session.connect(node, user)?;
    let requests = futures::stream::iter([seek]);
    let answers = async {
        if node.role == "orderer" {
            let mut client =
                AtomicBroadcastClient::new(connection).max_decoding_message_size(MAX_MESSAGE_BYTES);
            let stream = client.deliver(requests).await?.into_inner();
            Ok::<_, tonic::Status>(answers_of(stream, of_orderer))
        } else {
            let mut client =
                DeliverClient::new(connection).max_decoding_message_size(MAX_MESSAGE_BYTES);
            let stream = client.deliver(requests).await?.into_inner();
            Ok(answers_of(stream, of_peer))
        }
    };
    // Who is asked for blocks that are still to come may be silent until there is one.
    let limit = if matches!(range, Range::From(_)) { Duration::MAX } else { FIRST_ANSWER };
    match tokio::time::timeout(limit, answers).await {
        Ok(Ok(answers)) => Ok(answers),
        Ok(Err(status)) => Err(unreachable(node, &status)),
        Err(_) => {
            Err(Failure::new(Code::Deadline, "the node did not answer in time").at(&node.name))
        }
    }
}

fn seek(
    signer: &dyn Signer,
    channel: &str,
    range: Range,
    content: SeekContentType,
) -> Outcome<Envelope> {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let header = SeekHeader {
        channel_id: channel.to_owned(),
        creator: signer.serialized(),
        timestamp: prost_types::Timestamp {
            seconds: i64::try_from(since.as_secs()).unwrap_or(i64::MAX),
            nanos: i32::try_from(since.subsec_nanos()).unwrap_or_default(),
        },
        ..SeekHeader::default()
    };
    let (start, stop) = match range {
        Range::Newest => (newest(), newest()),
        Range::Between(first, last) => (specified(first), specified(last)),
        Range::From(first) => (specified(first), specified(u64::MAX)),
    };
    let behaviour = match range {
        Range::From(_) => seek_info::SeekBehavior::BlockUntilReady,
        _ => seek_info::SeekBehavior::FailIfNotReady,
    };
    let info = SeekInfo {
        start: Some(start),
        stop: Some(stop),
        behavior: behaviour as i32,
        content_type: content as i32,
        ..SeekInfo::default()
    };
    let payload = seek_payload(header, &info);
    let signature =
        signer.sign(&payload).map_err(|error| Failure::new(Code::Certificate, error))?.into();
    Ok(Envelope { payload, signature })
}

fn newest() -> SeekPosition {
    SeekPosition { r#type: Some(seek_position::Type::Newest(SeekNewest {})) }
}

fn specified(number: u64) -> SeekPosition {
    SeekPosition { r#type: Some(seek_position::Type::Specified(SeekSpecified { number })) }
}

/// The answers of a stream, the last one with the cause that its trailers give.
fn answers_of<T: Send + 'static>(
    stream: Streaming<T>,
    answer: fn(T) -> Answer,
) -> BoxStream<'static, Result<Answer, tonic::Status>> {
    let read = move |mut stream: Streaming<T>| async move {
        let Some(message) = stream.message().await? else { return Ok(None) };
        let answer = match answer(message) {
            Answer::Status(status, _) if status != Status::Success => {
                Answer::Status(status, cause_of_end(&mut stream).await)
            }
            answer => answer,
        };
        Ok(Some((answer, stream)))
    };
    futures::stream::try_unfold(stream, read).boxed()
}

fn of_orderer(answer: carecord_proto::orderer::DeliverResponse) -> Answer {
    match answer.r#type {
        Some(deliver_response::Type::Block(block)) => Answer::Block(Box::new(block)),
        Some(deliver_response::Type::Status(status)) => Answer::Status(known(status), None),
        None => Answer::Status(Status::Unknown, None),
    }
}

fn of_peer(answer: protos::DeliverResponse) -> Answer {
    use protos::deliver_response::Type;
    match answer.r#type {
        Some(Type::Block(block)) => Answer::Block(Box::new(block)),
        Some(Type::Status(status)) => Answer::Status(known(status), None),
        Some(_) | None => Answer::Status(Status::Unknown, None),
    }
}

fn known(status: i32) -> Status {
    Status::try_from(status).unwrap_or(Status::Unknown)
}

fn no_block(node: &NodeEntry, number: u64) -> Failure {
    Failure::new(Code::NoBlock, format!("there is no block {number}"))
        .at(&node.name)
        .hint("`carecord block list` shows the height")
}
