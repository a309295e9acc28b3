//! Dialling: a channel that connects when first used and again after each loss.

use std::{error::Error as _, io};

use hyper_util::{client::legacy::connect::HttpConnector, rt::TokioIo};
use rustls::pki_types::ServerName;
use tokio::{net::TcpStream, task::JoinSet};
use tokio_rustls::{TlsConnector, client::TlsStream};
use tonic::{codegen::http::Uri, transport::Channel};
use tower::{ServiceExt, service_fn};

use crate::counted::{Counted, Side};
use crate::{ClientTls, Error, gathered::Gathered, limits};

/// Where and how to reach a node.
#[derive(Clone, Debug)]
pub struct Endpoint {
    /// `host:port`, with or without a `grpcs://` or `grpc://` before it.
    pub address: String,
    /// TLS, unless the node speaks plain text.
    pub tls: Option<ClientTls>,
    /// The name that the node's certificate must carry, if not the host of `address`.
    pub server_name: Option<String>,
}

/// A channel to `endpoint`. Nothing is sent yet; a call fails with `Unavailable` while the node cannot be reached.
pub fn dial(endpoint: &Endpoint) -> Result<Channel, Error> {
    dial_reloading(endpoint, || None)
}

/// Like [`dial`], but asks `reload` for the current certificates at each connection. If it has none, the endpoint's apply.
pub fn dial_reloading(
    endpoint: &Endpoint,
    reload: impl Fn() -> Option<ClientTls> + Send + Sync + 'static,
) -> Result<Channel, Error> {
    let address = host_and_port(&endpoint.address)?;
    let scheme = if endpoint.tls.is_some() { "https" } else { "http" };
    let bad_address = |_| Error::Address(endpoint.address.clone());
    let origin: Uri = format!("{scheme}://{address}").parse().map_err(bad_address)?;
    let host = origin.host().unwrap_or_default().trim_matches(['[', ']']).to_owned();
    let name = endpoint.server_name.clone().unwrap_or(host);
    let name = ServerName::try_from(name).map_err(|_| Error::Address(endpoint.address.clone()))?;

    let tls = endpoint.tls.clone();
    let target = origin.clone();
    let connector = service_fn(move |_: Uri| {
        let (target, tls, name) = (target.clone(), reload().or_else(|| tls.clone()), name.clone());
        async move {
            tokio::time::timeout(limits::CONNECT_TIMEOUT, connect(target, tls, name))
                .await
                .unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
                .map(|stream| Counted::new(stream, Side::Client, limits::CALLS_PER_CONNECTION))
                .map(|stream| TokioIo::new(Gathered::new(stream)))
        }
    });
    // The URI given here only names the transport; TLS is the connector's, so the scheme must be plain.
    let channel = Channel::builder(Uri::from_static("http://carecord.invalid"))
        .origin(origin)
        .initial_stream_window_size(limits::STREAM_WINDOW_BYTES)
        .initial_connection_window_size(limits::CONNECTION_WINDOW_BYTES)
        .http2_keep_alive_interval(limits::CLIENT_PING_INTERVAL)
        .keep_alive_timeout(limits::PING_TIMEOUT)
        .keep_alive_while_idle(true)
        .connect_with_connector_lazy(connector);
    Ok(channel)
}

/// What a connection is made of: plain, or under TLS.
type Io = tokio_util::either::Either<TcpStream, TlsStream<TcpStream>>;

async fn connect(target: Uri, tls: Option<ClientTls>, name: ServerName<'static>) -> io::Result<Io> {
    let stream = reach(target).await?;
    match tls {
        None => Ok(Io::Left(stream)),
        Some(tls) => {
            let stream = TlsConnector::from(tls.config()).connect(name, stream).await?;
            Ok(Io::Right(stream))
        }
    }
}

/// What the first try comes to that ends.
async fn reach(target: Uri) -> io::Result<TcpStream> {
    let mut tries = JoinSet::new();
    loop {
        tries.spawn(try_to_reach(target.clone()));
        if let Ok(Some(ended)) =
            tokio::time::timeout(limits::REACH_DISTANCE, tries.join_next()).await
        {
            return ended?;
        }
    }
}

async fn try_to_reach(target: Uri) -> io::Result<TcpStream> {
    let mut connector = HttpConnector::new();
    connector.enforce_http(false);
    connector.set_nodelay(true);
    connector.set_connect_timeout(Some(limits::REACH_TIMEOUT));
    #[cfg(target_os = "linux")]
    connector.set_tcp_user_timeout(Some(limits::UNCONFIRMED_TIMEOUT));
    // The system's own words, without the connector's around them.
    connector.oneshot(target).await.map(TokioIo::into_inner).map_err(|error| {
        match error.source().and_then(|cause| cause.downcast_ref::<io::Error>()) {
            Some(cause) => io::Error::new(cause.kind(), cause.to_string()),
            None => io::Error::other(error),
        }
    })
}

/// The `host:port` of an address.
pub fn host_and_port(address: &str) -> Result<&str, Error> {
    let bare = address.split_once("://").map_or(address, |(_, rest)| rest);
    let bare = bare.trim_start_matches('/');
    match bare.rsplit_once(':') {
        Some((host, port)) if !host.is_empty() && port.parse::<u16>().is_ok() => Ok(bare),
        _ => Err(Error::Address(address.to_owned())),
    }
}
