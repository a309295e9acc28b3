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

#[tokio::test]
async fn a_member_keeps_its_share_of_a_full_gateway_and_a_forged_call_has_none() {
    let mut world = World::without_peers(&["AMSP"]).await;
    let narrow = world.add_peer(0, |config| {
        config.limits = config.limits.clone().with_service("gateway.Gateway", 80);
    });
    narrow.await;
    world.deploy("mischief", "OR('AMSP.peer')").await;
    let client = world.client(0, 0);
    let (signed, tx_id) = client.propose("mischief", &[b"put", b"k", b"v"]);
    let mut forged = signed.clone();
    forged.signature = client.propose("mischief", &[b"other"]).0.signature;

    let waiting = join_all((0..80).map(|_| client.commit_status(&tx_id)));
    let member = async {
        while come_again(&client.endorse(forged.clone(), &[]).await.unwrap_err()).is_none() {}
        let answers = join_all((0..50).map(|_| client.endorse(signed.clone(), &[]))).await;
        let mut admitted = Vec::from_iter(answers.into_iter().flatten());
        assert!((2..25).contains(&admitted.len()), "{}", admitted.len());
        client.submit(client.sign(admitted.remove(0))).await.unwrap();
    };
    tokio::join!(waiting, member);
}
