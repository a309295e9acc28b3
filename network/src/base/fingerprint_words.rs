//! Twelve words for a hash, to be read aloud: 128 bits of Argon2id and a checksum, from the list of BIP-39.
//!
//! Whoever makes a file could search for two with the same words, so fewer would not do.

use carecord_proto::block;
use carecord_proto::common::Block;
use carecord_sdk::keys::{WORDS, Words};

use crate::codes::Code;
use crate::error::{Failure, Outcome};

const SALT: &[u8] = b"carecord.words/v1";

/// The words of a channel: those of its first block.
pub fn of_block(first: &Block) -> Outcome<String> {
    of(&block::header_hash(&first.header.clone().unwrap_or_default()))
}

pub(crate) fn of(bytes: &[u8]) -> Outcome<String> {
    let stretched =
        carecord_ca::stretch(bytes, SALT).map_err(|error| Failure::new(Code::Words, error))?;
    let mut entropy = [0; 16];
    entropy.copy_from_slice(&stretched[..16]);
    Ok(Words::from_entropy(&entropy).to_text().to_string())
}

/// The words in what somebody has typed: capitals, commas and numbers do no harm.
pub fn typed(text: &str) -> Outcome<Vec<String>> {
    let words = text.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty());
    let words = Vec::from_iter(words.map(str::to_lowercase));
    if words.len() != WORDS {
        let cause = format!("{} words were given, but {WORDS} are needed", words.len());
        return Err(Failure::new(Code::Words, cause)
            .hint("type all of them in one line, or give them with --words"));
    }
    Ok(words)
}

/// Fails unless what was `heard` is `own`.
pub fn compare(own: &str, heard: &str) -> Outcome<()> {
    let heard = typed(heard)?;
    let Some(at) = own.split(' ').zip(&heard).position(|(own, heard)| own != heard) else {
        return Ok(());
    };
    let cause =
        format!("these are not the words of this file (they differ from word {} on)", at + 1);
    Err(Failure::new(Code::Words, cause).hint(match Words::parse(&heard.join(" ")) {
        Ok(_) => {
            "nothing was done. One of you has a different draft: agree on one file, and compare again"
        }
        Err(_) => "nothing was done. A word was misheard or mistyped: have the words read out again",
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_compared_however_they_are_typed_and_a_slip_is_told_from_another_file() {
        let (own, other) = (of(b"one").unwrap(), of(b"other").unwrap());
        compare(&own, &format!(" 1. {}\r\n", own.to_uppercase().replace(' ', ",  "))).unwrap();
        assert!(compare(&own, &other).unwrap_err().to_string().contains("different draft"));
        let slip = compare(&own, &format!("{own}x")).unwrap_err().to_string();
        assert!(slip.contains("from word 12 on") && slip.contains("mistyped"), "{slip}");
        assert!(compare(&own, "").unwrap_err().to_string().contains("0 words"));
    }
}
