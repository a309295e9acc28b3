//! The job behind a Bulk Data export: kick-off, polling and deletion.
//!
//! An export can take days, and some servers allow only one per day. Its status URL is therefore saved, and a restart resumes it.

use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use carecord_client::clock::{is_recent, moment, now_unix_s};
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{remove_if_present, replace_secret};
use hyper::{Request, Response, StatusCode, header};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::ehr::http::{self, Http};
use crate::ehr::server::{body, encoded, malformed};
use crate::ehr::trouble::Trouble;
use crate::ehr::unusable;
use crate::resource::items;

const EXPORT_DAYS_MAX: i64 = 14;
/// How long the files of a finished export are tried again. After that, a server with a daily limit allows a new export.
const RETRY_SECONDS_MAX: i64 = 86_400;
const MANIFEST_PAGES_MAX: usize = 10_000;
const PAUSE_MIN: Duration = Duration::from_secs(1);
/// The longest pause between two polls, unless the server asks for a longer one.
const PAUSE_MAX: Duration = Duration::from_secs(120);
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3600);
/// Most failed polls in a row, if the fault is transient.
const TRANSIENT_FAULTS_MAX: u32 = 10;
/// The same for a server error that may or may not mean that the export has failed.
const UNCLEAR_FAULTS_MAX: u32 = 3;
/// The issue codes with which a server says that the poll has failed, and the export has not.
const TRANSIENT_CODES: [&str; 6] =
    ["transient", "lock-error", "no-store", "timeout", "incomplete", "throttled"];

#[derive(Serialize, Deserialize)]
pub(super) struct Job {
    /// The URL of the kick-off request.
    request: String,
    /// The URL that is polled.
    status: String,
    /// Seconds since 1970.
    started: i64,
    /// When one of its files first failed.
    failing_since: Option<i64>,
}

/// Why polling has ended without a manifest.
enum Stop {
    /// The export has failed or expired.
    Failed(Failure),
    /// The export may still be running.
    Interrupted(Failure),
}

impl Job {
    /// Resumes the saved job or starts a new one, and returns it with the pages of its manifest.
    pub(super) async fn run(
        http: &Http,
        group: Option<&str>,
        since: Option<i64>,
        file: Option<&Path>,
    ) -> Outcome<(Self, Vec<Value>)> {
        let level =
            group.map_or_else(|| "Patient".to_owned(), |id| format!("Group/{}", encoded(id)));
        let query = since.map(|it| format!("?_since={}", encoded(&moment(it)))).unwrap_or_default();
        let request = format!("{}/{level}/$export{query}", http.base);
        let mut saved = file.and_then(Self::load);
        // Many servers run only one export at a time.
        if let Some(other) = saved.take_if(|it| it.request != request) {
            other.end(http, file).await?;
        }
        loop {
            let (job, is_new) = match saved.take() {
                Some(job) => (job, false),
                None => (Self::kick_off(http, &request, file).await?, true),
            };
            match job.manifests(http).await {
                Ok(manifests) => return Ok((job, manifests)),
                Err(Stop::Interrupted(failure)) => return Err(failure),
                Err(Stop::Failed(failure)) => {
                    job.end(http, file).await?;
                    if is_new {
                        return Err(failure);
                    }
                }
            }
        }
    }

    /// Tells the server that it can remove the export. A server that is not told does so when the files expire.
    pub(super) async fn end(&self, http: &Http, file: Option<&Path>) -> Outcome<()> {
        file.map_or(Ok(()), remove_if_present)?;
        let _ = http.status(Request::delete("/"), &self.status).await;
        Ok(())
    }

    /// Leaves the export on the server, so that the next round fetches its files again.
    pub(super) async fn keep(mut self, http: &Http, file: Option<&Path>) -> Outcome<()> {
        let since = *self.failing_since.get_or_insert_with(now_unix_s);
        match file.filter(|_| is_recent(since, RETRY_SECONDS_MAX, now_unix_s())) {
            Some(file) => self.save(file),
            None => self.end(http, file).await,
        }
    }

    fn save(&self, file: &Path) -> Outcome<()> {
        replace_secret(file, &serde_json::to_vec(self).map_err(unusable)?)
    }

    fn load(file: &Path) -> Option<Self> {
        serde_json::from_slice(&std::fs::read(file).ok()?).ok()
    }

    async fn kick_off(http: &Http, request: &str, file: Option<&Path>) -> Outcome<Self> {
        let answer = http.ask(|| http::get().header("Prefer", "respond-async"), request).await?;
        if let Some(trouble) = Trouble::of(&answer) {
            return Err(trouble
                .failure
                .hint("many servers export only a Group: give its id with --group"));
        }
        let status =
            ["content-location", "location"].iter().find_map(|it| http::text_of(&answer, it));
        let status = status.filter(|_| answer.status() == StatusCode::ACCEPTED);
        let status =
            status.ok_or_else(|| malformed(&answer, "the server did not start an export"))?;
        let job = Self {
            request: request.to_owned(),
            status: status.to_owned(),
            started: now_unix_s(),
            failing_since: None,
        };
        if let Some(file) = file {
            job.save(file)?;
        }
        Ok(job)
    }

    async fn manifests(&self, http: &Http) -> Result<Vec<Value>, Stop> {
        let (mut pages, mut urls) = (Vec::new(), vec![self.status.clone()]);
        while let Some(url) = urls.get(pages.len()) {
            let page = manifest(&self.poll(http, url).await?).map_err(Stop::Failed)?;
            let next = items(&page["link"]).iter().find(|it| it["relation"] == "next");
            let next = next.and_then(|it| it["url"].as_str()).map(str::to_owned);
            if next.as_ref().is_some_and(|it| urls.len() == MANIFEST_PAGES_MAX || urls.contains(it))
            {
                return Err(Stop::Failed(unusable("the manifest's paging does not terminate")));
            }
            urls.extend(next);
            pages.push(page);
        }
        Ok(pages)
    }

    /// Asks until the export is complete.
    async fn poll(&self, http: &Http, url: &str) -> Result<Response<Bytes>, Stop> {
        let (mut pause, mut faults) = (PAUSE_MIN, 0);
        while is_recent(self.started, EXPORT_DAYS_MAX * 86_400, now_unix_s()) {
            let request = Request::get("/").header(header::ACCEPT, "application/json");
            let answer = http.status(request, url).await;
            let asked_pause = answer.as_ref().ok().and_then(http::retry_after);
            faults += 1;
            match answer {
                Ok(answer) if matches!(answer.status().as_u16(), 202 | 429) => faults = 0,
                Ok(answer) => match Trouble::of(&answer) {
                    Some(trouble) => tolerate(answer.status(), trouble, faults)?,
                    None => return Ok(answer),
                },
                Err(failure) if failure.is_of_network() && faults < TRANSIENT_FAULTS_MAX => {}
                Err(failure) => return Err(Stop::Interrupted(failure)),
            }
            tokio::time::sleep(asked_pause.unwrap_or(pause).clamp(PAUSE_MIN, RETRY_AFTER_MAX))
                .await;
            pause = PAUSE_MAX.min(pause * 3 / 2);
        }
        let cause = format!("the export is not complete after {EXPORT_DAYS_MAX} days");
        Err(Stop::Failed(Failure::new(Code::EhrUnreachable, cause)))
    }
}

/// Whether polling goes on after this many failed polls in a row.
fn tolerate(status: StatusCode, trouble: Trouble, faults: u32) -> Result<(), Stop> {
    let is_unavailable = matches!(status.as_u16(), 408 | 502..=504);
    let faults_max = match is_unavailable || trouble.has_code(&TRANSIENT_CODES) {
        true => TRANSIENT_FAULTS_MAX,
        false if status.is_server_error() => UNCLEAR_FAULTS_MAX,
        false => 1,
    };
    if faults < faults_max {
        Ok(())
    } else if is_unavailable {
        Err(Stop::Interrupted(Failure::new(Code::EhrUnreachable, trouble.failure.cause())))
    } else {
        Err(Stop::Failed(trouble.failure))
    }
}

fn manifest(answer: &Response<Bytes>) -> Outcome<Value> {
    // Some servers omit `output` if it is empty.
    let is_manifest = |it: &Value| it["output"].is_array() || it["transactionTime"].is_string();
    let manifest = serde_json::from_str(body(answer)?).ok().filter(is_manifest);
    manifest.ok_or_else(|| malformed(answer, "the export finished without a list of files"))
}
