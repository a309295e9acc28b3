//! What each release stored still opens, and what it offered still works.

mod stores;

use std::path::PathBuf;

use carecord_proto::testdata;

use crate::support::Running;

/// The released commits: 0.1.0 to 0.4.0.
const RELEASES: [&str; 4] = ["543fc2c", "145e6ad", "6a5fa75", "afdb3a80"];

fn data(name: &str) -> Option<PathBuf> {
    let path = testdata::path(name);
    if path.is_none() {
        testdata::skipped(&format!("compatibility with a release ({name})"));
    }
    path
}

#[test]
fn every_released_command_option_and_argument_is_there() {
    let lists = RELEASES.map(|release| data(&format!("interface/commands-{release}.txt")));
    let list: String =
        lists.iter().flatten().map(|list| std::fs::read_to_string(list).unwrap()).collect();
    // What only serves older releases is hidden from the help, so the parser itself is asked.
    let mut root = carecord::cli::command();
    root.build();
    let is_offered = |line: &str| {
        let (names, rest) =
            line.split_at(line.find("--").or_else(|| line.find('<')).unwrap_or(line.len()));
        let found =
            names.split_whitespace().try_fold(&root, |parent, name| parent.find_subcommand(name));
        let is_named = |argument: &clap::Arg| match rest.strip_prefix("--") {
            Some(option) => {
                argument.get_long() == Some(option)
                    || argument.get_all_aliases().is_some_and(|aliases| aliases.contains(&option))
            }
            None => {
                let mut names = argument.get_value_names().into_iter().flatten();
                argument.is_positional() && names.any(|name| format!("<{name}>") == rest)
            }
        };
        found.is_some_and(|command| rest.is_empty() || command.get_arguments().any(is_named))
    };
    // The lists were made from the help, which mentions this option of `record add`. No release accepted it here.
    let released = list.lines().filter(|line| *line != "record title --title");
    let missing: Vec<&str> = released.filter(|line| !is_offered(line)).collect();
    assert!(missing.is_empty(), "{missing:?}");
    assert!(!["claim burn", "claim ask --pla", "claim ask <DAY>"].into_iter().any(is_offered));
}

#[test]
fn the_journeys_of_543fc2c_run_as_they_were_written() {
    run_journeys(RELEASES[0]);
}

#[test]
fn the_journeys_of_145e6ad_run_as_they_were_written() {
    run_journeys(RELEASES[1]);
}

fn run_journeys(release: &str) {
    let Some(document) = data(&format!("interface/journeys-{release}.md")) else { return };
    let document = std::fs::read_to_string(document).unwrap();
    let blocks: Vec<&str> =
        document.split("```").filter_map(|it| it.strip_prefix("sh\n")).collect();
    assert!(!blocks.is_empty());
    let binary = carecord_harness::binary();
    let bin = binary.parent().unwrap().display();
    let path = format!("{bin}:{}", std::env::var("PATH").unwrap());
    let network = Running::up("demo.toml");
    for block in blocks {
        // A block that fails must not leave a server running, which would keep the output open.
        let script = format!("trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n{block}");
        let mut bash = network.program("bash");
        let ran = bash.args(["-eu", "-c", &script]).env("PATH", &path).output().unwrap();
        let said = String::from_utf8_lossy(&ran.stderr);
        let refusal = block.lines().next().and_then(|line| line.strip_prefix("# refused: "));
        let as_written = ran.status.success() == refusal.is_none();
        assert!(as_written && refusal.is_none_or(|code| said.contains(code)), "{block}{said}");
    }
}
