//! Whether a chaincode service is there to be called: a definition is in force also when its program does not run.

use futures::future::join_all;

use crate::admin::configuring;
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry};

/// What every chaincode of Fabric's contract API answers, and others refuse; either shows that they run.
const QUESTION: &str = "org.hyperledger.fabric:GetMetadata";
/// How peers begin when they did not get as far as calling.
const NOT_LAUNCHED: &str = "could not launch chaincode";
const NOT_INITIALISED: &str = "must call as init first";

/// The peers of `channel` that cannot reach the program of chaincode `name`, each with its reason.
pub async fn unreached(session: &Session, channel: &ChannelEntry, name: &str) -> Vec<String> {
    let peers =
        crate::admin::member_status::answering(session, session.file().peers_on(channel).collect())
            .await
            .into_iter();
    let asked = join_all(peers.map(|peer| ask(session, peer, &channel.name, name))).await;
    asked.into_iter().flatten().collect()
}

/// Whether the committed version of chaincode `name` refuses calls until it gets its init call.
pub(crate) async fn awaits_init(session: &Session, channel: &ChannelEntry, name: &str) -> bool {
    let Some(peer) = session.file().peers_on(channel).find(|peer| peer.is_here()) else {
        return false;
    };
    matches!(super::deploy::in_force(session, channel, name).await, Ok(Some(it)) if it.init_required)
        && message(session, peer, &channel.name, name)
            .await
            .is_some_and(|it| it.contains(NOT_INITIALISED))
}

async fn message(session: &Session, peer: &NodeEntry, channel: &str, name: &str) -> Option<String> {
    let admin = session.file().reader(&peer.organisation).ok()?;
    let answer =
        configuring::call(session, peer, admin, channel, name, vec![QUESTION.into()]).await.ok()?;
    Some(answer.response?.message)
}

async fn ask(session: &Session, peer: &NodeEntry, channel: &str, name: &str) -> Option<String> {
    let text = message(session, peer, channel, name).await?;
    let reason = &text[text.find(NOT_LAUNCHED)?..];
    Some(format!("{}: {reason}", peer.name))
}
