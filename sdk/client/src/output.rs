//! How results are shown: tables for people, JSON for programs, progress on standard error.

mod colour;
mod printable;
mod shell;
#[cfg(feature = "cli")]
mod terminal;
mod tx_ids;

use std::io::{IsTerminal, Write};

use serde::Serialize;

use crate::error::{Failure, Outcome};
use colour::painted;
#[doc(hidden)]
pub use printable::printable_line;
use printable::{printable_json, printable_text};
#[doc(hidden)]
pub use shell::shell_word;
#[cfg(feature = "cli")]
pub use terminal::{Step, table};

/// Form of results on standard output.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[cfg_attr(feature = "cli", derive(clap::ValueEnum))]
pub enum Format {
    /// Human-readable text.
    #[default]
    Table,
    /// Machine-readable JSON.
    Json,
}

/// Prints results and progress in the form that the user asked for.
#[derive(Debug, Clone, Copy)]
pub struct Output {
    format: Format,
    quiet: bool,
    silent: bool,
}

// === impl Output ===

impl Output {
    /// Shows results as `format`; `quiet` leaves progress out.
    pub fn new(format: Format, quiet: bool) -> Self {
        Self { format, quiet, silent: false }
    }

    /// Shows neither results nor progress: for a command that is a part of something else.
    pub fn silent() -> Self {
        Self { silent: true, ..Self::new(Format::Json, true) }
    }

    /// Whether results are JSON.
    pub fn is_json(self) -> bool {
        self.format == Format::Json
    }

    /// Prints a result: as JSON, or what `table` makes for people.
    pub fn result<T: Serialize>(self, value: &T, table: impl FnOnce() -> String) {
        if self.silent {
            return;
        }
        let text = match self.format {
            Format::Json => {
                let json = tx_ids::to_json(value);
                printable_json(&json.expect("results are plain data and always have a JSON form"))
            }
            Format::Table => printable_text(&table()),
        };
        line(&mut std::io::stdout().lock(), &text);
    }

    /// Prints JSON in either format, as it is made; a failure if it could not be written whole.
    pub fn document(self, value: &impl Serialize) -> Outcome<()> {
        self.whole(|out| {
            serde_json::to_writer_pretty(&mut *out, value)?;
            writeln!(out)
        })
    }

    /// Prints what `write` writes, or fails; the reader at the other end of a pipe may have had enough.
    ///
    /// A file or a pipe gets the bytes as they are. A terminal gets them as printable text.
    pub fn whole(self, write: impl FnOnce(&mut dyn Write) -> std::io::Result<()>) -> Outcome<()> {
        let mut out = std::io::BufWriter::new(std::io::stdout().lock());
        let written = if out.get_ref().is_terminal() {
            let mut bytes = Vec::new();
            write(&mut bytes).and_then(|()| {
                out.write_all(printable_text(&String::from_utf8_lossy(&bytes)).as_bytes())
            })
        } else {
            write(&mut out)
        };
        match written.and_then(|()| out.flush()) {
            Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => {
                Err(Failure::file("standard output".as_ref(), &error))
            }
            _ => Ok(()),
        }
    }

    /// Prints text for people; in JSON mode nothing.
    pub fn text(self, text: &str) {
        if self.format == Format::Table {
            line(&mut std::io::stdout().lock(), &printable_text(text));
        }
    }

    /// Prints a remark beside the result.
    pub fn note(self, text: &str) {
        if !self.quiet {
            line(&mut std::io::stderr().lock(), &printable_text(text));
        }
    }

    /// Prints a consequence that the user must not miss, even in quiet mode.
    pub fn warning(self, text: &str) {
        line(&mut std::io::stderr().lock(), &painted(colour::WARNING, &printable_text(text)));
    }

    /// Prints a failure.
    pub fn failure(self, failure: &Failure) {
        let text = match self.format {
            Format::Json => printable_json(&failure.to_json().to_string()),
            Format::Table => {
                let lines =
                    [Some(failure.to_string()), failure.details_line(), failure.effect_line()];
                let said = printable_text(&Vec::from_iter(lines.into_iter().flatten()).join("\n"));
                let said = said.replacen("error", &painted(colour::BAD, "error"), 1);
                let hint = format!("\n  {} ", painted(colour::ADVICE, "hint:"));
                said.replacen("\n  hint: ", &hint, 1)
            }
        };
        line(&mut std::io::stderr().lock(), &text);
    }
}

/// `text` must be printable already, because it can have colour. A closed pipe is not an error: `carecord … | head` ends early.
fn line(out: &mut impl Write, text: &str) {
    let _ = writeln!(out, "{text}");
}
