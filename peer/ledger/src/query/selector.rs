//! Parses a Mango selector into a tree whose leaves test one field each.

use serde_json::Value;

use super::document::Path;
use super::pattern::Pattern;
use super::{QueryError, invalid};

/// Regular expressions in one selector.
const MAX_PATTERNS: usize = 64;
/// Conditions in one selector. A list for `$in` counts once.
const MAX_CONDITIONS: usize = 10_000;
/// The longest field name, with the names of the objects around it.
const MAX_FIELD_BYTES: usize = 1024;

#[derive(Clone, Debug)]
pub(super) enum Selector {
    /// The empty selector.
    Everything,
    And(Vec<Selector>),
    Or(Vec<Selector>),
    /// Remains only below `$elemMatch`, `$allMatch` and `$keyMapMatch`.
    Not(Box<Selector>),
    Field(Path, Test),
}

#[derive(Clone, Debug)]
pub(super) enum Test {
    Compare(Comparison, Value),
    In(Vec<Value>),
    All(Vec<Value>),
    Exists(bool),
    Type(String),
    Size(u64),
    Mod { divisor: i64, remainder: i64 },
    Regex(Pattern),
    AnyElement(Box<Selector>),
    EveryElement(Box<Selector>),
    AnyKey(Box<Selector>),
    Not(Box<Test>),
}

/// The tests that narrow the range of an index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Comparison {
    Lt,
    Lte,
    Eq,
    Gte,
    Gt,
}

impl Selector {
    pub(super) fn parse(json: &Value) -> Result<Self, QueryError> {
        if json.as_object().ok_or_else(|| invalid("a selector must be an object"))?.is_empty() {
            return Ok(Self::Everything);
        }
        match Parser::default().selector("", json)?.normalised(false) {
            Self::Field(path, _) if path.name.is_empty() => {
                Err(invalid("a condition needs a field name"))
            }
            selector => Ok(selector),
        }
    }

    /// Moves negations into the tests. As in CouchDB, a negated test still requires its field to exist.
    fn normalised(self, negate: bool) -> Self {
        let each = |parts: Vec<Self>| parts.into_iter().map(|it| it.normalised(negate)).collect();
        match (self, negate) {
            (Self::Not(inner), _) => inner.normalised(!negate),
            (Self::And(parts), false) | (Self::Or(parts), true) => Self::And(each(parts)),
            (Self::Or(parts), false) | (Self::And(parts), true) => Self::Or(each(parts)),
            (Self::Field(path, test), true) => Self::Field(path, test.negated()),
            (other, _) => other,
        }
    }
}

impl Test {
    fn negated(self) -> Self {
        match self {
            Self::Compare(Comparison::Lt, value) => Self::Compare(Comparison::Gte, value),
            Self::Compare(Comparison::Lte, value) => Self::Compare(Comparison::Gt, value),
            Self::Compare(Comparison::Gte, value) => Self::Compare(Comparison::Lt, value),
            Self::Compare(Comparison::Gt, value) => Self::Compare(Comparison::Lte, value),
            Self::Exists(wanted) => Self::Exists(!wanted),
            Self::Not(test) => *test,
            test => Self::Not(Box::new(test)),
        }
    }
}

/// Counts what is limited.
#[derive(Default)]
struct Parser {
    patterns: usize,
    conditions: usize,
}

impl Parser {
    fn selector(&mut self, field: &str, json: &Value) -> Result<Selector, QueryError> {
        if field.len() > MAX_FIELD_BYTES {
            return Err(invalid(format!("a field name may have {MAX_FIELD_BYTES} bytes")));
        }
        let Some(members) = json.as_object().filter(|members| !members.is_empty()) else {
            return self.member(field, "$eq", json);
        };
        let parts = members.iter().map(|(name, argument)| self.member(field, name, argument));
        let mut parts = parts.collect::<Result<Vec<_>, _>>()?;
        Ok(if parts.len() == 1 { parts.remove(0) } else { Selector::And(parts) })
    }

    fn member(&mut self, field: &str, name: &str, json: &Value) -> Result<Selector, QueryError> {
        Ok(match name {
            "$and" => Selector::And(self.list(field, name, json)?),
            "$or" => Selector::Or(self.list(field, name, json)?),
            "$nor" => {
                let parts = self.list(field, name, json)?.into_iter();
                Selector::And(parts.map(|part| Selector::Not(Box::new(part))).collect())
            }
            "$not" => Selector::Not(self.nested(field, name, json)?),
            _ if name.starts_with('$') => {
                count(&mut self.conditions, MAX_CONDITIONS, "conditions")?;
                let path = if field.is_empty() { Path::default() } else { Path::parse(field)? };
                Selector::Field(path, self.test(name, json)?)
            }
            _ if field.is_empty() => self.selector(name, json)?,
            _ => self.selector(&format!("{field}.{name}"), json)?,
        })
    }

    fn list(&mut self, field: &str, name: &str, json: &Value) -> Result<Vec<Selector>, QueryError> {
        let items = json.as_array().ok_or_else(|| needs(name, "an array"))?;
        items.iter().map(|item| self.selector(field, item)).collect()
    }

    fn nested(
        &mut self,
        field: &str,
        name: &str,
        json: &Value,
    ) -> Result<Box<Selector>, QueryError> {
        json.as_object().ok_or_else(|| needs(name, "an object"))?;
        self.selector(field, json).map(Box::new)
    }

    fn test(&mut self, name: &str, json: &Value) -> Result<Test, QueryError> {
        let compare = |comparison| Test::Compare(comparison, json.clone());
        let array = || json.as_array().cloned().ok_or_else(|| needs(name, "an array"));
        let text = || json.as_str().ok_or_else(|| needs(name, "a string"));
        Ok(match name {
            "$lt" => compare(Comparison::Lt),
            "$lte" => compare(Comparison::Lte),
            "$eq" => compare(Comparison::Eq),
            "$ne" => compare(Comparison::Eq).negated(),
            "$gte" => compare(Comparison::Gte),
            "$gt" => compare(Comparison::Gt),
            "$in" => Test::In(array()?),
            "$nin" => Test::In(array()?).negated(),
            "$all" => Test::All(array()?),
            "$exists" => Test::Exists(json.as_bool().ok_or_else(|| needs(name, "true or false"))?),
            "$type" => Test::Type(text()?.to_owned()),
            "$size" => Test::Size(json.as_u64().ok_or_else(|| needs(name, "a whole number"))?),
            "$mod" => modulo(json).ok_or_else(|| needs(name, "two integers, the first not 0"))?,
            "$regex" => {
                count(&mut self.patterns, MAX_PATTERNS, "regular expressions")?;
                Test::Regex(Pattern::new(text()?)?)
            }
            "$elemMatch" => Test::AnyElement(self.nested("", name, json)?),
            "$allMatch" => Test::EveryElement(self.nested("", name, json)?),
            "$keyMapMatch" => Test::AnyKey(self.nested("", name, json)?),
            _ => return Err(invalid(format!("the operator {name:.32} is not supported"))),
        })
    }
}

fn modulo(json: &Value) -> Option<Test> {
    let [divisor, remainder] = &json.as_array()?[..] else { return None };
    let divisor = divisor.as_i64().filter(|divisor| *divisor != 0)?;
    Some(Test::Mod { divisor, remainder: remainder.as_i64()? })
}

fn count(counter: &mut usize, limit: usize, what: &str) -> Result<(), QueryError> {
    *counter += 1;
    match *counter > limit {
        true => Err(invalid(format!("a selector may have {limit} {what}"))),
        false => Ok(()),
    }
}

fn needs(operator: &str, argument: &str) -> QueryError {
    invalid(format!("{operator} needs {argument}"))
}
