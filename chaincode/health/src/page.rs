//! Lists: a page of index keys at a time, so that no answer grows without bound.

use std::collections::BTreeSet;

use carecord_chaincode::{
    Context, ContractError, KeyValue, Schema, codes,
    key::{composite_bounds, split},
};
use serde_json::{Value, json};

use crate::{error, ids::Id, store::padded};

/// Most entries of one page.
pub const PAGE_MAX: u32 = 100;

/// Most entries of a list that is needed whole, and how many of them are read at once.
pub(crate) const WHOLE_MAX: usize = 100_000;
const WHOLE_AT_ONCE: usize = 10_000;
/// No id comes after it. In a bookmark, it ends the entries of one patient.
pub(crate) const LAST_ID: &str = "ffffffffffffffffffffffffffffffff";
/// No transaction has a later time, in seconds since 1970.
const END_OF_TIME: u64 = 1 << 38;

/// One page of a list.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Page<T> {
    /// The entries.
    pub items: Vec<T>,
    /// What to pass as `after` for the next page; empty when there is none.
    pub next: String,
}

impl<T: Schema> Schema for Page<T> {
    fn schema() -> Value {
        page_of(T::schema())
    }
}

fn page_of(item: Value) -> Value {
    json!({"type": "object", "required": ["items", "next"], "properties": {
        "items": {"type": "array", "items": item},
        "next": {"type": "string"},
    }})
}

/// Checks a page's size.
pub(crate) fn limit(limit: u32) -> Result<usize, ContractError> {
    if (1..=PAGE_MAX).contains(&limit) {
        return Ok(limit as usize);
    }
    let reason = format!("a page has 1 to {PAGE_MAX} entries");
    Err(codes::VALUE.because(reason).at("/limit"))
}

/// The remaining attributes of up to `limit` index keys under a prefix that come after a bookmark.
///
/// A bookmark is the remaining attributes of a key, joined by `~`.
pub(crate) fn index(
    context: &mut Context<'_>,
    object_type: &str,
    prefix: &[&str],
    after: &str,
    limit: usize,
) -> Result<Page<Vec<String>>, ContractError> {
    between(context, object_type, prefix, (after, None), limit)
}

/// Like [`index`], but only the keys that also come before a second bookmark.
pub(crate) fn between(
    context: &mut Context<'_>,
    object_type: &str,
    prefix: &[&str],
    (after, before): (&str, Option<&str>),
    limit: usize,
) -> Result<Page<Vec<String>>, ContractError> {
    let (mut start, mut end) = composite_bounds(object_type, prefix)?;
    if let Some(before) = before {
        end = format!("{start}{}", key_part(before)?);
    }
    if !after.is_empty() {
        start = format!("{start}{}\u{1}", key_part(after)?);
    }
    let rows = if start < end { context.stub().range(&start, &end, limit)? } else { Vec::new() };
    page_of_rows(&rows, prefix, limit)
}

/// Like [`index`] over several owners' keys as one list. Each owner follows `prefix` in their keys.
pub(crate) fn of_each(
    context: &mut Context<'_>,
    (object_type, prefix): (&str, &[&str]),
    owners: &[impl ToString],
    after: &str,
    limit: usize,
) -> Result<Page<Vec<String>>, ContractError> {
    let mut merged = BTreeSet::new();
    for owner in owners.iter().map(ToString::to_string) {
        let prefix = [prefix, &[owner.as_str()]].concat();
        merged.extend(index(context, object_type, &prefix, after, limit)?.items);
    }
    let items = Vec::from_iter(merged.into_iter().take(limit));
    let next = items.get(limit - 1).map(|last| last.join("~")).unwrap_or_default();
    Ok(Page { items, next })
}

/// Like [`index`] with the newest key first, for keys whose next attribute begins with a [`padded`] time in seconds.
///
/// Ranges are read only forwards, so a binary search over time finds where the page starts.
pub(crate) fn latest(
    context: &mut Context<'_>,
    object_type: &str,
    prefix: &[&str],
    before: &str,
    limit: usize,
) -> Result<Page<Vec<String>>, ContractError> {
    let (start, mut end) = composite_bounds(object_type, prefix)?;
    if !before.is_empty() {
        end = format!("{start}{}", key_part(before)?);
    }
    let from = |second: u64| format!("{start}{}", padded(second)).min(end.clone());
    let (mut early, mut late, too_many) = (0, END_OF_TIME, 2 * limit);
    let mut found = context.stub().range(&start, &end, too_many)?;
    while found.len() == too_many && early + 1 < late {
        let middle = u64::midpoint(early, late);
        if from(middle) <= found[0].key {
            early = middle;
            continue;
        }
        match context.stub().range(&from(middle), &end, too_many)? {
            later if later.len() < limit => late = middle,
            later => (early, found) = (middle, later),
        }
    }
    if found.len() == too_many {
        found = rows(context, object_type, (from(early), &end), |_| true)?;
    }
    found.reverse();
    found.truncate(limit);
    page_of_rows(&found, prefix, limit)
}

fn attributes(rows: &[KeyValue], prefix: &[&str]) -> Result<Vec<Vec<String>>, ContractError> {
    let mut items = Vec::with_capacity(rows.len());
    for row in rows {
        let (_, attributes) = split(&row.key)?;
        items.push(attributes[prefix.len()..].iter().map(|a| (*a).to_owned()).collect());
    }
    Ok(items)
}

fn page_of_rows(
    rows: &[KeyValue],
    prefix: &[&str],
    limit: usize,
) -> Result<Page<Vec<String>>, ContractError> {
    let items = attributes(rows, prefix)?;
    let next = match items.last() {
        Some(last) if items.len() == limit => last.join("~"),
        _ => String::new(),
    };
    Ok(Page { items, next })
}

/// A page of what `pick` makes of the ids in which index keys end. Only the last page is short, so no bookmark names a skipped id.
pub(crate) fn picked<T>(
    context: &mut Context<'_>,
    (object_type, prefix): (&str, &[&str]),
    (mut after, size): (String, u32),
    pick: impl Fn(&mut Context<'_>, Id) -> Result<Option<T>, ContractError>,
) -> Result<Page<T>, ContractError> {
    let (size, mut items) = (limit(size)?, Vec::new());
    loop {
        let page = index(context, object_type, prefix, &after, size - items.len())?;
        for id in page.items.iter().filter_map(|it| Id::new(it.last()?)) {
            items.extend(pick(context, id)?);
        }
        if page.next.is_empty() || items.len() == size {
            return Ok(Page { items, next: page.next });
        }
        after = page.next;
    }
}

/// The remaining attributes of all index keys under a prefix; a part of them never passes for the whole.
pub(crate) fn whole(
    context: &mut Context<'_>,
    object_type: &str,
    prefix: &[&str],
) -> Result<Vec<Vec<String>>, ContractError> {
    whole_where(context, object_type, prefix, |_| true)
}

/// The same for the keys whose value `is_wanted`. Only those count towards the limit.
pub(crate) fn whole_where(
    context: &mut Context<'_>,
    object_type: &str,
    prefix: &[&str],
    is_wanted: impl Fn(&[u8]) -> bool,
) -> Result<Vec<Vec<String>>, ContractError> {
    let (start, end) = composite_bounds(object_type, prefix)?;
    attributes(&rows(context, object_type, (start, &end), is_wanted)?, prefix)
}

fn rows(
    context: &mut Context<'_>,
    object_type: &str,
    (mut start, end): (String, &str),
    is_wanted: impl Fn(&[u8]) -> bool,
) -> Result<Vec<KeyValue>, ContractError> {
    let mut all = Vec::new();
    loop {
        let found = context.stub().range(&start, end, WHOLE_AT_ONCE)?;
        let next = found.get(WHOLE_AT_ONCE - 1).map(|last| format!("{}\u{1}", last.key));
        all.extend(found.into_iter().filter(|it| is_wanted(&it.value)));
        if all.len() > WHOLE_MAX {
            let reason = format!("the list '{object_type}' has more than {WHOLE_MAX} entries");
            return Err(error::LIMIT.because(reason));
        }
        let Some(next) = next else { return Ok(all) };
        start = next;
    }
}

/// Refuses a bookmark that does not begin with a possible time. Its empty page would look like the end of the list.
pub(crate) fn check_time_bookmark(bookmark: &str) -> Result<(), ContractError> {
    let time = bookmark.split('~').next().unwrap_or_default();
    let is_time = time.bytes().all(|it| it.is_ascii_digit()) && *time <= *padded(END_OF_TIME);
    if is_time { Ok(()) } else { Err(invalid_bookmark()) }
}

/// The part of a key that a bookmark stands for.
fn key_part(after: &str) -> Result<String, ContractError> {
    let good = |b: u8| b.is_ascii_alphanumeric() || b"~.-_:@".contains(&b);
    if after.len() <= 512 && after.bytes().all(good) {
        return Ok(after.replace('~', "\0") + "\0");
    }
    Err(invalid_bookmark())
}

fn invalid_bookmark() -> ContractError {
    codes::VALUE.because("not a bookmark that a page gave").at("/after")
}
