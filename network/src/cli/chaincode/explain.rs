//! `carecord chaincode explain`.

use std::collections::BTreeMap;

use bytes::Bytes;
use clap::Args;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::admin::configuring;
use crate::cli::target::Chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::NodeEntry;

const OK: i32 = 200;

#[derive(Debug, Args)]
pub(in crate::cli) struct Explain {
    #[command(flatten)]
    chain: Chain,
    /// Name of the chaincode.
    name: String,
    /// Rich query, as JSON. It is not run. Default: only list the indexes.
    query: Option<String>,
    /// Private data collection to query. Default: the public state.
    #[arg(long, value_name = "NAME")]
    collection: Option<String>,
}

/// The peer's answer.
#[derive(Deserialize, Serialize)]
struct Explanation {
    plan: Option<Plan>,
    indexes: Vec<Index>,
    invalid_files: BTreeMap<String, String>,
}

#[derive(Default, Deserialize, Serialize)]
#[serde(default)]
struct Plan {
    index: Option<String>,
    full_scan: bool,
    error: Option<String>,
}

#[derive(Deserialize, Serialize)]
struct Index {
    name: String,
    fields: Vec<String>,
    ready: bool,
    unusable: Option<String>,
}

impl Explain {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = self.chain.open()?;
        let channel = self.chain.channel(&session)?;
        let peer = self.peer(&session).await?;
        let admin = session.file().admin(&peer.organisation)?;
        let (collection, query) =
            (self.collection.unwrap_or_default(), self.query.unwrap_or_default());
        let args = ["ExplainQuery".to_owned(), channel.to_owned(), self.name, collection, query];
        let args = args.map(Bytes::from).to_vec();
        let answer = configuring::call(&session, peer, admin, channel, "qscc", args).await?;
        let response = answer.response.unwrap_or_default();
        if response.status != OK {
            let hint = "check the chaincode's name, the collection and the query";
            return Err(Failure::new(Code::ChaincodeRefused, response.message)
                .at(&peer.name)
                .hint(hint));
        }
        let explanation: Explanation = serde_json::from_slice(&response.payload)
            .map_err(|error| Failure::new(Code::ChaincodeRefused, error).at(&peer.name))?;
        let mut value = json!(explanation);
        value["schema"] = json!("carecord.chaincode-explain/v1");
        value["peer"] = json!(peer.name);
        output.result(&value, || explanation.text());
        Ok(())
    }

    /// A peer answers only its own administrators, so the default is never another host's peer.
    async fn peer<'a>(&self, session: &'a Session) -> Outcome<&'a NodeEntry> {
        let (file, usual) = (session.file(), self.chain.responsive_node(session).await?);
        if self.chain.node.is_some() || file.admin(&usual.organisation).is_ok() {
            return Ok(usual);
        }
        Ok(file.nodes_of("peer").next().unwrap_or(usual))
    }
}

impl Explanation {
    fn text(&self) -> String {
        let mut parts = Vec::from_iter(self.plan.as_ref().map(Plan::text));
        parts.push(match self.indexes.is_empty() {
            true => "No index is defined.".to_owned(),
            false => {
                table(["INDEX", "FIELDS", "STATE", "NOTE"], self.indexes.iter().map(Index::row))
            }
        });
        parts.extend(self.invalid_files.iter().map(|(file, why)| format!("Skipped {file}: {why}")));
        parts.join("\n\n")
    }
}

impl Plan {
    fn text(&self) -> String {
        match (&self.error, &self.index, self.full_scan) {
            (Some(error), ..) => format!("The query fails with {error}."),
            (_, Some(index), false) => format!("The query reads a range of the index {index}."),
            (_, Some(index), true) => format!("The query may read the whole index {index}."),
            (_, None, false) => "The query uses no index, and reads a range of keys.".to_owned(),
            (_, None, true) => "The query uses no index, and may read every document.".to_owned(),
        }
    }
}

impl Index {
    fn row(&self) -> [String; 4] {
        let state = if self.ready { "ready" } else { "building" };
        let note = self.unusable.as_ref().map(|why| format!("not usable: {why}"));
        [self.name.clone(), self.fields.join(", "), state.to_owned(), note.unwrap_or_default()]
    }
}
