//! One measurement, on a new network of three orderers and two endorsing peers. The care workload has four hospitals with home channels.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::Context;
use crate::checks::bench;
use crate::checks::growth::consortium::with_homes;
use crate::program::{Program, Started};
use crate::trial::{BENCH, CHANNEL, Trial};

pub(super) const PATIENCE: Duration = Duration::from_secs(120);
/// Setting up the care workload takes most of it.
const RUN_TIMEOUT: Duration = Duration::from_secs(1_200);
const SECONDS: usize = 10;
const HOSPITALS: usize = 4;
const PATIENTS: usize = 1_000;
const KEYS: usize = 10_000;
/// The time between two measurements of memory.
const SAMPLE: Duration = Duration::from_secs(2);
const MIB: f64 = (1 << 20) as f64;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Load {
    /// By so many callers, who retry at once after a refusal.
    Writes(usize),
    Care,
    /// This and the next two use Fabric's standard calls, from a connection profile.
    StandardWrites,
    ServiceWrites,
    ServiceQueries,
}

/// What `carecord bench -o json` reports, with or without `--profile`.
#[derive(Serialize, Deserialize)]
pub(super) struct Report {
    pub(super) committed_per_second: f64,
    pub(super) p50_ms: f64,
    pub(super) errors: u64,
    #[serde(flatten)]
    details: Map<String, Value>,
}

#[derive(Serialize)]
pub(super) struct Round {
    pub(super) report: Report,
    /// Everything in the stopped nodes' data directories, divided by the valid transactions in the chain, or by the operations of care.
    pub(super) bytes_per_tx: f64,
    /// The proportional set size of all nodes.
    pub(super) idle_mib: f64,
    pub(super) loaded_mib: f64,
}

impl Report {
    fn count(&self, name: &str) -> u64 {
        self.details.get(name).and_then(Value::as_u64).unwrap_or_default()
    }

    /// A rate means nothing unless the ledger has what the client has counted, and the nodes have synced it.
    fn check_counts(&self, load: Load, new_in_chain: u64) -> Outcome<()> {
        let committed = self.count("committed");
        let syncs = self.details.get("fsyncs").and_then(Value::as_object);
        let has_synced = syncs.into_iter().flatten().any(|(_, count)| count.as_u64() > Some(0));
        let is_sound = match load {
            Load::Writes(_) => has_synced && committed > 0 && new_in_chain == committed,
            Load::Care => has_synced,
            _ => true,
        };
        if is_sound {
            return Ok(());
        }
        let details = Value::Object(self.details.clone());
        let cause =
            format!("the chain has {new_in_chain} new transactions, and bench reports {details}");
        Err(Failure::new(Code::Short, cause))
    }
}

impl Round {
    /// A further figure of the report.
    pub(super) fn figure(&self, name: &str) -> f64 {
        self.report.details.get(name).and_then(Value::as_f64).unwrap_or(f64::NAN)
    }

    pub(super) async fn run(context: &Context, load: Load) -> Outcome<Self> {
        let nodes = match load {
            Load::Care => Box::pin(with_homes(context, "speed", HOSPITALS)).await?,
            _ => Box::pin(Trial::up(context, "speed", BENCH)).await?,
        };
        let _service = match load {
            Load::ServiceWrites | Load::ServiceQueries => {
                Some(start_service(context, &nodes).await?)
            }
            _ => None,
        };
        let valid_before = match load {
            Load::Writes(_) => bench::valid_in_chain(&nodes, context).await?,
            _ => 0,
        };
        tokio::time::sleep(SAMPLE).await;
        let (idle, mut loaded) = (nodes.pss_bytes()?, 0);
        let mut running = Box::pin(load.apply(context, &nodes));
        let report = loop {
            match tokio::time::timeout(SAMPLE, &mut running).await {
                Ok(report) => break report?,
                Err(_) => loaded = nodes.pss_bytes()?.max(loaded),
            }
        };
        let transactions = match load {
            Load::Care => report.count("committed"),
            _ => bench::valid_in_chain(&nodes, context).await?,
        };
        nodes.agreed().await?;
        report.check_counts(load, transactions - valid_before)?;
        nodes.run(&["network", "down"], PATIENCE).await?;
        let bytes: u64 =
            nodes.nodes().iter().map(|it| carecord::bench::stored_bytes(&it.data_dir)).sum();
        let bytes_per_tx = bytes as f64 / transactions as f64;
        Ok(Self {
            report,
            bytes_per_tx,
            idle_mib: idle as f64 / MIB,
            loaded_mib: loaded as f64 / MIB,
        })
    }
}

impl Load {
    async fn apply(self, context: &Context, client: &Trial) -> Outcome<Report> {
        let line = format!("bench {} -o json --quiet", self.options(context));
        let mut command = client.carecord(&Vec::from_iter(line.split(' ')));
        if matches!(self, Self::StandardWrites | Self::ServiceWrites | Self::ServiceQueries) {
            let own = client.dir().join("organizations/peerOrganizations/hospital-a.carecord.test");
            command = command
                .args(["--channel", CHANNEL, "--profile"])
                .args([own.join("connection-hospitala.json")])
                .args(["--msp"])
                .args([own.join("users/client-a@hospital-a.carecord.test/msp")]);
        }
        let out = command.succeed(RUN_TIMEOUT).await?.out;
        serde_json::from_str(&out)
            .map_err(|error| Failure::new(Code::Short, format!("report of bench: {error}")))
    }

    fn options(self, context: &Context) -> String {
        let writes =
            |callers| format!("submit --seconds {SECONDS} --in-flight {callers} --retry-at-once");
        match self {
            Self::Writes(callers) => writes(callers),
            Self::StandardWrites => writes(256),
            Self::ServiceWrites => writes(256) + " --chaincode assets --function Create",
            Self::ServiceQueries => format!(
                "evaluate --seconds {SECONDS} --in-flight 64 --keys {} --chaincode assets --function Read --write-function Create",
                context.scaled(KEYS, 100)
            ),
            Self::Care => format!(
                "care --in-flight 64 --patients {} --seconds {}",
                context.scaled(PATIENTS, 200),
                context.scaled(3 * SECONDS, 5)
            ),
        }
    }
}

/// Deploys the chaincode template, whose `Create` reads one key and writes it.
async fn start_service(context: &Context, nodes: &Trial) -> Outcome<Started> {
    let address = carecord_ports::free_address().to_string();
    let package = nodes.dir().join("assets.tar.gz").display().to_string();
    let packing = ["chaincode", "package", "--label", "assets", "-o", "json"];
    let packed = nodes.program(&packing).args(["--service", &address, "--to", &package]);
    let packed: Value = serde_json::from_str(&packed.succeed(PATIENCE).await?.out)
        .map_err(|error| Failure::new(Code::Short, error))?;
    let service = Program::new(context.binary.with_file_name("carecord-chaincode-template"))
        .env("CHAINCODE_SERVER_ADDRESS", address)
        .env("CHAINCODE_ID", packed["package_id"].as_str().unwrap_or_default())
        .env("CHAINCODE_TLS_DISABLED", "true")
        .start()?;
    nodes.run(&["chaincode", "deploy", "assets", "--package", &package], PATIENCE).await?;
    Ok(service)
}
