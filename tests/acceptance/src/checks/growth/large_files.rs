//! Memory for small and large records, and what is just too large.

use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::time::{Duration, Instant};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_comm::MAX_MESSAGE_BYTES;
use carecord_health::records::OPENED_MAX;
use carecord_sdk::health::Person;
use carecord_sdk::vault::{RECORDS_PER_REQUEST, Vault};
use serde_json::json;

use super::spent::{idle, peak_mib};
use crate::program::Program;
use crate::registered::{refused, registered};
use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Context, Finding};

const MEGABYTES: [u64; 3] = [1, 25, 250];
const RATIO_MAX: f64 = 1.5;
const RECORD_BYTES_MAX: u64 = 256 << 20;
/// `max_bytes` of the topology's blocks.
const BLOCK_BYTES_MAX: usize = 10 << 20;
const REFUSAL_MAX: Duration = Duration::from_secs(1);
const PATIENCE: Duration = Duration::from_secs(600);

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "large-files", DEMO).await?;
    let [patient] = registered(trial.session(), ["alice"]).await?;
    let (mut commands, mut nodes) = (Vec::new(), Vec::new());
    for megabytes in MEGABYTES {
        commands.push(there_and_back(context, &trial, megabytes * 1_000_000).await?);
        idle(&trial).await?;
        nodes.push(peak_mib(&trial)?);
    }
    let mut refusals = vec![too_large_a_file(&trial).await?];
    refusals.extend(too_large_calls(&trial, &patient).await?);
    let slowest = refusals.iter().max().copied().unwrap_or_default();
    let is_flat = |peaks: &[f64]| peaks[2] <= peaks[0] * RATIO_MAX;
    let figure = format!(
        "for {MEGABYTES:?} MB a command takes {commands:.0?} MiB, a node {nodes:.0?}; {} limits refused within {} ms",
        refusals.len(),
        slowest.as_millis()
    );
    Ok(Finding::new(
        figure,
        is_flat(&commands) && is_flat(&nodes) && context.in_time(slowest, REFUSAL_MAX),
    ))
}

/// Stores and opens so many bytes; answers the most MiB that one of the two commands took.
async fn there_and_back(context: &Context, trial: &Trial, bytes: u64) -> Outcome<f64> {
    let file = trial.dir().join("scan");
    fill(&file, bytes).map_err(|error| Failure::file(&file, &error))?;
    let measured = async |args: &[&str]| -> Outcome<(String, f64)> {
        let timed = Program::new("time").args(["--format=%M"]).args([&context.binary]).args(args);
        let timed = timed.args(["--as", "alice", "--quiet", "--dir", "."]).within(trial.dir());
        let said = timed.succeed(PATIENCE).await?;
        let kib: f64 = said.err.trim().parse().map_err(|error| Failure::new(Code::Short, error))?;
        Ok((said.out, kib / 1024.0))
    };
    let (said, adding) = measured(&["record", "add", "scan"]).await?;
    let id = said.split(' ').nth(1).unwrap_or_default();
    let (_, opening) = measured(&["record", "open", id, "--out", "back"]).await?;
    Program::new("cmp").args(["scan", "back"]).within(trial.dir()).succeed(PATIENCE).await?;
    Ok(adding.max(opening))
}

fn fill(file: &Path, bytes: u64) -> std::io::Result<u64> {
    std::io::copy(&mut File::open("/dev/urandom")?.take(bytes), &mut File::create(file)?)
}

async fn too_large_a_file(trial: &Trial) -> Outcome<Duration> {
    let file = trial.dir().join("scan");
    let made = File::create(&file).and_then(|it| it.set_len(RECORD_BYTES_MAX + 1));
    made.map_err(|error| Failure::file(&file, &error))?;
    let said =
        trial.carecord(&["record", "add", "--as", "alice"]).args([&file]).run(PATIENCE).await?;
    match !said.ok && said.err.contains(&RECORD_BYTES_MAX.to_string()) {
        true => Ok(said.took),
        false => Err(Failure::new(Code::Short, said.last_words())),
    }
}

async fn too_large_calls(trial: &Trial, patient: &Person) -> Outcome<[Duration; 5]> {
    let (session, health) = (trial.session(), patient.contract());
    let user = session.file().user("alice")?;
    let peers = session.peers(user, CHANNEL)?;
    let vault = Vault::new(&peers[&user.msp_id], &user.msp_id, CHANNEL, session.signer(user)?);
    let bench = health.network().contract("bench");
    let put = |bytes| bench.submit("put", [b"key".to_vec(), vec![0; bytes]]);
    let ids = |limit: usize| vec![patient.id().to_string(); limit + 1];
    Ok([
        timed(&MAX_MESSAGE_BYTES.to_string(), put(MAX_MESSAGE_BYTES)).await?,
        // A transaction holds the value twice: as argument, and as written.
        timed(&BLOCK_BYTES_MAX.to_string(), put(BLOCK_BYTES_MAX / 2)).await?,
        timed("1 to 100", health.submit("records:OpenMine", [json!(ids(OPENED_MAX)).to_string()]))
            .await?,
        timed("1 to 100", health.evaluate("records:ListMine", ["", "101"])).await?,
        timed("CR-VLT-013", vault.delete_many(ids(RECORDS_PER_REQUEST), None)).await?,
    ])
}

async fn timed<T>(
    words: &str,
    call: impl Future<Output = Result<T, carecord_sdk::Error>>,
) -> Outcome<Duration> {
    let begun = Instant::now();
    refused(words, call).await.map(|_| begun.elapsed())
}
