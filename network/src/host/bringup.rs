//! Bring-up: from a topology to running nodes with a channel and deployed chaincodes, and back.
//!
//! ```text
//! init:  ports ─▶ credentials ─▶ genesis ─▶ files (node.toml, network.json) ─▶ scrape (prometheus.yml)
//! up:    (init) ─▶ start (spawn, wait until healthy) ─▶ ready ─▶ deploy (`_lifecycle` transactions)
//! down:  stop
//! host:  the same parts for one organisation, without a channel; restart (one node, and what must hold around that)
//! later: newcomer (organisations and nodes of a network that runs), retire (a node that has left it), moves (other ports)
//! ```
//!
//! Place in the flow: the commands `carecord network …` and `carecord demo` call these functions in this order.

mod cas;
mod credentials;
mod deploy;
mod files;
mod genesis;
mod health;
pub mod host;
mod init;
pub(crate) mod lost_chain;
pub(crate) mod lost_circle;
pub(crate) mod moves;
mod newcomer;
mod ports;
mod ready;
mod restart;
mod retire;
pub(crate) mod scrape;
mod start;
mod status;
mod stop;
mod turn;
pub(crate) mod unfinished;

pub use crate::clock::now_unix_s;
pub(crate) use cas::tls as ca_tls;
pub use cas::{add as add_ca, add_all as add_cas};
pub(crate) use credentials::{
    CA_DAYS, enrol, hosts as tls_hosts, load as load_cas, passphrase as ca_passphrase,
    passphrase_of as ca_passphrase_of, tree as tree_of,
};
pub use deploy::deploy;
pub(crate) use files::{save, user_entry};
pub(crate) use genesis::settings as genesis_settings;
pub use health::get as http_get;
pub(crate) use health::{
    CATCHING_UP, LIVENESS, degraded, healthy, is_catching_up, live, service_healthy,
};
pub use init::init;
pub(crate) use init::init_demo;
pub use newcomer::{add_nodes, add_organisation};
pub(crate) use ports::{check_free, free_address, two as two_addresses};
pub(crate) use ready::{Unjoined, join_anew, rejoin, rejoin_all, take_in};
pub use ready::{Unserved, ready};
pub use restart::{renew_process, restart};
pub use retire::retire;
pub(crate) use start::launch_of;
pub use start::{start, start_node, waiting};
pub use status::{NodeStatus, Status, status};
pub use stop::{stop, stop_nodes};
pub(crate) use turn::{Turn, take_turn};
pub(crate) use unfinished::refuse_old_folder;
