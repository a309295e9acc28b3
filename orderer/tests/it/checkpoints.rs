//! Consenters continue from their checkpoints.

use std::os::unix::fs::FileExt;

use carecord_blocks::record_log::Check;
use carecord_orderer::verify_log;

use crate::deliver::all;
use crate::harness::{CHANNEL, Cluster, Draft};
use crate::membership::{order, ordered};
use crate::onboarding::update;

/// Orders 24 blocks, which are together longer than the interval between checkpoints.
async fn grow(cluster: &Cluster) {
    for _ in 0..24 {
        let mut data = vec![0; 95_000];
        rand::fill(&mut data[..]);
        ordered(cluster, 0, Draft { data, ..Draft::default() }.signed_by(&cluster.user())).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn restarted_consenters_serve_the_same_chain_and_read_no_old_block() {
    let mut cluster = Cluster::start(3).await;
    grow(&cluster).await;
    update(&cluster, 0).await;
    cluster.wait_height(26).await;
    cluster.stop_node(2).await;
    grow(&cluster).await;
    grow(&cluster).await;
    cluster.wait_height(74).await;
    let chain = all(&cluster, 0, &cluster.user(), 74).await;
    for index in 0..2 {
        cluster.stop_node(index).await;
    }
    let logs = Vec::from_iter(cluster.nodes.iter().map(|it| it.data().join(CHANNEL)));
    let segment = logs[1].join("00000000000000000000.log");
    let segment = std::fs::File::options().write(true).open(segment).unwrap();
    segment.write_all_at(&[0; 1 << 20], 32).unwrap();

    for index in 0..3 {
        cluster.start_node(index).await;
    }
    order(&cluster, 1, 2).await;
    cluster.wait_height(76).await;
    for index in [0, 2] {
        assert!(all(&cluster, index, &cluster.user(), 76).await[..74] == chain);
        cluster.stop_node(index).await;
        assert!(verify_log(&logs[index], Check::Everything).unwrap().height >= 76);
    }
    cluster.stop_node(1).await;
    verify_log(&logs[1], Check::Heads).unwrap_err();
}
