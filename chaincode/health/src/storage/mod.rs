//! Contract `storage`: who keeps which ciphertext, proven and paid.
//!
//! An owner buys a quota and places objects under it; the ledger chooses the providers ([`score`]), one organisation each, in two regions
//! at least, where the owner allows. A provider checks the bytes and keeps them; from then on anyone may challenge it for a block that
//! nobody alone could choose ([`seed`]). A provider is paid out of the quota for each epoch in which it passed a
//! challenge; what it loses or leaves goes to another by `Repair`. Bytes go from vault to vault, never over the ledger.

pub(crate) mod challenge;
pub(crate) mod duties;
pub mod events;
pub(crate) mod keepers;
pub mod model;
pub(crate) mod objects;
pub(crate) mod providers;
pub(crate) mod quota;
pub mod score;
pub mod seed;
pub(crate) mod settle;
mod store;
pub(crate) mod tasks;
pub mod words;

pub use challenge::{BLOCK, BLOCK_BYTES, BlockProof, STEP_SECONDS};
pub use keepers::keepers;
pub use objects::{COPIES_MAX, COPIES_MIN, FAILED_MAX, KEEP_SECONDS, MIB};
pub use providers::{PROVIDERS_MAX, REPORT_MS_MAX};
pub use quota::GRACE_EPOCHS;
pub use store::{EPOCH_SECONDS, epoch};
