//! Codes, and what people call them.

use serde::Serialize;
use serde_json::Value;

use super::{clean, joined};
use crate::resource::{items, word};
use crate::tables::{ABSENT_SYSTEMS, GENERAL, SYSTEMS};

/// One coding of a concept.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct Code {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) system: String,
    pub(crate) code: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) display: String,
}

impl Code {
    pub(crate) const LOINC: &str = crate::tables::LOINC;
    pub(crate) const SNOMED: &str = crate::tables::SNOMED;
    pub(crate) const RXNORM: &str = crate::tables::RXNORM;
    pub(crate) const ATC: &str = crate::tables::ATC;

    /// None for a coding that only says "unknown".
    pub(super) fn of(coding: &Value) -> Option<Self> {
        let (system, code) = (word(coding, "system").trim(), coding["code"].as_str()?.trim());
        if is_absent(coding) {
            return None;
        }
        let bare =
            ["urn:oid:", "http://", "https://"].iter().find_map(|it| system.strip_prefix(it));
        let bare = bare.unwrap_or(system).trim_end_matches('/');
        let known = SYSTEMS.iter().find(|(_, spellings)| spellings.contains(&bare));
        let system = known.map_or(system, |(uri, _)| uri).to_owned();
        Some(Self { system, code: code.to_owned(), display: clean(word(coding, "display")) })
    }

    /// `system|code`.
    pub(crate) fn token(&self) -> String {
        format!("{}|{}", self.system, self.code)
    }

    /// For a code without a name: `oral`, or `code 7980 (rxnorm)` if it is no word.
    fn bare(&self) -> String {
        let system = self.system.rsplit('/').next().filter(|it| !it.is_empty());
        let system = system.map(|it| format!(" ({})", if it == "sct" { "SNOMED CT" } else { it }));
        match self.code.contains(|it: char| it.is_ascii_digit()) {
            true => clean(&format!("code {}{}", self.code, system.unwrap_or_default())),
            false => clean(&self.code),
        }
    }

    /// Whether it can stand on different things. That includes a placeholder in a system whose codes are numbers.
    pub(crate) fn is_general(&self) -> bool {
        let is_placeholder = [Self::LOINC, Self::SNOMED, Self::RXNORM]
            .contains(&self.system.as_str())
            && !self.code.contains(|it| matches!(it, '1'..='9'));
        is_placeholder || self.is_broad()
    }

    /// Whether it identifies one thing. A code means nothing without its system.
    pub(crate) fn is_specific(&self) -> bool {
        !self.system.is_empty() && !self.is_general()
    }

    fn is_broad(&self) -> bool {
        GENERAL.iter().any(|(system, codes)| self.system == *system && codes.contains(&&*self.code))
    }
}

/// The codes of a CodeableConcept, the specific ones first.
pub(crate) fn codes(concept: &Value) -> Vec<Code> {
    let mut codes = Vec::from_iter(items(&concept["coding"]).iter().filter_map(Code::of));
    codes.sort_by_key(Code::is_general);
    codes
}

/// A concept's text, or else its display names, or else its code. Empty if it has none.
pub(crate) fn concept_name(concept: &Value) -> String {
    let text = clean(concept["text"].as_str().or_else(|| concept.as_str()).unwrap_or_default());
    let codes = codes(concept);
    let displayed = || codes.iter().map(|it| it.display.clone()).find(|it| !it.is_empty());
    // A coding may have a display name and no code.
    let uncoded = || {
        let mut codings = items(&concept["coding"]).iter().filter(|it| !is_absent(it));
        codings.find_map(|it| it["display"].as_str()).map(clean)
    };
    let named = Some(text).filter(|it| !it.is_empty()).or_else(displayed).or_else(uncoded);
    named.unwrap_or_else(|| joined(codes.iter().map(Code::bare), ", "))
}

/// The display names that say something which `name` does not: `Left knee` beside the text `Knee`.
pub(crate) fn other_name(concept: &Value, name: &str) -> String {
    let mut said = name.to_lowercase();
    let mut is_new = |display: &String| {
        let display = display.to_lowercase();
        let is_new = !said.contains(&display);
        said.push_str(&display);
        is_new
    };
    let displays = codes(concept).into_iter().filter(|it| !it.is_broad()).map(|it| it.display);
    joined(displays.filter(|it| is_new(it)), ", ")
}

fn is_absent(coding: &Value) -> bool {
    coding["code"] == "UNK"
        || ABSENT_SYSTEMS.iter().any(|end| word(coding, "system").ends_with(end))
}
