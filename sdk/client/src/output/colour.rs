//! Colour on standard error, if that is a terminal and `NO_COLOR` is not set.

use anstream::{AutoStream, ColorChoice};
use anstyle::{AnsiColor, Style};

pub(super) const BAD: Style = AnsiColor::Red.on_default().bold();
#[cfg(feature = "cli")]
pub(super) const GOOD: Style = AnsiColor::Green.on_default();
pub(super) const WARNING: Style = AnsiColor::Yellow.on_default();
pub(super) const ADVICE: Style = AnsiColor::Cyan.on_default();

/// `text` in `style`, or as it is.
pub(super) fn painted(style: Style, text: &str) -> String {
    match AutoStream::choice(&std::io::stderr()) {
        ColorChoice::Never => text.to_owned(),
        _ => format!("{style}{text}{style:#}"),
    }
}
