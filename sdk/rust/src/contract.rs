//! One chaincode: evaluate and submit.

use std::sync::Arc;

use bytes::Bytes;

use crate::routing::Router;
use crate::{Error, Network, ProposalBuilder};

/// A chaincode on a channel; cheap to clone.
#[derive(Clone)]
pub struct Contract {
    pub(crate) network: Network,
    chaincode: String,
    pub(crate) router: Option<Arc<Router>>,
    /// Whether calls stay on this channel, except those that only the main channel runs.
    pub(crate) is_pinned: bool,
    /// The MSP ids of the holders, if the router has pinned it to a home channel.
    pub(crate) holders: Option<Arc<[String]>>,
}

// === impl Contract ===

impl Contract {
    pub(crate) fn new(network: Network, chaincode: &str) -> Self {
        Self {
            network,
            chaincode: chaincode.to_owned(),
            router: None,
            is_pinned: false,
            holders: None,
        }
    }

    /// The chaincode's name.
    pub fn chaincode(&self) -> &str {
        &self.chaincode
    }

    /// The channel that it runs on.
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// Starts a proposal of `function`, for transient data, chosen organisations or single steps. It is not routed.
    pub fn proposal(&self, function: &str) -> ProposalBuilder {
        ProposalBuilder::new(self.network.clone(), &self.chaincode, function)
    }

    /// Runs `function` on one peer and returns its result; nothing is ordered.
    pub async fn evaluate<A: Into<Bytes>>(
        &self,
        function: &str,
        args: impl IntoIterator<Item = A>,
    ) -> Result<Bytes, Error> {
        self.query(self.proposal(function).arguments(args)).await
    }

    /// Endorses, orders and awaits the commit of `function`; its result counts only if the code is VALID.
    pub async fn submit<A: Into<Bytes>>(
        &self,
        function: &str,
        args: impl IntoIterator<Item = A>,
    ) -> Result<Bytes, Error> {
        self.commit(self.proposal(function).arguments(args)).await
    }

    /// Endorses and submits a proposal, and returns its result after a valid commit.
    pub(crate) async fn commit(&self, proposal: ProposalBuilder) -> Result<Bytes, Error> {
        let transaction = self.endorse(proposal).await?;
        let result = transaction.result().clone();
        transaction.commit().await?;
        Ok(result)
    }
}
