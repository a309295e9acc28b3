use carecord_health::claims::outcome::Totals;
use serde_json::{Value, json};

use super::*;

/// A decision whose amounts are all this one.
fn entry(amount: u64) -> Entry {
    let id = Id::new(format!("{amount:032x}")).unwrap();
    let totals = Totals { submitted: amount, insurer: amount, patient: amount, write_off: amount };
    let (claim, lines, round) = (id.clone(), vec![], 1);
    let (deductible, out_of_pocket) = (amount, amount);
    let salt = id.clone();
    Entry {
        outcome: Decision { salt, claim, round, lines, totals, deductible, out_of_pocket },
        paid: Accumulators { salt: id, deductible, out_of_pocket },
    }
}

fn opened(file: &Path) -> Outcome<Books> {
    Books::begin(DecisionKey::new(&[7; 32]).unwrap(), file, |_| ())
}

fn file_with(text: &str) -> (tempfile::TempDir, PathBuf) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("books.json");
    std::fs::write(&file, text).unwrap();
    (folder, file)
}

/// The file's form before there was a key.
fn earlier() -> Value {
    let noted = |amount| {
        let Entry { outcome, paid } = entry(amount);
        json!({"claim": {"id": outcome.claim}, "outcome": outcome, "paid": paid, "year": 2026})
    };
    json!({"decided": [noted(1), noted(2)], "sent": {"a": noted(3)}, "asked": {}})
}

fn has(books: &Books, amount: u64) -> bool {
    let (_, paid) = carecord_health::claims::opening::seal(
        carecord_health::claims::opening::Kind::Accumulators,
        &entry(amount).paid,
    )
    .unwrap();
    books.openings().paid(&paid).is_some()
}

#[test]
fn books_of_an_earlier_version_open_with_what_was_sent_and_may_have_arrived() {
    let text = earlier().to_string().replace("\"a\"", &format!("\"{:032x}\"", 3));
    let (_folder, file) = file_with(&text);
    for _ in 0..2 {
        let books = opened(&file).unwrap();
        assert!((1..=3).all(|amount| has(&books, amount)) && !has(&books, 4));
    }
}

#[test]
fn wherever_a_file_ends_too_early_what_is_whole_in_it_is_used_and_nothing_is_thrown_away() {
    let (_folder, file) = file_with("");
    let mut books = opened(&file).unwrap();
    for amount in 1..=3 {
        books.add(entry(amount)).unwrap();
    }
    let text = std::fs::read_to_string(&file).unwrap();
    let mut most = 0;
    for end in 0..text.len() {
        std::fs::write(&file, &text[..end]).unwrap();
        let books = opened(&file).unwrap();
        let whole = (1..=3).take_while(|amount| has(&books, *amount)).count();
        assert!(whole >= most, "{end} bytes give fewer decisions than less of them");
        most = whole;
        if end > 0 {
            assert_eq!(
                std::fs::read(file.with_extension(DAMAGED)).unwrap(),
                &text.as_bytes()[..end]
            );
        }
    }
    assert_eq!(most, 3);
}

#[test]
fn another_file_that_is_given_by_mistake_is_left_as_it_is() {
    for text in ["{\"resourceType\": \"Bundle\"}", "[]", "{}"] {
        let (_folder, file) = file_with(text);
        assert!(opened(&file).is_err());
        assert_eq!(std::fs::read_to_string(&file).unwrap(), text);
    }
}

#[test]
fn two_workers_with_one_file_keep_what_both_have_decided() {
    let (_folder, file) = file_with("");
    let mut workers = [opened(&file).unwrap(), opened(&file).unwrap()];
    for (worker, amount) in [(0, 1), (1, 2), (0, 3)] {
        workers[worker].add(entry(amount)).unwrap();
    }
    assert!((1..=3).all(|amount| has(&opened(&file).unwrap(), amount)));
}

#[test]
fn a_further_decision_is_added_to_the_file_that_is_there_once_and_the_other_worker_learns_it() {
    use std::os::unix::fs::MetadataExt;
    let (_folder, file) = file_with(&json!({"decided": [entry(1)]}).to_string());
    let mut workers = [opened(&file).unwrap(), opened(&file).unwrap()];
    let before = std::fs::File::open(&file).unwrap();
    for (worker, amount) in [(0, 2), (1, 3), (0, 3), (1, 2), (0, 4)] {
        workers[worker].add(entry(amount)).unwrap();
    }
    assert_eq!(before.metadata().unwrap().nlink(), 1, "it was not written anew");
    assert_eq!(Pages::read(&file).unwrap().unwrap().decided, [1, 2, 3, 4].map(entry));
    workers[1].add(entry(5)).unwrap();
    assert!(has(&workers[1], 4));
    std::fs::remove_file(&file).unwrap();
    workers[0].add(entry(6)).unwrap();
    assert!(has(&opened(&file).unwrap(), 6));
}
