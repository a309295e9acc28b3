//! `carecord network rekey`.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use crate::cli::channel::proposed;
use crate::cli::target::Folder;
use crate::consortium::rekey::{self, Exposure, Rekeying};
use crate::error::Outcome;
use crate::output::Output;
use crate::state::NetworkDir;

/// How many users' names are printed. The JSON result has all.
const NAMES_SHOWN: usize = 20;

#[derive(Debug, Args)]
pub(in crate::cli) struct Rekey {
    #[command(flatten)]
    folder: Folder,
    /// File for the next update that the members must approve, if the host has an orderer.
    #[arg(long, value_name = "FILE", default_value = "rekey.update")]
    out: PathBuf,
}

impl Rekey {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        match Box::pin(rekey::run(&dir, output)).await? {
            Rekeying::Needs(update) => {
                let (current, proposal) = *update;
                output.warning(&format!("the copied certificates are still accepted. Have the members of channel {} approve this update at once, submit it, and run this command again", current.channel));
                proposed(&current, &proposal, &self.out, output)
            }
            Rekeying::Done(exposure) => {
                let value = json!({"schema": "carecord.rekey/v1", "exposed": exposure});
                output.result(&value, || report(&exposure));
                Ok(())
            }
        }
    }
}

fn report(exposure: &Exposure) -> String {
    let mut names = exposure.users[..exposure.users.len().min(NAMES_SHOWN)].join(", ");
    if exposure.users.len() > NAMES_SHOWN {
        names.push_str(&format!(
            " and {} more (`carecord identity list`)",
            exposure.users.len() - NAMES_SHOWN
        ));
    }
    let mut lines = vec![
        "All keys are replaced, and the copied ones are refused.".to_owned(),
        "\nExposed:".to_owned(),
        format!("  the ledger and private data of {}", exposure.channels.join(", ")),
    ];
    if !names.is_empty() {
        lines.push(format!("  every record that these users could open at the time: {names}"));
    }
    lines.extend(exposure.data.iter().map(|line| format!("  {line}")));
    lines.push("\nStill to do:".to_owned());
    lines.extend(exposure.to_do.iter().map(|line| format!("  {line}")));
    lines.join("\n")
}
