//! Who vouches for practitioners, and where somebody is at home.

use aws_lc_rs::hmac;
use carecord_health::ids::{Commitment, MspId};

use crate::health::calls;
use crate::{Contract, Error};

const CONTACT: &[u8] = b"carecord-contact-v1";

/// Under what a telephone number or address is found: an HMAC under the pepper that the organisations share.
///
/// Spaces and the usual separators of numbers do not count, nor do capitals.
pub fn contact_index(pepper: &[u8; 32], contact: &str) -> Commitment {
    let separator = |c: char| c.is_whitespace() || (!contact.contains('@') && "-./()".contains(c));
    let plain: String =
        contact.chars().filter(|c| !separator(*c)).flat_map(char::to_lowercase).collect();
    let key = hmac::Key::new(hmac::HMAC_SHA256, pepper);
    let tag = hmac::sign(&key, &[CONTACT, plain.as_bytes()].concat());
    Commitment::new(hex::encode(tag.as_ref())).expect("32 bytes are 64 hex digits")
}

/// Which hospital to ask for somebody with this contact; some hospital also if nobody has it.
pub async fn locate(admin: &Contract, index: &Commitment) -> Result<MspId, Error> {
    Ok(calls::identity::locate(index).send_as_routed(admin).await?.home)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_contact_is_found_however_it_is_written_and_under_one_pepper_only() {
        let index = |contact| contact_index(&[7; 32], contact);
        assert_eq!(index("+43 (1) 234-56.7"), index("+431234567"));
        assert_eq!(index("Jane.Roe@example.org "), index("jane.roe@example.org"));
        assert_ne!(index("jane.roe@example.org"), index("janeroe@example.org"));
        assert_ne!(index("+431234567"), contact_index(&[8; 32], "+431234567"));
        assert_ne!(index("+431234567"), index("+4312345678"));
    }
}
