//! Nodes behind a line that passes nothing on, and closes nothing either.

use std::time::Duration;

use carecord_comm::{Endpoint, Presence, dial};
use carecord_peer::RemoteNode;
use carecord_proto::protos::TxValidationCode;
use carecord_wait::eventually;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::solo::Mood;
use crate::world::{PATIENCE, World};

/// A time limit that saves no call of a test.
const NEVER: Duration = Duration::from_secs(3_600);
const ANY_PORT: &str = "127.0.0.1:0";

struct Line {
    address: String,
    is_cut: watch::Sender<bool>,
}

impl Line {
    async fn new(from: &str, to: String) -> Self {
        let listener = TcpListener::bind(from).await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let (is_cut, watched) = watch::channel(false);
        tokio::spawn(async move {
            while let Ok((near, _)) = listener.accept().await {
                tokio::spawn(carry(near, TcpStream::connect(&to).await.unwrap(), watched.clone()));
            }
        });
        Self { address, is_cut }
    }
}

async fn carry(mut near: TcpStream, mut far: TcpStream, mut is_cut: watch::Receiver<bool>) {
    let mut carrying = std::pin::pin!(copy_bidirectional(&mut near, &mut far));
    while is_cut.wait_for(|is_cut| !is_cut).await.is_ok() {
        tokio::select! {
            biased;
            changed = is_cut.changed() => if changed.is_err() { return },
            _ = &mut carrying => return,
        }
    }
}

/// Cuts each line in turn while the last peer's client writes.
async fn writes_go_on(world: &World, lines: &[Line]) {
    for line in lines {
        line.is_cut.send_replace(true);
        writes(world).await;
        line.is_cut.send_replace(false);
    }
}

/// Several times, as chance decides who is asked first.
async fn writes(world: &World) {
    let client = world.client(0, world.peers.len() - 1);
    for _ in 0..10 {
        let done = timeout(PATIENCE, client.transact("mischief", &[b"put", b"k", b"v"], &[])).await;
        assert_eq!(done.expect("nobody waits for the silent").unwrap(), TxValidationCode::Valid);
    }
}

#[tokio::test]
async fn beside_a_silent_peer_another_one_endorses() {
    let mut world = World::without_peers(&["AMSP", "BMSP", "CMSP"]).await;
    let mut lines = Vec::new();
    for org in 0..2 {
        world.add_peer(org, |_| {}).await;
        lines.push(Line::new(ANY_PORT, world.peers[org].config.address.clone()).await);
    }
    let gateway = world.add_peer(2, |config| {
        config.timeouts.endorsement = NEVER;
        for (peer, line) in config.peers.iter_mut().zip(&lines) {
            peer.address.clone_from(&line.address);
        }
    });
    gateway.await;
    world.deploy("mischief", "OutOf(2,'AMSP.peer','BMSP.peer','CMSP.peer')").await;
    writes_go_on(&world, &lines).await;
}

/// A peer with the chaincode, which knows one more orderer and never gives up on any.
async fn add_gateway(world: &mut World, address: String) {
    let msp_id = "OrdererMSP".to_owned();
    let gateway = world.add_peer(0, |config| {
        config.timeouts.broadcast = NEVER;
        config.orderers =
            vec![RemoteNode { msp_id, address, tls_roots: vec![], server_name: None }];
    });
    gateway.await;
    world.deploy("mischief", "OR('AMSP.peer')").await;
}

#[tokio::test]
async fn beside_a_silent_orderer_another_one_orders_and_delivers() {
    let mut world = World::without_peers(&["AMSP"]).await;
    let behind = world.solo.serve(ANY_PORT).await;
    let named = world.orderer.take().unwrap();
    let address = named.address().to_string();
    named.stop(PATIENCE).await;
    let to = behind.address().to_string();
    let lines = [Line::new(&address, to.clone()).await, Line::new(ANY_PORT, to).await];
    add_gateway(&mut world, lines[1].address.clone()).await;
    writes_go_on(&world, &lines).await;
}

#[tokio::test]
async fn beside_a_follower_that_is_there_and_holds_an_envelope_another_one_orders() {
    let mut world = World::without_peers(&["AMSP"]).await;
    let follower = world.solo.twin();
    follower.set_mood(Mood::Holds);
    let served = follower.serve(ANY_PORT).await;
    add_gateway(&mut world, served.address().to_string()).await;
    writes(&world).await;
}

#[tokio::test]
async fn a_silent_node_is_found_again_without_anybodys_call() {
    let world = World::without_peers(&["AMSP"]).await;
    let line = Line::new(ANY_PORT, world.orderer.as_ref().unwrap().address().to_string()).await;
    let endpoint = Endpoint { address: line.address.clone(), tls: None, server_name: None };
    let presence = Presence::new(dial(&endpoint).unwrap());
    line.is_cut.send_replace(true);
    timeout(PATIENCE, presence.silence()).await.expect("it is missed");
    assert!(presence.is_silent());
    line.is_cut.send_replace(false);
    eventually(|| async { !presence.is_silent() }).await;
}
