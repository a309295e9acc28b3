//! The service's own failures, and how any failure looks in gRPC and in HTTP.

use std::fmt::Display;

use carecord_client::codes::Code;
use carecord_client::error::{Exit, Failure};
use carecord_client::insurer;
use carecord_health::error::{LIMIT, STATE};
use hyper::StatusCode;
use prost::Message;
use tonic::metadata::MetadataValue;
use tonic::{Code as Grpc, Status};

use crate::api;

const UNAUTHENTICATED: &str = "CR-API-001";
const KEY_REUSED: &str = "CR-API-002";
const BUSY: &str = "CR-API-003";
const TOO_LARGE: &str = "CR-API-004";

pub(crate) fn invalid(cause: impl Display) -> Failure {
    Failure::new(Code::Argument, cause).hint("`insurer.proto` describes each field")
}

pub(crate) fn unauthenticated() -> Failure {
    Failure::foreign(UNAUTHENTICATED, Exit::Denied, "the request has no valid token").hint(
        "send the header `authorization: Bearer TOKEN`, with the content of a clerk's token file",
    )
}

pub(crate) fn key_reused() -> Failure {
    Failure::foreign(KEY_REUSED, Exit::Usage, "the idempotency key was used with other parameters")
        .hint("repeat the first request exactly, or use a new key for a new request")
}

pub(crate) fn busy(cause: impl Display) -> Failure {
    Failure::foreign(BUSY, Exit::Unreachable, cause).hint("repeat the request in a moment")
}

pub(crate) fn too_large(cause: impl Display) -> Failure {
    Failure::foreign(TOO_LARGE, Exit::Usage, cause)
        .hint("docs/reference/limits.md lists the limits")
}

pub(crate) fn changed() -> Failure {
    Failure::foreign(STATE.id, Exit::Conflict, "the claim has changed since that revision")
        .hint("read the claim again")
}

pub(crate) fn is_retryable(failure: &Failure) -> bool {
    message(failure).retryable
}

pub(crate) fn message(failure: &Failure) -> api::Error {
    let insurer::Error { code, message, hint, retryable, .. } = failure.clone().into();
    api::Error { retryable: retryable || code == BUSY, code, message, hint }
}

fn codes(failure: &Failure) -> (Grpc, StatusCode) {
    match (failure.code(), failure.kind()) {
        (UNAUTHENTICATED, _) => (Grpc::Unauthenticated, StatusCode::UNAUTHORIZED),
        (TOO_LARGE, _) => (Grpc::ResourceExhausted, StatusCode::PAYLOAD_TOO_LARGE),
        _ if is_retryable(failure) => (Grpc::Unavailable, StatusCode::SERVICE_UNAVAILABLE),
        _ if failure.is(STATE) || failure.is(LIMIT) => {
            (Grpc::FailedPrecondition, StatusCode::CONFLICT)
        }
        (_, Exit::Usage) => (Grpc::InvalidArgument, StatusCode::BAD_REQUEST),
        (_, Exit::NotFound) => (Grpc::NotFound, StatusCode::NOT_FOUND),
        (_, Exit::Denied) => (Grpc::PermissionDenied, StatusCode::FORBIDDEN),
        (_, Exit::Conflict) => (Grpc::FailedPrecondition, StatusCode::CONFLICT),
        (_, Exit::Failed | Exit::Unreachable | Exit::Timeout) => {
            (Grpc::Internal, StatusCode::INTERNAL_SERVER_ERROR)
        }
    }
}

/// Whether the request itself is at fault, and neither the network nor this service.
pub(crate) fn is_refusal(failure: &Failure) -> bool {
    http_status(failure).is_client_error()
}

pub(crate) fn http_status(failure: &Failure) -> StatusCode {
    codes(failure).1
}

pub(crate) fn grpc_status(failure: &Failure) -> Status {
    let error = message(failure);
    let text = format!("{}: {} (hint: {})", error.code, error.message, error.hint);
    let mut status = Status::new(codes(failure).0, text);
    status
        .metadata_mut()
        .insert_bin("carecord-error-bin", MetadataValue::from_bytes(&error.encode_to_vec()));
    status
}
