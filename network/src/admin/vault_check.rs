//! Has the vaults of a directory read all their encrypted records.

use carecord_proto::carecord::vault::ContentFault;
use carecord_sdk::vault::{PeerAt, Vault};
use serde::Serialize;

use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk};
use crate::state::{NetworkFile, NodeEntry};

/// Which vaults are checked, and how.
pub(crate) struct Check<'a> {
    /// Without one, all peers of the directory.
    pub(crate) node: Option<&'a str>,
    pub(crate) repair: bool,
}

/// The result for one peer and one channel.
#[derive(Default, Serialize)]
pub(crate) struct Report {
    pub(crate) node: String,
    pub(crate) channel: String,
    /// False if the vault did not answer to the end.
    pub(crate) complete: bool,
    pub(crate) contents: u64,
    pub(crate) bytes: u64,
    pub(crate) faults: Vec<Fault>,
}

#[derive(Serialize)]
pub(crate) struct Fault {
    pub(crate) cid: String,
    pub(crate) problem: &'static str,
    pub(crate) repaired: bool,
    pub(crate) repair_error: Option<String>,
}

impl Check<'_> {
    /// How many records are damaged or missing afterwards, and whether every vault has answered.
    /// The files of a vault that does not answer are compared with its own database.
    pub(crate) async fn count_missing(&self, session: &Session) -> (u64, bool) {
        let (reports, unanswered) = self.reports(session).await.unwrap_or_default();
        let faults = reports.iter().flat_map(|it| &it.faults).filter(|it| !it.repaired);
        let is_silent =
            |peer: &&NodeEntry| reports.iter().any(|it| it.node == peer.name && !it.complete);
        let on_disk = session.file().nodes.iter().filter(is_silent).filter_map(missing_files);
        ((faults.count() as u64).max(on_disk.sum()), unanswered.is_none())
    }

    /// Also returns the first failure to ask a vault.
    pub(crate) async fn reports(
        &self,
        session: &Session,
    ) -> Outcome<(Vec<Report>, Option<Failure>)> {
        let (mut reports, mut failure) = (Vec::new(), None);
        for (peer, channel) in self.targets(session.file())? {
            let mut report = Report {
                node: peer.name.clone(),
                channel: channel.to_owned(),
                ..Report::default()
            };
            if let Err(error) = Box::pin(self.fill(&mut report, session, peer)).await {
                failure.get_or_insert_with(|| error.at(format!("{} on {channel}", peer.name)));
            }
            reports.push(report);
        }
        Ok((reports, failure))
    }

    /// The selected peers, once for each of their channels.
    fn targets<'a>(&self, file: &'a NetworkFile) -> Outcome<Vec<(&'a NodeEntry, &'a str)>> {
        let named = self.node.map(|name| file.own_node(name)).transpose()?;
        let mut targets = Vec::new();
        for channel in &file.channels {
            let peers = file.peers_on(channel).filter(|it| it.is_here());
            let peers = peers.filter(|it| named.is_none_or(|named| named.name == it.name));
            targets.extend(peers.map(|peer| (peer, channel.name.as_str())));
        }
        if targets.is_empty() {
            return Err(Failure::new(Code::Argument, "there is no vault to verify")
                .hint("a vault is part of a peer that has joined a channel; see `carecord network status`"));
        }
        Ok(targets)
    }

    async fn fill(&self, report: &mut Report, session: &Session, peer: &NodeEntry) -> Outcome<()> {
        let admin = session.file().admin(&peer.organisation)?;
        let at = PeerAt { channel: session.connect(peer, admin)?, address: peer.address.clone() };
        let vault = Vault::new(&at, &peer.msp_id, &report.channel, session.signer(admin)?);
        let mut cursor = String::new();
        while !report.complete {
            let page = vault.verify_page(&cursor, self.repair).await.map_err(|it| from_sdk(&it))?;
            report.contents += page.contents;
            report.bytes += page.bytes;
            report.faults.extend(page.faults.into_iter().map(Fault::from));
            report.complete = page.cursor.is_empty();
            cursor = page.cursor;
        }
        Ok(())
    }
}

/// `None` if the contents are in an object store, or the database cannot be read. A backup then fails when it copies that database.
fn missing_files(peer: &NodeEntry) -> Option<u64> {
    let config = NodeConfig::load(&peer.config_file).ok()?;
    if config.vault.is_some_and(|it| it.contents.is_some()) {
        return None;
    }
    let vault = config.data_dir.join("vault");
    carecord_vault::count_missing_files(&vault.join("wraps"), &vault.join("contents")).ok()
}

impl From<ContentFault> for Fault {
    fn from(ContentFault { cid, missing, repaired, reason }: ContentFault) -> Self {
        let problem = if missing { "missing" } else { "damaged" };
        Self { cid, problem, repaired, repair_error: (!reason.is_empty()).then_some(reason) }
    }
}
