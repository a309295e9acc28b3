//! The steps that are done, so that a later run neither repeats them nor undoes what a user has changed since.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};

use futures::future::LocalBoxFuture;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::calendar::Calendar;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{alone, read_text, replace_file};

pub(super) struct Journal {
    path: PathBuf,
    progress: RefCell<Progress>,
    /// A second run waits for this one.
    _lock: File,
}

#[derive(Serialize, Deserialize)]
struct Progress {
    created: Calendar,
    done: BTreeSet<String>,
}

impl Journal {
    pub(super) fn open(directory: &Path) -> Outcome<Self> {
        carecord_files::create_directory(directory)
            .map_err(|error| Failure::file(directory, &error))?;
        let path = directory.join("progress.json");
        let lock = alone(&path)?;
        let progress = match path.exists() {
            true => serde_json::from_str(&read_text(&path)?).map_err(|error| {
                Failure::new(Code::File, error)
                    .at(path.display())
                    .hint("create a new demo with another --dir")
            })?,
            false => Progress { created: Calendar(now_unix_s()), done: BTreeSet::new() },
        };
        let journal = Self { path, progress: RefCell::new(progress), _lock: lock };
        journal.save().map(|()| journal)
    }

    pub(super) fn calendar(&self) -> Calendar {
        self.progress.borrow().created
    }

    pub(super) fn is_done(&self, step: &str) -> bool {
        self.progress.borrow().done.contains(step)
    }

    /// Runs a step unless it is done. An interrupted step runs again, so `work` must be idempotent.
    pub(super) async fn once(
        &self,
        step: &str,
        work: LocalBoxFuture<'_, Outcome<()>>,
    ) -> Outcome<()> {
        if self.is_done(step) {
            return Ok(());
        }
        work.await.map_err(|failure| match failure.has_place() {
            true => failure,
            false => failure.at(format!("demo step {step:?}")),
        })?;
        self.progress.borrow_mut().done.insert(step.to_owned());
        self.save()
    }

    fn save(&self) -> Outcome<()> {
        let text = json!(*self.progress.borrow()).to_string();
        replace_file(&self.path, text.as_bytes())
    }
}
