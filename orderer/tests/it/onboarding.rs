//! All consenters start with new data while a follower holds the chain. They fetch all of it and go on after its last block.

use carecord_orderer::{Import, StoredChain, resume_restored};
use carecord_proto::common::{Block, OrdererAddresses, Status};
use carecord_wait::eventually;
use prost::Message;

use crate::deliver::all;
use crate::harness::{Ask, CHANNEL, Cluster, Draft};
use crate::membership::{CHANNELS, config_block, order, ordered, tells, told};
use crate::updating::{edit_raft, edited, send, signed};

/// Consenters, and one follower that has the whole chain.
struct Service {
    cluster: Cluster,
    /// The follower's index, and so the number of consenters.
    follower: usize,
    /// The configuration block that made the follower an endpoint of the channel, and a later one.
    older: Vec<u8>,
    newest: Vec<u8>,
    chain: Vec<Block>,
}

impl Service {
    async fn start(consenters: usize) -> Self {
        let mut cluster = Cluster::start(consenters).await;
        let follower = cluster.add_node_without_channels().await;
        join(&cluster, follower, &cluster.genesis().encode_to_vec()).await;
        order(&cluster, 0, 2).await;
        let address = cluster.client_address(follower);
        let named = edited(&cluster, 0, |root| {
            let orderers = root.groups.get_mut("Orderer").unwrap().groups.get_mut("Orderers");
            let value = orderers.unwrap().values.get_mut("Endpoints").unwrap();
            let mut endpoints = OrdererAddresses::decode(value.value.clone()).unwrap();
            endpoints.addresses.push(address);
            value.value = endpoints.encode_to_vec().into();
        });
        ordered(&cluster, 0, signed(&named.await, &[&cluster.orderers.admin()])).await;
        cluster.wait_height(4).await;
        let older = config_block(&cluster, 0).await;
        order(&cluster, 0, 2).await;
        update(&cluster, 0).await;
        order(&cluster, 0, 2).await;
        cluster.wait_height(9).await;
        let newest = config_block(&cluster, 0).await;
        let chain = all(&cluster, 0, &cluster.user(), 9).await;
        Self { cluster, follower, older, newest, chain }
    }

    async fn stop_and_wipe(&mut self) {
        for index in 0..self.follower {
            self.cluster.stop_node(index).await;
            self.cluster.wipe(index);
        }
    }

    /// The consenters run again, without the channel.
    async fn lose_all(&mut self) {
        self.stop_and_wipe().await;
        for index in 0..self.follower {
            self.cluster.start_node_without_channels(index).await;
        }
    }

    /// Orders one more block through `index`. Every node must then hold the old chain, and that block after it.
    async fn goes_on(&mut self, index: usize) {
        tells(&self.cluster, index, &["consenter", "active"]).await;
        order(&self.cluster, index, 1).await;
        self.holds_one_more(0..=self.follower).await;
    }

    async fn holds_one_more(&mut self, nodes: std::ops::RangeInclusive<usize>) {
        let (cluster, height) = (&self.cluster, self.chain.len() + 1);
        cluster.wait_height(height as u64).await;
        let mut chains = Vec::new();
        for node in nodes {
            crate::deliver::one(cluster, node, &cluster.user(), None).await;
            chains.push(all(cluster, node, &cluster.user(), height as u64).await);
        }
        assert!(chains.iter().all(|chain| *chain == chains[0] && chain.len() == height));
        assert_eq!(chains[0][..height - 1], self.chain, "a block was replaced");
        self.chain = chains.remove(0);
    }

    /// Waits until `index` refuses an envelope for this reason. It must accept none meanwhile.
    async fn refuses(&self, index: usize, reason: &str) {
        eventually(|| async {
            let envelope = Draft::default().signed_by(&self.cluster.user());
            let (status, info) = send(&self.cluster, index, envelope).await;
            assert_eq!(status, Status::ServiceUnavailable, "{info}");
            if info.starts_with("CR-ORD-002: ") && info.contains(reason) {
                Ok(())
            } else {
                Err(info)
            }
        })
        .await;
        assert!(told(&self.cluster, index).await.contains("onboarding"));
    }
}

async fn join(cluster: &Cluster, index: usize, block: &[u8]) {
    let joined = cluster.ask(index, Ask::form("POST", CHANNELS, &[("config-block", block)])).await;
    assert_eq!(joined.status, 201, "{}", joined.text());
}

pub(crate) async fn update(cluster: &Cluster, index: usize) {
    let update = edited(cluster, index, |root| {
        edit_raft(root, |raft| raft.options.as_mut().unwrap().max_inflight_blocks += 1);
    });
    ordered(cluster, index, signed(&update.await, &[&cluster.orderers.admin()])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn joined_by_the_newest_configuration_they_go_on_also_after_an_update_and_a_restart() {
    let mut service = Service::start(3).await;
    service.lose_all().await;
    for index in 0..3 {
        join(&service.cluster, index, &service.newest).await;
    }
    service.goes_on(0).await;
    update(&service.cluster, 1).await;
    service.holds_one_more(0..=3).await;
    for index in 0..3 {
        service.cluster.stop_node(index).await;
    }
    for index in 0..3 {
        service.cluster.start_node_without_channels(index).await;
    }
    service.goes_on(2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn joined_by_older_blocks_they_fetch_everything_and_one_may_come_late() {
    let mut service = Service::start(3).await;
    service.lose_all().await;
    join(&service.cluster, 0, &service.older).await;
    service.refuses(0, "no majority").await;
    assert_eq!(service.cluster.height(0), 9, "it has fetched past its join block");
    join(&service.cluster, 1, &service.cluster.genesis().encode_to_vec()).await;
    tells(&service.cluster, 0, &["consenter", "active"]).await;
    order(&service.cluster, 0, 1).await;
    service.holds_one_more(0..=1).await;
    join(&service.cluster, 2, &service.older).await;
    service.goes_on(2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn they_wait_for_a_consenter_and_a_source_that_are_down_also_over_a_restart() {
    let mut service = Service::start(3).await;
    service.lose_all().await;
    service.cluster.stop_node(2).await;
    for index in 0..2 {
        join(&service.cluster, index, &service.older).await;
    }
    service.refuses(0, "the consenter at").await;
    service.refuses(1, "does not answer").await;
    service.cluster.stop_node(0).await;
    service.cluster.stop_node(3).await;
    service.cluster.start_node_without_channels(0).await;
    service.cluster.start_node_without_channels(2).await;
    service.refuses(0, "the orderer at").await;
    service.cluster.start_node_without_channels(3).await;
    join(&service.cluster, 2, &service.newest).await;
    service.goes_on(1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_single_consenter_goes_on_after_the_last_block() {
    let mut service = Service::start(1).await;
    service.lose_all().await;
    join(&service.cluster, 0, &service.older).await;
    service.goes_on(0).await;
}

/// The genesis block does not name the follower, so the consenters cannot fetch from it. They hear its requests.
#[tokio::test(flavor = "multi_thread")]
async fn started_from_the_genesis_block_they_order_nothing_until_they_are_given_the_chain() {
    let mut service = Service::start(3).await;
    service.cluster.stop_node(3).await;
    service.stop_and_wipe().await;
    for index in 0..3 {
        service.cluster.start_node(index).await;
    }
    let leader = service.cluster.leader().await;
    service.cluster.start_node_without_channels(3).await;
    tells(&service.cluster, leader, &["onboarding"]).await;
    service.refuses(leader, "has 9 blocks").await;

    for index in 0..=3 {
        service.cluster.stop_node(index).await;
    }
    let cluster = &mut service.cluster;
    let held = StoredChain::open(&cluster.nodes[3].data().join(CHANNEL)).unwrap();
    for node in &cluster.nodes[..3] {
        assert!(Import::is_needed(node.data(), CHANNEL).unwrap());
        let mut import = Import::open(node.data(), CHANNEL, cluster.genesis()).unwrap();
        assert!(import.push(held.block(2).unwrap().unwrap()).is_err(), "block 1 is next");
        for number in import.height()..held.height() {
            import.push(held.block(number).unwrap().unwrap()).unwrap();
        }
        import.finish().unwrap();
    }
    drop(held);
    for index in 0..=3 {
        cluster.start_node_without_channels(index).await;
    }
    service.goes_on(0).await;
    assert!(!Import::is_needed(service.cluster.nodes[0].data(), CHANNEL).unwrap());
}

/// Three consenters are restored from backups of 3, 5 and 7 blocks. The first two run, and wait for the third.
async fn restored_without_the_newest() -> Service {
    let (mut cluster, mut backups) = (Cluster::start(3).await, Vec::new());
    for (index, height) in [3, 5, 7].into_iter().enumerate() {
        order(&cluster, index, 2).await;
        cluster.wait_height(height).await;
        cluster.stop_node(index).await;
        backups.push(cluster.back_up(index));
        cluster.start_node(index).await;
    }
    crate::deliver::one(&cluster, 2, &cluster.user(), None).await;
    let chain = all(&cluster, 2, &cluster.user(), 7).await;
    for (index, backup) in backups.iter().enumerate() {
        cluster.stop_node(index).await;
        for omitted in ["incarnation", "pins.json"] {
            std::fs::remove_file(backup.path().join(omitted)).unwrap();
        }
        cluster.restore(index, backup);
    }
    cluster.start_node(0).await;
    cluster.start_node(1).await;
    let service = Service { cluster, follower: 3, older: Vec::new(), newest: Vec::new(), chain };
    service.refuses(0, "does not answer").await;
    service.refuses(1, "does not answer").await;
    service
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_majority_waits_for_the_newest_backup_also_after_a_restart() {
    let mut service = restored_without_the_newest().await;
    service.cluster.stop_node(1).await;
    service.cluster.start_node(1).await;
    service.refuses(1, "does not answer").await;
    service.cluster.start_node(2).await;
    tells(&service.cluster, 0, &["consenter", "active"]).await;
    order(&service.cluster, 0, 1).await;
    service.holds_one_more(0..=2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_majority_continues_its_longest_chain_when_it_is_resumed() {
    let mut service = restored_without_the_newest().await;
    for node in &service.cluster.nodes[..2] {
        assert!(resume_restored(node.data()).unwrap());
    }
    tells(&service.cluster, 0, &["consenter", "active"]).await;
    order(&service.cluster, 0, 1).await;
    service.chain.truncate(5);
    service.holds_one_more(0..=1).await;
    assert!(!resume_restored(service.cluster.nodes[0].data()).unwrap());
}
