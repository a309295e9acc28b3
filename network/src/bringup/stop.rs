//! `down`: every process of the network ends.

use std::time::Duration;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::process::{End, Process};
use crate::state::{NetworkFile, NodeEntry};

/// How long a node may take to finish what is under way.
pub(super) const PATIENCE: Duration = Duration::from_secs(10);

/// Stops every node that runs; returns how many did. Peers stop first, so that orderers see them leave.
pub fn stop(file: &NetworkFile) -> Outcome<usize> {
    stop_nodes(&file.nodes.iter().collect::<Vec<_>>())
}

/// The same for some of the nodes.
pub fn stop_nodes(nodes: &[&NodeEntry]) -> Outcome<usize> {
    let is_supervised =
        |node: &&&NodeEntry| Process::of_file(&node.pid_file).is_some_and(Process::is_supervised);
    if let Some(node) = nodes.iter().find(is_supervised) {
        return Err(Failure::new(
            Code::NodeRuns,
            "systemd manages this node, and would restart it",
        )
        .at(&node.name)
        .hint(format!(
            "`systemctl stop carecord@{}` stops it, `systemctl stop carecord.target` all of them",
            node.name
        )));
    }
    let mut running = Vec::new();
    for role in ["peer", "orderer", "ca"] {
        for node in nodes.iter().filter(|node| node.role == role) {
            if let Some(process) = Process::of_file(&node.pid_file) {
                process.end(End::Gracefully);
                running.push((node, process));
            }
        }
    }
    for (node, process) in &running {
        process.stop(&node.name, PATIENCE)?;
    }
    for node in nodes {
        Process::forget(&node.pid_file);
    }
    Ok(running.len())
}
