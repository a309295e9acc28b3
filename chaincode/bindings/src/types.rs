//! Turns the compiler's names of types into source text for the SDK.

use std::fs;
use std::path::Path;

use crate::Result;

/// Rewrites each path in a result of [`std::any::type_name`] as the SDK can name it.
pub(crate) fn public(sources: &Path, type_name: &str) -> Result<String> {
    let ends_path = |c: char| !c.is_alphanumeric() && c != '_' && c != ':';
    let rewrite = |piece: &str| {
        let (path, punctuation) = piece.split_at(piece.find(ends_path).unwrap_or(piece.len()));
        Ok(public_path(sources, path)? + punctuation)
    };
    type_name.split_inclusive(ends_path).map(rewrite).collect()
}

/// The compiler names the module that defines a type. If that is private, the nearest public
/// module above it must re-export the type.
fn public_path(sources: &Path, path: &str) -> Result<String> {
    let segments = Vec::from_iter(path.split("::"));
    let (modules, name) = match segments.as_slice() {
        ["carecord_health", "common_events", name] => return Ok(format!("model::events::{name}")),
        ["carecord_health", modules @ .., name] => (modules, name),
        [name] | [.., name @ ("String" | "Vec" | "Option")] => return Ok((*name).to_owned()),
        _ => return Err(format!("{path} has no binding; use a type of carecord_health").into()),
    };
    let mut public = String::from("model");
    let (mut directory, mut file) = (sources.to_owned(), sources.join("lib.rs"));
    for module in modules {
        let text = fs::read_to_string(&file).map_err(|it| format!("{}: {it}", file.display()))?;
        if !text.lines().any(|line| line.starts_with(&format!("pub mod {module};"))) {
            break;
        }
        public += &format!("::{module}");
        directory.push(module);
        let single = directory.with_extension("rs");
        file = if single.exists() { single } else { directory.join("mod.rs") };
    }
    Ok(format!("{public}::{name}"))
}

/// The `T` of `outer<T>`.
pub(crate) fn inner<'a>(rust_type: &'a str, outer: &str) -> Option<&'a str> {
    rust_type.strip_prefix(outer)?.strip_prefix('<')?.strip_suffix('>')
}

/// The type of a parameter that takes a value of `rust_type` without owning it.
pub(crate) fn borrowed(rust_type: &str) -> String {
    if let Some(value) = inner(rust_type, "Option") {
        return format!("Option<{}>", borrowed(value));
    }
    match (rust_type, inner(rust_type, "Vec")) {
        (_, Some(item)) => format!("&[{item}]"),
        ("String", _) => "&str".to_owned(),
        ("u32" | "u64" | "i64", _) => rust_type.to_owned(),
        _ => format!("&{rust_type}"),
    }
}
