//! The HTTP client for a network's own services: the CA, the operations service and an orderer's administration.
//!
//! It blocks, because its callers are commands that ask one node after the other. Each request has a connection of its own. It uses
//! no proxy and follows no redirect, so a credential reaches only the address that was named.

use std::io::{self, ErrorKind};
use std::net::ToSocketAddrs;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::header::{CONNECTION, HOST};
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;

use crate::HttpsClient;

/// A listener, and the limits for talking to it.
#[derive(Clone, Debug)]
pub struct Service<'a> {
    /// `host:port`. Every address of the host is tried in turn.
    pub address: &'a str,
    /// The TLS settings, with the name that the server must prove. Without them, the request is plain HTTP.
    pub tls: Option<(&'a HttpsClient, &'a str)>,
    /// How long each address may take to accept the connection.
    pub connect_timeout: Duration,
    /// How long the server may be silent: in the handshake, before its response, and between two parts of the body.
    pub timeout: Duration,
    /// A longer response body is an error.
    pub body_bytes_max: usize,
}

/// What is sent.
#[derive(Clone, Debug)]
pub struct Request<'a> {
    /// `GET`, `POST` and so on.
    pub method: &'a str,
    /// The path, with its query.
    pub path: &'a str,
    /// Names and values, beside `Host`, `Connection` and `Content-Length`.
    pub headers: Vec<(&'a str, &'a str)>,
    /// Empty for a request without a body.
    pub body: &'a [u8],
}

/// A whole response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Response {
    /// The HTTP status.
    pub status: u16,
    /// The body.
    pub body: Vec<u8>,
}

// === impl Request ===

impl<'a> Request<'a> {
    /// A request without headers or a body.
    pub fn new(method: &'a str, path: &'a str) -> Self {
        Self { method, path, headers: Vec::new(), body: &[] }
    }
}

// === impl Service ===

impl Service<'_> {
    /// Sends `request`, and waits for the whole response.
    ///
    /// The error's kind is `TimedOut` if the server was silent for too long, `PermissionDenied` if it ended TLS with an alert, as it
    /// does for a client certificate that it does not accept, and `Unsupported` if it does not speak HTTP.
    pub fn send(&self, request: &Request<'_>) -> io::Result<Response> {
        let run = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(self.connect_and_exchange(request))
        };
        // The caller may be on a thread of another runtime, where none can be started.
        let outcome = std::thread::scope(|scope| {
            let thread = std::thread::Builder::new().spawn_scoped(scope, run)?;
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        outcome.map_err(mark_alert)
    }

    async fn connect_and_exchange(&self, request: &Request<'_>) -> io::Result<Response> {
        let stream = self.connect(self.address.to_socket_addrs()?).await?;
        let Some((client, server_name)) = self.tls else {
            return self.exchange(Box::new(stream), request).await;
        };
        let stream = within(self.timeout, client.handshake(stream, server_name)).await??;
        self.exchange(Box::new(stream), request).await
    }

    async fn connect(
        &self,
        addresses: impl Iterator<Item = std::net::SocketAddr>,
    ) -> io::Result<TcpStream> {
        let mut first_error = None;
        for address in addresses {
            match within(self.connect_timeout, TcpStream::connect(address)).await {
                Ok(Ok(stream)) => return stream.set_nodelay(true).map(|()| stream),
                Ok(Err(error)) | Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        Err(first_error.unwrap_or_else(|| ErrorKind::AddrNotAvailable.into()))
    }

    async fn exchange(
        &self,
        stream: Box<dyn Stream>,
        request: &Request<'_>,
    ) -> io::Result<Response> {
        let mut head = hyper::Request::builder()
            .method(request.method)
            .uri(request.path)
            .header(HOST, self.address)
            .header(CONNECTION, "close");
        for (name, value) in &request.headers {
            head = head.header(*name, *value);
        }
        let message = head
            .body(Full::new(Bytes::copy_from_slice(request.body)))
            .map_err(|error| io::Error::new(ErrorKind::InvalidInput, error))?;

        let handshake = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await;
        let (mut sender, connection) = handshake.map_err(underlying)?;
        // The request is queued before the connection runs, so that every error of the connection reaches it.
        let response = sender.send_request(message);
        tokio::spawn(connection);
        let mut response = within(self.timeout, response).await?.map_err(underlying)?;

        let mut body = Vec::new();
        while let Some(frame) = within(self.timeout, response.frame()).await? {
            let data = frame.map_err(underlying)?.into_data().unwrap_or_default();
            if body.len() + data.len() > self.body_bytes_max {
                let cause = format!("the response has more than {} bytes", self.body_bytes_max);
                return Err(io::Error::new(ErrorKind::InvalidData, cause));
            }
            body.extend_from_slice(&data);
        }
        Ok(Response { status: response.status().as_u16(), body })
    }
}

/// A connection with or without TLS.
trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

async fn within<T>(timeout: Duration, work: impl Future<Output = T>) -> io::Result<T> {
    tokio::time::timeout(timeout, work).await.map_err(|_| ErrorKind::TimedOut.into())
}

/// The error of the socket or of TLS, if there is one below hyper's own.
fn underlying(error: hyper::Error) -> io::Error {
    if error.is_parse() {
        return io::Error::new(ErrorKind::Unsupported, "not an HTTP answer");
    }
    let mut source = std::error::Error::source(&error);
    while let Some(cause) = source {
        if let Some(socket) = cause.downcast_ref::<io::Error>() {
            let kind = if is_alert(socket) { ErrorKind::PermissionDenied } else { socket.kind() };
            return io::Error::new(kind, socket.to_string());
        }
        source = cause.source();
    }
    io::Error::new(ErrorKind::UnexpectedEof, error)
}

/// The same kind for an alert that comes during the handshake.
fn mark_alert(error: io::Error) -> io::Error {
    if is_alert(&error) { io::Error::new(ErrorKind::PermissionDenied, error) } else { error }
}

fn is_alert(error: &io::Error) -> bool {
    let tls = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>());
    matches!(tls, Some(rustls::Error::AlertReceived(_)))
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(30);

    fn service(address: &str) -> Service<'_> {
        Service {
            address,
            tls: None,
            connect_timeout: TIMEOUT,
            timeout: TIMEOUT,
            body_bytes_max: 8,
        }
    }

    /// What the client makes of a server that answers with these bytes, and then closes the connection.
    fn answered(bytes: &'static str) -> io::Result<Response> {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            BufReader::new(&stream).lines().find(|line| line.as_ref().unwrap().is_empty());
            stream.write_all(bytes.as_bytes()).unwrap();
        });
        service(&address).send(&Request::new("GET", "/"))
    }

    #[tokio::test]
    async fn a_body_is_read_whole_however_it_is_framed() {
        for bytes in [
            "HTTP/1.0 405 No\r\n\r\nwell",
            "HTTP/1.1 405 No\r\ncontent-length: 4\r\n\r\nwell",
            "HTTP/1.1 405 No\r\ntransfer-encoding: chunked\r\n\r\n2\r\nwe\r\n2\r\nll\r\n0\r\n\r\n",
        ] {
            assert_eq!(answered(bytes).unwrap(), Response { status: 405, body: b"well".to_vec() });
        }
    }

    #[test]
    fn a_response_that_is_cut_off_too_long_or_not_http_is_an_error() {
        for (bytes, kind) in [
            ("HTTP/1.1 200 OK\r\ncontent-length: 8\r\n\r\nwell", ErrorKind::UnexpectedEof),
            ("HTTP/1.0 200 OK\r\n\r\nnine byte", ErrorKind::InvalidData),
            ("junk\r\n\r\n", ErrorKind::Unsupported),
            ("", ErrorKind::UnexpectedEof),
        ] {
            assert_eq!(answered(bytes).unwrap_err().kind(), kind, "{bytes}");
        }
    }

    #[test]
    fn a_silent_server_times_out() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let impatient = Service { timeout: Duration::from_millis(10), ..service(&address) };
        let error = impatient.send(&Request::new("GET", "/")).unwrap_err();
        assert_eq!(error.kind(), ErrorKind::TimedOut);
    }

    #[tokio::test]
    async fn the_second_address_of_a_name_is_tried_if_the_first_refuses() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let listening = listener.local_addr().unwrap();
        // It is bound, so no other test takes its port, but it does not listen.
        let closed = tokio::net::TcpSocket::new_v4().unwrap();
        closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let addresses = [closed.local_addr().unwrap(), listening];
        let stream = service("").connect(addresses.into_iter()).await.unwrap();
        assert_eq!(stream.peer_addr().unwrap(), listening);
    }
}
