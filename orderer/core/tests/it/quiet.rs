//! What a channel without transactions costs, and that this does not slow failover.

use crate::world::{Setting, TICK_MS, World, params};

fn idle(seed: u64) -> (World, u64) {
    let mut world = World::new(Setting::calm(3, seed));
    assert!(world.run_until(10_000, |world| world.leader().is_some()), "no leader");
    world.run(2_000);
    let leader = world.leader().unwrap();
    (world, leader)
}

#[test]
fn an_idle_leader_sends_a_third_of_its_heartbeats_and_keeps_the_lead() {
    let (mut world, leader) = idle(1);
    let elections = world.stats.elections;
    world.record_traffic();
    world.run(600 * TICK_MS);
    // Two followers each get 200 heartbeats, and answer them.
    let messages = world.take_traffic().len();
    assert!((796..=804).contains(&messages), "{messages}");
    assert_eq!((world.leader(), world.stats.elections), (Some(leader), elections));
}

#[test]
fn a_follower_that_does_not_answer_gets_every_heartbeat() {
    let (mut world, leader) = idle(2);
    let follower = leader % 3 + 1;
    world.cut.insert((follower, leader));
    world.run(5 * TICK_MS);
    world.record_traffic();
    world.run(30 * TICK_MS);
    assert_eq!(world.take_traffic().iter().filter(|message| message.to == follower).count(), 30);
}

#[test]
fn an_idle_leader_is_replaced_as_soon_as_a_busy_one() {
    let total_ms = |is_busy: bool| -> u64 {
        let mut total = 0;
        for seed in 0..100 {
            let (mut world, leader) = idle(seed);
            for _ in 0..10 + seed % 3 {
                if is_busy {
                    world.submit(leader);
                }
                world.run(TICK_MS);
            }
            let lost = world.now;
            world.crash(leader);
            assert!(
                world.run_until(10_000, |world| world.leader().is_some_and(|new| new != leader))
            );
            total += world.now - lost;
        }
        total
    };
    let (idle_ms, busy_ms) = (total_ms(false), total_ms(true));
    let election_ms = u64::from(params(3, 0).raft.election_tick) * TICK_MS;
    assert!(idle_ms <= busy_ms && busy_ms < 100 * 2 * election_ms, "{idle_ms} and {busy_ms}");
}
