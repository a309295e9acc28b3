//! TCP proxies between one client and the peers, which cut the client off after some traffic.

use std::net::Ipv4Addr;
use std::sync::Arc;

use carecord::state::NodeEntry;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;

const CHUNK_BYTES: usize = 16 << 10;

/// Proxies that share one budget. When it is used up, they close every connection, and each new one. They stop when dropped.
pub(super) struct Link {
    /// How many more chunks are forwarded, in either direction.
    budget: Arc<watch::Sender<u32>>,
    proxies: JoinSet<()>,
}

impl Link {
    pub(super) fn new(chunks: u32) -> Self {
        Self { budget: Arc::new(watch::Sender::new(chunks)), proxies: JoinSet::new() }
    }

    /// Makes the clients that are given `node` reach it through this link.
    pub(super) async fn reroute(&mut self, node: &mut NodeEntry) -> std::io::Result<()> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let (target, budget) = (node.dialled().to_owned(), Arc::clone(&self.budget));
        node.local_address = Some(listener.local_addr()?.to_string());
        self.proxies.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((client, _)) = listener.accept().await {
                connections.spawn(serve(client, target.clone(), Arc::clone(&budget)));
            }
        });
        Ok(())
    }

    /// Returns when the link is cut.
    pub(super) async fn cut(&self) {
        used_up(&self.budget).await;
    }
}

async fn serve(
    client: TcpStream,
    target: String,
    budget: Arc<watch::Sender<u32>>,
) -> std::io::Result<()> {
    let peer = TcpStream::connect(target).await?;
    client.set_nodelay(true)?;
    peer.set_nodelay(true)?;
    let ((from_client, to_client), (from_peer, to_peer)) = (client.into_split(), peer.into_split());
    tokio::select! {
        biased;
        () = used_up(&budget) => Ok(()),
        ended = forward(from_client, to_peer, &budget) => ended,
        ended = forward(from_peer, to_client, &budget) => ended,
    }
}

async fn forward(
    mut from: OwnedReadHalf,
    mut to: OwnedWriteHalf,
    budget: &watch::Sender<u32>,
) -> std::io::Result<()> {
    let mut chunk = vec![0; CHUNK_BYTES];
    loop {
        let length = from.read(&mut chunk).await?;
        if length == 0 || *budget.borrow() == 0 {
            return Ok(());
        }
        to.write_all(&chunk[..length]).await?;
        budget.send_modify(|left| *left = left.saturating_sub(1));
    }
}

async fn used_up(budget: &watch::Sender<u32>) {
    // The wait cannot fail while `budget` exists.
    let _ = budget.subscribe().wait_for(|left| *left == 0).await;
}
