//! The results of one test over time and over all hospitals: which are the latest, and what the trend is.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::cultures::{is_cleared, organism};
use super::drugs::{has_phrase, is_among, words};
use super::entry::Entry;
use super::measurement::{Component, Measurement};
use super::text::{Code, joined};
use super::units;
use super::when::When;
pub(super) use crate::tables::FAILURES;
use crate::tables::{FUTURE_MAX_S, INTERIM, NEUTRAL_WORDS, NO_GROWTH, QUALIFIERS, UNSETTLED};

#[derive(Serialize)]
pub(super) struct Series<'a> {
    pub(super) name: String,
    /// The last valid result, and everything that is not certainly older: a failed repeat, a preliminary result, an undated one.
    pub(super) latest: Vec<Entry<'a>>,
    /// The newest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) earlier: Vec<Entry<'a>>,
    /// `rising`, `falling` or `unchanged`: the one latest value against the one before it, in the same unit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) trend: Option<&'static str>,
}

/// What the chart as a whole says about one set of LOINC codes.
#[derive(Default)]
struct Usage {
    /// The words of the codes' display names.
    words: BTreeSet<String>,
    /// The codes that each other code system puts beside them.
    beside: BTreeMap<String, BTreeSet<Vec<String>>>,
    /// Whether one hospital has several names for it, and so may mean several tests.
    has_several_names: bool,
}

impl Usage {
    /// The words of a name that the code's own names lack.
    fn added(&self, name: &str) -> BTreeSet<String> {
        let adds = |word: &String| !self.words.contains(word) && !is_among(word, NEUTRAL_WORDS);
        words(name).filter(adds).collect()
    }

    /// Those that make another test of it. Otherwise the code outranks the name, as with "Creatinine" and "CREAT".
    fn distinguishing(&self, name: &str) -> BTreeSet<String> {
        let is_qualifier = |word: &String| {
            word.starts_with(|it: char| it.is_ascii_digit()) || is_among(word, QUALIFIERS)
        };
        self.added(name)
            .into_iter()
            .filter(|it| self.has_several_names || is_qualifier(it))
            .collect()
    }
}

/// Groups entries that are sorted with the newest first.
pub(super) fn series(entries: Vec<Entry<'_>>) -> Vec<Series<'_>> {
    let mut usages = BTreeMap::<Vec<String>, Usage>::new();
    for entry in &entries {
        let usage = usages.entry(loinc(entry)).or_default();
        usage.words.extend(
            entry.codes.iter().filter(|it| is_standard(it)).flat_map(|it| words(&it.display)),
        );
        for (system, codes) in other_codes(entry) {
            usage.beside.entry(system).or_default().insert(codes);
        }
    }
    let mut names = BTreeMap::new();
    for entry in &entries {
        let usage = usages.entry(loinc(entry)).or_default();
        let added = usage.added(&entry.name);
        for source in &entry.sources {
            let author = source.role.called(source.organisation);
            let first =
                names.entry((loinc(entry), entry.kind, author)).or_insert_with(|| added.clone());
            usage.has_several_names |= *first != added;
        }
    }
    let mut groups = BTreeMap::<Vec<String>, Vec<Entry<'_>>>::new();
    for entry in entries {
        groups.entry(test_of(&entry, &usages)).or_default().push(entry);
    }
    let mut all = Vec::from_iter(groups.into_values().filter_map(Series::new));
    all.sort_by_cached_key(|it| {
        // A susceptibility follows its organism.
        let finding = it.latest.first().map(|it| it.finding.clone()).unwrap_or_default();
        (
            !it.latest.iter().any(Entry::is_critical),
            joined([finding, it.name.clone()], " ").to_lowercase(),
        )
    });
    all
}

/// Equal for two results only if they are certainly of one test. A patient's own results are a series of their own.
fn test_of(entry: &Entry<'_>, usages: &BTreeMap<Vec<String>, Usage>) -> Vec<String> {
    let standard = loinc(entry);
    let usage = usages.get(&standard).filter(|_| !standard.is_empty());
    // A code system that has two codes for one LOINC code knows two tests.
    let separates = |system: &String| {
        usage.is_none_or(|it| it.beside.get(system).is_some_and(|codes| codes.len() > 1))
    };
    let own_codes = other_codes(entry).into_iter().filter(|(system, _)| separates(system));
    let name =
        usage.map_or_else(|| words(&entry.name).collect(), |it| it.distinguishing(&entry.name));
    let parts = BTreeSet::from_iter(
        entry.components.iter().filter(|it| !it.measurement.value.is_empty()).map(component_key),
    );
    let unnamed = if entry.is_unnamed() { entry.resource.to_string() } else { String::new() };
    let context = ["site", "specimen", "focus"].map(|label| entry.detail(label).to_lowercase());
    let key = format!(
        "{:?}",
        (entry.kind, entry.is_by_practitioner(), Vec::from_iter(own_codes), name, parts)
    );
    let own_day = if entry.is_isolated { entry.best_date() } else { "" };
    let finding = vec![entry.finding.to_lowercase(), own_day.to_owned()];
    [standard, vec![key, unnamed], context.to_vec(), finding].concat()
}

fn component_key(component: &Component) -> String {
    let standard = component.codes.iter().find(|it| is_standard(it));
    standard.map_or_else(|| component.name.to_lowercase(), Code::token)
}

fn is_standard(code: &Code) -> bool {
    code.system == Code::LOINC && !code.is_general()
}

fn loinc(entry: &Entry<'_>) -> Vec<String> {
    BTreeSet::from_iter(entry.codes.iter().filter(|it| is_standard(it)).map(|it| it.code.clone()))
        .into_iter()
        .collect()
}

fn other_codes(entry: &Entry<'_>) -> BTreeMap<String, Vec<String>> {
    let mut by_system = BTreeMap::<String, Vec<String>>::new();
    for code in BTreeSet::from_iter(
        entry.codes.iter().filter(|it| it.system != Code::LOINC && !it.is_general()),
    ) {
        by_system.entry(code.system.clone()).or_default().push(code.code.clone());
    }
    by_system
}

impl<'a> Series<'a> {
    fn new(mut entries: Vec<Entry<'a>>) -> Option<Self> {
        let name = entries.first()?.name.clone();
        in_one_unit(&mut entries);
        // Where a test gives numbers, a text such as "haemolysed" does not take the place of the last one.
        let is_numeric = entries.iter().any(|it| it.measurement.quantity.is_some() && is_valid(it));
        let valid = || {
            entries
                .iter()
                .filter(|it| is_valid(it) && (!is_numeric || it.measurement.quantity.is_some()))
        };
        // A result that only says when it was issued may be of an older specimen.
        let is_dated = valid().any(|it| !it.date.is_empty());
        let valid = || valid().filter(|it| !is_dated || !it.date.is_empty());
        let settled = valid().find(|it| is_settled(it));
        let last =
            settled.or_else(|| valid().next()).or_else(|| entries.first()).and_then(Entry::when);
        // Reports with one code can be about different organs, so each conclusion stays. So does each organism.
        let mut conclusions = BTreeSet::new();
        let negative =
            valid().find(|it| is_settled(it) && organism(it).is_none()).and_then(Entry::when);
        let standing = |entry: &Entry<'_>| match organism(entry) {
            Some(found) => (is_valid(entry) && !is_cleared(entry, negative)).then_some(found),
            None => conclusion(entry),
        };
        let is_all_replaced = entries.iter().all(|it| it.is_replaced);
        let is_latest = |entry: &Entry<'_>| {
            is_all_replaced
                || (!entry.is_replaced
                    && (standing(entry).is_some_and(|it| conclusions.insert(it))
                        || entry.when().zip(last).is_none_or(|(own, last)| !own.is_before(&last))))
        };
        let (latest, earlier): (Vec<_>, Vec<_>) = entries.into_iter().partition(is_latest);
        let trend = trend(&latest, &earlier);
        Some(Self { name, latest, earlier, trend })
    }
}

/// Converts each quantity to the newest unit of its dimension. The value's text stays as the source wrote it.
fn in_one_unit(entries: &mut [Entry<'_>]) {
    let mut newest = BTreeMap::new();
    let mut convert = |part: String, measurement: &mut Measurement| {
        let Some(quantity) = &mut measurement.quantity else { return };
        let unit = newest
            .entry((part, units::scale(&quantity.unit).0))
            .or_insert_with(|| quantity.unit.clone());
        if let Some(converted) = quantity.converted(unit) {
            *quantity = converted;
        }
    };
    for entry in entries {
        convert(String::new(), &mut entry.measurement);
        for component in &mut entry.components {
            convert(component_key(component), &mut component.measurement);
        }
    }
}

fn conclusion(entry: &Entry<'_>) -> Option<String> {
    let is_report = entry.kind == "DiagnosticReport" && entry.status.text != "cancelled";
    let text =
        is_report.then(|| entry.measurement.value.clone() + &entry.detail("conclusion code"));
    text.filter(|it| !it.is_empty())
}

/// Whether the value only says that the test gave no answer.
pub(super) fn says_failure(entry: &Entry<'_>) -> bool {
    let value = &entry.measurement.value;
    // A single dash can mean "negative".
    let is_blank = value.len() > 1 && value.chars().all(|it| it == '-');
    entry.kind == "Observation"
        && entry.measurement.quantity.is_none()
        && (is_blank || has_phrase(value, FAILURES))
}

/// Whether the laboratory has finished with it.
pub(super) fn is_settled(entry: &Entry<'_>) -> bool {
    let value = &entry.measurement.value;
    let is_incubating = has_phrase(value, NO_GROWTH) && has_phrase(value, INTERIM);
    !UNSETTLED.contains(&entry.status.text.as_str()) && !is_incubating
}

/// Whether a result can take the place of an older one.
pub(super) fn is_valid(entry: &Entry<'_>) -> bool {
    let stored = entry.items().map(|it| it.stored()).max().unwrap_or_default();
    let is_dated = entry.when().is_some_and(|it| it.start <= stored + FUTURE_MAX_S);
    is_dated
        && !entry.is_replaced
        && !entry.may_be_corrected
        && has_value(entry)
        && !says_failure(entry)
        && !matches!(entry.status.text.as_str(), "cancelled" | "registered")
}

pub(super) fn has_value(entry: &Entry<'_>) -> bool {
    let has_parts = entry.components.iter().any(|it| !it.measurement.value.is_empty());
    let has_content =
        !entry.detail("includes").is_empty() || entry.attachments.iter().any(|it| !it.absent);
    let says_absent = entry.resource.get("dataAbsentReason").is_some();
    !says_absent && (!entry.measurement.value.is_empty() || has_parts || has_content)
}

fn trend(latest: &[Entry<'_>], earlier: &[Entry<'_>]) -> Option<&'static str> {
    let mut valid = latest.iter().chain(earlier).filter(|it| is_valid(it));
    let (last, before, third) = (valid.next()?, valid.next()?, valid.next());
    let is_before = |one: &Entry<'_>, other: &Entry<'_>| {
        one.when().zip(other.when()).is_some_and(|(one, other)| When::is_before(&one, &other))
    };
    let (new, old) = (last.measurement.quantity.as_ref()?, before.measurement.quantity.as_ref()?);
    let is_ordered = (before.date.is_empty() || !last.date.is_empty())
        && is_before(before, last)
        && third.is_none_or(|it| is_before(it, before));
    let is_comparable =
        new.unit == old.unit && new.comparator.is_empty() && old.comparator.is_empty();
    (is_ordered && is_comparable).then(|| match new.value.cmp(&old.value) {
        Ordering::Greater => "rising",
        Ordering::Less => "falling",
        Ordering::Equal => "unchanged",
    })
}
