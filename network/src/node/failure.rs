//! Why a node cannot go on, as its operator reads it.

use carecord_ledger::state::EngineError;

use crate::codes::Code;
use crate::error::Failure;

/// [`Failure::node`], and codes for what is wrong with the node's files.
pub(crate) fn stopped(name: &str, error: &(dyn std::error::Error + 'static)) -> Failure {
    let failure = Failure::node(name, error);
    if failure.code() != Code::NodeStopped.text() {
        return failure;
    }
    let causes = || std::iter::successors(Some(error), |cause| cause.source());
    let foreign = causes().any(|cause| {
        let log = cause.downcast_ref();
        matches!(log, Some(carecord_blocks::Error::Foreign { .. }))
            || matches!(cause.downcast_ref(), Some(EngineError::Format { .. }))
    });
    if foreign {
        return Failure::new(Code::OldFolder, error)
            .at(name)
            .hint("start the node with the version of carecord that wrote the directory");
    }
    if causes().any(is_damage) {
        return Failure::new(Code::LedgerDamaged, error).at(name);
    }
    failure
}

/// Whether a node's files are not what it once wrote.
fn is_damage(cause: &(dyn std::error::Error + 'static)) -> bool {
    use carecord_ledger::Error::{Diverged, LogBehindState, Stored};

    matches!(cause.downcast_ref(), Some(carecord_blocks::Error::Corrupt { .. }))
        || matches!(
            cause.downcast_ref(),
            Some(Diverged { .. } | LogBehindState { .. } | Stored { .. })
        )
        || cause.downcast_ref().is_some_and(EngineError::is_damage)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_with_damaged_files_gets_the_code_whose_page_says_how_to_mend_them() {
        let corrupt = || carecord_blocks::Error::Corrupt {
            file: "0.log".to_owned(),
            offset: 7,
            reason: "checksum of a record's body does not match",
        };
        let ledger = carecord_ledger::Error::Log(corrupt());
        let peer = carecord_peer::Error::Ledger { channel: "care".to_owned(), source: ledger };
        for error in [&corrupt() as &(dyn std::error::Error + 'static), &peer] {
            let failure = stopped("hospital-a", error);
            assert_eq!(failure.code(), "CR-LED-002");
            assert!(failure.to_string().contains("hospital-a: "), "{failure}");
            assert!(failure.cause().contains("0.log is corrupt at byte 7"), "{failure}");
        }
    }
}
