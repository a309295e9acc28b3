//! A hospital whose people talk to its vault.

mod channel;
mod requests;
pub(crate) mod running;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{SystemTime, UNIX_EPOCH};

use base64::{Engine, engine::general_purpose::STANDARD};
use bytes::Bytes;
use carecord_ca::{KeyKind, NodeRole, Organisation, Person as Named, Validity};
use carecord_chaincode::test_util::{MemoryLedger, TestIdentity, Verdict};
use carecord_channel::Bundle;
use carecord_comm::vault::maintenance_server::MaintenanceServer;
use carecord_comm::vault::recovery_server::RecoveryServer;
use carecord_comm::vault::replication_server::ReplicationServer;
use carecord_comm::vault::vault_client::VaultClient;
use carecord_comm::vault::vault_server::VaultServer;
use carecord_health::ids::{Id, Kid, MspId};
use carecord_health::keys;
use carecord_monitoring::Registry;
use carecord_msp::{Signer, SigningIdentity};
use carecord_proto::content;
use carecord_proto::protos::ChaincodeEvent;
use carecord_sealing::EncryptionKey;
use carecord_vault::{
    Committed, Contents, Ledger, Limits, Neighbour, Store, VaultMetrics, VaultService,
};
use serde_json::json;
use tonic::transport::{Channel, Server};
use tonic::{Code, Status};

use channel::bundle;

pub(crate) const CHANNEL: &str = "care";
/// Under this name the vault of a test answers.
pub(crate) const VAULT: &str = "WardMSP@127.0.0.1:7051";
const MSP: &str = "WardMSP";

/// Somebody registered, with an encryption key.
pub(crate) struct Person {
    pub(crate) id: String,
    pub(crate) kid: String,
    pub(crate) encryption: EncryptionKey,
    pub(crate) identity: TestIdentity,
    signer: Arc<dyn Signer>,
}

/// What the vault's own peer has committed.
pub(crate) struct Peer {
    bundle: Mutex<Arc<Bundle>>,
    health: Mutex<MemoryLedger>,
    transactions: Mutex<BTreeMap<String, Committed>>,
    height: tokio::sync::watch::Sender<u64>,
    time: Mutex<Option<i64>>,
}

/// What one organisation's vault is told: the common state, under its own peer's identity.
pub(crate) struct View {
    peer: Arc<Peer>,
    signer: Arc<dyn Signer>,
    neighbours: Mutex<Vec<Neighbour>>,
}

/// The hospital.
pub(crate) struct Ward {
    pub(crate) peer: Arc<Peer>,
    /// The hospital first, then the channel's other organisations.
    members: Vec<(String, Organisation)>,
    /// Of each member, in the same order.
    pub(crate) admins: Vec<TestIdentity>,
}

/// A vault that runs.
pub(crate) struct Running {
    pub(crate) service: VaultService,
    pub(crate) client: VaultClient<Channel>,
    pub(crate) view: Arc<View>,
    pub(crate) custodian: EncryptionKey,
    pub(crate) msp_id: String,
    pub(crate) metrics: VaultMetrics,
    server: tokio::task::JoinHandle<()>,
    address: SocketAddr,
}

/// A committed record whose wraps are yet to be stored.
pub(crate) struct Added {
    pub(crate) id: String,
    pub(crate) data_key: String,
}

pub(crate) fn now() -> i64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() as i64
}

pub(crate) fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).unwrap();
    bytes
}

pub(crate) fn random_id() -> String {
    hex::encode(random::<16>())
}

// === impl Ledger ===

impl Ledger for View {
    fn bundle(&self, channel: &str) -> Option<Arc<Bundle>> {
        (channel == CHANNEL).then(|| Arc::clone(&self.peer.bundle.lock().unwrap()))
    }

    fn valid_transaction(&self, _: &str, tx_id: &str) -> Option<Committed> {
        self.peer.transactions.lock().unwrap().get(tx_id).cloned()
    }

    fn heights(&self, _: &str) -> Option<tokio::sync::watch::Receiver<u64>> {
        Some(self.peer.height.subscribe())
    }

    fn health_value(&self, _: &str, key: &str) -> Option<Vec<u8>> {
        let key = ("health".to_owned(), key.to_owned());
        let health = self.peer.health.lock().unwrap();
        health.state().get(&key).map(|value| value.value.to_vec())
    }

    fn health_range(&self, _: &str, start: &str, end: &str) -> Option<Vec<(String, Vec<u8>)>> {
        let health = self.peer.health.lock().unwrap();
        let bounds = [start, end].map(|key| ("health".to_owned(), key.to_owned()));
        let [start, end] = bounds;
        let rows = health.state().range(start..end);
        Some(rows.map(|((_, key), value)| (key.clone(), value.value.to_vec())).collect())
    }

    fn channels(&self) -> Vec<String> {
        vec![CHANNEL.to_owned()]
    }

    fn time(&self, _: &str) -> Option<i64> {
        *self.peer.time.lock().unwrap()
    }

    fn signer(&self) -> Arc<dyn Signer> {
        Arc::clone(&self.signer)
    }

    fn neighbours(&self, _: &str) -> Vec<Neighbour> {
        self.neighbours.lock().unwrap().clone()
    }
}

// === impl Ward ===

impl Ward {
    pub(crate) fn new() -> Self {
        Self::among(&[])
    }

    /// A hospital on a channel with these other organisations.
    pub(crate) fn among(others: &[&str]) -> Self {
        let members = std::iter::once(&MSP).chain(others).map(|msp_id| {
            let domain = format!("{}.test", msp_id.to_lowercase());
            ((*msp_id).to_owned(), Organisation::create(&domain, None, validity()).unwrap())
        });
        let members: Vec<_> = members.collect();
        let orderer = Organisation::create("orderer.test", None, validity()).unwrap();
        let peer = Peer {
            bundle: Mutex::new(Arc::new(bundle(&members, &orderer))),
            health: Mutex::new(MemoryLedger::new(carecord_health::chaincode())),
            transactions: Mutex::default(),
            height: tokio::sync::watch::Sender::default(),
            time: Mutex::default(),
        };
        let admin =
            |(msp_id, _): &(String, Organisation)| TestIdentity::new(msp_id, "hospital-admin");
        let admins = members.iter().map(admin).collect();
        let ward = Self { peer: Arc::new(peer), members, admins };
        for admin in &ward.admins {
            ward.submit(admin, &["identity:RegisterOrg", "hospital"]);
        }
        ward
    }

    /// A registered person of this role.
    pub(crate) fn person(&self, role: &str) -> Person {
        let person = self.with_certificate(role);
        let function = match role {
            "patient" => "identity:RegisterPatient",
            "practitioner" => "identity:RegisterPractitioner",
            _ => "identity:RegisterMember",
        };
        let key_hash = &person.identity.caller().key_hash;
        let mut args = vec![function, &person.id, key_hash];
        if function == "identity:RegisterMember" {
            args.push(role);
        }
        self.submit(&self.admins[0], &args);
        let id = Id::new(person.id.clone()).unwrap();
        let key = person.encryption.public();
        let (kid, registration) = registration(&person.identity, &id, key, None);
        self.submit(&person.identity, &["identity:RegisterKey", &registration]);
        Person { kid, ..person }
    }

    /// The id of a second encryption key that takes the place of a person's first.
    pub(crate) fn second_key(&self, of: &Person) -> String {
        let (id, first) = (Id::new(of.id.clone()).unwrap(), Kid::new(of.kid.clone()).unwrap());
        let (kid, registration) = registration(&of.identity, &id, &random(), Some(&first));
        self.submit(&of.identity, &["identity:RotateKey", &registration]);
        kid
    }

    /// An organisation's administrator registers the key of its vault as custodian.
    pub(crate) fn register_custodian(&self, vault: &Running) -> String {
        let admin = self.admins.iter().find(|admin| admin.caller().msp_id == vault.msp_id).unwrap();
        let id = Id::new(vault.custodian_id()).unwrap();
        let first = carecord_health::homes::vault_key(
            &|key: &str| vault.view.health_value(CHANNEL, key),
            &MspId::new(vault.msp_id.as_str()).unwrap(),
        );
        let first = first.map(|it| keys::kid(keys::SUITE_X25519_AES256GCM, &it));
        let (kid, registration) =
            registration(admin, &id, vault.custodian.public(), first.as_ref());
        self.submit(admin, &["identity:RegisterCustodian", &registration]);
        kid
    }

    pub(crate) fn with_certificate(&self, role: &str) -> Person {
        self.with_certificate_of(0, role)
    }

    /// An unregistered user of the member with this number.
    pub(crate) fn with_certificate_of(&self, member: usize, role: &str) -> Person {
        let ((msp_id, organisation), role) = (&self.members[member], Some(role.to_owned()));
        let named = Named { name: "u".into(), role, admin: false, key: KeyKind::P256 };
        let issued = organisation.person(&named, "u", validity()).unwrap();
        let (certificate, key) = (issued.certificate_pem.as_bytes(), issued.key_pem.as_bytes());
        let signer: Arc<dyn Signer> =
            Arc::new(SigningIdentity::from_pem(msp_id, certificate, key).unwrap());
        let identity = TestIdentity::issued(signer.serialized(), &issued.key_pem);
        let encryption = EncryptionKey::random();
        Person { id: random_id(), kid: String::new(), encryption, identity, signer }
    }

    /// A committed record of the patient, with this content.
    pub(crate) fn record(&self, author: &Person, patient: &Person, cid: &str) -> Added {
        self.record_as(author, patient, cid, random_id())
    }

    pub(crate) fn record_as(
        &self,
        author: &Person,
        patient: &Person,
        cid: &str,
        id: String,
    ) -> Added {
        let added = Added { id, data_key: random_id() };
        let record = json!({"id": added.id, "patient": patient.id, "cid": cid, "size": 1, "suite": 1,
            "dataKey": added.data_key, "commitment": hex::encode(random::<32>())});
        self.submit(&author.identity, &["records:Add", &record.to_string()]);
        added
    }

    /// A committed access of a person to their own record; answers the transaction.
    pub(crate) fn open(&self, person: &Person, record: &Added) -> String {
        self.submit(&person.identity, &["records:Open", &record.id, "PATRQT"])
    }

    /// A valid transaction of this person.
    pub(crate) fn act(&self, by: &Person, args: &[&str]) -> String {
        self.submit(&by.identity, args)
    }

    /// A new administrator of an organisation.
    pub(crate) fn admin_of(&self, msp_id: &str) -> TestIdentity {
        TestIdentity::new(msp_id, "hospital-admin")
    }

    /// The configuration of the channel.
    pub(crate) fn bundle(&self) -> Arc<Bundle> {
        Arc::clone(&self.peer.bundle.lock().unwrap())
    }

    /// Removes the last member from the channel's configuration.
    pub(crate) fn remove_last_member(&self) {
        let orderer = Organisation::create("orderer.test", None, validity()).unwrap();
        let (_, remaining) = self.members.split_last().unwrap();
        *self.peer.bundle.lock().unwrap() = Arc::new(bundle(remaining, &orderer));
    }

    /// Takes a transaction from the peers. The returned function lets its block arrive.
    pub(crate) fn delay(&self, tx_id: &str) -> impl FnOnce() {
        let entry = self.peer.transactions.lock().unwrap().remove_entry(tx_id);
        || {
            self.peer.transactions.lock().unwrap().extend(entry);
            self.peer.height.send_modify(|it| *it += 1);
        }
    }

    /// The newest block is of this time.
    pub(crate) fn reaches(&self, time: i64) {
        *self.peer.time.lock().unwrap() = Some(time);
    }

    pub(crate) fn submit(&self, who: &TestIdentity, args: &[&str]) -> String {
        self.submit_at(now(), who, args)
    }

    /// Commits a call of another time; answers the transaction.
    pub(crate) fn submit_at(&self, time: i64, who: &TestIdentity, args: &[&str]) -> String {
        let mut health = self.peer.health.lock().unwrap();
        health.now = time;
        let done = health.submit("health", who, args);
        assert_eq!(done.verdict, Verdict::Valid, "{}", done.response.message);
        let event = done.event.map(|(event_name, payload)| ChaincodeEvent {
            chaincode_id: "health".to_owned(),
            tx_id: done.tx_id.clone(),
            event_name,
            payload,
        });
        let committed = Committed { creator: who.creator().clone(), event };
        self.peer.transactions.lock().unwrap().insert(done.tx_id.clone(), committed);
        done.tx_id
    }

    /// A vault of this name over the stores in `dir`.
    pub(crate) async fn vault(&self, name: &str, dir: &Path, limits: Limits) -> Running {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let contents = Contents::open(&dir.join("contents")).unwrap();
        self.serve(name, listener, contents, dir, limits).await
    }

    /// A vault with its contents elsewhere.
    #[cfg(feature = "s3")]
    pub(crate) async fn vault_over(&self, contents: Contents, dir: &Path) -> Running {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let name = carecord_proto::vault_name(MSP, &listener.local_addr().unwrap().to_string());
        self.serve(&name, listener, contents, dir, Limits::default()).await
    }

    /// The vault of a member, named after the address where it answers.
    pub(crate) async fn vault_of(&self, msp_id: &str, dir: &Path) -> Running {
        self.named_vault(msp_id, dir, Limits::default()).await
    }

    /// The hospital's own, named so.
    pub(crate) async fn vault_with(&self, dir: &Path, limits: Limits) -> Running {
        self.named_vault(MSP, dir, limits).await
    }

    async fn named_vault(&self, msp_id: &str, dir: &Path, limits: Limits) -> Running {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let name = carecord_proto::vault_name(msp_id, &listener.local_addr().unwrap().to_string());
        let contents = Contents::open(&dir.join("contents")).unwrap();
        self.serve(&name, listener, contents, dir, limits).await
    }

    /// A peer's identity of a member.
    fn peer_of(&self, msp_id: &str) -> Arc<dyn Signer> {
        let (_, member) = self.members.iter().find(|(id, _)| id == msp_id).unwrap();
        let issued = member.node("peer", NodeRole::Peer, validity()).unwrap();
        let (certificate, key) = (issued.certificate_pem.as_bytes(), issued.key_pem.as_bytes());
        Arc::new(SigningIdentity::from_pem(msp_id, certificate, key).unwrap())
    }

    async fn serve(
        &self,
        name: &str,
        listener: tokio::net::TcpListener,
        contents: Contents,
        dir: &Path,
        limits: Limits,
    ) -> Running {
        let store = open(&dir.join("wraps")).await;
        let msp_id = name.split('@').next().unwrap().to_owned();
        let signer = self.peer_of(&msp_id);
        let peer = Arc::clone(&self.peer);
        let view = Arc::new(View { peer, signer, neighbours: Mutex::default() });
        let custodian = carecord_vault::custodian_key(&dir.join("custodian.key")).unwrap();
        let metrics = VaultMetrics::new(&Registry::new());
        let service = VaultService::new(
            name,
            view.clone(),
            contents,
            store,
            custodian.clone(),
            limits,
            metrics.clone(),
        );
        let address = listener.local_addr().unwrap();
        let connections = tokio_stream::wrappers::TcpListenerStream::new(listener);
        let router = Server::builder()
            .add_service(ReplicationServer::new(service.clone()))
            .add_service(RecoveryServer::new(service.clone()))
            .add_service(MaintenanceServer::new(service.clone()))
            .add_service(VaultServer::new(service.clone()).max_decoding_message_size(64 << 20));
        let server = tokio::spawn(async move {
            router.serve_with_incoming(connections).await.unwrap();
        });
        let client = connected(address).await;
        Running { service, client, view, custodian, msp_id, metrics, server, address }
    }
}

/// A key's id, and its registration signed by its owner: the first, or the one behind it.
fn registration(
    owner: &TestIdentity,
    id: &Id,
    key: &[u8; 32],
    first: Option<&Kid>,
) -> (String, String) {
    let seq = if first.is_some() { 2 } else { 1 };
    let suite = keys::SUITE_X25519_AES256GCM;
    let kid = keys::kid(suite, key);
    let statement = keys::statement(CHANNEL, id, &kid, suite, key, seq, first);
    let signature = STANDARD.encode(owner.sign(&statement));
    let registration = json!({"kid": kid, "suite": suite, "key": STANDARD.encode(key), "seq": seq,
        "previous": first, "signature": signature});
    (kid.to_string(), registration.to_string())
}

async fn connected(address: SocketAddr) -> VaultClient<Channel> {
    let endpoint = Channel::from_shared(format!("http://{address}")).unwrap();
    VaultClient::new(endpoint.connect().await.unwrap())
}

/// Connections of a vault that was stopped have tasks of their own, which let go of its stores a moment later.
pub(crate) async fn open(path: &Path) -> Store {
    let mut opened = Store::open(path, now());
    for _ in 0..100 {
        if opened.is_ok() {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        opened = Store::open(path, now());
    }
    opened.unwrap()
}

/// The answer is this code of ours under this status.
pub(crate) fn refused<T: std::fmt::Debug>(answer: Result<T, Status>, status: Code, code: &str) {
    let refusal = answer.expect_err(code);
    assert_eq!(refusal.code(), status, "{refusal:?}");
    assert!(refusal.message().starts_with(code), "{refusal:?}");
}

/// Bytes of a content, so many.
pub(crate) fn content(size: usize) -> Vec<u8> {
    (0..size).map(|at| (at % 253) as u8).collect()
}

pub(crate) fn cid(text: &str) -> String {
    content::id(text.as_bytes())
}

fn nonce() -> Bytes {
    random::<16>().to_vec().into()
}

fn validity() -> Validity {
    Validity::days_from(now(), 10)
}
