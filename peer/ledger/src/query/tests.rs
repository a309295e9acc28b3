//! The life of an index, the limits, and the documented differences. The check `rich-queries` compares with CouchDB.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_proto::rwset::TxRwSet;
use serde_json::{Value, json};

use super::maintenance::STEP_ROWS;
use super::*;
use crate::state::{Column, Engine, MemoryEngine, Version, Versioned, WriteBatch};
use crate::{Savepoint, Simulator};

const BY_AGE: &str = r#"{"index":{"fields":["age"]},"ddoc":"d","name":"age"}"#;
const OLDEST_FIRST: &str = r#"{"selector":{},"sort":[{"age":"desc"}]}"#;

struct State {
    disk: MemoryEngine,
    engine: IndexedEngine,
    indexes: Arc<Indexes>,
}

impl State {
    fn new(definitions: &[&str]) -> Self {
        let disk = MemoryEngine::default();
        let engine = IndexedEngine::open(Box::new(disk.clone())).unwrap();
        Self { disk, engine, indexes: indexes(definitions) }
    }

    fn restart(&mut self) {
        self.engine = IndexedEngine::open(Box::new(self.disk.clone())).unwrap();
    }

    fn step(&self) -> bool {
        self.engine.maintain(&[("cc".to_owned(), Arc::clone(&self.indexes))].into()).unwrap()
    }

    fn finish(&self) -> usize {
        (0..100).find(|_| !self.step()).unwrap()
    }

    fn is_ready(&self) -> bool {
        scope().is_ready(&self.engine, &self.indexes.all()[0].id).unwrap()
    }

    fn simulator(&self) -> Simulator<'_> {
        Simulator::new("tx", self.engine.snapshot()).unwrap()
    }

    fn run(
        &self,
        simulator: &mut Simulator<'_>,
        query: Query,
    ) -> Result<(Vec<String>, String), QueryError> {
        let deadline = Instant::now() + Duration::from_secs(3_600);
        let mut results = simulator.query(scope(), query, &self.indexes, deadline)?;
        let mut keys = Vec::new();
        while let Some((key, _)) = simulator.next_result(&mut results)? {
            keys.push(key);
        }
        Ok((keys, results.next_page()))
    }

    fn page(
        &self,
        query: &str,
        size: i32,
        bookmark: &str,
    ) -> Result<(Vec<String>, String), QueryError> {
        self.run(&mut self.simulator(), Query::parse(query)?.page(size, bookmark))
    }

    fn keys(&self, query: &str) -> Vec<String> {
        self.page(query, 0, "").unwrap().0
    }
}

fn scope() -> Scope {
    Scope::new("cc", "")
}

fn indexes(definitions: &[&str]) -> Arc<Indexes> {
    let path = |at| format!("META-INF/statedb/couchdb/indexes/{at}.json");
    let files = definitions.iter().enumerate().map(|(at, it)| (path(at), it.as_bytes().to_vec()));
    Arc::new(Indexes::read(&files.collect()))
}

/// Writes a block's worth of rows. An empty value deletes.
fn commit<K: AsRef<str>>(engine: &dyn Engine, rows: impl IntoIterator<Item = (K, String)>) {
    let block = Savepoint::read(engine).unwrap().map_or(0, |it| it.height);
    let (mut batch, scope) = (WriteBatch::default(), scope());
    for (key, value) in rows {
        let (key, version) = (scope.row(key.as_ref().as_bytes()).bytes(), Version { block, tx: 0 });
        let row = Versioned { value: value.into(), metadata: Bytes::new(), version };
        match row.value.is_empty() {
            true => batch.delete(Column::State, key),
            false => batch.put(Column::State, key, row.encode()),
        }
    }
    Savepoint { height: block + 1, header_hash: [0; 32], commit_hash: None }.write_to(&mut batch);
    engine.write(batch).unwrap();
}

fn aged(age: usize) -> String {
    json!({"age": age}).to_string()
}

fn three_people() -> State {
    let state = State::new(&[BY_AGE]);
    let large = json!({"age": 30, "note": "x".repeat(2_000)}).to_string();
    commit(&state.engine, [("a", aged(20)), ("b", large), ("c", aged(10))]);
    state.finish();
    state
}

#[test]
fn answers_stay_the_same_while_an_index_is_built_across_writes_and_restarts() {
    let mut state = State::new(&[BY_AGE]);
    let key = |number: usize| format!("{number:04}");
    let mut ages: BTreeMap<_, _> = (0..3 * STEP_ROWS).map(|at| (key(at), at % 7)).collect();
    commit(&state.engine, ages.iter().map(|(key, age)| (key, aged(*age))));
    for round in 0..5 {
        assert_eq!(state.is_ready(), round == 4);
        // Before and behind the build position.
        for at in [2 * round, 2 * STEP_ROWS + 2 * round] {
            commit(&state.engine, [(key(at), aged(50)), (key(at + 1), String::new())]);
            ages.insert(key(at), 50);
            ages.remove(&key(at + 1));
        }
        let mut expected: Vec<_> = ages.keys().rev().cloned().collect();
        expected.sort_by_key(|key| std::cmp::Reverse(ages[key]));
        let (first, bookmark) = state.page(OLDEST_FIRST, 10, "").unwrap();
        state.step();
        state.restart();
        assert_eq!([first, state.page(OLDEST_FIRST, 0, &bookmark).unwrap().0].concat(), expected);
    }
}

#[test]
fn an_index_is_rebuilt_after_a_release_without_indexes_committed_a_block() {
    let mut state = three_people();
    commit(&state.disk, [("b", String::new()), ("d", aged(15))]);
    state.restart();
    assert!(!state.is_ready());
    assert_eq!(state.keys(OLDEST_FIRST), ["a", "d", "c"]);
    state.finish();
    assert!(state.is_ready());
    assert_eq!(state.keys(OLDEST_FIRST), ["a", "d", "c"]);
}

#[test]
fn an_index_of_another_collation_is_removed() {
    let mut state = three_people();
    let (id, mut batch) = (state.indexes.all()[0].id, WriteBatch::default());
    let before = state.disk.dump(Column::Private);
    for (mut key, value) in before.clone() {
        let Some(at) = key.windows(id.len()).position(|window| window == id) else { continue };
        key[at] ^= 1;
        batch.put(Column::Private, key, value);
    }
    assert_eq!(batch.len(), 4);
    state.disk.write(batch).unwrap();
    state.restart();
    while state.engine.maintain(&WantedIndexes::new()).unwrap() {}
    assert_eq!(state.disk.dump(Column::Private), before);
}

#[test]
fn the_collation_version_is_the_locked_one() {
    let lock = include_str!("../../../../Cargo.lock");
    for (name, version) in collation::VERSIONS {
        let entry = format!("name = \"{name}\"\nversion = \"{version}\"");
        assert!(lock.contains(&entry), "update collation::VERSIONS, so that indexes are rebuilt");
    }
}

#[test]
fn upgrades_keep_drop_and_restore_an_index() {
    let mut state = three_people();
    state.indexes = indexes(&[r#"{"index":{"fields":[{"age":"desc"}]},"name":"renamed"}"#]);
    assert_eq!(state.finish(), 0);
    state.indexes = indexes(&[]);
    state.step();
    assert!(matches!(state.page(OLDEST_FIRST, 0, ""), Err(QueryError::NoUsableIndex)));
    commit(&state.engine, [("b", aged(1))]);
    state.indexes = indexes(&[BY_AGE]);
    state.finish();
    assert_eq!(state.keys(OLDEST_FIRST), ["a", "c", "b"]);
    state.indexes = indexes(&[]);
    state.finish();
    assert!(state.disk.dump(Column::Private).iter().all(|(key, _)| key == layout::SAVEPOINT));
}

#[test]
fn invalid_index_files_are_skipped_and_a_later_file_replaces_an_earlier() {
    let text = r#"{"index":{"fields":["a"]},"type":"text"}"#;
    let later = r#"{"index":{"fields":["born"]},"ddoc":"_design/d","name":"age"}"#;
    let read = indexes(&["{", "[]", r#"{"index":{"fields":[]}}"#, text, BY_AGE, later]);
    assert_eq!(read.rejected().len(), 4);
    assert_eq!(Vec::from_iter(read.all().iter().map(Index::fields)), [["born"]]);
}

#[test]
fn a_bookmark_survives_the_deletion_of_its_row_and_fits_only_its_index() {
    let state = three_people();
    let (_, bookmark) = state.page(OLDEST_FIRST, 1, "").unwrap();
    commit(&state.engine, [("b", String::new())]);
    let (rest, end) = state.page(OLDEST_FIRST, 5, &bookmark).unwrap();
    assert_eq!(rest, ["a", "c"]);
    assert_eq!(state.page(OLDEST_FIRST, 5, &end).unwrap(), (Vec::new(), end));
    assert!(matches!(state.page(r#"{"selector":{}}"#, 1, &bookmark), Err(QueryError::Bookmark)));
    assert_eq!(state.page(r#"{"selector":{"age":0}}"#, 1, "").unwrap().1, "nil");
}

#[test]
fn only_results_are_recorded_and_only_pagination_forbids_writes() {
    let state = three_people();
    commit(&state.engine, [("a", aged(20))]);
    let query = Query::parse(r#"{"selector":{"age":{"$ne":10}}}"#).unwrap();
    let mut simulator = state.simulator();
    state.run(&mut simulator, query.clone()).unwrap();
    simulator.set("cc", "x", "1".into()).unwrap();
    assert!(state.run(&mut simulator, query.clone().page(1, "")).is_err());
    let set = TxRwSet::from_bytes(&simulator.done().public).unwrap();
    let kv = &set.namespaces[0].kv;
    let reads = kv.reads.iter().map(|it| (&*it.key, it.version.as_ref().unwrap().block_num));
    assert_eq!(Vec::from_iter(reads), [("a", 1), ("b", 0)]);
    assert!(kv.range_queries_info.is_empty());
    let mut simulator = state.simulator();
    state.run(&mut simulator, query.page(1, "")).unwrap();
    assert!(simulator.set("cc", "x", "1".into()).is_err());
}

#[test]
fn a_limit_is_an_error_and_never_a_short_answer() {
    let state = State::new(&[BY_AGE]);
    commit(&state.engine, (0..=MAX_SCANNED_DOCUMENTS).map(|at| (at.to_string(), "x".to_owned())));
    assert!(matches!(state.page(r#"{"selector":{"a":1}}"#, 5, ""), Err(QueryError::ScanLimit)));
    assert!(matches!(state.page(r#"{"selector":{}}"#, 0, ""), Err(QueryError::ResultLimit)));
    assert!(matches!(state.page(OLDEST_FIRST, 0, ""), Err(QueryError::Building(_))));
    assert_eq!(state.keys(r#"{"selector":{"_id":{"$gt":"99997"}},"limit":1}"#), ["99998"]);
    let explosive = pattern::Pattern::new(r"^(a|aa)+\1(?=b)").unwrap();
    assert!(matches!(explosive.matches(&"a".repeat(60)), Err(QueryError::PatternLimit)));
}

#[test]
fn comparison_and_sort_keys_give_couchdbs_order() {
    let ascending = json!([
        null, false, true, -2, -0.5, 0, 1, 1.5, "", "_", "10", "9", "a", "A", "ä", "aa", "b", "я", "\u{ffff}",
        [], [null], ["a"], ["a", 1], ["b"], {}, {"": 1}, {"a": 1}, {"a": 1, "b": 1}, {"a": 2},
    ]);
    let key = |value: &Value| collation::appended(&[], value);
    for pair in ascending.as_array().unwrap().windows(2) {
        assert!(collation::compare(&pair[0], &pair[1]).is_lt(), "{pair:?}");
        assert!([key(&pair[0]), vec![u8::MAX]].concat() < key(&pair[1]), "{pair:?}");
    }
    assert_eq!(key(&json!([-0.0, 2.0, "e\u{301}"])), key(&json!([0, 2, "é"])));
    let sample: String = ('\0'..=char::MAX).step_by(37).collect();
    assert_eq!(key(&json!(sample)).iter().filter(|byte| **byte == 0).count(), 1);
}

#[test]
fn selectors_match_as_documented() {
    let value = br#"{"n":2.0,"list":[1,5],"cut":"\ud83d","whole":"\ud83d\ude00\\ud83d","o":{"b":1,"a":null}}"#;
    let document = document::parse(b"Z", value);
    for (selector, expected) in [
        (json!({"cut": "\u{fffd}", "whole": "😀\\ud83d"}), true),
        (json!({"n": {"$mod": [2, 0]}, "list": {"$all": [1.0]}}), true),
        (json!({"list": {"$elemMatch": {"$nor": [{"$eq": 1}]}}}), true),
        (json!({"o": {"$eq": {"a": null, "b": 1}}, "o.a": {"$in": [null]}}), true),
        (json!({"_id": {"$gt": "Y", "$lt": "a"}}), true),
        (json!({"$not": {"absent": 1}}), false),
        (json!({"n.below": {"$exists": false}}), false),
    ] {
        let matches = selector::Selector::parse(&selector).unwrap().matches(&document);
        assert_eq!(matches.unwrap(), expected, "{selector}");
    }
    for selector in [json!({"a": {"$mod": [0, 0]}}), json!({"a..b": 1}), json!({"$text": "a"})] {
        assert!(selector::Selector::parse(&selector).is_err(), "{selector}");
    }
}

#[test]
fn selected_fields_keep_their_digits() {
    let fields = ["a.n", "list.1", "absent.x"].map(|it| document::Path::parse(it).unwrap());
    let value = br#"{"a":{"n":123456789012345678901.10,"m":1},"list":[1,2]}"#;
    let expected = r#"{"a":{"n":123456789012345678901.10},"list":{"1":2}}"#;
    assert_eq!(document::project(value, &fields), expected);
}
