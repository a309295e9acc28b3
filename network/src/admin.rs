//! Clients of running nodes: channel configuration, chaincode deployment, snapshots, the CA, and the status of other members.

pub mod ca_client;
pub mod chaincodes;
pub mod configtx;
pub(crate) mod configuring;
pub mod member_status;
pub mod participation;
pub mod receipts;
pub mod snapshots;
pub(crate) mod trusted_roots;
pub(crate) mod vault_check;
