//! A node that serves says so: to the commands of its host, and to systemd.

use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};

use super::config::NodeConfig;
use crate::process::{Process, SUPERVISOR};

/// Whoever has started it, commands find it by its pid file from now on.
pub(super) fn tell(config: &NodeConfig) {
    if let (Some(_), Some(own)) = (&config.root, Process::running(std::process::id())) {
        let pid_file = config.data_dir.with_file_name("pid");
        if Process::of_file(&pid_file) != Some(own)
            && let Err(failure) = own.write(&pid_file)
        {
            tracing::warn!(%failure, "commands will not find this node's process");
        }
    }
    if let Ok(socket) = std::env::var(SUPERVISOR)
        && let Err(error) = notify(&socket)
    {
        tracing::warn!(%error, "systemd was not told that the node is ready");
    }
}

fn notify(socket: &str) -> std::io::Result<usize> {
    let address = match socket.strip_prefix('@') {
        Some(name) => SocketAddr::from_abstract_name(name),
        None => SocketAddr::from_pathname(socket),
    };
    UnixDatagram::unbound()?.send_to_addr(b"READY=1", &address?)
}
