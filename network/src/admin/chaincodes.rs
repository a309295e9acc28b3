//! Chaincode of a running network: packages, definitions, approvals.
//!
//! ```text
//! package ─▶ install (each peer) ─▶ approve (each organisation) ─▶ readiness ─▶ commit (the channel) ─▶ call
//! ```
//!
//! Place in the flow: `carecord chaincode` takes these steps one by one or, as `deploy`, all of them; bringing up a network
//! deploys what its topology names in the same way. Everything is an ordinary call of `_lifecycle`.

mod agree;
mod approved;
mod built_in;
mod calls;
mod collections;
mod definition;
mod deploy;
mod in_use;
mod index_files;
mod logs;
mod package;
mod reached;
mod shown;
mod source;
mod strangers;
mod typescript;

pub use agree::{Proposed, agree, found, propose};
pub use approved::is_approved_before;
pub use built_in::{built_in, refuse_unknown};
pub(crate) use calls::uninstall;
pub use calls::{Approval, approve, commit};
pub use calls::{Installed, committed, committed_all, install, installed, readiness};
pub use collections::collections;
pub use definition::{Definition, policy};
pub use deploy::{Deployed, Deployment, deploy};
pub(crate) use in_use::{kept_packages, means_built_in, package_on, packages_in_use};
pub use logs::Log;
pub(crate) use logs::Supervised;
pub use package::{Content, Package};
pub(crate) use reached::awaits_init;
pub use reached::unreached;
pub use shown::{collection_names, key_policy_text, policy_text, rule_text};
pub use source::Source;
pub use strangers::refuse_strangers;
