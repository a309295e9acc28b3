//! More callers than a gateway has places.

use carecord_comm::come_again;
use carecord_proto::protos::TxValidationCode;
use futures::future::join_all;

use crate::world::World;

/// More than the 1,024 errors of streams that HTTP/2 forgives a connection.
const CALLERS: usize = 3_000;

#[tokio::test]
async fn who_is_let_in_commits_and_the_others_are_told_when_to_come_again() {
    let mut world = World::without_peers(&["AMSP"]).await;
    let narrow = world.add_peer(0, |config| {
        config.limits = config.limits.clone().with_service("gateway.Gateway", 4);
    });
    narrow.await;
    world.deploy("mischief", "OR('AMSP.peer')").await;
    let client = world.client(0, 0);
    let (signed, tx_id) = client.propose("mischief", &[b"put", b"k", b"v"]);
    let prepared = client.sign(client.endorse(signed.clone(), &[]).await.unwrap());

    // Who waits for the commit holds every place until then.
    let waiting = join_all((0..8).map(|_| client.commit_status(&tx_id)));
    let crowd = async {
        while client.endorse(signed.clone(), &[]).await.is_ok() {}
        let answers = join_all((0..CALLERS).map(|_| client.endorse(signed.clone(), &[]))).await;
        client.submit(prepared).await.unwrap();
        answers
    };
    let (told, answers) = tokio::join!(waiting, crowd);
    for answer in answers {
        let refusal = answer.unwrap_err();
        assert!(come_again(&refusal).is_some(), "{refusal:?}");
    }
    assert!(told.into_iter().all(|status| status.unwrap().result() == TxValidationCode::Valid));
}
