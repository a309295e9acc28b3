//! What a client remembers about channels. Entries expire, and their number is limited.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use carecord_health::home;
use carecord_health::homes::Home;

const LIFETIME: Duration = Duration::from_secs(60);
/// Most patients and objects whose channel is remembered. A full cache starts again.
const PLACES_MAX: usize = 10_000;
/// Stands for the channel of an id that was seen on two. No channel has this name.
const IN_DOUBT: &str = "";

#[derive(Default)]
pub(super) struct Cache {
    homes: Option<(Instant, Arc<[Home]>)>,
    /// The channel, by kind and id.
    places: BTreeMap<(&'static str, String), (Instant, String)>,
    /// The home channels on which the caller has found something.
    pub(super) visited: BTreeSet<String>,
}

impl Cache {
    pub(super) fn homes(&self, now: Instant) -> Option<Arc<[Home]>> {
        self.homes.as_ref().filter(|(until, _)| now < *until).map(|(_, homes)| Arc::clone(homes))
    }

    /// A home channel from the last list, however old. Its name stays valid, but its witnesses may have changed.
    pub(super) fn last_home(&self, channel: &str) -> Option<Home> {
        self.homes.as_ref()?.1.iter().find(|it| it.channel == channel).cloned()
    }

    /// Where something was last found, however long ago.
    pub(super) fn last_place(&self, kind: &'static str, id: &str) -> Option<String> {
        self.places.get(&(kind, id.to_owned())).map(|(_, channel)| channel.clone())
    }

    pub(super) fn remove_place(&mut self, kind: &'static str, id: &str) {
        self.places.remove(&(kind, id.to_owned()));
    }

    pub(super) fn set_homes(&mut self, homes: Arc<[Home]>, now: Instant) {
        self.visited.retain(|channel| homes.iter().any(|it| it.channel == *channel));
        self.homes = Some((now + LIFETIME, homes));
    }

    pub(super) fn place(&self, kind: &'static str, id: &str, now: Instant) -> Option<String> {
        let (until, channel) = self.places.get(&(kind, id.to_owned()))?;
        (now < *until && channel != IN_DOUBT).then(|| channel.clone())
    }

    pub(super) fn set_place(&mut self, kind: &'static str, id: &str, channel: &str, now: Instant) {
        if self.places.len() >= PLACES_MAX {
            self.places.clear();
        }
        self.places.insert((kind, id.to_owned()), (now + LIFETIME, channel.to_owned()));
        self.visit(channel);
    }

    /// Notes where an object was seen. An id that was also seen on another channel is searched for again.
    pub(super) fn note_place(&mut self, kind: &'static str, id: &str, channel: &str, now: Instant) {
        let earlier = self.places.get(&(kind, id.to_owned())).filter(|(until, _)| now < *until);
        let is_in_doubt = earlier.is_some_and(|(_, earlier)| earlier != channel);
        self.set_place(kind, id, if is_in_doubt { IN_DOUBT } else { channel }, now);
    }

    pub(super) fn visit(&mut self, channel: &str) {
        self.visited.extend(home::parent(channel).map(|_| channel.to_owned()));
    }

    /// A patient moves with all their objects, so one outdated entry casts doubt on the others.
    pub(super) fn forget(&mut self) {
        self.homes = None;
        self.places.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_expire_and_their_number_is_limited() {
        let (mut cache, now) = (Cache::default(), Instant::now());
        cache.set_homes(Arc::new([]), now);
        for id in (0..=PLACES_MAX).rev() {
            cache.set_place("record", &id.to_string(), "care", now);
        }
        assert!(cache.places.len() <= PLACES_MAX);
        assert_eq!(cache.place("record", "0", now).as_deref(), Some("care"));
        assert_eq!(cache.place("grant", "0", now), None);
        assert_eq!(cache.place("record", "0", now + LIFETIME), None);
        assert!(cache.homes(now).is_some() && cache.homes(now + LIFETIME).is_none());
    }
}
