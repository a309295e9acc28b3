//! `carecord chaincode uninstall`.

use clap::Args;
use serde_json::json;

use crate::admin::chaincodes;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::NodeEntry;

#[derive(Debug, Args)]
pub(in crate::cli) struct Uninstall {
    #[command(flatten)]
    folder: Folder,
    /// Id of the package, as `carecord chaincode list --installed` shows it.
    package_id: String,
    /// Organisation from whose peers the package is removed. Default: all that have peers.
    #[arg(long, alias = "organization", value_name = "NAME")]
    organisation: Option<String>,
}

impl Uninstall {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let (session, id) = (Session::open(&self.folder.dir)?, &self.package_id);
        if let Some(name) = &self.organisation {
            session.file().peer_of(name)?.here()?;
        }
        let mut peers = Vec::new();
        for peer in self.holders(&session).await? {
            chaincodes::uninstall(&session, peer, id).await?;
            peers.push(peer.name.as_str());
        }
        if peers.is_empty() {
            return Err(Failure::new(
                Code::ChaincodePackage,
                format!("the package {id:?} is not installed"),
            )
            .hint("`carecord chaincode list --installed` shows the package ids"));
        }
        let value = json!({"schema": "carecord.chaincode-uninstalled/v1", "package_id": id, "peers": peers});
        output.result(&value, || format!("{id}: removed from {}", peers.join(", ")));
        Ok(())
    }

    /// The peers that have the package. Fails if one of them uses it.
    async fn holders<'a>(&self, session: &'a Session) -> Outcome<Vec<&'a NodeEntry>> {
        let (file, mut holders) = (session.file(), Vec::new());
        let is_asked = |name: &str| self.organisation.as_ref().is_none_or(|only| only == name);
        for peer in file.nodes_of("peer").filter(|peer| is_asked(&peer.organisation)) {
            let all = chaincodes::installed(session, peer, file.admin(&peer.organisation)?).await?;
            let Some(package) = all.iter().find(|it| it.package_id == self.package_id) else {
                continue;
            };
            if !package.runs.is_empty() {
                let cause = format!("the package is in use by {}", package.runs.join(", "));
                return Err(Failure::new(Code::ChaincodePackage, cause)
                    .at(&peer.name)
                    .hint("nothing was removed. Deploy another package first"));
            }
            holders.push(peer);
        }
        Ok(holders)
    }
}
