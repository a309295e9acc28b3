//! Where a benchmark's calls go: to the peers of a network directory, or to any gateway.

use carecord_sdk::{Contract, Error, Gateway, ProposalBuilder};

use super::{Plan, cost, load};
use crate::error::Outcome;
use crate::session::Session;

pub(crate) struct Target<'a> {
    /// `None` for a gateway from a connection profile, whose nodes cannot be inspected.
    pub(super) session: Option<&'a Session>,
    clients: Vec<Contract>,
}

impl<'a> Target<'a> {
    pub(crate) fn network(session: &'a Session, plan: &Plan) -> Outcome<Self> {
        Ok(Self { session: Some(session), clients: load::clients(session, plan)? })
    }

    pub(crate) fn gateway(gateway: Gateway, plan: &Plan) -> Self {
        let client = gateway.without_waiting().network(&plan.channel).contract(load::CHAINCODE);
        Self { session: None, clients: vec![client] }
    }

    /// Calls this chaincode instead of the built-in one.
    pub(crate) fn use_chaincode(&mut self, name: &str) {
        for client in &mut self.clients {
            *client = client.network().contract(name);
        }
    }

    /// The client that makes the call with this number.
    pub(super) fn client(&self, number: u64) -> &Contract {
        &self.clients[number as usize % self.clients.len()]
    }

    /// A gateway from a connection profile gets only Fabric's calls: `Endorse`, `Submit` and `CommitStatus`.
    pub(super) async fn commit(&self, proposal: ProposalBuilder) -> Result<load::End, Error> {
        let transaction = proposal.build()?.endorse().await?;
        if self.session.is_some() {
            transaction.commit().await?;
        } else {
            transaction.submit().await?.wait_valid().await?;
        }
        Ok(load::End::Done)
    }

    pub(super) fn cost(&self) -> cost::Snapshot {
        self.session.map_or_else(cost::of_client, |it| cost::snapshot(it.file()))
    }
}
