//! The adjudication cache (`--books`) of earlier versions. It is only read, to adopt their decisions.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use carecord_health::claims::opening::AuthorisedService;
use carecord_health::claims::outcome::Outcome as Decision;
use carecord_health::ids::Id;
use carecord_sdk::health::claims::{Asked, DecisionKey};
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::codes::Code;
use crate::error::{Failure, Outcome};

const EMPTY: &[u8] = b"{\"decided\": []}\n";

/// What the files contain. The contract checks all of it against its commitments.
#[derive(Clone, Default)]
pub(super) struct Books {
    /// The keys from which the salts of the decisions were derived.
    pub(super) keys: Vec<DecisionKey>,
    /// By claim.
    pub(super) outcomes: BTreeMap<Id, Vec<Decision>>,
    /// By prior authorisation.
    pub(super) services: BTreeMap<Id, AuthorisedService>,
}

impl Books {
    /// Adds a file, which may be truncated. A missing one is created empty, because scripts expect it afterwards.
    pub(super) fn read(&mut self, path: &Path) -> Outcome<()> {
        match std::fs::read(path) {
            Ok(bytes) => {
                self.add(&String::from_utf8_lossy(&bytes)).map_err(|it| it.at(path.display()))
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                let mut file = File::options();
                let _ = file
                    .write(true)
                    .create_new(true)
                    .mode(0o600)
                    .open(path)
                    .and_then(|mut it| it.write_all(EMPTY));
                Ok(())
            }
            Err(error) => Err(Failure::file(path, &error)),
        }
    }

    fn add(&mut self, text: &str) -> Outcome<()> {
        if serde_json::from_str::<Value>(text).is_ok_and(|it| it.get("decided").is_none()) {
            return Err(Failure::new(Code::Argument, "this file is not an adjudication cache")
                .hint("give --books the cache that an earlier version wrote, or omit it"));
        }
        let key = text.split_once("\"key\"").and_then(|(_, rest)| rest.split('"').nth(1));
        self.keys.extend(key.and_then(|key| DecisionKey::new(&hex::decode(key).ok()?)));
        for outcome in objects::<Decision>(text) {
            self.outcomes.entry(outcome.claim.clone()).or_default().push(outcome);
        }
        self.services
            .extend(objects::<Asked>(text).into_iter().map(|it| (it.authorisation.id, it.service)));
        Ok(())
    }
}

/// The complete JSON objects of one type in a text, at any depth.
fn objects<T: DeserializeOwned>(text: &str) -> Vec<T> {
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
mod tests {
    use serde_json::json;

    use super::*;

    fn entry(amount: u64) -> Value {
        let id = format!("{amount:032x}");
        let totals = json!({"submitted": amount, "insurer": 0, "patient": amount, "writeOff": 0});
        let outcome = json!({
            "salt": id, "claim": id, "round": 1, "lines": [], "totals": totals,
            "deductible": amount, "outOfPocket": amount,
        });
        json!({"claim": {"id": id}, "outcome": outcome, "paid": {"salt": id}, "year": 2026})
    }

    fn decisions_in(text: &str) -> usize {
        let mut books = Books::default();
        books.add(text).unwrap();
        books.outcomes.len()
    }

    #[test]
    fn the_first_format_includes_decisions_that_were_sent_and_not_confirmed() {
        let books = json!({"decided": [entry(1), entry(2)], "sent": {"a": entry(3)}, "asked": {}});
        assert_eq!(decisions_in(&books.to_string()), 3);
    }

    #[test]
    fn a_truncated_file_gives_every_complete_decision() {
        let entries = [1, 2, 3].map(entry);
        let text = json!({"decided": entries}).to_string();
        for end in 0..=text.len() {
            let complete =
                entries.iter().filter(|it| text[..end].contains(&it["outcome"].to_string()));
            assert_eq!(decisions_in(&text[..end]), complete.count(), "{end}");
        }
    }

    #[test]
    fn another_kind_of_file_is_refused() {
        for text in ["{\"resourceType\": \"Bundle\"}", "[]", "{}"] {
            assert!(Books::default().add(text).is_err(), "{text}");
        }
    }
}
