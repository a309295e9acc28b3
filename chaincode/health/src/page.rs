//! Lists: a page of index keys at a time, so that no answer grows without bound.

use carecord_chaincode::{
    Context, ContractError, Schema, codes,
    key::{composite_bounds, split},
};
use serde_json::{Value, json};

use crate::{error, ids::Id};

/// Most entries of one page.
pub const PAGE_MAX: u32 = 100;

/// Most entries of a list that is needed whole, and how many of them are read at once.
const WHOLE_MAX: usize = 100_000;
const WHOLE_AT_ONCE: usize = 10_000;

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
    let (mut start, end) = composite_bounds(object_type, prefix)?;
    if !after.is_empty() {
        check_bookmark(after)?;
        for attribute in after.split('~') {
            start.push_str(attribute);
            start.push('\0');
        }
        start.push('\u{1}');
    }
    let entries = context.stub().range(&start, &end, limit)?;
    let mut items: Vec<Vec<String>> = Vec::with_capacity(entries.len());
    for entry in &entries {
        let (_, attributes) = split(&entry.key)?;
        items.push(attributes[prefix.len()..].iter().map(|a| (*a).to_owned()).collect());
    }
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
    let (mut all, mut after) = (Vec::new(), String::new());
    loop {
        let Page { items, next } = index(context, object_type, prefix, &after, WHOLE_AT_ONCE)?;
        all.extend(items);
        if all.len() > WHOLE_MAX {
            let reason = format!("the list '{object_type}' has more than {WHOLE_MAX} entries");
            return Err(error::LIMIT.because(reason));
        }
        if next.is_empty() {
            return Ok(all);
        }
        after = next;
    }
}

fn check_bookmark(after: &str) -> Result<(), ContractError> {
    let good = |b: u8| b.is_ascii_alphanumeric() || b"~.-_:@".contains(&b);
    if after.len() <= 512 && after.bytes().all(good) {
        return Ok(());
    }
    Err(codes::VALUE.because("not a bookmark that a page gave").at("/after"))
}
