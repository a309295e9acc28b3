//! Failures of outside services: HSMs, object stores, EHRs and text message providers.

use std::fmt::Display;

/// What a failure says about repeating the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// The service refused it, and will refuse it again until someone changes something.
    Permanent,
    /// The service did not carry it out, and may do so later.
    Temporary,
    /// There is no answer, so the service may have carried it out.
    Unknown,
}

/// A failed request to an outside service.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct OutsideFailure {
    /// Whether a retry can help, and whether it is safe.
    pub class: Class,
    /// The status of the response, if the service uses HTTP and has answered.
    pub status: Option<u16>,
    /// The cause, for the operator.
    pub reason: String,
}

impl Class {
    /// The class of an HTTP status other than a success.
    pub fn of_status(status: u16) -> Self {
        match status {
            // A proxy has stopped waiting for the service.
            504 => Self::Unknown,
            408 | 409 | 423 | 425 | 429 | 500 | 502.. => Self::Temporary,
            _ => Self::Permanent,
        }
    }

    /// A failure of this class.
    pub fn because(self, reason: impl Display) -> OutsideFailure {
        OutsideFailure { class: self, status: None, reason: reason.to_string() }
    }
}

impl OutsideFailure {
    /// The failure that an HTTP status other than a success stands for.
    pub fn of_status(status: u16) -> Self {
        let reason = format!("it answers with status {status}");
        Self { class: Class::of_status(status), status: Some(status), reason }
    }
}
