//! How a host gets a home channel's genesis block. The first holders each derive it, so none has to trust another's policies.

use carecord_blocks::verify::check_structure;
use carecord_channel::{Bundle, HOLDERS};
use carecord_health::homes::HomeNotice;
use carecord_proto::block::header_hash;
use carecord_proto::common::Block;
use prost::Message;
use serde::{Deserialize, Serialize};

use super::{Holder, STEP};
use crate::admin::configuring::organisation::ORDERER;
use crate::admin::configuring::{self, Current};
use crate::chain;
use crate::codes::Code;
use crate::consortium::founding::{self, Charter, Member, Orderer};
use crate::consortium::homes::config::{Wanted, govern, section};
use crate::consortium::homes::waiting;
use crate::error::{Failure, Outcome};
use crate::state::{ChannelEntry, NodeEntry, alone, replace_file};

/// The hospital's notice.
#[derive(Serialize, Deserialize)]
struct Recipe {
    /// The number of a configuration block of the main channel.
    configuration: u64,
    /// Each holder's MSP id and orderer, the hospital first.
    holders: Vec<(String, Orderer)>,
    /// The hash of the genesis block's header, hexadecimal.
    hash: String,
}

impl Holder<'_> {
    /// Puts the channel into this host's directory.
    pub(super) async fn place(&self) -> Outcome<()> {
        if self.announced(&self.admin.msp_id).is_none() && self.announce(true).await? {
            return Err(waiting("this host has announced its orderer".to_owned()));
        }
        let recipe = match self.notices.of(self.home.hospital.as_str(), HomeNotice::GENESIS) {
            Some(recipe) => recipe,
            None => self.draft().await?,
        };
        let holders = self.home.holders().map(|it| it.as_str());
        let is_for_these_holders = holders.eq(recipe.holders.iter().map(|it| it.0.as_str()));
        let derived = if self.home.is_open() { None } else { Some(self.derive(&recipe).await?) };
        let history = match derived {
            Some(block) if is_for_these_holders => vec![Current::first(block)?],
            Some(_) if self.home.former.is_empty() => return Err(other_block()),
            _ => self.fetch(&recipe).await?,
        };
        let new = (!self.home.is_open()).then(|| carecord_health::NAME.to_owned());
        let (charter, dir) = (Charter::new(history, Vec::from_iter(new)), self.main.session.dir());
        let _alone = alone(&dir.network_file())?;
        dir.write(&founding::place(dir, dir.read()?, &charter)?)
    }

    async fn draft(&self) -> Outcome<Recipe> {
        let hospital = self.main.name_of(&self.home.hospital);
        let mut holders = Vec::new();
        for org in self.home.holders() {
            let orderer = self.announced(org.as_str()).flatten().ok_or_else(|| {
                waiting(format!(
                    "{} must agree with `carecord home accept`",
                    self.main.name_of(org)
                ))
            })?;
            holders.push((org.to_string(), orderer));
        }
        if self.admin.organisation != hospital {
            return Err(waiting(format!("{hospital} has not created the channel yet")));
        }
        let main = self.main.current().await?;
        let hash = hash(&self.block(&main.bundle, &holders)?);
        let recipe = Recipe { configuration: main.number, holders, hash };
        self.main.post(self.home, HomeNotice::GENESIS, &recipe).await.map(|()| recipe)
    }

    async fn derive(&self, recipe: &Recipe) -> Outcome<Block> {
        let (session, name) = (self.main.session, Some(self.main.name));
        let history =
            configuring::history(session, session.file().channel(name)?, self.admin).await?;
        let main = history.iter().find(|it| it.number == recipe.configuration);
        let block = self.block(&main.ok_or_else(other_block)?.bundle, &recipe.holders)?;
        if hash(&block) == recipe.hash { Ok(block) } else { Err(other_block()) }
    }

    fn block(&self, main: &Bundle, holders: &[(String, Orderer)]) -> Outcome<Block> {
        let wanted = Wanted::new(main, holders.iter().map(|it| it.0.clone()))?;
        let (mut members, mut shaped) = (Member::all_of(main), Ok(()));
        for member in &mut members {
            member.orderer =
                holders.iter().find(|it| it.0 == member.msp_id()).map(|it| it.1.clone());
        }
        let block = founding::edited_first_block(&self.home.channel, &members, &[], 0, |root| {
            govern(section(root, ORDERER), HOLDERS);
            shaped = wanted.shape(root);
        });
        shaped.and(block)
    }

    /// The configurations of a running channel, from the first other holder's peer that answers.
    async fn fetch(&self, recipe: &Recipe) -> Outcome<Vec<Current>> {
        let mut peers = Vec::from_iter(self.main.session.file().peers());
        peers.retain(|it| !it.is_here() && self.home.is_held_by(&it.msp_id));
        let mut cause = String::new();
        for peer in peers {
            match Box::pin(self.fetch_from(peer, recipe)).await {
                Ok(history) => return Ok(history),
                Err(failure) => cause = failure.placed_cause(),
            }
        }
        Err(waiting(format!("no holder sends this host the channel's blocks yet: {cause}")))
    }

    async fn fetch_from(&self, peer: &NodeEntry, recipe: &Recipe) -> Outcome<Vec<Current>> {
        let (session, name) = (self.main.session, self.home.channel.clone());
        let first = tokio::time::timeout(STEP, chain::block(session, peer, &name, 0)).await;
        let first = first.map_err(|it| Failure::new(Code::Deadline, it).at(&peer.name))??;
        if hash(&first) != recipe.hash || check_structure(&first, &name, 0, Some(&[])).is_err() {
            return Err(other_block());
        }
        let (genesis_file, orderers) = (session.dir().genesis(&name), vec![peer.name.clone()]);
        replace_file(&genesis_file, &first.encode_to_vec())?;
        let source = ChannelEntry { name, organisations: Vec::new(), orderers, genesis_file };
        configuring::history(session, &source, self.admin).await
    }
}

fn hash(block: &Block) -> String {
    block.header.as_ref().map(|it| hex::encode(header_hash(it))).unwrap_or_default()
}

fn other_block() -> Failure {
    Failure::new(
        Code::Genesis,
        "the genesis block differs from the one that the hospital announced",
    )
    .hint("all three holders must run the same version of carecord")
}
