//! A laboratory's interpretation of a result. A code counts only with HL7's system, and then outranks the words beside it.

use serde_json::Value;

use super::drugs::{has_phrase, words};
use super::text::{codes, concept_name, joined, other_name};
use crate::tables::{
    ABNORMAL_CODES, CRITICAL_CODES, CRITICAL_WORDS, FLAG_SYSTEMS, FLAG_WORDS, FLAGS, NOT_CRITICAL,
};

pub(super) struct Flag {
    pub(super) text: String,
    pub(super) is_critical: bool,
    pub(super) is_understood: bool,
}

impl Flag {
    /// The meaning of the standard code, and the laboratory's own words if they say something else.
    pub(super) fn of(concept: &Value) -> Self {
        let (own, all) = (concept_name(concept), codes(concept));
        let is_standard =
            |system: &str| FLAG_SYSTEMS.iter().any(|it| system.to_lowercase().contains(it));
        let has = |code: &str| all.iter().any(|it| it.code == code && is_standard(&it.system));
        let said = joined([own.clone(), other_name(concept, &own)], ", ");
        let says_critical = has_phrase(&said, CRITICAL_WORDS) && !has_phrase(&said, NOT_CRITICAL);
        let Some((code, meaning)) = FLAGS.iter().find(|(code, _)| has(code)) else {
            let is_understood = has_phrase(&said, FLAG_WORDS);
            // A bare HH may mean something else, but to ignore it would be the worse mistake.
            let is_critical = says_critical
                || words(&said).any(|it| CRITICAL_CODES.contains(&&*it.to_uppercase()));
            let text = if is_understood || said.is_empty() {
                said
            } else {
                format!("{said} (flag not understood)")
            };
            return Self { text, is_critical, is_understood };
        };
        let adds_nothing = own.split(", ").all(|part| all.iter().any(|it| it.code == part))
            || own
                .to_lowercase()
                .split(' ')
                .all(|word| meaning.split(' ').any(|it| it.starts_with(word)));
        Self {
            text: if adds_nothing { (*meaning).to_owned() } else { format!("{meaning} ({own})") },
            is_critical: CRITICAL_CODES.contains(code)
                || (says_critical && ABNORMAL_CODES.contains(code)),
            is_understood: true,
        }
    }
}
