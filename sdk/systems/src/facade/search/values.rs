//! One value of a search, and whether an element fits it.

use carecord_client::clock::now_unix_s;
use carecord_sdk::fhir::find::Words;
use serde_json::Value;
use unicode_normalization::{UnicodeNormalization, char::is_combining_mark};

use super::dates::{self, Moment};
use super::quantities::{self, Amount};
use crate::facade::types::is_fhir_type;
use crate::resource::{items, target, word};

const PREFIXES: [(&str, Prefix); 9] = [
    ("eq", Prefix::Eq),
    ("ne", Prefix::Ne),
    ("gt", Prefix::Gt),
    ("lt", Prefix::Lt),
    ("ge", Prefix::Ge),
    ("le", Prefix::Le),
    ("sa", Prefix::Sa),
    ("eb", Prefix::Eb),
    ("ap", Prefix::Ap),
];
const VALUES_MAX: usize = 200;
/// The parts of names, addresses, concepts and identifiers that people read.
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

/// FHIR's prefixes for ordered values.
#[derive(Clone, Copy)]
pub(super) enum Prefix {
    Eq,
    Ne,
    Gt,
    Lt,
    Ge,
    Le,
    Sa,
    Eb,
    Ap,
}

pub(super) enum Sought {
    Token(Token),
    /// An identifier's type and value.
    OfType(Token, String),
    Beginning(String),
    Part(String),
    Exact(String),
    Uri(String),
    Below(String),
    Above(String),
    /// `Type/id`, an id, or a canonical URL.
    Reference(String),
    /// The identifier in a reference.
    Identifier(Token),
    Time(Prefix, Moment),
    Number(Prefix, Amount),
    Words(Words),
}

/// No system is any. For a plain code, [`Sought::allows`] compares the system.
pub(super) struct Token {
    system: Option<String>,
    code: String,
}

impl Sought {
    /// The alternatives between commas; none if one cannot be read.
    pub(super) fn all(kind: &str, modifier: &str, text: &str) -> Option<Vec<Self>> {
        let all = alternatives(text);
        (all.len() <= VALUES_MAX).then_some(())?;
        all.iter().map(|parts| Self::read(kind, modifier, parts)).collect()
    }

    fn read(kind: &str, modifier: &str, parts: &[String]) -> Option<Self> {
        let text = parts.join("|");
        let prefixed = PREFIXES.iter().find(|(name, _)| text.starts_with(name));
        let (length, prefix) = prefixed.map_or((0, Prefix::Eq), |(name, it)| (name.len(), *it));
        Some(match (kind, modifier, parts) {
            _ if text.is_empty() => return None,
            ("token", "", _) => Self::Token(Token::new(parts)),
            ("token", "of-type", [_, _, value]) => {
                Self::OfType(Token::new(&parts[..2]), value.clone())
            }
            ("string", "", _) => Self::Beginning(plain(&text)),
            ("string", "contains", _) | ("token", "text", _) => Self::Part(plain(&text)),
            ("string", "exact", _) => Self::Exact(text.nfc().collect()),
            ("uri", "", _) => Self::Uri(text),
            ("uri", "below", _) => Self::Below(text),
            ("uri", "above", _) => Self::Above(text),
            ("reference", "", _) => Self::Reference(target(&text).unwrap_or(&text).to_owned()),
            ("reference", "identifier", _) => Self::Identifier(Token::new(parts)),
            ("reference", kind, _) if is_fhir_type(kind) => Self::Reference(
                target(&text).map_or_else(|| format!("{kind}/{text}"), str::to_owned),
            ),
            ("date", "", _) => match (prefix, Moment::read(&text[length..])?) {
                (Prefix::Ap, moment) => Self::Time(prefix, moment.approximate(now_unix_s())),
                (_, moment) => Self::Time(prefix, moment),
            },
            ("quantity" | "number", "", [number, unit @ ..]) => {
                let parts = [&[number[length..].to_owned()], unit].concat();
                Self::Number(prefix, Amount::read(&parts)?)
            }
            ("special", "", _) => Self::Words(Words::new(&text)?),
            _ => return None,
        })
    }

    /// Whether it can match a plain code of one of these systems.
    pub(super) fn allows(&self, systems: &[&str]) -> bool {
        let Self::Token(Token { system: Some(own), .. }) = self else { return true };
        own.is_empty() || systems.is_empty() || systems.contains(&own.as_str())
    }

    /// The id that it names, if it names one.
    pub(super) fn id(&self) -> Option<&str> {
        match self {
            Self::Reference(name) | Self::Token(Token { code: name, .. }) => {
                name.rsplit('/').next()
            }
            _ => None,
        }
    }

    /// None if the element is a date that cannot be read.
    pub(super) fn fits(&self, value: &Value) -> Option<bool> {
        let uri = value.as_str().unwrap_or_default();
        Some(match self {
            Self::Token(token) => token.fits(value),
            Self::OfType(kind, own) => kind.fits(&value["type"]) && value["value"] == *own,
            Self::Beginning(text) => strings(value).iter().any(|it| plain(it).starts_with(text)),
            Self::Part(text) => {
                let all = strings(value).into_iter().chain(strings(&value["type"]));
                all.map(plain).any(|it| it.contains(text))
            }
            Self::Exact(text) => strings(value).iter().any(|it| it.nfc().eq(text.chars())),
            Self::Uri(text) => uri == text || without_version(uri) == text,
            Self::Below(text) => uri.starts_with(text),
            Self::Above(text) => !uri.is_empty() && text.starts_with(uri),
            Self::Reference(name) => {
                let own = value.as_str().unwrap_or_else(|| word(value, "reference"));
                own == name
                    || target(without_version(own))
                        .map_or_else(|| without_version(own) == name, |it| is_named(it, name))
            }
            Self::Identifier(token) => token.fits(&value["identifier"]),
            Self::Time(prefix, moment) => moment.fits(*prefix, value)?,
            Self::Number(prefix, amount) => amount.fits(*prefix, value),
            Self::Words(words) => words.are_in(value),
        })
    }
}

impl Token {
    fn new(parts: &[String]) -> Self {
        match parts {
            [system, code @ ..] if !code.is_empty() => {
                Self { system: Some(system.clone()), code: code.join("|") }
            }
            _ => Self { system: None, code: parts.concat() },
        }
    }

    fn fits(&self, value: &Value) -> bool {
        tokens(value).any(|(system, code)| {
            (!value.is_object() || self.system.as_ref().is_none_or(|it| it == system))
                && (self.code.is_empty() || self.code == code)
        })
    }
}

/// What resources are sorted by. None if the element has no such value.
pub(super) fn sort_key(kind: &str, value: &Value) -> Option<(i64, String)> {
    match kind {
        "date" => {
            let (begin, end) = dates::range(value, Some(0))?;
            Some((if begin == i64::MIN { end } else { begin }, String::new()))
        }
        "token" => Some((0, tokens(value).next()?.1)),
        "quantity" | "number" => {
            let (low, high) = quantities::limits(value)?;
            let number = if low > f64::MIN { low } else { high };
            // The bits of a float are in the order of its magnitude.
            let magnitude = number.abs().to_bits() as i64;
            Some((if number < 0.0 { -magnitude } else { magnitude }, String::new()))
        }
        "reference" => Some((0, value["reference"].as_str()?.to_owned())),
        _ => Some((0, plain(&strings(value).join(" ")))).filter(|(_, it)| !it.is_empty()),
    }
}

/// Splits at commas, and each alternative at bars. A backslash escapes `,`, `|`, `$` and itself.
fn alternatives(text: &str) -> Vec<Vec<String>> {
    let (mut all, mut parts, mut part) = (Vec::new(), Vec::new(), String::new());
    let mut letters = text.chars().peekable();
    while let Some(letter) = letters.next() {
        match letter {
            '\\' => part.push(letters.next_if(|it| "\\,|$".contains(*it)).unwrap_or(letter)),
            '|' | ',' => parts.push(std::mem::take(&mut part)),
            _ => part.push(letter),
        }
        if letter == ',' {
            all.push(std::mem::take(&mut parts));
        }
    }
    parts.push(part);
    all.push(parts);
    all
}

/// Whether `name` is this `Type/id`, or its id.
fn is_named(own: &str, name: &str) -> bool {
    own == name || own.rsplit('/').next() == Some(name)
}

fn without_version(canonical: &str) -> &str {
    canonical.split('|').next().unwrap_or(canonical)
}

/// Without case and accents.
fn plain(text: &str) -> String {
    let letters = text.nfd().filter(|it| !is_combining_mark(*it)).flat_map(char::to_lowercase);
    // Unicode does not decompose these letters.
    let base = |letter| match letter {
        'ł' => 'l',
        'ø' => 'o',
        'đ' => 'd',
        'ħ' => 'h',
        'ı' => 'i',
        'ς' => 'σ',
        other => other,
    };
    String::from_iter(letters.map(base)).replace('ß', "ss")
}

/// System and code of a concept, a coding, an identifier, or a plain word. Some EHRs send a code as a number.
fn tokens(value: &Value) -> impl Iterator<Item = (&str, String)> {
    items(value.get("coding").unwrap_or(value)).iter().filter_map(|it| {
        let code = match it.get("code").or_else(|| it.get("value")).unwrap_or(it) {
            Value::String(code) => code.clone(),
            code @ (Value::Bool(_) | Value::Number(_)) => code.to_string(),
            _ => return None,
        };
        Some((word(it, "system"), code))
    })
}

fn strings(value: &Value) -> Vec<&str> {
    value
        .as_str()
        .into_iter()
        .chain(READ.iter().flat_map(|name| items(&value[*name])).flat_map(strings))
        .collect()
}
