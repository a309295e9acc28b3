//! The client that uses the Rust SDK, as a process on a test host.

use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use carecord::bringup::now_unix_s;
use carecord::error::Outcome;
use carecord::session::{Session, retry};
use carecord_health::vocabulary::Purpose;
use carecord_sdk::Error;
use carecord_sdk::health::Person;

use super::clients::{STOP, Step, now_ms};
use crate::trial::CHANNEL;

/// Makes this program the client, and names its patient.
pub(super) const PATIENT: &str = "CARECORD_FAILOVER_PATIENT";
const PAUSE: Duration = Duration::from_millis(500);
const GRANT_SECONDS: i64 = 86_400;

/// Runs the client, if this process was started for that.
pub(crate) fn patient_if_asked() -> Option<ExitCode> {
    let (name, host) = (std::env::var(PATIENT).ok()?, std::env::var("CARECORD_DIR").ok()?);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().ok()?;
    let ended = runtime.block_on(run(&name, &host)).inspect_err(|failure| eprintln!("{failure}"));
    Some(if ended.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

async fn run(name: &str, host: &str) -> Outcome<()> {
    let person = |dir: &str, name: &str| {
        let session = Session::open(dir.as_ref())?;
        session.person(session.file().user(name)?, CHANNEL)
    };
    let (patient, doctor) = (person(name, name)?, person(host, "doctor")?);
    while !Path::new(STOP).exists() {
        round(&patient, &doctor).await;
        tokio::time::sleep(PAUSE).await;
    }
    Ok(())
}

/// Ends at the first step that fails.
async fn round(patient: &Person, doctor: &Person) -> Option<()> {
    let (content, until) = (rand::random::<[u8; 32]>(), now_unix_s() + GRANT_SECONDS);
    let record = timed("store", || patient.add_record(patient.id(), &content)).await?.id;
    let grant =
        || patient.grant(doctor.id(), Purpose::Treatment, until, Some(vec![record.clone()]));
    let grant = timed("grant", grant).await?;
    for (reader, purpose) in [(patient, Purpose::PatientRequest), (doctor, Purpose::Treatment)] {
        let open = || async {
            let opened = Box::pin(reader.open_record(&record, purpose)).await?;
            (opened.content == content).then_some(()).ok_or(Error::Answer("another content"))
        };
        timed("open", open).await?;
    }
    timed("revoke", || patient.revoke(&grant.id, doctor.id())).await
}

/// Runs a step with a session's usual retries, and prints its line.
async fn timed<T, F: Future<Output = Result<T, Error>>>(
    name: &str,
    step: impl Fn() -> F,
) -> Option<T> {
    let (begun_ms, result) = (now_ms(), retry(step).await);
    let error = result.as_ref().err().map(ToString::to_string);
    let step = Step { name: name.to_owned(), begun_ms, ended_ms: now_ms(), error };
    println!("{}", serde_json::json!(step));
    result.ok()
}
