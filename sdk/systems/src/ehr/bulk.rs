//! Bulk Data: an export is asked for, waited for, fetched and deleted.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use hyper::{Request, StatusCode, header};
use serde_json::Value;

use super::files::Heap;
use super::links::is_patient;
use super::server::{Server, body, encoded};
use super::{Files, Gap, LeftOut, http, unusable};
use crate::resource::{name, texts};

/// An export is held in memory.
const EXPORT_BYTES_MAX: usize = 1 << 30;
const MISSING_MAX: usize = 100_000;
const PATIENCE: Duration = Duration::from_secs(6 * 3600);
const PAUSES: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(120));

pub(super) async fn export(
    server: &Server,
    group: Option<&str>,
    known: BTreeSet<String>,
) -> Outcome<Files> {
    let path = group.map_or_else(
        || "Patient/$export".to_owned(),
        |id| format!("Group/{}/$export", encoded(id)),
    );
    let begun = server.http.ask(|| http::get().header("Prefer", "respond-async"), &path).await?;
    let status = http::text_of(&begun, "content-location")
        .filter(|_| begun.status() == StatusCode::ACCEPTED);
    let status = status.ok_or_else(|| {
        unusable(format!(
            "the server responded with {} and did not start an export",
            begun.status()
        ))
    })?;
    let files = async { fetch(server, &manifest(server, status).await?, known).await }.await;
    // A server that is not told removes the files when they expire.
    let _ = server.http.ask(|| Request::delete("/"), status).await;
    files
}

async fn manifest(server: &Server, status: &str) -> Outcome<Value> {
    let begun = Instant::now();
    while begun.elapsed() < PATIENCE {
        let answer = server
            .http
            .ask(|| Request::get("/").header(header::ACCEPT, "application/json"), status)
            .await?;
        if answer.status() != StatusCode::ACCEPTED {
            let manifest = serde_json::from_str::<Value>(body(&answer)?)
                .ok()
                .filter(|it| it["output"].is_array());
            return manifest.ok_or_else(|| unusable("the export finished without a list of files"));
        }
        tokio::time::sleep(
            http::retry_after(&answer).unwrap_or_default().clamp(PAUSES.0, PAUSES.1),
        )
        .await;
    }
    Err(Failure::new(
        Code::EhrUnreachable,
        format!("the export is not done after {} hours", PATIENCE.as_secs() / 3600),
    ))
}

async fn fetch(server: &Server, manifest: &Value, mut wanted: BTreeSet<String>) -> Outcome<Files> {
    let mut there = BTreeSet::new();
    let (mut files, mut bytes) =
        (Files { is_whole: texts(manifest, "error.url").is_empty(), ..Files::default() }, 0);
    files.left_out.extend((!files.is_whole).then(|| {
        LeftOut::new("the export", "the server lists errors, so nothing is taken for deleted")
    }));
    let get = || Request::get("/").header(header::ACCEPT, "application/fhir+ndjson");
    for (number, address) in (1..).zip(texts(manifest, "output.url")) {
        let answer =
            match manifest["requiresAccessToken"] == false && address.starts_with("https://") {
                true => server.http.send(get, address, "".into()).await?,
                false => server.http.ask(get, address).await?,
            };
        bytes += answer.body().len();
        if bytes > EXPORT_BYTES_MAX {
            return Err(unusable(format!(
                "the export has more than {} MiB",
                EXPORT_BYTES_MAX >> 20
            ))
            .hint("export one --group, or omit --via"));
        }
        let mut heap = Heap::new(&server.http.base);
        for (line, text) in
            (1..).zip(body(&answer)?.lines()).filter(|(_, text)| !text.trim().is_empty())
        {
            let value: Value = serde_json::from_str(text).unwrap_or_default();
            files.is_whole &= value.is_object();
            there.insert(name(&value));
            wanted.extend(server.named(&value).filter(|it| !is_patient(it)).map(str::to_owned));
            heap.add(text.trim(), &value, &format!("file {number}, line {line}"));
        }
        heap.onto(&mut files)?;
    }
    rest(server, &wanted - &there, &mut files.gaps).await?.onto(&mut files).map(|()| files)
}

/// What an export refers to, or has had before, and leaves out: many leave out medications and practitioners.
async fn rest<'a>(
    server: &'a Server,
    missing: BTreeSet<String>,
    gaps: &mut Vec<Gap>,
) -> Outcome<Heap<'a>> {
    if missing.len() > MISSING_MAX {
        return Err(unusable(format!(
            "the export lacks more than {MISSING_MAX} resources that it refers to, or had"
        ))
        .hint("omit --via"));
    }
    let mut heap = Heap::new(&server.http.base);
    for sent in server.read_missing(&missing, gaps).await? {
        heap.add(&sent.text, &sent.value, "a resource");
    }
    Ok(heap)
}
