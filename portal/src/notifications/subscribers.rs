//! The patients who want text messages: one file each in `notifications/`, and a copy in memory.

use std::collections::BTreeMap;
use std::path::PathBuf;

use carecord_client::error::Outcome;
use carecord_client::state::{read_text, remove_if_present, replace_secret};
use carecord_health::ids::{Id, KeyHash};
use serde::{Deserialize, Serialize};

use super::schedule::Schedule;
use crate::members::json_files;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Subscriber {
    pub(super) id: Id,
    /// The key that subscribed, by which a closed account is recognised.
    pub(super) key: KeyHash,
    pub(super) phone: String,
    pub(super) language: Option<String>,
    /// Earlier blocks have no unnoticed news for them, so reading a block twice sends nothing twice.
    pub(super) next_block: u64,
    /// The same for the hospital's home channel. It is 0 if that was created after they subscribed.
    #[serde(default)]
    pub(super) next_home_block: u64,
    pub(super) schedule: Schedule,
}

pub(super) struct Subscribers {
    directory: PathBuf,
    by_id: BTreeMap<Id, Subscriber>,
}

impl Subscribers {
    /// A damaged file does not stop the portal. Its patient's Account page shows text messages as off.
    pub(super) fn open(directory: PathBuf) -> Outcome<Self> {
        let mut by_id = BTreeMap::new();
        for path in json_files(&directory)? {
            match read_text(&path).ok().and_then(|it| serde_json::from_str::<Subscriber>(&it).ok())
            {
                Some(subscriber) => drop(by_id.insert(subscriber.id.clone(), subscriber)),
                None => tracing::warn!(file = %path.display(), "a subscription cannot be read"),
            }
        }
        Ok(Self { directory, by_id })
    }

    pub(super) fn all(&self) -> impl ExactSizeIterator<Item = &Subscriber> {
        self.by_id.values()
    }

    pub(super) fn get(&self, id: &Id) -> Option<Subscriber> {
        self.by_id.get(id).cloned()
    }

    pub(super) fn put(&mut self, subscriber: Subscriber) -> Outcome<()> {
        if self.by_id.get(&subscriber.id) != Some(&subscriber) {
            let text = serde_json::to_vec(&subscriber).expect("it is plain data");
            replace_secret(&self.path(&subscriber.id), &text)?;
            self.by_id.insert(subscriber.id.clone(), subscriber);
        }
        Ok(())
    }

    /// Does nothing if they are not subscribed.
    pub(super) fn update(&mut self, id: &Id, change: impl FnOnce(&mut Subscriber)) -> Outcome<()> {
        let Some(mut subscriber) = self.get(id) else { return Ok(()) };
        change(&mut subscriber);
        self.put(subscriber)
    }

    pub(super) fn remove(&mut self, id: &Id) -> Outcome<()> {
        let path = self.path(id);
        remove_if_present(&path)?;
        self.by_id.remove(id);
        Ok(())
    }

    fn path(&self, id: &Id) -> PathBuf {
        self.directory.join(format!("{id}.json"))
    }
}
