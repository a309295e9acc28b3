//! Runs commands, one to a line. After `=>`, a line lists what is expected of it:
//!
//! | word | meaning |
//! |---|---|
//! | `CR-…` | the command fails with this code. Without one it must succeed |
//! | `+TEXT`, `-TEXT` | its standard output contains, or does not contain, this text |
//! | `NAME=/pointer` | this field of its JSON result is `$NAME` in later lines |

use std::collections::BTreeMap;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;
use serde_json::Value;

use crate::checks::privacy::town::Town;
use crate::program::Said;

const PATIENCE: Duration = Duration::from_secs(300);

pub(super) struct Scenario {
    pub(super) town: Town,
    /// How many commands have run.
    pub(super) steps: usize,
    values: BTreeMap<String, String>,
}

impl Scenario {
    pub(super) fn new(town: Town) -> Outcome<Self> {
        replace_file(&town.desk.join("note.txt"), b"allergic to penicillin")?;
        Ok(Self { town, steps: 0, values: BTreeMap::new() })
    }

    /// Stops at the first line that does not end as expected.
    pub(super) async fn play(&mut self, lines: &str) -> Outcome<()> {
        for line in lines.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with('#'))
        {
            let (command, expected) = line.split_once("=>").unwrap_or((line, ""));
            let (command, expected) = (self.words(command)?, self.words(expected)?);
            let words = Vec::from_iter(command.iter().map(String::as_str).chain(["-o", "json"]));
            let said =
                self.town.trial.carecord(&words).within(&self.town.desk).run(PATIENCE).await?;
            let must_fail = expected.iter().any(|it| it.starts_with("CR-"));
            if said.ok == must_fail || !expected.iter().all(|word| self.holds(word, &said)) {
                return Err(Failure::new(Code::Short, said.last_words()).at(line));
            }
            self.steps += 1;
        }
        Ok(())
    }

    /// The words of `text`, with the values of variables.
    pub(super) fn words(&self, text: &str) -> Outcome<Vec<String>> {
        let expand = |word: &str| {
            let Some((before, name)) = word.split_once('$') else { return Ok(word.to_owned()) };
            let value = self.values.get(name).map(|value| format!("{before}{value}"));
            value.ok_or_else(|| Failure::new(Code::Short, "this variable is not set").at(name))
        };
        text.split_whitespace().map(expand).collect()
    }

    fn holds(&mut self, expected: &str, said: &Said) -> bool {
        if let Some(text) = expected.strip_prefix(['+', '-']) {
            return said.out.contains(text) == expected.starts_with('+');
        }
        let Some((name, pointer)) = expected.split_once('=') else {
            return said.err.contains(&format!("\"{expected}\""));
        };
        let result: Value = serde_json::from_str(&said.out).unwrap_or_default();
        let Some(value) = result.pointer(pointer).and_then(Value::as_str) else { return false };
        self.values.insert(name.to_owned(), value.to_owned());
        true
    }
}
