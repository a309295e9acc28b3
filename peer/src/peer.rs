//! The peer as a whole: its channels, its chaincodes, its connections, its listener.

mod ledgers;

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use carecord_chaincode::Chaincode;
use carecord_comm::{
    MAX_MESSAGE_BYTES, Server, ServerHandle, ServerTls,
    gateway::gateway_server::GatewayServer,
    protos::{
        deliver_server::DeliverServer, endorser_server::EndorserServer,
        snapshot_server::SnapshotServer,
    },
};
use carecord_ledger::Ledger;
use carecord_msp::Signer;
use parking_lot::{Mutex, RwLock};
use tokio::{
    net::TcpListener,
    runtime,
    sync::{Semaphore, watch},
    task::JoinHandle,
};
use tonic::{
    service::{Interceptor, Routes, interceptor::InterceptedService},
    transport::Channel as Connection,
};

use crate::{
    Application, Error, PeerConfig, attestation,
    chaincode::{Builders, Own, Packages, Services, follow_rebuilds},
    channel::Channel,
    config::{MAX_SERVICE_CALLS, MAX_SIMULATION_THREADS},
    credentials::Credentials,
    discovery,
    endorser::Paces,
    freshness,
    handlers::Handlers,
    membership::{self, Membership},
    orderers::Orderers,
    privdata::{self, Pushers},
    puller, readiness,
    remote::{RemotePeers, tls_roots},
    snapshot::{self, Joining, Snapshots},
};

/// The folder of chaincode packages.
const PACKAGES: &str = "chaincodes";
/// What the health check and the gateway say about a channel that is not served.
const UNOPENED: &str = "CR-LED-002 a ledger cannot be opened";

/// A peer: its services share it.
pub struct Peer {
    config: PeerConfig,
    chaincodes: BTreeMap<String, Arc<dyn Chaincode>>,
    packages: Packages,
    builders: Arc<Builders>,
    services: Services,
    channels: RwLock<BTreeMap<String, Arc<Channel>>>,
    /// Channels whose ledgers could not be opened, each with the reason.
    unopened: RwLock<BTreeMap<String, String>>,
    joining: Mutex<()>,
    joining_by_snapshot: Joining,
    tasks: Mutex<Vec<JoinHandle<()>>>,
    pushers: Pushers,
    remote_peers: RemotePeers,
    membership: Membership,
    orderers: Orderers,
    server_tls: Option<ServerTls>,
    credentials: Credentials,
    simulations: Arc<Semaphore>,
    service_calls: Arc<Semaphore>,
    paces: Paces,
    runtime: runtime::Handle,
    failure: watch::Sender<Option<String>>,
}

/// A running peer.
#[derive(Debug)]
pub struct Handle {
    peer: Arc<Peer>,
    server: ServerHandle,
}

// === impl Peer ===

impl Peer {
    /// Opens the ledgers in the data folder and follows their channels; nobody is served yet.
    ///
    /// Must be called on the runtime that the peer is to run on.
    pub fn open(config: PeerConfig) -> Result<Arc<Self>, Error> {
        let identity = config.tls.as_ref().map(|tls| tls.identity.clone());
        let server_tls = config
            .tls
            .as_ref()
            .map(|tls| ServerTls::new(tls.identity.clone(), tls.client_auth, &tls.client_roots))
            .transpose()?;
        let chaincodes = config
            .chaincodes
            .iter()
            .map(|chaincode| (chaincode.name().to_owned(), Arc::clone(chaincode)))
            .collect();
        let built_in = config.chaincodes.iter().map(|it| it.name().to_owned()).collect();
        let own = Own { built_in, values: config.chaincode_values.clone() };
        let packages = Packages::open(config.data_dir.join(PACKAGES), own)?;
        let builders =
            Builders::open(&config.data_dir, Arc::clone(&config.builders), &packages.all())
                .map_err(|source| Error::Folder { path: config.data_dir.clone(), source })?;
        let peer = Arc::new(Self {
            builders: Arc::new(builders),
            packages,
            services: Services::default(),
            remote_peers: RemotePeers::new(&config.address, identity.clone(), config.peers.clone()),
            orderers: Orderers::new(identity, config.orderers.clone()),
            membership: Membership::default(),
            chaincodes,
            channels: RwLock::default(),
            unopened: RwLock::default(),
            joining: Mutex::default(),
            joining_by_snapshot: Joining::default(),
            tasks: Mutex::default(),
            pushers: Pushers::default(),
            server_tls,
            credentials: Credentials::of(&config),
            simulations: Arc::new(Semaphore::new(MAX_SIMULATION_THREADS)),
            service_calls: Arc::new(Semaphore::new(MAX_SERVICE_CALLS)),
            paces: Paces::default(),
            runtime: runtime::Handle::current(),
            failure: watch::Sender::new(None),
            config,
        });
        peer.open_ledgers()?;
        peer.spawn(follow_rebuilds(Arc::downgrade(&peer), Arc::clone(&peer.builders)));
        Ok(peer)
    }

    /// Opens the peer and serves its clients.
    pub async fn start(config: PeerConfig) -> Result<Handle, Error> {
        let peer = Self::open(config)?;
        let routes = peer.routes();
        peer.serve(routes).await
    }

    /// The peer's services; the caller may add its own before [`Peer::serve`].
    pub fn routes(self: &Arc<Self>) -> Routes {
        self.routes_behind(Ok::<tonic::Request<()>, tonic::Status>)
    }

    /// The same, but `gate` can refuse calls to the gateway and the endorser.
    pub fn routes_behind(
        self: &Arc<Self>,
        gate: impl Interceptor + Clone + Send + Sync + 'static,
    ) -> Routes {
        let handlers = Handlers { peer: Arc::clone(self), budget: Arc::default() };
        let gateway = GatewayServer::new(handlers.clone());
        let endorser = EndorserServer::new(handlers.clone());
        let deliver = DeliverServer::new(handlers.clone());
        let snapshot = SnapshotServer::new(handlers.clone());
        let gateway = gateway.max_decoding_message_size(MAX_MESSAGE_BYTES);
        let endorser = endorser.max_decoding_message_size(MAX_MESSAGE_BYTES);
        Routes::new(InterceptedService::new(gateway, gate.clone()))
            .add_service(InterceptedService::new(endorser, gate))
            .add_service(deliver.max_decoding_message_size(MAX_MESSAGE_BYTES))
            .add_service(snapshot.max_decoding_message_size(MAX_MESSAGE_BYTES))
            .add_service(privdata::server(handlers.clone()))
            .add_service(attestation::server(handlers.clone()))
            .add_service(membership::server(handlers.clone()))
            .add_service(discovery::server(handlers))
    }

    /// Whether an orderer answers, and the peer gets that orderer's newest block within a few seconds.
    pub async fn has_newest_block(&self, channel: &Channel) -> bool {
        freshness::confirm(self, channel).await.is_some()
    }

    /// Listens and serves.
    pub async fn serve(self: &Arc<Self>, routes: Routes) -> Result<Handle, Error> {
        let address = &self.config.listen;
        let listener = TcpListener::bind(address)
            .await
            .map_err(|source| carecord_comm::Error::Listen { address: address.clone(), source })?;
        let server = Server {
            tls: self.server_tls.clone(),
            limits: self.config.limits.clone(),
            metrics: Some(self.config.metrics.grpc.clone()),
        };
        let server =
            server.serve_with_reservations(listener, routes, crate::gateway::reservations(self))?;
        tracing::info!(address = %server.address(), "peer serves");
        Ok(Handle { peer: Arc::clone(self), server })
    }

    pub(crate) fn joining_by_snapshot(&self) -> &Joining {
        &self.joining_by_snapshot
    }

    /// The channel of this name, if the peer is on it.
    pub fn channel(&self, channel_id: &str) -> Option<Arc<Channel>> {
        self.channels.read().get(channel_id).cloned()
    }

    /// Whether the peer has a ledger of this channel, even one that could not be opened.
    pub fn has_joined(&self, channel_id: &str) -> bool {
        self.channel(channel_id).is_some() || self.unopened.read().contains_key(channel_id)
    }

    /// The channels that are not served, because their ledgers could not be opened.
    pub fn unopened_channels(&self) -> Vec<String> {
        self.unopened.read().keys().cloned().collect()
    }

    /// Tells the clients of such a channel to use another peer.
    pub(crate) fn refuse_unopened(&self, channel_id: &str) -> Result<(), tonic::Status> {
        match self.unopened.read().contains_key(channel_id) {
            true => Err(tonic::Status::unavailable(UNOPENED)),
            false => Ok(()),
        }
    }

    /// All channels, by name.
    pub fn channels(&self) -> Vec<Arc<Channel>> {
        self.channels.read().values().cloned().collect()
    }

    /// What the peer was told at its start.
    pub fn config(&self) -> &PeerConfig {
        &self.config
    }

    pub(crate) fn application(&self) -> &dyn Application {
        &*self.config.application
    }

    /// Reasons why a channel goes no further; for `/healthz`.
    pub fn health(&self) -> Result<(), String> {
        let halted = self.channels().into_iter().filter_map(|channel| {
            let reason = channel.halted()?;
            Some(format!("channel '{}' halted: {reason}", channel.id()))
        });
        let reasons = Vec::from_iter(self.unopened.read().values().cloned().chain(halted));
        if reasons.is_empty() { Ok(()) } else { Err(reasons.join("; ")) }
    }

    /// Waits until a disk has failed, and says how: the process should then end, and recover when it starts again.
    pub async fn failed(&self) -> String {
        let mut failure = self.failure.subscribe();
        match failure.wait_for(Option::is_some).await {
            Ok(reason) => reason.clone().unwrap_or_default(),
            // The sender lives as long as the peer.
            Err(_) => std::future::pending().await,
        }
    }

    pub(crate) fn storage_failed(&self, reason: String) {
        self.failure.send_replace(Some(reason));
    }

    pub(crate) fn chaincode(&self, name: &str) -> Option<Arc<dyn Chaincode>> {
        self.chaincodes.get(name).cloned()
    }

    /// The chaincode packages that are installed here.
    pub(crate) fn packages(&self) -> &Packages {
        &self.packages
    }

    pub(crate) fn builders(&self) -> &Arc<Builders> {
        &self.builders
    }

    /// The chaincodes that are programs of their own.
    pub(crate) fn services(&self) -> &Services {
        &self.services
    }

    pub(crate) fn runtime(&self) -> &runtime::Handle {
        &self.runtime
    }

    /// Turns for simulations on threads of their own.
    pub(crate) fn simulations(&self) -> &Arc<Semaphore> {
        &self.simulations
    }

    /// Turns for calls of chaincode services.
    pub(crate) fn service_calls(&self) -> &Arc<Semaphore> {
        &self.service_calls
    }

    /// Which functions are quick.
    pub(crate) fn paces(&self) -> &Paces {
        &self.paces
    }

    pub(crate) fn remote_peers(&self) -> &RemotePeers {
        &self.remote_peers
    }

    /// What other peers have told of themselves.
    pub(crate) fn membership(&self) -> &Membership {
        &self.membership
    }

    /// The peers of a channel that this one knows beside itself: organisation, address and connection.
    pub fn connections(&self, channel: &str) -> Vec<(String, String, Connection)> {
        let Some(channel) = self.channel(channel) else { return Vec::new() };
        let peers = self.remote_peers.of_channel(&channel.bundle());
        peers.iter().map(|peer| peer.connection()).collect()
    }

    /// Whom the peer signs as now.
    pub fn signer(&self) -> Arc<dyn Signer> {
        self.credentials.signer()
    }

    pub(crate) fn orderers(&self) -> &Orderers {
        &self.orderers
    }

    pub(crate) fn requires_client_certificate(&self) -> bool {
        self.server_tls.as_ref().is_some_and(ServerTls::requires_client_certificate)
    }

    /// What the peer shows of itself now.
    pub(crate) fn credentials(&self) -> &Credentials {
        &self.credentials
    }

    /// Clients are checked against the TLS roots of all channels' organisations, as they are now configured.
    pub(crate) fn take_over_roots(&self) {
        let (Some(server), Some(tls)) = (&self.server_tls, self.credentials.tls()) else { return };
        let mut roots = self.credentials.client_roots();
        for channel in self.channels() {
            let bundle = channel.bundle();
            roots.extend(bundle.msps().msp_ids().flat_map(|msp_id| tls_roots(&bundle, msp_id)));
        }
        roots.sort();
        roots.dedup();
        if let Err(error) = server.replace(tls.clone(), &roots) {
            tracing::error!(%error, "TLS roots were not taken over");
        }
    }

    fn follow(self: &Arc<Self>, ledger: Ledger) -> Result<Arc<Channel>, Error> {
        let data = &self.config.data_dir;
        let snapshots = Snapshots::open(data, ledger.channel_id())
            .map_err(|source| Error::Folder { path: data.clone(), source })?;
        let (channel, noting) = Channel::new(ledger, snapshots);
        let channel = Arc::new(channel);
        self.spawn(noting);
        snapshot::resume(&channel);
        let id = channel.id().to_owned();
        let height = i64::try_from(channel.ledger().height()).unwrap_or(i64::MAX);
        self.config.metrics.ledger.height.with_label_values(&[&id]).set(height);
        self.config.metrics.begin_channel(&id);
        channel.definitions().look_ahead(self, &channel);
        self.channels.write().insert(id, Arc::clone(&channel));
        self.take_over_roots();
        self.spawn(puller::pull(Arc::clone(self), Arc::clone(&channel)));
        self.spawn(readiness::monitor(Arc::clone(self), Arc::clone(&channel)));
        self.spawn(freshness::confirm_parent(Arc::clone(self), channel.id().to_owned()));
        self.spawn(crate::chaincode::maintain_indexes(Arc::clone(&channel)));
        self.spawn(privdata::keep(Arc::clone(self), Arc::clone(&channel)));
        Ok(channel)
    }

    /// Runs work until the peer stops.
    pub(crate) fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        let mut tasks = self.tasks.lock();
        tasks.retain(|task| !task.is_finished());
        tasks.push(self.runtime.spawn(work));
    }

    /// The ways to other peers for private data.
    pub(crate) fn pushers(&self) -> &Pushers {
        &self.pushers
    }

    fn stop_tasks(&self) {
        for task in self.tasks.lock().drain(..) {
            task.abort();
        }
    }
}

impl std::fmt::Debug for Peer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Peer").field("config", &self.config).finish_non_exhaustive()
    }
}

// === impl Handle ===

impl Handle {
    /// The peer.
    pub fn peer(&self) -> &Arc<Peer> {
        &self.peer
    }

    /// Where the peer listens.
    pub fn address(&self) -> std::net::SocketAddr {
        self.server.address()
    }

    /// Stops taking blocks and calls; calls under way have `grace` to end.
    pub async fn stop(self, grace: Duration) {
        self.peer.stop_tasks();
        self.server.stop(grace).await;
    }
}
