//! What a call to the gateway can end with, as the official SDKs name it.

use std::sync::Arc;

use carecord_proto::gateway::ErrorDetail;
use carecord_proto::protos::TxValidationCode;
use carecord_proto::transaction::{POLICY_CONFLICT, POLICY_CONFLICT_CODE};
use tonic::metadata::MetadataValue;

use crate::{Effect, Refused};

/// What is said here if two peers that are asked the same differ.
pub(crate) const ANSWERS_DIFFER: &str = "peers of two organisations answer differently; try again";
/// What Fabric's protocol has a gateway say of the same; it has no code of its own.
const ENDORSERS_DIFFER: &str = "ProposalResponsePayloads do not match";
/// What an orderer says of a transaction that is larger than the channel allows.
const TOO_LARGE: &str = "exceeds maximum allowed";
/// The error code for a contract function that a peer lacks, for example because it runs an earlier release.
pub const NO_SUCH_FUNCTION: &str = "CR-CC-001";
/// The step of an error that stands for another one, which has no room for an effect.
const OPERATION: &str = "operation";
/// Entries of a status's metadata that this SDK sets. [`Error`] is a released enum, so it can get no field for them.
const EFFECT: &str = "carecord-effect";
const UNSURE: &str = "carecord-unsure";

/// Why a call did not do what was asked.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The gateway answered with an error; `details` name the nodes behind it.
    #[error("{step} failed: {} ({:?}){}", .status.message(), .status.code(), detail_text(.details))]
    Gateway {
        /// The step at which it failed: evaluate, endorse, submit, commit status, chaincode events, routing or vault. It is
        /// `operation` for an error of another kind after a write, see [`Error::underlying`].
        step: &'static str,
        /// The gRPC status.
        status: Box<tonic::Status>,
        /// One entry for each node that failed.
        details: Vec<ErrorDetail>,
    },
    /// The transaction is on the ledger, but not valid.
    #[error("transaction {tx_id} failed to commit with status {}{}", .code.as_str_name(), cause_text(.cause))]
    Commit {
        /// The transaction.
        tx_id: String,
        /// Its code on the ledger.
        code: TxValidationCode,
        /// The block that holds it.
        block: u64,
        /// Why, in words, if the peer said.
        cause: Option<String>,
    },
    /// The identity could not sign.
    #[error("cannot sign: {0}")]
    Sign(#[from] carecord_msp::Error),
    /// An answer that does not follow the interface.
    #[error("the gateway's answer cannot be read: {0}")]
    Answer(&'static str),
    /// No randomness for a nonce.
    #[error("no randomness from the operating system")]
    NoRandomness,
    /// A content could not be sealed or opened.
    #[error(transparent)]
    Seal(#[from] crate::seal::Error),
    /// A data key could not be wrapped or unwrapped.
    #[error(transparent)]
    Wrap(#[from] crate::wrap::Error),
    /// Words or keys.
    #[error(transparent)]
    Keys(#[from] crate::keys::Error),
    /// A resource of FHIR that cannot be read or expressed.
    #[error(transparent)]
    Fhir(#[from] crate::fhir::Error),
    /// A share could not be made, opened or joined.
    #[error(transparent)]
    Shares(#[from] carecord_sealing::Error),
    /// A content could not be read, or what was opened could not be written.
    #[error("the content cannot be read or written: {0}")]
    File(#[source] std::io::Error),
    /// The ledger denied an access; the attempt is on the ledger.
    #[error("CR-VLT-031 no access to this record; ask the patient for consent")]
    Denied {
        /// The transaction that tells of the attempt.
        tx_id: String,
    },
    /// The ledger permits the access, and no vault releases a key: there is none for this reader.
    #[error("CR-VLT-031 no vault has a key to record {record} for this reader")]
    NoKey {
        /// The record.
        record: carecord_health::ids::Id,
    },
    /// The ledger and the vault disagree, or a key's signature does not hold.
    #[error("{0}")]
    Untrusted(&'static str),
}

impl Error {
    /// A gateway error with its details taken out of the trailer.
    pub(crate) fn gateway(step: &'static str, status: tonic::Status) -> Self {
        let details = carecord_comm::error_details(&status);
        Self::Gateway { step, status: Box::new(status), details }
    }

    /// What the call has changed. Repeating a call that is documented as idempotent finishes it.
    pub fn effect(&self) -> Effect {
        match self.mark(EFFECT) {
            Some(mark) if mark == Effect::Partial.as_str() => Effect::Partial,
            Some(_) => Effect::Unknown,
            None if self.is_unsure() => Effect::Unknown,
            None => Effect::None,
        }
    }

    /// The error itself, unless it only carries the effect for one that is not [`Error::Gateway`]; then that one.
    pub fn underlying(&self) -> &Self {
        let Self::Gateway { step: OPERATION, status, .. } = self else { return self };
        let source = std::error::Error::source(status.as_ref());
        source.and_then(|source| source.downcast_ref()).unwrap_or(self)
    }

    /// The same error after writes with this effect; `is_unsure` if a transaction among them is unanswered.
    pub(crate) fn with_effect(self, effect: Effect, is_unsure: bool) -> Self {
        if effect == Effect::None {
            return self;
        }
        let effect = effect.max(self.effect());
        let (step, mut status, details) = match self {
            Self::Gateway { step, status, details } => (step, status, details),
            other => {
                let mut status = Box::new(tonic::Status::aborted(other.to_string()));
                status.set_source(Arc::new(other));
                (OPERATION, status, Vec::new())
            }
        };
        status.metadata_mut().insert(EFFECT, MetadataValue::from_static(effect.as_str()));
        if is_unsure {
            status.metadata_mut().insert(UNSURE, MetadataValue::from_static("true"));
        }
        Self::Gateway { step, status, details }
    }

    fn mark(&self, name: &str) -> Option<&str> {
        let Self::Gateway { status, .. } = self else { return None };
        status.metadata().get(name)?.to_str().ok()
    }

    /// Whether a vault has nothing for the caller: no access, or nothing there.
    pub(crate) fn is_denied(&self) -> bool {
        matches!(self, Self::Gateway { status, .. } if status.message().starts_with("CR-VLT-031"))
    }

    /// What a contract said, if it is one that refused the call.
    pub fn refused(&self) -> Option<Refused<'_>> {
        self.messages().find_map(Refused::read)
    }

    /// Whether a contract refused the call with this code.
    pub fn is_refused(&self, code: &str) -> bool {
        self.messages().filter_map(Refused::read).any(|refused| refused.code == code)
    }

    /// Whether a call was not endorsed because those who may see it are too few for the policy.
    pub fn lacks_witness(&self) -> bool {
        self.messages().any(|message| message == carecord_comm::TOO_FEW)
    }

    /// Whether peers came to different results, as they do while one is a block behind.
    pub fn is_disagreement(&self) -> bool {
        matches!(self.underlying(), Self::Untrusted(ANSWERS_DIFFER))
            || self.messages().any(|message| message.ends_with(ENDORSERS_DIFFER))
    }

    /// What each node behind a gateway said, then the gateway itself.
    fn messages(&self) -> impl Iterator<Item = &str> {
        let (details, own) = match self {
            Self::Gateway { status, details, .. } => (details.as_slice(), Some(status.message())),
            _ => ([].as_slice(), None),
        };
        details.iter().map(|detail| detail.message.as_str()).chain(own)
    }

    /// Whether nobody was there who could have answered, or not in time; another organisation may be asked instead.
    pub(crate) fn is_unreached(&self) -> bool {
        use tonic::Code::{Cancelled, DeadlineExceeded, Unavailable};
        matches!(self, Self::Gateway { status, .. }
            if [Unavailable, DeadlineExceeded, Cancelled].contains(&status.code()) || is_broken(status))
            || self.come_again().is_some()
    }

    /// Whether a peer is too old to know the call. Hosts are upgraded one by one, so who gets this takes the way of the first release.
    pub(crate) fn is_of_older_peer(&self) -> bool {
        matches!(self, Self::Gateway { status, .. } if status.code() == tonic::Code::Unimplemented)
            || self.is_refused(NO_SUCH_FUNCTION)
    }

    /// Whether the orderers refused a transaction for its size.
    pub(crate) fn is_too_large(&self) -> bool {
        self.messages().any(|message| message.contains(TOO_LARGE))
    }

    /// When to come again, if a crowded peer turned the call away.
    pub fn come_again(&self) -> Option<std::time::Duration> {
        let Self::Gateway { status, .. } = self else { return None };
        carecord_comm::come_again(status)
    }

    /// Whether a transaction was sent of which nobody said what became of it: it may be ordered still.
    pub fn is_unsure(&self) -> bool {
        matches!(self, Self::Gateway { step, .. } if ["submit", "commit status"].contains(step))
            || self.mark(UNSURE).is_some()
    }

    /// Whether the same call may succeed later and cannot have had an effect yet: nobody was reached or the connection broke before
    /// anything was handed to an orderer, or an MVCC conflict.
    pub fn is_retryable(&self) -> bool {
        self.effect() == Effect::None && self.is_interruption()
    }

    /// Whether the cause may pass by itself, whatever the call has changed. Only an idempotent call may be repeated on this alone.
    pub fn is_transient(&self) -> bool {
        !self.is_unsure() && (self.is_interruption() || self.is_disagreement())
    }

    fn is_interruption(&self) -> bool {
        match self.underlying() {
            Self::Gateway { status, .. } => {
                // Repeating an incomplete list at once would ask every channel again, and wait for the silent one.
                self.missing_homes().is_empty()
                    && (status.code() == tonic::Code::Unavailable || is_broken(status))
            }
            _ => self.is_conflict(),
        }
    }

    pub(crate) fn is_conflict(&self) -> bool {
        match self.underlying() {
            Self::Commit { code, cause, .. } => is_conflict(*code, cause.as_deref()),
            _ => false,
        }
    }
}

/// Whether a transaction is invalid only because a concurrent one came first.
///
/// If that one set the key's endorsement policy in the same block, Fabric's rules report a policy failure instead of a read conflict.
pub fn is_conflict(code: TxValidationCode, cause: Option<&str>) -> bool {
    match code {
        TxValidationCode::MvccReadConflict | TxValidationCode::PhantomReadConflict => true,
        TxValidationCode::EndorsementPolicyFailure => cause
            .is_some_and(|it| it.starts_with(POLICY_CONFLICT_CODE) || it.contains(POLICY_CONFLICT)),
        _ => false,
    }
}

/// Whether the connection broke: no server said it, and tonic has no code for it. A deadline of ours has one.
pub(crate) fn is_broken(status: &tonic::Status) -> bool {
    status.code() == tonic::Code::Unknown && is_cut_off(status)
}

/// Whether no connection came to be, or it broke; a peer that says `Unavailable` itself is there.
pub(crate) fn is_cut_off(status: &tonic::Status) -> bool {
    std::error::Error::source(status).is_some()
}

fn detail_text(details: &[ErrorDetail]) -> String {
    details.iter().map(|d| format!("; {} at {}: {}", d.msp_id, d.address, d.message)).collect()
}

fn cause_text(cause: &Option<String>) -> String {
    cause.as_ref().map(|cause| format!(": {cause}")).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use tonic::{Status, TimeoutExpired};

    use super::*;

    #[test]
    fn a_broken_connection_is_worth_another_try_until_something_was_ordered_and_a_deadline_never() {
        let broken = || Status::from_error(Box::new(std::io::Error::other("broken pipe")));
        let late = || Status::from_error(Box::new(TimeoutExpired(())));
        let said = || Status::unknown("the chaincode refused");
        for (step, status, expected) in [
            ("endorse", broken(), true),
            ("evaluate", broken(), true),
            ("submit", broken(), false),
            // An orderer that did not answer in time may order it all the same: a transfer would be made twice.
            ("submit", Status::unavailable("no orderers"), false),
            ("endorse", Status::unavailable("no peer"), true),
            ("commit status", broken(), false),
            ("commit status", Status::unavailable("no peer"), false),
            ("endorse", late(), false),
            ("endorse", said(), false),
        ] {
            let error = Error::gateway(step, status);
            assert_eq!(error.is_retryable(), expected, "{error}");
        }
    }

    #[test]
    fn a_policy_that_changed_in_the_same_block_is_a_conflict() {
        let code = TxValidationCode::EndorsementPolicyFailure;
        assert!(is_conflict(code, Some("the policy of key k, changed in this block, is not met")));
        assert!(!is_conflict(code, Some("the policy of key k is not met")));
        assert!(is_conflict(code, Some("CR-GW-005 in any words")));
        assert!(!is_conflict(code, Some("the policy of key CR-GW-005 is not met")));
        assert!(!is_conflict(code, None));
    }
}
