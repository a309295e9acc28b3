//! Brings Hyperledger Fabric's networks and projects to Carecord.

pub(crate) mod import;
pub(crate) mod project;
