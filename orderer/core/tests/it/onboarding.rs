//! Whole-cluster onboarding: every consenter starts without data while followers hold the chain. No block is replaced, and
//! ordering goes on after the last one.

use carecord_proto::common::Status;
use rand::RngExt;
use rand::seq::IndexedRandom;

use crate::world::{Follower, Joining, Lie, Setting, World};

const SEEDS: u64 = 12;

fn seeds() -> u64 {
    std::env::var("CARECORD_SEEDS").ok().and_then(|text| text.parse().ok()).unwrap_or(SEEDS)
}

fn setting(seed: u64, lie: Lie) -> Setting {
    Setting {
        nodes: [3, 5, 3, 1, 3, 2][seed as usize % 6],
        delay_ms: 1 + seed % 30,
        write_ms: if seed % 5 == 1 { 200 } else { seed % 20 },
        max_append_lag: 5 + seed % 40,
        lie,
        ..Setting::calm(0, seed)
    }
}

/// Orders a chain of any height, with configuration blocks. In some the consenters change.
fn grow(world: &mut World) {
    world.run(4_000);
    for _ in 0..world.rng.random_range(1..60) {
        let Some(leader) = world.leader() else { break };
        match world.rng.random_range(0..8) {
            0 => world.submit_config(leader),
            _ => world.submit(leader),
        };
        world.run(300);
    }
    if world.rng.random_range(0..3) == 0 {
        let new = world.next_id();
        assert!(world.insist(20_000, |world, leader| world.submit_addition(leader)));
        world.join(new, None);
        assert!(world.run_until(30_000, World::is_in_line));
        let old = world.consenters()[0];
        assert!(world.insist(20_000, |world, leader| world.submit_removal(leader, old)));
        assert!(world.run_until(30_000, World::is_in_line));
    }
    world.run(2_000);
}

/// Replaces all consenters. Each joins at its own time, by any configuration block.
fn replace(world: &mut World) {
    let height = world.agreed.len() as u64;
    let behind = world.rng.random_range(1..=height);
    world.followers = [height, behind].map(|height| Follower { height, is_up: true }).to_vec();
    let (blocks, mut by_genesis) = (world.config_blocks(), 0);
    world.replace_all(|world| {
        let block = *blocks.choose(&mut world.rng).unwrap();
        by_genesis += u64::from(block == 0);
        let late = if world.rng.random_bool(0.2) { 15_000 } else { 500 };
        Joining { block, at: world.now + world.rng.random_range(0..late) }
    });
    // A majority that has only the genesis block and reaches no follower can learn of the chain from a peer alone.
    world.peer_height = if 2 * by_genesis > world.setting.nodes { height } else { 0 };
}

/// Load, configuration updates, crashes, partitions, and followers that come and go.
fn struggle(world: &mut World, ms: u64) {
    let (end, mut next_mishap) = (world.now + ms, world.now);
    while world.now < end {
        let to = *world.consenters().choose(&mut world.rng).unwrap();
        match world.rng.random_range(0..40) {
            0 => world.submit_config(to),
            _ => world.submit(to),
        };
        if world.now >= next_mishap {
            world.mishap();
            let follower = world.rng.random_range(0..world.followers.len());
            world.followers[follower].is_up = world.rng.random_bool(0.7);
            next_mishap = world.now + world.rng.random_range(100..3_000);
        }
        let pause = world.rng.random_range(1..300);
        world.run(pause);
    }
}

/// Once all is healed, the next envelope must be ordered.
fn settle(world: &mut World) {
    world.followers.iter_mut().for_each(|follower| follower.is_up = true);
    world.heal();
    world.run(25_000);
    let last = world.leader().map(|leader| world.submit(leader));
    world.run(5_000);
    if last.and_then(|last| world.answer(last)) != Some(Status::Success) {
        world.violation("no commit after healing".to_owned());
    }
}

fn run(setting: Setting) -> World {
    let rounds = if setting.seed % 4 == 2 { 2 } else { 1 };
    let mut world = World::new(setting);
    grow(&mut world);
    for _ in 0..rounds {
        replace(&mut world);
        struggle(&mut world, 25_000);
        settle(&mut world);
    }
    world.verify();
    world
}

#[test]
fn no_block_is_replaced_when_a_whole_cluster_onboards_with_crashes() {
    let (mut blocks, mut crashes, mut adoptions) = (0, 0, 0);
    for seed in 0..seeds() {
        let world = run(setting(seed, Lie::Never));
        assert_eq!(world.violations, Vec::<String>::new(), "seed {seed}");
        blocks += world.agreed.len();
        crashes += world.stats.crashes;
        adoptions += world.stats.adoptions;
    }
    assert!(adoptions >= seeds(), "only {adoptions} consenters adopted a fetched chain");
    println!("{} seeds, {blocks} blocks, {crashes} crashes: no block replaced", seeds());
}

fn imported_after_election(seed: u64, term: u64) -> World {
    let mut world = World::new(Setting::calm(3, seed));
    grow(&mut world);
    world.replace_all(|world| Joining { block: 0, at: world.now });
    world.import_after_election(term);
    world
}

#[test]
fn an_adopted_chain_wins_against_shorter_logs_of_a_later_term() {
    for seed in 0..seeds() {
        let mut world = imported_after_election(seed, 3);
        settle(&mut world);
        world.verify();
        assert_eq!(world.violations, Vec::<String>::new(), "seed {seed}");
    }
}

#[test]
fn the_first_leader_of_an_adopted_chain_is_elected_again_after_a_crash() {
    for seed in 0..seeds() {
        let mut world = imported_after_election(seed, 1);
        assert!(world.run_until(30_000, |world| world.leader().is_some()), "seed {seed}");
        world.run(20);
        let leader = world.leader().unwrap();
        world.kill(leader);
        world.start(leader);
        assert!(world.run_until(8_000, |world| world.leader().is_some()), "seed {seed}");
    }
}

#[test]
fn a_cluster_that_ignores_its_fetched_blocks_is_noticed() {
    let forks = |seed: &u64| {
        let violations = run(setting(*seed, Lie::NoOnboarding)).violations;
        violations.iter().any(|text| text.contains("replaced block"))
    };
    let caught = (0..seeds()).filter(forks).count() as u64;
    println!("with the planted fault a block is replaced in {caught} of {} seeds", seeds());
    assert!(2 * caught > seeds(), "{caught} of {}", seeds());
}
