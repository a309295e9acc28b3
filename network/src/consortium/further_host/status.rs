//! Whether each of an organisation's peers could stand in for the others.

use std::time::Duration;

use carecord_sdk::vault::{PeerAt, Vault};
use serde::Serialize;

use super::own_peer;
use crate::codes::Code;
use crate::consortium::founding::Member;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk};
use crate::state::host::newest_kept;
use crate::state::{ChannelEntry, NodeEntry};

pub(super) const TIMEOUT: Duration = Duration::from_secs(3);

/// One peer's vault on one channel.
#[derive(Serialize)]
pub(crate) struct Replica {
    pub(crate) channel: String,
    pub(crate) address: String,
    /// `None` if it answers, and every other vault confirms that it is in sync.
    pub(crate) problem: Option<String>,
}

/// What one vault says.
struct Answer {
    in_sync: Vec<String>,
    custodian_key: Vec<u8>,
}

impl Answer {
    /// Why `peer`, which gave this answer, cannot stand in for the other vault.
    fn difference(&self, peer: &NodeEntry, other: &Outcome<Self>) -> Option<&'static str> {
        match other {
            Ok(other) if other.custodian_key != self.custodian_key => {
                Some("its vault/custodian.key differs from that of")
            }
            Ok(other) if other.in_sync.contains(&peer.address) => None,
            _ => Some("not in sync with"),
        }
    }
}

/// Asks every peer of this host's organisation, on each channel.
pub(crate) async fn replicas(session: &Session) -> Outcome<Vec<Replica>> {
    let file = session.file();
    let peers = Vec::from_iter(file.peers_of(&own_peer(file)?.organisation));
    let mut all = Vec::new();
    for channel in &file.channels {
        let asked = peers.iter().map(|peer| ask(session, peer, &channel.name));
        let answers = futures::future::join_all(asked).await;
        for (peer, answer) in peers.iter().zip(&answers) {
            let mut others = peers.iter().zip(&answers).filter(|it| it.0.address != peer.address);
            let problem = match answer {
                Err(failure) => Some(failure.cause().to_owned()),
                Ok(_) if !is_listed(channel, peer) => {
                    Some("the channel does not list it".to_owned())
                }
                Ok(own) => others.find_map(|(other, theirs)| {
                    Some(format!("{} {}", own.difference(peer, theirs)?, other.address))
                }),
            };
            all.push(Replica {
                channel: channel.name.clone(),
                address: peer.address.clone(),
                problem,
            });
        }
    }
    Ok(all)
}

/// Other members know only the anchor peers of the newest configuration.
fn is_listed(channel: &ChannelEntry, peer: &NodeEntry) -> bool {
    let Ok((_, newest)) = newest_kept(&channel.genesis_file) else { return true };
    Member::all_of(&newest).iter().any(|it| it.peers.contains(&peer.address))
}

/// All problems in one line, if there are any.
pub(crate) fn problems(replicas: &[Replica]) -> Option<String> {
    let line =
        |it: &Replica| Some(format!("{} on {}: {}", it.address, it.channel, it.problem.as_ref()?));
    let lines = Vec::from_iter(replicas.iter().filter_map(line));
    (!lines.is_empty()).then(|| lines.join("; "))
}

async fn ask(session: &Session, peer: &NodeEntry, channel: &str) -> Outcome<Answer> {
    let admin = session.file().admin(&peer.organisation)?;
    let at = PeerAt { channel: session.connect(peer, admin)?, address: peer.address.clone() };
    let vault = Vault::new(&at, &peer.msp_id, channel, session.signer(admin)?);
    let both = async {
        let in_sync = vault.replicas_in_sync().await?;
        vault.custodian_key().await.map(|custodian_key| Answer { in_sync, custodian_key })
    };
    let answer = tokio::time::timeout(TIMEOUT, Box::pin(both)).await;
    answer.map_err(|_| Failure::new(Code::Deadline, "no answer"))?.map_err(|it| from_sdk(&it))
}
