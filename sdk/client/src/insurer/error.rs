//! The one error of an insurer's program.

use serde::Serialize;

use crate::codes::Code;
use crate::error::Failure;

/// Why a call did not do what was asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Error {
    /// Stable; `carecord explain CODE` tells more.
    pub code: String,
    /// The cause.
    pub message: String,
    /// Where in the input, as a JSON pointer.
    pub pointer: Option<Box<str>>,
    /// What to do.
    pub hint: String,
    /// Whether the same call may succeed later.
    pub retryable: bool,
    /// The transaction that it tells of.
    pub tx_id: Option<Box<str>>,
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Self {
        // The last is also what a gateway says of an endorser that is away, or behind.
        let is_passing = [Code::MvccConflict, Code::Commit, Code::Endorse]
            .iter()
            .any(|code| code.text() == failure.code());
        Self {
            code: failure.code().to_owned(),
            message: failure.placed_cause(),
            pointer: failure.pointer().map(Box::from),
            hint: failure.what_to_do(),
            retryable: is_passing || failure.is_of_network(),
            tx_id: failure.tx_id().map(Box::from),
        }
    }
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {} (hint: {})", self.code, self.message, self.hint)
    }
}

impl std::error::Error for Error {}
