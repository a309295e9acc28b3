//! Typed health calls for one person: what is sealed, wrapped, checked and sent in which order.
//!
//! Place in the flow: on top of [`crate::Contract`] and [`crate::vault::Vault`]. A [`Person`] acts through the gateway of
//! their home organisation; each record's bytes lie in the vault of the organisation that wrote it.

mod accessing;
mod agreeing;
mod appointments;
mod approvals;
mod attachments;
mod audit;
mod batches;
mod call;
#[rustfmt::skip]
pub mod calls;
mod cards;
mod channels;
mod chart;
pub mod claims;
mod committing;
mod consent;
mod contents;
mod delivery;
mod directory;
mod emergency;
mod ending;
mod failover;
mod governance;
mod guardians;
mod hiding;
mod homes;
mod identity;
mod keepers;
mod keeping;
mod lookup;
mod losses;
#[rustfmt::skip]
mod methods;
mod moves;
mod notes;
mod office;
mod pools;
mod protection;
mod providing;
mod questions;
mod quorum;
mod reading;
mod reclaiming;
mod records;
mod recovery;
mod referrals;
mod renting;
mod repeats;
mod research;
#[cfg(test)]
mod results;
mod review;
mod rotation;
mod sharing;
mod storage;
mod storing;
mod systems;
mod telemetry;
mod token;
mod uploads;
mod visits;

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use carecord_health::ids::{Id, Kid, MspId};
use carecord_health::page::Page;
use serde::de::DeserializeOwned;

use crate::lines::Lines;
use crate::vault::{PeerAt, Vault};
use crate::wrap::EncryptionKey;
use crate::{Contract, Error, Gateway, Network};

pub use crate::routing::{MissingHome, Partial};
pub use appointments::{run_batch, verify_batch};
pub use attachments::Evidence;
pub use batches::{Batch, OpenedVersion};
pub use call::Call;
pub use carecord_health as model;
pub use directory::{contact_index, locate};
pub use emergency::Broken;
pub use ending::{resume, suspend};
pub use identity::{register_custodian, register_patients, register_person};
pub use keeping::{Erased, accept_transfer, move_on};
pub use lookup::Found;
pub use methods::*;
pub use office::{CustodyVersion, RecordsKeys};
pub use pools::freeze_batch;
pub use providing::{Provided, Settled, Tended};
pub use records::{Content, Opened};
pub use recovery::KeyChange;
pub use repeats::id_secret;
pub use storage::{OpenedChallenge, object_root};
pub use telemetry::{Sample, Samples};
pub use uploads::Upload;

/// Entries asked for in one page of a list.
const PAGE: usize = 100;
const UNREADABLE_RESULT: Error = Error::Answer(
    "a result of the health chaincode. If the peer is newer than this program, upgrade the program",
);
const UNKNOWN_PEER: Error =
    Error::Untrusted("the record names an organisation whose peer is not known");

/// The peers of the organisations, where their vaults answer.
pub type Peers = Arc<BTreeMap<String, PeerAt>>;

/// Somebody who acts on the health contracts; cheap to clone.
#[derive(Clone)]
pub struct Person {
    id: Id,
    contract: Contract,
    encryption: EncryptionKey,
    /// The key before, to which some data keys may still be sealed.
    former: Option<EncryptionKey>,
    /// The [`id_secret`] of each key before that.
    retired: Arc<[[u8; 32]]>,
    /// The peers of all members. Only the holders have a home channel: see [`Self::holds`].
    peers: Peers,
    /// The gateway of each of them.
    elsewhere: Arc<BTreeMap<String, Gateway>>,
    /// Who may see a claim beside its two sides.
    witnesses: Vec<MspId>,
    /// Whether the gateway belongs to another organisation.
    is_relayed: bool,
}

// === impl Person ===

impl Person {
    /// A person with this id, acting through `home` with this encryption key.
    pub fn new(id: Id, home: &Network, encryption: EncryptionKey, peers: Peers) -> Self {
        let contract = home.contract(carecord_health::NAME).routed_for(Some(id.clone()));
        let at = |(org, peer): (&String, &PeerAt)| {
            let gateway = Gateway::new(peer.channel.clone(), Arc::clone(home.gateway().signer()));
            (org.clone(), gateway)
        };
        let elsewhere = Arc::new(peers.iter().map(at).collect());
        Self {
            id,
            contract,
            encryption,
            former: None,
            retired: Arc::default(),
            peers,
            elsewhere,
            witnesses: Vec::new(),
            is_relayed: false,
        }
    }

    /// The same with the key that they had before: what is still sealed to that opens, too.
    pub fn with_former(self, former: EncryptionKey) -> Self {
        Self { former: Some(former), ..self }
    }

    /// Marks the gateway as another organisation's. Where two organisations must agree, the person's own is then asked directly,
    /// so that one peer cannot give both answers.
    pub fn relayed(self) -> Self {
        Self { is_relayed: true, ..self }
    }

    /// The pseudonymous id under which the ledger knows the person.
    pub fn id(&self) -> &Id {
        &self.id
    }

    /// The id of the person's encryption key.
    pub fn kid(&self) -> Kid {
        carecord_health::keys::kid(crate::wrap::SUITE, self.encryption.public())
    }

    /// The health chaincode as this person calls it.
    pub fn contract(&self) -> &Contract {
        &self.contract
    }

    fn network(&self) -> &Network {
        self.contract.network()
    }

    fn gateway(&self) -> &Gateway {
        self.network().gateway()
    }

    /// The organisations that have the channel, and whose peers are known.
    fn organisations(&self) -> Result<Vec<MspId>, Error> {
        let id = |name: &String| MspId::new(name.clone()).ok_or(Error::Answer("an MSP id"));
        self.peers.keys().filter(|org| self.holds(org)).map(id).collect()
    }

    fn vault(&self, org: &MspId) -> Result<Vault, Error> {
        let signer = Arc::clone(self.gateway().signer());
        let peer = self.peers.get(org.as_str()).ok_or(UNKNOWN_PEER)?;
        let vault = Vault::new(peer, org.as_str(), self.network().name(), signer);
        Ok(vault.over(Arc::clone(self.lines_to(org)?)))
    }

    /// The channel as another organisation's peer shows it to this person.
    fn network_at(&self, org: &MspId) -> Result<Network, Error> {
        Ok(self.elsewhere.get(org.as_str()).ok_or(UNKNOWN_PEER)?.network(self.channel_name()))
    }

    fn lines_to(&self, org: &MspId) -> Result<&Arc<Lines>, Error> {
        Ok(&self.elsewhere.get(org.as_str()).ok_or(UNKNOWN_PEER)?.lines)
    }

    /// For a function whose name is known only at run time.
    async fn submit<T: DeserializeOwned>(
        &self,
        function: &str,
        args: &[String],
    ) -> Result<T, Error> {
        parse(&self.with_funds(|| self.contract.submit(function, args.to_vec())).await?)
    }

    /// Submits a call, and also returns the transaction's id, which the vaults ask for.
    async fn submit_noted<T>(&self, call: Call<T>) -> Result<(T, String), Error> {
        let connect = |there: &Contract| self.with_contract(there.clone()).connect_to_holders();
        let mut tries = 0;
        loop {
            tries += 1;
            let transaction =
                self.contract.endorse_after(call.proposal(&self.contract), &connect).await?;
            let result = call.decode(transaction.result())?;
            match transaction.commit().await {
                // An access conflicts with any revocation of its patient, and has then changed nothing.
                Err(error) if error.is_conflict() && tries < crate::effect::STEP_TRIES => {}
                commit => return Ok((result, commit?.tx_id().to_owned())),
            }
        }
    }
}

/// All entries of a list. `ask` reads the page after a bookmark.
async fn follow_bookmarks<T, F: Future<Output = Result<Page<T>, Error>>>(
    ask: impl Fn(String) -> F,
) -> Result<Vec<T>, Error> {
    let (mut all, mut after) = (Vec::new(), String::new());
    loop {
        let page = ask(after).await?;
        all.extend(page.items);
        if page.next.is_empty() {
            return Ok(all);
        }
        after = page.next;
    }
}

/// 128 fresh random bits, as the ledger names things.
pub fn random_id() -> Result<Id, Error> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).map_err(|_| Error::NoRandomness)?;
    Ok(Id::new(hex::encode(bytes)).expect("16 bytes are 32 hex digits"))
}

/// Reads a result; nothing at all is JSON's null.
pub(crate) fn parse<T: DeserializeOwned>(bytes: &Bytes) -> Result<T, Error> {
    model::parse_result(bytes).map_err(|_| UNREADABLE_RESULT)
}

pub(crate) fn json(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("our own types are always JSON")
}
