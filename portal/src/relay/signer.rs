//! Finds whose certificate a relayed request carries. The peer verifies the signature.
//!
//! A request that a peer could read differently is refused: one that is compressed, or that repeats a field on the path
//! to the certificate.

use carecord_client::wallet::key_hash_of;
use carecord_health::ids::KeyHash;

const BEGIN: &str = "-----BEGIN CERTIFICATE-----";
const END: &str = "-----END CERTIFICATE-----";
/// Of a signer's certificate, with any chain that follows it.
const PEM_BYTES_MAX: usize = 16 << 10;
/// Fields in one message on the path. The largest has a thousand wrapped keys.
const FIELDS_MAX: usize = 4_096;

/// The hash of the signer's public key. `body` is the request's gRPC frames.
pub(super) fn key_of(method: &str, body: &[u8]) -> Option<KeyHash> {
    let message = field_at(body, path_to_identity(method))?;
    let pem = only_field(message, 2).filter(|it| it.len() <= PEM_BYTES_MAX)?;
    key_in(std::str::from_utf8(pem).ok()?)
}

/// The transaction id that a `Submit` or a `CommitStatus` names.
pub(super) fn transaction_of<'a>(method: &str, body: &'a [u8]) -> Option<&'a [u8]> {
    match method {
        "Submit" => field_at(body, &[1]),
        "CommitStatus" => field_at(body, &[1, 1]),
        _ => None,
    }
}

/// Follows field numbers into the first message of `body`.
fn field_at<'a>(body: &'a [u8], path: &[u64]) -> Option<&'a [u8]> {
    let (length, rest) = body.strip_prefix(&[0_u8])?.split_first_chunk::<4>()?;
    let message = rest.get(..usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
    path.iter().copied().try_fold(message, only_field)
}

/// The field numbers from a request to its `msp.SerializedIdentity`.
fn path_to_identity(method: &str) -> &'static [u64] {
    match method {
        // SignedProposal or Envelope, Proposal or Payload, Header, SignatureHeader, creator.
        "Evaluate" | "Endorse" | "Submit" => &[3, 1, 1, 2, 1],
        "CommitStatus" => &[1, 3],
        "Put" => &[1, 1, 2],
        // The vault's SignedRequest.
        _ => &[1, 2],
    }
}

/// Peers skip a malformed PEM block, so the text has to begin with a well-formed one.
fn key_in(pem: &str) -> Option<KeyHash> {
    let mut lines = pem.lines();
    lines.next().filter(|first| *first == BEGIN)?;
    let count = lines.clone().position(|line| line == END)?;
    let encoded = String::from_iter(lines.take(count));
    if !encoded.bytes().all(|it| it.is_ascii_alphanumeric() || b"+/=".contains(&it)) {
        return None;
    }
    key_hash_of(format!("{BEGIN}\n{encoded}\n{END}\n").as_bytes()).ok()
}

/// The bytes of a field that occurs exactly once.
fn only_field(mut message: &[u8], number: u64) -> Option<&[u8]> {
    let mut found = None;
    for _ in 0..FIELDS_MAX {
        if message.is_empty() {
            return found;
        }
        let tag = varint(&mut message)?;
        let length = match tag & 7 {
            0 => varint(&mut message).map(|_| 0)?,
            1 => 8,
            2 => usize::try_from(varint(&mut message)?).ok()?,
            5 => 4,
            _ => return None,
        };
        let (value, rest) = message.split_at_checked(length)?;
        if tag >> 3 == number && found.replace(value).is_some() {
            return None;
        }
        message = rest;
    }
    None
}

fn varint(bytes: &mut &[u8]) -> Option<u64> {
    let length = bytes.iter().take(10).position(|byte| *byte < 0x80)? + 1;
    let (digits, rest) = bytes.split_at(length);
    *bytes = rest;
    Some(digits.iter().rev().fold(0, |value, byte| (value << 7) | u64::from(byte & 0x7f)))
}
