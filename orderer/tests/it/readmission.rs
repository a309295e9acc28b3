//! A consenter that has lost data votes again without a configuration update.

use std::time::Duration;

use carecord_wait::eventually;

use crate::harness::Cluster;
use crate::membership::{all_have_greeted, order, tells, told};

/// Every consenter has committed a block, and knows every other one.
async fn acquainted(count: usize) -> Cluster {
    let mut cluster = Cluster::start(count).await;
    cluster.nodes.iter_mut().for_each(|it| it.asks_for_readmission = true);
    order(&cluster, 0, 2).await;
    cluster.wait_height(3).await;
    all_have_greeted(&cluster).await;
    cluster
}

fn channel(data: &std::path::Path) -> std::path::PathBuf {
    data.join(crate::harness::CHANNEL)
}

async fn await_readmission(cluster: &Cluster, index: usize) {
    let file = channel(cluster.nodes[index].data()).join("readmitted.json");
    eventually(|| async { file.exists() }).await;
    tells(cluster, index, &["consenter", "active"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_consenters_are_restored_in_turn_from_backups_that_know_each_others_earlier_life() {
    let mut cluster = acquainted(2).await;
    let mut backups = Vec::new();
    for index in 0..2 {
        cluster.stop_node(index).await;
        backups.push(cluster.back_up(index));
        cluster.start_node(index).await;
    }
    for (index, backup) in backups.iter().enumerate() {
        order(&cluster, index, 3).await;
        let height = cluster.height(index);
        cluster.wait_height(height).await;
        std::fs::remove_file(backup.path().join("incarnation")).unwrap();
        cluster.stop_node(index).await;
        cluster.restore(index, backup);
        cluster.start_node(index).await;
        await_readmission(&cluster, index).await;
        order(&cluster, index, 1).await;
        cluster.wait_height(height + 1).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wiped_consenter_waits_for_all_others_and_then_replaces_one_in_the_quorum() {
    let mut cluster = acquainted(3).await;
    cluster.stop_node(0).await;
    cluster.stop_node(1).await;
    cluster.wipe(0);
    cluster.start_node(0).await;
    tells(&cluster, 0, &["follower", "active"]).await;
    tokio::time::sleep(Duration::from_secs(4)).await;
    assert!(
        told(&cluster, 0).await.contains("follower"),
        "node 1 may have the only copy of a block"
    );

    cluster.start_node(1).await;
    await_readmission(&cluster, 0).await;
    order(&cluster, 0, 1).await;
    cluster.stop_node(2).await;
    order(&cluster, 0, 1).await;
}
