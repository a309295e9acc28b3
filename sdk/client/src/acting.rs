//! A user's authenticated session on one channel, with retries. The commands and the claims client share it.

pub mod choosing;
mod circling;
mod homes;

use std::sync::Arc;

use carecord_health::ids::{Id, MspId};
use carecord_sdk::Error;
use carecord_sdk::health::Person;
use futures::future::join_all;

use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::{Session, from_sdk, retry};
use crate::state::UserEntry;
pub(crate) use choosing::{Sought, meant, whole_id};
pub use circling::Found;

/// A person, or an administrator, at work.
#[derive(Clone)]
pub(crate) struct Acting {
    pub(crate) session: Arc<Session>,
    /// Whose keys are used.
    pub(crate) user: UserEntry,
    pub(crate) person: Person,
    pub(crate) channel: String,
    pub(crate) output: Output,
}

impl Acting {
    /// Who acts.
    pub(crate) fn own_id(&self) -> &Id {
        self.person.id()
    }

    /// The MSP id of an organisation of the network.
    pub(crate) fn msp_of(&self, organisation: &str) -> Outcome<MspId> {
        let entry = self.session.file().organisation(organisation)?;
        MspId::new(entry.msp_id.clone()).ok_or_else(|| {
            Failure::new(Code::Argument, "its MSP id contains characters that are not allowed")
        })
    }

    /// Asks; again while peers are a block apart.
    pub(crate) async fn ask<T>(
        &self,
        call: impl AsyncFn(&Person) -> Result<T, Error>,
    ) -> Outcome<T> {
        retry(|| call(&self.person)).await.map_err(|error| from_sdk(&error))
    }

    /// Changes something, and waits until the other peers know: the next command may build on it.
    pub(crate) async fn change<T>(
        &self,
        call: impl AsyncFn(&Person) -> Result<T, Error>,
    ) -> Outcome<T> {
        chain::connect_to_settle(&self.session, &self.channel);
        let done = self.ask(call).await?;
        // Only a holder can ask for a home channel's height.
        let homes = self.person.visited_homes();
        let channels = std::iter::once(&self.channel).chain(&homes);
        // A peer that is down is not waited for; it changes nothing about what was done.
        join_all(Vec::from_iter(channels.map(|it| chain::settle(&self.session, it)))).await;
        Ok(done)
    }

    /// Says why a list is empty, if it is.
    pub(crate) fn note_if_empty<T>(&self, list: &[T], why: &str) {
        if list.is_empty() {
            self.note(why);
        }
    }

    /// Says something beside the result.
    pub(crate) fn note(&self, text: &str) {
        self.output.note(text);
    }
}
