//! Logs that survive what disks and crashes do, blocks of real ledgers verified, deliver sessions as on the wire.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod archive;
mod block_log;
mod checkpoints;
mod compression;
mod damage;
mod deliver;
mod record_log;
mod restarts;
mod verify;
