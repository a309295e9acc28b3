//! Two keys, which protect nothing, serve every organisation.

use std::sync::LazyLock;

use bytes::Bytes;
use carecord_msp::keystore::{default_node_ous, msp_config_from};
use carecord_msp::{Signer, SigningIdentity};
use carecord_proto::msp::MspConfig;

/// The P-256 key of the authority, the member and the request.
pub(crate) const KEY: &str = include_str!("../../seeds/key.pem");
pub(crate) const CA: &str = include_str!("../../seeds/ca.pem");
pub(crate) const MEMBER: &str = include_str!("../../seeds/member.pem");
/// A certificate request of `admin`.
pub(crate) const REQUEST: &str = include_str!("../../seeds/request.pem");

/// Peers sign with Ed25519: our own sums for P-256 are slow under coverage counters.
pub(crate) const PEER: &str = include_str!("../../seeds/peer.pem");
const PEER_KEY: &str = include_str!("../../seeds/peer-key.pem");

/// Who signs with [`KEY`].
pub(crate) static ECDSA: LazyLock<SigningIdentity> = LazyLock::new(|| signer("A", MEMBER, KEY));

/// The peers of the organisations `A` and `B`.
pub(crate) static PEERS: LazyLock<[SigningIdentity; 2]> =
    LazyLock::new(|| ["A", "B"].map(|msp_id| signer(msp_id, PEER, PEER_KEY)));

fn signer(msp_id: &str, certificate: &str, key: &str) -> SigningIdentity {
    let signer = SigningIdentity::from_pem(msp_id, certificate.as_bytes(), key.as_bytes());
    signer.expect("the key is the certificate's")
}

pub(crate) fn msp_config(msp_id: &str) -> MspConfig {
    msp_config_from(msp_id, &[CA.into()], &[CA.into()], Some(default_node_ous(b"")))
}

pub(crate) fn sign(message: &[u8]) -> Bytes {
    PEERS[0].sign(message).expect("our key signs").into()
}
