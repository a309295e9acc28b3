//! The errors of an import.

use std::fmt::Display;
use std::path::Path;

use crate::error::{Exit, Failure};

pub(super) fn plan(cause: impl Display) -> Failure {
    Failure::foreign("CR-IMP-001", Exit::Usage, cause)
        .hint("correct the plan file, and repeat the import")
}

pub(super) fn changed(cause: impl Display) -> Failure {
    Failure::foreign("CR-IMP-002", Exit::Conflict, cause)
        .hint("stop the Fabric node, and repeat the import")
}

pub(super) fn unsupported(cause: impl Display) -> Failure {
    Failure::foreign("CR-IMP-003", Exit::Failed, cause).hint(
        "nothing was written. To leave a channel behind, add it to `skip_channels` in the plan",
    )
}

pub(super) fn damaged(path: &Path, cause: impl Display) -> Failure {
    Failure::foreign("CR-IMP-004", Exit::Failed, cause)
        .at(path.display())
        .hint("copy the stopped node's whole data directory again, or repair the node under Fabric")
}

pub(super) fn diverged(path: &Path, cause: impl Display) -> Failure {
    Failure::foreign("CR-IMP-005", Exit::Failed, cause)
        .at(path.display())
        .hint("try another peer of the channel. If it fails too, keep the channel on Fabric")
}
