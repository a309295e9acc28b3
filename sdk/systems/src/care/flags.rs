//! A laboratory's interpretation of a result. A code counts only with HL7's system, and then outranks the words beside it.

use serde_json::Value;

use super::drugs::{has_phrase, words};
use super::text::{codes, concept_name, joined, other_name};

/// HL7's ObservationInterpretation codes, the most urgent first.
const FLAGS: [(&str, &str); 27] = [
    ("HH", "critically high"),
    ("LL", "critically low"),
    ("AA", "critically abnormal"),
    ("HU", "very high"),
    ("LU", "very low"),
    ("H", "high"),
    ("L", "low"),
    ("HX", "above the threshold"),
    ("LX", "below the threshold"),
    ("A", "abnormal"),
    (">", "above the measurable range"),
    ("<", "below the measurable range"),
    ("U", "significantly increased"),
    ("D", "significantly decreased"),
    ("POS", "positive"),
    ("DET", "detected"),
    ("RR", "reactive"),
    ("R", "resistant"),
    ("NS", "not susceptible"),
    ("I", "intermediate"),
    ("IND", "indeterminate"),
    ("E", "equivocal"),
    ("NEG", "negative"),
    ("ND", "not detected"),
    ("NR", "non-reactive"),
    ("S", "susceptible"),
    ("N", "normal"),
];
/// Parts of the URIs and OIDs under which HL7 has published those codes, in lower case.
const FLAG_SYSTEMS: [&str; 6] = [
    "observationinterpretation",
    "observation-interpretation",
    "v2-0078",
    "v2/0078",
    "2.16.840.1.113883.5.83",
    "2.16.840.1.113883.12.78",
];
const CRITICAL_CODES: [&str; 3] = ["HH", "LL", "AA"];
const CRITICAL_WORDS: &str = "critical,critically,panic,kritisch";
const NOT_CRITICAL: &str = "not critical,not critically,non critical,no critical,no panic,not panic,not a critical,nicht kritisch";
/// Codes that the word "critical" beside them makes more precise. It contradicts the others.
const ABNORMAL_CODES: [&str; 12] =
    ["H", "L", "HU", "LU", "HX", "LX", "A", ">", "<", "POS", "DET", "RR"];
/// A flag without HL7's code is understood if it has one of these words.
const FLAG_WORDS: &str = "critical,critically,panic,high,low,normal,abnormal,above,below,elevated,raised,increased,decreased,\
    positive,negative,detected,reactive,resistant,susceptible,sensitive,intermediate,indeterminate,equivocal,within";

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
