//! `carecord vault`.

mod lost;

use clap::{Args, Subcommand};
use serde_json::json;

use super::target::Folder;
use crate::admin::vault_check::{Check, Fault, Report};
use crate::error::{Exit, Failure, Outcome};
use crate::output::{Output, table};
use crate::session::Session;

/// The vault's own code for a damaged ciphertext.
const DAMAGED: &str = "CR-VLT-023";

#[derive(Debug, Subcommand)]
pub(super) enum Vault {
    /// Check every encrypted record in the running vaults of this directory. Exits with 1 if any is damaged or missing.
    Verify(Verify),
    /// List the records that no vault can complete, or acknowledge that some are lost for good.
    Lost(lost::Lost),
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

impl Vault {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let verify = match self {
            Self::Verify(verify) => verify,
            Self::Lost(lost) => return Box::pin(lost.run(output)).await,
        };
        let session = Session::open(&verify.folder.dir)?;
        let check = Check { node: verify.node.as_deref(), repair: verify.repair };
        let (reports, failure) = check.reports(&session).await?;
        let value = json!({"schema": "carecord.vault-verified/v1", "vaults": reports});
        output.result(&value, || text(&reports));
        verify.verdict(&reports)?;
        failure.map_or(Ok(()), Err)
    }
}

impl Verify {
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
