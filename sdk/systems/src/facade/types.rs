//! The names of FHIR's resource types. A misspelt type must be rejected, because an empty answer would look like "no data".

use std::collections::BTreeSet;
use std::sync::LazyLock;

static NAMES: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let lines = include_str!("../../definitions/resource-types.txt").lines();
    lines.filter(|it| !it.starts_with('#')).flat_map(str::split_whitespace).collect()
});

pub(super) fn is_fhir_type(name: &str) -> bool {
    NAMES.contains(name)
}
