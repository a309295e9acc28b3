//! What a run left on the ledger, read from its blocks.

use carecord_health::audit;
use carecord_proto::common::Block;
use carecord_proto::protos::TxValidationCode;
use carecord_proto::rwset::TxRwSet;
use carecord_proto::wellformed::open_envelope;
use carecord_proto::{block, transaction};
use futures::future::try_join_all;
use prost::Message;

use super::homes::{Ledgers, Phase};
use crate::chain::{self, Range};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::NodeEntry;
use crate::tools::bench::Plan;
use crate::tools::bench::cost::{self, Snapshot, Spent};

/// Measures one phase of a run, on the plan's channel and its home channels.
pub(super) struct Meter<'a> {
    session: &'a Session,
    plan: &'a Plan,
    /// Each channel, with the peer that is asked and its height at the start.
    starts: Vec<(&'a str, &'a NodeEntry, u64)>,
    before: Snapshot,
}

impl<'a> Meter<'a> {
    pub(super) async fn start(session: &'a Session, plan: &'a Plan) -> Outcome<Self> {
        let mut starts = Vec::new();
        for channel in channels(session, plan) {
            let peer = peer(session, plan, channel)?;
            starts.push((channel, peer, chain::height(session, peer, channel).await?));
        }
        Ok(Self { session, plan, starts, before: cost::snapshot(session.file()) })
    }

    /// Waits until every peer has committed the phase's blocks, so that their work is counted.
    pub(super) async fn stop(self) -> Outcome<(Spent, Phase)> {
        let Self { session, plan, starts, before } = self;
        settle(session, plan).await?;
        let spent = before.until(&cost::snapshot(session.file()));
        let (mut main, mut homes) = (Ledgers::default(), Ledgers::default());
        for (channel, peer, first) in starts {
            let ledgers = if channel == plan.channel { &mut main } else { &mut homes };
            ledgers.read_from(session, peer, channel, first).await?;
        }
        let (cpu_ms, bytes_per_peer) = (spent.node_cpu_ms(), spent.bytes_per_peer);
        Ok((spent, Phase { cpu_ms, bytes_per_peer, main, homes }))
    }
}

/// Waits until the peers of each channel are at one height.
pub(super) async fn settle(session: &Session, plan: &Plan) -> Outcome<()> {
    let all = channels(session, plan).into_iter().map(|it| chain::settle(session, it));
    try_join_all(all).await.map(drop)
}

fn channels<'a>(session: &'a Session, plan: &'a Plan) -> Vec<&'a str> {
    let homes = session.file().homes(&plan.channel).map(|it| it.name.as_str());
    homes.chain([plan.channel.as_str()]).collect()
}

fn peer<'a>(session: &'a Session, plan: &Plan, channel: &str) -> Outcome<&'a NodeEntry> {
    let file = session.file();
    match &plan.node {
        Some(name) if channel == plan.channel => file.node(name),
        _ => {
            let members = &file.channel(Some(channel))?.organisations;
            file.peer_of(members.first().map_or("", String::as_str))
        }
    }
}

impl Ledgers {
    /// Adds a channel's blocks from `first` on.
    async fn read_from(
        &mut self,
        session: &Session,
        peer: &NodeEntry,
        channel: &str,
        first: u64,
    ) -> Outcome<()> {
        let last = chain::height(session, peer, channel).await?.saturating_sub(1);
        if last < first {
            return Ok(());
        }
        chain::stream(session, peer, channel, Range::Between(first, last), |block| {
            self.read(&block).ok_or_else(|| {
                let cause =
                    format!("a transaction of block {} cannot be read", block::number(&block));
                Failure::new(Code::Benchmark, cause).at(&peer.name)
            })
        })
        .await?;
        Ok(())
    }

    fn read(&mut self, block: &Block) -> Option<()> {
        self.blocks += 1;
        self.bytes += block.encoded_len() as u64;
        let flags = block::flags(block).iter().zip(block::envelopes(block));
        for (_, bytes) in flags.filter(|(flag, _)| **flag == TxValidationCode::Valid as u8) {
            let envelope = open_envelope(bytes).ok()?;
            // Configuration is no transaction of a chaincode.
            let Ok(opened) = transaction::Opened::open_payload(&envelope.payload) else { continue };
            let set = TxRwSet::from_bytes(&opened.action.results).ok()?;
            let health = set.namespaces.iter().find(|ns| ns.namespace == carecord_health::NAME);
            let Some(health) = health else { continue };
            self.transactions += 1;
            let entries = health.kv.writes.iter().filter(|write| audit::is_entry(&write.key));
            self.audit_entries += entries.count() as u64;
        }
        Some(())
    }
}
