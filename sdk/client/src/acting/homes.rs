//! How a staff member's command reaches home channels.

use std::sync::Arc;

use carecord_health::home;
use carecord_health::ids::Id;
use carecord_sdk::Error;
use carecord_sdk::health::Person;

use crate::acting::Acting;
use crate::error::Outcome;
use crate::homes::{Homes, channel_of};

/// A list's entries, each with the user on the channel that has it.
type Placed<T> = Vec<(Arc<Acting>, T)>;

impl Acting {
    /// The same user on the channel of `person`.
    pub(crate) fn through(&self, person: &Person) -> Self {
        Self { person: person.clone(), channel: channel_of(person).to_owned(), ..self.clone() }
    }

    /// The same user on the channel that stores registrations and keys for this one.
    pub(crate) fn at_registry(&self) -> Outcome<Self> {
        self.on(home::parent(&self.channel).unwrap_or(&self.channel))
    }

    /// The same user on the channel that has a patient's care.
    pub(crate) async fn for_patient(&self, patient: &Id) -> Outcome<Self> {
        Ok(self.through(&self.session.for_patient(&self.user, &self.person, patient).await?))
    }

    /// The same user on the home channel that has a record, or else on this channel.
    pub(crate) async fn for_record(&self, record: &Id) -> Outcome<Self> {
        let (me, homes) = self.and_homes().await?;
        let found = Box::pin(homes.with_record(&me.person, record)).await?;
        Ok(self.through(found.unwrap_or(&me.person)))
    }

    /// The user for this channel's part of a list, and the home channels for the rest.
    pub(crate) async fn and_homes(&self) -> Outcome<(Self, Homes)> {
        let mut me = self.clone();
        let homes = Box::pin(self.session.homes(&self.user, &mut me.person)).await?;
        Ok((me, homes))
    }

    /// A list of this channel and of all home channels, and an error if it is incomplete.
    pub(crate) async fn across_homes<T>(
        &self,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<(Placed<T>, Outcome<()>)> {
        let (me, homes) = self.and_homes().await?;
        let mut parts = vec![(&me.person, Box::pin(me.ask(&list)).await?)];
        parts.extend(homes.each(&list).await);
        let mut all = Vec::new();
        for (person, entries) in parts {
            let there = Arc::new(self.through(person));
            all.extend(entries.into_iter().map(|entry| (Arc::clone(&there), entry)));
        }
        Ok((all, homes.complete()))
    }

    /// The entry of such a list that `given` selects. Only a full id selects from an incomplete list.
    pub(crate) async fn select<T>(
        &self,
        (what, given): (&str, Option<&str>),
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
        id_if_candidate: impl Fn(&T) -> Option<Id>,
    ) -> Outcome<(Arc<Self>, T)> {
        let (all, complete) = Box::pin(self.across_homes(list)).await?;
        let all =
            Vec::from_iter(all.into_iter().filter_map(|it| Some((id_if_candidate(&it.1)?, it))));
        if all.iter().all(|(id, _)| Some(id.as_str()) != given) {
            complete?;
        }
        super::meant(what, all, |(id, _)| id.to_string(), given).map(|(_, entry)| entry)
    }
}
