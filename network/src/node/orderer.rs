//! An ordering node: from its configuration to [`carecord_orderer::Orderer`].

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use carecord_comm::{ClientAuth, HandshakeClock, ServerTls, TlsIdentity};
use carecord_consensus::Acknowledge;
use carecord_health::home;
use carecord_monitoring::OrdererMetrics;
use carecord_monitoring::operations::{administered, serve};
use carecord_msp::{Msp, Signer};
use carecord_orderer::{Config, Credentials, Orderer, OwnCertificates};

use tokio::net::TcpListener;

use super::files::unusable;
use super::listener::ListenerTls;
use super::liveness::progress::{self, Position, Positions};
use super::operations::{Observed, listen};
use super::reload::Renewable;
use super::revoked_clients::{Revocations, on_channels, refuse_revoked};
use super::watch;
use crate::base::background::directory_of;
use crate::base::background::host_of;
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::node::failure::stopped;

/// Runs the orderer until it is told to end or cannot go on.
pub(super) async fn run(config: &NodeConfig, path: &Path, observed: &Observed) -> Outcome<()> {
    let metrics = OrdererMetrics::new(observed.registry.clone());
    let genesis = config.genesis_blocks()?;
    let identity = config.identity()?;
    let host = host_of(path);
    if let Some(file) = directory_of(path).and_then(|it| it.read().ok()) {
        crate::host::bringup::lost_chain::restore_own(&file, &config.name)?;
    }
    let settings =
        Config { asks_for_readmission: host.is_some(), ..orderer_config(config, &identity)? };
    let mut orderer = Orderer::start(settings, &genesis, metrics)
        .await
        .map_err(|error| failed(config, &error))?;
    let (statuses, leaders) = (orderer.statuses(), orderer.statuses());
    observed.registry.tell_leaders(move || {
        leaders.channels().into_iter().map(|it| (it.name, it.leader.is_some())).collect()
    });
    let health = Arc::new(move || {
        let channels = statuses.channels();
        match channels.into_iter().find_map(|channel| Some((channel.name, channel.failure?))) {
            Some((name, reason)) => Err(format!("channel {name}: {reason}")),
            None => Ok(()),
        }
    });
    let operations =
        observed.serve(config, &identity, "orderer", health, revocations(config, &orderer)).await?;
    let admin = administer(config, &identity, &orderer).await?;
    let beside: Vec<_> = operations.into_iter().chain(admin).collect();
    let shown = Shown { credentials: orderer.credentials(), listeners: identity, config };
    let joined = orderer.statuses();
    let channels = move || joined.bundles();
    let node = (&shown as &dyn Renewable, &shown.listeners, beside.as_slice());
    let heights = orderer.statuses();
    let positions = async || {
        let channels = heights.channels().into_iter();
        let position = |height| Position { height, is_current: None };
        Positions::from_iter(channels.map(|channel| (channel.name, position(channel.height))))
    };
    let ended = tokio::select! {
        ended = watch::until_end(config, node, &channels, &observed.certificates) => ended,
        never = orderer.prefer_leaders(is_home_of) => never,
        never = progress::watch(path, &observed.liveness, positions) => never,
        error = orderer.failed() => Err(failed(config, &error)),
    };
    orderer.stop().await;
    ended
}

fn revocations(config: &NodeConfig, orderer: &Orderer) -> Revocations {
    let statuses = orderer.statuses();
    on_channels(&config.msp_id, move || statuses.bundles())
}

fn is_home_of(channel: &str, msp_id: &str) -> bool {
    home::parent(channel).is_some_and(|main| home::name(main, msp_id) == channel)
}

/// Serves channel participation while the process lives; without an address it is off.
async fn administer(
    config: &NodeConfig,
    identity: &TlsIdentity,
    orderer: &Orderer,
) -> Outcome<Option<ListenerTls>> {
    let Some(address) = &config.admin_address else { return Ok(None) };
    if config.admin_client_roots.is_empty() {
        let cause =
            "admin_address needs admin_client_roots: the TLS CAs of those who may administer";
        return Err(Failure::new(Code::NodeConfig, cause).at(&config.name));
    }
    let tls = ListenerTls::new(identity, ClientAuth::Require, &config.admin_client_roots)?;
    let listener = TcpListener::bind(address).await.map_err(|error| listen(address, &error))?;
    let routes = administered(orderer.participation(), config.any_certificate_administers);
    let routes = refuse_revoked(routes, revocations(config, orderer), |_| true);
    tokio::spawn(serve(listener, Some(tls.source()), routes));
    Ok(Some(tls))
}

/// What an orderer shows of itself: at its listeners, to other orderers, in blocks.
struct Shown<'a> {
    credentials: Credentials,
    /// Shared with the operations service.
    listeners: TlsIdentity,
    config: &'a NodeConfig,
}

impl Renewable for Shown<'_> {
    fn take_tls(&self, identities: &[TlsIdentity], roots: Vec<Vec<u8>>) -> Outcome<()> {
        let Some(first) = identities.first() else { return Ok(()) };
        let (own, listeners) = (&self.credentials, &self.listeners);
        listeners.replace(first);
        own.replace_tls(listeners, identities, &roots)
            .map_err(|error| unusable(&self.config.tls.certificate, &error))
    }

    fn take_identity(&self, signer: Arc<dyn Signer>, _: Arc<Msp>) {
        self.credentials.replace_signer(signer);
    }
}

fn orderer_config(config: &NodeConfig, identity: &TlsIdentity) -> Outcome<Config> {
    let tls = &config.tls;
    let roots = tls.root_texts()?;
    let clock = HandshakeClock { shift: Duration::from_secs(config.handshake_time_shift_s) };
    let client_auth = match tls.require_client_certificate {
        true => ClientAuth::Require,
        false => ClientAuth::Any,
    };
    let server = |auth| {
        ServerTls::with_clock(identity.clone(), auth, &roots, clock)
            .map_err(|error| unusable(&tls.certificate, &error))
    };
    let own = OwnCertificates::new(&tls.identities()?, roots.clone(), clock)
        .map_err(|error| unusable(&tls.certificate, &error))?;
    let (client_tls, cluster_tls) = (server(client_auth)?, server(ClientAuth::Require)?);
    own.listens(client_tls.clone());
    own.listens(cluster_tls.clone());
    Ok(Config {
        name: config.name.clone(),
        data: config.data_dir.clone(),
        client_listen: config.client_listen().to_owned(),
        client_tls,
        cluster_listen: config.consenter_listen().to_owned(),
        cluster_tls,
        own: Arc::new(own),
        signer: Arc::new(config.judged_signer()?.0),
        acknowledge: Acknowledge::Committed,
        asks_for_readmission: false,
    })
}

fn failed(config: &NodeConfig, error: &carecord_orderer::Error) -> Failure {
    stopped(&config.name, error)
}
