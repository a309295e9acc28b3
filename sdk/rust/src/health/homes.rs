//! A person on a network with home channels (decisions 70 and 71).
//!
//! Ledger calls find their channel by themselves. A step that uses vaults first pins the person with [`Person::at`].

use std::borrow::Cow;
use std::collections::BTreeMap;

use carecord_health::home;
use carecord_health::homes::{Home, Target};
use carecord_health::ids::{Id, MspId};
use carecord_health::model::Record;
use futures::future::BoxFuture;

use super::{Partial, Person};
use crate::routing::{RECORD, has};
use crate::{Contract, Error, Network};

const NO_HOSPITAL: Error = Error::Untrusted(
    "no peer of the patient's hospital is known, and it must confirm who gets a key",
);

impl Person {
    /// The channel that the person was made for, or is pinned to.
    pub fn channel_name(&self) -> &str {
        self.network().name()
    }

    /// The open home channels, as the main channel lists them now.
    pub async fn homes(&self) -> Result<Vec<Home>, Error> {
        let Some(router) = &self.contract.router else { return Ok(Vec::new()) };
        Ok(router.current_homes().await?.to_vec())
    }

    /// The home channels on which this person and its clones have found a patient or an object.
    pub fn visited_homes(&self) -> Vec<String> {
        self.contract.router.as_ref().map(|router| router.visited()).unwrap_or_default()
    }

    /// The same person, pinned to the main channel or to one of its home channels.
    ///
    /// Calls and lists then stay on that channel, except those that only the main channel runs.
    /// A pinned person does not follow a patient who moves, so pin for one operation at a time.
    pub async fn on_channel(&self, channel: &str) -> Result<Self, Error> {
        if channel == self.channel_name() && self.contract.active_router().await?.is_none() {
            return Ok(self.clone());
        }
        let router = self.contract.router.as_ref();
        let router = router.ok_or(Error::Untrusted("a circle has no home channels"))?;
        Ok(self.with_contract(router.on(channel).await?))
    }

    /// The same person, [pinned](Self::on_channel) to the channel that has a patient's care.
    pub async fn for_patient(&self, patient: &Id) -> Result<Self, Error> {
        Ok(self.unpinned().at(patient).await?.into_owned())
    }

    /// A patient, pinned to the channel that has their own care. Anybody else is pinned to the main channel.
    pub async fn at_own_home(&self) -> Result<Self, Error> {
        self.for_patient(&self.id).await
    }

    /// The same person, pinned to the channel that has an object, or else to the main channel.
    ///
    /// `kind` is as in `x-route` of the contract metadata, for example `record`.
    pub async fn for_object(&self, kind: &'static str, id: &str) -> Result<Self, Error> {
        Ok(self.unpinned().at_object(kind, id).await?.into_owned())
    }

    /// The same person pinned to each channel, the main channel first. A pinned person has only one.
    pub async fn on_every_channel(&self) -> Result<Vec<Self>, Error> {
        self.across(|me| async { Ok(vec![me]) }).await?.complete()
    }

    /// Reads a list on all channels at once, and reports the home channels that did not answer.
    ///
    /// The list methods themselves fail in that case, see [`Error::missing_homes`]. `read` runs again if a patient moves meanwhile.
    pub async fn across<T, F: Future<Output = Result<Vec<T>, Error>>>(
        &self,
        read: impl Fn(Self) -> F,
    ) -> Result<Partial<T>, Error> {
        match self.contract.active_router().await? {
            Some(router) => router.gather(None, |there| read(self.with_contract(there))).await,
            None => Ok(Partial { items: Box::pin(read(self.clone())).await?, missing: Vec::new() }),
        }
    }

    /// Whether a channel other than the patient's has a record with this id. A channel keeps only its own ids unique.
    ///
    /// Home channels that do not answer are skipped, so that their outage does not stop other hospitals' work.
    pub async fn is_id_used_elsewhere(&self, patient: &Id, record: &Id) -> Result<bool, Error> {
        let own = &self.for_patient(patient).await?;
        let probe = |there: Self| async move {
            let is_other = there.channel_name() != own.channel_name();
            Ok(vec![is_other && has(there.network(), None, RECORD, record.as_str()).await?])
        };
        Ok(self.unpinned().across(probe).await?.items.contains(&true))
    }

    /// The channels whose events the person can follow: the main channel, and the home channels that their organisation holds.
    pub async fn event_sources(&self) -> Result<Vec<Network>, Error> {
        let (homes, own) = (self.homes().await?, self.gateway().signer().msp_id());
        let held = homes.iter().filter(|it| it.holders().any(|org| org.as_str() == own));
        let names = std::iter::once(self.main_channel()).chain(held.map(|it| it.channel.as_str()));
        Ok(names.map(|name| self.gateway().network(name)).collect())
    }

    /// All entries of a list, from every channel that has a part of it.
    pub(super) async fn whole_list<T, F: Future<Output = Result<Vec<T>, Error>>>(
        &self,
        target: Target,
        read: impl Fn(Self) -> F,
    ) -> Result<Vec<T>, Error> {
        if let Target::List(list) = &target
            && let Some(router) = self.contract.active_router().await?
        {
            return router
                .gather(Some(list), |there| read(self.with_contract(there)))
                .await?
                .complete();
        }
        read(self.clone()).await
    }

    /// The person on a patient's channel, unless they are pinned. It bypasses the cache, because a vault cannot redirect a call.
    pub(super) fn at<'a>(&'a self, patient: &Id) -> BoxFuture<'a, Result<Cow<'a, Self>, Error>> {
        let patient = patient.clone();
        Box::pin(async move {
            let Some(router) = self.contract.active_router().await? else {
                return Ok(Cow::Borrowed(self));
            };
            let channel = router.current_channel_of(&patient).await?;
            Ok(Cow::Owned(self.with_contract(router.on(&channel).await?)))
        })
    }

    /// The person on an object's channel, unless they are pinned.
    pub(super) async fn at_object(
        &self,
        kind: &'static str,
        id: &str,
    ) -> Result<Cow<'_, Self>, Error> {
        let Some(router) = self.contract.active_router().await? else {
            return Ok(Cow::Borrowed(self));
        };
        let found = router.locate(&Target::Object(kind, id.to_owned()), None).await?;
        Ok(Cow::Owned(self.with_contract(found.unwrap_or_else(|| router.pin(None)))))
    }

    /// The person on the channel that has just permitted access to a record. The router remembers it, so this takes no query.
    pub(super) async fn where_permitted(&self, record: &Record) -> Result<Cow<'_, Self>, Error> {
        Box::pin(self.at_object(RECORD, record.id.as_str())).await
    }

    /// Groups records by channel, each group with the person on that channel.
    pub(super) async fn by_channel(
        &self,
        records: &[Record],
    ) -> Result<Vec<(Self, Vec<Record>)>, Error> {
        let (mut channels, mut groups) = (BTreeMap::new(), BTreeMap::new());
        for record in records {
            if !channels.contains_key(&record.owner) {
                channels.insert(record.owner.clone(), self.at(&record.owner).await?);
            }
            let me: &Self = &channels[&record.owner];
            let group = groups.entry(me.channel_name().to_owned());
            group.or_insert_with(|| (me.clone(), Vec::new())).1.push(record.clone());
        }
        Ok(groups.into_values().collect())
    }

    /// Refuses to pass on the key of somebody else's record, if a channel that this hospital keeps key shares for has the same id.
    ///
    /// Two holders of that channel could have copied the record to a patient of their own, to get its key wrapped for other readers.
    pub(super) async fn check_is_original(&self, record: &Record) -> Result<(), Error> {
        if !self.is_on_home_channel() || record.owner == self.id {
            return Ok(());
        }
        let hospital = self.primary()?;
        let mut sources = vec![(self.gateway().network(self.main_channel()), None)];
        for home in self.homes().await? {
            if home.witnesses.iter().any(|it| it.as_str() == hospital) {
                let gateway = self.elsewhere.get(home.hospital.as_str());
                sources.extend(gateway.map(|it| (it.network(&home.channel), Some(home.hospital))));
            }
        }
        for (source, org) in &sources {
            if has(source, org.as_ref(), RECORD, record.id.as_str()).await? {
                return Err(Error::Untrusted("two channels have a record with this id"));
            }
        }
        Ok(())
    }

    /// Saves later calls the search for a record of the channel that the person is pinned to.
    pub(super) fn remember(&self, record: &Id) {
        if let Some(router) = self.contract.router.as_ref().filter(|_| self.contract.is_pinned) {
            router.remember(RECORD, record.as_str(), self.channel_name());
        }
    }

    pub(super) fn with_contract(&self, contract: Contract) -> Self {
        Self { contract, ..self.clone() }
    }

    pub(super) fn unpinned(&self) -> Self {
        let Some(router) = &self.contract.router else { return self.clone() };
        let mut contract = router.pin(None);
        contract.is_pinned = false;
        self.with_contract(contract)
    }

    /// The main channel of a home channel, or else the person's channel.
    pub(super) fn main_channel(&self) -> &str {
        home::parent(self.channel_name()).unwrap_or_else(|| self.channel_name())
    }

    pub(super) fn is_on_home_channel(&self) -> bool {
        home::parent(self.channel_name()).is_some()
    }

    /// Opens the connections to the vaults of a patient's channel in the background, for a call that will need them.
    pub async fn connect_for(&self, patient: &Id) {
        if let Ok(there) = self.at(patient).await {
            there.connect_to(&there.organisations().unwrap_or_default());
        }
    }

    /// The same for the holders of the home channel that the person is pinned to. The main channel has too many.
    pub(super) fn connect_to_holders(&self) {
        if self.is_on_home_channel() {
            self.connect_to(&self.organisations().unwrap_or_default());
        }
    }

    pub(super) fn connect_to(&self, orgs: &[MspId]) {
        orgs.iter().filter_map(|org| self.lines_to(org).ok()).for_each(|it| it.connect_early());
    }

    /// Whether a member has the channel's ledger and vault.
    pub(super) fn holds(&self, org: &str) -> bool {
        self.contract.holders.as_ref().is_none_or(|all| all.iter().any(|it| it == org))
    }

    /// The organisation that must confirm who gets a key, and whose vault takes new content.
    ///
    /// On a home channel that is the hospital that the channel is named after, and never a witness. Elsewhere it is the caller's own.
    pub(super) fn primary(&self) -> Result<&str, Error> {
        let Some(main) = home::parent(self.channel_name()) else {
            return Ok(self.gateway().signer().msp_id());
        };
        let mut holders = self.elsewhere.keys().map(String::as_str).filter(|org| self.holds(org));
        holders.find(|org| home::name(main, org) == self.channel_name()).ok_or(NO_HOSPITAL)
    }

    /// The organisation whose vault received a record's content first.
    pub(super) fn first_vault<'a>(&self, record: &'a Record) -> &'a MspId {
        if self.is_on_home_channel() { &record.home } else { &record.org }
    }
}
