//! The last copy of a patient's resources, encrypted in the journal's directory (decision 49).
//!
//! The writer cannot read the records that it wrote. When the source fails to deliver a part of a record, that part comes from here.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::resources::Held;
use crate::ehr::Content;

/// Separates the key of these copies from others of the same wallet.
pub(super) const KEY_PURPOSE: &str = "carecord-sync-copy-v1";

#[derive(Default, PartialEq, Serialize, Deserialize)]
pub(super) struct LastCopy {
    /// By their names.
    pub(super) resources: BTreeMap<String, Held>,
    /// By the name of the resource, a space, and the attachment's URL.
    pub(super) attachments: BTreeMap<String, Attached>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Attached {
    pub(super) content: Content,
    /// When it was fetched, seconds since 1970.
    pub(super) at: i64,
}
