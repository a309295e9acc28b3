//! `rich-queries-speed`: what an indexed page costs, and what an index costs writers.
//!
//! The things that are compared take turns, so that other load on the machine affects them equally. A page from
//! Carecord is a signed call through the gateway and the chaincode. A page from CouchDB is one plain HTTP request.

use std::time::{Duration, Instant};

use carecord::error::Outcome;
use carecord_sdk::Contract;
use carecord_wait::{holds, until};
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use super::couchdb::{self, CouchDb};
use super::generate::Case;
use super::{Documents, Reply, peer, short};
use crate::trial::Trial;
use crate::{Context, Finding};

const LARGE: usize = 1_000_000;
const SMALL: usize = 10_000;
const DATABASE: &str = "large";
const PAGE: usize = 50;
/// The documents of one patient are spread evenly over all keys.
const PER_PATIENT: usize = 100;
/// Documents per transaction while loading.
const BULK: usize = 1_000;
const PAGE_ROUNDS: usize = 40;
const PAGES_PER_ROUND: usize = 25;
const WRITE_ROUNDS: usize = 10;
const WRITES_PER_ROUND: usize = 3_000;
const CONCURRENT_WRITES: usize = 300;
const INDEXING_TIMEOUT: Duration = Duration::from_secs(3_600);

pub(in crate::checks) async fn run(context: &Context) -> Outcome<Finding> {
    let trial = peer::start(context, "rich-queries-speed").await?;
    let [plain, indexed] = write_costs(context, &trial).await?;
    let count = context.scaled(LARGE / BULK, 2 * SMALL / BULK) * BULK;
    let [small, large, couchdb] = page_times(context, &trial, count).await?;
    let (growth, lead, kept) = (large / small, couchdb / large, plain / indexed * 100.0);
    let figure = format!(
        "a page from {count} documents costs {growth:.2} times that from {SMALL}, and is {lead:.1} times as \
         fast as CouchDB; writes keep {kept:.0} %"
    );
    let finding = Finding::new(figure, growth <= 2.0 && lead >= 5.0 && kept >= 85.0)
        .remark(format!("median page: {small:.2} ms, {large:.2} ms, CouchDB {couchdb:.2} ms"))
        .remark(format!(
            "{:.0} transactions a second without the index, {:.0} with it",
            1e3 / plain,
            1e3 / indexed
        ));
    Ok(context.scale_remark(finding, &format!("{count} documents")))
}

/// Milliseconds per transaction without and with the index. Half of the writes move an existing document in the index.
async fn write_costs(context: &Context, trial: &Trial) -> Outcome<[f64; 2]> {
    let plain = peer::deploy(trial, "plain", 1, &[]).await?;
    let contracts = [plain, peer::deploy(trial, "indexed", 1, &[index()]).await?];
    let writes = context.scaled(WRITES_PER_ROUND, 100);
    let mut times = [Vec::new(), Vec::new()];
    for round in 0..WRITE_ROUNDS {
        for side in [round % 2, 1 - round % 2] {
            let first = round * writes / 2;
            let documents = (first..first + writes).map(|at| [document(at, 1_000 + round)].into());
            let started = Instant::now();
            put_all(&contracts[side], documents, CONCURRENT_WRITES).await?;
            times[side].push(started.elapsed().div_f64(writes as f64));
        }
    }
    peer::require_index(trial, "indexed", &case(0, SMALL)).await?;
    Ok(times.map(median_ms))
}

/// Milliseconds per page from the small state, the large state and CouchDB.
async fn page_times(context: &Context, trial: &Trial, count: usize) -> Outcome<[f64; 3]> {
    let couchdb = CouchDb::start(context, "rich-queries-speed-couchdb").await?;
    let small = load(trial, "small", SMALL).await?;
    let loading = (Box::pin(load(trial, "large", count)), Box::pin(load_couchdb(&couchdb, count)));
    let (large, ()) = tokio::try_join!(loading.0, loading.1)?;
    let mut times = [Vec::new(), Vec::new(), Vec::new()];
    for round in 0..context.scaled(PAGE_ROUNDS, 4) {
        let cases =
            |count| (0..PAGES_PER_ROUND).map(move |at| case(round * PAGES_PER_ROUND + at, count));
        let few =
            timed(cases(SMALL), &mut times[0], async |it| peer::query(&small, it, "").await).await;
        let ours =
            timed(cases(count), &mut times[1], async |it| peer::query(&large, it, "").await).await;
        let theirs =
            timed(cases(count), &mut times[2], async |it| couchdb.find(DATABASE, it, "").await)
                .await;
        for ((few, ours), theirs) in few.into_iter().zip(ours).zip(theirs) {
            match (peer::reply(few)?, peer::reply(ours)?, couchdb::reply(&theirs?)?) {
                (Reply::Page(few, _), Reply::Page(ours, _), Reply::Page(theirs, _))
                    if few.len() == PAGE && ours.len() == PAGE && ours == theirs => {}
                _ => return Err(short("a measured page is short, or differs from CouchDB's")),
            }
        }
    }
    Ok(times.map(median_ms))
}

async fn timed<T>(
    cases: impl Iterator<Item = Case>,
    times: &mut Vec<Duration>,
    ask: impl AsyncFn(&Case) -> T,
) -> Vec<T> {
    let mut answers = Vec::new();
    for case in cases {
        let started = Instant::now();
        answers.push(ask(&case).await);
        times.push(started.elapsed());
    }
    answers
}

async fn load(trial: &Trial, name: &str, count: usize) -> Outcome<Contract> {
    let contract = peer::deploy(trial, name, 1, &[index()]).await?;
    put_all(&contract, bulks(count), 4).await?;
    peer::require_index(trial, name, &case(0, count)).await?;
    Ok(contract)
}

async fn load_couchdb(couchdb: &CouchDb, count: usize) -> Outcome<()> {
    couchdb.create(DATABASE, &[]).await?;
    for documents in bulks(count) {
        couchdb.put(DATABASE, &documents).await?;
    }
    couchdb.add_indexes(DATABASE, &[index()]).await?;
    // A query waits for the index, but CouchDB may time it out first.
    until(INDEXING_TIMEOUT, || async {
        let is_indexed = couchdb.find(DATABASE, &case(0, count), "").await?.0.is_success();
        holds(is_indexed, || short("CouchDB did not finish its index"))
    })
    .await?;
    Ok(())
}

async fn put_all(
    contract: &Contract,
    transactions: impl Iterator<Item = Documents>,
    concurrent: usize,
) -> Outcome<()> {
    let calls = transactions.map(|documents| async move { peer::put(contract, &documents).await });
    stream::iter(calls).buffer_unordered(concurrent).try_collect().await
}

fn bulks(count: usize) -> impl Iterator<Item = Documents> {
    let bulk =
        move |first| (first..first + BULK).map(|at| document(at, count / PER_PATIENT)).collect();
    (0..count).step_by(BULK).map(bulk)
}

fn document(number: usize, patients: usize) -> (String, String) {
    let (patient, day, cost) = (number % patients, 1 + number % 28, number % 997);
    let value = format!(
        r#"{{"docType":"visit","patient":"patient{patient}","date":"2025-03-{day:02}","ward":"north","cost":{cost},"status":"finished"}}"#
    );
    (format!("visit{number:07}"), value)
}

fn index() -> Value {
    json!({"index": {"fields": ["docType", "patient"]}, "ddoc": "visits", "name": "byPatient"})
}

/// The step is a prime, so no patient comes twice before all have come once.
fn case(number: usize, count: usize) -> Case {
    let patient = format!("patient{}", number * 7_919 % (count / PER_PATIENT));
    Case { query: json!({"selector": {"docType": "visit", "patient": patient}}), page_size: PAGE }
}

fn median_ms(mut times: Vec<Duration>) -> f64 {
    times.sort();
    times[times.len() / 2].as_secs_f64() * 1e3
}
