//! A request as it comes in: who asks, over which connection, and what.

use bytes::Bytes;
use carecord_comm::PeerCertificate;
use carecord_msp::{MAX_INGRESS_IDENTITY_BYTES, encode_pem};
use carecord_proto::{
    discovery::{Query, Request, SignedRequest},
    hash::sha256,
};
use prost::Message;
use tonic::Status;

/// How many queries one request may have; SDKs send three.
const MAX_QUERIES: usize = 64;

/// What a request says, its signature not yet looked at.
#[derive(Debug)]
pub(super) struct Opened {
    pub(super) identity: Bytes,
    pub(super) queries: Vec<Query>,
}

/// Opens a request. Under mutual TLS it must name the certificate of the connection, `connection`, so that nobody can pass it on.
pub(super) fn open(
    signed: &SignedRequest,
    connection: Option<Option<&PeerCertificate>>,
) -> Result<Opened, Status> {
    let refused = |text: &str| Status::unknown(text);
    let Request { authentication, queries } = Request::decode(signed.payload.clone())
        .map_err(|error| Status::unknown(format!("failed parsing request: {error}")))?;
    let caller = authentication
        .ok_or_else(|| refused("access denied, no authentication info in request"))?;
    if caller.client_identity.is_empty() {
        return Err(refused("access denied, client identity wasn't supplied"));
    }
    if caller.client_identity.len() > MAX_INGRESS_IDENTITY_BYTES {
        return Err(refused("access denied, client identity is too long"));
    }
    if let Some(certificate) = connection {
        let certificate =
            certificate.ok_or_else(|| refused("client didn't send a TLS certificate"))?;
        if !names(&caller.client_tls_cert_hash, certificate) {
            let text = "client claimed TLS hash doesn't match computed TLS hash from gRPC stream";
            return Err(refused(text));
        }
    }
    if queries.len() > MAX_QUERIES {
        let text = format!("a request may have {MAX_QUERIES} queries, not {}", queries.len());
        return Err(Status::invalid_argument(text));
    }
    Ok(Opened { identity: caller.client_identity, queries })
}

/// SDKs hash the certificate itself, Fabric's `discover` tool its PEM text.
fn names(claimed: &[u8], certificate: &PeerCertificate) -> bool {
    let text = || encode_pem("CERTIFICATE", certificate.der());
    claimed == certificate.hash() || claimed == sha256(&[text().as_bytes()])
}
