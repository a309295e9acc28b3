//! Streams of filtered blocks and of events, also those that are open when their reader is suspended.

use std::time::Duration;

use carecord::chain;
use carecord::clock::now_unix_s;
use carecord::session::Session;
use carecord::state::{NodeEntry, UserEntry};
use carecord_comm::protos::deliver_client::DeliverClient;
use carecord_proto::common::{Envelope, Status};
use carecord_proto::envelope::{SeekHeader, seek_payload};
use carecord_proto::orderer::{SeekInfo, SeekPosition, SeekSpecified, seek_position};
use carecord_proto::protos::{DeliverResponse, deliver_response::Type};
use carecord_sdk::events::From;
use futures::{StreamExt, TryStreamExt, stream};
use tonic::Streaming;

use super::expected::Kind;
use super::scene::{MAIN, Scene};
use super::{Report, Result};

/// How long something that must arrive is waited for.
const PATIENCE: Duration = Duration::from_secs(60);

pub(super) async fn soon<T>(work: impl Future<Output = T>) -> Result<T> {
    Ok(tokio::time::timeout(PATIENCE, work).await?)
}

/// Filtered blocks, or else blocks with private data, from `first` on.
pub(super) async fn deliver(
    session: &Session,
    (peer, user): (&NodeEntry, &UserEntry),
    (channel, first): (&str, u64),
    is_filtered: bool,
) -> Result<Streaming<DeliverResponse>> {
    let signer = session.signer(user)?;
    let header = SeekHeader {
        channel_id: channel.to_owned(),
        creator: signer.serialized(),
        timestamp: prost_types::Timestamp { seconds: now_unix_s(), nanos: 0 },
        ..SeekHeader::default()
    };
    let at = |number| {
        Some(SeekPosition {
            r#type: Some(seek_position::Type::Specified(SeekSpecified { number })),
        })
    };
    let seek = SeekInfo { start: at(first), stop: at(u64::MAX), ..SeekInfo::default() };
    let payload = seek_payload(header, &seek);
    let seek = Envelope { signature: signer.sign(&payload)?.into(), payload };
    let seeks = stream::iter([seek]).chain(stream::pending());
    let mut client = DeliverClient::new(session.connect(peer, user)?);
    let answer = match is_filtered {
        true => client.deliver_filtered(seeks).await?,
        false => client.deliver_with_private_data(seeks).await?,
    };
    Ok(answer.into_inner())
}

/// The next block of a stream; `None` if the reader is refused.
pub(super) async fn next_block(blocks: &mut Streaming<DeliverResponse>) -> Result<Option<Type>> {
    match soon(blocks.message()).await??.and_then(|answer| answer.r#type) {
        Some(Type::Status(status)) if status == Status::Forbidden as i32 => Ok(None),
        ended @ (None | Some(Type::Status(_))) => {
            Err(format!("the stream ended: {ended:?}").into())
        }
        block => Ok(block),
    }
}

/// Suspends the readers who are meant to be, on the main channel only, while one of them has streams open on each channel.
pub(super) async fn across_suspension(scene: &Scene, report: &mut Report) -> Result<()> {
    let (session, file) = (&scene.session, scene.session.file());
    let mut open = Vec::new();
    for stage in &scene.stages {
        let name = if stage.is_circle { "suspended-clerk" } else { "suspended-doctor" };
        let user = file.user(name)?;
        let peer = file.peer_of(&user.organisation)?;
        let newest = chain::height(session, peer, &stage.channel).await? - 1;
        let mut blocks = deliver(session, (peer, user), (&stage.channel, newest), true).await?;
        next_block(&mut blocks).await?.ok_or("a stream was refused before the suspension")?;
        let network = session.gateway(user, None)?.network(&stage.channel);
        let events = network.chaincode_events("health", From::default()).await?;
        open.push((format!("{name} on {}", stage.label), blocks, Box::pin(events)));
    }
    for actor in scene.cast.iter().filter(|actor| actor.kind == Kind::Suspended) {
        let registrar = session.gateway(file.registrar(&actor.user.organisation)?, None)?;
        let id = actor.id.as_ref().ok_or("only registered people can be suspended")?;
        let health = registrar.network(MAIN).contract("health");
        health.submit("identity:Suspend", [id.to_string()]).await?;
    }
    scene.settle().await?;
    scene.new_plan()?;
    if scene.stages.iter().any(|stage| stage.is_home) {
        scene.add_at_home().await?;
    }
    scene.settle().await?;
    for (who, mut blocks, mut events) in open {
        let block = next_block(&mut blocks).await.map(|block| block.is_some());
        report.note(&format!("{who}: filtered blocks after the suspension"), false, block);
        let event = soon(events.try_next()).await.and_then(|next| match next {
            Err(error) if error.to_string().contains("suspended") => Ok(false),
            next => Ok(next?.is_some()),
        });
        report.note(&format!("{who}: events after the suspension"), false, event);
    }
    Ok(())
}
