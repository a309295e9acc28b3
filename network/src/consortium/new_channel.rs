//! One more channel of a network that runs, and lies in one folder.

use std::time::{Duration, Instant};

use carecord_channel::genesis::{
    ChannelLevel, ChannelSpec, OrganizationSpec, edited_genesis_block,
};
use carecord_health::home;
use carecord_msp::keystore;
use carecord_proto::block;
use carecord_proto::common::{Block, ConfigGroup};
use carecord_proto::msp::MspConfig;
use carecord_proto::protos::AnchorPeer;
use carecord_wait::{NotYet, until};
use prost::Message;

use crate::admin::configuring::{Current, consenters};
use crate::admin::participation;
use crate::base::topology::Topology;
use crate::codes::Code;
use crate::consortium::homes::config::Wanted;
use crate::error::{Failure, Outcome, Symptom};
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkFile, NodeEntry, OrganisationEntry, replace_file};

const NONCE_BYTES: usize = 24;

/// Makes the channel, and waits until all its nodes serve it; may be repeated until it stands in the network's file.
pub async fn create_channel(
    session: &Session,
    entry: &ChannelEntry,
    patience: Duration,
) -> Outcome<()> {
    let block = first_block(session, entry, known(session, entry).await?.as_ref())?;
    for name in &entry.orderers {
        participation::answers(session, session.file().node(name)?)?;
    }
    replace_file(&entry.genesis_file, &block.encode_to_vec())?;
    for name in &entry.orderers {
        match participation::join(session, session.file().node(name)?, &block.encode_to_vec()) {
            // An earlier try got as far as this, with the same block.
            Err(failure) if failure.shows(Symptom::AlreadyJoined) => {}
            joined => joined?,
        }
    }
    let peers: Vec<_> = session.file().peers_on(entry).collect();
    for node in &peers {
        crate::admin::configuring::join_peer(
            session,
            node,
            session.file().admin(&node.organisation)?,
            &block,
        )
        .await?;
    }
    let mut file = session.dir().read()?;
    file.channels.push(entry.clone());
    if carecord_health::circle::parent(&entry.name).is_some() {
        file.chaincodes.push(crate::consortium::circles::health_in(&entry.name));
    }
    session.dir().write(&file)?;
    let deadline = Instant::now() + patience;
    let orderers = entry.orderers.iter().map(|name| session.file().node(name));
    for node in orderers.chain(peers.into_iter().map(Ok)) {
        served(session, node?, &entry.name, deadline).await?;
    }
    Ok(())
}

/// The configuration from which a new channel takes its organisations: a circle's parent's, else the first channel's if that answers.
async fn known(session: &Session, entry: &ChannelEntry) -> Outcome<Option<Current>> {
    let (file, parent) = (session.file(), home::or_circle_parent(&entry.name));
    let read = async {
        let channel = file.channel(parent)?;
        crate::admin::configuring::current(
            session,
            channel,
            file.reader(channel.organisations.first().map_or("", String::as_str))?,
        )
        .await
    };
    if parent.is_some() { read.await.map(Some) } else { Ok(read.await.ok()) }
}

/// The first block that a try which did not get to its end has made, or a new one. One that says something else stays:
/// nodes may have it, and two first blocks under one name would be two chains.
fn first_block(session: &Session, entry: &ChannelEntry, known: Option<&Current>) -> Outcome<Block> {
    let new = genesis(session, entry, known)?;
    let Ok(bytes) = std::fs::read(&entry.genesis_file) else { return Ok(new) };
    let says = |block: &Block| block::config_envelope(block).ok().flatten();
    let old = Block::decode(bytes.as_slice()).ok().filter(|old| says(old) == says(&new));
    old.ok_or_else(|| {
        let cause =
            "an earlier attempt created the channel's genesis block with other members or orderers";
        Failure::new(Code::ConfigMember, cause)
            .at(entry.genesis_file.display())
            .hint("give the same --member and --orderer options, or choose another channel name")
    })
}

/// The first block, with the policies, limits and times of the network's first channel when it was brought up; those of
/// the demonstration network where the folder has no topology.
fn genesis(session: &Session, channel: &ChannelEntry, known: Option<&Current>) -> Outcome<Block> {
    let file = session.file();
    let wrong = |error: carecord_channel::Error| {
        Failure::new(Code::Genesis, error).at(format!("channel {}", channel.name))
    };
    let mut spec = ChannelSpec::new(&channel.name);
    spec.level = ChannelLevel::V3_0;
    let made_from = session.dir().topology();
    let (topology, _) = Topology::load(made_from.exists().then_some(made_from.as_path()))?;
    if let Some(first) = topology.channels.first() {
        crate::host::bringup::genesis_settings(&mut spec, first);
    }
    let orderers = channel
        .orderers
        .iter()
        .map(|name| file.node(name))
        .collect::<Outcome<Vec<&NodeEntry>>>()?;
    for node in &orderers {
        spec.orderer.consenters.push(consenters::consenter(node)?);
    }
    for organisation in &file.organisations {
        let own = orderers.iter().filter(|node| node.organisation == organisation.name);
        let endpoints: Vec<String> = own.map(|node| node.address.clone()).collect();
        if !endpoints.is_empty() {
            let (name, msp_id) = (&organisation.name, &organisation.msp_id);
            let orderer =
                OrganizationSpec::orderer(name, msp_id, msp(organisation, known)?, endpoints);
            spec.orderer.organizations.push(orderer.map_err(wrong)?);
        }
    }
    for name in &channel.organisations {
        let organisation = file.organisation(name)?;
        let anchors = anchors(file, name);
        let member = OrganizationSpec::application(
            name,
            &organisation.msp_id,
            msp(organisation, known)?,
            anchors,
        );
        spec.application.organizations.push(member.map_err(wrong)?);
    }
    let main = known.filter(|_| home::parent(&channel.name).is_some());
    let holders = channel.organisations.iter().filter_map(|it| file.organisation(it).ok());
    let holders = holders.map(|it| it.msp_id.clone());
    let (home, mut shaped) = (main.map(|it| Wanted::new(&it.bundle, holders)).transpose()?, Ok(()));
    let shape = |root: &mut ConfigGroup| shaped = home.map_or(Ok(()), |it| it.shape(root));
    let mut nonce = vec![0; NONCE_BYTES];
    getrandom::fill(&mut nonce).map_err(|error| Failure::new(Code::Genesis, error))?;
    let block =
        edited_genesis_block(&spec, shape, nonce.into(), crate::host::bringup::now_unix_s());
    shaped.and_then(|()| block.map_err(wrong))
}

/// As the other channel has it: the folder knows of no revocation.
fn msp(organisation: &OrganisationEntry, known: Option<&Current>) -> Outcome<MspConfig> {
    let sections = known
        .and_then(|it| it.bundle.config().channel_group.as_ref())
        .into_iter()
        .flat_map(|root| root.groups.values());
    let in_force = sections
        .filter_map(|section| section.groups.get(&organisation.name)?.values.get("MSP"))
        .next();
    if let Some(msp) = in_force.and_then(|it| MspConfig::decode(it.value.clone()).ok()) {
        return Ok(msp);
    }
    keystore::load_msp_config(&organisation.msp_dir, &organisation.msp_id)
        .map_err(|error| Failure::new(Code::Certificate, error).at(organisation.msp_dir.display()))
}

fn anchors(file: &NetworkFile, organisation: &str) -> Vec<AnchorPeer> {
    let own = file.nodes_of("peer").filter(|node| node.organisation == organisation);
    own.filter_map(|node| {
        let (host, port) = node.address.rsplit_once(':')?;
        Some(AnchorPeer { host: host.to_owned(), port: port.parse().ok()? })
    })
    .collect()
}

async fn served(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
    deadline: Instant,
) -> Outcome<()> {
    until(deadline, || async {
        crate::chain::tip(session, node, channel).await.map(drop).map_err(NotYet)
    })
    .await
}
