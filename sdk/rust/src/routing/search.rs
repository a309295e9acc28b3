//! Asks the channels which of them has an object.
//!
//! A channel keeps only its own ids unique. All channels are therefore asked for a record, and an id that two of them have is
//! refused. For other objects the first answer counts, because their functions check that the caller is a party.

use std::time::Duration;

use carecord_health::homes::Home;
use carecord_health::identity::PublicSubject;
use carecord_health::vocabulary::Role;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::time::{sleep, timeout};

use super::lookup::{RECORD, evaluate, has};
use super::partial::incomplete;
use super::{MissingHome, Router};
use crate::health::calls;
use crate::{Error, Network};

/// How long the other channels may take once one has the record. Their outage must not stop its patient's care.
const OTHERS_WAIT: Duration = Duration::from_secs(2);
/// A moving patient's records are on two channels until all holders have committed the move.
const MOVE_WAIT: Duration = Duration::from_secs(1);
const AMBIGUOUS: &str = "two patients on different channels have a record with this id";

pub(super) struct Search<'a> {
    pub(super) router: &'a Router,
    pub(super) kind: &'a str,
    pub(super) id: &'a str,
    /// A channel that has refused the object.
    pub(super) except: Option<&'a str>,
}

impl Search<'_> {
    pub(super) async fn channel(&self) -> Result<Option<String>, Error> {
        // A patient's own channel comes first, so that an object with the same id elsewhere cannot hide theirs.
        let (homes, own) = (self.router.homes().await?, self.router.own_channel().await?);
        if let Some(home) = homes.iter().find(|it| it.channel == own)
            && self.is_on(&self.router.network_of(home)).await?
        {
            return Ok(Some(own));
        }
        let mut found = self.elsewhere(&own).await?;
        if found.len() > 1 {
            sleep(MOVE_WAIT).await;
            found = self.elsewhere(&own).await?;
        }
        if found.len() > 1 { Err(Error::Untrusted(AMBIGUOUS)) } else { Ok(found.pop()) }
    }

    /// The channels that have the object, other than the caller's own home channel.
    async fn elsewhere(&self, own: &str) -> Result<Vec<String>, Error> {
        let (main, mut found, mut missing) = (&self.router.main, Vec::new(), Vec::new());
        if self.is_on(main).await? {
            found.push(main.name().to_owned());
            if self.kind != RECORD || (own == main.name() && self.is_for_patient().await?) {
                return Ok(found);
            }
        }
        let (homes, visited) = (self.router.current_homes().await?, self.router.visited());
        let org = main.gateway.signer().msp_id();
        let is_asked_first = |it: &&Home| {
            self.kind == RECORD || it.hospital.as_str() == org || visited.contains(&it.channel)
        };
        let (first, others) = homes.iter().filter(|it| it.channel != own).partition(is_asked_first);
        for round in [first, others] {
            missing.extend(self.ask(round, &mut found).await);
            if !found.is_empty() {
                return Ok(found);
            }
        }
        if missing.is_empty() { Ok(found) } else { Err(incomplete(&missing)) }
    }

    /// Adds the home channels that have the object to `found`, and returns those that failed.
    async fn ask(&self, homes: Vec<&Home>, found: &mut Vec<String>) -> Vec<MissingHome> {
        let (mut answers, mut missing) = (FuturesUnordered::new(), Vec::new());
        for home in homes {
            answers.push(async move { (home, self.is_on(&self.router.network_of(home)).await) });
        }
        while found.is_empty() || self.kind == RECORD {
            let wait = if found.is_empty() { Duration::MAX } else { OTHERS_WAIT };
            let Ok(Some((home, answer))) = timeout(wait, answers.next()).await else { break };
            match answer {
                Ok(has_it) => found.extend(has_it.then(|| home.channel.clone())),
                Err(error) => missing.push(MissingHome::new(home, error)),
            }
        }
        missing
    }

    async fn is_on(&self, network: &Network) -> Result<bool, Error> {
        Ok(self.except != Some(network.name()) && has(network, None, self.kind, self.id).await?)
    }

    async fn is_for_patient(&self) -> Result<bool, Error> {
        let Some(caller) = &self.router.caller else { return Ok(false) };
        let me = evaluate(&self.router.main, calls::identity::get(caller)).await;
        match me {
            Err(error) if error.refused().is_some() => Ok(false),
            me => me.map(|it: PublicSubject| it.role == Role::Patient),
        }
    }
}

impl Error {
    /// Whether a record's id alone does not say which patient is meant. Pin the person with `for_patient` to choose.
    pub fn is_ambiguous_id(&self) -> bool {
        matches!(self, Self::Untrusted(AMBIGUOUS))
    }
}
