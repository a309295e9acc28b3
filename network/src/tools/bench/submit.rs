//! Submitting transactions with unique keys.

use bytes::Bytes;
use carecord_sdk::{Contract, ProposalBuilder};
use rand::RngExt;
use rand::distr::Alphanumeric;

use super::load::End;
use super::{Plan, Report, SUBMIT, Target, load};
use crate::error::Outcome;
use crate::session::Session;

/// The function of another chaincode that writes one key.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Call<'a> {
    pub(crate) function: &'a str,
    /// `KEY` stands for the key, and `VALUE` for a random text.
    pub(crate) arguments: &'a [String],
}

/// What each transaction writes, and how.
#[derive(Debug, Default)]
pub(crate) struct Writes<'a> {
    pub(crate) value_bytes: usize,
    pub(crate) collection: Option<&'a str>,
    pub(crate) call: Option<Call<'a>>,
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
    let writes = Writes { value_bytes, collection, ..Writes::default() };
    Ok(write(&Target::network(session, plan)?, plan, &writes).await)
}

pub(crate) async fn write(target: &Target<'_>, plan: &Plan, writes: &Writes<'_>) -> Report {
    let (key, before) = (&unique_keys(), target.cost());
    let tally = load::run(plan.in_flight, plan.seconds, |number| async move {
        match target.commit(writes.proposal(target.client(number), key(number))).await {
            Err(error) if writes.retry_at_once && load::retry_delay(&error).is_some() => {
                Ok(End::TurnedAway)
            }
            sent => sent,
        }
    })
    .await;
    Report::new(SUBMIT, plan, tally, before.until(&target.cost()))
}

/// Keys by number, which no earlier run has used.
pub(super) fn unique_keys() -> impl Fn(u64) -> String {
    let run = rand::random::<u64>();
    move |number| format!("{run:016x}-{number}")
}

impl Writes<'_> {
    fn proposal(&self, contract: &Contract, key: String) -> ProposalBuilder {
        if let Some(call) = self.call {
            return call.proposal(contract, &key, self.value_bytes);
        }
        let value: Bytes = rand::random_iter::<u8>().take(self.value_bytes).collect();
        let Some(collection) = self.collection else {
            return contract.proposal("put").arguments([key.into(), value]);
        };
        let proposal = contract.proposal("putPrivate").arguments([collection.to_owned()]);
        proposal.transient("key", key).transient("value", value)
    }
}

impl Call<'_> {
    pub(super) fn proposal(
        self,
        contract: &Contract,
        key: &str,
        value_bytes: usize,
    ) -> ProposalBuilder {
        let argument = |word: &String| match word.as_str() {
            "KEY" => Bytes::from(key.to_owned()),
            "VALUE" => rand::rng().sample_iter(Alphanumeric).take(value_bytes).collect(),
            _ => word.clone().into(),
        };
        contract.proposal(self.function).arguments(self.arguments.iter().map(argument))
    }
}
