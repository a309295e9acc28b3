//! `carecord tx explain`: one transaction's story, out of its block and of what the nodes remember.

use carecord_monitoring::stages::{Passage, Stage};
use carecord_proto::msp::SerializedIdentity;
use carecord_proto::protos::{ChaincodeInvocationSpec, ChaincodeProposalPayload, Endorsement};
use carecord_proto::rwset::TxRwSet;
use carecord_proto::transaction::Opened;
use carecord_proto::wellformed::open_envelope;
use carecord_sdk::Commit;
use prost::Message;
use serde::Serialize;

use super::found::{Found, Wanted};
use super::touched::{Touch, shown, touched};
use crate::admin::chaincodes::{self, policy_text, rule_text};
use crate::admin::configuring;
use crate::base::certificates::Certificate;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup::http_get;
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::NodeEntry;

/// Schema `carecord.tx-story/v1`.
#[derive(Serialize)]
struct Story {
    schema: &'static str,
    tx_id: String,
    block: u64,
    position: usize,
    validation_code: Option<String>,
    /// Why it is not valid, while the peer remembers.
    cause: Option<String>,
    chaincode: Option<String>,
    function: Option<String>,
    creator_msp_id: String,
    endorsers: Vec<Endorser>,
    /// What the chaincode's definition asks now.
    policy: Option<String>,
    touched: Vec<Touch>,
    stages: Vec<Visit>,
    /// Nodes that could not be asked for their stages.
    unasked: Vec<String>,
}

#[derive(Serialize)]
struct Endorser {
    msp_id: String,
    name: String,
}

#[derive(Serialize)]
struct Visit {
    node: String,
    #[serde(flatten)]
    passage: Passage,
}

pub(super) async fn explain(wanted: &mut Wanted, output: Output) -> Outcome<()> {
    let session = wanted.chain.open()?;
    let found = wanted.locate(&session).await;
    let channel = session.file().channel(wanted.chain.channel.as_deref())?;
    let nodes = configuring::nodes_of(&session, channel);
    let (stages, unasked) = stages(&nodes, &wanted.tx_id).await;
    let found = found.map_err(|failure| last_seen(failure, &stages))?;
    let (cause, policy) = tokio::join!(cause(&found), policy(wanted, &session, &found));
    let opened =
        open_envelope(&found.raw).ok().and_then(|it| Opened::open_payload(&it.payload).ok());
    let rwset = opened.as_ref().and_then(|it| TxRwSet::from_bytes(&it.action.results).ok());
    let Found { block, position, summary, .. } = &found;
    let story = Story {
        schema: "carecord.tx-story/v1",
        tx_id: summary.tx_id.clone(),
        block: *block,
        position: *position,
        validation_code: summary.validation_code.clone(),
        cause,
        chaincode: summary.chaincode.as_deref().map(shown),
        function: opened.as_ref().and_then(function),
        creator_msp_id: shown(&summary.creator_msp_id),
        endorsers: opened.as_ref().map(endorsers).unwrap_or_default(),
        policy,
        touched: rwset.as_ref().map(touched).unwrap_or_default(),
        stages,
        unasked,
    };
    output.result(&story, || [story.facts(), story.keys(), story.times()].join("\n\n"));
    Ok(())
}

/// Tells how far a transaction has come that is in no block.
fn last_seen(failure: Failure, stages: &[Visit]) -> Failure {
    let end = |visit: &&Visit| visit.passage.begun_unix_us + u64::from(visit.passage.took_us);
    match stages.iter().max_by_key(end).filter(|_| failure.code() == Code::NoBlock.text()) {
        Some(Visit { node, passage }) => failure.hint(format!(
            "it was last seen at {node}, where the stage {} {}",
            passage.stage.word(),
            if passage.ok { "ended well" } else { "failed" }
        )),
        None => failure,
    }
}

/// The first argument of the call.
fn function(opened: &Opened) -> Option<String> {
    let payload =
        ChaincodeProposalPayload::decode(opened.endorsed.proposal_payload.clone()).ok()?;
    let args = ChaincodeInvocationSpec::decode(payload.input).ok()?.chaincode_spec?.input?.args;
    Some(shown(&String::from_utf8_lossy(args.first()?)))
}

/// What the nodes remember, in the order of time, and who did not answer.
async fn stages(nodes: &[&NodeEntry], tx_id: &str) -> (Vec<Visit>, Vec<String>) {
    let ask = |node: &&NodeEntry| {
        let (node, path) = (
            NodeEntry::clone(node),
            format!("/tx/{}", tx_id.replace(|c: char| !c.is_ascii_hexdigit(), "")),
        );
        tokio::task::spawn_blocking(move || {
            let (_, answer) = http_get(&node, &path).ok()?;
            serde_json::from_str::<Vec<Passage>>(&answer).ok()
        })
    };
    let answers = futures::future::join_all(nodes.iter().map(ask)).await;
    let (mut visits, mut unasked) = (Vec::new(), Vec::new());
    for (node, answer) in nodes.iter().zip(answers) {
        let visit = |passage| Visit { node: node.name.clone(), passage };
        match answer {
            Ok(Some(passages)) => visits.extend(passages.into_iter().map(visit)),
            _ => unasked.push(node.name.clone()),
        }
    }
    visits.sort_by_key(|visit| visit.passage.begun_unix_us);
    (visits, unasked)
}

async fn cause(Found { network, summary, .. }: &Found) -> Option<String> {
    Commit::new(network.clone(), &summary.tx_id).status().await.ok()?.cause
}

async fn policy(wanted: &Wanted, session: &Session, found: &Found) -> Option<String> {
    let (file, peer) = (session.file(), wanted.chain.responsive_node(session).await.ok()?);
    let channel = file.channel(wanted.chain.channel.as_deref()).ok()?;
    let (admin, name) = (file.reader(&peer.organisation).ok()?, found.summary.chaincode.as_ref()?);
    let defined = chaincodes::committed(session, peer, admin, &channel.name, name).await.ok()??;
    let text = policy_text(&defined.validation_parameter);
    if text.starts_with('/')
        && let Ok(current) = configuring::current(session, channel, admin).await
    {
        return Some(format!("{text}: {}", rule_text(&current.bundle.policy(&text))));
    }
    Some(text)
}

fn endorsers(opened: &Opened) -> Vec<Endorser> {
    let endorser = |endorsement: &Endorsement| {
        let identity = SerializedIdentity::decode(endorsement.endorser.clone()).unwrap_or_default();
        let own = Certificate::of_pem(&identity.id_bytes).into_iter().next();
        let name = own.map(|own| shown(&own.common_name)).unwrap_or_default();
        Endorser { msp_id: shown(&identity.mspid), name }
    };
    opened.endorsed.endorsements.iter().map(endorser).collect()
}

impl Story {
    fn facts(&self) -> String {
        let or_none = |text: &Option<String>| text.clone().unwrap_or_else(|| "-".to_owned());
        let code = or_none(&self.validation_code);
        let mut rows = vec![(
            "outcome",
            format!("{code} in block {}, position {}", self.block, self.position),
        )];
        if code != "VALID" {
            let forgotten =
                || "the peer remembers the latest causes, and only while it runs".to_owned();
            rows.push(("because", self.cause.clone().unwrap_or_else(forgotten)));
        }
        rows.push(("chaincode", or_none(&self.chaincode)));
        rows.push(("function", or_none(&self.function)));
        rows.push(("creator", self.creator_msp_id.clone()));
        rows.push(("policy now", or_none(&self.policy)));
        rows.extend(
            self.endorsers.iter().map(|it| ("endorsed by", format!("{} ({})", it.msp_id, it.name))),
        );
        table(
            ["transaction", &self.tx_id],
            rows.into_iter().map(|(what, is)| [what.to_owned(), is]),
        )
    }

    fn keys(&self) -> String {
        let row = |it: &Touch| {
            [it.how.to_owned(), it.namespace.clone(), it.key.clone(), it.detail.clone()]
        };
        table(["DID", "IN", "KEY", ""], self.touched.iter().map(row))
    }

    fn times(&self) -> String {
        let ms = |us: u64| format!("{:.1} ms", us as f64 / 1e3);
        let first = self.stages.first().map_or(0, |visit| visit.passage.begun_unix_us);
        let row = |Visit { node, passage }: &Visit| {
            let Passage { stage, begun_unix_us, took_us, ok } = *passage;
            let end = match (ok, stage) {
                (true, _) => "",
                (_, Stage::Commit) => "not valid",
                _ => "failed",
            };
            [
                stage.word().to_owned(),
                node.clone(),
                ms(begun_unix_us - first),
                ms(took_us.into()),
                end.to_owned(),
            ]
        };
        let mut text = match self.stages.is_empty() {
            true => "no node remembers its stages; `--otlp` keeps them in a collector".to_owned(),
            false => table(["STAGE", "NODE", "BEGAN AT", "TOOK", ""], self.stages.iter().map(row)),
        };
        if !self.unasked.is_empty() {
            text += &format!("\nno answer from {}", self.unasked.join(", "));
        }
        text
    }
}
