//! Which chaincode is deployed on a channel, and whether this peer may run it.

use std::{
    collections::{BTreeMap, HashMap},
    sync::{Arc, Weak},
};

use carecord_chaincode::Chaincode;
use carecord_channel::Bundle;
use carecord_channel::policy::Need;
use carecord_ledger::{
    Collection, Simulator,
    definition::{Definition, LIFECYCLE, implicit_collection_msp_id, sequence_key},
    query::{Indexes, WantedIndexes},
};
use carecord_proto::lifecycle::{StateData, state_data::Type};
use carecord_proto::protos::{ChaincodeCall, collection_config::Payload};
use parking_lot::{Mutex, RwLock};
use prost::Message;
use tokio::sync::watch;

use super::{
    Builders, indexes,
    lifecycle::{
        names,
        source::{self, Source},
    },
    packages::Code,
    service::Service,
    shim_metrics::ShimMetrics,
};
use crate::{channel::Channel, peer::Peer};

/// Kinds of calls of one chaincode, by the collections that they touch, whose needs are kept.
const MAX_NEEDS_KNOWN: usize = 64;

/// The definitions of one channel that this peer's organisation has approved, kept until one changes.
#[derive(Debug, Default)]
pub(crate) struct Definitions {
    known: RwLock<HashMap<String, Arc<Deployed>>>,
    wanted_indexes: watch::Sender<WantedIndexes>,
}

/// A chaincode that this peer may run on a channel.
pub(crate) struct Deployed {
    /// What the channel has agreed on.
    pub(crate) definition: Definition,
    /// What runs.
    pub(crate) program: Program,
    /// The indexes that its package defines.
    pub(crate) indexes: Arc<Indexes>,
    /// Where its requests are counted.
    pub(crate) metrics: ShimMetrics,
    /// The static collections of the definition, by name.
    collections: BTreeMap<String, Arc<Collection>>,
    needs: Mutex<Needs>,
}

/// What calls of a chaincode need of endorsers, under the configuration of one sequence number.
#[derive(Default)]
struct Needs {
    sequence: u64,
    known: Vec<(ChaincodeCall, Arc<Need>)>,
}

/// What runs when a chaincode is called.
pub(crate) enum Program {
    /// Chaincode of this process.
    BuiltIn(Arc<dyn Chaincode>),
    /// A program of its own.
    Service(Arc<Service>),
}

// === impl Definitions ===

impl Definitions {
    /// Forgets everything: a transaction of `_lifecycle` was committed.
    pub(crate) fn forget(&self) {
        self.known.write().clear();
    }

    /// A chaincode that this peer has run since its definition last changed.
    pub(crate) fn known(&self, name: &str) -> Option<Arc<Deployed>> {
        self.known.read().get(name).cloned()
    }

    /// What the channel has defined under this name, if this peer runs it.
    pub(crate) fn find(&self, peer: &Peer, channel: &Channel, name: &str) -> Option<Arc<Deployed>> {
        self.known(name).or_else(|| {
            let mut simulator = channel.ledger().simulator("").ok()?;
            self.deployed(peer, channel, &mut simulator, name).ok()
        })
    }

    /// All chaincodes of the channel that this peer runs, with the sequence numbers of their definitions.
    pub(crate) fn runnable(
        &self,
        peer: &Peer,
        channel: &Channel,
    ) -> Result<BTreeMap<String, i64>, String> {
        let mut simulator = channel.ledger().simulator("").map_err(|error| error.to_string())?;
        let names = names(&mut simulator)?.into_iter();
        let deployed = names.filter_map(|name| {
            let deployed = self.deployed(peer, channel, &mut simulator, &name).ok()?;
            Some((name, deployed.definition.sequence))
        });
        Ok(deployed.collect())
    }

    /// Reads the definitions before anybody calls, so that their counters are there before their first failure. Starts
    /// the source chaincode that they use, and stops what they no longer use.
    pub(crate) fn look_ahead(&self, peer: &Peer, channel: &Channel) {
        peer.services().keep(channel.id(), || {
            // What cannot be read is told to the first caller.
            let names = self.runnable(peer, channel).ok()?.into_keys();
            Some(
                names
                    .filter_map(|name| self.find(peer, channel, &name)?.service().cloned())
                    .collect(),
            )
        });
        self.wanted_indexes.send_modify(|wanted| {
            let names = self.runnable(peer, channel).unwrap_or_default().into_keys();
            let indexes = |name: &str| Some(Arc::clone(&self.find(peer, channel, name)?.indexes));
            *wanted = names.filter_map(|name| indexes(&name).map(|it| (name, it))).collect();
        });
    }

    /// The indexes of the chaincodes that this peer runs, as of the last [`Definitions::look_ahead`].
    pub(super) fn wanted_indexes(&self) -> watch::Receiver<WantedIndexes> {
        self.wanted_indexes.subscribe()
    }

    /// The definition that the snapshot holds; reading its sequence number goes into the read-write set, as in Fabric.
    pub(crate) fn deployed(
        &self,
        peer: &Peer,
        channel: &Channel,
        simulator: &mut Simulator<'_>,
        name: &str,
    ) -> Result<Arc<Deployed>, String> {
        let sequence = sequence(simulator, name)?;
        if sequence == 0 {
            return Err(format!("chaincode {name} not found"));
        }
        let known = self.known.read().get(name).cloned();
        if let Some(known) = known.filter(|known| known.definition.sequence == sequence) {
            return Ok(known);
        }
        let definition = simulator
            .definition(name)
            .map_err(|error| error.to_string())?
            .ok_or_else(|| format!("chaincode {name} not found"))?;
        let (program, indexes) = program(peer, channel, name, &definition)?;
        peer.config().metrics.begin_chaincode(channel.id(), name);
        let metrics = ShimMetrics::new(
            &peer.config().metrics.chaincode,
            channel.id(),
            name,
            &definition.version,
        );
        let collections = statics(&definition);
        let needs = Mutex::default();
        let deployed =
            Arc::new(Deployed { definition, program, indexes, metrics, collections, needs });
        self.known.write().insert(name.to_owned(), Arc::clone(&deployed));
        Ok(deployed)
    }
}

/// Reads the definitions of all channels again, after a package was installed or built.
pub(super) fn refresh(peer: &Peer) {
    for channel in peer.channels() {
        channel.definitions().forget();
        channel.definitions().look_ahead(peer, &channel);
    }
}

/// Refreshes the definitions whenever a missing build was made again.
pub(crate) async fn follow_rebuilds(peer: Weak<Peer>, builders: Arc<Builders>) {
    loop {
        builders.rebuilt.notified().await;
        let Some(peer) = peer.upgrade() else { return };
        refresh(&peer);
    }
}

// === impl Deployed ===

impl std::fmt::Debug for Deployed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Deployed").field("definition", &self.definition).finish_non_exhaustive()
    }
}

impl Deployed {
    /// The program that runs it outside of this process, if one does.
    pub(crate) fn service(&self) -> Option<&Arc<Service>> {
        match &self.program {
            Program::BuiltIn(_) => None,
            Program::Service(service) => Some(service),
        }
    }

    /// A collection of the chaincode: one of its definition, or an organisation's own.
    pub(crate) fn collection(&self, bundle: &Bundle, name: &str) -> Option<Arc<Collection>> {
        match implicit_collection_msp_id(name) {
            None => self.collections.get(name).cloned(),
            Some(msp_id) if is_member(bundle, msp_id) => Collection::of(None, name).map(Arc::new),
            Some(_) => None,
        }
    }

    /// What the policies need that `call` brings in, which names none of keys; worked out once for each
    /// configuration.
    pub(crate) fn need<E>(
        &self,
        sequence: u64,
        call: &ChaincodeCall,
        make: impl FnOnce() -> Result<Need, E>,
    ) -> Result<Arc<Need>, E> {
        let mut needs = self.needs.lock();
        if needs.sequence != sequence {
            *needs = Needs { sequence, known: Vec::new() };
        }
        if let Some((_, known)) = needs.known.iter().find(|(known, _)| known == call) {
            return Ok(Arc::clone(known));
        }
        let made: Arc<Need> = make()?.into();
        if needs.known.len() >= MAX_NEEDS_KNOWN {
            needs.known.clear();
        }
        needs.known.push((call.clone(), Arc::clone(&made)));
        Ok(made)
    }
}

fn statics(definition: &Definition) -> BTreeMap<String, Arc<Collection>> {
    let configs = definition.collections.config.iter().filter_map(|config| {
        config.payload.as_ref().map(|Payload::StaticCollectionConfig(found)| &found.name)
    });
    let named = configs
        .filter_map(|name| Some((name.clone(), Arc::new(Collection::of(Some(definition), name)?))));
    named.collect()
}

/// Whether an organisation is a member of the channel.
fn is_member(bundle: &Bundle, msp_id: &str) -> bool {
    bundle.application().is_some_and(|application| {
        application.organizations.values().any(|organization| organization.msp_id == msp_id)
    })
}

/// What this peer runs for a definition, as its organisation's approval says; looked up outside of any transaction.
fn program(
    peer: &Peer,
    channel: &Channel,
    name: &str,
    definition: &Definition,
) -> Result<(Program, Arc<Indexes>), String> {
    let mut simulator = channel.ledger().simulator("").map_err(|error| error.to_string())?;
    let msp_id = peer.config().signer.msp_id();
    let absent =
        || format!("chaincode definition for '{name}' exists, but chaincode is not installed");
    let source = source::of(&mut simulator, peer.packages(), msp_id, name, definition)?;
    let indexes = match &source {
        Source::Package(package) => Arc::new(indexes::of(package)),
        _ => Arc::default(),
    };
    let built_in = match source {
        Source::NotApproved => {
            let (sequence, channel) = (definition.sequence, channel.id());
            return Err(format!(
                "chaincode definition for '{name}' at sequence {sequence} on channel '{channel}' \
                 has not yet been approved by this org"
            ));
        }
        Source::NotInstalled => return Err(absent()),
        Source::Unnamed => name.to_owned(),
        Source::Package(package) => match &package.code {
            Code::BuiltIn(built_in) => built_in.clone(),
            Code::Service(_) | Code::Source(_) => {
                return Ok((Program::Service(peer.services().of(peer, &package)), indexes));
            }
        },
    };
    Ok((Program::BuiltIn(peer.chaincode(&built_in).ok_or_else(absent)?), indexes))
}

/// The sequence number of the definition in force, 0 if there is none; the read is recorded.
pub(super) fn sequence(simulator: &mut Simulator<'_>, name: &str) -> Result<i64, String> {
    let failed = |reason: String| format!("could not get current sequence: {reason}");
    let stored =
        simulator.get(LIFECYCLE, &sequence_key(name)).map_err(|error| failed(error.to_string()))?;
    let Some(stored) = stored else { return Ok(0) };
    match StateData::decode(stored).map_err(|error| failed(error.to_string()))?.r#type {
        Some(Type::Int64(sequence)) => Ok(sequence),
        None => Ok(0),
        Some(_) => Err(failed("expected Int64".to_owned())),
    }
}
