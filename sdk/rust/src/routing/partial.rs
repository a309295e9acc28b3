//! Results that lack the part of a home channel.

use carecord_health::homes::Home;
use carecord_health::ids::MspId;
use carecord_proto::gateway::ErrorDetail;

use crate::Error;

/// The step of the error for an incomplete result.
const STEP: &str = "routing";

/// The entries of all channels that answered.
#[derive(Debug)]
#[non_exhaustive]
#[must_use = "entries may be missing"]
pub struct Partial<T> {
    /// The entries, channel by channel. Those of the main channel come first.
    pub items: Vec<T>,
    /// The home channels that did not answer.
    pub missing: Vec<MissingHome>,
}

/// A home channel that did not answer.
#[derive(Debug)]
#[non_exhaustive]
pub struct MissingHome {
    /// The channel's name.
    pub channel: String,
    /// Its hospital.
    pub hospital: MspId,
    /// What the call failed with.
    pub error: Error,
}

impl<T> Partial<T> {
    /// The entries, or an error that names the missing home channels.
    pub fn complete(self) -> Result<Vec<T>, Error> {
        self.check().map(|()| self.items)
    }

    /// Fails like [`Partial::complete`], and keeps the entries.
    pub fn check(&self) -> Result<(), Error> {
        if self.missing.is_empty() { Ok(()) } else { Err(incomplete(&self.missing)) }
    }
}

impl MissingHome {
    pub(super) fn new(home: &Home, error: Error) -> Self {
        Self { channel: home.channel.clone(), hospital: home.hospital.clone(), error }
    }

    fn detail(&self) -> ErrorDetail {
        // One channel's refusal must not be read as a refusal of the whole call.
        let refusal = self.error.refused().map(|it| format!("{}: {}", it.code, it.reason));
        let message = refusal.unwrap_or_else(|| self.error.to_string());
        ErrorDetail { address: self.channel.clone(), msp_id: self.hospital.to_string(), message }
    }
}

pub(super) fn incomplete(missing: &[MissingHome]) -> Error {
    let status =
        tonic::Status::unavailable("the result is incomplete: a home channel did not answer");
    let details = missing.iter().map(MissingHome::detail).collect();
    Error::Gateway { step: STEP, status: Box::new(status), details }
}

impl Error {
    /// The home channels that did not answer, if that is why the call failed.
    ///
    /// Each entry has the hospital's MSP id, the channel's name as its address, and the cause.
    pub fn missing_homes(&self) -> &[ErrorDetail] {
        match self {
            Self::Gateway { step: STEP, details, .. } => details,
            _ => &[],
        }
    }

    /// Whether a contract refused the call because it belongs on another channel.
    pub fn is_wrong_channel(&self) -> bool {
        self.is_refused("CR-CC-011")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_home_that_refuses_makes_the_result_incomplete_and_not_absent() {
        let status = tonic::Status::unknown("chaincode response 500, CR-CC-030 NOT_FOUND: no");
        let (hospital, error) = (MspId::new("AMSP").unwrap(), Error::gateway("evaluate", status));
        let missing = vec![MissingHome { channel: "a".to_owned(), hospital, error }];
        let error = Partial { items: vec![1], missing }.complete().unwrap_err();
        assert_eq!(error.missing_homes()[0].msp_id, "AMSP");
        assert!(error.refused().is_none() && !error.is_transient());
    }
}
