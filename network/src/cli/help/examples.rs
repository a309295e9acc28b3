//! Adds the examples of `examples.sh` to the help of their commands.

use clap::Command;

use super::HEADING;

const SCRIPT: &str = include_str!("examples.sh");
/// Begins the examples of one command. They end at the next empty line.
const SECTION: &str = "## ";

/// Gives each command that has examples a section for them.
pub(in crate::cli) fn add_to(root: &mut Command) {
    for paragraph in SCRIPT.split("\n\n") {
        let section = paragraph.strip_prefix(SECTION).and_then(|rest| rest.split_once('\n'));
        let Some((path, lines)) = section else { continue };
        let indented = String::from_iter(lines.lines().map(|line| format!("\n  {line}")));
        super::edit(root, path, |command| {
            command
                .after_help(format!("{HEADING}Examples, on the demo network{HEADING:#}{indented}"))
        });
    }
}
