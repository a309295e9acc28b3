//! The file that describes a network. No host in it is dialled.

use std::collections::BTreeSet;

use bytes::Bytes;

use crate::base::topology::{BENCH, DEMO, Problem, Topology};
use crate::mutate::Shape::{Flat, Json};
use crate::world::texts;
use crate::{Target, Way};

/// A problem has a place in the file; what is taken names only what it describes, and its names can be folders.
pub const TARGET: Target = Target {
    name: "topology",
    ways: &[
        Way::new("text", Flat, |text| read(str::from_utf8(text).ok()?), || texts(&SEEDS)),
        Way::new("values", Json, values, value_seeds),
    ],
};

const SEEDS: [&str; 3] = [include_str!("../../seeds/topology.toml"), DEMO, BENCH];

fn read(text: &str) -> Option<()> {
    let topology = Topology::parse(text).map_err(|problems| are_placed(&problems, text)).ok()?;
    are_folders(topology.organisations.iter().map(|organisation| organisation.domain.clone()));
    are_folders(topology.nodes.iter().map(|node| node.full_name(&topology)));
    are_folders(topology.channels.iter().map(|channel| channel.name.clone()));
    let domain = |organisation| &topology.organisation(organisation).domain;
    let users = topology.users.iter();
    are_folders(users.map(|user| format!("{}@{}", user.name, domain(&user.organisation))));
    for channel in &topology.channels {
        are_folders(channel.organisations.iter().map(|name| domain(name).clone()));
        are_folders(channel.orderers.iter().cloned());
        let is_node = |name| topology.nodes.iter().any(|node| &node.name == name);
        assert!(!channel.orderers.is_empty() && channel.orderers.iter().all(is_node));
        assert!(channel.raft.election_ticks > channel.raft.heartbeat_ticks);
        assert!(channel.batch.preferred_bytes <= channel.batch.max_bytes);
        assert!(carecord_channel::config::names::check_channel_id(&channel.name).is_ok());
    }
    Some(())
}

fn are_placed(problems: &[Problem], text: &str) {
    assert!(!problems.is_empty(), "a refusal says why");
    let lines = 1..=text.split('\n').count();
    for problem in problems {
        assert!(lines.contains(&problem.place.line) && !problem.message.is_empty(), "{problem:?}");
    }
}

fn are_folders(names: impl Iterator<Item = String>) {
    let mut seen = BTreeSet::new();
    for name in names {
        assert!(!matches!(&*name, "" | "." | "..") && !name.contains(['/', '\0']), "{name:?}");
        assert!(seen.insert(name.clone()), "{name:?} is there twice");
    }
}

/// JSON written as TOML: the syntax is good, and the checks behind it are reached.
fn values(json: &Bytes) -> Option<()> {
    read(&toml::to_string(&serde_json::from_slice::<toml::Table>(json).ok()?).ok()?)
}

fn value_seeds() -> Vec<Bytes> {
    let table: toml::Table = toml::from_str(SEEDS[0]).expect("a good topology");
    vec![serde_json::to_vec(&table).expect("texts and numbers").into()]
}
