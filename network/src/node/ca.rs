//! A membership service: from its configuration to [`carecord_ca::server::Server`].

use std::path::Path;
use std::sync::Arc;

use carecord_ca::server::Server;
use carecord_ca::service::{Ca, CaConfig};
use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use carecord_msp::{Msp, Signer};
use tokio::net::TcpListener;

use super::files::unusable;
use super::operations::{Observed, listen};
use super::reload::Renewable;
use super::watch;
use crate::admin::ca_client::failure;
use crate::base::node_config::NodeConfig;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::catch_up::CatchUp;

/// Runs the service until it is told to end.
pub(super) async fn run(
    config: &NodeConfig,
    path: &Path,
    observed: &Observed,
    catch_up: &CatchUp,
) -> Outcome<()> {
    if config.cas.is_empty() {
        return Err(
            Failure::new(Code::NodeConfig, "a CA node needs a [[cas]] section").at(&config.name)
        );
    }
    crate::host::test_network::refuse_exposure(config)?;
    crate::consortium::rekey::refuse_ca_start(path)?;
    let cas = config.cas.iter().map(open).collect::<Outcome<Vec<_>>>()?;
    let (watched, progress) = (cas.clone(), catch_up.clone());
    let health = Arc::new(move || {
        progress.health()?;
        watched.iter().try_for_each(|ca| match ca.store().has_affiliation("") {
            Ok(_) => Ok(()),
            Err(error) => Err(error.to_string()),
        })
    });
    let server = Server::new(cas.clone()).map_err(failure)?;
    let identity = config.identity()?;
    let revocations = super::revoked_clients::at_ca(&config.msp_id, cas.clone(), path);
    let beside = observed.serve(config, &identity, "ca", health, revocations).await?;
    let address = config.client_listen();
    let listener = TcpListener::bind(address).await.map_err(|error| listen(address, &error))?;
    let service = Service { shown: identity.clone() };
    let node = (&service as &dyn Renewable, &service.shown, beside.as_slice());
    let serving = async {
        tokio::select! {
            biased;
            () = catch_up.cas(&config.msp_id, &cas) => {}
            () = refuse_all(&listener) => {}
        }
        serve(config, listener, server, identity).await
    };
    tokio::select! {
        ended = watch::until_end(config, node, &Vec::new, &observed.certificates) => ended,
        ended = serving => ended,
    }
}

/// Closes each connection at once, so that callers do not wait. Never returns.
async fn refuse_all(listener: &TcpListener) {
    while listener.accept().await.is_ok() {}
    std::future::pending().await
}

/// What of the service can be exchanged while it runs: the certificate of its listeners.
struct Service {
    /// Shared with the listeners.
    shown: TlsIdentity,
}

impl Renewable for Service {
    /// Its folder is the organisation's MSP; what it signs with are its CAs' keys, read at the start.
    fn signs(&self) -> bool {
        false
    }

    fn take_tls(&self, identities: &[TlsIdentity], _roots: Vec<Vec<u8>>) -> Outcome<()> {
        if let Some(identity) = identities.first() {
            self.shown.replace(identity);
        }
        Ok(())
    }

    fn take_identity(&self, _signer: Arc<dyn Signer>, _msp: Arc<Msp>) {}
}

/// Answers under the certificate in force; requests under way go on when it is exchanged.
async fn serve(
    config: &NodeConfig,
    listener: TcpListener,
    server: Server,
    identity: TlsIdentity,
) -> Outcome<()> {
    let routes = Arc::new(server).routes();
    // Callers prove who they are by secret or token, so TLS asks for no certificate.
    let none: [&[u8]; 0] = [];
    let tls = ServerTls::http(identity, ClientAuth::Off, &none)
        .map_err(|error| unusable(&config.tls.certificate, &error))?;
    tracing::info!(address = %config.address, cas = config.cas.len(), "membership service answers");
    carecord_monitoring::operations::serve(listener, Some(tls.source()), routes).await;
    Ok(())
}

/// Fails where the service would fail at its start.
pub(super) fn check(config: &CaConfig) -> Outcome<()> {
    let loaded = || {
        config.check()?;
        let passphrase = config.passphrase()?;
        let passphrase = passphrase.as_ref().map(|text| text.as_str());
        config.signing.load(passphrase)?;
        if let Some(tls) = &config.tls {
            tls.load(passphrase)?;
        }
        Ok(())
    };
    crate::base::hsm::retrying(loaded).map_err(failure)
}

fn open(config: &CaConfig) -> Outcome<Arc<Ca>> {
    crate::base::hsm::retrying(|| Ca::open(config, Arc::new(now_unix_s)))
        .map(Arc::new)
        .map_err(failure)
}
