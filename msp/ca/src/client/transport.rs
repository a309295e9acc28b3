//! Where a CA is, and how long and large its answers may be.

use std::io::ErrorKind;
use std::time::Duration;

use carecord_comm::HttpsClient;
use carecord_comm::http::{Request, Service};

use super::ClientError;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Hashing a secret takes a while on a busy machine.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
/// A list of all identities may be long.
const ANSWER_BYTES_MAX: usize = 64 << 20;

/// Where a CA is and how its TLS is checked.
#[derive(Debug, Clone)]
pub(super) struct Transport {
    address: String,
    server_name: String,
    https: Option<HttpsClient>,
}

// === impl Transport ===

impl Transport {
    pub(super) fn new(address: &str, server_name: &str, https: Option<HttpsClient>) -> Self {
        Self { address: address.to_owned(), server_name: server_name.to_owned(), https }
    }

    /// Status and body of the answer.
    pub(super) fn exchange(
        &self,
        method: &str,
        uri: &str,
        body: &[u8],
        authorization: Option<&str>,
    ) -> Result<(u16, Vec<u8>), ClientError> {
        let mut request = Request { body, ..Request::new(method, uri) };
        if !body.is_empty() {
            request.headers.push(("Content-Type", "application/json"));
        }
        if let Some(authorization) = authorization {
            request.headers.push(("Authorization", authorization));
        }
        let service = Service {
            address: &self.address,
            tls: self.https.as_ref().map(|https| (https, self.server_name.as_str())),
            connect_timeout: CONNECT_TIMEOUT,
            timeout: ANSWER_TIMEOUT,
            body_bytes_max: ANSWER_BYTES_MAX,
        };
        let response = service.send(&request).map_err(|source| match source.kind() {
            ErrorKind::Unsupported => ClientError::Answer("it is no HTTP answer".to_owned()),
            _ => ClientError::Unreachable { address: self.address.clone(), source },
        })?;
        Ok((response.status, response.body))
    }
}
