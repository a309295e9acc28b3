//! Reads the command line, and makes the parser's messages fit this program.

pub(super) mod hints;
mod tips;

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, ArgMatches, Command};

const PATIENT_OPTION: &str = "--patient";

/// Parses `line`, whose first word is the program. `root` is called again only after a mistake.
pub(super) fn parse(root: fn() -> Command, line: &[OsString]) -> Result<ArgMatches, clap::Error> {
    // The tree of commands takes megabytes. Parsing consumes it, so that a node does not keep it.
    let mut error = match root().try_get_matches_from(line) {
        Err(error) if error.use_stderr() => error,
        parsed => return parsed,
    };
    let tree = root();
    let (command, words_used) = addressed(&tree, line);
    if let Some(line) = with_patient_as_argument(command, line, words_used) {
        return parse(root, &line);
    }
    drop_hidden_suggestions(&mut error, command);
    if let Some(tip) = tips::tip(&error, command, line) {
        let tip = hints::for_line(&tip, root, line);
        // A similar name would only mislead.
        error.remove(ContextKind::SuggestedArg);
        error.remove(ContextKind::SuggestedSubcommand);
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    }
    Err(error)
}

/// The words that name the command, such as `record add`, and its own arguments.
pub(super) fn leaf(mut matches: &ArgMatches) -> (String, &ArgMatches) {
    let mut names = Vec::new();
    while let Some((name, below)) = matches.subcommand() {
        names.push(name);
        matches = below;
    }
    (names.join(" "), matches)
}

/// The deepest command that `line` names, and the index of the word after its name.
fn addressed<'a>(root: &'a Command, line: &[OsString]) -> (&'a Command, usize) {
    let mut found = (root, 1);
    for (index, word) in line.iter().enumerate().skip(1) {
        if let Some(subcommand) = found.0.find_subcommand(word) {
            found = (subcommand, index + 1);
        }
    }
    found
}

/// `--patient NAME` works for every command about one patient, also for those whose first argument is the patient.
fn with_patient_as_argument(
    command: &Command,
    line: &[OsString],
    words_used: usize,
) -> Option<Vec<OsString>> {
    let is_patient = |argument: &Arg| {
        argument.get_value_names().is_some_and(|names| names.iter().all(|name| *name == "PATIENT"))
    };
    command.get_positionals().next().filter(|first| is_patient(first))?;
    let mut line = line.to_vec();
    let is_option = |word: &OsString| {
        word.to_str().is_some_and(|word| word.split('=').next() == Some(PATIENT_OPTION))
    };
    let index = words_used + line.get(words_used..)?.iter().position(is_option)?;
    let option = line.remove(index);
    let patient = match option.to_str()?.split_once('=') {
        Some((_, value)) => value.into(),
        None if index < line.len() => line.remove(index),
        None => return None,
    };
    line.insert(words_used, patient);
    Some(line)
}

/// The parser suggests every similar name, also those that only serve older releases.
fn drop_hidden_suggestions(error: &mut clap::Error, command: &Command) {
    let is_hidden_command =
        |name: &str| command.find_subcommand(name).is_some_and(Command::is_hide_set);
    let is_hidden_option = |name: &str| {
        let name = name.trim_start_matches('-');
        command.get_arguments().any(|argument| {
            argument.is_hide_set() && argument.get_long() == Some(name)
                || argument.get_aliases().unwrap_or_default().contains(&name)
        })
    };
    match error.kind() {
        ErrorKind::InvalidSubcommand => {
            if let Some(ContextValue::Strings(mut names)) =
                error.remove(ContextKind::SuggestedSubcommand)
            {
                names.retain(|name| !is_hidden_command(name));
                if !names.is_empty() {
                    error.insert(ContextKind::SuggestedSubcommand, ContextValue::Strings(names));
                }
            }
        }
        ErrorKind::UnknownArgument => {
            let suggested = error.get(ContextKind::SuggestedArg).map(ToString::to_string);
            if suggested.is_some_and(|name| is_hidden_option(&name)) {
                error.remove(ContextKind::SuggestedArg);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::command;

    fn parsed(line: &str) -> Result<ArgMatches, clap::Error> {
        parse(command, &Vec::from_iter(line.split(' ').map(OsString::from)))
    }

    fn all_commands(command: &Command) -> Vec<&Command> {
        command.get_subcommands().flat_map(all_commands).chain([command]).collect()
    }

    #[test]
    fn no_suggestion_names_what_is_hidden_and_the_hidden_still_works() {
        let said = |line: &str| parsed(line).unwrap_err().to_string();
        assert!(!said("carecord claim cary").contains("carry"));
        assert!(said("carecord claim lst").contains("'list'"));
        assert!(!said("carecord claim xyzzy").contains("carry"));
        assert!(!said("carecord claim list --as a --book b").contains("--books"));
        assert!(said("carecord record list --as a --purpos b").contains("--purpose"));
        parsed("carecord claim list --as a --books b").unwrap();
        parsed("carecord claim sign file --as a").unwrap();
    }

    #[test]
    fn a_habit_from_other_programs_is_answered_with_what_works_here() {
        for (line, remedy) in [
            ("carecord record list --as a --json", "-o json"),
            ("carecord audit export --as a --out a.json", "> FILE"),
            ("carecord consent grant --to b --days 7d --as a", "a whole number"),
            ("carecord record add a.txt --title Blood count --as a", "quotes"),
            ("carecord network start", "network up --detach"),
            ("carecord visit book", "visit request"),
            ("carecord logs", "logs/NODE.log"),
            ("carecord network logs", "logs/NODE.log"),
            ("carecord up", "network up --detach"),
            ("carecord login", "--as USER"),
            ("carecord xyzzy", "help --all"),
            ("carecord -v", "carecord version"),
            ("carecord record get 12ab", "`record open`"),
            ("carecord record delete 12ab", "`record erase`"),
            ("carecord block get 3", "`block show`"),
            ("carecord record xyzzy", "commands: add, open,"),
            ("carecord record list \u{2013}as a", "two hyphens: --as"),
            ("carecord record list -as a", "two hyphens: --as"),
            ("carecord record list --user a", "--as USER"),
            ("carecord --as a record list", "--as goes after"),
            ("carecord record add --file a.txt --as a", "without --file"),
            ("carecord record add a.txt Cargo.toml --as a", "once for each"),
            ("carecord record open 12ab --as a -o a.txt", "use --out FILE"),
            ("carecord record list --as a -o a.txt", "use > FILE"),
            ("carecord consent grant --to b --days -1 --as a", "positive"),
            ("carecord consent grant --to b --until 2030-01-01 --as a", "--days"),
            ("carecord consent revoke --to b --as a", "--from"),
            ("carecord visit request general --date 2030-01-01 --as a", "no date or time. --days:"),
            ("carecord visit profile --rate 0.60 --as a", "minor units"),
            ("carecord identity register tom --as a", "leave --as out"),
            ("carecord record list", "identity list"),
            ("carecord record list --dir=net", "identity list --dir net`"),
            ("carecord network stop --dir net", "network down --dir net`"),
            ("carecord network remove src", "with --dir"),
        ] {
            let said = parsed(line).unwrap_err().to_string();
            assert!(said.contains(remedy), "{said}");
        }
    }

    #[test]
    fn the_patient_can_always_be_named_with_the_same_option() {
        for (line, id) in [
            ("carecord consent request --patient alice --as a", "patient"),
            ("carecord consent request --of alice --as a", "patient"),
            ("carecord emergency declare why --patient alice --as a", "patient"),
            ("carecord claim eligibility --as a --patient alice", "patient"),
            ("carecord -o json guardian revoke 12ab --patient=alice --as a", "patient"),
        ] {
            let matches = parsed(line).unwrap();
            assert_eq!(leaf(&matches).1.get_one::<String>(id).unwrap(), "alice", "{line}");
        }
        parsed("carecord claim eligibility --as a --patient").unwrap_err();
    }

    #[test]
    fn every_option_for_an_organisation_takes_each_spelling() {
        let root = command();
        for argument in all_commands(&root).into_iter().flat_map(Command::get_arguments) {
            let mut names = argument.get_all_aliases().unwrap_or_default();
            names.extend(argument.get_long());
            if names.contains(&"org") || names.contains(&"organisation") {
                assert!(
                    names.contains(&"organisation") && names.contains(&"organization"),
                    "{argument}"
                );
            }
        }
    }
}
