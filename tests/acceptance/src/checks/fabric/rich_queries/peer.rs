//! The Carecord side: the `bench` chaincode on a running peer, called through the gateway.

use std::time::Duration;

use bytes::Bytes;
use carecord::error::Outcome;
use carecord::session::from_sdk;
use carecord::state::replace_file;
use carecord_chaincode::bench::Page;
use carecord_sdk::{Contract, Error};
use serde_json::Value;

use super::generate::Case;
use super::{Documents, Reply, fields_of, short};
use crate::Context;
use crate::trial::{CHANNEL, Trial};

const TIMEOUT: Duration = Duration::from_secs(300);
/// The identifiers of the errors that CouchDB answers with status 400.
const REFUSALS: [&str; 3] = ["invalid_query:", "invalid_bookmark:", "no_usable_index:"];

pub(super) async fn start(context: &Context, name: &str) -> Outcome<Trial> {
    Trial::up(context, name, include_str!("topology.toml")).await
}

/// Deploys or upgrades `bench` under `name`, in a package with these indexes.
pub(super) async fn deploy(
    trial: &Trial,
    name: &str,
    version: usize,
    indexes: &[Value],
) -> Outcome<Contract> {
    let label = format!("{name}_{version}");
    let meta_inf = trial.dir().join(&label);
    let folder = meta_inf.join("statedb/couchdb/indexes");
    std::fs::create_dir_all(&folder).map_err(short)?;
    for (number, index) in indexes.iter().enumerate() {
        replace_file(&folder.join(format!("{number}.json")), index.to_string().as_bytes())?;
    }
    let (package, version) = (format!("{}.tar.gz", meta_inf.display()), version.to_string());
    let mut pack =
        trial.program(&["chaincode", "package", "bench", "--label", &label, "--to", &package]);
    if !indexes.is_empty() {
        pack = pack.args(["--meta-inf"]).args([meta_inf]);
    }
    pack.succeed(TIMEOUT).await?;
    trial
        .run(&["chaincode", "deploy", name, "--package", &package, "--version", &version], TIMEOUT)
        .await?;
    let gateway = trial.session().gateway(trial.session().file().user("client-a")?, None)?;
    Ok(gateway.network(CHANNEL).contract(name))
}

pub(super) async fn put(contract: &Contract, documents: &Documents) -> Outcome<()> {
    let entries = serde_json::to_vec(documents).map_err(short)?;
    contract.submit("putAll", [entries]).await.map(drop).map_err(|error| from_sdk(&error))
}

pub(super) async fn query(
    contract: &Contract,
    case: &Case,
    bookmark: &str,
) -> Result<Bytes, Error> {
    let args = [case.query.to_string(), case.page_size.to_string(), bookmark.to_owned()];
    contract.evaluate("query", args).await
}

pub(super) fn reply(answer: Result<Bytes, Error>) -> Outcome<Reply> {
    let Page { rows, bookmark } = match answer.map_err(|error| from_sdk(&error)) {
        Ok(json) => serde_json::from_slice(&json).map_err(short)?,
        Err(failure) if REFUSALS.iter().any(|it| failure.cause().contains(it)) => {
            return Ok(Reply::Refused);
        }
        Err(failure) => return Err(failure),
    };
    Ok(Reply::Page(
        rows.into_iter().map(|row| (row.key, fields_of(&row.value))).collect(),
        bookmark,
    ))
}

/// Fails unless `chaincode explain` says that the query reads a range of a finished index.
pub(super) async fn require_index(trial: &Trial, name: &str, case: &Case) -> Outcome<()> {
    let query = case.query.to_string();
    let said = trial.run(&["chaincode", "explain", name, &query, "-o", "json"], TIMEOUT).await?;
    let answer: Value = serde_json::from_str(&said.out).map_err(short)?;
    let (plan, index) = (&answer["plan"], &answer["indexes"][0]);
    match plan["index"] == index["name"] && plan["full_scan"] == false && index["ready"] == true {
        true => Ok(()),
        false => Err(short(format!("{name} does not use its index: {answer}"))),
    }
}
