//! What becomes of transactions, read off the peer's stream of blocks: one signed request for all of them, where
//! [`Commit::status`](crate::Commit::status) otherwise signs one for each.

use std::collections::HashMap;
use std::sync::Arc;

use carecord_proto::protos::{DeliverResponse, FilteredBlock, deliver_response::Type};
use futures::future::{FutureExt, Shared};
use futures::{Stream, StreamExt, TryStreamExt};
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::task::JoinSet;

use crate::commit::Status;
use crate::events::{self, Start};
use crate::{Error, Network};

/// What the stream will say of one transaction; an error if it ends before.
pub(crate) type Told = Shared<oneshot::Receiver<Status>>;

/// Who awaits which transaction; none once the stream has ended.
type Awaited = Mutex<Option<HashMap<String, oneshot::Sender<Status>>>>;

/// A channel's stream of blocks; it ends with the last who holds this.
pub(crate) struct Followed {
    awaited: Arc<Awaited>,
    /// On which of the gateway's lines it runs.
    pub(crate) line: usize,
    _reading: JoinSet<()>,
}

// === impl Followed ===

impl Followed {
    /// Returns once the stream runs: no later transaction is missed.
    pub(crate) async fn of(network: &Network) -> Result<Self, Error> {
        let mut blocks = events::filtered_blocks(network, Start::Newest).await?;
        let line = network.gateway.lines.current();
        blocks.try_next().await?.ok_or(Error::Answer("a stream of blocks that ends"))?;
        let awaited = Arc::new(Mutex::new(Some(HashMap::new())));
        let mut reading = JoinSet::new();
        reading.spawn(read(blocks, Arc::clone(&awaited)));
        Ok(Self { awaited, line, _reading: reading })
    }

    /// To be called before the transaction is submitted; none if the stream has ended.
    pub(crate) fn expect(&self, tx_id: &str) -> Option<Told> {
        let (tell, told) = oneshot::channel();
        self.awaited.lock().as_mut()?.insert(tx_id.to_owned(), tell);
        Some(told.shared())
    }
}

async fn read(
    mut blocks: impl Stream<Item = Result<DeliverResponse, Error>> + Unpin,
    awaited: Arc<Awaited>,
) {
    while let Some(Ok(DeliverResponse { r#type: Some(Type::FilteredBlock(block)) })) =
        blocks.next().await
    {
        if let Some(awaited) = awaited.lock().as_mut() {
            tell(awaited, block);
        }
    }
    *awaited.lock() = None;
}

fn tell(awaited: &mut HashMap<String, oneshot::Sender<Status>>, block: FilteredBlock) {
    for transaction in &block.filtered_transactions {
        if let Some(tell) = awaited.remove(&transaction.txid) {
            let code = transaction.tx_validation_code();
            // Who asked may have given up.
            let _ = tell.send(Status { code, block: block.number, cause: None });
        }
    }
    // What was never ordered is awaited by nobody some time later.
    awaited.retain(|_, tell| !tell.is_closed());
}
