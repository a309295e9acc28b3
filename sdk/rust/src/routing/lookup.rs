//! Finds home channels, patients and objects. Only the search for an object leaves the caller's own gateway.

use std::sync::{Arc, MutexGuard, PoisonError};
use std::time::Instant;

use carecord_health::NAME;
use carecord_health::homes::{Home, Probe, Target};
use carecord_health::ids::{Id, MspId};
use carecord_health::lookup::Lookup;
use carecord_health::page::Page;
use futures::future::BoxFuture;
use serde::Deserialize;

use super::Router;
use super::cache::Cache;
use super::search::Search;
use crate::health::Call;
use crate::health::calls;
use crate::health::parse;
use crate::{Contract, Error, Network};

/// The kind of object that a record is.
pub(crate) const RECORD: &str = "record";
const PATIENT: &str = "patient";
const DEVICE_LINK: &str = "device";
/// Lists whose entries are usually the subject of the next call, each with their kind.
const LEARNED_FROM: [(&str, &str); 3] =
    [("records:ListMine", RECORD), ("records:ListForMe", RECORD), ("consent:ListForMe", "grant")];

#[derive(Deserialize)]
struct Listed {
    id: Id,
}

impl Router {
    pub(super) fn cache(&self) -> MutexGuard<'_, Cache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn visited(&self) -> Vec<String> {
        self.cache().visited.iter().cloned().collect()
    }

    pub(crate) fn remember(&self, kind: &'static str, id: &str, channel: &str) {
        self.cache().note_place(kind, id, channel, Instant::now());
    }

    /// Remembers the channel of the objects in an answer.
    pub(super) fn learn(&self, channel: &str, function: &str, answer: &[u8]) {
        let Some((_, kind)) = LEARNED_FROM.iter().find(|(it, _)| *it == function) else { return };
        let Ok(page) = carecord_health::parse_result::<Page<Listed>>(answer) else { return };
        for entry in page.items {
            self.remember(kind, entry.id.as_str(), channel);
        }
    }

    pub(crate) async fn homes(&self) -> Result<Arc<[Home]>, Error> {
        let known = self.cache().homes(Instant::now());
        match known {
            Some(homes) => Ok(homes),
            None => self.current_homes().await,
        }
    }

    /// The open home channels, in the order of their names.
    pub(crate) async fn current_homes(&self) -> Result<Arc<[Home]>, Error> {
        let homes: Vec<Home> = match evaluate(&self.main, calls::homes::list()).await {
            Err(error) if error.is_of_older_peer() => Vec::new(),
            homes => homes?,
        };
        let homes = Arc::from(homes);
        self.cache().set_homes(Arc::clone(&homes), Instant::now());
        Ok(homes)
    }

    /// Evaluates `homes:Lookup`, and remembers its answer.
    pub(crate) async fn look_up(&self, patient: &Id, record: Option<&Id>) -> Result<Lookup, Error> {
        // On a detour, the gateway is another organisation's.
        let record = record.filter(|_| self.detour.is_none());
        let own = record.map(|_| self.main.gateway.signer().msp_id());
        let call = calls::homes::lookup(patient, record);
        let proposal = call.proposal(&self.main.contract(NAME)).organisations(own).build()?;
        let lookup = call.decode(&Box::pin(proposal.evaluate()).await?)?;

        let now = Instant::now();
        let mut cache = self.cache();
        cache.set_homes(Arc::from(lookup.homes.as_slice()), now);
        cache.set_place(PATIENT, patient.as_str(), &lookup.channel, now);
        if let Some((record, channel)) = record.zip(lookup.record_channel.as_ref()) {
            cache.set_place(RECORD, record.as_str(), channel, now);
        }
        Ok(lookup)
    }

    /// The contract, pinned to a channel.
    pub(crate) async fn on(self: &Arc<Self>, channel: &str) -> Result<Contract, Error> {
        if channel == self.main_name() {
            return Ok(self.pin(None));
        }
        let mut homes = self.homes().await?;
        if homes.iter().all(|it| it.channel != channel) {
            homes = self.current_homes().await?;
        }
        let home = homes.iter().find(|it| it.channel == channel);
        let home = home.ok_or(Error::Untrusted("the main channel lists no such home channel"))?;
        self.cache().visit(channel);
        Ok(self.pin(Some(home)))
    }

    /// The contract on a target's channel. An object is not looked for on the channel `except`.
    pub(crate) fn locate<'a>(
        self: &'a Arc<Self>,
        target: &'a Target,
        except: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Option<Contract>, Error>> {
        Box::pin(async move {
            let channel = match target {
                Target::Own => Some(self.own_channel().await?),
                Target::Patient(patient) => Some(self.channel_of(patient).await?),
                Target::Object(kind, id) => self.channel_with(kind, id, except).await?,
                Target::Main | Target::Any | Target::List(_) => None,
            };
            let Some(channel) = channel else { return Ok(None) };
            self.on(&channel).await.map(Some)
        })
    }

    /// The contract for a repeated transaction on a known home channel, after at most one query.
    ///
    /// The gateway chooses the endorsers, so this does not need the current list of holders. `None` calls for the full lookup.
    pub(super) async fn locate_again(
        self: &Arc<Self>,
        target: &Target,
    ) -> Result<Option<Contract>, Error> {
        if self.detour.is_some() || self.visited().is_empty() {
            return Ok(None);
        }
        let channel = match target {
            Target::Own => Some(self.own_channel().await?),
            Target::Patient(patient) => Some(self.channel_of(patient).await?),
            Target::Object(DEVICE_LINK, id) => self.unmoved_link(id).await,
            _ => None,
        };
        let home = channel.and_then(|it| self.cache().last_home(&it));
        Ok(home.map(|it| self.pin(Some(&it))))
    }

    /// The channel on which a device link was last found, if it still has it.
    async fn unmoved_link(&self, id: &str) -> Option<String> {
        let known = self.cache().place(DEVICE_LINK, id, Instant::now());
        if known.is_some() {
            return known;
        }
        let last = self.cache().last_place(DEVICE_LINK, id)?;
        let own = self.cache().last_place(PATIENT, self.caller.as_ref()?.as_str())?;
        // Only the main channel says where a patient's own care is.
        if own != self.main_name() {
            return None;
        }
        self.cache().remove_place(DEVICE_LINK, id);
        let network = self.main.gateway.network(&last);
        has(&network, None, DEVICE_LINK, id).await.ok().filter(|it| *it)?;
        self.cache().set_place(DEVICE_LINK, id, &last, Instant::now());
        Some(last)
    }

    pub(super) async fn own_channel(&self) -> Result<String, Error> {
        match &self.caller {
            Some(caller) => self.channel_of(caller).await,
            None => Ok(self.main_name().to_owned()),
        }
    }

    async fn channel_of(&self, patient: &Id) -> Result<String, Error> {
        let known = self.cache().place(PATIENT, patient.as_str(), Instant::now());
        match known {
            Some(channel) => Ok(channel),
            None => self.current_channel_of(patient).await,
        }
    }

    pub(crate) async fn current_channel_of(&self, patient: &Id) -> Result<String, Error> {
        let channel = evaluate(&self.main, calls::homes::channel_of(patient)).await?;
        self.cache().set_place(PATIENT, patient.as_str(), &channel, Instant::now());
        Ok(channel)
    }

    pub(super) async fn channel_with(
        &self,
        kind: &'static str,
        id: &str,
        except: Option<&str>,
    ) -> Result<Option<String>, Error> {
        let known = self.cache().place(kind, id, Instant::now());
        if known.is_some() && known.as_deref() != except {
            return Ok(known);
        }
        let found = Box::pin(Search { router: self, kind, id, except }.channel()).await?;
        Ok(found.inspect(|channel| self.cache().set_place(kind, id, channel, Instant::now())))
    }
}

impl Contract {
    /// A routed contract, pinned to the channel that has a patient's care.
    pub async fn for_patient(&self, patient: &Id) -> Result<Self, Error> {
        Ok(self.first_choice(&Target::Patient(patient.clone())).await?.0)
    }
}

/// Whether a channel has an object. With `org`, only that organisation's peer may answer.
pub(crate) async fn has(
    network: &Network,
    org: Option<&MspId>,
    kind: &str,
    id: &str,
) -> Result<bool, Error> {
    let Probe { prefix, digest, expected } = Probe::new(network.name(), id);
    let proposal = calls::homes::find(kind, &prefix, &digest).proposal(&network.contract(NAME));
    let proposal = proposal.organisations(org.map(MspId::as_str)).build()?;
    Ok(parse::<Option<String>>(&Box::pin(proposal.evaluate()).await?)? == Some(expected))
}

/// Evaluates a function on exactly this channel.
pub(super) async fn evaluate<T>(network: &Network, call: Call<T>) -> Result<T, Error> {
    let proposal = call.proposal(&network.contract(NAME)).build()?;
    call.decode(&Box::pin(proposal.evaluate()).await?)
}
