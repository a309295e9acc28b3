//! The operations service of a node: metrics, health, log levels, version.

use std::path::{Path, PathBuf};

use axum::extract::Request;
use carecord_comm::{ClientAuth, TlsIdentity};
use carecord_monitoring::logging::{self, Format, LogSpec};
use carecord_monitoring::operations::{Caller, administered, serve, with_metrics_token};
use carecord_monitoring::{CertificateMetrics, HealthCheck, Operations, Registry, Version};
use tokio::net::TcpListener;

use super::listener::ListenerTls;
use super::liveness::Liveness;
use super::revoked_clients::{Revocations, refuse_revoked};
use crate::base::node_config::{NodeConfig, OperationsTlsConfig};
use crate::base::version::revision;
use crate::base::{metrics_token, supervisor};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The compiler, as `build.rs` has asked it.
const RUSTC: &str = env!("CARECORD_RUSTC");

/// What every node of either kind has for its operators.
pub(super) struct Observed {
    pub(super) registry: Registry,
    pub(super) certificates: CertificateMetrics,
    pub(super) liveness: Liveness,
    logspec: LogSpec,
    token_file: Option<PathBuf>,
}

// === impl Observed ===

impl Observed {
    /// Sets up logging as the configuration says.
    pub(super) fn new(config: &NodeConfig, config_file: &Path) -> Outcome<Self> {
        let registry = Registry::new();
        registry.tell_build(VERSION, revision(), RUSTC);
        registry.tell_disk(&config.data_dir);
        carecord_monitoring::stages::keep();
        let format = match config.log.format.as_str() {
            "text" => Format::Text,
            "json" => Format::Json,
            other => {
                let cause = format!("log.format is {other:?}, but must be text or json");
                return Err(Failure::new(Code::NodeConfig, cause).at(&config.name));
            }
        };
        let logspec = logging::init(&config.log.spec, format, &registry)
            .map_err(|error| Failure::new(Code::NodeConfig, error).at(&config.name))?;
        let certificates = CertificateMetrics::new(&registry);
        let token_file = metrics_token::of_node(config_file, &config.msp_id);
        Ok(Self { registry, certificates, liveness: Liveness::default(), logspec, token_file })
    }

    /// Serves with the node's certificate on the configured address while the process lives; without an address nothing is
    /// served. Answers the listener's TLS, if it has any, which follows its files.
    pub(super) async fn serve(
        &self,
        config: &NodeConfig,
        identity: &TlsIdentity,
        component: &str,
        health: HealthCheck,
        revocations: Revocations,
    ) -> Outcome<Option<ListenerTls>> {
        let hsm = super::hsm_probe::start(config, &self.registry);
        let live = self.liveness.check(vec![health.clone(), hsm.clone()]);
        tokio::spawn(supervisor::feed_watchdog(live.clone()));
        let Some(address) = &config.operations_address else { return Ok(None) };
        let listener = TcpListener::bind(address).await.map_err(|error| listen(address, &error))?;
        let operations = Operations {
            registry: self.registry.clone(),
            logspec: self.logspec.clone(),
            health: vec![
                (component.to_owned(), health),
                ("hsm".to_owned(), hsm),
                (crate::host::bringup::LIVENESS.to_owned(), live),
            ],
            version: Version { commit: revision().to_owned(), version: VERSION.to_owned() },
        };
        // A certificate is asked for; what needs one is refused without.
        let of = |tls: &OperationsTlsConfig| {
            ListenerTls::new(identity, ClientAuth::IfGiven, &tls.client_roots)
        };
        let tls = config.operations_tls.as_ref().map(of).transpose()?;
        let routes = refuse_revoked(operations.routes(), revocations, is_change_by_administrator);
        let mut routes = administered(routes, config.any_certificate_administers);
        if let Some(file) = &self.token_file {
            routes = with_metrics_token(routes, file.clone());
        }
        tokio::spawn(serve(listener, tls.as_ref().map(ListenerTls::source), routes));
        Ok(tls)
    }
}

fn is_change_by_administrator(request: &Request) -> bool {
    !request.method().is_safe()
        && request.extensions().get::<Caller>() == Some(&Caller::Administrator)
}

/// An address that a node cannot listen on.
pub(super) fn listen(address: &str, error: &std::io::Error) -> Failure {
    Failure::new(Code::PortTaken, error.to_string().to_lowercase())
        .at(address)
        .hint("stop the program that uses it, or give the node another port")
}
