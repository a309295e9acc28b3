//! Limits on the texts that callers give. A refusal never quotes the text.

use carecord_chaincode::{ContractError, codes};

/// Longest claim number, member number, provider identifier or reason.
pub const TEXT_BYTES_MAX: usize = 500;
/// Longest bank reference.
pub const REFERENCE_BYTES_MAX: usize = 64;
/// The shortest is an empty content's header and tag.
const SEALED_DIGITS: std::ops::RangeInclusive<usize> = 48..=128 << 10;

pub(super) fn check_name(text: &str, at: &str) -> Result<(), ContractError> {
    if text.trim().is_empty() || text.len() > TEXT_BYTES_MAX {
        return Err(codes::VALUE
            .because(format!("this text must have 1 to {TEXT_BYTES_MAX} bytes"))
            .at(at));
    }
    Ok(())
}

pub(super) fn check_reference(reference: Option<&str>, at: &str) -> Result<(), ContractError> {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b" ./:_-+#".contains(&byte);
    if reference.is_none_or(|it| {
        !it.trim().is_empty() && it.len() <= REFERENCE_BYTES_MAX && it.bytes().all(is_allowed)
    }) {
        return Ok(());
    }
    let reason = format!(
        "a bank reference has 1 to {REFERENCE_BYTES_MAX} letters, digits, spaces or ./:_-+#"
    );
    Err(codes::VALUE.because(reason).at(at))
}

/// Refuses a value that is not a ciphertext in hexadecimal, so that no code reaches the ledger in the clear.
pub(super) fn check_sealed(sealed: Option<&str>, at: &str) -> Result<(), ContractError> {
    let is_hex = |text: &str| text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    if sealed.is_none_or(|text| SEALED_DIGITS.contains(&text.len()) && is_hex(text)) {
        return Ok(());
    }
    Err(codes::VALUE.because("this must be a ciphertext of at most 64 KiB, in hexadecimal").at(at))
}
