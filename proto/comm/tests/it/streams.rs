//! A stream that its client has dropped ends at the server.

use std::time::Duration;

use carecord_comm::orderer::atomic_broadcast_client::AtomicBroadcastClient;
use carecord_comm::orderer::atomic_broadcast_server::{AtomicBroadcast, AtomicBroadcastServer};
use carecord_comm::{Endpoint, Server, ServerHandle, dial, streams};
use carecord_proto::common::Envelope;
use carecord_proto::orderer::{BroadcastResponse, DeliverResponse};
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_stream::{StreamExt, wrappers::ReceiverStream};
use tonic::{Request, Response, Status, Streaming, service::Routes, transport::Channel};

const TIMEOUT: Duration = Duration::from_secs(30);

type Blocks = mpsc::Sender<Result<DeliverResponse, Status>>;

/// An orderer without blocks. It hands the sending side of each stream to the test.
struct Idle {
    opened: mpsc::Sender<Blocks>,
    sends_headers: bool,
}

#[tonic::async_trait]
impl AtomicBroadcast for Idle {
    type BroadcastStream = ReceiverStream<Result<BroadcastResponse, Status>>;
    type DeliverStream = ReceiverStream<Result<DeliverResponse, Status>>;

    async fn broadcast(
        &self,
        _: Request<Streaming<Envelope>>,
    ) -> Result<Response<Self::BroadcastStream>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn deliver(
        &self,
        _request: Request<Streaming<Envelope>>,
    ) -> Result<Response<Self::DeliverStream>, Status> {
        let (blocks, responses) = mpsc::channel(1);
        self.opened.send(blocks).await.expect("the test listens");
        if !self.sends_headers {
            std::future::pending::<()>().await;
        }
        Ok(Response::new(ReceiverStream::new(responses)))
    }
}

async fn idle_orderer(
    sends_headers: bool,
) -> (ServerHandle, AtomicBroadcastClient<Channel>, mpsc::Receiver<Blocks>) {
    let (opened, streams) = mpsc::channel(1);
    let routes = Routes::new(AtomicBroadcastServer::new(Idle { opened, sends_headers }));
    let server = Server::default().bind("127.0.0.1:0", routes).await.expect("a free port");
    let address = server.address().to_string();
    let connection = dial(&Endpoint { address, tls: None, server_name: None }).expect("an address");
    (server, AtomicBroadcastClient::new(connection), streams)
}

#[tokio::test]
async fn dropping_the_responses_cancels_the_stream_while_its_connection_lives() {
    let (_server, mut client, mut opened) = idle_orderer(true).await;
    let opening = streams::open(Envelope::default(), |requests| client.deliver(requests));
    let mut responses = opening.await.expect("opened");
    let blocks = opened.recv().await.expect("opened");
    blocks.send(Ok(DeliverResponse::default())).await.expect("the stream is open");
    assert!(matches!(responses.next().await, Some(Ok(_))));

    drop(responses);
    timeout(TIMEOUT, blocks.closed()).await.expect("the server's side ends");
    drop(client);
}

#[tokio::test]
async fn giving_up_before_the_headers_cancels_the_stream_too() {
    let (_server, mut client, mut opened) = idle_orderer(false).await;
    let blocks = tokio::select! {
        _ = streams::open(Envelope::default(), |requests| client.deliver(requests)) => None,
        blocks = opened.recv() => blocks,
    };
    let blocks = blocks.expect("the server has the request, and has sent nothing");
    timeout(TIMEOUT, blocks.closed()).await.expect("the server's side ends");
    drop(client);
}
