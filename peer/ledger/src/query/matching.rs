//! Decides whether a document matches a selector.

use std::cmp::Ordering;

use serde_json::{Number, Value};

use super::document::Absent;
use super::selector::{Comparison, Selector, Test};
use super::{QueryError, collation};

type Matched = Result<bool, QueryError>;
type Order = fn(&Value, &Value) -> Ordering;

impl Selector {
    pub(super) fn matches(&self, value: &Value) -> Matched {
        match self {
            Self::Everything => Ok(true),
            Self::And(parts) => every(parts, |part| part.matches(value)),
            // CouchDB ignores an empty `$or`.
            Self::Or(parts) => Ok(parts.is_empty() || any(parts, |part| part.matches(value))?),
            Self::Not(inner) => Ok(!inner.matches(value)?),
            Self::Field(path, test) => match path.find(value) {
                Ok(field) if path.is_id() => test.holds(field, key_order),
                Ok(field) => test.holds(field, collation::compare),
                Err(absent) => Ok(absent == Absent::Missing && matches!(test, Test::Exists(false))),
            },
        }
    }
}

impl Test {
    fn holds(&self, value: &Value, order: Order) -> Matched {
        let is_in = |list: &[Value], item: &Value| list.iter().any(|it| order(item, it).is_eq());
        Ok(match (self, value) {
            (Self::Not(test), _) => !test.holds(value, order)?,
            (Self::Compare(comparison, bound), _) => comparison.admits(order(value, bound)),
            (Self::In(list), Value::Array(items)) => items.iter().any(|item| is_in(list, item)),
            (Self::In(list), _) => is_in(list, value),
            (Self::All(list), Value::Array(items)) => {
                let has = |wanted| items.iter().any(|item| is_identical(item, wanted));
                let is_whole = matches!(&list[..], [only] if is_identical(only, value));
                is_whole || (!list.is_empty() && list.iter().all(has))
            }
            (Self::Exists(wanted), _) => *wanted,
            (Self::Type(name), _) => name == type_name(value),
            (Self::Size(size), Value::Array(items)) => items.len() as u64 == *size,
            (Self::Mod { divisor, remainder }, Value::Number(number)) => integer(number)
                .is_some_and(|number| number % i128::from(*divisor) == i128::from(*remainder)),
            (Self::Regex(pattern), Value::String(text)) => pattern.matches(text)?,
            (Self::AnyElement(inner), Value::Array(items)) => any(items, |it| inner.matches(it))?,
            (Self::EveryElement(inner), Value::Array(items)) => {
                !items.is_empty() && every(items, |item| inner.matches(item))?
            }
            (Self::AnyKey(inner), Value::Object(members)) => {
                any(members.keys(), |name| inner.matches(&name.as_str().into()))?
            }
            _ => false,
        })
    }
}

impl Comparison {
    fn admits(self, ordering: Ordering) -> bool {
        match self {
            Self::Lt => ordering.is_lt(),
            Self::Lte => ordering.is_le(),
            Self::Eq => ordering.is_eq(),
            Self::Gte => ordering.is_ge(),
            Self::Gt => ordering.is_gt(),
        }
    }
}

/// Keys are compared by their bytes, and sort after every value that is not a string.
fn key_order(a: &Value, b: &Value) -> Ordering {
    match (a.as_str(), b.as_str()) {
        (None, None) => collation::compare(a, b),
        (a, b) => a.cmp(&b),
    }
}

/// Equality without collation, for `$all`.
fn is_identical(a: &Value, b: &Value) -> bool {
    match (a, b) {
        (Value::Number(_), Value::Number(_)) => collation::compare(a, b).is_eq(),
        (Value::Array(a), Value::Array(b)) => {
            a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_identical(a, b))
        }
        (Value::Object(a), Value::Object(b)) => {
            a.keys().eq(b.keys()) && a.values().zip(b.values()).all(|(a, b)| is_identical(a, b))
        }
        _ => a == b,
    }
}

/// Fabric stores `2.0` as `2`, and uses an exponent from 10^21 on.
fn integer(number: &Number) -> Option<i128> {
    let whole = || number.as_f64().filter(|it| it.fract() == 0.0 && it.abs() < 1e21);
    number.as_i128().or_else(|| whole().map(|it| it as i128))
}

fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

fn any<T>(items: impl IntoIterator<Item = T>, test: impl Fn(T) -> Matched) -> Matched {
    items.into_iter().map(test).find(|result| !matches!(result, Ok(false))).unwrap_or(Ok(false))
}

fn every<T>(items: impl IntoIterator<Item = T>, test: impl Fn(T) -> Matched) -> Matched {
    items.into_iter().map(test).find(|result| !matches!(result, Ok(true))).unwrap_or(Ok(true))
}
