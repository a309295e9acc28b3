//! What a peer's own ledgers say about its organisation's home channels.

use std::sync::Arc;

use carecord_health::homes::{Home, HomeNotice};
use carecord_health::{NAME, home};
use carecord_peer::{Channel, Peer};

use crate::consortium::homes::config::Wanted;
use crate::host::own_ledger::{READER, stored};

/// A home channel that the organisation holds or held, with everything whose change can make a step due.
#[derive(Clone, PartialEq)]
pub(super) struct Seen {
    pub(super) main: String,
    pub(super) home: Home,
    /// Whether a successor has all of this organisation's key shares.
    pub(super) is_released: bool,
    /// The sequence of the channel's configuration, if the peer has joined it.
    pub(super) sequence: Option<u64>,
    main_sequence: u64,
    notices: Vec<Option<Vec<u8>>>,
}

impl Seen {
    pub(super) fn all(peer: &Peer) -> Vec<Self> {
        let (signer, mut all) = (peer.signer(), Vec::new());
        for main in &main_channels(peer) {
            for home in homes(main).unwrap_or_default() {
                let former = home.former.iter().find(|it| it.org.as_str() == signer.msp_id());
                if former.is_some() || home.is_held_by(signer.msp_id()) {
                    all.push(Self {
                        main: main.id().to_owned(),
                        is_released: former.is_some_and(|it| it.released),
                        sequence: peer.channel(&home.channel).map(|it| it.bundle().sequence()),
                        main_sequence: main.bundle().sequence(),
                        notices: HomeNotice::keys(&home)
                            .iter()
                            .map(|it| stored(main, it))
                            .collect(),
                        home,
                    });
                }
            }
        }
        all
    }

    /// Whether this peer's copy of an open channel lacks a change of the main channel.
    pub(super) fn lags(&self, peer: &Peer) -> bool {
        let is_current = || {
            let wanted = Wanted::of(&peer.channel(&self.main)?.bundle(), &self.home).ok()?;
            let updates = wanted.updates(&peer.channel(&self.home.channel)?.bundle()).ok()?;
            Some(updates.is_empty() && self.home.joining.is_none())
        };
        self.home.is_open()
            && self.home.is_held_by(peer.signer().msp_id())
            && is_current() != Some(true)
    }
}

/// The open home channels that this peer's organisation holds, whether or not the peer has joined them.
pub(crate) fn held_channels(peer: &Peer) -> Vec<String> {
    let all = main_channels(peer).into_iter().filter_map(|main| homes(&main)).flatten();
    all.filter(|it| it.is_open() && it.is_held_by(peer.signer().msp_id()))
        .map(|it| it.channel)
        .collect()
}

fn main_channels(peer: &Peer) -> Vec<Arc<Channel>> {
    let mut channels = peer.channels();
    channels.retain(|it| home::or_circle_parent(it.id()).is_none());
    channels
}

fn homes(main: &Channel) -> Option<Vec<Home>> {
    let (mut state, (start, end)) = (main.ledger().simulator(READER).ok()?, Home::key_range());
    let (range, mut homes) = (state.range(NAME, &start, &end).ok()?, Vec::new());
    while let Some((_, value)) = state.next(range).ok()? {
        homes.extend(serde_json::from_slice::<Home>(&value).ok());
    }
    Some(homes)
}
