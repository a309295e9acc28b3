//! Entries such as "no known allergy", beside entries that name one.

use std::collections::BTreeMap;

use crate::care::allergens::Substance;
use crate::care::comparison::Comparison;
use crate::care::drugs::words;
use crate::care::entry::Entry;
use crate::care::topic::Topic;
use crate::resource::texts;
use crate::tables::{DENIAL_CODES, DENIAL_SCOPES, DENIAL_WORDS};

/// What a denial covers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    Everything,
    /// One of AllergyIntolerance's categories.
    Category(&'static str),
    /// One substance.
    Substance(&'static str),
    /// "No information" contradicts nothing.
    Nothing,
}

impl Scope {
    /// Reads a scope as the tables write it, such as `Category:food`.
    fn parse(text: &'static str) -> Self {
        match text.split_once(':') {
            Some(("Category", category)) => Self::Category(category),
            Some(("Substance", substance)) => Self::Substance(substance),
            _ if text == "Nothing" => Self::Nothing,
            _ => {
                debug_assert_eq!(text, "Everything", "the tables name only known scopes");
                Self::Everything
            }
        }
    }
}

/// Whether an entry says that there is nothing, rather than naming something.
pub(in crate::care) fn is_denial(entry: &Entry<'_>) -> bool {
    scope(entry).is_some()
}

/// One comparison for each kind of denial that current entries contradict.
pub(in crate::care) fn denials<'a>(entries: &[Entry<'a>]) -> Vec<Comparison<'a>> {
    let mut by_scope = BTreeMap::<Option<Scope>, Vec<&Entry<'a>>>::new();
    for entry in entries.iter().filter(|it| it.status.may_apply()) {
        by_scope.entry(scope(entry)).or_default().push(entry);
    }
    let named = by_scope.remove(&None).unwrap_or_default();
    let conflict = |(scope, denials): (Option<Scope>, Vec<&Entry<'a>>)| {
        let against = Vec::from_iter(
            named.iter().copied().filter(|it| scope.is_some_and(|scope| covers(scope, it))),
        );
        (!against.is_empty()).then(|| Comparison::of(&denials, &against))
    };
    by_scope.into_iter().filter_map(conflict).collect()
}

fn scope(entry: &Entry<'_>) -> Option<Scope> {
    let coded = DENIAL_CODES
        .iter()
        .find(|(codes, _)| entry.codes.iter().any(|it| codes.contains(&it.code.as_str())));
    let name = Vec::from_iter(words(&entry.name));
    let specific = |word: &String| {
        DENIAL_SCOPES
            .iter()
            .find(|(words, _)| words.contains(&word.as_str()))
            .map(|(_, scope)| Scope::parse(scope))
    };
    let is_denial = name.first().is_some_and(|it| DENIAL_WORDS[..5].contains(&it.as_str()))
        && name.iter().all(|it| DENIAL_WORDS.contains(&it.as_str()) || specific(it).is_some());
    let worded = is_denial.then(|| name.iter().find_map(specific).unwrap_or(Scope::Everything));
    let scope = coded.map(|(_, scope)| Scope::parse(scope)).or(worded)?;
    let is_allergy = entry.topic == Topic::Allergy;
    match scope {
        // A denial with a reaction to a named substance is a real allergy with a wrong code.
        _ if !texts(entry.resource, "reaction.substance.text").is_empty() => None,
        Scope::Category(_) if !is_allergy => {
            Some(if entry.topic == Topic::Medication { Scope::Everything } else { Scope::Nothing })
        }
        scope => Some(scope),
    }
}

/// An allergy without a category may be of any, unless its name shows whether it is a drug.
fn covers(scope: Scope, entry: &Entry<'_>) -> bool {
    let categories = texts(entry.resource, "category");
    match scope {
        Scope::Everything => true,
        Scope::Category("medication") if categories.is_empty() => {
            !Substance::of(entry).is_non_drug()
        }
        Scope::Category(_) if categories.is_empty() => !Substance::of(entry).is_listed(),
        Scope::Category(category) => categories.contains(&category),
        Scope::Substance(name) => words(&entry.name).any(|it| it == name),
        Scope::Nothing => false,
    }
}
