//! A consenter that has lost data votes again under its old id, and nothing that was acknowledged is lost.

use carecord_proto::common::Status;
use rand::RngExt;

use crate::disk::Disk;
use crate::world::{Lie, Setting, World};

fn commits(world: &mut World) -> bool {
    let Some(leader) = world.leader() else { return false };
    let envelope = world.submit(leader);
    world.run_until(3_000, |it| it.answer(envelope) == Some(Status::Success))
}

/// A block is on the leader and one follower. That follower is wiped and readmitted, and the leader dies before it can help.
fn lose_one_of_two_copies(lie: Lie) -> Vec<String> {
    let mut world = World::new(Setting { lie, ..Setting::calm(3, 5) });
    assert!(world.run_until(10_000, |it| it.leader().is_some()));
    let leader = world.leader().unwrap();
    let (wiped, behind) = (leader % 3 + 1, (leader + 1) % 3 + 1);
    world.isolate(behind);
    assert!(commits(&mut world));
    world.lose_data(wiped, Disk::default());
    assert!(world.readmit(wiped));
    world.crash(leader);
    world.recover();
    world.run(10_000);
    commits(&mut world);
    world.heal();
    world.run(10_000);
    world.verify();
    world.violations
}

#[test]
fn the_vote_floor_keeps_a_log_without_an_acknowledged_block_from_leading() {
    assert_eq!(lose_one_of_two_copies(Lie::Never), Vec::<String>::new());
    assert_ne!(lose_one_of_two_copies(Lie::NoVoteFloor), Vec::<String>::new());
}

#[test]
fn a_majority_cannot_readmit() {
    let mut world = World::new(Setting::calm(5, 1));
    world.run(5_000);
    world.crash(1);
    world.lose_data(2, Disk::default());
    assert!(!world.readmit(2));
}

fn stumble(world: &mut World, steps: usize) {
    for step in 0..steps {
        let to = world.rng.random_range(1..=world.setting.nodes);
        world.submit(to);
        if step % 10 == 0 {
            world.mishap();
        }
        let pause = world.rng.random_range(1..300);
        world.run(pause);
    }
}

#[test]
fn restores_among_crashes_and_partitions_lose_nothing() {
    let seeds = std::env::var("CARECORD_SEEDS").ok().and_then(|it| it.parse().ok()).unwrap_or(18);
    for seed in 0..seeds {
        let nodes = [2, 3, 5][seed as usize % 3];
        let (delay_ms, write_ms) = (1 + seed % 40, if seed % 5 == 1 { 250 } else { seed % 30 });
        let mut world = World::new(Setting {
            delay_ms,
            write_ms,
            max_append_lag: 5 + seed % 40,
            ..Setting::calm(nodes, seed)
        });
        for _ in 0..3 {
            let victim = world.rng.random_range(1..=nodes);
            stumble(&mut world, 20);
            let backup =
                if world.rng.random() { world.peers[&victim].disk.copy() } else { Disk::default() };
            stumble(&mut world, 30);
            world.lose_data(victim, backup);
            while !world.readmit(victim) {
                stumble(&mut world, 3);
            }
            stumble(&mut world, 30);
            world.heal();
            world.run(15_000);
            world.heal();
            world.run(5_000);
            assert!(commits(&mut world), "seed {seed}: {:?}", world.violations);
        }
        world.run(5_000);
        world.verify();
        assert_eq!(world.violations, Vec::<String>::new(), "seed {seed}");
    }
}
