//! The TLS certificate of a host's orderer: the next one lies beside it until the members have signed for it.

use bytes::Bytes;

use super::consenter::{exchange, named_at};
use super::{Issuer, Renewed, sign_anew, taken, until};
use crate::admin::configuring::{self, Current, Proposal};
use crate::base::node_config::NodeConfig;
use crate::base::tls_pairs;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::verdict::maintained_channels;
use crate::session::Session;
use crate::state::{NodeEntry, read_text};

/// Makes the next certificates unless they wait already; answers the update for the first channel that does not name them.
pub async fn propose(
    session: &Session,
    node: &NodeEntry,
    days: Option<u32>,
) -> Outcome<(Current, Proposal)> {
    let next = NodeConfig::load(&node.config_file)?.tls.next();
    if !next.key.exists() {
        let before = taken::counts(node);
        tls_pairs::put(&next.certificate, &next.key, &sign_anew(session, node, days).await?.1.tls)?;
        taken::wait(node, "tls", before.tls).await?;
    }
    let certificate = Bytes::from(read_text(&next.certificate)?);
    let current = lacking(session, node, &certificate).await?.ok_or_else(|| {
        Failure::new(
            Code::ConfigSame,
            "no channel still needs an update for the orderer's next certificate",
        )
        .at(&node.name)
        .hint(format!("`carecord cert renew --node {}` activates it", node.name))
    })?;
    let update = configuring::edited(&current, |root| {
        let old = named_at(root, node.consenter_address())?;
        exchange(root, &old, &certificate)
    })?;
    let title = format!("the orderer of {} has a new certificate", node.organisation);
    let proposal =
        Proposal { channel: current.channel.clone(), title, update, signatures: Vec::new() };
    Ok((current, proposal))
}

/// Puts the next certificate in force, once every channel names it.
pub(super) async fn finish(session: &Session, node: &NodeEntry) -> Outcome<Renewed> {
    crate::consortium::homes::members::settle(session).await?;
    let tls = NodeConfig::load(&node.config_file)?.tls;
    let next = read_text(&tls.next().certificate).unwrap_or_default();
    if let Some(current) = lacking(session, node, next.as_bytes()).await? {
        let name = &node.name;
        let cause = format!(
            "channel {} must first be updated with the orderer's next certificate, signed by a majority of the members",
            current.channel
        );
        return Err(Failure::new(Code::Renew, cause).at(name).hint(format!(
            "`carecord cert renew --node {name} --out FILE` writes the update. When it is committed, run this command again"
        )));
    }
    let before = taken::counts(node);
    tls_pairs::promote(&tls.certificate, &tls.key)?;
    taken::wait(node, "tls", before.tls).await?;
    Ok(Renewed { unix_s: until(&next), from: Issuer::Ca })
}

/// The first channel of `node` that does not know it by `certificate`.
async fn lacking(
    session: &Session,
    node: &NodeEntry,
    certificate: &[u8],
) -> Outcome<Option<Current>> {
    for channel in
        maintained_channels(session).await.into_iter().filter(|it| it.orderers.contains(&node.name))
    {
        let current =
            configuring::current(session, channel, session.file().admin(&node.organisation)?)
                .await?;
        let mut root = current.bundle.config().channel_group.clone().unwrap_or_default();
        if named_at(&mut root, node.consenter_address())?.iter().any(|named| named != certificate) {
            return Ok(Some(current));
        }
    }
    Ok(None)
}
