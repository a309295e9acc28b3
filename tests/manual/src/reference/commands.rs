//! The command reference, from the program's argument parser.

use std::collections::BTreeMap;

use clap::{Arg, Command};

use super::{code_list, sentence, table};
use crate::markdown::anchor;
use crate::usage::{command_tree, subcommands};

/// An option that this many commands share is described once, at the top of the page.
const COMMON_MIN: usize = 50;
const HEADING: [&str; 2] = ["Argument", "Description"];

const INTRODUCTION: &str = "# Commands

This page lists every command of the `carecord` program. Each command prints the same text with `--help`.
A role in parentheses, such as (insurer), says who runs the command.

Results go to standard output. Progress and errors go to standard error.
[Error codes](errors.md) lists the exit statuses.
";

pub(super) fn page() -> String {
    let root = command_tree();
    let all = subcommands("carecord", &root);
    let mut uses: BTreeMap<[String; 2], usize> = BTreeMap::new();
    for argument in all.iter().flat_map(|(_, command)| own_arguments(command)) {
        *uses.entry(row(argument)).or_default() += 1;
    }
    let common = Vec::from_iter(uses.into_iter().filter(|(_, n)| *n >= COMMON_MIN).map(|it| it.0));
    let global = root.get_arguments().filter(|argument| argument.is_global_set()).map(row);
    let mut page = format!(
        "{INTRODUCTION}\n{}## Global options\n\nEvery command accepts these.\n\n{}\
         ## Common options\n\nEach command's section says which of these it accepts.\n\n{}",
        index("carecord", &root),
        table(HEADING, global),
        table(HEADING, common.clone()),
    );
    page.extend(all.iter().map(|(name, command)| section(name, command, &common)));
    page
}

fn section(name: &str, command: &Command, common: &[[String; 2]]) -> String {
    let level = if name.split(' ').count() == 2 { "##" } else { "###" };
    let about = command.get_long_about().or_else(|| command.get_about());
    let about = sentence(&about.map(ToString::to_string).unwrap_or_default());
    let mut text = format!("{level} {name}\n\n{about}\n\n");
    if command.has_subcommands() {
        return text + &index(name, command);
    }
    let usage = command.clone().render_usage().to_string();
    text += &format!("```text\n{}\n```\n\n", usage.trim_start_matches("Usage: "));
    let (shared, own): (Vec<&Arg>, Vec<&Arg>) =
        own_arguments(command).partition(|argument| common.contains(&row(argument)));
    text += &table(HEADING, own.into_iter().map(row));
    let examples = command.get_after_help().map(ToString::to_string).unwrap_or_default();
    if let Some((_, lines)) = examples.split_once('\n') {
        let lines = String::from_iter(lines.lines().map(|line| format!("{}\n", &line[2..])));
        text += &format!(
            "<!-- not run: the test teaching:: runs the help's examples -->\n```sh\n{lines}```\n\n"
        );
    }
    if !shared.is_empty() {
        let names = shared.iter().filter_map(|it| it.get_long()).map(|long| format!("--{long}"));
        text += &format!("[Common options](#common-options): {}.\n\n", code_list(names));
    }
    text
}

/// A table of the commands directly below `command`.
fn index(name: &str, command: &Command) -> String {
    let depth = name.split(' ').count() + 1;
    let below = subcommands(name, command).into_iter();
    let rows = below.filter(|(name, _)| name.split(' ').count() == depth).map(|(name, it)| {
        let about = it.get_about().map(ToString::to_string).unwrap_or_default();
        [format!("[`{}`](#{})", it.get_name(), anchor(&name)), sentence(&about)]
    });
    table(["Command", "Description"], rows)
}

fn own_arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    let is_own = |it: &&Arg| !it.is_global_set() && !it.is_hide_set() && it.get_id() != "help";
    command.get_arguments().filter(is_own)
}

fn row(argument: &Arg) -> [String; 2] {
    let short = argument.get_short().map(|short| format!("-{short}, ")).unwrap_or_default();
    let help = argument.get_long_help().or_else(|| argument.get_help());
    let mut text = sentence(&help.map(ToString::to_string).unwrap_or_default());
    if argument.get_action().takes_values() {
        let values = argument.get_possible_values();
        let defaults = argument.get_default_values().iter().map(|value| value.to_string_lossy());
        for (label, list) in [
            ("Values", code_list(values.iter().map(|value| value.get_name()))),
            ("Default", code_list(defaults.filter(|value| !value.is_empty()))),
        ] {
            if !list.is_empty() {
                text += &format!(" {label}: {list}.");
            }
        }
    }
    if let Some(variable) = argument.get_env() {
        text += &format!(" Environment: `{}`.", variable.to_string_lossy());
    }
    let aliases = argument.get_visible_aliases().unwrap_or_default();
    let aliases = String::from_iter(aliases.iter().map(|it| format!("--{it}, ")));
    [format!("`{short}{aliases}{argument}`"), text]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_and_argument_has_help() {
        let (root, mut missing) = (command_tree(), Vec::new());
        for (name, command) in subcommands("carecord", &root) {
            let bare = own_arguments(command).filter(|argument| argument.get_help().is_none());
            missing.extend(bare.map(|argument| format!("{name} {argument}")));
            missing.extend(command.get_about().is_none().then_some(name));
        }
        assert!(missing.is_empty(), "{missing:#?}");
    }
}
