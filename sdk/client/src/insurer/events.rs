//! Events of the channel and of the clerk's circles, from whichever peer answers.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use carecord_health::NAME;
use carecord_proto::common::BlockchainInfo;
use carecord_sdk::Network;
use carecord_sdk::events::{BlockEvents, From};
use data_encoding::BASE64URL_NOPAD;
use futures::stream::{self, BoxStream, SelectAll, StreamExt};
use prost::Message;
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};

use super::staleness::until_stale;
use super::{Error, Insurer, PAUSE};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Exit, Failure, Outcome};
use crate::session::from_sdk;
use crate::state::{read_text, replace_file};

/// While a stream has no events, its peer is checked this often.
const CHECK_INTERVAL: Duration = Duration::from_secs(15);
/// How long a peer may take to open a stream, or to tell its height.
const OPENING: Duration = Duration::from_secs(3);

/// What a valid transaction has announced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Event {
    /// Such as `ClaimChanged`.
    pub name: String,
    /// As the contracts' metadata describe it.
    pub payload: serde_json::Value,
    /// Where.
    pub channel: String,
    /// In which block.
    pub block: u64,
    /// By which transaction.
    pub tx_id: String,
}

/// Events in the order of each channel.
pub struct Events {
    names: Vec<String>,
    checkpoint: Option<PathBuf>,
    /// By channel; a checkpoint's content.
    places: Places,
    is_saved: bool,
    streams: SelectAll<BoxStream<'static, Outcome<(Event, Place)>>>,
}

type Places = BTreeMap<String, Place>;

/// The last event that the reader has had.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Place {
    block: u64,
    /// How many of the block's events that makes. Only older versions go by this number.
    events: usize,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    tx: Option<String>,
}

impl Place {
    /// How many of these events the reader has had.
    ///
    /// Which events a peer sends depends on its version and on the reader's status, so a count could skip one. Without
    /// the transaction, the whole block comes again.
    fn seen(&self, BlockEvents { block, events }: &BlockEvents) -> usize {
        if *block < self.block {
            return events.len();
        }
        events.iter().position(|it| self.tx.as_ref() == Some(&it.tx_id)).map_or(0, |at| at + 1)
    }
}

/// One channel at its peers, the clerk's own first.
struct Feed {
    peers: Vec<Network>,
    place: Place,
    open: Option<BoxStream<'static, Result<BlockEvents, carecord_sdk::Error>>>,
    ready: VecDeque<(Event, Place)>,
}

impl Insurer {
    /// The events of these names, or all. Without a checkpoint they begin now; with one where it says, and at first with the chain.
    pub async fn events(&self, names: &[&str], checkpoint: Option<&Path>) -> Result<Events, Error> {
        let channels = self.retrying(async || self.me.everywhere().await).await?;
        let places = checkpoint.map(read).transpose()?;
        let events = self.follow(Vec::from_iter(&channels), names, places).await?;
        Ok(Events { checkpoint: checkpoint.map(Path::to_owned), ..events })
    }

    /// The events of the plans' channels that follow an [`Events::cursor`]. After an empty one they begin now.
    #[doc(hidden)]
    pub async fn events_after(&self, names: &[&str], cursor: &str) -> Outcome<Events> {
        let read = || serde_json::from_slice(&BASE64URL_NOPAD.decode(cursor.as_bytes()).ok()?).ok();
        let places = read();
        if places.is_none() && !cursor.is_empty() {
            return Err(Failure::new(Code::Argument, "this is not a cursor of events")
                .hint("start again without one, and list what waits"));
        }
        let channels = self.retrying(|| self.client.channels()).await?;
        self.follow(channels.iter().map(AsRef::as_ref).collect(), names, places).await
    }

    /// Without `known`, the events begin now. A channel that it lacks is read from its start.
    async fn follow(
        &self,
        channels: Vec<&Acting>,
        names: &[&str],
        known: Option<Places>,
    ) -> Outcome<Events> {
        let mut places = known.clone().unwrap_or_default();
        let mut streams = SelectAll::new();
        for there in channels {
            let place = match &known {
                Some(known) => known.get(&there.channel).cloned().unwrap_or_default(),
                None => {
                    let block = self.retrying(async || height(there).await).await?;
                    Place { block, ..Place::default() }
                }
            };
            places.insert(there.channel.clone(), place.clone());
            let feed = Feed { peers: peers(there)?, place, open: None, ready: VecDeque::new() };
            streams.push(
                stream::unfold(feed, |mut feed| async { Some((feed.next().await, feed)) }).boxed(),
            );
        }
        let names = names.iter().map(ToString::to_string).collect();
        Ok(Events { names, checkpoint: None, places, is_saved: false, streams })
    }
}

impl Events {
    /// Notes that the last event is dealt with, and waits for the next. One whose program died first comes again.
    pub async fn next(&mut self) -> Result<Event, Error> {
        self.save()?;
        loop {
            let (event, place) = self.streams.next().await.expect("a feed has no end")?;
            self.places.insert(event.channel.clone(), place);
            if self.names.is_empty() || self.names.contains(&event.name) {
                self.is_saved = false;
                return Ok(event);
            }
        }
    }

    /// Where the events go on after the last one.
    #[doc(hidden)]
    pub fn cursor(&self) -> String {
        BASE64URL_NOPAD.encode(&serde_json::to_vec(&self.places).expect("numbers have a JSON form"))
    }

    /// Notes that the last event is dealt with, as before a program ends.
    pub fn save(&mut self) -> Result<(), Error> {
        if let Some(file) = self.checkpoint.as_ref().filter(|_| !self.is_saved) {
            replace_file(
                file,
                &serde_json::to_vec(&self.places).expect("numbers have a JSON form"),
            )?;
        }
        self.is_saved = true;
        Ok(())
    }
}

impl Feed {
    async fn next(&mut self) -> Outcome<(Event, Place)> {
        loop {
            if let Some(next) = self.ready.pop_front() {
                return Ok(next);
            }
            let Some(open) = &mut self.open else {
                self.connect().await?;
                continue;
            };
            let peers = &self.peers;
            let height = |peer: usize| height_at(&peers[peer]);
            let next = tokio::select! {
                biased;
                next = open.next() => next,
                () = Box::pin(until_stale(peers.len(), height, CHECK_INTERVAL)) => None,
            };
            match next {
                Some(Ok(block)) => self.take(block),
                _ => {
                    // Another peer may have what this one cannot give.
                    self.peers.rotate_left(1);
                    self.open = None;
                    sleep(PAUSE).await;
                }
            }
        }
    }

    /// Fails only if all peers refuse the caller.
    async fn connect(&mut self) -> Outcome<()> {
        let (from, mut refusals) =
            (From { block: Some(self.place.block), after_transaction: None }, Vec::new());
        for _ in 0..self.peers.len() {
            match timeout(OPENING, self.peers[0].chaincode_events(NAME, from.clone())).await {
                Ok(Ok(open)) => {
                    self.open = Some(open.boxed());
                    return Ok(());
                }
                Ok(Err(error)) => {
                    refusals.extend(Some(from_sdk(&error)).filter(|it| it.kind() == Exit::Denied))
                }
                Err(_) => {}
            }
            self.peers.rotate_left(1);
        }
        sleep(PAUSE).await;
        if refusals.len() == self.peers.len() { refusals.pop().map_or(Ok(()), Err) } else { Ok(()) }
    }

    fn take(&mut self, found: BlockEvents) {
        let (seen, block) = (self.place.seen(&found), found.block);
        for (at, event) in found.events.into_iter().enumerate().skip(seen) {
            self.place = Place { block, events: at + 1, tx: Some(event.tx_id.clone()) };
            let channel = self.peers[0].name().to_owned();
            let payload = serde_json::from_slice(&event.payload).unwrap_or_default();
            self.ready.push_back((
                Event { name: event.event_name, payload, channel, block, tx_id: event.tx_id },
                self.place.clone(),
            ));
        }
    }
}

fn peers(Acting { session, user, channel, .. }: &Acting) -> Outcome<Vec<Network>> {
    let mut nodes = Vec::from_iter(session.file().peers_on(session.file().channel(Some(channel))?));
    nodes.sort_by_key(|node| node.organisation != user.organisation);
    nodes.iter().map(|node| Ok(session.gateway(user, Some(&node.name))?.network(channel))).collect()
}

async fn height(me: &Acting) -> Outcome<u64> {
    let network = me.person.contract().network();
    height_in(&me.ask(async |_| chain_info(network).await).await?)
}

async fn height_at(peer: &Network) -> Option<u64> {
    let info = timeout(OPENING, chain_info(peer)).await.ok()?.ok()?;
    height_in(&info).ok()
}

async fn chain_info(network: &Network) -> Result<Bytes, carecord_sdk::Error> {
    network.contract("qscc").evaluate("GetChainInfo", [network.name().to_owned()]).await
}

fn height_in(info: &[u8]) -> Outcome<u64> {
    Ok(BlockchainInfo::decode(info).map_err(|error| Failure::new(Code::Deliver, error))?.height)
}

fn read(file: &Path) -> Outcome<Places> {
    if !file.exists() {
        return Ok(Places::new());
    }
    serde_json::from_str(&read_text(file)?).map_err(|_| {
        Failure::new(Code::Argument, "this file is not a checkpoint")
            .at(file.display())
            .hint("remove it to read events from the start of the chain")
    })
}

#[cfg(test)]
mod tests {
    use carecord_proto::protos::ChaincodeEvent;

    use super::*;

    #[test]
    fn a_checkpoint_skips_no_event_when_a_peer_sends_fewer_than_before() {
        let event = |id: &str| ChaincodeEvent { tx_id: id.to_owned(), ..ChaincodeEvent::default() };
        let found = BlockEvents { block: 7, events: vec![event("b"), event("d")] };
        let seen = |place: &str| serde_json::from_str::<Place>(place).unwrap().seen(&found);
        assert_eq!(seen(r#"{"block":7,"events":2,"tx":"b"}"#), 1);
        assert_eq!(seen(r#"{"block":7,"events":2}"#), 0);
        assert_eq!(seen(r#"{"block":8,"events":0}"#), 2);
    }
}
