//! One measurement, on a new network of three orderers and two endorsing peers.

use std::path::Path;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::Serialize;
use serde_json::Value;

use crate::Context;
use crate::checks::bench::{self, Report};
use crate::program::{Program, Started};
use crate::trial::{BENCH, Trial};

pub(super) const PATIENCE: Duration = Duration::from_secs(120);
const SECONDS: usize = 10;
/// The time between two measurements of memory.
const SAMPLE: Duration = Duration::from_secs(2);
const MIB: f64 = (1 << 20) as f64;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Load {
    /// By so many callers, who retry at once after a refusal.
    Writes(usize),
    Health,
    Service,
    Evaluations,
}

#[derive(Serialize)]
pub(super) struct Round {
    pub(super) report: Report,
    /// Everything in the stopped nodes' data directories, divided by the valid transactions in the chain.
    pub(super) bytes_per_tx: f64,
    /// The proportional set size of all nodes.
    pub(super) idle_mib: f64,
    pub(super) loaded_mib: f64,
}

impl Round {
    /// `program` runs the nodes. It also runs the health workload, whose client is a part of the product. For the other loads
    /// both sides get today's client, because that of 0.2.0 writes only compressible values.
    pub(super) async fn run(context: &Context, program: &Path, load: Load) -> Outcome<Self> {
        let side = Context { binary: program.to_owned(), ..context.clone() };
        let nodes = Box::pin(Trial::up(&side, "speed", BENCH)).await?;
        let client = Trial::adopt(if load == Load::Health { &side } else { context }, nodes.dir())?;
        let _service = match load {
            Load::Service => Some(start_service(context, &nodes).await?),
            _ => None,
        };
        tokio::time::sleep(SAMPLE).await;
        let (idle, mut loaded) = (nodes.pss_bytes()?, 0);
        let mut running = Box::pin(load.apply(&client));
        let report = loop {
            match tokio::time::timeout(SAMPLE, &mut running).await {
                Ok(report) => break report?,
                Err(_) => loaded = nodes.pss_bytes()?.max(loaded),
            }
        };
        let transactions = bench::valid_in_chain(&nodes, context).await?;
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
    async fn apply(self, client: &Trial) -> Outcome<Report> {
        let (kind, in_flight, options): (_, _, &[&str]) = match self {
            Self::Writes(callers) => ("submit", callers, &["--retry-at-once"]),
            Self::Service => ("submit", 256, &["--chaincode", "assets", "--function", "Create"]),
            Self::Health => ("health", 160, &[]),
            Self::Evaluations => ("evaluate", 64, &["--keys", "10000"]),
        };
        bench::run(client, kind, in_flight, SECONDS, options).await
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
