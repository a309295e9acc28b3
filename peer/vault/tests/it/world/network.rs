//! Connections in memory. Nothing waits for the kernel, so a test may pause the runtime's clock.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::pin::pin;
use std::sync::Arc;

use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use tokio::io::{DuplexStream, copy_bidirectional_with_sizes, duplex};
use tokio::sync::Notify;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::transport::Channel;

const BUFFER_BYTES: usize = 64 << 10;

/// Cheap to clone.
#[derive(Clone, Default)]
pub(crate) struct Network(Arc<Shared>);

#[derive(Default)]
struct Shared {
    listeners: Mutex<BTreeMap<String, Listener>>,
    silent: Mutex<BTreeSet<String>>,
    changed: Notify,
}

type Listener = UnboundedSender<io::Result<DuplexStream>>;

impl Network {
    pub(crate) fn listen(
        &self,
        address: &str,
    ) -> UnboundedReceiverStream<io::Result<DuplexStream>> {
        let (listener, connections) = unbounded_channel();
        self.0.listeners.lock().insert(address.to_owned(), listener);
        UnboundedReceiverStream::new(connections)
    }

    /// Breaks all connections from and to an address, and refuses new ones.
    pub(crate) fn close(&self, address: &str) {
        self.0.listeners.lock().remove(address);
        self.0.changed.notify_waiters();
    }

    /// While an address is silent, all bytes from and to it are held back.
    pub(crate) fn set_silent(&self, address: &str, is_silent: bool) {
        if is_silent {
            self.0.silent.lock().insert(address.to_owned());
        } else {
            self.0.silent.lock().remove(address);
        }
        self.0.changed.notify_waiters();
    }

    /// `from` is a vault's address, or `None` for a client.
    pub(crate) fn connect(&self, from: Option<&str>, to: &str) -> Channel {
        let network = self.clone();
        let ends = Vec::from_iter([to].into_iter().chain(from).map(str::to_owned));
        let connector = tower::service_fn(move |_| std::future::ready(network.open(ends.clone())));
        Channel::from_static("http://vault").connect_with_connector_lazy(connector)
    }

    /// The first end is the server.
    fn open(&self, ends: Vec<String>) -> io::Result<TokioIo<DuplexStream>> {
        let (client, near) = duplex(BUFFER_BYTES);
        let (far, server) = duplex(BUFFER_BYTES);
        let listener = self.0.listeners.lock().get(&ends[0]).cloned();
        let is_accepted = listener.is_some_and(|listener| listener.send(Ok(server)).is_ok());
        if !(is_accepted && self.are_listening(&ends)) {
            return Err(io::ErrorKind::ConnectionRefused.into());
        }
        tokio::spawn(self.clone().relay(ends, near, far));
        Ok(TokioIo::new(client))
    }

    fn are_listening(&self, ends: &[String]) -> bool {
        ends.iter().all(|end| self.0.listeners.lock().contains_key(end))
    }

    async fn relay(self, ends: Vec<String>, mut near: DuplexStream, mut far: DuplexStream) {
        let mut copying =
            pin!(copy_bidirectional_with_sizes(&mut near, &mut far, BUFFER_BYTES, BUFFER_BYTES));
        while self.are_listening(&ends) {
            let changed = self.0.changed.notified();
            let is_silent = ends.iter().any(|end| self.0.silent.lock().contains(end));
            tokio::select! {
                biased;
                () = changed => {}
                _ = &mut copying, if !is_silent => return,
            }
        }
    }
}
