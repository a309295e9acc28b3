//! The insurer's books: a file with what it decided, so that it need not be found again.
//!
//! What is missing in them comes from the ledger, the vaults and the plan. Several workers may use one file at once: each takes in
//! what the others have written. Books of an earlier version open, and alone can open what was decided by them.

mod tail;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use carecord_health::claims::opening::AuthorisedService;
use carecord_health::claims::outcome::{Accumulators, Outcome as Decision};
use carecord_health::ids::Id;
use carecord_sdk::health::claims::{Asked, Decided, DecisionKey, Openings};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};

use crate::codes::Code;
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::state::{alone, replace_secret};
use crate::wallet::Wallet;
use tail::Tail;

/// What damaged books are kept as.
const DAMAGED: &str = "damaged";

/// What is known of earlier decisions, and the file that has it.
pub(super) struct Books {
    /// None for a program that finds everything again after each start.
    file: Option<PathBuf>,
    /// What salts follow from: the key of the clerk who began the books, and those of the one who has them open.
    keys: Vec<DecisionKey>,
    openings: Openings,
    services: Vec<AuthorisedService>,
    tail: Option<Tail>,
    /// The entries that the file has, as JSON.
    entered: BTreeSet<String>,
}

/// The file's form.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Pages {
    /// The key of the clerk who began them, who can therefore make them anew whoever decided.
    #[serde(default)]
    key: String,
    /// An earlier version noted apart what it had sent; whether that arrived, the ledger knows.
    #[serde(default, skip_serializing)]
    sent: BTreeMap<Id, Entry>,
    /// Services that were authorised, or refused, by the authorisations' ids.
    #[serde(default)]
    asked: BTreeMap<Id, Asked>,
    /// Last, so that one more is added without writing the rest.
    decided: Vec<Entry>,
}

/// How books are told from other files.
#[derive(Deserialize)]
struct Titled {
    #[serde(rename = "decided")]
    _decided: IgnoredAny,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Entry {
    outcome: Decision,
    paid: Accumulators,
}

// === impl Books ===

impl Books {
    /// The books in a file, which need not be there or be whole; says what was damaged.
    pub(super) fn open(me: &Acting, file: &Path) -> Outcome<Self> {
        let mut books = Self::begin(Wallet::decisions(&me.user)?, file, |text| me.note(text))?;
        books.keys.extend(me.session.decision_keys(&me.user)?.into_iter().skip(1));
        Ok(books)
    }

    /// Books without a file.
    pub(super) fn in_memory(keys: Vec<DecisionKey>) -> Self {
        Self {
            file: None,
            keys,
            openings: Openings::default(),
            services: vec![],
            tail: None,
            entered: BTreeSet::new(),
        }
    }

    fn begin(own: DecisionKey, file: &Path, note: impl FnOnce(&str)) -> Outcome<Self> {
        let _alone = alone(file)?;
        let mut pages = match Pages::read(file)? {
            Ok(pages) => pages,
            Err(damaged) => {
                let kept = file.with_extension(DAMAGED);
                std::fs::copy(file, &kept).map_err(|error| Failure::file(&kept, &error))?;
                let pages = Pages::of_damaged(&damaged);
                note(&format!(
                    "the books are damaged: {} decisions in them can be read, the others are found again; what there was is in {}",
                    pages.decided.len(),
                    kept.display()
                ));
                pages
            }
        };
        let key = hex::decode(&pages.key).ok().and_then(|key| DecisionKey::new(&key));
        let key = key.unwrap_or_else(|| own.clone());
        pages.key = hex::encode(key.as_bytes());
        pages.write(file)?;
        let mut books = Self { file: Some(file.to_owned()), ..Self::in_memory(vec![key, own]) };
        books.take(&pages);
        Ok(books)
    }

    /// The key under which to decide.
    pub(super) fn key(&self) -> &DecisionKey {
        &self.keys[0]
    }

    /// The keys under which it may have been decided.
    pub(super) fn keys(&self) -> &[DecisionKey] {
        &self.keys
    }

    /// What opens the commitments on the ledger.
    pub(super) fn openings(&self) -> &Openings {
        &self.openings
    }

    /// Services that hospitals asked to be authorised.
    pub(super) fn services(&self) -> &[AuthorisedService] {
        &self.services
    }

    /// Enters a decision, whether or not it is on the ledger yet.
    pub(super) fn enter(&mut self, decided: &Decided) -> Outcome<()> {
        let Decided { outcome, paid, .. } = decided.clone();
        self.add(Entry { outcome, paid })
    }

    fn add(&mut self, entry: Entry) -> Outcome<()> {
        let Some(file) = &self.file.clone() else {
            self.learn(&entry);
            return Ok(());
        };
        let _alone = alone(file)?;
        if let Some(mut tail) = self.caught_up(file)? {
            if !self.entered.contains(&entry.text()) {
                tail.add(&entry.text()).map_err(|error| Failure::file(file, &error))?;
            }
            self.learn(&entry);
            self.tail = Some(tail);
            return Ok(());
        }
        self.change(file, |pages| {
            if !pages.decided.contains(&entry) {
                pages.decided.push(entry);
            }
        })
    }

    /// Takes in what other workers have written; answers the file's end, if an entry can be added there.
    fn caught_up(&mut self, file: &Path) -> Outcome<Option<Tail>> {
        if let Some(mut tail) = self.tail.take()
            && let Some(news) = tail.news(file)
        {
            whole(&news).iter().for_each(|entry| self.learn(entry));
            return Ok(Some(tail));
        }
        let Ok(pages) = Pages::read(file)? else { return Ok(None) };
        self.take(&pages);
        let Ok(mut tail) = Tail::of(file) else { return Ok(None) };
        Ok(tail.news(file).map(|_| tail))
    }

    /// Enters what was answered to a hospital.
    pub(super) fn answer(&mut self, asked: &Asked) -> Outcome<()> {
        let Some(file) = &self.file.clone() else { return Ok(()) };
        let _alone = alone(file)?;
        self.change(file, |pages| {
            drop(pages.asked.insert(asked.authorisation.id.clone(), asked.clone()))
        })
    }

    /// Writes the whole file anew; the caller is alone with it.
    fn change(&mut self, file: &Path, edit: impl FnOnce(&mut Pages)) -> Outcome<()> {
        let mut pages = Pages::read(file)?.unwrap_or_else(|text| Pages::of_damaged(&text));
        if pages.key.is_empty() {
            pages.key = hex::encode(self.key().as_bytes());
        }
        edit(&mut pages);
        pages.write(file)?;
        self.take(&pages);
        Ok(())
    }

    fn take(&mut self, pages: &Pages) {
        self.entered.clear();
        pages.decided.iter().for_each(|entry| self.learn(entry));
        self.services = pages.asked.values().map(|asked| asked.service.clone()).collect();
    }

    fn learn(&mut self, entry: &Entry) {
        if self.entered.insert(entry.text()) {
            self.openings.add(&entry.outcome, &entry.paid);
        }
    }
}

// === impl Entry ===

impl Entry {
    fn text(&self) -> String {
        serde_json::to_string(self).expect("our own types are always JSON")
    }
}

// === impl Pages ===

impl Pages {
    /// What a file holds, or the text of one that is damaged. Another file, given by mistake, is left alone.
    fn read(file: &Path) -> Outcome<Result<Self, String>> {
        let text = match std::fs::read(file) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                return Ok(Ok(Self::default()));
            }
            Err(error) => return Err(Failure::file(file, &error)),
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
        };
        // Zeros are what a power cut can leave of a file.
        if text.chars().all(|it| it.is_whitespace() || it == '\0') {
            return Ok(Ok(Self::default()));
        }
        if let Ok(mut pages) = serde_json::from_str::<Self>(&text) {
            for entry in std::mem::take(&mut pages.sent).into_values() {
                if !pages.decided.contains(&entry) {
                    pages.decided.push(entry);
                }
            }
            return Ok(Ok(pages));
        }
        let is_whole = serde_json::from_str::<IgnoredAny>(&text).is_ok();
        if is_whole && serde_json::from_str::<Titled>(&text).is_err() {
            return Err(Failure::new(Code::Argument, "this file is not an adjudication cache")
                .at(file.display())
                .hint("give --books an existing adjudication cache, or a new file name"));
        }
        Ok(Err(text))
    }

    /// What is whole in a damaged file.
    fn of_damaged(text: &str) -> Self {
        let asked = whole::<Asked>(text).into_iter().map(|it| (it.authorisation.id.clone(), it));
        let key = text.split_once("\"key\": \"").and_then(|(_, rest)| rest.split_once('"'));
        let key = key.map(|(key, _)| key.to_owned()).unwrap_or_default();
        Self { key, decided: whole(text), asked: asked.collect(), ..Self::default() }
    }

    fn write(&self, file: &Path) -> Outcome<()> {
        let text = serde_json::to_string_pretty(self).expect("our own types are always JSON");
        replace_secret(file, text.as_bytes())
    }
}

/// The objects of one kind that stand whole in a text.
fn whole<T: DeserializeOwned>(text: &str) -> Vec<T> {
    let (mut found, mut rest) = (Vec::new(), text);
    while let Some(at) = rest.find('{') {
        rest = &rest[at..];
        let mut objects = serde_json::Deserializer::from_str(rest).into_iter::<T>();
        rest = match objects.next() {
            Some(Ok(object)) => {
                found.push(object);
                &rest[objects.byte_offset()..]
            }
            _ => &rest[1..],
        };
    }
    found
}

#[cfg(test)]
mod tests;
