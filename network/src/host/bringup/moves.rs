//! Other ports for nodes of a network that was made before, whose own have been taken since.
//!
//! An address stands in a node's configuration, in `network.json`, in `prometheus.yml` and in the channels' configurations. What
//! moves is noted first and forgotten last, so any later `up` finishes what one that broke off has begun.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::{ports, save, waiting};
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{ChannelEntry, NetworkDir, NetworkFile, NodeEntry, read_text, replace_file};

const FILE: &str = "moves.json";
const NEEDED: &str =
    "as an orderer can get another port only while most of its channel's keep theirs";

/// One address that gives way to another.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Move {
    pub(crate) node: String,
    pub(crate) from: String,
    pub(crate) to: String,
}

/// Notes a free port for each that is taken of a node that is to be started.
pub(crate) fn choose(dir: &NetworkDir, file: &mut NetworkFile) -> Outcome<()> {
    let mut moves = write_down(dir, file)?;
    let mut chooser = ports::Chooser::beside(file);
    for node in waiting(file) {
        for from in node.addresses().filter(|address| ports::is_taken(address)) {
            if is_needed(file, node, &moves) {
                ports::check_free(&node.name, from, || NEEDED)?;
            }
            let host = from.rsplit_once(':').map_or("", |(host, _)| host);
            let to = format!("{host}:{}", chooser.free_on(host, &node.name)?);
            moves.push(Move { node: node.name.clone(), from: from.clone(), to });
        }
    }
    replace_file(&noted(dir), &serde_json::to_vec(&moves).expect("our own types are always JSON"))
}

/// Fails if an address of a node is taken, with the remedy that there is for it.
pub(super) fn check_free(file: &NetworkFile, node: &NodeEntry) -> Outcome<()> {
    if file.is_host() {
        let remedy = || format!("or name another port in {}", node.config_file.display());
        let config = NodeConfig::load(&node.config_file)?;
        return config.listens().try_for_each(|it| ports::check_free(&node.name, it, remedy));
    }
    node.addresses().try_for_each(|address| {
        let remedy = || match is_needed(file, node, &[]) {
            true => NEEDED,
            false => "or give the node a free one: `carecord network up --move-ports`",
        };
        ports::check_free(&node.name, address, remedy)
    })
}

/// Puts the moves that are noted into the folder's files.
pub(crate) fn write_down(dir: &NetworkDir, file: &mut NetworkFile) -> Outcome<Vec<Move>> {
    let path = noted(dir);
    if !path.exists() {
        return Ok(Vec::new());
    }
    let moves: Vec<Move> = serde_json::from_str(&read_text(&path)?)
        .map_err(|error| Failure::new(Code::File, error).at(path.display()))?;
    for one in &moves {
        let node = file.nodes.iter_mut().find(|node| node.name == one.node);
        node.map_or(Ok(()), |node| one.write_down(node))?;
    }
    save(dir, file)?;
    Ok(moves)
}

/// Whether too few orderers of one of its channels are where the others look for them, to agree on its new address.
fn is_needed(file: &NetworkFile, node: &NodeEntry, unannounced: &[Move]) -> bool {
    let is_ousted =
        |it: &&NodeEntry| ports::is_taken(&it.address) || ports::is_taken(it.consenter_address());
    let mut ousted: Vec<&String> =
        waiting(file).into_iter().filter(is_ousted).map(|it| &it.name).collect();
    let has_moved = |it: &&NodeEntry| {
        unannounced.iter().any(|one| one.to == it.address || one.to == it.consenter_address())
    };
    ousted.extend(file.nodes.iter().filter(has_moved).map(|it| &it.name));
    file.channels.iter().any(|ChannelEntry { orderers, .. }| {
        let gone: Vec<&String> = orderers.iter().filter(|name| ousted.contains(name)).collect();
        gone.contains(&&node.name) && gone.len() * 2 >= orderers.len()
    })
}

pub(crate) fn noted(dir: &NetworkDir) -> PathBuf {
    dir.root().join(FILE)
}

// === impl Move ===

impl Move {
    fn write_down(&self, node: &mut NodeEntry) -> Outcome<()> {
        let mut config = NodeConfig::load(&node.config_file)?;
        let port = |address: &str| address.rsplit(':').next().unwrap_or_default().to_owned();
        for listen in config.listen.iter_mut().chain(&mut config.cluster_listen) {
            if port(listen) == port(&self.from) {
                *listen = format!("{}:{}", crate::state::host::host_of(listen), port(&self.to));
            }
        }
        let always = [&mut node.address, &mut node.operations_address, &mut config.address];
        let others = [
            &mut node.cluster_address,
            &mut node.admin_address,
            &mut config.cluster_address,
            &mut config.admin_address,
            &mut config.operations_address,
        ];
        let all = always.into_iter().chain(others.into_iter().flatten());
        all.filter(|address| **address == self.from).for_each(|it| it.clone_from(&self.to));
        config.save(&node.config_file)
    }
}
