//! Creates, starts, stops, backs up and judges the nodes of one directory.

pub mod backup;
pub mod bringup;
pub(crate) mod catch_up;
pub(crate) mod own_ledger;
pub mod quorum_recovery;
pub(crate) mod test_network;
pub(crate) mod vault_losses;
pub(crate) mod verdict;
