//! Records every request that a peer receives, as its own operator could: the peer's TLS ends at a proxy in front of it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use carecord::bringup::http_get;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::node::config::NodeConfig;
use carecord::state::{NodeEntry, read_credential, replace_file};
use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use tokio::io::{self, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio_rustls::rustls::{ClientConfig, RootCertStore, crypto::aws_lc_rs};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use crate::trial::Trial;

/// Sizes and frame types of HTTP/2 (RFC 9113).
const PREFACE_BYTES: u64 = 24;
const FRAME_HEADER_BYTES: usize = 9;
const DATA: u8 = 0;
const HEADERS: u8 = 1;

/// One gRPC call.
#[derive(Clone)]
pub(super) struct Request {
    /// When it arrived, since the Unix epoch.
    pub(super) at_ns: i128,
    /// All messages that the caller sent.
    pub(super) body: Vec<u8>,
}

/// Stops when it is dropped.
pub(super) struct Recorder {
    peer: NodeEntry,
    proxy: Arc<Proxy>,
    _task: JoinSet<()>,
}

struct Proxy {
    acceptor: TlsAcceptor,
    connector: TlsConnector,
    /// Where the peer itself listens.
    target: String,
    requests: Mutex<Vec<Request>>,
}

impl Recorder {
    /// Restarts a peer on another port, and takes over its address.
    pub(super) async fn start(trial: &Trial, name: &str) -> Outcome<Self> {
        let peer = trial.session().file().node(name)?.clone();
        let mut config = NodeConfig::load(&peer.config_file)?;
        let target = carecord_ports::free_address().to_string();
        config.listen = Some(target.clone());
        trial.kill(&[name]).await?;
        replace_file(&peer.config_file, config.to_toml().as_bytes())?;
        let recorder = Self::in_front(&peer, &peer.address, &target).await?;
        trial.spawn(&peer)?;
        trial.agreed().await?;
        Ok(recorder)
    }

    /// Listens at `address` with the peer's certificate, and forwards to `target`.
    pub(super) async fn in_front(peer: &NodeEntry, address: &str, target: &str) -> Outcome<Self> {
        let (config, listener) = (
            NodeConfig::load(&peer.config_file)?,
            TcpListener::bind(address).await.map_err(failed)?,
        );
        let (proxy, mut task) = (Arc::new(Proxy::new(&config, target.to_owned())?), JoinSet::new());
        task.spawn(Arc::clone(&proxy).listen(listener));
        Ok(Self { peer: peer.clone(), proxy, _task: task })
    }

    pub(super) fn recorded(&self) -> Vec<Request> {
        self.proxy.requests().clone()
    }

    /// All requests so far. Fails if the peer has counted more.
    pub(super) fn requests(&self) -> Outcome<Vec<Request>> {
        let (_, metrics) = http_get(&self.peer, "/metrics").map_err(failed)?;
        let of_server = metrics.lines().filter(|line| line.starts_with("grpc_server_"));
        let counters = of_server.filter(|line| line.contains("_requests_received{"));
        let counts = counters.filter_map(|line| line.rsplit_once(' ')?.1.parse::<usize>().ok());
        let (counted, requests) = (counts.sum::<usize>(), self.recorded());
        if !(1..=requests.len()).contains(&counted) {
            let cause = format!("{counted} requests were counted, and {} recorded", requests.len());
            return Err(failed(cause).at(&self.peer.name));
        }
        Ok(requests)
    }
}

impl Proxy {
    fn new(config: &NodeConfig, target: String) -> Outcome<Self> {
        let tls = &config.tls;
        let identity =
            TlsIdentity::from_pem(&read_credential(&tls.certificate)?, &read_credential(&tls.key)?);
        let server = ServerTls::new::<Vec<u8>>(identity.map_err(failed)?, ClientAuth::Off, &[]);
        let server = server.map_err(failed)?.source()();
        let mut roots = RootCertStore::empty();
        for path in &tls.roots {
            for block in pem::parse_many(read_credential(path)?).map_err(failed)? {
                roots.add(block.into_contents().into()).map_err(failed)?;
            }
        }
        let builder = ClientConfig::builder_with_provider(aws_lc_rs::default_provider().into());
        let builder = builder.with_safe_default_protocol_versions().map_err(failed)?;
        let mut client = builder.with_root_certificates(roots).with_no_client_auth();
        client.alpn_protocols.clone_from(&server.alpn_protocols);
        let (acceptor, connector) = (server.into(), Arc::new(client).into());
        Ok(Self { acceptor, connector, target, requests: Mutex::default() })
    }

    async fn listen(self: Arc<Self>, listener: TcpListener) {
        let mut connections = JoinSet::new();
        while let Ok((caller, _)) = listener.accept().await {
            connections.spawn(Arc::clone(&self).serve(caller));
        }
    }

    async fn serve(self: Arc<Self>, caller: TcpStream) -> io::Result<()> {
        let peer = TcpStream::connect(&self.target).await?;
        caller.set_nodelay(true)?;
        peer.set_nodelay(true)?;
        let name = carecord::state::host::host_of(&self.target)
            .to_owned()
            .try_into()
            .map_err(io::Error::other)?;
        let peer = self.connector.connect(name, peer).await?;
        let (mut from_peer, to_peer) = io::split(peer);
        let (from_caller, mut to_caller) = io::split(self.acceptor.accept(caller).await?);
        tokio::select! {
            ended = self.record(from_caller, to_peer) => ended,
            ended = io::copy(&mut from_peer, &mut to_caller) => ended.map(drop),
        }
    }

    /// Forwards a caller's frames, and joins the data of each stream.
    async fn record(
        &self,
        mut from: impl AsyncRead + Unpin,
        mut to: impl AsyncWrite + Unpin,
    ) -> io::Result<()> {
        io::copy(&mut (&mut from).take(PREFACE_BYTES), &mut to).await?;
        let mut streams = BTreeMap::new();
        loop {
            let mut header = [0; FRAME_HEADER_BYTES];
            from.read_exact(&mut header).await?;
            let [high, middle, low, kind, _flags, stream @ ..] = header;
            let mut payload = vec![0; u32::from_be_bytes([0, high, middle, low]) as usize];
            from.read_exact(&mut payload).await?;
            if kind == HEADERS {
                streams.entry(stream).or_insert_with(|| self.begin());
            } else if let (DATA, Some(&index)) = (kind, streams.get(&stream)) {
                self.requests()[index].body.extend(&payload);
            }
            to.write_all(&[&header[..], &payload].concat()).await?;
            to.flush().await?;
        }
    }

    /// Adds an empty request, and returns its index.
    fn begin(&self) -> usize {
        let mut requests = self.requests();
        requests.push(Request { at_ns: now_ns(), body: Vec::new() });
        requests.len() - 1
    }

    fn requests(&self) -> MutexGuard<'_, Vec<Request>> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(super) fn now_ns() -> i128 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos().cast_signed()
}

fn failed(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Short, cause)
}
