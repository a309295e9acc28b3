//! Advice after a command line that the parser has refused. The parser itself only finds similar spellings.

use std::error::Error;
use std::ffi::OsString;
use std::num::ParseIntError;
use std::path::Path;

use clap::error::{ContextKind, ErrorKind};
use clap::{Arg, Command};

const LOGS: &str = "each node writes logs/NODE.log in the network directory, and `carecord audit list` shows who has accessed records";
const START: &str = "`carecord network up --detach` starts a network, and `carecord network demo` creates one to try";
const STOP: &str = "`carecord network down` stops a network, and keeps its data";
const USERS: &str = "name the user in each command with --as USER. `carecord identity list` shows the users, and `carecord identity register` adds one";
/// Words that people try in a group of commands, and what it is called here.
const OTHER_WORDS: [(&str, &[&str], &str); 12] = [
    ("carecord", &["log", "logs"], LOGS),
    ("carecord", &["init", "start", "up"], START),
    ("carecord", &["stop", "down"], STOP),
    ("carecord", &["login", "whoami", "user", "users", "patient", "register"], USERS),
    ("carecord", &["status"], "`carecord network status` shows which nodes are running"),
    ("carecord", &["appointment", "appointments"], "appointments are under `carecord visit`"),
    ("network", &["log", "logs"], LOGS),
    ("network", &["start", "restart"], START),
    ("network", &["stop"], STOP),
    (
        "network",
        &["delete", "destroy", "rm"],
        "`carecord network remove` stops a network, and deletes its data",
    ),
    ("visit", &["book"], "a patient asks for a time with `carecord visit request`"),
    ("money", &["transfer"], "`carecord money send` moves money to another account"),
];
/// Verbs that mean the same. The first one that a group has is suggested.
const SYNONYMS: [&[&str]; 4] = [
    &["list", "ls"],
    &["show", "open", "get", "read", "view", "cat", "download", "describe", "inspect"],
    &["add", "create", "register", "grant", "submit", "new", "put", "store", "upload", "share"],
    &["remove", "erase", "revoke", "cancel", "delete", "rm"],
];
/// Options with which people try to give a point in time.
const TIME_OPTIONS: [&str; 8] = ["date", "time", "at", "on", "start", "since", "until", "expires"];
/// What a word processor makes of one or two hyphens.
const TYPOGRAPHIC_DASHES: [char; 3] = ['\u{2013}', '\u{2014}', '\u{2212}'];

/// `command` is the deepest one that `line` names. Without a tip, the parser's own suggestion stands.
pub(super) fn tip(error: &clap::Error, command: &Command, line: &[OsString]) -> Option<String> {
    let typed = |kind| error.get(kind).map(ToString::to_string).unwrap_or_default();
    let is_bad_number = error.source().is_some_and(|cause| cause.is::<ParseIntError>());
    match error.kind() {
        ErrorKind::ValueValidation if is_bad_number => {
            if typed(ContextKind::InvalidValue).contains(['.', ',']) {
                return Some(
                    "give a whole number. Money is in minor units, so 0.60 is 60".to_owned(),
                );
            }
            let option = typed(ContextKind::InvalidArg);
            let name = option.trim_start_matches('-').split(' ').next().unwrap_or_default();
            let meaning = described(command, name).unwrap_or_default();
            Some(format!("give a whole number, in the option's own unit. {meaning}"))
        }
        ErrorKind::MissingRequiredArgument if typed(ContextKind::InvalidArg).contains("--as ") => {
            Some(
                "--as names the user who acts. `carecord identity list` shows the users".to_owned(),
            )
        }
        ErrorKind::InvalidValue
            if typed(ContextKind::InvalidArg).starts_with("--output ")
                && typed(ContextKind::InvalidValue).contains(['.', '/']) =>
        {
            let way = if has_option(command, "out") { "--out FILE" } else { "> FILE" };
            Some(format!("-o chooses the format. To save the result, use {way}"))
        }
        ErrorKind::UnknownArgument => {
            let word = typed(ContextKind::InvalidArg);
            if word.starts_with('-') {
                let has_suggestion = error.get(ContextKind::SuggestedArg).is_some();
                for_known_mistake(&word, command, line)
                    .or_else(|| options_of(command).filter(|_| !has_suggestion))
            } else {
                Some(for_extra_value(&word, command))
            }
        }
        ErrorKind::InvalidSubcommand => {
            let has_suggestion = error.get(ContextKind::SuggestedSubcommand).is_some();
            for_other_word(&typed(ContextKind::InvalidSubcommand), command)
                .or_else(|| (!has_suggestion).then(|| subcommands_of(command)))
        }
        _ => None,
    }
}

fn for_known_mistake(option: &str, command: &Command, line: &[OsString]) -> Option<String> {
    // The parser reads `-as` as the short option `-a`.
    for word in line.iter().filter_map(|word| word.to_str()) {
        let name = word.strip_prefix('-').filter(|_| word.starts_with(option));
        if let Some(name) = name.filter(|name| has_option(command, name)) {
            return Some(format!("this option has two hyphens: --{name}"));
        }
    }
    let name = option.trim_start_matches('-');
    if has_option(command, name) {
        return Some(format!("--{name} goes after the command's name, at the end of the line"));
    }
    if command.get_positionals().any(|argument| value_name(argument).eq_ignore_ascii_case(name)) {
        return Some(format!("give the {name} without {option}"));
    }
    if TIME_OPTIONS.contains(&name)
        && let Some(meaning) = ["days", "in"].iter().find_map(|name| described(command, name))
    {
        return Some(format!("this command takes no date or time. {meaning}"));
    }
    let tip = match name {
        "as" if !command.has_subcommands() => {
            "this command does not act as a chosen user, so leave --as out"
        }
        "json" | "format" => "for JSON, use -o json",
        "out" => "this command prints its result, so save it with > FILE",
        "v" | "version" => "`carecord version` prints the version",
        "u" | "user" | "username" if has_option(command, "as") => "name the user with --as USER",
        _ if name.starts_with(|first: char| first.is_ascii_digit()) => "give a positive number",
        _ => return None,
    };
    Some(tip.to_owned())
}

fn for_extra_value(word: &str, command: &Command) -> String {
    if let Some(name) = word.strip_prefix(TYPOGRAPHIC_DASHES) {
        let name = name.trim_start_matches('-');
        return format!("this begins with a typographic dash. Type two hyphens: --{name}");
    }
    let takes_file = command.get_positionals().any(|argument| value_name(argument) == "FILE");
    if takes_file && Path::new(word).exists() {
        return "this command takes one file, so run it once for each".to_owned();
    }
    if has_option(command, "dir") && Path::new(word).is_dir() {
        return "name the network's directory with --dir".to_owned();
    }
    "a value needs its option before it, and quotes around it if it has spaces".to_owned()
}

fn for_other_word(word: &str, group: &Command) -> Option<String> {
    for (name, words, tip) in OTHER_WORDS {
        if name == group.get_name() && words.contains(&word) {
            return Some(tip.to_owned());
        }
    }
    let synonyms = SYNONYMS.iter().find(|synonyms| synonyms.contains(&word))?;
    let is_offered = |verb: &&&str| visible_subcommands(group).any(|name| name == **verb);
    let verb = synonyms.iter().find(is_offered)?;
    Some(format!("did you mean `{} {verb}`?", group.get_name()))
}

fn subcommands_of(group: &Command) -> String {
    if group.get_name() == "carecord" {
        return "`carecord help --all` lists the commands".to_owned();
    }
    let names = Vec::from_iter(visible_subcommands(group));
    format!("`{}` has these commands: {}", group.get_name(), names.join(", "))
}

fn options_of(command: &Command) -> Option<String> {
    let visible = command.get_arguments().filter(|argument| !argument.is_hide_set());
    let names = Vec::from_iter(visible.filter_map(Arg::get_long).map(|name| format!("--{name}")));
    (!names.is_empty()).then(|| format!("this command has these options: {}", names.join(", ")))
}

fn visible_subcommands(group: &Command) -> impl Iterator<Item = &str> {
    group.get_subcommands().filter(|command| !command.is_hide_set()).map(Command::get_name)
}

fn visible_option<'a>(command: &'a Command, name: &str) -> Option<&'a Arg> {
    command
        .get_arguments()
        .find(|argument| argument.get_long() == Some(name) && !argument.is_hide_set())
}

fn has_option(command: &Command, name: &str) -> bool {
    visible_option(command, name).is_some()
}

/// An option with its line of help.
fn described(command: &Command, name: &str) -> Option<String> {
    Some(format!("--{name}: {}", visible_option(command, name)?.get_help()?))
}

fn value_name(argument: &Arg) -> &str {
    argument.get_value_names().and_then(<[_]>::first).map_or("", |name| name.as_str())
}
