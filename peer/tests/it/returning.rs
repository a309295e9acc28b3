//! A peer that comes back with fewer blocks than another peer of its organisation.

use std::time::Duration;

use tonic::{Code, Status};

use crate::world::World;

/// The second peer has missed a write, and cannot fetch it. Also returns the stopped orderer's address.
async fn with_lagging_peer() -> (World, String) {
    let mut world = World::new(&["AMSP"]).await;
    world.deploy("mischief", "OR('AMSP.peer')").await;
    world.add_peer(0, |_| {}).await;
    write(&world, 0, b"old").await.unwrap();
    world.caught_up(1).await;
    world.peers[1].stop().await;
    write(&world, 0, b"new").await.unwrap();
    let orderer = world.orderer.take().unwrap();
    let address = orderer.address().to_string();
    orderer.stop(Duration::ZERO).await;
    world.peers[1].start().await;
    (world, address)
}

async fn write(world: &World, peer: usize, value: &[u8]) -> Result<(), Status> {
    world.client(0, peer).transact("mischief", &[b"put", b"k", value], &[]).await.map(drop)
}

async fn read(world: &World) -> Result<bytes::Bytes, Status> {
    world.client(0, 1).evaluate("mischief", &[b"get", b"k"]).await
}

#[tokio::test]
async fn it_refuses_clients_until_it_has_caught_up() {
    let (world, address) = with_lagging_peer().await;
    for refusal in [read(&world).await.unwrap_err(), write(&world, 1, b"x").await.unwrap_err()] {
        assert_eq!(refusal.code(), Code::Unavailable);
        assert!(refusal.message().starts_with("CR-GW-001"), "{refusal}");
    }
    let _orderer = world.solo.serve(&address).await;
    world.caught_up(1).await;
    assert_eq!(read(&world).await.unwrap(), "new");
}

#[tokio::test]
async fn it_serves_once_the_other_peer_is_gone() {
    let (mut world, _) = with_lagging_peer().await;
    assert_eq!(read(&world).await.unwrap_err().code(), Code::Unavailable);
    world.peers[0].stop().await;
    assert_eq!(read(&world).await.unwrap(), "old");
}
