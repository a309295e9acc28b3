//! `rich-queries`: random queries must give the same rows, in the same order, on a peer and on a real CouchDB.
//!
//! Each round upgrades the chaincode to another set of indexes and changes the documents. The peer keeps its state
//! from round to round, while CouchDB gets a fresh database.

mod couchdb;
mod generate;
mod peer;
pub(super) mod speed;

use std::collections::BTreeMap;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_sdk::Contract;
use futures::{StreamExt, TryStreamExt, stream};
use serde::Serialize;
use serde_json::{Value, json};

use self::couchdb::CouchDb;
use self::generate::{Case, Generator};
use crate::{Context, Finding};

const QUERIES: usize = 20_000;
const ROUNDS: usize = 8;
const SEED: u64 = 63;
/// Pages that are followed per paginated query.
const PAGES: usize = 3;
const CONCURRENT_QUERIES: usize = 4;
/// Queries after the documents were made to differ on purpose.
const CONTROL_QUERIES: usize = 100;

/// Values by key. An empty value is a deletion.
type Documents = BTreeMap<String, String>;
type Rows = Vec<(String, Value)>;

enum Reply {
    /// The rows and the bookmark.
    Page(Rows, String),
    /// The query is invalid.
    Refused,
    /// CouchDB failed internally, so there is nothing to compare.
    Crashed,
}

#[derive(Default, Serialize)]
struct Tally {
    compared: usize,
    with_rows: usize,
    /// Queries whose rows came in an index's order, not in key order.
    reordered: usize,
    with_later_pages: usize,
    refused: usize,
    /// The queries on which CouchDB failed internally.
    crashed: Vec<String>,
    #[serde(skip)]
    differences: Vec<String>,
}

/// How both systems answered one case.
enum Verdict {
    Same(Vec<Rows>),
    Refused,
    Crashed(String),
    Different(String),
}

/// The same documents in both systems.
struct Pair<'a> {
    contract: Contract,
    couchdb: &'a CouchDb,
    database: String,
}

pub(super) async fn run(context: &Context) -> Outcome<Finding> {
    let couchdb = CouchDb::start(context, "rich-queries-couchdb").await?;
    let trial = peer::start(context, "rich-queries").await?;
    let (mut generator, mut documents) = (Generator::new(SEED), Documents::new());
    let (mut tally, mut control) = (Tally::default(), Tally::default());
    let queries = context.scaled(QUERIES, 800);
    for round in 1..=ROUNDS {
        let indexes = generator.replace_indexes(if round % 4 == 1 { 0 } else { 10 });
        let contract = peer::deploy(&trial, "documents", round, &indexes).await?;
        let changes = generator.changes();
        peer::put(&contract, &changes).await?;
        documents.extend(changes);
        documents.retain(|_, value| !value.is_empty());
        let pair = Pair { contract, couchdb: &couchdb, database: format!("round{round}") };
        couchdb.create(&pair.database, &indexes).await?;
        couchdb.put(&pair.database, &documents).await?;
        pair.compare_until(queries * round / ROUNDS, &mut generator, &mut tally).await?;
        if round == ROUNDS {
            let deleted = documents.keys().step_by(20).map(|key| (key.clone(), String::new()));
            peer::put(&pair.contract, &deleted.collect()).await?;
            pair.compare_until(CONTROL_QUERIES, &mut generator, &mut control).await?;
        }
    }
    Ok(context
        .scale_remark(tally.finding(control.differences.len()), &format!("{queries} queries")))
}

impl Pair<'_> {
    async fn compare_until(
        &self,
        total: usize,
        generator: &mut Generator,
        tally: &mut Tally,
    ) -> Outcome<()> {
        while tally.compared < total {
            if tally.crashed.len() > total / 10 {
                return Err(short("CouchDB fails on more than a tenth of the queries"));
            }
            let cases = (tally.compared..total).map(|_| self.compare(generator.case()));
            let mut verdicts = stream::iter(cases).buffered(CONCURRENT_QUERIES);
            while let Some(verdict) = verdicts.try_next().await? {
                tally.add(verdict);
            }
        }
        Ok(())
    }

    /// Each system follows its own bookmarks.
    async fn compare(&self, case: Case) -> Outcome<Verdict> {
        let (mut pages, mut bookmarks) = (Vec::new(), (String::new(), String::new()));
        loop {
            let ours = peer::reply(peer::query(&self.contract, &case, &bookmarks.0).await)?;
            let theirs = self.couchdb.find(&self.database, &case, &bookmarks.1).await?;
            match (ours, couchdb::reply(&theirs)?) {
                (_, Reply::Crashed) => return Ok(Verdict::Crashed(case.query.to_string())),
                (Reply::Refused, Reply::Refused) => return Ok(Verdict::Refused),
                (Reply::Page(rows, ours), Reply::Page(expected, theirs)) if rows == expected => {
                    let is_full = case.page_size > 0 && rows.len() == case.page_size;
                    pages.push(rows);
                    if !is_full || pages.len() == PAGES {
                        return Ok(Verdict::Same(pages));
                    }
                    bookmarks = (ours, theirs);
                }
                (ours, theirs) => {
                    let (page, what) = (pages.len() + 1, difference(&ours, &theirs));
                    let text = format!("{}, page {page} of {}: {what}", self.database, case.query);
                    return Ok(Verdict::Different(text));
                }
            }
        }
    }
}

fn difference(ours: &Reply, theirs: &Reply) -> String {
    match (ours, theirs) {
        (Reply::Page(ours, _), Reply::Page(theirs, _)) => {
            let at = ours.iter().zip(theirs).take_while(|(a, b)| a == b).count();
            format!("row {at} is {}, in CouchDB {}", json!(ours.get(at)), json!(theirs.get(at)))
        }
        (Reply::Page(..), _) => "only CouchDB refuses it".to_owned(),
        _ => "only the peer refuses it".to_owned(),
    }
}

impl Tally {
    fn add(&mut self, verdict: Verdict) {
        self.compared += usize::from(!matches!(verdict, Verdict::Crashed(_)));
        match verdict {
            Verdict::Same(pages) => {
                self.with_rows += usize::from(!pages[0].is_empty());
                self.reordered +=
                    usize::from(!pages.iter().flatten().is_sorted_by_key(|row| &row.0));
                self.with_later_pages += usize::from(pages.get(1).is_some_and(|it| !it.is_empty()));
            }
            Verdict::Refused => self.refused += 1,
            Verdict::Crashed(query) => self.crashed.push(query),
            Verdict::Different(text) => self.differences.push(text),
        }
    }

    fn finding(&self, noticed: usize) -> Finding {
        let Self { compared, with_rows, reordered, with_later_pages, refused, .. } = *self;
        let crashed = self.crashed.len();
        let figure = format!(
            "{} of {compared} queries differ; {with_rows} have rows, {reordered} in index order, \
             {with_later_pages} on several pages; both refuse {refused}",
            self.differences.len()
        );
        let is_telling = with_rows > compared / 2
            && reordered.min(with_later_pages) > compared / 20
            && refused > 0
            && noticed > 0;
        let finding = Finding::new(figure, self.differences.is_empty() && is_telling)
            .remark(format!("CouchDB failed internally on {crashed} further queries"))
            .remark(format!(
                "control: with 1 in 20 documents deleted on the peer, {noticed} of {CONTROL_QUERIES} differ"
            ));
        self.differences.iter().take(20).fold(finding, Finding::remark).details(self)
    }
}

/// The fields that Fabric would store for a value. It turns `2.0` into `2`, and keeps other values as attachments.
fn fields_of(value: &str) -> Value {
    fn whole_numbers(value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(whole_numbers),
            Value::Object(members) => members.values_mut().for_each(whole_numbers),
            _ => {
                if let Some(whole) =
                    value.as_f64().filter(|it| it.fract() == 0.0 && it.abs() < 1e15)
                {
                    *value = json!(whole as i64);
                }
            }
        }
    }
    let mut fields = Value::Object(serde_json::from_str(value).unwrap_or_default());
    whole_numbers(&mut fields);
    fields
}

fn short(cause: impl ToString) -> Failure {
    Failure::new(Code::Short, cause.to_string())
}
