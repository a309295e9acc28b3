//! The client's end of an HTTPS connection, for the operations service of a node.
//!
//! Blocking, because its callers are commands that ask one node after the other.

use std::{
    io::{self, Read, Write},
    net::TcpStream,
    sync::Arc,
};

use rustls::{ClientConfig, ClientConnection, StreamOwned, pki_types::ServerName};
use tokio_rustls::{TlsConnector, client::TlsStream};

use crate::{
    Error, TlsIdentity,
    tls::{HTTP1, HandshakeClock, client_config},
};

/// TLS towards listeners that speak HTTP/1.1.
#[derive(Clone, Debug)]
pub struct HttpsClient {
    config: Arc<ClientConfig>,
}

// === impl HttpsClient ===

impl HttpsClient {
    /// A client that trusts `roots` (PEM texts) and shows `identity` if it has one.
    pub fn new<R: AsRef<[u8]>>(roots: &[R], identity: Option<TlsIdentity>) -> Result<Self, Error> {
        Ok(Self {
            config: Arc::new(client_config(roots, identity, HTTP1, HandshakeClock::default())?),
        })
    }

    /// Puts TLS on `stream`; the server must prove that it is `server_name`.
    pub fn connect(
        &self,
        stream: TcpStream,
        server_name: &str,
    ) -> io::Result<impl Read + Write + use<>> {
        Ok(StreamOwned::new(towards(server_name, Arc::clone(&self.config))?, stream))
    }

    /// The same for [`crate::http`], which waits for the handshake.
    pub(crate) async fn handshake(
        &self,
        stream: tokio::net::TcpStream,
        server_name: &str,
    ) -> io::Result<TlsStream<tokio::net::TcpStream>> {
        TlsConnector::from(Arc::clone(&self.config)).connect(parse(server_name)?, stream).await
    }

    /// The handshake alone, with a listener of any protocol.
    pub fn greet(&self, mut stream: TcpStream, server_name: &str) -> io::Result<()> {
        let mut config = ClientConfig::clone(&self.config);
        config.alpn_protocols.clear();
        let mut connection = towards(server_name, Arc::new(config))?;
        connection.complete_io(&mut stream)?;
        connection.send_close_notify();
        connection.write_tls(&mut stream).map(drop)
    }
}

fn towards(server_name: &str, config: Arc<ClientConfig>) -> io::Result<ClientConnection> {
    ClientConnection::new(config, parse(server_name)?).map_err(io::Error::other)
}

fn parse(server_name: &str) -> io::Result<ServerName<'static>> {
    ServerName::try_from(server_name.to_owned())
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))
}
