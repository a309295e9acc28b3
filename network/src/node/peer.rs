//! A peer: from its configuration to [`carecord_peer::Peer`].

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use carecord_chaincode::Chaincode;
use carecord_comm::{ClientAuth, TlsIdentity};
use carecord_monitoring::PeerMetrics;
use carecord_msp::{Msp, Signer};
use carecord_peer::{BuilderSource, Peer, PeerConfig, PeerTls};
use carecord_proto::block;
use futures::FutureExt;
use futures::future::join_all;

use super::application::Health;
use super::hsm_probe::Gate;
use super::liveness::progress::{self, Position, Positions};
use super::operations::Observed;
use super::reload::Renewable;
use super::{vault, watch};
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::catch_up::CatchUp;
use crate::node::failure::stopped;
use crate::state::host;

/// How long calls under way may go on while the peer stops.
const GRACE: Duration = Duration::from_secs(2);
/// The vault's folder; it is primary data and must be backed up.
const VAULT: &str = "vault";

/// Runs the peer until it is told to end or cannot go on.
pub(super) async fn run(
    config: &NodeConfig,
    path: &Path,
    observed: &Observed,
    built_in: Vec<Arc<dyn Chaincode>>,
    catch_up: &CatchUp,
) -> Outcome<()> {
    let identity = config.identity()?;
    let settings = peer_config(config, &identity, observed, built_in)?;
    let peer = Peer::open(PeerConfig { builders: builders(path), ..settings })
        .map_err(|error| failed(config, &error))?;
    super::read_back::note_unopened(peer.unopened_channels());
    for (_, newest) in config.channels.iter().filter_map(|it| host::newest_kept(it).ok()) {
        peer.expect_configuration(newest);
    }
    for genesis in config.genesis_blocks()? {
        let channel = block::channel_id(&genesis)
            .map_err(|error| Failure::new(Code::Genesis, error).at(&config.name))?;
        if !peer.has_joined(&channel) {
            peer.join(&genesis).map_err(|error| failed(config, &error))?;
        }
    }
    let vault = vault::start(config, &peer, &config.data_dir.join(VAULT))?;
    let gate = Gate::start(config, Arc::clone(&peer), catch_up.clone());
    let routes = vault::add_to(peer.routes_behind(gate.clone()), &vault, &gate);
    let handle = peer.serve(routes).await.map_err(|error| failed(config, &error))?;
    crate::consortium::homes::watch::start(path, &peer, &vault);
    super::vault_key::guard(path, &config.data_dir, Arc::clone(&peer), vault.clone());
    crate::host::verdict::watch::start(path, config, &peer, &observed.registry);
    crate::consortium::further_host::relist_if_restored(path, catch_up);
    let (watched, progress) = (Arc::clone(&peer), catch_up.clone());
    let health = Arc::new(move || watched.health().and_then(|()| progress.health()));
    let joined = Arc::clone(&peer);
    let channels = move || joined.channels().iter().map(|channel| channel.bundle()).collect();
    let revocations = super::revoked_clients::on_channels(&config.msp_id, channels.clone());
    let beside = observed.serve(config, &identity, "peer", health, revocations).await?;
    let node = (&*peer as &dyn Renewable, &identity, beside.as_slice());
    let mut configurations = super::configurations::Configurations::new(path, &peer);
    let ended = tokio::select! {
        ended = watch::until_end(config, node, &channels, &observed.certificates) => ended,
        never = catch_up.peer(&peer, &vault).then(|()| std::future::pending()) => never,
        never = progress::watch(path, &observed.liveness, async || positions(&peer).await) => never,
        never = configurations.follow() => never,
        reason = peer.failed() => Err(stopped(&config.name, &std::io::Error::other(reason))),
    };
    configurations.finish().await;
    handle.stop(GRACE).await;
    ended
}

/// A channel on which the orderers refuse this peer is left out, because they would after a restart too.
async fn positions(peer: &Peer) -> Positions {
    let mut channels = peer.channels();
    channels.retain(|channel| !channel.is_shut_out());
    let asking = channels.iter().map(async |channel| {
        let is_current = Some(peer.has_newest_block(channel).await);
        (channel.id().to_owned(), Position { height: channel.ledger().height(), is_current })
    });
    join_all(asking).await.into_iter().collect()
}

impl Renewable for Peer {
    fn take_tls(&self, identities: &[TlsIdentity], roots: Vec<Vec<u8>>) -> Outcome<()> {
        if let Some(identity) = identities.first() {
            self.replace_tls(identity, roots);
        }
        Ok(())
    }

    fn take_identity(&self, signer: Arc<dyn Signer>, msp: Arc<Msp>) {
        self.replace_local_msp(msp);
        self.replace_signer(signer);
    }
}

fn peer_config(
    config: &NodeConfig,
    identity: &TlsIdentity,
    observed: &Observed,
    built_in: Vec<Arc<dyn Chaincode>>,
) -> Outcome<PeerConfig> {
    let (signer, msp) = config.judged_signer()?;
    let client_auth = match config.tls.require_client_certificate {
        true => ClientAuth::Require,
        false => ClientAuth::Any,
    };
    let (signer, msp, health) = (Arc::new(signer), Arc::new(msp), Arc::new(Health));
    let mut peer = PeerConfig::new(&config.address, &config.data_dir, signer, msp, health);
    config.client_listen().clone_into(&mut peer.listen);
    if let Some(connections) = config.connections_per_address {
        peer.limits.connections_per_address = connections;
    }
    peer.tls = Some(PeerTls {
        identity: identity.clone(),
        client_auth,
        client_roots: config.tls.root_texts()?,
    });
    peer.chaincodes = built_in;
    peer.is_small = |channel| carecord_health::circle::parent(channel).is_some();
    peer.chaincode_values = config.chaincode_values.clone();
    peer.couchdb_bookmarks = config.couchdb_bookmarks;
    peer.metrics = PeerMetrics::new(observed.registry.clone());
    Ok(peer)
}

/// Reads the file at each use, so that builders are enabled and disabled without a restart.
fn builders(path: &Path) -> BuilderSource {
    // Clients see this text, and a parser's message can quote the file.
    const UNREADABLE: &str =
        "the peer cannot read its configuration file; `carecord chaincode builders list` shows why";
    let path = path.to_owned();
    Arc::new(move || {
        NodeConfig::load(&path).map(|it| it.chaincode_builders).map_err(|_| UNREADABLE.to_owned())
    })
}

fn failed(config: &NodeConfig, error: &carecord_peer::Error) -> Failure {
    stopped(&config.name, error)
}
