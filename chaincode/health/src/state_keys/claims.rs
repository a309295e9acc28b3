//! The state keys of claims that consent reads too. [`crate::claims`] has the table of all its keys.

use crate::{ids::Id, store::build};

pub(crate) const CLAIM: &str = "claim";
pub(crate) const CLAIM_OF: &str = "claimof";
pub(crate) const CLAIM_OF_RECORD: &str = "claimrecord";

pub(crate) fn claim(id: &Id) -> String {
    build(CLAIM, &[id.as_str()])
}

pub(crate) fn indexed() -> String {
    build("claimindexed", &[])
}
