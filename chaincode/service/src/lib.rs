//! Runs a [`Chaincode`] as a service that peers connect to, over Fabric's shim protocol.
//!
//! A program passes its chaincode to [`run`]. Each call runs on a thread of its own, and its
//! [`Stub`](carecord_chaincode::Stub) turns every read and write into a request to the calling peer.

mod call;
mod connection;
mod metrics;
mod queries;
mod settings;
mod stub;

use std::{process::ExitCode, sync::Arc, time::Duration};

use carecord_chaincode::Chaincode;
use carecord_comm::{MAX_MESSAGE_BYTES, Server, protos::chaincode_server::ChaincodeServer};
use tokio::signal::unix::{SignalKind, signal};
use tonic::service::Routes;

pub use carecord_comm::{ClientAuth, ServerHandle, ServerTls, TlsIdentity};
pub use settings::Settings;

/// How long calls in progress may continue after a signal to stop.
const STOP_GRACE: Duration = Duration::from_secs(2);

/// Why a service could not start.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// An environment variable is missing or wrong.
    #[error("{variable}: {problem}")]
    Setting {
        /// The variable's name.
        variable: &'static str,
        /// What is wrong with it.
        problem: String,
    },
    /// The address or the TLS material cannot be used.
    #[error(transparent)]
    Server(#[from] carecord_comm::Error),
    /// The runtime or a signal handler could not be set up.
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

/// Serves `chaincode` with [`Settings::from_environment`] until SIGINT or SIGTERM. Return its result from `main`.
///
/// If `CHAINCODE_METRICS_ADDRESS` is set, it also serves `/metrics` there.
pub fn run(chaincode: impl Chaincode + 'static) -> ExitCode {
    let ended = tokio::runtime::Runtime::new().map_err(Error::from).and_then(|runtime| {
        let ended = runtime.block_on(serve_until_stopped(Arc::new(chaincode)));
        // A call that never returns must not keep the process alive.
        runtime.shutdown_background();
        ended
    });
    let Err(error) = ended else { return ExitCode::SUCCESS };
    eprintln!("error: {error}");
    ExitCode::FAILURE
}

/// Serves `chaincode` on the current Tokio runtime, until the handle is stopped or dropped.
pub async fn serve(
    chaincode: Arc<dyn Chaincode>,
    settings: Settings,
) -> Result<ServerHandle, Error> {
    let Settings { address, package_id, tls } = settings;
    let service = ChaincodeServer::new(connection::Service { chaincode, package_id });
    let routes = Routes::new(service.max_decoding_message_size(MAX_MESSAGE_BYTES));
    Ok(Server { tls, ..Server::default() }.bind(&address, routes).await?)
}

async fn serve_until_stopped(chaincode: Arc<dyn Chaincode>) -> Result<(), Error> {
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    if let Some(listener) = settings::metrics_listener().await? {
        tokio::spawn(metrics::serve(listener));
    }
    let server = serve(chaincode, Settings::from_environment()?).await?;
    eprintln!("listening on {}", server.address());
    tokio::select! {
        _ = interrupt.recv() => {}
        _ = terminate.recv() => {}
    }
    server.stop(STOP_GRACE).await;
    Ok(())
}
