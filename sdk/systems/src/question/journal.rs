//! The tally that a hospital first sent for each question.
//!
//! Peers see an answer even if it is never committed. A second answer from changed data would give the asker a second result for one
//! payment, and would show that the data changed. So a tally is stored before it is sent, and every later attempt sends the same one.

use std::fs::File;
use std::path::{Path, PathBuf};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::replace_secret;
use carecord_health::ids::Id;
use carecord_sdk::questions::Tally;
use serde::Deserialize;
use serde_json::json;

const SCHEMA: &str = "carecord.tally/v1";

pub(super) struct Journal {
    folder: PathBuf,
}

#[derive(Deserialize)]
struct Stored {
    schema: String,
    cells: Vec<u64>,
    outside: u64,
}

impl Journal {
    pub(super) fn new(folder: &Path, responder: &Id) -> Self {
        Self { folder: folder.join(responder.as_str()) }
    }

    /// The tally of an earlier attempt, or else `counted`, which is then on disk.
    pub(super) fn first(&self, question: &Id, counted: &Tally) -> Outcome<Tally> {
        let failed = |error| Failure::file(&self.folder, &error).hint("choose another --journal");
        carecord_files::create_directory(&self.folder).map_err(failed)?;
        let lock = File::create(self.folder.join("lock")).map_err(failed)?;
        lock.lock().map_err(failed)?;
        let file = self.folder.join(format!("{question}.json"));
        let bytes = match std::fs::read(&file) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let stored =
                    json!({"schema": SCHEMA, "cells": counted.cells, "outside": counted.outside});
                return replace_secret(&file, stored.to_string().as_bytes())
                    .map(|()| counted.clone());
            }
            read => read.map_err(|error| Failure::file(&file, &error))?,
        };
        match serde_json::from_slice(&bytes) {
            Ok(Stored { schema, cells, outside })
                if schema == SCHEMA && cells.len() == counted.cells.len() =>
            {
                Ok(Tally { cells, outside })
            }
            _ => Err(Failure::new(Code::File, "the stored counts of this query are damaged")
                .at(file.display())
                .hint("restore the file. If you remove it, the requester may learn how the counts have changed")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_attempt_sends_the_first_tally() {
        let folder = tempfile::tempdir().unwrap();
        let [doctor, other, question] = ["a", "b", "c"].map(|it| Id::new(it.repeat(32)).unwrap());
        let [before, after] = [12, 13].map(|count| Tally { cells: vec![count], outside: 20 });
        let sent =
            |by: &Id, counted: &Tally| Journal::new(folder.path(), by).first(&question, counted);
        assert_eq!(sent(&doctor, &before).unwrap(), before);
        assert_eq!(sent(&doctor, &after).unwrap(), before);
        assert_eq!(sent(&other, &after).unwrap(), after);
        std::fs::write(folder.path().join(format!("{doctor}/{question}.json")), "{").unwrap();
        assert!(sent(&doctor, &after).is_err());
    }
}
