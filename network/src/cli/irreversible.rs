//! Commands that destroy something for good say so on a terminal, and ask first. Scripts are not asked.

use std::io::{self, IsTerminal};

use carecord_sdk::Effect;
use clap::{Arg, ArgAction, ArgMatches, Command};

use super::{help, host, usage};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const YES: &str = "yes";

/// Each command, the arguments that name what it acts on, and what it does to that.
const COMMANDS: [(&str, &[&str], &str); 9] = [
    ("record erase", &["record"], "erases these records from every vault"),
    ("record withdraw", &["record"], "closes this record to everybody, including its patient"),
    ("monitor erase", &["link"], "erases all measurements of this device link"),
    ("money burn", &["amount"], "destroys this amount of your CARE"),
    (
        "network remove",
        &["dir"],
        "deletes this directory, with all keys, ledgers and records in it",
    ),
    ("channel leave", &["node", "channel"], "deletes this orderer's copy of the channel"),
    ("identity revoke", &["id", "serial"], "revokes these credentials"),
    ("cert revoke", &["user", "crl"], "ends all rights of these certificates on the channels"),
    ("cert root retire", &["org"], "deletes the keys of the organisation's old root CAs"),
];

/// Gives each of them the option `--yes`.
pub(super) fn add_option(root: &mut Command) {
    let yes = Arg::new(YES)
        .long(YES)
        .action(ArgAction::SetTrue)
        .help("Do not ask for confirmation. It is asked for only on a terminal");
    for (path, ..) in COMMANDS {
        help::edit(root, path, |command| command.arg(yes.clone()));
    }
}

/// Fails if a person is at the terminal and does not confirm the command.
pub(super) fn confirm(matches: &ArgMatches) -> Outcome<()> {
    let is_person =
        io::stdin().is_terminal() && io::stdout().is_terminal() && io::stderr().is_terminal();
    let Some(question) = question(matches).filter(|_| is_person) else { return Ok(()) };
    if ["y", "yes"].contains(&host::heard(None, &question)?.trim().to_lowercase().as_str()) {
        return Ok(());
    }
    Err(Failure::new(Code::Argument, "the command was not confirmed")
        .hint("answer y, or give --yes")
        .after(Effect::None))
}

fn question(matches: &ArgMatches) -> Option<String> {
    let (path, arguments) = usage::leaf(matches);
    let (_, ids, effect) = COMMANDS.iter().find(|(command, ..)| *command == path)?;
    if arguments.get_flag(YES) {
        return None;
    }
    let mut text = format!("This {effect}:\n");
    for value in ids.iter().filter_map(|id| arguments.get_raw(id)).flatten() {
        text += &format!("  {}\n", value.to_string_lossy().escape_debug());
    }
    Some(text + "It cannot be undone. Continue? [y/N]")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::command;

    #[test]
    fn each_named_argument_exists() {
        let root = command();
        for (path, ids, _) in COMMANDS {
            let found =
                path.split(' ').try_fold(&root, |parent, name| parent.find_subcommand(name));
            let known =
                Vec::from_iter(found.unwrap().get_arguments().map(|it| it.get_id().as_str()));
            assert!(ids.iter().all(|id| known.contains(id)), "{path} has {known:?}");
        }
    }

    #[test]
    fn the_question_names_what_is_destroyed_unless_it_is_answered_already() {
        let asked = |line: &str| question(&command().get_matches_from(line.split(' ')));
        let text = asked("carecord record erase 12ab 34cd --as alice").unwrap();
        assert!(text.contains("every vault:\n  12ab\n  34cd\n"), "{text}");
        assert_eq!(asked("carecord record erase 12ab --as alice --yes"), None);
        assert_eq!(asked("carecord record list --as alice"), None);
    }
}
