//! A client that is a process of its own, for a host of the lab: it writes one key after the other, and logs each call.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{Session, from_sdk};
use carecord_proto::protos::TxValidationCode;
use carecord_sdk::{Contract, Error};
use serde::{Deserialize, Serialize};

use crate::load::Acknowledged;
use crate::trial::CHANNEL;

/// Makes this program a writer, and names its log. It ends when a file of that name with the extension [`STOP`] is there.
pub(super) const LOG: &str = "CARECORD_WRITER_LOG";
pub(super) const STOP: &str = "stop";
const PAUSE: Duration = Duration::from_millis(50);

/// One transaction, from its proposal to its end.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Call {
    pub(super) begun: SystemTime,
    pub(super) ended: SystemTime,
    pub(super) error: Option<String>,
    key: String,
    /// Once an orderer has taken it.
    tx_id: Option<String>,
    /// Once it is VALID.
    block: Option<u64>,
}

/// Writes, if that is what this process was started for.
pub(super) fn if_asked() -> Option<ExitCode> {
    let (log, dir) = (PathBuf::from(std::env::var_os(LOG)?), std::env::var_os("CARECORD_DIR")?);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().ok()?;
    Some(runtime.block_on(write(dir.as_ref(), &log)).map_or_else(
        |failure| {
            eprintln!("{failure}");
            ExitCode::FAILURE
        },
        |()| ExitCode::SUCCESS,
    ))
}

/// The calls in a log.
pub(super) fn calls(log: &Path) -> Outcome<Vec<Call>> {
    let text = carecord::state::read_text(log)?;
    let calls: Result<_, _> = text.lines().map(serde_json::from_str).collect();
    calls.map_err(|error| Failure::new(Code::Short, error).at(log.display()))
}

async fn write(dir: &Path, log: &Path) -> Outcome<()> {
    let unwritten = |error| Failure::file(log, &error);
    let session = Session::open(dir)?;
    let gateway = session.gateway(session.file().user("registrar")?, None)?;
    let contract = gateway.network(CHANNEL).contract("bench");
    let mut file = std::fs::File::create(log).map_err(unwritten)?;
    while !log.with_extension(STOP).exists() {
        let (begun, key) = (SystemTime::now(), format!("{:016x}", rand::random::<u64>()));
        let mut call = Call { begun, ended: begun, error: None, key, tx_id: None, block: None };
        call.error = call.make(&contract).await.err().map(|error| {
            let failure = from_sdk(&error);
            format!("{}: {}", failure.code(), failure.cause())
        });
        call.ended = SystemTime::now();
        let line = serde_json::to_string(&call).expect("a call is plain data") + "\n";
        file.write_all(line.as_bytes()).map_err(unwritten)?;
        tokio::time::sleep(PAUSE).await;
    }
    Ok(())
}

impl Call {
    pub(super) fn took(&self) -> Duration {
        self.ended.duration_since(self.begun).unwrap_or_default()
    }

    /// What the client was promised, if anything.
    pub(super) fn promise(&self) -> Option<Acknowledged> {
        let tx_id = self.tx_id.clone()?;
        Some(match self.block {
            Some(block) => Acknowledged::Valid { tx_id, block, key: self.key.clone() },
            None => Acknowledged::Accepted { tx_id },
        })
    }

    async fn make(&mut self, contract: &Contract) -> Result<(), Error> {
        let key = Bytes::from(self.key.clone());
        let proposal = contract.proposal("put").arguments([key.clone(), key]).build()?;
        let transaction = proposal.endorse().await?;
        let tx_id = transaction.tx_id().to_owned();
        let commit = transaction.submit().await?;
        self.tx_id = Some(tx_id.clone());
        let status = commit.status().await?;
        if status.code != TxValidationCode::Valid {
            return Err(status.into_error(tx_id));
        }
        self.block = Some(status.block);
        Ok(())
    }
}
