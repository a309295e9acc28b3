//! Accepts connections, with TLS unless they come from this machine.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::read_file;
use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, Semaphore};
use tokio::task::spawn_local;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;

use crate::errors::invalid;
use crate::service::Service;

/// Most open connections. A further one is closed.
const CONNECTIONS_MAX: usize = 256;
/// A connection is closed if it has shown no valid token by then.
const OPENING: Duration = Duration::from_secs(10);
/// How often a quiet HTTP/2 connection must prove that its other end is still there.
const KEEP_ALIVE: Duration = Duration::from_secs(60);
const AFTER_FAILED_ACCEPT: Duration = Duration::from_millis(100);

pub(crate) struct Listener {
    socket: TcpListener,
    address: SocketAddr,
    certificate: Option<Certificate>,
}

pub(crate) struct Certificate {
    chain: PathBuf,
    key: PathBuf,
    acceptor: TlsAcceptor,
}

/// The claims client's futures stay on their thread.
#[derive(Clone)]
struct Local;

impl<F: Future + 'static> hyper::rt::Executor<F> for Local {
    fn execute(&self, work: F) {
        spawn_local(work);
    }
}

impl Certificate {
    pub(crate) fn read(chain: PathBuf, key: PathBuf) -> Outcome<Self> {
        let tls = TlsIdentity::from_pem(&read_file(&chain)?, &read_file(&key)?)
            .and_then(|identity| ServerTls::new::<Vec<u8>>(identity, ClientAuth::Off, &[]));
        let tls = tls.map_err(|error| {
            invalid(error)
                .at(chain.display())
                .hint("give a certificate chain and its key, both as PEM")
        })?;
        let mut config = Arc::unwrap_or_clone(tls.source()());
        config.alpn_protocols.push(b"http/1.1".to_vec());
        Ok(Self { chain, key, acceptor: Arc::new(config).into() })
    }

    /// While a renewal has replaced only one of the two files, the last pair stays in use.
    fn current(&mut self) -> TlsAcceptor {
        if let Ok(renewed) = Self::read(self.chain.clone(), self.key.clone()) {
            *self = renewed;
        }
        self.acceptor.clone()
    }
}

impl Listener {
    pub(crate) async fn bind(
        address: SocketAddr,
        certificate: Option<Certificate>,
    ) -> Outcome<Self> {
        if certificate.is_none() && !address.ip().is_loopback() {
            return Err(invalid("claims and tokens must not cross a network without TLS")
                .hint("give --tls-cert and --tls-key, or listen on 127.0.0.1"));
        }
        let taken = |error| {
            Failure::new(Code::PortTaken, error)
                .at(address)
                .hint("choose another address with --listen")
        };
        let socket = TcpListener::bind(address).await.map_err(taken)?;
        Ok(Self { address: socket.local_addr().map_err(taken)?, socket, certificate })
    }

    pub(crate) fn url(&self) -> String {
        let scheme = if self.certificate.is_some() { "https" } else { "http" };
        format!("{scheme}://{}", self.address)
    }

    pub(crate) async fn serve(mut self, service: Rc<Service>) -> ! {
        let places = Arc::new(Semaphore::new(CONNECTIONS_MAX));
        loop {
            let Ok((stream, _)) = self.socket.accept().await else {
                sleep(AFTER_FAILED_ACCEPT).await;
                continue;
            };
            let Ok(place) = Arc::clone(&places).try_acquire_owned() else { continue };
            let acceptor = self.certificate.as_mut().map(Certificate::current);
            let connection = Box::pin(connection(stream, acceptor, Rc::clone(&service)));
            spawn_local(async move {
                connection.await;
                drop(place);
            });
        }
    }
}

/// A connection that breaks concerns nobody else, so its errors are dropped.
async fn connection(stream: TcpStream, acceptor: Option<TlsAcceptor>, service: Rc<Service>) {
    if stream.set_nodelay(true).is_err() {
        return;
    }
    let Some(acceptor) = acceptor else { return converse(stream, service).await };
    if let Ok(Ok(stream)) = timeout(OPENING, acceptor.accept(stream)).await {
        converse(stream, service).await;
    }
}

async fn converse(stream: impl AsyncRead + AsyncWrite + Unpin + 'static, service: Rc<Service>) {
    let mut builder = Builder::new(Local);
    builder.http1().timer(TokioTimer::new());
    builder.http2().timer(TokioTimer::new()).keep_alive_interval(KEEP_ALIVE);
    let authenticated = Notify::new();
    let answer = service_fn(|request: hyper::Request<_>| {
        let clerk = service.caller(request.headers());
        if clerk.is_some() {
            authenticated.notify_one();
        }
        let answer = Box::pin(Rc::clone(&service).answer(clerk, request));
        async { Ok::<_, Infallible>(answer.await) }
    });
    tokio::select! {
        _ = builder.serve_connection(TokioIo::new(stream), answer) => {}
        Err(_) = timeout(OPENING, authenticated.notified()) => {}
    }
}
