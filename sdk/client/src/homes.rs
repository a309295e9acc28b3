//! Home channels for commands. The SDK does the routing (decision 71).

use carecord_health::home;
use carecord_sdk::Error;
use carecord_sdk::health::Person;

use crate::error::Outcome;
use crate::session::{from_sdk, retry};
use crate::state::{ChannelEntry, NetworkFile};

impl NetworkFile {
    /// The home channels of `main` that this directory has an entry for. A visitor's host has none.
    pub fn homes<'a>(&'a self, main: &'a str) -> impl Iterator<Item = &'a ChannelEntry> {
        self.channels.iter().filter(move |it| home::parent(&it.name) == Some(main))
    }
}

/// A list from the channels that answer, and a failure that names the others. Commands show the entries, and then fail.
pub(crate) async fn across<T>(
    person: &Person,
    list: impl AsyncFn(&Person) -> Result<Vec<T>, Error>,
) -> Outcome<(Vec<T>, Outcome<()>)> {
    let list = &list;
    let read = |there: Person| async move { retry(|| list(&there)).await };
    let found = Box::pin(person.across(read)).await.map_err(|error| from_sdk(&error))?;
    let complete = found.check().map_err(|error| from_sdk(&error));
    Ok((found.items, complete))
}
