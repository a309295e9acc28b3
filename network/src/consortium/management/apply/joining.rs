//! A member's first host founds the main channel with the others, or joins the one that they have.

use std::path::PathBuf;
use std::time::Duration;

use futures::future::join_all;

use super::{Run, all_of};
use crate::admin::configuring::{self, Current};
use crate::base::documents;
use crate::base::supervisor;
use crate::codes::Code;
use crate::consortium::founding::{self, Card, Charter, Joining};
use crate::consortium::management::exchange::Trust;
use crate::consortium::management::file::{Host, Member};
use crate::consortium::management::observed::Observed;
use crate::consortium::management::plan::Step;
use crate::consortium::management::progress::Progress;
use crate::consortium::management::{block_on, waiting};
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::state::{read_file, replace_file};

const CARD: &str = "card";
const NETWORK: &str = "network";
const FINGERPRINT: &str = "network fingerprint";
const START_TIMEOUT: Duration = Duration::from_secs(60);

impl Run<'_> {
    pub(super) fn has_channel(&self) -> bool {
        self.dir.read().is_ok_and(|it| it.channel(None).is_ok())
    }

    /// The network, if this host runs and is a full part of it.
    pub(super) fn network_if_joined(&self) -> Option<Observed> {
        let runs = self.dir.read().is_ok_and(|it| bringup::waiting(&it).is_empty());
        let seen = (runs && !Step::Join.is_unfinished(Progress(self.dir)))
            .then(|| Observed::read(self.dir))?;
        seen.ok().filter(|it| {
            it.has_joined(self.own.name()) && it.hosts_of(self.own.name()).contains(self.own.host)
        })
    }

    pub(super) fn create_first_host(&self) -> Outcome<()> {
        let (member, place) = (self.own.member, self.place());
        let (port, listen) = (place.first_port.to_string(), place.listen.to_string());
        let card = Card::own_file(self.dir).display().to_string();
        let mut line = vec!["org", "new", member.name(), "--kind", member.kind.get_ref().as_str()];
        line.extend([
            "--host",
            &place.host,
            "--first-port",
            &port,
            "--listen",
            &listen,
            "--out",
            &card,
        ]);
        line.extend(member.orderer.get_ref().then_some("--orderer"));
        line.extend(self.own.host.is_loopback().then_some("--one-machine"));
        self.commands.run(&line)
    }

    pub(super) fn join(&mut self) -> Outcome<()> {
        match self.own.is_first() {
            true => block_on(self.join_as_first())?,
            false => block_on(self.join_as_further())?,
        }
        Observed::read(self.dir).map(drop)
    }

    async fn join_as_first(&mut self) -> Outcome<()> {
        let (dir, output) = (self.dir, Output::silent());
        if !self.has_channel() {
            let charter = &self.confirmed_charter().await?;
            self.offer_network(charter.history().to_vec())?;
            founding::join(&Joining { dir, charter, instead: false, output }).await?;
        }
        let file = dir.read()?;
        let first = vec![Current::first(configuring::genesis(file.channel(None)?)?)?];
        // No peer has run yet, so an interrupted run may not have told the nodes of the channel.
        if file
            .nodes_of("peer")
            .all(|it| !it.data_dir.join(crate::base::node_data::LEDGERS).exists())
        {
            founding::start_on(dir, &[Charter::new(first.clone(), Vec::new())], output).await?;
        }
        if !self.exchange.offers(NETWORK) {
            self.offer_network(first)?;
        }
        self.start_nodes()?;
        founding::wait(dir, self.own.file.channel(), Duration::ZERO, output).await.map(drop)
    }

    pub(super) fn start_nodes(&self) -> Outcome<()> {
        let file = self.dir.read()?;
        let stopped = bringup::waiting(&file);
        match stopped.iter().find(|it| supervisor::manages(&it.pid_file)) {
            Some(node) => Err(waiting(format!("the unit carecord@{} must be started", node.name))),
            None if stopped.is_empty() => Ok(()),
            None => bringup::start(&file, START_TIMEOUT, Output::silent()).map(drop),
        }
    }

    /// Lets hosts that have not joined fetch the channel, and shows the words that their operators need.
    pub(super) fn offer_network(&mut self, history: Vec<Current>) -> Outcome<()> {
        let charter = Charter::new(history, Vec::new());
        self.exchange.offer(NETWORK, encoded(&charter));
        self.operator.announce(FINGERPRINT, || charter.words())
    }

    /// Nothing that was fetched is trusted until the operator has confirmed the fingerprint.
    async fn confirmed_charter(&mut self) -> Outcome<Charter> {
        let card = Card::own_file(self.dir);
        self.exchange.offer(CARD, read_file(&card)?);
        let (name, mut offered) = (self.own.name(), self.offered_charters().await);
        let names_own =
            |it: &Current| founding::Member::all_of(&it.bundle).iter().any(|it| it.name == name);
        let mut charter =
            match offered.iter().position(|it| it.history().last().is_some_and(names_own)) {
                Some(at) => offered.swap_remove(at),
                None if offered.is_empty() => self.draft().await?,
                None => {
                    self.operator.announce(&format!("fingerprint of {name}"), || {
                        Card::read(&card)?.member.words()
                    })?;
                    return Err(waiting(format!(
                        "most members must confirm the fingerprint of {name}"
                    )));
                }
            };
        charter.chaincodes =
            Vec::from_iter(names_own(charter.first()).then(|| carecord_health::NAME.to_owned()));
        let words = charter.words()?;
        self.operator.announce(FINGERPRINT, || Ok(words.clone()))?;
        self.operator.confirm("the network fingerprint that another member reads out", &words)?;
        self.refuse_strangers(&charter).map(|()| charter)
    }

    /// A host that has a channel offers no card. So a running network is never founded a second time.
    async fn draft(&self) -> Outcome<Charter> {
        let cards = join_all(self.others().map(|it| self.fetch_card(it))).await;
        all_of(cards.iter().filter_map(|it| it.clone().err()))?;
        let cards = Vec::from_iter(cards.into_iter().flatten().chain([Card::own_file(self.dir)]));
        founding::draft(&cards, self.own.file.channel(), vec![carecord_health::NAME.to_owned()])
    }

    async fn offered_charters(&self) -> Vec<Charter> {
        let each = self.others().map(async |it| {
            decoded(
                it.first_host(),
                &self.exchange.fetch(it.first_host(), Trust::Unknown, NETWORK).await?,
            )
        });
        join_all(each)
            .await
            .into_iter()
            .flatten()
            .filter(|it| it.channel() == self.own.file.channel())
            .collect()
    }

    /// A new channel has exactly the file's members. Those of a running one are compared after joining.
    fn refuse_strangers(&self, charter: &Charter) -> Outcome<()> {
        let stranger =
            charter.members().into_iter().find(|it| self.own.file.member(&it.name).is_none());
        match stranger.filter(|_| charter.history().len() == 1) {
            Some(it) => Err(Failure::new(
                Code::OtherChannel,
                format!(
                    "the other hosts' channel has the member {}, which the file lacks",
                    it.name
                ),
            )),
            None => Ok(()),
        }
    }

    /// Stores a member's card, and returns its path.
    pub(super) async fn fetch_card(&self, member: &Member) -> Outcome<PathBuf> {
        let (host, name) = (member.first_host(), member.name());
        let path = Progress(self.dir).path(&format!("cards/{name}.card"));
        replace_file(&path, &self.exchange.fetch(host, Trust::Unknown, CARD).await?)?;
        let Card { member: offered, kind, .. } = Card::read(&path)?;
        let is_listed = (offered.name.as_str(), kind, offered.orderer.is_some())
            == (name, *member.kind.get_ref(), *member.orderer.get_ref());
        match is_listed && offered.peers == [host.peer_address()] {
            true => Ok(path),
            false => Err(waiting(format!("{host} was not created as the file describes {name}"))),
        }
    }

    fn others(&self) -> impl Iterator<Item = &Member> {
        self.own.file.members.iter().filter(|it| it.name() != self.own.name())
    }
}

pub(super) fn encoded(charter: &Charter) -> Vec<u8> {
    serde_json::to_vec(&charter.written()).expect("texts have a JSON form")
}

pub(super) fn decoded(from: &Host, bytes: &[u8]) -> Outcome<Charter> {
    let source = from.name.as_ref();
    Charter::of(
        source,
        serde_json::from_slice(bytes).map_err(|it| documents::unreadable(source, it))?,
    )
}
