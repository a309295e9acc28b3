//! A host takes a charter whose words were compared: the channel's files, then its own nodes. Each step may be repeated.

use std::path::Path;
use std::time::Duration;

use prost::Message;

use super::admit::refuse_who_left;
use super::{Card, Charter, Member};
use crate::admin::configuring;
use crate::base::fingerprint_words;
use crate::base::node_config::NodeConfig;
use crate::base::node_data::LEDGERS;
use crate::base::process::Process;
use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::session::Session;
use crate::state::host::kept_beside;
use crate::state::{
    ChaincodeEntry, ChannelEntry, NetworkDir, NetworkFile, NodeEntry, alone, replace_file,
};

const NODE_PATIENCE: Duration = Duration::from_secs(60);

/// A host, and what it is to join.
pub struct Joining<'a> {
    /// The host's folder.
    pub dir: &'a NetworkDir,
    /// The channel.
    pub charter: &'a Charter,
    /// Whether another channel of this name gives way, if nothing was ever ordered on it.
    pub instead: bool,
    /// Shows progress.
    pub output: Output,
}

/// Puts the channel into the host's folder and starts its nodes on it.
pub async fn join(joining: &Joining<'_>) -> Outcome<()> {
    let Joining { dir, charter, output, .. } = *joining;
    let _alone = alone(&dir.network_file())?;
    if !joining.is_joined().await? {
        joining.take().await?;
    }
    start_on(dir, std::slice::from_ref(charter), output).await
}

/// Starts the host's nodes on channels that its directory has. A running node is restarted if it must join one.
pub(crate) async fn start_on(
    dir: &NetworkDir,
    charters: &[Charter],
    output: Output,
) -> Outcome<()> {
    let session = Session::open(dir.root())?;
    for charter in charters {
        let channel = session.file().channel(Some(charter.channel()))?;
        for node in configuring::nodes_of(&session, channel) {
            let begins_with_first =
                node.role == "peer" || configuring::consenters::names(&charter.first().block, node);
            if begins_with_first
                && name_first_block(node, &channel.genesis_file, true)?
                && Process::of_file(&node.pid_file).is_some()
            {
                bringup::renew_process(session.file(), node, NODE_PATIENCE).await?;
            }
        }
    }
    bringup::start(session.file(), NODE_PATIENCE, output).map(drop)
}

/// Writes a charter's blocks into `dir`, in the place of whatever a try before has left; answers `file` with the channel.
pub(crate) fn place(
    dir: &NetworkDir,
    mut file: NetworkFile,
    charter: &Charter,
) -> Outcome<NetworkFile> {
    let (name, genesis_file) = (charter.channel().to_owned(), dir.genesis(charter.channel()));
    remove(&kept_beside(&genesis_file))?;
    replace_file(&genesis_file, &charter.first().block.encode_to_vec())?;
    charter.history().iter().try_for_each(|it| configuring::keep(&genesis_file, it))?;
    file.chaincodes.extend(charter.chaincodes.iter().map(|chaincode| ChaincodeEntry {
        name: chaincode.clone(),
        version: "1.0".to_owned(),
        channel: name.clone(),
        endorsement: carecord_channel::ENDORSEMENT.to_owned(),
        deployed: false,
    }));
    file.channels.push(ChannelEntry {
        name,
        organisations: Vec::new(),
        orderers: Vec::new(),
        genesis_file,
    });
    dir.completed(dir.own_part(&file))
}

impl Joining<'_> {
    /// Whether the host is on this very channel.
    async fn is_joined(&self) -> Outcome<bool> {
        let session = Session::open(self.dir.root())?;
        let Ok(channel) = session.file().channel(Some(self.charter.channel())) else {
            return Ok(false);
        };
        let own = configuring::genesis(channel)?;
        if own.header == self.charter.first().block.header {
            return Ok(true);
        }
        let cause = format!(
            "this host is on another channel {:?}, whose fingerprint is: {}",
            channel.name,
            fingerprint_words::of_block(&own)?
        );
        let other = Failure::new(Code::OtherChannel, cause);
        if !self.instead {
            return Err(other.hint("if that was a wrong draft and nothing was ordered on it, replace it with --instead"));
        }
        self.check_card(self.charter.history())?;
        bringup::start(session.file(), NODE_PATIENCE, self.output)?;
        for peer in session.file().nodes_of("peer") {
            if chain::height(&session, peer, &channel.name).await.is_ok_and(|height| height > 1) {
                return Err(other.hint("blocks were ordered on it, and they are never removed. Draft the new channel under another name"));
            }
        }
        leave(&session, channel).map(|()| false)
    }

    async fn take(&self) -> Outcome<()> {
        let file = place(self.dir, self.dir.read()?, self.charter)?;
        let Err(failure) = self.check_card(self.charter.history()) else {
            return self.dir.write(&file);
        };
        // The file may be older than this organisation's admission.
        let session = Session::of(self.dir.clone(), file);
        let channel = session.file().channel(Some(self.charter.channel()))?;
        let name = Card::read(&Card::own_file(self.dir))?.member.name;
        if channel.organisations.contains(&name) {
            return Err(failure);
        }
        let history = configuring::history(&session, channel, session.file().reader("")?)
            .await
            .map_err(|_| failure)?;
        self.check_card(&history)?;
        self.dir.write(&place(self.dir, self.dir.read()?, &Charter::new(history, Vec::new()))?)
    }

    /// The own card must have come onto the channel as it was made, and be there still.
    fn check_card(&self, history: &[configuring::Current]) -> Outcome<()> {
        let card = Card::read(&Card::own_file(self.dir))?.member;
        refuse_who_left(&card, history)?;
        let named = |it: &configuring::Current| {
            Member::all_of(&it.bundle).into_iter().find(|it| it.name == card.name)
        };
        if history.iter().all(|config| named(config).is_some()) {
            self.charter.check_for_founder()?;
        }
        let cause = match history
            .iter()
            .rev()
            .map_while(named)
            .last()
            .map(|entered| entered.difference(&card))
        {
            Some(None) => return Ok(()),
            Some(Some(difference)) => difference,
            None => format!("{} is not a member of channel {}", card.name, self.charter.channel()),
        };
        Err(Failure::new(Code::NotAsOnCard, cause).hint(format!(
            "this host has joined nothing. Send {} to the member who drafts the network, or to a member who invites you",
            Card::own_file(self.dir).display()
        )))
    }
}

/// Forgets a channel that has nothing but its first block.
fn leave(session: &Session, channel: &ChannelEntry) -> Outcome<()> {
    bringup::stop(session.file())?;
    for node in session.file().nodes.iter().filter(|node| node.role != "ca") {
        name_first_block(node, &channel.genesis_file, false)?;
        remove(
            &node.data_dir.join(if node.role == "peer" { LEDGERS } else { "" }).join(&channel.name),
        )?;
    }
    let mut file = session.file().clone();
    file.channels.retain(|it| it.name != channel.name);
    file.chaincodes.retain(|it| it.channel != channel.name);
    session.dir().write(&file)
}

/// Lets a node's configuration name a first block, or not; whether that changes it.
fn name_first_block(node: &NodeEntry, genesis_file: &Path, named: bool) -> Outcome<bool> {
    let mut config = NodeConfig::load(&node.config_file)?;
    if config.channels.iter().any(|it| it == genesis_file) == named {
        return Ok(false);
    }
    config.channels.retain(|it| it != genesis_file);
    config.channels.extend(named.then(|| genesis_file.to_owned()));
    config.save(&node.config_file).map(|()| true)
}

fn remove(folder: &Path) -> Outcome<()> {
    match std::fs::remove_dir_all(folder) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(Failure::file(folder, &error))
        }
        _ => Ok(()),
    }
}
