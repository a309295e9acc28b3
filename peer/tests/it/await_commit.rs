//! A `Submit` that waits for the commit.

use carecord_comm::{AWAIT_COMMIT, VALID_IN_BLOCK};
use carecord_proto::common::Envelope;
use carecord_proto::gateway::SubmitRequest;
use carecord_proto::protos::TxValidationCode;

use crate::client::Client;
use crate::world::World;

async fn valid_in(client: &Client, prepared: Envelope, named_id: &str) -> Option<u64> {
    let mut request = tonic::Request::new(SubmitRequest {
        transaction_id: named_id.to_owned(),
        prepared_transaction: Some(client.sign(prepared)),
        ..SubmitRequest::default()
    });
    request.metadata_mut().insert(AWAIT_COMMIT, 1_u64.into());
    let answer = client.gateway().submit(request).await.unwrap();
    answer.metadata().get(VALID_IN_BLOCK).map(|it| it.to_str().unwrap().parse().unwrap())
}

#[tokio::test]
async fn the_answer_names_a_block_only_if_the_signed_transaction_is_valid() {
    let world = World::new(&["AMSP"]).await;
    world.deploy("mischief", "OR('AMSP.peer')").await;
    let client = world.client(0, 0);
    let (write, write_id) = client.propose("mischief", &[b"put", b"k", b"v"]);
    let (read, read_id) = client.propose("mischief", &[b"get", b"k"]);
    let stale = client.endorse(read, &[]).await.unwrap();

    let block = valid_in(&client, client.endorse(write, &[]).await.unwrap(), &write_id).await;
    assert_eq!(block, Some(client.commit_status(&write_id).await.unwrap().block_number));
    assert_eq!(valid_in(&client, stale, &write_id).await, None);
    let status = client.commit_status(&read_id).await.unwrap();
    assert_eq!(status.result(), TxValidationCode::MvccReadConflict);
}
