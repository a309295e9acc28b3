//! `carecord vault lost`.

use clap::Args;
use serde_json::json;

use crate::cli::target::Folder;
use crate::clock::moment;
use crate::error::Outcome;
use crate::host::vault_losses::{Finding, Losses, State};
use crate::output::{Output, table};
use crate::session::Session;

#[derive(Debug, Args)]
pub(in crate::cli) struct Lost {
    #[command(flatten)]
    folder: Folder,
    /// Ids of the records to acknowledge. Readers are then told that they are lost, and they no longer raise an alert.
    #[arg(long, value_name = "RECORD", num_args = 1.., requires = "reason")]
    acknowledge: Vec<String>,
    /// Why they are lost, in one line. Other members' administrators can read it, so do not name patients.
    #[arg(long, requires = "acknowledge")]
    reason: Option<String>,
}

impl Lost {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let mut losses = Losses::ask(&session).await;
        let mut acknowledged = Ok(());
        if let Some(reason) = &self.reason {
            acknowledged = losses.acknowledge(&session, &self.acknowledge, reason).await;
            if acknowledged.is_ok() {
                losses = Losses::ask(&session).await;
            }
        }
        for failure in &losses.failures {
            output.note(&format!("a vault could not be asked: {failure}"));
        }
        acknowledged?;
        let value = json!({
            "schema": "carecord.vault-losses/v1", "records": losses.findings,
            "complete": losses.failures.is_empty(),
        });
        output.result(&value, || text(&losses.findings));
        Ok(())
    }
}

/// One row for each record.
fn text(findings: &[Finding]) -> String {
    if findings.is_empty() {
        return "no vault that answered reports a lost record".to_owned();
    }
    let row = |findings: &[Finding]| {
        let state = match findings.iter().map(|finding| finding.state).max() {
            Some(State::Acknowledged) => "acknowledged",
            Some(State::Lost) => "lost",
            _ => "incomplete",
        };
        let mut nodes = Vec::from_iter(findings.iter().map(|finding| finding.node.as_str()));
        nodes.dedup();
        let acknowledged = findings.iter().find_map(|finding| finding.acknowledged.as_ref());
        let remark = acknowledged.map(|known| {
            let by = known.by.as_ref().map(|by| format!(" by {by}")).unwrap_or_default();
            format!("{}{by}: {}", moment(known.unix_s), known.reason)
        });
        [findings[0].record.clone(), state.to_owned(), nodes.join(", "), remark.unwrap_or_default()]
    };
    let records = findings.chunk_by(|one, other| one.record == other.record);
    table(["RECORD", "STATE", "REPORTED BY", "ACKNOWLEDGED"], records.map(row))
}
