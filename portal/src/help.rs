//! The table `[help]` of `portal.toml`: how people reach this portal's hospital.

use serde::{Deserialize, Serialize};

/// Emergency and service numbers have three digits, and E.164 allows 15.
const PHONE_DIGITS: std::ops::RangeInclusive<usize> = 3..=15;

/// Anybody can read it, as on a letterhead.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Help {
    /// As people write it. The pages dial its digits.
    phone: String,
    /// When somebody answers, as free text.
    hours: Option<String>,
    /// The hospital's own help page.
    link: Option<String>,
}

impl Help {
    pub(crate) fn checked(self) -> Result<Self, &'static str> {
        if !can_be_dialled(&self.phone) {
            Err(
                "`phone` must be one number, such as \"+44 20 7946 0000\". Leave out \"(0)\", and put an extension into `hours`",
            )
        } else if self.link.as_ref().is_some_and(|link| !link.starts_with("https://")) {
            Err("`link` must begin with https://")
        } else {
            Ok(self)
        }
    }
}

/// The trunk prefix in "+44 (0)20" would be dialled too, and reach another number.
fn can_be_dialled(phone: &str) -> bool {
    let number = phone.strip_prefix('+').unwrap_or(phone);
    let is_plain = number.chars().all(|sign| sign.is_ascii_digit() || " -./()".contains(sign));
    let digits = number.chars().filter(char::is_ascii_digit).count();
    is_plain && PHONE_DIGITS.contains(&digits) && !number.contains("(0)")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Help, &'static str> {
        toml::from_str::<Help>(text).unwrap().checked()
    }

    #[test]
    fn a_phone_number_is_accepted_only_if_its_digits_are_the_number() {
        for phone in ["+44 20 7946 0000", "(202) 555-0100", "030/23125-000", "116117"] {
            assert!(read(&format!("phone = '{phone}'")).is_ok(), "{phone}");
        }
        for phone in ["", "+44 (0)20 7946 0000", "555-0100 ext. 4", "1-800-EXAMPLE", "1+2+3"] {
            assert!(read(&format!("phone = '{phone}'")).unwrap_err().contains("phone"), "{phone}");
        }
    }

    #[test]
    fn the_link_needs_tls() {
        assert!(read("phone = '111'\nlink = 'https://help.example'").is_ok());
        assert!(read("phone = '111'\nlink = 'http://help.example'").unwrap_err().contains("link"));
    }
}
