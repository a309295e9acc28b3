//! A running network as the cases see it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::people::enrol_all;
use carecord::session::retry;
use carecord::state::UserEntry;
use carecord_ca::{KeyKind, Person};
use carecord_cases::{Actor, Call, Hand, Told, Wanted, World, cast::Signs};
use carecord_health::keys::EncryptionKey;
use carecord_msp::Signer;
use carecord_sdk::{Contract, Error, Gateway};
use futures::{StreamExt, stream};
use tokio::runtime::Handle;

use super::clock::Clock;
use crate::trial::{CHANNEL, Trial};

/// Calls under way at any time.
const IN_FLIGHT: usize = 16;
/// How long a peer may take to register its vault's key.
const VAULT_KEY_SECONDS: usize = 120;

/// The network, and everybody's view of it; used from a thread that may wait.
pub(in crate::checks) struct Running {
    trial: Trial,
    runtime: Handle,
    gateways: BTreeMap<Bytes, Gateway>,
    clock: Clock,
    pub(super) sampling_interval: usize,
}

struct Member(Arc<dyn Signer>);

impl Signs for Member {
    fn creator(&self) -> Bytes {
        self.0.serialized()
    }

    fn sign(&self, message: &[u8]) -> Vec<u8> {
        self.0.sign(message).unwrap_or_default()
    }
}

// === impl Running ===

impl Running {
    pub(in crate::checks) fn new(trial: Trial) -> Outcome<Self> {
        let (runtime, gateways) = (Handle::current(), BTreeMap::new());
        Ok(Self { trial, runtime, gateways, clock: Clock::open()?, sampling_interval: 1 })
    }

    fn enrol(&mut self, wanted: &[Wanted]) -> Outcome<Vec<Hand>> {
        let session = self.trial.session();
        let mut users: BTreeMap<String, UserEntry> = BTreeMap::new();
        for org in session.file().organisations.iter().filter(|org| org.role != "orderer") {
            let here = wanted.iter().filter(|wanted| wanted.org == org.name);
            let people: Vec<Person> = here
                .map(|wanted| Person {
                    name: wanted.name.clone(),
                    role: wanted.role.clone(),
                    admin: false,
                    key: KeyKind::P256,
                })
                .collect();
            let enrolled = enrol_all(session.dir(), &org.name, &people)?;
            users.extend(enrolled.into_iter().map(|user| (user.name.clone(), user)));
        }
        // Commands infer an organisation's kind from its users, and the first hospital has strangers of every role.
        let mut file = session.dir().read()?;
        file.users.retain(|user| !user.name.starts_with("ghost-"));
        session.dir().write(&file)?;
        let mut hands: Vec<Hand> = Vec::with_capacity(wanted.len());
        for user in wanted.iter().filter_map(|wanted| users.get(&wanted.name)) {
            let member = Member(session.signer(user)?);
            self.gateways.insert(member.creator(), session.gateway(user, None)?);
            hands.push(Arc::new(member));
        }
        Ok(hands)
    }

    async fn tips(&self) -> Outcome<String> {
        let (mut tips, session) = (vec![self.trial.agreed().await?], self.trial.session());
        for home in session.file().channels.iter().filter(|it| it.name != CHANNEL) {
            if let Some(peer) = session.file().peers_on(home).next() {
                tips.push(carecord::chain::tip(session, peer, &home.name).await?);
            }
        }
        Ok(format!("{tips:?}"))
    }

    async fn all(&self, channel: &str, calls: Vec<Call>) -> Vec<Told> {
        let commits = calls.iter().any(|call| call.commit);
        let told = stream::iter(&calls)
            .map(|call| async move {
                let gateway = self.gateways.get(&call.who.hand.creator());
                let gateway = gateway.ok_or_else(|| format!("{} is unknown", call.who.name))?;
                let contract = gateway.network(channel).contract(carecord_health::NAME);
                retry(|| one(&contract, call)).await.map_err(|error| error.to_string())
            })
            .buffered(IN_FLIGHT)
            .collect()
            .await;
        if commits {
            // The next caller may ask another peer; what does not agree is told by the next digest.
            let _ = self.trial.agreed().await;
        }
        told
    }
}

async fn one(contract: &Contract, call: &Call) -> Result<Bytes, Error> {
    let mut proposal = contract.proposal(&call.function).arguments(call.args.clone());
    for (name, value) in &call.transient {
        proposal = proposal.transient(name, value.clone());
    }
    let proposal = proposal.build()?;
    if !call.commit {
        return proposal.evaluate().await;
    }
    let transaction = proposal.endorse().await?;
    let result = transaction.result().clone();
    transaction.submit().await?.wait_valid().await?;
    // With home channels, the name has a prefix.
    if call.function.ends_with("identity:RegisterCustodian") {
        await_real_vault_key(contract, &call.who.caller.msp_id).await?;
    }
    Ok(result)
}

/// The cases register a made-up first key for a vault, which its peer then replaces. That block must not look like the effect of a
/// later, refused call.
async fn await_real_vault_key(contract: &Contract, msp_id: &str) -> Result<(), Error> {
    for _ in 0..VAULT_KEY_SECONDS {
        let key = retry(|| contract.evaluate("identity:Custodian", [msp_id.to_owned()])).await?;
        if serde_json::from_slice::<EncryptionKey>(&key).is_ok_and(|it| it.registration.seq > 1) {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    Err(Error::Untrusted("the peer has not registered its vault's key"))
}

impl World for Running {
    fn people(&mut self, wanted: &[Wanted]) -> Result<Vec<Hand>, String> {
        self.enrol(wanted).map_err(|failure| failure.to_string())
    }

    fn call(&mut self, calls: Vec<Call>) -> Vec<Told> {
        self.call_on(CHANNEL, calls)
    }

    fn call_on(&mut self, channel: &str, calls: Vec<Call>) -> Vec<Told> {
        self.runtime.block_on(self.all(channel, calls))
    }

    fn sampling_interval(&self) -> usize {
        self.sampling_interval
    }

    fn open_home(&mut self, holders: &[Actor; 3]) -> Result<(), String> {
        let [hospital, witnesses @ ..] =
            holders.each_ref().map(|it| it.caller.msp_id.trim_end_matches("MSP"));
        let opened =
            self.runtime.block_on(crate::homes::open(&mut self.trial, hospital, witnesses));
        opened.map_err(|failure| failure.to_string())
    }

    fn now(&self) -> i64 {
        now_unix_s()
    }

    fn pass(&mut self, seconds: i64) -> Result<(), String> {
        self.clock.forward(seconds).map_err(|failure| failure.to_string())
    }

    fn digest(&mut self) -> Result<String, String> {
        self.runtime.block_on(self.tips()).map_err(|failure| failure.to_string())
    }
}
