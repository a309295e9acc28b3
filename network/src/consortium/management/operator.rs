//! What the operator is told and asked.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::path::PathBuf;

use carecord_sdk::keys::Words;

use super::waiting;
use crate::base::fingerprint_words;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::read_text;

pub(crate) struct Operator {
    pub(super) output: Output,
    /// Whether plans count as approved.
    agrees: bool,
    /// Has the answers that would be typed, one in each line.
    words_file: Option<PathBuf>,
    /// The answers that were typed, by question.
    typed: BTreeMap<String, String>,
    announced: BTreeSet<String>,
}

impl Operator {
    pub(crate) fn new(output: Output, agrees: bool, words_file: Option<PathBuf>) -> Self {
        Self { output, agrees, words_file, typed: BTreeMap::new(), announced: BTreeSet::new() }
    }

    /// Prints words that somebody else needs, once, and also in quiet mode.
    pub(super) fn announce(
        &mut self,
        what: &str,
        words: impl FnOnce() -> Outcome<String>,
    ) -> Outcome<()> {
        if !self.announced.contains(what) {
            self.output.warning(&format!("{what}: {}", words()?));
            self.announced.insert(what.to_owned());
        }
        Ok(())
    }

    pub(super) fn approve(&self, plan: &str) -> Outcome<()> {
        if self.agrees {
            self.output.note(plan);
        } else if !matches!(
            ask(&format!("{plan}\nApply this? [y/N]"))?.trim().to_lowercase().as_str(),
            "y" | "yes"
        ) {
            return Err(Failure::new(Code::Argument, "the plan was not approved")
                .hint("answer y, or give --yes"));
        }
        Ok(())
    }

    /// Fails unless the operator has got the fingerprint `own` from somebody else.
    pub(super) fn confirm(&mut self, what: &str, own: &str) -> Outcome<()> {
        let heard = self.words(what)?;
        match (&self.words_file, &heard[..]) {
            _ if heard.iter().any(|it| it == own) => Ok(()),
            (None, [typed]) => fingerprint_words::compare(own, typed).map_err(|it| it.hint("this host has not accepted the certificates. Find out why the fingerprints differ before you try again")),
            _ => Err(waiting(format!("no line of the words file matches {what}"))),
        }
    }

    /// Asks again next time.
    pub(super) fn forget(&mut self, what: &str) {
        self.typed.remove(what);
    }

    /// The operator's answer, or every line of the words file. That file may appear later.
    pub(super) fn words(&mut self, what: &str) -> Outcome<Vec<String>> {
        if let Some(file) = &self.words_file {
            let text = file.exists().then(|| read_text(file)).transpose()?.unwrap_or_default();
            return Ok(text.lines().filter_map(phrase).collect());
        }
        while !self.typed.contains_key(what) {
            let line = ask(&format!("Type {what}:"))?;
            if line.is_empty() {
                return Err(Failure::new(Code::Words, format!("this step needs {what}"))
                    .hint("run the command in a terminal, or give --words-file"));
            }
            match phrase(&line) {
                Some(words) => drop(self.typed.insert(what.to_owned(), words)),
                None => self
                    .output
                    .warning("these are not twelve valid words. One may be misheard or mistyped"),
            }
        }
        Ok(Vec::from_iter(self.typed.get(what).cloned()))
    }
}

/// Twelve words with a right checksum. A label before them, as in a pasted line, is ignored.
fn phrase(line: &str) -> Option<String> {
    let words = fingerprint_words::typed(line.rsplit(':').next()?).ok()?.join(" ");
    Words::parse(&words).is_ok().then_some(words)
}

/// The answer is empty at the end of the input.
fn ask(question: &str) -> Outcome<String> {
    let (mut line, _) = (String::new(), write!(std::io::stderr(), "{question} "));
    std::io::stdin()
        .read_line(&mut line)
        .map_err(|it| Failure::file("standard input".as_ref(), &it))?;
    if !std::io::IsTerminal::is_terminal(&std::io::stdin()) {
        let _ = writeln!(std::io::stderr());
    }
    Ok(line)
}
