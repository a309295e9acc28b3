//! `carecord vault`.

use carecord_proto::carecord::vault::ContentFault;
use carecord_sdk::vault::{PeerAt, Vault as Client};
use clap::{Args, Subcommand};
use serde::Serialize;
use serde_json::json;

use super::target::Folder;
use crate::codes::Code;
use crate::error::{Exit, Failure, Outcome};
use crate::output::{Output, table};
use crate::session::{Session, from_sdk};
use crate::state::{NetworkFile, NodeEntry};

/// The vault's own code for a damaged ciphertext.
const DAMAGED: &str = "CR-VLT-023";

#[derive(Debug, Subcommand)]
pub(super) enum Vault {
    /// Check every encrypted record in the running vaults of this directory. Exits with 1 if any is damaged or missing.
    Verify(Verify),
}

#[derive(Debug, Args)]
pub(super) struct Verify {
    #[command(flatten)]
    folder: Folder,
    /// Peer whose vault is checked. Default: all peers of this directory.
    #[arg(long)]
    node: Option<String>,
    /// Replace damaged and missing records with other vaults' copies.
    #[arg(long)]
    repair: bool,
}

/// The result for one peer and one channel.
#[derive(Default, Serialize)]
struct Report {
    node: String,
    channel: String,
    /// False if the vault did not answer to the end.
    complete: bool,
    contents: u64,
    bytes: u64,
    faults: Vec<Fault>,
}

#[derive(Serialize)]
struct Fault {
    cid: String,
    problem: &'static str,
    repaired: bool,
    repair_error: Option<String>,
}

impl Vault {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let Self::Verify(verify) = self;
        let session = Session::open(&verify.folder.dir)?;
        let (reports, failure) = verify.reports(&session).await?;
        let value = json!({"schema": "carecord.vault-verified/v1", "vaults": reports});
        output.result(&value, || text(&reports));
        verify.verdict(&reports)?;
        failure.map_or(Ok(()), Err)
    }
}

/// A backup copies the files that exist. Only a running vault can tell which ones are missing.
pub(super) async fn count_missing(session: &Session, node: Option<String>, output: Output) -> u64 {
    let folder = Folder { dir: session.dir().root().to_owned() };
    let verify = Verify { folder, node, repair: false };
    let (reports, unanswered) = verify.reports(session).await.unwrap_or_default();
    if unanswered.is_some() {
        output.warning("the vault did not answer, so this backup is not checked for missing records. Run `carecord vault verify` when the peer is up");
    }
    reports.iter().map(|it| it.faults.len() as u64).sum()
}

impl Verify {
    /// Also returns the first failure to ask a vault.
    async fn reports(&self, session: &Session) -> Outcome<(Vec<Report>, Option<Failure>)> {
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
        let named = self.node.as_deref().map(|name| file.own_node(name)).transpose()?;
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
        let vault = Client::new(&at, &peer.msp_id, &report.channel, session.signer(admin)?);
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

    fn verdict(&self, reports: &[Report]) -> Outcome<()> {
        let left = reports.iter().flat_map(|it| &it.faults).filter(|it| !it.repaired).count();
        if left == 0 {
            return Ok(());
        }
        let cause = format!("encrypted records that are damaged or missing: {left}");
        Err(Failure::foreign(DAMAGED, Exit::Failed, cause).hint(match self.repair {
            true => {
                "repeat this when the other vaults are reachable, or copy the files from a backup"
            }
            false => "`carecord vault verify --repair` replaces them with other vaults' copies",
        }))
    }
}

impl From<ContentFault> for Fault {
    fn from(ContentFault { cid, missing, repaired, reason }: ContentFault) -> Self {
        let problem = if missing { "missing" } else { "damaged" };
        Self { cid, problem, repaired, repair_error: (!reason.is_empty()).then_some(reason) }
    }
}

fn text(reports: &[Report]) -> String {
    let row = |it: &Report| {
        let checked = if it.complete { it.contents.to_string() } else { "incomplete".to_owned() };
        let repaired = it.faults.iter().filter(|fault| fault.repaired).count();
        [
            it.node.clone(),
            it.channel.clone(),
            checked,
            it.faults.len().to_string(),
            repaired.to_string(),
        ]
    };
    let heading = ["NODE", "CHANNEL", "CHECKED", "FAULTS", "REPAIRED"];
    let mut lines = vec![table(heading, reports.iter().map(row))];
    for Report { node, faults, .. } in reports {
        lines.extend(faults.iter().map(|Fault { cid, problem, repaired, repair_error }| {
            match repair_error {
                Some(error) => format!("{node}: {cid} is {problem}: {error}"),
                None if *repaired => format!("{node}: {cid} was {problem}, and is repaired"),
                None => format!("{node}: {cid} is {problem}"),
            }
        }));
    }
    lines.join("\n")
}
