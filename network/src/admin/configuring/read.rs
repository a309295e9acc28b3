//! The configuration in force, read from an orderer and believed only as far as it can be verified.
//!
//! The first block is the one in the network's folder. From there every configuration block must be signed as the
//! configuration before it asks, and be what its own update leads to. A host goes on from the newest that it has kept.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use carecord_blocks::verify::BlockVerifier;
use carecord_channel::Bundle;
use carecord_comm::InTurn;
use carecord_proto::block;
use carecord_proto::common::Block;
use carecord_wait::{NotYet, until};
use prost::Message;

use crate::chain::{Range, headers_as};
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry, UserEntry, host};

/// How long a command waits to hear of new members before it goes on with those that are known.
const FOLLOWING: Duration = Duration::from_secs(2);
/// How much longer it waits once a peer has shown a newer configuration. On a slow link it would otherwise never catch up.
const CATCHING_UP: Duration = Duration::from_secs(20);
/// After this long it also asks the organisation's next peer.
const NEXT_PEER: Duration = Duration::from_millis(200);
/// How long a change waits for a leader. Orderers deliver nothing during an election.
const ELECTION: Duration = Duration::from_secs(20);

/// A channel's configuration in force.
#[derive(Debug, Clone)]
pub struct Current {
    /// The channel.
    pub channel: String,
    /// Number of the block that it stands in.
    pub number: u64,
    /// That block.
    pub block: Block,
    /// What it says.
    pub bundle: Arc<Bundle>,
}

/// Reads the configuration as `user` from the first orderer of `channel` that answers; a host asks peers too.
///
/// Orderers deliver nothing to patients and staff, who ask the peers instead.
pub async fn current(
    session: &Session,
    channel: &ChannelEntry,
    user: &UserEntry,
) -> Outcome<Current> {
    let known = known(session, channel)?;
    let newer = after(session, channel, user, &known).await?;
    Ok(kept(session, channel, newer).unwrap_or(known))
}

/// The same for a change of the configuration, which an operator may well make just after the leader has failed.
pub(crate) async fn current_after_election(
    session: &Session,
    channel: &ChannelEntry,
    user: &UserEntry,
) -> Outcome<Current> {
    until(ELECTION, || async {
        let failure = match current(session, channel, user).await {
            Err(failure) if is_absence(&failure) => failure,
            outcome => return Ok(outcome?),
        };
        match crate::admin::member_status::lack_of_orderers(session, channel).await {
            Some(_) => Err(failure.into()),
            None => Err(NotYet(failure)),
        }
    })
    .await
}

/// Every configuration that the channel has had, the first one first.
pub async fn history(
    session: &Session,
    channel: &ChannelEntry,
    user: &UserEntry,
) -> Outcome<Vec<Current>> {
    let first = Current::first(genesis(channel)?)?;
    let later = after(session, channel, user, &first).await?;
    Ok([vec![first], later].concat())
}

/// Lets a host learn from its own organisation's peer who the members are by now. If that fails they are who they were.
pub async fn follow(session: &Session) {
    let file = session.file();
    let Ok(user) = file.reader("") else { return };
    let is_behind = &AtomicBool::new(false);
    let each = file.channels.iter().map(|channel| async move {
        let known = &known(session, channel).ok()?;
        let ask = |node| async move {
            let reader = Reader { session, node, user, channel };
            if reader.last_config(&reader.newest().await?)? <= known.number {
                return Outcome::Ok(Vec::new());
            }
            is_behind.store(true, Ordering::Relaxed);
            reader.after(known).await
        };
        // The first peer's answer is preferred, but it may be cut off.
        let mut peers = Vec::from_iter(file.peers_of(&user.organisation));
        if peers.is_empty() {
            // An ordering organisation that was imported from Fabric has no peer.
            peers.extend(file.nodes_of("orderer"));
        }
        if file.nodes.is_empty() {
            // A user who was away during a root rotation cannot verify their own peers yet.
            peers.extend(file.peers_on(channel).filter(|it| it.organisation != user.organisation));
        }
        let mut asking =
            InTurn::new((0..peers.len()).map(|at| (ask(peers[at]), tokio::time::sleep(NEXT_PEER))));
        loop {
            if let Ok(newer) = asking.next().await? {
                return kept(session, channel, newer);
            }
        }
    });
    let mut all = Box::pin(futures::future::join_all(each));
    let is_late = tokio::time::timeout(FOLLOWING, &mut all).await.is_err();
    if is_late && is_behind.load(Ordering::Relaxed) {
        let _ = tokio::time::timeout(CATCHING_UP, all).await;
    }
    if let Err(failure) = crate::admin::trusted_roots::follow_channel(file) {
        tracing::warn!(
            code = failure.code(),
            "the organisation's root certificates were not updated"
        );
    }
}

pub(crate) fn known(session: &Session, channel: &ChannelEntry) -> Outcome<Current> {
    if !session.file().is_host() {
        return Current::first(genesis(channel)?);
    }
    let (block, bundle) = host::newest_kept(&channel.genesis_file)?;
    Ok(Current {
        channel: channel.name.clone(),
        number: block::number(&block),
        block,
        bundle: Arc::new(bundle),
    })
}

/// The last of `newer`. What a host cannot keep of them it reads again the next time.
fn kept(session: &Session, channel: &ChannelEntry, mut newer: Vec<Current>) -> Option<Current> {
    if session.file().is_host() {
        let _ = newer.iter().try_for_each(|it| super::keep(&channel.genesis_file, it));
        if !newer.is_empty()
            && let Err(failure) = crate::base::connection_profile::refresh(session.dir())
        {
            tracing::warn!(code = failure.code(), "the connection profile was not updated");
        }
    }
    newer.pop()
}

/// The configurations that have followed `known`.
async fn after(
    session: &Session,
    channel: &ChannelEntry,
    user: &UserEntry,
    known: &Current,
) -> Outcome<Vec<Current>> {
    let mut failed: Option<Failure> = None;
    for node in sources(session, channel, user).await? {
        let reader = Reader { session, node, user, channel };
        match reader.after(known).await {
            Ok(newer) => return Ok(newer),
            // One that is away may know what the others do not, so that is what is told.
            Err(failure) if is_absence(&failure) => {
                let known = failed.filter(|known| known.code() != Code::NoBlock.text());
                failed = Some(known.unwrap_or(failure));
            }
            Err(failure) if failure.code() == Code::ConfigUnverified.text() => {
                return Err(reader.compared(failure).await);
            }
            Err(failure) => return Err(failure),
        }
    }
    Err(failed.unwrap_or_else(|| {
        Failure::missing(Missing::Orderers, "the channel has no orderers").at(&channel.name)
    }))
}

/// The nodes that `user` asks for the configuration, in order.
async fn sources<'a>(
    session: &'a Session,
    channel: &'a ChannelEntry,
    user: &UserEntry,
) -> Outcome<Vec<&'a NodeEntry>> {
    let file = session.file();
    if user.reader().is_person() {
        let mut peers = Vec::from_iter(file.peers_on(channel));
        peers.sort_by_key(|node| node.organisation != user.organisation);
        return Ok(peers);
    }
    let mut nodes = super::orderers_of(session, channel).await?;
    // Orderers without a leader deliver nothing.
    nodes.extend(file.nodes_of("peer").filter(|_| file.is_host()));
    Ok(nodes)
}

/// Whether another orderer may answer: this one is away, or knows nothing of the channel.
fn is_absence(failure: &Failure) -> bool {
    [Code::GatewayUnreachable, Code::Deadline, Code::Deliver, Code::NoBlock]
        .iter()
        .any(|code| failure.code() == code.text())
}

/// The newest configuration block, by which `newcomer` joins. If no other orderer is on the channel it comes from the
/// peers, and if none of those answers it is the first block.
///
/// # Errors
/// If another orderer should have it and none answers: an old configuration would be joined by.
pub async fn join_block(
    session: &Session,
    channel: &ChannelEntry,
    newcomer: &NodeEntry,
) -> Outcome<Block> {
    let mut others = channel.clone();
    others.orderers.retain(|name| *name != newcomer.name);
    if others.orderers.is_empty() {
        return newest_at_peers(session, channel).await.map_or_else(|| genesis(channel), Ok);
    }
    let admin = session.file().admin(&newcomer.organisation)?;
    match current(session, &others, admin).await {
        Ok(current) => Ok(current.block),
        // They answer, and have not one block of it.
        Err(failure) if failure.code() == Code::NoBlock.text() => {
            newest_at_peers(session, channel).await.map_or_else(|| genesis(channel), Ok)
        }
        // They have no leader, or are still onboarding themselves.
        Err(failure) if failure.code() == Code::Deliver.text() => {
            newest_at_peers(session, channel).await.ok_or(failure)
        }
        Err(failure) => Err(failure),
    }
}

/// The newest configuration block among this directory's peers that answer. It names the orderers that may hold the chain.
async fn newest_at_peers(session: &Session, channel: &ChannelEntry) -> Option<Block> {
    let (known, mut newest) = (known(session, channel).ok()?, None::<Current>);
    let peers = Vec::from_iter(session.file().peers_on(channel).filter(|node| node.is_here()));
    for node in peers {
        let Ok(user) = session.file().admin(&node.organisation) else { continue };
        let reader = Reader { session, node, user, channel };
        let Ok(mut newer) = reader.after(&known).await else { continue };
        let last = newer.pop().unwrap_or_else(|| known.clone());
        newest = newest.into_iter().chain([last]).max_by_key(|it| it.number);
    }
    newest.map(|current| current.block)
}

/// The first block as the network's folder has it.
pub fn genesis(channel: &ChannelEntry) -> Outcome<Block> {
    let path = &channel.genesis_file;
    let bytes = crate::state::read_file(path)?;
    Block::decode(bytes.as_slice()).map_err(|error| {
        Failure::new(Code::Genesis, format!("not a block: {error}")).at(path.display())
    })
}

// === impl Current ===

impl Current {
    /// That of a first block.
    pub fn first(block: Block) -> Outcome<Self> {
        let bundle =
            Bundle::from_block(&block).map_err(|error| Failure::new(Code::Genesis, error))?;
        Ok(Self {
            channel: bundle.channel_id().to_owned(),
            number: 0,
            block,
            bundle: Arc::new(bundle),
        })
    }

    /// The configuration that `block` puts in this one's place.
    pub(crate) fn next(&self, number: u64, block: Block) -> Result<Self, String> {
        BlockVerifier::new(Arc::clone(&self.bundle))
            .verify(&block, number, None)
            .map_err(|error| error.to_string())?;
        let envelope = block::config_envelope(&block).map_err(|error| error.to_string())?;
        let envelope = envelope.ok_or_else(|| format!("block {number} holds no configuration"))?;
        let bundle = self.bundle.next_bundle(&envelope).map_err(|error| error.to_string())?;
        Ok(Self { channel: self.channel.clone(), number, block, bundle: Arc::new(bundle) })
    }
}

/// Reads blocks of one channel at one node.
struct Reader<'a> {
    session: &'a Session,
    node: &'a NodeEntry,
    user: &'a UserEntry,
    channel: &'a ChannelEntry,
}

// === impl Reader ===

impl Reader<'_> {
    /// From the newest configuration back to `known`, then forward again with the rules of each.
    async fn after(&self, known: &Current) -> Outcome<Vec<Current>> {
        let newest = self.newest().await?;
        let (mut blocks, mut number) = (Vec::new(), self.last_config(&newest)?);
        if number < known.number {
            return Ok(Vec::new());
        }
        while number > known.number {
            blocks.push((number, self.block(number).await?));
            let before = self.last_config(&self.block(number - 1).await?)?;
            if before >= number {
                return Err(
                    self.refused("the configuration blocks do not lead back to the genesis block")
                );
            }
            number = before;
        }
        let mut newer: Vec<Current> = Vec::new();
        for (number, block) in blocks.into_iter().rev() {
            let next = newer.last().unwrap_or(known).next(number, block);
            newer.push(next.map_err(|reason| self.refused(reason))?);
        }
        // A configuration block is signed under the one before it, whose signer it may put out.
        let last = newer.last().unwrap_or(known);
        if block::number(&newest) > last.number {
            let verifier = BlockVerifier::new(Arc::clone(&last.bundle));
            verifier.verify_signatures(&newest).map_err(|error| self.refused(error))?;
        }
        Ok(newer)
    }

    async fn newest(&self) -> Outcome<Block> {
        self.one(Range::Newest).await
    }

    async fn block(&self, number: u64) -> Outcome<Block> {
        self.one(Range::Between(number, number)).await
    }

    async fn one(&self, range: Range) -> Outcome<Block> {
        let mut found = None;
        let each = |block| {
            found = Some(block);
            Ok(())
        };
        headers_as(self.session, self.node, self.user, &self.channel.name, range, each).await?;
        found.ok_or_else(|| {
            Failure::new(Code::Deliver, "the node sent no block").at(&self.node.name)
        })
    }

    fn last_config(&self, block: &Block) -> Outcome<u64> {
        block::last_config(block).map_err(|error| self.refused(error))
    }

    /// The same failure; if the node's first block is not the folder's, it says so.
    async fn compared(&self, failure: Failure) -> Failure {
        let channel = self.channel;
        let (Ok(ours), Ok(theirs)) = (genesis(channel), self.block(0).await) else {
            return failure;
        };
        if ours.header == theirs.header {
            return failure;
        }
        failure.hint(format!(
            "{} is the genesis block of a different network than the one that {} is in, possibly an older one. Get the genesis block from another member, not only from this orderer",
            channel.genesis_file.display(),
            self.node.name
        ))
    }

    fn refused(&self, reason: impl std::fmt::Display) -> Failure {
        let cause = format!(
            "the configuration of channel {} cannot be verified: {reason}",
            self.channel.name
        );
        Failure::new(Code::ConfigUnverified, cause).at(&self.node.name)
    }
}
