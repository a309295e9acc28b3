//! gRPC between processes: generated services, servers and reconnecting dial over mutual TLS, limits.
//!
//! Place in the flow: the shells of peer, orderer and SDK speak to each other through this crate and nothing else.
//! A handler sees the certificate of its caller as the request extension [`PeerCertificate`].

pub mod ahead;
mod any_certificate;
mod call;
mod callers;
mod counted;
pub mod dial;
mod fairness;
mod gathered;
#[doc(hidden)]
pub mod http;
mod https;
mod identity;
mod in_turn;
mod inbound;
mod introduction;
pub mod limits;
mod messages;
mod places;
mod presence;
mod quota;
mod refusals;
mod server;
pub mod status;
pub mod streams;
pub mod tls;
mod turns;

#[allow(missing_docs, unreachable_pub, clippy::all, rustdoc::all)]
mod generated {
    pub mod attestation {
        tonic::include_proto!("carecord.attestation");
    }
    pub mod discovery {
        tonic::include_proto!("discovery");
    }
    pub mod membership {
        tonic::include_proto!("carecord.membership");
    }
    pub mod orderer {
        tonic::include_proto!("orderer");
    }
    pub mod protos {
        tonic::include_proto!("protos");
    }
    pub mod gateway {
        tonic::include_proto!("gateway");
    }
    pub mod cluster {
        tonic::include_proto!("carecord.orderer");
    }
    pub mod privdata {
        tonic::include_proto!("carecord.privdata");
    }
    pub mod vault {
        tonic::include_proto!("carecord.vault");
    }
}

pub use dial::{Endpoint, dial};
pub use fairness::Connection;
pub use generated::*;
pub use https::HttpsClient;
pub use identity::TlsIdentity;
pub use in_turn::InTurn;
pub use introduction::Introduction;
pub use limits::{Limits, MAX_MESSAGE_BYTES};
pub use places::come_again;
pub use presence::{Presence, connect_early};
pub use quota::{Quota, QuotaPermit};
pub use refusals::Reservations;
pub use server::{
    PeerCertificate, Server, ServerHandle, deadline, peer_address, peer_certificate,
    peer_connection,
};
pub use status::{
    PASSED_ON, cause, cause_of_end, code_name, end_with_cause, error_details, with_cause,
    with_details,
};
pub use tls::{ClientAuth, ClientTls, HandshakeClock, ServerTls};

/// Why a connection could not be set up.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A PEM text holds no certificate or no key.
    #[error("no {what} in the PEM text")]
    Pem {
        /// What was looked for.
        what: &'static str,
    },
    /// TLS refused certificates or keys.
    #[error("TLS set-up: {0}")]
    Tls(#[from] rustls::Error),
    /// The roots against which clients are checked cannot be used.
    #[error("client roots: {0}")]
    ClientRoots(#[from] rustls::server::VerifierBuilderError),
    /// An address is not `host:port`.
    #[error("address '{0}' is not of the form host:port")]
    Address(String),
    /// A listener could not be opened, most often because another program has the port.
    #[error("cannot listen on {address}: {source}")]
    Listen {
        /// The address.
        address: String,
        /// What the system said.
        source: std::io::Error,
    },
    /// The socket failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
}

/// A header of ours on the gateway's `Endorse`: the organisations that it names are all that may be asked, not all that must be.
pub const AT_MOST: &str = "carecord-at-most";
/// What a gateway then says if they are too few.
pub const TOO_FEW: &str =
    "the endorsement policy needs more organisations than those that may see this call";
/// A header of ours on the gateway's `Submit`: the caller would like the answer only after the commit.
pub const AWAIT_COMMIT: &str = "carecord-await-commit";
/// A header of that answer: the number of the block in which the transaction is valid. Without it, ask `CommitStatus`.
pub const VALID_IN_BLOCK: &str = "carecord-valid-in-block";
/// A header of ours on a vault request: the id of a transaction that the vault's peer is to commit first. An error that has this
/// header too is final. After any other error, ask `CommitStatus` and repeat the request.
pub const AFTER: &str = "carecord-after";
/// A header of ours on an orderer's `Deliver`: only a consenter with a leader is to answer a strict request. An orderer without a
/// vote otherwise answers while it has any source of blocks, which may be as far behind as it is.
pub const REQUIRE_LEADER: &str = "carecord-require-leader";

/// A request with the header [`REQUIRE_LEADER`].
pub fn requiring_leader<T>(message: T) -> tonic::Request<T> {
    let mut request = tonic::Request::new(message);
    request.metadata_mut().insert(REQUIRE_LEADER, 1.into());
    request
}
