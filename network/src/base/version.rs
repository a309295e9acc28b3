//! Which program this is. `main` hands the commit in, so that a new commit compiles nothing but `main` again.

use std::sync::OnceLock;

static REVISION: OnceLock<&str> = OnceLock::new();

/// Notes the commit that the program was built from.
pub fn built_from(revision: &'static str) {
    let _ = REVISION.set(revision);
}

/// That commit; `make` tells it, plain `cargo` does not.
pub fn revision() -> &'static str {
    REVISION.get().copied().unwrap_or("unknown")
}

/// The version, with the commit if that is known.
pub fn text() -> &'static str {
    static TEXT: OnceLock<String> = OnceLock::new();
    TEXT.get_or_init(|| match REVISION.get() {
        Some(revision) => format!("{} ({revision})", env!("CARGO_PKG_VERSION")),
        None => env!("CARGO_PKG_VERSION").to_owned(),
    })
}
