//! A user's authenticated session on one channel, with retries. The commands and the claims client share it.

mod circling;
mod homes;

use std::sync::Arc;

use carecord_health::ids::{Id, MspId};
use carecord_sdk::Error;
use carecord_sdk::health::Person;
use futures::future::join_all;

use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::output::Output;
use crate::session::{Session, from_sdk, retry};
use crate::state::UserEntry;
pub use circling::Found;

/// Letters of an id by which a thing may be meant.
const BEGINNING_MIN: usize = 4;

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

    /// Says something beside the result.
    pub(crate) fn note(&self, text: &str) {
        self.output.note(text);
    }
}

/// The one of `all` that is meant: by the beginning of its id, or because there is no other.
pub(crate) fn meant<T>(
    what: &str,
    all: impl IntoIterator<Item = T>,
    id: impl Fn(&T) -> String,
    given: Option<&str>,
) -> Outcome<T> {
    let fits = |thing: &T| {
        given.is_none_or(|given| given.len() >= BEGINNING_MIN && id(thing).starts_with(given))
    };
    let mut found: Vec<T> = all.into_iter().filter(fits).collect();
    match (found.pop(), found.is_empty()) {
        (Some(only), true) => Ok(only),
        (None, _) => {
            let why = match given {
                Some(given) => {
                    format!("no {what} with the id '{given}' is in a state that allows this step")
                }
                None => format!("no {what} is in a state that allows this step"),
            };
            let hint = "the `list` command of this group shows yours with their states. Another step may have to come first";
            Err(Failure::missing(Missing::Candidate, why).hint(hint))
        }
        (Some(last), false) => {
            let ids: Vec<String> = found.iter().chain([&last]).map(&id).collect();
            Err(Failure::new(
                Code::Argument,
                format!("more than one {what} matches, so an id is needed"),
            )
            .hint(format!("give one of these ids: {}", ids.join(", "))))
        }
    }
}
