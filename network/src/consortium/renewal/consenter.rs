//! The TLS certificate of an orderer, which the channels' configurations name.

use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_ca::Issued;
use carecord_ca::layout::MemberFolder;
use carecord_proto::common::{ConfigGroup, ConfigValue};
use carecord_proto::etcdraft::ConfigMetadata;
use carecord_proto::orderer::ConsensusType;
use carecord_wait::{NotYet, holds, until};
use prost::Message;

use super::{ORDERER, taken};
use crate::admin::configuring::{self, Change};
use crate::admin::participation;
use crate::base::node_config::NodeConfig;
use crate::base::process::Process;
use crate::base::tls_pairs;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::verdict::maintained_channels;
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry, UserEntry};

const PATIENCE: Duration = Duration::from_secs(60);
/// How long an orderer that was just started may take to get its vote: two elections with Fabric's own tick.
const VOTES: Duration = Duration::from_secs(10);
/// What an orderer with a vote calls itself.
const CONSENTER: &str = "consenter";

/// Gives an orderer a TLS certificate: known beside the old one, then named by its channels, then in force.
///
/// Beside a pair that it refuses an orderer takes no other. Then the new one takes that one's place first.
pub(super) async fn renew(
    session: &Session,
    node: &NodeEntry,
    member: &MemberFolder,
    issued: &Issued,
) -> Outcome<()> {
    // What a run before has left half done is finished first: the key in force may have its certificate beside it.
    tls_pairs::finish(&member.tls_certificate(), &member.tls_key())?;
    let config = NodeConfig::load(&node.config_file)?;
    let (before, next) = (taken::counts(node), config.tls.next());
    // The channels may know it under another address; a file that is not its own must not stand for another consenter.
    let is_refused = taken::has_refused_tls(node);
    let files = [&config.tls.certificate, &next.certificate].into_iter().filter(|_| !is_refused);
    let own = Vec::from_iter(files.filter_map(|file| std::fs::read(file).ok()));
    tls_pairs::put(&next.certificate, &next.key, issued)?;
    if is_refused {
        tls_pairs::put(&config.tls.certificate, &config.tls.key, issued)?;
    }
    taken::wait(node, "tls", before.tls).await?;

    let new = Bytes::copy_from_slice(issued.certificate_pem.as_bytes());
    for channel in
        maintained_channels(session).await.into_iter().filter(|c| c.orderers.contains(&node.name))
    {
        let signers = administrators(session, channel)?;
        let change = Change {
            channel: &channel.name,
            signers: &signers,
            nodes: &running(configuring::nodes_of(session, channel)),
            patience: PATIENCE,
            force: false,
        };
        let name_new = |root: &mut ConfigGroup| {
            let old = [named_at(root, node.consenter_address())?, own.clone()].concat();
            exchange(root, &old, &new)
        };
        crate::consortium::reconfiguration::change(session, &change, name_new).await?;
        healthy(session, channel).await?;
    }

    let before = taken::counts(node);
    let (certificate, key) = (member.tls_certificate(), member.tls_key());
    tls_pairs::promote(&certificate, &key)?;
    taken::wait(node, "tls", before.tls).await?;
    for channel in
        maintained_channels(session).await.into_iter().filter(|c| c.orderers.contains(&node.name))
    {
        healthy(session, channel).await?;
    }
    Ok(())
}

/// Who is down reads the configuration when it is started.
fn running(nodes: Vec<&NodeEntry>) -> Vec<&NodeEntry> {
    nodes.into_iter().filter(|node| Process::of_file(&node.pid_file).is_some()).collect()
}

/// Waits a while until all orderers of `node`'s channels vote: while one does not, no certificate of a consenter is
/// exchanged, since the channel could lose its majority in between.
pub(super) async fn all_vote(session: &Session, node: &NodeEntry) -> Outcome<()> {
    let deadline = Instant::now() + VOTES;
    for channel in
        maintained_channels(session).await.into_iter().filter(|c| c.orderers.contains(&node.name))
    {
        for name in &channel.orderers {
            votes(session, session.file().node(name)?, channel, deadline).await?;
        }
    }
    Ok(())
}

async fn votes(
    session: &Session,
    node: &NodeEntry,
    channel: &ChannelEntry,
    deadline: Instant,
) -> Outcome<()> {
    until(deadline, || async {
let runs = Process::of_file(&node.pid_file).is_some();
        let is = match participation::standing(session, node, &channel.name) {
            Ok(standing) if standing.relation == CONSENTER => return Ok(()),
            Ok(standing) => format!("{}, {}", standing.relation, standing.status),
            Err(_) if !runs => "down".to_owned(),
            Err(failure) => failure.cause().to_owned(),
        };
        let name = &node.name;
let channel = &channel.name;
            let cause = format!(
                "{name} has no vote on channel {channel} ({is}), and orderer certificates are replaced only while all consenters vote"
            );
            let failure = Failure::new(Code::Renew, cause).at(name).hint(format!(
                "`carecord orderer status -C {channel}`; start it, or take it out with `carecord orderer remove {name} -C {channel}`"));
Err(if runs { NotYet(failure) } else { failure.into() })
}).await
}

/// Administrators of the organisations that order the channel: they decide who orders.
pub(crate) fn administrators<'a>(
    session: &'a Session,
    channel: &ChannelEntry,
) -> Outcome<Vec<&'a UserEntry>> {
    let mut organisations: Vec<&str> = Vec::new();
    for name in &channel.orderers {
        let organisation = session.file().node(name)?.organisation.as_str();
        if !organisations.contains(&organisation) {
            organisations.push(organisation);
        }
    }
    organisations.into_iter().map(|name| session.file().admin(name)).collect()
}

/// Names `new` wherever a consenter is known by one of `old`.
pub fn exchange(root: &mut ConfigGroup, old: &[Vec<u8>], new: &Bytes) -> Outcome<()> {
    let value = consensus(root)?;
    let (mut kind, mut raft) = decoded(value)?;
    let der = |pem: &[u8]| pem::parse(pem).ok().map(pem::Pem::into_contents);
    let old: Vec<_> = old.iter().filter_map(|pem| der(pem)).collect();
    let same = |pem: &[u8]| der(pem).is_some_and(|der| old.contains(&der));
    let mut found = false;
    for consenter in &mut raft.consenters {
        for named in [&mut consenter.client_tls_cert, &mut consenter.server_tls_cert] {
            if same(named) {
                *named = new.clone();
                found = true;
            }
        }
    }
    if !found {
        return Err(Failure::new(Code::Renew, "no consenter has the orderer's current certificate")
            .hint("if it was replaced by hand, submit a configuration update that names the certificate in the node's files"));
    }
    kind.metadata = raft.encode_to_vec().into();
    value.value = kind.encode_to_vec().into();
    Ok(())
}

/// The certificates by which the channel knows the consenter at `address`; the node's files may hold others by now.
pub(super) fn named_at(root: &mut ConfigGroup, address: &str) -> Outcome<Vec<Vec<u8>>> {
    let consenters = decoded(consensus(root)?)?.1.consenters.into_iter();
    let there = consenters.filter(|it| format!("{}:{}", it.host, it.port) == address);
    Ok(there.flat_map(|it| [it.client_tls_cert.to_vec(), it.server_tls_cert.to_vec()]).collect())
}

fn decoded(value: &ConfigValue) -> Outcome<(ConsensusType, ConfigMetadata)> {
    let unreadable = |error| Failure::new(Code::Renew, format!("the consenters: {error}"));
    let kind = ConsensusType::decode(value.value.clone()).map_err(unreadable)?;
    let raft = ConfigMetadata::decode(kind.metadata.clone()).map_err(unreadable)?;
    Ok((kind, raft))
}

fn consensus(root: &mut ConfigGroup) -> Outcome<&mut ConfigValue> {
    let orderer = root.groups.get_mut("Orderer");
    orderer
        .and_then(|orderer| orderer.values.get_mut("ConsensusType"))
        .ok_or_else(|| Failure::new(Code::Renew, "the configuration has no consensus settings"))
}

/// Waits until the channel has a leader that reaches all its orderers, so that the next one may be touched. Followers talk to
/// each other only when they elect, so what they reach says nothing.
pub(crate) async fn healthy(session: &Session, channel: &ChannelEntry) -> Outcome<()> {
    let wanted = channel.orderers.len() as f64;
    let gauge = |node: &NodeEntry, name: &str| taken::gauge(node, name, &channel.name);
    until(PATIENCE, || async {
        let mut orderers = session.file().nodes_of(ORDERER);
        let settled = orderers.any(|node| {
            gauge(node, "consensus_etcdraft_is_leader") == Some(1.0)
                && gauge(node, "consensus_etcdraft_active_nodes") == Some(wanted)
        });
        holds(settled, || {
            let cause = "no leader reaches all orderers after a certificate was replaced";
            Failure::new(Code::Renew, cause)
                .at(format!("channel {}", channel.name))
                .hint("bring all orderers of the channel up, then run the command again")
        })
    })
    .await
}
