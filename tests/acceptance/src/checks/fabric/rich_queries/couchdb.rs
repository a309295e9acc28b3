//! A real CouchDB on the loopback interface, used the way a Fabric peer uses it.

use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord::error::Outcome;
use carecord::state::replace_file;
use reqwest::{Client, Method, StatusCode};
use serde_json::{Value, json};

use super::generate::Case;
use super::{Documents, Reply, fields_of, short};
use crate::Context;
use crate::program::{Program, Started};
use crate::suite::sources;

/// Long enough to index a million documents.
const TIMEOUT: Duration = Duration::from_secs(3_600);
const START_TIMEOUT: Duration = Duration::from_secs(300);
/// Fabric's `internalQueryLimit`.
const DEFAULT_LIMIT: u64 = 1_000;
/// Without a node name Erlang opens no port of its own. Idle schedulers must not spin while the peer is measured.
const VM_ARGS: &str = "+Bd -noinput\n+sbwt none\n+sbwtdcpu none\n+sbwtdio none\n";

pub(super) type Response = (StatusCode, Bytes);

/// The server ends when this is dropped.
pub(super) struct CouchDb {
    process: Started,
    client: Client,
    port: u16,
    password: String,
}

impl CouchDb {
    pub(super) async fn start(context: &Context, name: &str) -> Outcome<Self> {
        let installed = Program::new(sources().join("scripts/couchdb.sh")).succeed(TIMEOUT).await?;
        let (release, dir) = (installed.out.trim(), context.work.join(name));
        let _ = std::fs::remove_dir_all(&dir);
        std::fs::create_dir_all(&dir).map_err(short)?;
        let port = carecord_ports::free_address().port();
        let (password, data) = (hex::encode(rand::random::<[u8; 16]>()), dir.display());
        // One shard is CouchDB's fastest layout for a page. Compaction is off, because it would disturb measurements.
        let settings = format!(
            "[couchdb]\ndatabase_dir = {data}\nview_index_dir = {data}\nsingle_node = true\n\
             [cluster]\nn = 1\nq = 1\n[chttpd]\nbind_address = 127.0.0.1\nport = {port}\n\
             [smoosh]\nstate_dir = {data}\ndb_channels = upgrade_dbs\nview_channels = upgrade_views\n\
             [log]\nlevel = critical\n[admins]\nadmin = {password}\n"
        );
        replace_file(&dir.join("local.ini"), settings.as_bytes())?;
        replace_file(&dir.join("vm.args"), VM_ARGS.as_bytes())?;
        let process = Program::new(format!("{release}/bin/couchdb"))
            .env("COUCHDB_ARGS_FILE", dir.join("vm.args"))
            .env("COUCHDB_INI_FILES", format!("{release}/etc/default.ini {data}/local.ini"))
            .start()?;
        let client = Client::builder().no_proxy().timeout(TIMEOUT).build().map_err(short)?;
        Self { process, client, port, password }.ready().await
    }

    async fn ready(mut self) -> Outcome<Self> {
        let deadline = Instant::now() + START_TIMEOUT;
        while self.succeed(Method::GET, "_users", String::new()).await.is_err() {
            if self.process.has_ended() || Instant::now() > deadline {
                let (out, err) = (self.process.out(), self.process.err());
                return Err(short(format!("CouchDB did not start: {out} {err}")));
            }
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
        Ok(self)
    }

    pub(super) async fn create(&self, database: &str, indexes: &[Value]) -> Outcome<()> {
        self.succeed(Method::PUT, database, String::new()).await?;
        self.add_indexes(database, indexes).await
    }

    pub(super) async fn add_indexes(&self, database: &str, indexes: &[Value]) -> Outcome<()> {
        for index in indexes {
            self.succeed(Method::POST, &format!("{database}/_index"), index.to_string()).await?;
        }
        Ok(())
    }

    /// Adds new documents.
    pub(super) async fn put(&self, database: &str, documents: &Documents) -> Outcome<()> {
        let docs = documents.iter().map(|(key, value)| {
            let mut document = fields_of(value);
            document["_id"] = json!(key);
            document.to_string()
        });
        let body = format!(r#"{{"docs":[{}]}}"#, docs.collect::<Vec<_>>().join(","));
        self.succeed(Method::POST, &format!("{database}/_bulk_docs"), body).await
    }

    /// Edits the query as Fabric does, except that `limit` stays in a query without pagination.
    pub(super) async fn find(
        &self,
        database: &str,
        case: &Case,
        bookmark: &str,
    ) -> Outcome<Response> {
        let mut query = case.query.clone();
        if let Some(Value::Array(fields)) = query.get_mut("fields") {
            fields.push(json!("_id"));
        }
        query["limit"] = match case.page_size {
            0 => json!(query["limit"].as_u64().unwrap_or(DEFAULT_LIMIT)),
            size => json!(size),
        };
        if !bookmark.is_empty() {
            query["bookmark"] = json!(bookmark);
        }
        self.send(Method::POST, &format!("{database}/_find"), query.to_string()).await
    }

    async fn succeed(&self, method: Method, path: &str, body: String) -> Outcome<()> {
        match self.send(method, path, body).await? {
            (status, _) if status.is_success() => Ok(()),
            (status, body) => Err(short(format!("CouchDB answered {status} at {path}: {body:?}"))),
        }
    }

    async fn send(&self, method: Method, path: &str, body: String) -> Outcome<Response> {
        let request = self.client.request(method, format!("http://127.0.0.1:{}/{path}", self.port));
        let request = request.basic_auth("admin", Some(&self.password));
        let sent = request.header("content-type", "application/json").body(body).send();
        let response = sent.await.map_err(short)?;
        Ok((response.status(), response.bytes().await.map_err(short)?))
    }
}

pub(super) fn reply((status, body): &Response) -> Outcome<Reply> {
    match *status {
        StatusCode::BAD_REQUEST => return Ok(Reply::Refused),
        StatusCode::INTERNAL_SERVER_ERROR => return Ok(Reply::Crashed),
        _ => {}
    }
    let mut answer: Value = serde_json::from_slice(body).map_err(short)?;
    let row = |document: &mut Value| {
        let fields = document.as_object_mut()?;
        fields.remove("_rev");
        Some((fields.remove("_id")?.as_str()?.to_owned(), document.take()))
    };
    let rows = answer["docs"].as_array_mut().and_then(|docs| docs.iter_mut().map(row).collect());
    let rows = rows.ok_or_else(|| short(format!("CouchDB answered {status}: {body:?}")))?;
    Ok(Reply::Page(rows, answer["bookmark"].as_str().unwrap_or_default().to_owned()))
}
