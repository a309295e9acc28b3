//! Why a portal says no, in the form of the JavaScript SDK's errors.

use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use carecord_client::error::Failure;
use carecord_health::error::{ABSENT, STATE};
use serde_json::json;

use crate::limits::COME_AGAIN_MS;

pub(crate) type Answer<T> = Result<T, Refusal>;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Refusal {
    /// The request cannot be read.
    Malformed(&'static str),
    Busy,
    /// A one-time code or a link is wrong, used or over.
    Spent,
    /// A limit of the day.
    TooMany(&'static str),
    /// Nobody here has the key that signed.
    Stranger,
    Forbidden(&'static str),
    /// The organisation has revoked the account's certificates.
    Revoked,
    /// The account does not, or no longer, accept this device, passkey or recovery token.
    SignedOut,
    /// A shared link, an issuer or a person is not there, or no more.
    Gone,
    /// The ledger, the hook or the disk failed; the log says how.
    Broken,
}

impl Refusal {
    /// Of a call to the ledger about something that need not be there.
    pub(crate) fn gone(failure: Failure) -> Self {
        if failure.is(ABSENT) || failure.is(STATE) { Self::Gone } else { failure.into() }
    }
}

impl From<Failure> for Refusal {
    fn from(failure: Failure) -> Self {
        tracing::warn!(code = failure.code(), cause = failure.cause(), "a request failed");
        Self::Broken
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        use StatusCode as Http;
        let (status, code, class, cause) = match self {
            Self::Malformed(cause) => (Http::BAD_REQUEST, "CR-POR-001", "INVALID_ARGUMENT", cause),
            Self::Busy => (
                Http::SERVICE_UNAVAILABLE,
                "CR-POR-002",
                "RESOURCE_EXHAUSTED",
                "the portal is busy",
            ),
            Self::Spent => {
                (Http::FORBIDDEN, "CR-POR-003", "PERMISSION_DENIED", "it is wrong, used or too old")
            }
            Self::TooMany(cause) => {
                (Http::TOO_MANY_REQUESTS, "CR-POR-004", "RESOURCE_EXHAUSTED", cause)
            }
            Self::Stranger => {
                (Http::NOT_FOUND, "CR-POR-005", "NOT_FOUND", "nobody here has this key")
            }
            Self::Forbidden(cause) => (Http::FORBIDDEN, "CR-POR-006", "PERMISSION_DENIED", cause),
            Self::Revoked => {
                (Http::FORBIDDEN, "CR-POR-012", "PERMISSION_DENIED", "this account was revoked")
            }
            Self::SignedOut => (
                Http::FORBIDDEN,
                "CR-POR-013",
                "PERMISSION_DENIED",
                "this device or passkey has no access to the account",
            ),
            Self::Gone => {
                (Http::NOT_FOUND, "CR-POR-009", "NOT_FOUND", "it is not here, or no more")
            }
            Self::Broken => {
                (Http::BAD_GATEWAY, "CR-POR-007", "UNAVAILABLE", "the portal could not do it")
            }
        };
        let is_busy = self == Self::Busy;
        let error = json!({
            "code": code, "class": class, "cause": cause,
            "retryable": is_busy, "comeAgainMs": is_busy.then_some(COME_AGAIN_MS),
        });
        (status, Json(error)).into_response()
    }
}
