//! Submitting transactions with unique keys.

use bytes::Bytes;
use carecord_sdk::{Contract, Error};
use rand::Rng;
use rand::distr::Alphanumeric;

use super::load::End;
use super::{Plan, Report, SUBMIT, cost, load};
use crate::error::Outcome;
use crate::session::Session;

/// What each transaction writes, and how.
#[derive(Debug, Default)]
pub(crate) struct Writes<'a> {
    pub(crate) value_bytes: usize,
    pub(crate) collection: Option<&'a str>,
    /// Another chaincode, and its function that takes a key and a text.
    pub(crate) call: Option<(&'a str, &'a str)>,
    /// Whether refused callers ignore the retry delay.
    pub(crate) retry_at_once: bool,
}

/// Submits random values of `value_bytes` bytes for as long as `plan` says and reports.
///
/// With a collection the values are private: key and value are transient, the plan's members endorse.
pub async fn submit(
    session: &Session,
    plan: &Plan,
    value_bytes: usize,
    collection: Option<&str>,
) -> Outcome<Report> {
    write(session, plan, &Writes { value_bytes, collection, ..Writes::default() }).await
}

pub(crate) async fn write(session: &Session, plan: &Plan, writes: &Writes<'_>) -> Outcome<Report> {
    let (chaincode, function) = writes.call.unwrap_or((load::CHAINCODE, "put"));
    let clients = load::clients(session, plan)?;
    let clients = Vec::from_iter(clients.iter().map(|it| it.network().contract(chaincode)));
    // Keys are unique over runs, so that no run conflicts with one before.
    let run = rand::random::<u64>();
    let before = cost::snapshot(session.file());
    let tally = load::run(plan.in_flight, plan.seconds, |number| {
        let contract = &clients[number as usize % clients.len()];
        async move {
            let sent = writes.send(contract, function, format!("{run:016x}-{number}").into()).await;
            match sent {
                Err(error) if writes.retry_at_once && load::retry_delay(&error).is_some() => {
                    Ok(End::TurnedAway)
                }
                sent => sent.map(|()| End::Done),
            }
        }
    })
    .await;
    let spent = before.until(&cost::snapshot(session.file()));
    Ok(Report::new(SUBMIT, plan, tally, spent))
}

impl Writes<'_> {
    async fn send(&self, contract: &Contract, function: &str, key: Bytes) -> Result<(), Error> {
        let Some(collection) = self.collection else {
            return contract.submit(function, [key, self.value()]).await.map(drop);
        };
        let proposal = contract.proposal("putPrivate").arguments([collection.to_owned()]);
        let proposal = proposal.transient("key", key).transient("value", self.value());
        proposal.build()?.endorse().await?.commit().await.map(drop)
    }

    fn value(&self) -> Bytes {
        match self.call {
            Some(_) => rand::rng().sample_iter(Alphanumeric).take(self.value_bytes).collect(),
            None => rand::random_iter::<u8>().take(self.value_bytes).collect(),
        }
    }
}
