//! The data types of entries, and the references from entries into the text.

use std::cell::Cell;
use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::narrative::{self, one_line};
use super::xml::Element;
use crate::fhir::{self, add_note, first, joined};
use crate::time::Clock;

/// Most bytes of text that a document's references may yield. Many references to one long text would multiply it.
const REFERRED_BYTES_MAX: usize = 32 << 20;
/// Display names that only spell out a null flavour.
const NULL_NAMES: [&str; 14] = [
    "ni",
    "no information",
    "unk",
    "unknown",
    "na",
    "n/a",
    "not applicable",
    "oth",
    "other",
    "not asked",
    "not available",
    "not specified",
    "null",
    "unspecified",
];

pub(super) struct Reader<'a> {
    pub(super) clock: Clock<'a>,
    /// When the document was written.
    pub(super) written: Option<i64>,
    /// The text of each element by its `ID`. An `ID` that several texts share leads nowhere.
    texts: BTreeMap<&'a str, String>,
    referred_bytes: Cell<usize>,
}

/// A resource without its id and its subject.
pub(super) struct Entry {
    pub(super) resource: Value,
    /// Equal in the entries of a later document that take its place. None if nothing can.
    pub(super) item: Option<String>,
    /// The position of the entry that it belongs to, among those of its section.
    pub(super) parent: Option<usize>,
    /// Whether it only holds other entries, and so goes when they all do.
    pub(super) is_panel: bool,
}

/// Why a statement is left to the text.
pub(super) type Unread = &'static str;
/// Such an entry stays, because the chart's checks can use its code.
pub(super) const ONLY_A_CODE: Unread = "an entry has only a code, so its name is in the text";

impl<'a> Reader<'a> {
    pub(super) fn new(root: &'a Element, clock: Clock<'a>) -> Self {
        let written = clock.rank(root.at("effectiveTime").known("value"));
        let mut reader =
            Self { clock, written, texts: BTreeMap::new(), referred_bytes: Cell::new(0) };
        reader.index(root);
        reader
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.referred_bytes.get() > REFERRED_BYTES_MAX
    }

    /// An element's own text, or else the text that it refers to.
    pub(super) fn text(&self, element: &Element) -> String {
        let own = one_line(&element.own_text());
        if !own.is_empty() || self.is_exhausted() {
            return own;
        }
        let target = element.at("reference").get("value").trim_start_matches('#');
        let text = self.texts.get(target).cloned().unwrap_or_default();
        self.referred_bytes.set(self.referred_bytes.get() + text.len());
        text
    }

    /// The name of a code. Its display name counts first, because vendors put other things into `originalText`, such as a dose.
    pub(super) fn name(&self, code: &Element) -> String {
        let own = if code.is_null() { "" } else { display(code) };
        // "Unknown" and "other" are the true names of some codes.
        let is_vague = NULL_NAMES.contains(&code.get("displayName").to_lowercase().as_str());
        let is_coded = codings(code).next().is_some_and(|own| std::ptr::eq(own, code));
        let is_true = is_vague && is_coded && !code.get("displayName").eq_ignore_ascii_case("null");
        let last = if is_true { code.get("displayName") } else { display(code) };
        first([own, &self.other_name(code), last])
    }

    /// The name of an allergen or a drug. Without a code its own name counts first, because the code's text may only say so.
    pub(super) fn substance(&self, entity: &Element) -> String {
        let code = entity.at("code");
        let mut names = [self.name(code), self.text(entity.at("name"))];
        if codings(code).next().is_none() {
            names.reverse();
        }
        first(names)
    }

    /// The name that a code has in its author's words or in a translation.
    pub(super) fn other_name(&self, code: &Element) -> String {
        let mut names = vec![self.text(code.at("originalText"))];
        for other in code.all("translation") {
            names.extend((!other.is_null()).then(|| display(other).to_owned()));
        }
        names.extend(code.all("translation").map(|other| self.text(other.at("originalText"))));
        first(names)
    }

    /// A CodeableConcept. A null flavour never becomes a code.
    pub(super) fn concept(&self, code: &Element) -> Value {
        let coding = |code: &Element| json!({"system": fhir::system(code.get("codeSystem")), "code": code.get("code"), "display": display(code)});
        fhir::pruned(
            json!({"coding": Value::from_iter(codings(code).map(coding)), "text": self.name(code)}),
        )
    }

    /// Notes the author's own words for a code, if they say more than its name.
    pub(super) fn note_wording(&self, resource: &mut Value, code: &Element, name: &str) {
        let own = self.text(code.at("originalText"));
        if !name.to_lowercase().contains(&own.to_lowercase()) {
            add_note(resource, &format!("In the document: {own}"));
        }
    }

    /// Notes the comments on a statement.
    pub(super) fn note_comments(&self, resource: &mut Value, statement: &Element) {
        for (_, act) in statement.related("act").filter(|(_, act)| !act.is_negated()) {
            if matches!(act.at("code").get("code"), "48767-8" | "34109-9") {
                add_note(resource, &self.text(act.at("text")));
            }
        }
    }

    pub(super) fn time(&self, element: &Element) -> Option<String> {
        self.clock.date_time(element.known("value"))
    }

    /// The point in time of an `effectiveTime`, or else its beginning.
    pub(super) fn start(&self, time: &Element) -> Option<String> {
        self.time(time)
            .or_else(|| self.time(time.at("low")))
            .or_else(|| self.time(time.at("center")))
    }

    /// Whether the end of an `effectiveTime` had come when the document was written. None if it has no end.
    pub(super) fn has_ended(&self, time: &Element) -> Option<bool> {
        let end = self.clock.rank(time.at("high").known("value"))?;
        Some(self.written.is_none_or(|written| end <= written))
    }

    /// The value and the unit of a physical quantity. One that is not in UCUM is in its translation.
    pub(super) fn amount(&self, quantity: &Element) -> (String, String) {
        let translation = quantity.at("translation");
        let own_unit = Some(quantity.get("unit")).filter(|unit| *unit != "1").unwrap_or_default();
        let other_unit = first([
            self.text(translation.at("originalText")),
            translation.get("displayName").to_owned(),
            translation.get("code").to_owned(),
        ]);
        let own = quantity.known("value");
        let other = translation.get("value");
        match own {
            "" => (other.to_owned(), other_unit),
            _ if own_unit.is_empty() && (other.is_empty() || other == own) => {
                (own.to_owned(), other_unit)
            }
            _ => (own.to_owned(), own_unit.to_owned()),
        }
    }

    pub(super) fn amount_text(&self, quantity: &Element) -> String {
        let (value, unit) = self.amount(quantity);
        if value.is_empty() { value } else { joined([value, unit], " ") }
    }

    /// A Quantity. Null unless its value is a number.
    pub(super) fn quantity(&self, quantity: &Element) -> Value {
        let (value, unit) = self.amount(quantity);
        fhir::number(&value).map(|value| json!({"value": value, "unit": unit})).unwrap_or_default()
    }

    fn index(&mut self, element: &'a Element) {
        let id = element.get("ID");
        if !id.is_empty() {
            let text = narrative::plain(element);
            let known = self.texts.entry(id).or_insert_with(|| text.clone());
            if *known != text {
                known.clear();
            }
        }
        element.children().for_each(|child| self.index(child));
    }
}

impl Entry {
    /// An allergy, a drug or a problem. A later document's statement about the same thing takes its place.
    pub(super) fn standing(resource: Value, concept: &Value, qualifier: &str) -> Self {
        let code = fhir::text(&concept["coding"][0]["code"]);
        let item = format!("{code} {} {qualifier}", fhir::text(&concept["text"]).to_lowercase());
        Self { resource, item: Some(item), parent: None, is_panel: false }
    }
}

/// A code's display name. Empty if it is a placeholder, such as "null", "????" or the digits of the code itself.
fn display(code: &Element) -> &str {
    let name = code.get("displayName");
    let is_placeholder = NULL_NAMES.contains(&name.to_lowercase().as_str())
        || !name.contains(|letter: char| letter.is_alphanumeric() || "+-".contains(letter))
        || (name == code.get("code") && !name.contains(char::is_alphabetic) && name.len() > 4);
    // In a local code system, "Na" is sodium.
    if is_placeholder && !matches!(name, "Na" | "Ni") { "" } else { name }
}

/// A code and its translations, without those that are null.
pub(super) fn codings(code: &Element) -> impl Iterator<Item = &Element> {
    let is_real = |code: &&Element| {
        !["", "unk", "unknown", "null"].contains(&code.known("code").to_lowercase().as_str())
            && code.get("codeSystem") != "2.16.840.1.113883.5.1008"
    };
    [code].into_iter().chain(code.all("translation")).filter(is_real)
}

/// Refuses a statement that is about another person, or is no record of a fact.
pub(super) fn check_statement(statement: &Element, moods: &[&str]) -> Result<(), Unread> {
    if statement.at("subject").exists() {
        return Err("an entry is about another person");
    }
    let mood = statement.get("moodCode");
    if mood.is_empty() || moods.contains(&mood) {
        Ok(())
    } else {
        Err("an entry is a goal, a risk or a proposal")
    }
}
