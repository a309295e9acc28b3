//! The way to an address, before anything is said on it: does its name resolve, and does a firewall let us through?

use std::io::ErrorKind;

use tokio::net::{TcpStream, lookup_host};

use crate::state::host::host_of;

pub(super) const SILENT: &str = "silent";
const REFUSED: &str = "connection refused";
const UNRESOLVED: &str = "its name does not resolve";

/// How a try to connect ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Line {
    /// Something listens.
    Open,
    /// The host is there, and nothing listens.
    Refused,
    /// Anything else, in words.
    Broken(String),
}

/// Whether the name `host` has an address.
pub async fn resolves(host: &str) -> bool {
    matches!(tokio::time::timeout(super::PROBE, lookup_host((host, 0))).await, Ok(Ok(_)))
}

/// Tries to connect to `address`.
pub async fn line(address: &str) -> Line {
    if !resolves(host_of(address)).await {
        return Line::Broken(UNRESOLVED.to_owned());
    }
    match tokio::time::timeout(super::PROBE, TcpStream::connect(address)).await {
        Ok(Ok(_)) => Line::Open,
        Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused => Line::Refused,
        Ok(Err(error)) => Line::Broken(words(&error)),
        Err(_) => Line::Broken(format!("{SILENT}: the host is off, or a firewall drops packets")),
    }
}

/// Describes the failure of a request to a node or a service.
pub(crate) fn socket_failure(error: &std::io::Error) -> String {
    match error.kind() {
        ErrorKind::TimedOut => "does not answer: it may be paused or overloaded".to_owned(),
        _ => error.to_string().to_lowercase(),
    }
}

/// The last cause of an error, which is the one that says something.
pub(super) fn words(error: &(dyn std::error::Error + 'static)) -> String {
    let last = std::iter::successors(Some(error), |error| error.source()).last().unwrap_or(error);
    match last.to_string().to_lowercase() {
        text if text.contains("lookup address") => UNRESOLVED.to_owned(),
        text if text.contains(REFUSED) => REFUSED.to_owned(),
        text => text.split(" (os error").next().unwrap_or_default().to_owned(),
    }
}
