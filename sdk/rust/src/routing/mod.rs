//! Sends each call of the health contracts to the channel that can answer it (decision 71).
//!
//! | module | job |
//! |---|---|
//! | `lookup` | finds home channels, patients and objects |
//! | `search` | asks the channels for an object |
//! | `cache` | remembers what was found |
//! | `frozen` | interrupts a move that is in the way |
//! | `lists` | joins lists across channels |
//! | `settled` | repeats a list that a move has changed |
//! | `partial` | reports the home channels that did not answer |

mod cache;
pub(crate) mod frozen;
mod lists;
mod lookup;
mod partial;
mod search;
mod settled;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use bytes::Bytes;
use carecord_health::homes::{Home, MAIN_ONLY, Target};
use carecord_health::ids::Id;
use carecord_health::{NAME, circle, home};
use futures::future::BoxFuture;

use crate::lines::Lines;
use crate::{Contract, Error, Network, ProposalBuilder, Transaction};
pub(crate) use lookup::{RECORD, has};
pub use partial::{MissingHome, Partial};

/// One caller's access to a main channel and its home channels.
#[derive(Clone)]
pub(crate) struct Router {
    main: Network,
    caller: Option<Id>,
    /// The other members by MSP id, while the caller's organisation is down. A home channel is then reached at its holders.
    detour: Option<BTreeMap<String, Arc<Lines>>>,
    cache: Arc<Mutex<cache::Cache>>,
}

impl Router {
    pub(crate) fn main_name(&self) -> &str {
        self.main.name()
    }

    /// The contract, pinned to a home channel or else to the main channel.
    pub(crate) fn pin(self: &Arc<Self>, home: Option<&Home>) -> Contract {
        let network = home.map_or_else(|| self.main.clone(), |home| self.network_of(home));
        let mut contract = network.contract(NAME);
        contract.router = Some(Arc::clone(self));
        contract.is_pinned = true;
        contract.holders = home.map(|it| it.holders().map(ToString::to_string).collect());
        contract
    }

    fn network_of(&self, home: &Home) -> Network {
        let detour = |org: &str| self.detour.as_ref()?.get(org).map(Arc::as_ref);
        match Lines::joined(home.holders().filter_map(|org| detour(org.as_str()))) {
            Some(lines) => self.main.gateway.over(lines).network(&home.channel),
            None => self.main.gateway.network(&home.channel),
        }
    }
}

impl Contract {
    /// The same contract, whose `evaluate` and `submit` find the home channel of each call.
    ///
    /// The contract of a [`Person`](crate::health::Person) does so already. Circles and other chaincodes are not routed.
    pub fn routed(&self) -> Self {
        self.clone().routed_for(None)
    }

    /// A routed contract, pinned to the channel that has an object. An unknown object counts as the main channel's.
    pub async fn for_object(&self, kind: &'static str, id: &str) -> Result<Self, Error> {
        Ok(self.first_choice(&Target::Object(kind, id.to_owned())).await?.0)
    }

    /// Routing for a single call. It looks nothing up until the main channel refuses the call.
    pub(crate) fn routed_once(&self) -> Self {
        let routed = self.routed();
        if let (None, Some(router)) = (&self.router, &routed.router) {
            router.cache().set_homes(Arc::new([]), Instant::now());
        }
        routed
    }

    pub(crate) fn routed_for(mut self, caller: Option<Id>) -> Self {
        let network = self.network();
        if self.router.is_some()
            || self.chaincode() != NAME
            || circle::parent(network.name()).is_some()
        {
            return self;
        }
        let parent = home::parent(network.name()).map(|main| network.gateway.network(main));
        let is_pinned = parent.is_some();
        let main = parent.unwrap_or_else(|| network.clone());
        self.router = Some(Arc::new(Router { main, caller, detour: None, cache: Arc::default() }));
        self.is_pinned = is_pinned;
        self
    }

    /// The same contract at the gateways of other organisations, if there are any.
    pub(crate) fn through(&self, others: BTreeMap<String, Arc<Lines>>) -> Option<Self> {
        let gateway = self.network().gateway.over(Lines::joined(others.values().map(Arc::as_ref))?);
        let mut contract = self.clone();
        contract.network = gateway.network(self.network().name());
        if let Some(router) = contract.router.as_mut().map(Arc::make_mut) {
            router.main = gateway.network(router.main.name());
            router.detour = Some(others);
        }
        Some(contract)
    }

    /// The router, if there is a channel to choose: the contract is not pinned, and the network has home channels.
    pub(crate) async fn active_router(&self) -> Result<Option<&Arc<Router>>, Error> {
        match &self.router {
            Some(router) if !self.is_pinned && !router.homes().await?.is_empty() => {
                Ok(Some(router))
            }
            _ => Ok(None),
        }
    }

    /// Evaluates a proposal on its channel, or on several if it is a list.
    pub(crate) fn query(&self, proposal: ProposalBuilder) -> BoxFuture<'_, Result<Bytes, Error>> {
        Box::pin(async move {
            match proposal.target() {
                Target::List(list) if self.router.is_some() => self.list(&list, &proposal).await,
                target => self.route(&target, |there, prefix| there.ask(&proposal, prefix)).await,
            }
        })
    }

    /// Has a proposal endorsed on its channel.
    pub(crate) fn endorse(
        &self,
        proposal: ProposalBuilder,
    ) -> BoxFuture<'_, Result<Transaction, Error>> {
        self.endorse_after(proposal, &|_| {})
    }

    /// The same. `located` is called as soon as the channel is known. The holders that it sees may be out of date.
    pub(crate) fn endorse_after<'a>(
        &'a self,
        proposal: ProposalBuilder,
        located: &'a (dyn Fn(&Self) + Sync),
    ) -> BoxFuture<'a, Result<Transaction, Error>> {
        Box::pin(async move {
            let attempt = |there: Self, prefix| {
                located(&there);
                let proposal = proposal.on(there.network(), prefix);
                async move { proposal.build()?.endorse().await }
            };
            let target = proposal.target();
            let known = match &self.router {
                Some(router) if !self.is_pinned => router.locate_again(&target).await?,
                _ => None,
            };
            let first = match known {
                Some(there) => (there, ""),
                None => self.first_choice(&target).await?,
            };
            self.route_from(first, &target, attempt).await
        })
    }

    async fn ask(self, proposal: &ProposalBuilder, prefix: &'static str) -> Result<Bytes, Error> {
        let answer = proposal.on(self.network(), prefix).build()?.evaluate().await?;
        if let Some(router) = self.router.as_ref().filter(|_| self.is_pinned) {
            router.learn(self.network().name(), proposal.function(), &answer);
        }
        Ok(answer)
    }

    /// Runs `attempt` on the target's channel, with the prefix for the function's name. It must not order anything,
    /// because it is repeated if that channel turns out to be the wrong one.
    pub(crate) async fn route<T, F: Future<Output = Result<T, Error>>>(
        &self,
        target: &Target,
        attempt: impl Fn(Self, &'static str) -> F,
    ) -> Result<T, Error> {
        let first = self.first_choice(target).await?;
        self.route_from(first, target, attempt).await
    }

    async fn route_from<T, F: Future<Output = Result<T, Error>>>(
        &self,
        (there, prefix): (Self, &'static str),
        target: &Target,
        attempt: impl Fn(Self, &'static str) -> F,
    ) -> Result<T, Error> {
        match Box::pin(attempt(there.clone(), prefix)).await {
            Err(error) if error.is_wrong_channel() && prefix.is_empty() => {
                let next = self.second_choice(target, there.network().name()).await?;
                let (there, prefix) = next.ok_or(error)?;
                Box::pin(attempt(there, prefix)).await
            }
            answer => answer,
        }
    }

    async fn first_choice(&self, target: &Target) -> Result<(Self, &'static str), Error> {
        let router = match (target, &self.router) {
            (Target::Main, Some(router)) => return Ok((router.pin(None), "")),
            (Target::Any | Target::List(_), _) => None,
            _ => self.active_router().await?,
        };
        let Some(router) = router else { return Ok((self.clone(), "")) };
        let found = router.locate(target, None).await?;
        Ok(found.map_or_else(|| (router.pin(None), MAIN_ONLY), |there| (there, "")))
    }

    /// Where to repeat a call that the channel `refused` has turned away.
    async fn second_choice(
        &self,
        target: &Target,
        refused: &str,
    ) -> Result<Option<(Self, &'static str)>, Error> {
        let Some(router) = &self.router else { return Ok(None) };
        let is_on_main = refused == router.main_name();
        let own_answer = (is_on_main && matches!(target, Target::Object(..)))
            .then(|| (router.pin(None), MAIN_ONLY));
        if self.is_pinned && own_answer.is_some() {
            return Ok(own_answer);
        }
        router.cache().forget();
        if self.is_pinned {
            return Ok(None);
        }
        let found = router.locate(target, Some(refused)).await?;
        Ok(found.filter(|it| it.network().name() != refused).map(|it| (it, "")).or(own_answer))
    }
}
