//! Colour on standard error, if that is a terminal and `NO_COLOR` is not set. Only the command line has colour.

// The parameters of ANSI's "select graphic rendition": bold red, green, yellow and cyan.
pub(super) const BAD: &str = "1;31";
#[cfg(feature = "cli")]
pub(super) const GOOD: &str = "32";
pub(super) const WARNING: &str = "33";
pub(super) const ADVICE: &str = "36";

/// `text` in `style`, or as it is.
pub(super) fn painted(style: &str, text: &str) -> String {
    if has_colour() { format!("\x1b[{style}m{text}\x1b[0m") } else { text.to_owned() }
}

#[cfg(feature = "cli")]
fn has_colour() -> bool {
    anstream::AutoStream::choice(&std::io::stderr()) != anstream::ColorChoice::Never
}

#[cfg(not(feature = "cli"))]
fn has_colour() -> bool {
    false
}
