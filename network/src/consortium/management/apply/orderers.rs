//! A member begins or ceases to order the main channel. Its orderer keeps running for its home channels and circles.

use std::time::Duration;

use super::Run;
use crate::admin::configuring::{self, consenters};
use crate::consortium::founding::{self, Orderer};
use crate::consortium::homes::Main;
use crate::consortium::management::exchange::Trust;
use crate::consortium::management::file::Member;
use crate::consortium::management::waiting;
use crate::error::Outcome;
use crate::host::bringup;
use crate::output::Output;
use crate::session::Session;
use crate::state::host::host_of;

/// The document with a member's new orderer, and that orderer's name on a host that has none.
const ORDERER: &str = "orderer";
const START_TIMEOUT: Duration = Duration::from_secs(60);

impl Run<'_> {
    pub(super) async fn add_orderer(&self, main: Main<'_>, member: &Member) -> Outcome<()> {
        let current = main.current().await?;
        let mut listed = founding::Member::all_of(&current.bundle).into_iter();
        let Some(mut known) = listed.find(|known| known.name == member.name()) else {
            return Ok(());
        };
        if known.orderer.is_some() {
            return Ok(());
        }
        known.orderer = Some(match member.name() == self.own.name() {
            true => self.offer_orderer(&current).await?,
            false => self.fetch_orderer(main, member).await?,
        });
        let update = configuring::edited(&current, |root| founding::let_order(root, &known))?;
        self.sign(main, &current, update).await
    }

    pub(super) async fn remove_orderer(&self, main: Main<'_>, member: &str) -> Outcome<()> {
        let file = main.session.file();
        let current = main.current().await?;
        let is_its = |node: &&crate::state::NodeEntry| {
            node.role == "orderer"
                && node.organisation == member
                && consenters::names(&current.block, node)
        };
        let Some(node) = file.all_nodes().find(is_its) else { return Ok(()) };
        let update = configuring::edited(&current, |root| consenters::remove(root, file, node))?;
        self.sign(main, &current, update).await
    }

    /// It is offered only once it follows the channel, so the update never names an orderer that cannot vote.
    async fn offer_orderer(&self, current: &configuring::Current) -> Outcome<Orderer> {
        let present = self.dir.read()?.nodes_of("orderer").next().map(|node| node.name.clone());
        let name = present.as_deref().unwrap_or(ORDERER);
        bringup::host::add_orderer(self.dir, name)?;
        let session = Session::open(self.dir.root())?;
        let node = session.file().own_node(name)?;
        let own = Orderer::of(&node.address, &consenters::consenter(node)?);
        if !self.exchange.offers(ORDERER) {
            bringup::start_node(session.file(), node, START_TIMEOUT, Output::silent())?;
            bringup::join_anew(&session, node, current, START_TIMEOUT).await?;
            self.exchange.offer(ORDERER, serde_json::to_vec(&own).expect("texts have a JSON form"));
        }
        Ok(own)
    }

    async fn fetch_orderer(&self, main: Main<'_>, member: &Member) -> Outcome<Orderer> {
        let host = member.first_host();
        let trust = Trust::Member(main.session.file().organisation(member.name())?);
        let offered = self.exchange.fetch(host, trust, ORDERER).await?;
        let is_at_host = |orderer: &Orderer| {
            [&orderer.address, &orderer.cluster_address]
                .iter()
                .all(|address| host_of(address) == host.name)
        };
        let orderer = serde_json::from_slice(&offered).ok().filter(is_at_host);
        orderer.ok_or_else(|| waiting(format!("{host} offers an orderer that is not on that host")))
    }
}
