//! Tables and spinners: the output that needs terminal libraries.

use std::io::IsTerminal;
use std::time::{Duration, Instant};

use comfy_table::{ContentArrangement, Table, presets};
use indicatif::{ProgressBar, ProgressStyle};

use super::colour::{BAD, GOOD, painted};
use super::{Output, line, printable_line, printable_text};

const SPINNER_INTERVAL: Duration = Duration::from_millis(80);
/// Width of the column with the names of steps.
const STEP_WIDTH: usize = 14;

/// A step of work that is going on.
pub struct Step {
    name: String,
    begun: Instant,
    bar: Option<ProgressBar>,
    quiet: bool,
}

impl Output {
    /// Begins a step; a spinner turns while it goes on, if somebody is watching.
    pub fn step(self, name: &str) -> Step {
        let name = printable_line(name);
        let watched = std::io::stderr().is_terminal() && !self.quiet;
        let bar = watched.then(|| {
            let style = ProgressStyle::with_template(" {spinner} {prefix:14} {msg}")
                .expect("the template is a constant");
            let bar = ProgressBar::new_spinner().with_style(style).with_prefix(name.clone());
            bar.enable_steady_tick(SPINNER_INTERVAL);
            bar
        });
        Step { name, begun: Instant::now(), bar, quiet: self.quiet }
    }
}

// === impl Step ===

impl Step {
    /// Says how far the step is.
    pub fn progress(&self, text: &str) {
        if let Some(bar) = &self.bar {
            bar.set_message(printable_line(text));
        }
    }

    /// Ends the step and says what came of it.
    pub fn done(self, text: &str) -> Duration {
        self.end(true, text)
    }

    /// Ends the step, well or not, and says what came of it.
    pub fn end(self, ok: bool, text: &str) -> Duration {
        let took = self.begun.elapsed();
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        if !self.quiet {
            let name = &self.name;
            let text = printable_text(text);
            let verdict = if ok { painted(GOOD, "ok") } else { painted(BAD, "!!") };
            let text =
                format!(" {verdict} {name:STEP_WIDTH$} {text:58} {:>6.1} s", took.as_secs_f64());
            line(&mut std::io::stderr().lock(), &text);
        }
        took
    }
}

impl Drop for Step {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

/// A table with a heading, without frame, for people and for `grep`.
pub fn table<const N: usize>(
    heading: [&str; N],
    rows: impl IntoIterator<Item = [String; N]>,
) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    table.set_content_arrangement(ContentArrangement::Disabled);
    table.set_header(heading);
    for row in rows {
        table.add_row(row.map(|cell| printable_text(&cell)));
    }
    let lines: Vec<String> = table.lines().map(|line| line.trim_end().to_owned()).collect();
    lines.join("\n")
}
