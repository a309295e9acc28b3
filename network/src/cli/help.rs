//! The program's help: a first page for newcomers, topics for the other commands, and examples.

pub(super) mod examples;

use std::fmt::Write;

use clap::Command;
use clap::builder::styling::Style;

const HEADING: Style = Style::new().bold().underline();

/// The first page. It must fit on a terminal of 24 lines and 80 columns, so it has its own, shorter descriptions.
const FIRST_PAGE: [(&str, &[(&str, &str)]); 2] = [
    (
        "Start",
        &[
            ("demo", "Run the end-to-end demo on a temporary network"),
            ("portal", "Try the web portal with `portal demo`, or manage your own"),
            ("network", "Start one with `network demo`, or inspect, stop and remove it"),
            ("consortium", "Set up a production network from one file"),
        ],
    ),
    (
        "Everyday",
        &[
            ("identity", "Register and list users"),
            ("record", "Store, list, open and erase encrypted health records"),
            ("consent", "Grant and revoke access to a patient's records"),
            ("audit", "See who has accessed a patient's records"),
            ("explain", "Explain an error code or an alert"),
        ],
    ),
];

struct Topic {
    /// The word after `carecord help`. No command has this name.
    name: &'static str,
    heading: &'static str,
    /// For the first page. The topic that is on it already has none.
    summary: &'static str,
    commands: &'static [&'static str],
}

/// Every visible command is in one of these.
const TOPICS: [Topic; 5] = [
    Topic {
        name: "start",
        heading: "Start",
        summary: "",
        commands: &["demo", "portal", "network", "consortium", "explain", "completion", "version"],
    },
    Topic {
        name: "health",
        heading: "Health",
        summary: "Emergencies, guardians, visits, claims, studies",
        commands: &[
            "record",
            "consent",
            "audit",
            "emergency",
            "guardian",
            "office",
            "approval",
            "key",
            "visit",
            "money",
            "claim",
            "circle",
            "home",
            "study",
            "monitor",
            "storage",
        ],
    },
    Topic {
        name: "systems",
        heading: "Your own systems",
        summary: "EHR synchronisation, the FHIR and insurer APIs",
        commands: &["sync", "sync-preview", "fhir", "insurer-api", "query"],
    },
    Topic {
        name: "operate",
        heading: "Operate",
        summary: "Nodes, channels, members, certificates, backups",
        commands: &[
            "node", "channel", "org", "peer", "orderer", "ca", "identity", "cert", "ledger",
            "vault", "snapshot", "backup", "private", "debug",
        ],
    },
    Topic {
        name: "develop",
        heading: "Develop",
        summary: "Chaincode, transactions, blocks, benchmarks",
        commands: &["project", "chaincode", "tx", "block", "configtx", "bench"],
    },
];

const INTRODUCTION: &str = "{about-with-newline}\n{usage-heading} {usage}\n";

/// Gives the program its first page of help.
pub(super) fn with_first_page(root: Command) -> Command {
    let mut text = INTRODUCTION.to_owned();
    for (heading, commands) in FIRST_PAGE {
        section(&mut text, heading, commands.iter().copied());
    }
    section(&mut text, "More", []);
    for Topic { name, summary, .. } in TOPICS.iter().filter(|topic| !topic.summary.is_empty()) {
        let _ = writeln!(text, "  {:<25}{summary}", format!("`carecord help {name}`"));
    }
    let _ = write!(text, "  {:<25}All commands, and the global options", "`carecord help --all`");
    root.help_template(text)
}

/// The program with the help that `words` ask for, if they name a topic or all topics.
pub(super) fn with_topic(words: &[&str], root: impl FnOnce() -> Command) -> Option<Command> {
    let is_help = |word: &str| ["help", "--help", "-h"].contains(&word);
    let wanted = match *words {
        [first, second] if is_help(first) => second,
        [first, second] if is_help(second) => first,
        ["--all"] => "--all",
        _ => return None,
    };
    let is_all = ["--all", "all"].contains(&wanted);
    let topics = Vec::from_iter(TOPICS.iter().filter(|topic| is_all || topic.name == wanted));
    if topics.is_empty() {
        return None;
    }
    let root = root();
    let mut text = INTRODUCTION.to_owned();
    for topic in topics {
        let about = |name: &str| root.find_subcommand(name)?.get_about().map(ToString::to_string);
        let abouts =
            Vec::from_iter(topic.commands.iter().map(|name| about(name).unwrap_or_default()));
        let rows = topic.commands.iter().copied().zip(abouts.iter().map(String::as_str));
        section(&mut text, topic.heading, rows);
    }
    if is_all {
        section(&mut text, "Options", []);
        text += "{options}\n";
    }
    Some(root.help_template(text + "\nRun `carecord COMMAND --help` for details and examples."))
}

fn section<'a>(
    text: &mut String,
    heading: &str,
    rows: impl IntoIterator<Item = (&'a str, &'a str)>,
) {
    let _ = writeln!(text, "\n{HEADING}{heading}:{HEADING:#}");
    for (name, about) in rows {
        let _ = writeln!(text, "  {name:<12}{about}");
    }
}

/// Replaces the command at `path`, such as `record add`, and keeps its place among the others.
pub(super) fn edit(root: &mut Command, path: &str, change: impl FnOnce(Command) -> Command) {
    let found = path.split(' ').try_fold(root, |parent, name| parent.find_subcommand_mut(name));
    debug_assert!(found.is_some(), "there is no command `{path}`");
    if let Some(command) = found {
        *command = change(std::mem::take(command));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::command;

    #[test]
    fn every_visible_command_is_in_one_topic() {
        let root = command();
        let visible = root.get_subcommands().filter(|subcommand| !subcommand.is_hide_set());
        let mut visible = Vec::from_iter(visible.map(Command::get_name));
        let mut listed = Vec::from_iter(TOPICS.iter().flat_map(|topic| topic.commands).copied());
        visible.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, visible);
        assert!(TOPICS.iter().all(|topic| root.find_subcommand(topic.name).is_none()));
    }

    #[test]
    fn the_first_page_fits_on_a_small_terminal_and_names_real_commands() {
        let page = command().render_long_help().to_string();
        assert!(page.lines().count() < 24, "{page}");
        assert!(page.lines().all(|line| line.len() <= 80), "{page}");
        for (name, _) in FIRST_PAGE.iter().flat_map(|(_, commands)| *commands) {
            assert!(command().find_subcommand(name).is_some(), "{name}");
        }
    }

    #[test]
    fn a_topic_shows_its_own_commands_and_all_shows_the_options_too() {
        let page = |words: &[&str]| Some(with_topic(words, command)?.render_help().to_string());
        let health = page(&["help", "health"]).unwrap();
        assert!(health.contains("\n  claim ") && !health.contains("\n  backup "), "{health}");
        for words in [&["--all"][..], &["help", "--all"], &["--all", "--help"]] {
            let all = page(words).unwrap();
            assert!(all.contains("\n  backup ") && all.contains("--output"), "{all}");
        }
        assert_eq!(page(&["help", "record"]), None);
    }
}
