//! Checks the `carecord` commands that pages show against the program's argument parser.
//!
//! This covers what no check runs: commands in running text, and recipes that need root or an outside server.

use clap::Command;

use crate::markdown::{Block, Kind};
use crate::{Report, Repository, shell};

/// Shell words after which a command starts.
const BEFORE_COMMAND: [&str; 9] = ["$", "--", "!", "{", "do", "else", "if", "then", "until"];

/// Checks that every subcommand and long option on the pages exists.
pub fn check(repository: &Repository) -> Report {
    let (root, mut report) = (command_tree(), Report::default());
    for page in repository.pages() {
        for block in &page.blocks {
            for words in shell_texts(block).iter().flat_map(|text| shell::commands(text)) {
                if let Some(arguments) = carecord_arguments(&words) {
                    report.add(&page.path, block.line, unknown(&root, arguments));
                }
            }
        }
    }
    report
}

/// The program's commands, with global options and `--help` added to each.
pub(crate) fn command_tree() -> Command {
    let mut root = carecord::cli::command();
    root.build();
    root
}

/// The full name and the definition of every visible command below `command`, parents first.
pub(crate) fn subcommands<'a>(name: &str, command: &'a Command) -> Vec<(String, &'a Command)> {
    let visible =
        command.get_subcommands().filter(|it| !it.is_hide_set() && it.get_name() != "help");
    let mut all = Vec::new();
    for subcommand in visible {
        let name = format!("{name} {}", subcommand.get_name());
        let below = subcommands(&name, subcommand);
        all.push((name, subcommand));
        all.extend(below);
    }
    all
}

fn shell_texts(block: &Block) -> Vec<String> {
    match &block.kind {
        Kind::Prose => block.code_spans(),
        Kind::Code(language) if language == "sh" => vec![block.text.clone()],
        Kind::Code(_) => {
            block.text.lines().filter(|line| line.starts_with("$ ")).map(str::to_owned).collect()
        }
        Kind::Comment => Vec::new(),
    }
}

/// The arguments of a simple command, if it runs `carecord`.
fn carecord_arguments(words: &[String]) -> Option<&[String]> {
    let is_prefix = |word: &String| BEFORE_COMMAND.contains(&word.as_str()) || word.contains('=');
    let is_command =
        |at: &usize| words[*at] == "carecord" && words[..*at].last().is_none_or(is_prefix);
    (0..words.len()).find(is_command).map(|at| &words[at + 1..])
}

/// Names the first subcommand or long option that the program does not have.
fn unknown(root: &Command, arguments: &[String]) -> Option<String> {
    let (mut command, mut name) = (root, "carecord".to_owned());
    let mut words = arguments.iter().map(|word| word.trim_matches(['[', ']'])).peekable();
    let is_name = |word: &&str| word.starts_with(|c: char| c.is_ascii_lowercase());
    while let Some(word) = words.next_if(|word| command.has_subcommands() && is_name(word)) {
        let Some(subcommand) = command.find_subcommand(word) else {
            let topic = format!("`{name} {word}`");
            if name == "carecord help" && root.clone().render_help().to_string().contains(&topic) {
                return None;
            }
            return Some(format!("`{name}` has no command {word}"));
        };
        (command, name) = (subcommand, format!("{name} {word}"));
    }
    if command.has_subcommands() && words.peek().is_some_and(|word| !word.starts_with("--")) {
        // A placeholder such as COMMAND: the options after it cannot be checked.
        return None;
    }
    let mut options = words.filter_map(|word| word.strip_prefix("--")?.split('=').next());
    let exists = |option: &str| {
        command
            .get_arguments()
            .filter_map(clap::Arg::get_long_and_visible_aliases)
            .any(|it| it.contains(&option))
            || name == "carecord help" && option == "all"
    };
    let missing = options.find(|option| !option.is_empty() && !exists(option))?;
    Some(format!("`{name}` has no option --{missing}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_commands_and_options_are_found_in_recipes_and_in_text() {
        let text = "`carecord COMMAND --help`, `carecord record lst`, `cargo build -p carecord --locked`\n\
                    ```sh\nid=$(carecord record list --as alice --colour)\ncarecord explain x --quiet\n```\n";
        let report = check(&Repository::of(&[("a.md", text)]));
        let expected = [
            "a.md:1: `carecord record` has no command lst",
            "a.md:2: `carecord record list` has no option --colour",
        ];
        assert_eq!(report.problems, expected);
        assert_eq!(report.checked, 4);
    }
}
