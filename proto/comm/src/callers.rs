//! Who holds a server's connections, and what each caller still gets when the server is full (decision 26).
//!
//! A connection belongs to the organisation that a service has authenticated on it. Until then it belongs to its IP address.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Weak};
use std::time::Instant;

use parking_lot::Mutex;

use crate::fairness::{Activity, Connection, network_of};
use crate::limits::{RESERVE_DIVISOR, RESERVED_CALLS};
use crate::places::{Places, Stage, Taken};

#[derive(PartialEq, Eq, Hash)]
enum Caller {
    Organisation(String),
    Address(IpAddr),
}

pub(crate) struct Callers {
    connections: Mutex<Vec<(IpAddr, Weak<Connection>)>>,
    /// The reserved slots that are in use, by caller and service.
    reserves: Mutex<HashMap<(Caller, &'static str), Weak<Places>>>,
    /// Bounds the reserves of all addresses together. The number of members bounds those of organisations.
    unidentified: Arc<Places>,
}

impl Callers {
    pub(crate) fn new() -> Self {
        let (connections, reserves) = Default::default();
        Self { connections, reserves, unidentified: Places::new("", RESERVED_CALLS) }
    }

    /// Lists a new connection until the result is dropped.
    pub(crate) fn connect(&self, address: IpAddr) -> Arc<Connection> {
        let listed = Arc::new(Connection(Arc::new(Activity::new())));
        let mut all = self.connections.lock();
        if all.len() == all.capacity() {
            all.retain(|(_, it)| it.strong_count() > 0);
        }
        all.push((network_of(address), Arc::downgrade(&listed)));
        listed
    }

    /// Cuts a connection of the organisation that has the most. Unidentified connections count as one organisation.
    ///
    /// It takes that organisation's address with the most connections, and there prefers an idle one, and then the newest.
    pub(crate) fn make_room(&self) {
        let mut all = self.connections.lock();
        let open = all.iter().enumerate().filter_map(|(at, it)| Some((at, it.0, it.1.upgrade()?)));
        let (open, mut counts) = (Vec::from_iter(open), HashMap::<_, usize>::new());
        for (_, address, it) in &open {
            for address in [None, Some(address)] {
                *counts.entry((it.0.organisation(), address)).or_default() += 1;
            }
        }
        let largest = open.iter().max_by_key(|(_, address, it)| {
            let count = |address| counts.get(&(it.0.organisation(), address)).copied();
            (count(None), count(Some(address)), !it.0.is_in_use())
        });
        if let Some((at, _, connection)) = largest {
            connection.cut();
            all.remove(*at);
        }
    }

    /// One of the slots that the caller has for itself while the service `full` has none.
    pub(crate) fn reserved_slot(
        &self,
        full: &Places,
        address: IpAddr,
        activity: &Activity,
    ) -> Option<[Option<Taken>; 2]> {
        let take = |places: &Arc<Places>| places.take(Stage::Alone, Instant::now());
        let (caller, pooled) = match activity.organisation() {
            Some(msp_id) => (Caller::Organisation(msp_id.to_owned()), None),
            None => (Caller::Address(network_of(address)), Some(take(&self.unidentified)?)),
        };
        let mut reserves = self.reserves.lock();
        if reserves.len() == reserves.capacity() {
            reserves.retain(|_, it| it.strong_count() > 0);
        }
        let known = reserves.entry((caller, full.service)).or_default();
        let own = known.upgrade().unwrap_or_else(|| Places::new("", full.limit / RESERVE_DIVISOR));
        *known = Arc::downgrade(&own);
        Some([Some(take(&own)?), pooled])
    }
}
