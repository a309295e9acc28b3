//! What a list shows of a record, sealed under the first half of its data key (decision 32).
//!
//! Format 1: a version byte, a nonce of 12 bytes, then the card's JSON under AES-256-GCM, bound to record and version.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::hmac;
use carecord_sealing::CARD_KEY_BYTES;
use serde::{Deserialize, Serialize};

use crate::seal::{Binding, DataKey, Error};

/// Of each of a card's texts.
pub const LETTERS_MAX: usize = 200;
const FORMAT: u8 = 1;
/// A card is filled up with blanks to a multiple of this, so that its length tells little.
const STEP_BYTES: usize = 256;

/// A record's card.
#[derive(Clone, Debug, Eq, Serialize, Deserialize)]
pub struct Card {
    title: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    date: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    source: Option<String>,
    /// The vaults report this. It is not part of the encrypted card.
    #[serde(skip)]
    pub(crate) retitled: bool,
}

impl PartialEq for Card {
    fn eq(&self, Self { title, kind, date, source, retitled: _ }: &Self) -> bool {
        (&self.title, &self.kind, &self.date, &self.source) == (title, kind, date, source)
    }
}

/// Why texts make no card.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Unfit {
    /// Its title is blank.
    #[error("a card needs a title")]
    Title,
    /// A text is too long, or has control characters.
    #[error("a card's texts have one line of at most {LETTERS_MAX} letters")]
    Text,
    /// Its date is no day.
    #[error("a record's date must be a day, written YYYY-MM-DD")]
    Date,
}

impl Card {
    /// `kind` is a word such as `result` or `letter`, `date` the day of what it is about, `source` where it comes from.
    pub fn new(
        title: String,
        kind: Option<String>,
        date: Option<String>,
        source: Option<String>,
    ) -> Result<Self, Unfit> {
        Self { title, kind, date, source, retitled: false }.checked()
    }

    /// What the record is called.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Whether the patient has given this card to a record that somebody else wrote.
    pub fn is_retitled(&self) -> bool {
        self.retitled
    }

    /// What sort of record it is.
    pub fn kind(&self) -> Option<&str> {
        self.kind.as_deref()
    }

    /// The same, with what `before` says where this one is silent.
    pub fn over(self, before: Self) -> Self {
        let Self { title, kind, date, source, retitled } = self;
        Self {
            title,
            kind: kind.or(before.kind),
            date: date.or(before.date),
            source: source.or(before.source),
            retitled,
        }
    }

    /// Seals it for one version of a record.
    pub fn seal(&self, key: &DataKey, binding: Binding<'_>) -> Result<Vec<u8>, Error> {
        let mut nonce = [0; NONCE_LEN];
        getrandom::fill(&mut nonce).map_err(|_| Error::NoRandomness)?;
        let mut body = serde_json::to_vec(self).expect("texts have a JSON form");
        body.resize(body.len().next_multiple_of(STEP_BYTES), b' ');
        let (once, bound) = (Nonce::assume_unique_for_key(nonce), binding.associated_data());
        let sealed =
            key_of(key.as_bytes())?.seal_in_place_append_tag(once, Aad::from(bound), &mut body);
        sealed.map(|()| [&[FORMAT], &nonce[..], &body].concat()).map_err(|_| Error::TooLong)
    }

    /// Opens a card with the data key, or with its first half.
    pub fn open(key: &[u8], binding: Binding<'_>, sealed: &[u8]) -> Result<Self, Error> {
        let (&format, rest) = sealed.split_first().ok_or(Error::Truncated)?;
        if format != FORMAT {
            return Err(Error::UnknownFormat(format));
        }
        let (nonce, body) = rest.split_first_chunk().ok_or(Error::Truncated)?;
        let (once, mut body) = (Nonce::assume_unique_for_key(*nonce), body.to_vec());
        let text =
            key_of(key)?.open_in_place(once, Aad::from(binding.associated_data()), &mut body);
        let card = text.ok().and_then(|text| serde_json::from_slice::<Self>(text).ok());
        card.and_then(|card| card.checked().ok()).ok_or(Error::NotAuthentic)
    }

    fn checked(self) -> Result<Self, Unfit> {
        let is_line = |text: &String| {
            text.chars().count() <= LETTERS_MAX && !text.chars().any(char::is_control)
        };
        let format = time::macros::format_description!("[year]-[month]-[day]");
        let is_day = |date: &String| date.len() == 10 && time::Date::parse(date, format).is_ok();
        if self.title.trim().is_empty() {
            return Err(Unfit::Title);
        }
        if !std::iter::once(&self.title).chain(&self.kind).chain(&self.source).all(is_line) {
            return Err(Unfit::Text);
        }
        if self.date.iter().all(is_day) { Ok(self) } else { Err(Unfit::Date) }
    }
}

fn key_of(data_key: &[u8]) -> Result<LessSafeKey, Error> {
    let half = data_key.get(..CARD_KEY_BYTES).ok_or(Error::NotAuthentic)?;
    let key = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, half), b"carecord-card-v1");
    UnboundKey::new(&AES_256_GCM, key.as_ref())
        .map(LessSafeKey::new)
        .map_err(|_| Error::NotAuthentic)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: Binding<'_> = Binding { record_id: "record", version: 1 };

    fn titled(title: &str) -> Result<Card, Unfit> {
        Card::new(title.to_owned(), None, None, None)
    }

    #[test]
    fn a_card_opens_with_half_its_data_key_and_for_no_other_version() {
        let (key, card) = (DataKey::random().unwrap(), titled("Blood count").unwrap());
        let (sealed, half) = (card.seal(&key, FIRST).unwrap(), &key.as_bytes()[..CARD_KEY_BYTES]);
        assert_eq!(Card::open(half, FIRST, &sealed), Ok(card));
        assert_eq!(
            Card::open(half, Binding { version: 2, ..FIRST }, &sealed),
            Err(Error::NotAuthentic)
        );
    }

    #[test]
    fn a_new_title_keeps_the_date() {
        let dated =
            |title: &str| Card::new(title.into(), None, Some("2020-01-31".into()), None).unwrap();
        assert_eq!(titled("new").unwrap().over(dated("old")), dated("new"));
    }

    #[test]
    fn a_short_title_and_a_long_one_are_sealed_to_the_same_length() {
        let key = DataKey::random().unwrap();
        let length = |title: &str| titled(title).unwrap().seal(&key, FIRST).unwrap().len();
        assert_eq!(length("HIV"), length(&"x".repeat(LETTERS_MAX)));
    }

    #[test]
    fn no_card_has_a_blank_title_a_command_to_the_terminal_or_a_day_that_never_was() {
        assert_eq!(titled(" "), Err(Unfit::Title));
        assert_eq!(titled("a\u{1b}[2J"), Err(Unfit::Text));
        assert_eq!(titled(&"🩺".repeat(LETTERS_MAX + 1)), Err(Unfit::Text));
        assert_eq!(Card::new("a".into(), None, Some("2026-02-30".into()), None), Err(Unfit::Date));
    }
}
