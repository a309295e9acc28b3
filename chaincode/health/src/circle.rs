//! A circle is a channel of one insurer and one hospital, for their claims (decision 31). Its name tells from which channel it stems.

use crate::ids::Id;

const MARK: &str = "-circle-";

/// The name of a circle of `parent`; outsiders cannot guess it if they cannot guess `secret`.
pub fn name(parent: &str, secret: &Id) -> String {
    format!("{parent}{MARK}{secret}")
}

/// The channel of which `channel` is a circle, if it is one.
pub fn parent(channel: &str) -> Option<&str> {
    let (parent, secret) = channel.rsplit_once(MARK)?;
    Id::new(secret).map(|_| parent)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_circle_is_told_by_its_whole_name() {
        let circle = name("care", &Id::new("a".repeat(32)).unwrap());
        assert_eq!(parent(&circle), Some("care"));
        assert_eq!([parent("care"), parent("care-circle-1")], [None, None]);
    }
}
