//! One value of a search, and whether an element fits it.

use carecord_sdk::fhir::date::moments;
use carecord_sdk::fhir::find::Words;
use serde_json::Value;
use unicode_normalization::{UnicodeNormalization, char::is_combining_mark};

use crate::resource::structure::is_kind;
use crate::resource::{items, target, word};

const PREFIXES: [&str; 8] = ["eq", "ne", "gt", "lt", "ge", "le", "sa", "eb"];
const VALUES_MAX: usize = 200;
/// The parts of names, addresses and concepts that people read.
const READ: [&str; 13] = [
    "text",
    "family",
    "given",
    "prefix",
    "suffix",
    "line",
    "city",
    "district",
    "state",
    "postalCode",
    "country",
    "display",
    "coding",
];

pub(super) enum Sought {
    /// No system is any. A plain code has the system of its element, which is not looked at.
    Token {
        system: Option<String>,
        code: String,
    },
    Beginning(String),
    Part(String),
    Exact(String),
    /// `Type/id`, or an id.
    Reference(String),
    /// With its first second, and the first after it.
    Time(&'static str, (i64, i64)),
    Number {
        prefix: &'static str,
        /// With how far off a value may be and still be equal: half of its last digit.
        value: (f64, f64),
        system: String,
        unit: String,
    },
    Words(Words),
}

impl Sought {
    /// The alternatives between commas; none if one cannot be read.
    pub(super) fn all(kind: &str, modifier: &str, text: &str) -> Option<Vec<Self>> {
        let marked = text.replace("\\,", "\0");
        let all = marked.split(',').map(|it| Self::read(kind, modifier, &it.replace('\0', ",")));
        all.take(VALUES_MAX + 1).collect::<Option<Vec<_>>>().filter(|it| it.len() <= VALUES_MAX)
    }

    fn read(kind: &str, modifier: &str, text: &str) -> Option<Self> {
        let prefixed =
            PREFIXES.into_iter().find_map(|prefix| Some((prefix, text.strip_prefix(prefix)?)));
        let (prefix, rest) = prefixed.unwrap_or(("eq", text));
        Some(match (kind, modifier) {
            _ if text.is_empty() => return None,
            ("token", "") => {
                let (system, code) = text.split_once('|').unzip();
                Self::Token {
                    system: system.map(str::to_owned),
                    code: code.unwrap_or(text).to_owned(),
                }
            }
            ("string", "") => Self::Beginning(plain(text)),
            ("string", "contains") | ("token", "text") => Self::Part(plain(text)),
            ("string", "exact") | ("uri", "") => Self::Exact(text.to_owned()),
            ("reference", "") => Self::Reference(target(text).unwrap_or(text).to_owned()),
            ("reference", kind) if is_kind(kind) => Self::Reference(
                target(text).map_or_else(|| format!("{kind}/{text}"), str::to_owned),
            ),
            // A plus that was not escaped arrives as a blank; a time without a zone is UTC.
            ("date", "") => Self::Time(
                prefix,
                ["", "Z", ":00Z"]
                    .iter()
                    .find_map(|end| moments(&(rest.replace(' ', "+") + end)).ok())?,
            ),
            ("quantity" | "number", "") => {
                let (number, unit) = rest.split_once('|').unwrap_or((rest, ""));
                let (system, unit) = unit.split_once('|').unwrap_or(("", unit));
                let (digits, exponent) = number.split_once(['e', 'E']).unwrap_or((number, "0"));
                let last = i32::from(exponent.parse::<i16>().ok()?)
                    - digits.split_once('.').map_or(0, |(_, it)| it.len().min(99) as i32);
                let value = (
                    number.parse().ok().filter(|it: &f64| it.is_finite())?,
                    10_f64.powi(last) / 2.0,
                );
                Self::Number { prefix, value, system: system.to_owned(), unit: unit.to_owned() }
            }
            ("special", "") => Self::Words(Words::new(text)?),
            _ => return None,
        })
    }

    /// The id that it names, if it names one.
    pub(super) fn id(&self) -> Option<&str> {
        match self {
            Self::Reference(name) | Self::Token { code: name, .. } => name.rsplit('/').next(),
            _ => None,
        }
    }

    pub(super) fn fits(&self, value: &Value) -> bool {
        match self {
            Self::Token { system, code } => tokens(value).any(|(own, it)| {
                (value.is_string() || system.as_ref().is_none_or(|it| it == own))
                    && (code.is_empty() || *code == it)
            }),
            Self::Beginning(text) => strings(value).iter().any(|it| plain(it).starts_with(text)),
            Self::Part(text) => strings(value).iter().any(|it| plain(it).contains(text)),
            Self::Exact(text) => strings(value).contains(&text.as_str()),
            Self::Reference(name) => {
                let own = value.as_str().unwrap_or_else(|| word(value, "reference"));
                own == name
                    || target(own)
                        .is_some_and(|it| it == name || it.rsplit('/').next() == Some(name))
            }
            Self::Time(prefix, sought) => {
                span(value).is_some_and(|own| compare(prefix, own, *sought))
            }
            Self::Number { prefix, value: sought, system, unit } => {
                let is_in_unit = unit.is_empty()
                    || ["code", "unit", "currency"].iter().any(|it| word(value, it) == unit);
                let number = value
                    .get("value")
                    .unwrap_or(value)
                    .as_f64()
                    .filter(|_| system.is_empty() || word(value, "system") == system);
                is_in_unit && number.is_some_and(|it| is_near(prefix, it, *sought))
            }
            Self::Words(words) => words.are_in(value),
        }
    }
}

/// By what resources are put in order.
pub(super) fn sort_key(kind: &str, values: &[&Value]) -> Option<(i64, String)> {
    let key = |value: &&Value| match kind {
        "date" => Some((span(value)?.0, String::new())),
        "token" => Some((0, tokens(value).next()?.1)),
        _ => Some((0, strings(value).first()?.to_lowercase())),
    };
    values.iter().filter_map(key).min()
}

fn is_near(prefix: &str, own: f64, (sought, margin): (f64, f64)) -> bool {
    match prefix {
        "gt" | "sa" => own > sought,
        "lt" | "eb" => own < sought,
        "ge" => own >= sought,
        "le" => own <= sought,
        _ => (sought - margin..sought + margin).contains(&own) == (prefix == "eq"),
    }
}

/// Without case and accents.
fn plain(text: &str) -> String {
    text.nfd().filter(|it| !is_combining_mark(*it)).flat_map(char::to_lowercase).collect()
}

/// Two spans, each with its first and the one behind its last.
fn compare(prefix: &str, own: (i64, i64), sought: (i64, i64)) -> bool {
    let is_within = sought.0 <= own.0 && own.1 <= sought.1;
    match prefix {
        "ne" => !is_within,
        "gt" => own.1 > sought.1,
        "lt" => own.0 < sought.0,
        "ge" => own.1 > sought.1 || is_within,
        "le" => own.0 < sought.0 || is_within,
        "sa" => own.0 >= sought.1,
        "eb" => own.1 <= sought.0,
        _ => is_within,
    }
}

/// Of a date or a period.
fn span(value: &Value) -> Option<(i64, i64)> {
    let read = |it: &Value| moments(it.as_str()?).ok();
    let (start, end) = (read(&value["start"]), read(&value["end"]));
    read(value).or_else(|| {
        start.or(end).map(|_| (start.map_or(i64::MIN, |it| it.0), end.map_or(i64::MAX, |it| it.1)))
    })
}

/// System and code of a concept, a coding, an identifier, or a plain word.
fn tokens(value: &Value) -> impl Iterator<Item = (&str, String)> {
    items(value.get("coding").unwrap_or(value)).iter().filter_map(|it| {
        let code = it.get("code").or_else(|| it.get("value")).unwrap_or(it);
        Some((
            word(it, "system"),
            code.as_str().map(str::to_owned).or_else(|| code.as_bool().map(|it| it.to_string()))?,
        ))
    })
}

fn strings(value: &Value) -> Vec<&str> {
    value
        .as_str()
        .into_iter()
        .chain(READ.iter().flat_map(|name| items(&value[*name])).flat_map(strings))
        .collect()
}
