//! A committed transaction, found by its id.

use std::convert::Infallible;

use bytes::Bytes;
use carecord_proto::block::envelopes;
use carecord_proto::common::Block;
use carecord_proto::protos::ProcessedTransaction;
use carecord_sdk::Network;
use clap::Args;
use prost::Message;

use crate::chain::{self, TransactionSummary};
use crate::cli::target::Chain;
use crate::codes::Code;
use crate::error::{Exit, Failure, Outcome};
use crate::session::{Session, from_sdk};

/// The system chaincode that answers about the ledger.
const LEDGER_QUERIES: &str = "qscc";
const ONLY_OWN: &str = "patients and staff can read only transactions that they signed; check the id, or ask a registrar";

#[derive(Debug, Clone, Args)]
pub(in crate::cli) struct Wanted {
    #[command(flatten)]
    pub(super) chain: Chain,
    /// User who queries. Default: an administrator of the node's organisation.
    #[arg(long = "as", env = "CARECORD_AS", value_name = "USER")]
    user: Option<String>,
    /// Full transaction id. Without `--channel`, all of the directory's channels are searched.
    #[arg(value_parser = |id: &str| Ok::<_, Infallible>(id.to_ascii_lowercase().escape_debug().to_string()))]
    pub(super) tx_id: String,
}

pub(super) struct Found {
    /// The channel, as who asks reaches it.
    pub(super) network: Network,
    pub(super) block: u64,
    pub(super) position: usize,
    pub(super) summary: TransactionSummary,
    /// Its envelope.
    pub(super) raw: Bytes,
}

impl Wanted {
    /// Without `--channel`, searches all of the directory's channels, and chooses the one that has the transaction.
    pub(super) async fn locate(&mut self, session: &Session) -> Outcome<Found> {
        let channels = &session.file().channels;
        if self.chain.channel.is_none() && channels.len() > 1 {
            let searches = channels.iter().map(|channel| {
                let mut there = self.clone();
                there.chain.channel = Some(channel.name.clone());
                Box::pin(async move { there.find(session).await.map(|found| (there, found)) })
            });
            if let Ok(((there, found), _)) = futures::future::select_ok(searches).await {
                *self = there;
                return Ok(found);
            }
        }
        self.find(session).await
    }

    async fn find(&self, session: &Session) -> Outcome<Found> {
        let (channel, tx_id) = (self.chain.channel(session)?, &self.tx_id);
        let network = self.network(session).await?;
        if let Some(name) = &self.user
            && session.file().user(name)?.reader().is_person()
        {
            return own(network, tx_id).await;
        }
        let absent = || {
            Failure::new(
                Code::NoBlock,
                format!("no block of channel {channel} holds the transaction"),
            )
            .tx(tx_id)
            .hint("a transaction id has 64 hexadecimal digits. The transaction may also be on a channel that did not answer, or that your organisation does not hold. To be sure, name its channel with --channel")
        };
        let queries = network.contract(LEDGER_QUERIES);
        let asked = queries.evaluate("GetBlockByTxID", [channel.to_owned(), tx_id.clone()]);
        let bytes = asked.await.map_err(|error| {
            let failure = from_sdk(&error);
            // Any other cause, such as an archive that is not mounted, does not show that the transaction is absent.
            if failure.kind() == Exit::Failed && is_not_indexed(&error) {
                absent()
            } else {
                failure
            }
        })?;
        let block = Block::decode(bytes).map_err(|error| unreadable(&error, tx_id))?;
        let shown = chain::summary(&block);
        let mut all = shown.transactions.into_iter().zip(envelopes(&block)).enumerate();
        let (position, (summary, raw)) =
            all.find(|(_, (it, _))| it.tx_id == *tx_id).ok_or_else(absent)?;
        Ok(Found { network, block: shown.number, position, summary, raw: raw.clone() })
    }

    /// What every member may read needs no person: the node's own administrator asks, as for blocks.
    async fn network(&self, session: &Session) -> Outcome<Network> {
        let (file, node) = (session.file(), self.chain.responsive_node(session).await?);
        let gateway = match &self.user {
            Some(name) => session.gateway(file.user(name)?, self.chain.node.as_deref())?,
            None => session.gateway(file.reader(&node.organisation)?, Some(&node.name))?,
        };
        Ok(gateway.network(self.chain.channel(session)?))
    }
}

/// A transaction of a patient or a staff member, who may read their own transactions and no block.
async fn own(network: Network, tx_id: &str) -> Outcome<Found> {
    let (queries, args) = (network.contract(LEDGER_QUERIES), [network.name(), tx_id]);
    let bytes = queries.evaluate("GetTransactionByID", args.map(str::to_owned)).await;
    let bytes = bytes.map_err(|error| from_sdk(&error).tx(tx_id).hint(ONLY_OWN))?;
    let found = ProcessedTransaction::decode(bytes).map_err(|error| unreadable(&error, tx_id))?;
    let raw = Bytes::from(found.transaction_envelope.unwrap_or_default().encode_to_vec());
    let summary = chain::transaction_summary(&raw, found.validation_code.try_into().ok());
    let (block, position) = network.locate(tx_id).await.map_err(|error| from_sdk(&error))?;
    Ok(Found { network, block, position: position as usize, summary, raw })
}

fn unreadable(error: &prost::DecodeError, tx_id: &str) -> Failure {
    Failure::new(Code::LedgerDamaged, format!("the answer cannot be read: {error}")).tx(tx_id)
}

/// Fabric's ledger queries say this only in words.
fn is_not_indexed(error: &carecord_sdk::Error) -> bool {
    let carecord_sdk::Error::Gateway { status, details, .. } = error.underlying() else {
        return false;
    };
    let mut messages =
        details.iter().map(|detail| detail.message.as_str()).chain([status.message()]);
    messages.any(|message| message.contains("no such entry in the index"))
}
