//! The keys and blinded values that clients derive for a member (decision 55).
//!
//! Each is an HMAC-SHA256 over a domain and its parts, joined by one zero byte.

use aws_lc_rs::hmac;

use crate::{
    claims::{
        api::MemberKey,
        opening::{AuthorisedService, MemberSecret},
    },
    ids::{Commitment, Id, MspId},
};

/// The key to a member's account. `secret` is a plan's tag key or a clerk's decision key.
pub fn member_key(secret: &[u8], channel: &str, patient: &Id) -> MemberKey {
    key(derive(secret, &["carecord-member-key-v1", channel, patient.as_str()]))
}

/// The key that links all accounts with this member number. `secret` is as for [`member_key`].
pub fn group_key(secret: &[u8], member_number: &str) -> MemberKey {
    key(derive(secret, &["carecord-member-group-v1", member_number]))
}

/// The secret of a new enrolment.
pub fn member_secret(tag_key: &[u8], channel: &str, patient: &Id) -> MemberSecret {
    MemberSecret {
        secret: derive_id(tag_key, &["carecord-member-secret-v1", channel, patient.as_str()]),
    }
}

/// A provider's claim number, blinded.
pub fn number_tag(tag_key: &[u8], provider: &MspId, number: &str) -> Commitment {
    let tag = derive(tag_key, &["carecord-claim-number-v1", provider.as_str(), number]);
    Commitment::new(hex::encode(tag)).expect("32 bytes are 64 hex digits")
}

/// What a request for prior authorisation commits to. The contract derives the same salt, and so finds the request.
///
/// The HMAC key is the hex text of the plan's key for the member.
pub fn authorised_service(key: &MemberKey, authorisation: &Id, tag: &Id) -> AuthorisedService {
    let parts = ["carecord-authorisation-salt-v1", authorisation.as_str()];
    AuthorisedService { salt: derive_id(key.as_str().as_bytes(), &parts), tag: tag.clone() }
}

pub(super) fn derive(secret: &[u8], parts: &[&str]) -> [u8; 32] {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), parts.join("\0").as_bytes());
    tag.as_ref().try_into().expect("an HMAC-SHA256 has 32 bytes")
}

pub(super) fn derive_id(secret: &[u8], parts: &[&str]) -> Id {
    Id::new(hex::encode(&derive(secret, parts)[..16])).expect("16 bytes are 32 hex digits")
}

fn key(bytes: [u8; 32]) -> MemberKey {
    MemberKey::new(hex::encode(bytes)).expect("32 bytes are 64 hex digits")
}
