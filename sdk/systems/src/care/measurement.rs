//! The value of a result or of one of its components, with the laboratory's flag and range.

use serde::Serialize;
use serde_json::Value;

use super::decimal::Decimal;
use super::drugs::words;
use super::text::{
    Code, Writer, choice, clean, codes, concept_name, joined, other_name, quantity, stem,
};
use crate::resource::{items, texts, word};

/// HL7's ObservationInterpretation codes that are common and cryptic.
const FLAGS: [(&str, &str); 19] = [
    ("HH", "critically high"),
    ("LL", "critically low"),
    ("AA", "critically abnormal"),
    ("HU", "very high"),
    ("LU", "very low"),
    ("H", "high"),
    ("L", "low"),
    ("A", "abnormal"),
    ("N", "normal"),
    (">", "above the measurable range"),
    ("<", "below the measurable range"),
    ("POS", "positive"),
    ("NEG", "negative"),
    ("DET", "detected"),
    ("ND", "not detected"),
    ("IND", "indeterminate"),
    ("R", "resistant"),
    ("I", "intermediate"),
    ("S", "susceptible"),
];
const CRITICAL_WORDS: [&str; 3] = ["critical", "critically", "panic"];

#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Measurement {
    /// Empty if there is no value.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) value: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) quantity: Option<Quantity>,
    /// The source's own interpretation.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) flag: String,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) critical: bool,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) range: String,
    /// `above` or `below`. Computed only if the source gives no flag, and one range in the value's own unit.
    #[serde(rename = "outsideRange", skip_serializing_if = "Option::is_none")]
    pub(super) outside_range: Option<&'static str>,
}

/// A value that can be plotted.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Quantity {
    pub(super) value: Decimal,
    /// The UCUM code if there is one, so that equal units compare equal.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) unit: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) comparator: String,
}

#[derive(Clone, Debug, Serialize)]
pub(super) struct Component {
    pub(super) name: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) codes: Vec<Code>,
    #[serde(flatten)]
    pub(super) measurement: Measurement,
    /// Its other fields, such as why it has no value.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) remark: String,
}

impl Measurement {
    pub(super) fn covers(field: &str) -> bool {
        ["value", "conclusion", "interpretation", "referenceRange"].contains(&stem(field))
    }

    pub(super) fn of(writer: &Writer<'_>, part: &Value) -> Self {
        let values = part.as_object().into_iter().flatten();
        let values = values.filter(|(field, _)| matches!(stem(field), "value" | "conclusion"));
        let values = values.filter(|(field, it)| *field != "valueQuantity" || !is_only_unit(it));
        let quantity = choice(part, "value").and_then(|(_, it)| Quantity::of(it));
        let flag = joined(items(&part["interpretation"]).iter().map(flag), ", ");
        let ranges = items(&part["referenceRange"]);
        Self {
            value: joined(values.map(|(_, it)| writer.text(it)), "; "),
            critical: is_critical(&flag),
            range: joined(ranges.iter().map(|it| writer.text(it)), " or "),
            outside_range: quantity
                .as_ref()
                .filter(|_| flag.is_empty())
                .and_then(|it| it.outside(ranges)),
            quantity,
            flag,
        }
    }

    /// `6.9 mmol/L, CRITICALLY HIGH, range 3.5 to 5.1`.
    pub(super) fn text(&self) -> String {
        let flag = if self.critical { self.flag.to_uppercase() } else { self.flag.clone() };
        let outside = self.outside_range.map(|it| format!("{it} the range"));
        let range = (!self.range.is_empty()).then(|| format!("range {}", self.range));
        joined([self.value.clone(), flag].into_iter().chain(outside).chain(range), ", ")
    }
}

impl Quantity {
    fn of(value: &Value) -> Option<Self> {
        let number = Decimal::of(if value.is_number() { value } else { &value["value"] })?;
        let unit = clean(value["code"].as_str().unwrap_or_else(|| word(value, "unit")));
        Some(Self { value: number, unit, comparator: clean(word(value, "comparator")) })
    }

    fn outside(&self, ranges: &[Value]) -> Option<&'static str> {
        let [range] = ranges else { return None };
        // Only the first word counts, because "0.6 to 1.2, toxic above 1.5" describes a normal range.
        let label = words(word(range, "text")).next().unwrap_or_default();
        let is_normal = !matches!(label.as_str(), "toxic" | "critical" | "panic" | "abnormal")
            && range.get("type").is_none_or(|it| {
                texts(it, "coding.code").contains(&"normal")
                    || concept_name(it).to_lowercase().starts_with("normal")
            });
        let bound = |name: &str, away: char| {
            let has_same_unit =
                |it: &Self| it.unit == self.unit || quantity(&range[name]) == it.value.to_string();
            Self::of(&range[name]).filter(|it| {
                is_normal
                    && (self.comparator.is_empty() || self.comparator.starts_with(away))
                    && has_same_unit(it)
            })
        };
        let above = bound("high", '>').filter(|it| self.value > it.value).map(|_| "above");
        above.or_else(|| bound("low", '<').filter(|it| self.value < it.value).map(|_| "below"))
    }
}

impl Component {
    pub(super) fn of(writer: &Writer<'_>, part: &Value) -> Self {
        let rest = writer.details(part, |field| field == "code" || Measurement::covers(field));
        Self {
            name: concept_name(&part["code"]),
            codes: codes(&part["code"]),
            measurement: Measurement::of(writer, part),
            remark: joined(rest.iter().map(ToString::to_string), "; "),
        }
    }

    pub(super) fn text(&self) -> String {
        joined(
            [self.name.clone(), joined([self.measurement.text(), self.remark.clone()], ", ")],
            " ",
        )
    }
}

/// The meaning of the standard code, and the laboratory's own words if they say something else.
fn flag(concept: &Value) -> String {
    let own = concept_name(concept);
    let meaning = |code: &str| FLAGS.iter().find(|(it, _)| *it == code).map(|(_, it)| *it);
    let codes = texts(concept, "coding.code");
    let Some(meaning) = codes.iter().copied().chain([own.as_str()]).find_map(meaning) else {
        return joined([own.clone(), other_name(concept, &own)], ", ");
    };
    let lower = own.to_lowercase();
    let adds_nothing = codes.contains(&own.as_str())
        || FLAGS.iter().any(|(code, _)| *code == own)
        || lower.split(' ').all(|word| meaning.contains(word));
    if adds_nothing { meaning.to_owned() } else { format!("{meaning} ({own})") }
}

fn is_only_unit(quantity: &Value) -> bool {
    quantity
        .as_object()
        .is_some_and(|it| it.keys().all(|it| matches!(it.as_str(), "unit" | "system" | "code")))
}

fn is_critical(flag: &str) -> bool {
    let lower = flag.to_lowercase();
    let words = Vec::from_iter(lower.split(|it: char| !it.is_alphabetic()));
    words.iter().any(|it| CRITICAL_WORDS.contains(it))
        && !words.iter().any(|it| matches!(*it, "not" | "non"))
}
