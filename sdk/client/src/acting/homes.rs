//! How a staff member's command reaches home channels.

use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_sdk::Error;
use carecord_sdk::health::Person;

use crate::acting::{Acting, Sought};
use crate::error::Outcome;
use crate::homes::across;

/// A list's entries, each with the user on the channel that has it.
type Placed<T> = Vec<(Arc<Acting>, T)>;

impl Acting {
    /// The same user with a pinned `person`. `channel` still names the main channel, to which circles belong.
    pub(crate) fn through(&self, person: &Person) -> Self {
        Self { person: person.clone(), ..self.clone() }
    }

    /// The same user on the channel that has a patient's care.
    pub(crate) async fn for_patient(&self, patient: &Id) -> Outcome<Self> {
        Ok(self.through(&self.ask(async |person| person.for_patient(patient).await).await?))
    }

    /// A list of this channel and of all home channels, and an error if it is incomplete.
    pub(crate) async fn across_homes<T>(
        &self,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
    ) -> Outcome<(Placed<T>, Outcome<()>)> {
        across(&self.person, async |person| {
            let (entries, there) = (list(person).await?, Arc::new(self.through(person)));
            Ok(entries.into_iter().map(|entry| (Arc::clone(&there), entry)).collect())
        })
        .await
    }

    /// The entry of such a list that `given` selects. Only a full id selects from an incomplete list.
    pub(crate) async fn select<T>(
        &self,
        (sought, given): (Sought<'_>, Option<&str>),
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
        id_if_candidate: impl Fn(&T) -> Option<Id>,
    ) -> Outcome<(Arc<Self>, T)> {
        let (all, complete) = Box::pin(self.across_homes(list)).await?;
        let all =
            Vec::from_iter(all.into_iter().filter_map(|it| Some((id_if_candidate(&it.1)?, it))));
        if all.iter().all(|(id, _)| Some(id.as_str()) != given) {
            complete?;
        }
        super::meant(sought, all, |(id, _)| id.to_string(), given).map(|(_, entry)| entry)
    }

    /// The ids in such a list, which has to be complete.
    pub(crate) async fn ids_across_homes<T>(
        &self,
        list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
        id_of: impl Fn(T) -> Id,
    ) -> Outcome<Vec<Id>> {
        let (entries, complete) = Box::pin(across(&self.person, list)).await?;
        complete?;
        Ok(entries.into_iter().map(id_of).collect())
    }
}
