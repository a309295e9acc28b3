//! `carecord bench`.

mod clients;

use clap::{Args, Subcommand};
use serde::Serialize;

use crate::cli::target::Chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::tools::bench::{self, Call, HealthReport, HomesReport, Plan, Report, Target, Writes};
use clients::Clients;

/// More calls than this under way measure queues, not the network.
const IN_FLIGHT_MAX: usize = 100_000;
const SECONDS_MAX: u64 = 24 * 3600;
/// As many as fit the eight digits of their names.
const KEYS_MAX: u64 = 100_000_000;
/// As many as the client can hold the keys of.
const PATIENTS_MAX: u64 = 100_000;
const CALLS_MAX: u64 = 100_000_000;
/// The fields of a report that need access to the nodes' machine.
const NODE_COSTS: [&str; 4] = ["cpu_ms_per_tx", "disk_bytes_per_tx", "fsyncs", "share_of_limit"];

#[derive(Serialize)]
struct HealthResult<'a> {
    #[serde(flatten)]
    report: &'a HealthReport,
    #[serde(skip_serializing_if = "Option::is_none")]
    homes: Option<&'a HomesReport>,
}

#[derive(Debug, Subcommand)]
pub(super) enum Bench {
    /// Measure committed transactions per second, writing unique keys.
    Submit {
        #[command(flatten)]
        load: Load,
        #[command(flatten)]
        clients: Clients,
        /// Size of each random value, in bytes.
        #[arg(long, default_value_t = 100, value_name = "BYTES")]
        value_bytes: usize,
        /// Write the values to this private data collection instead of the public state.
        #[arg(long, value_name = "COLLECTION")]
        private: Option<String>,
        /// Call this chaincode instead of the built-in one.
        #[arg(long, value_name = "NAME", requires = "function", conflicts_with = "private")]
        chaincode: Option<String>,
        /// Its function that writes a key.
        #[arg(long, value_name = "NAME", requires = "chaincode")]
        function: Option<String>,
        /// Arguments of the function that writes. KEY stands for a unique key, and VALUE for a random text.
        #[arg(
            long,
            value_name = "LIST",
            value_delimiter = ',',
            default_value = "KEY,VALUE",
            requires = "chaincode"
        )]
        arguments: Vec<String>,
        /// Ignore the retry delay of an overloaded gateway, as callers of Fabric's SDKs do.
        #[arg(long)]
        retry_at_once: bool,
    },
    /// Measure queries per second, reading random keys with 100-byte values.
    Evaluate {
        #[command(flatten)]
        load: Load,
        #[command(flatten)]
        clients: Clients,
        /// Number of keys to read from. Missing keys are written first.
        #[arg(long, default_value_t = 100_000, value_name = "N")]
        keys: u64,
        /// Call this chaincode instead of the built-in one. Each run writes new keys, one per transaction.
        #[arg(long, value_name = "NAME", requires_all = ["function", "write_function"])]
        chaincode: Option<String>,
        /// Its function that reads a key.
        #[arg(long, value_name = "NAME", requires = "chaincode")]
        function: Option<String>,
        /// Its function that writes a key.
        #[arg(long, value_name = "NAME", requires = "chaincode")]
        write_function: Option<String>,
        /// Arguments of the function that writes. KEY stands for a unique key, and VALUE for a random text.
        #[arg(
            long,
            value_name = "LIST",
            value_delimiter = ',',
            default_value = "KEY,VALUE",
            requires = "chaincode"
        )]
        arguments: Vec<String>,
    },
    /// Measure complete operations of care, with encryption and vaults.
    ///
    /// Of 20 operations, 10 open a record, 4 store one of 4 KiB, 4 list a chart with its titles, 1 grants access and 1
    /// revokes it. The benchmark uses the network's home channels. It registers its own users, who stay on the ledger for
    /// good, so run it on a test network.
    Care {
        #[command(flatten)]
        load: Load,
        /// Number of patients, each with a doctor and a record.
        #[arg(long, default_value_t = 1_000, value_name = "N")]
        patients: u64,
    },
    /// Measure a health workload: record opens, consent grants and telemetry batches in equal parts.
    ///
    /// The benchmark registers its own users. Every tenth call must be denied and is not counted. Afterwards it checks
    /// that the audit log has one entry for each transaction. On a home channel, every fourth patient has a doctor of a
    /// hospital that does not hold the channel, if there is one.
    Health {
        #[command(flatten)]
        load: Load,
        /// Number of patients, each with a doctor, a record and a device.
        #[arg(long, default_value_t = 1_000, value_name = "N")]
        patients: u64,
        /// Make this many calls, instead of running for a fixed time.
        #[arg(long, conflicts_with = "seconds", value_name = "N")]
        calls: Option<u64>,
    },
}

#[derive(Debug, Args)]
pub(super) struct Load {
    #[command(flatten)]
    chain: Chain,
    /// Number of concurrent calls.
    #[arg(long, default_value_t = 64, value_name = "N")]
    in_flight: usize,
    /// For how many seconds new calls are started.
    #[arg(long, default_value_t = 10, value_name = "S")]
    seconds: u64,
}

// === impl Bench ===

impl Bench {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        if env!("CARECORD_PROFILE") == "debug" {
            output.warning("warning: this is not an optimised build, and runs several times slower; measure with the program of `make release`");
        }
        match self {
            Self::Submit {
                load,
                clients,
                value_bytes,
                private,
                chaincode,
                function,
                arguments,
                retry_at_once,
            } => {
                let call =
                    function.as_deref().map(|function| Call { function, arguments: &arguments });
                let writes =
                    Writes { value_bytes, collection: private.as_deref(), call, retry_at_once };
                let run = async |target: &Target<'_>, plan: &Plan| {
                    Ok(bench::write(target, plan, &writes).await)
                };
                clients.measure(&load, chaincode.as_deref(), output, run).await
            }
            Self::Evaluate {
                load,
                clients,
                keys,
                chaincode,
                function,
                write_function,
                arguments,
            } => {
                range("keys", keys, KEYS_MAX)?;
                let write = write_function
                    .as_deref()
                    .map(|function| Call { function, arguments: &arguments });
                let calls = write.zip(function.as_deref());
                let run = async |target: &Target<'_>, plan: &Plan| match calls {
                    Some(calls) => bench::read_written(target, plan, keys, calls, output).await,
                    None => bench::read_built_in(target, plan, keys, output).await,
                };
                clients.measure(&load, chaincode.as_deref(), output, run).await
            }
            Self::Care { load, patients } => {
                let session = load.chain.open()?;
                range("patients", patients, PATIENTS_MAX)?;
                let plan = load.plan(load.chain.channel(&session)?)?;
                let report =
                    Box::pin(bench::care(&session, &plan, patients as usize, output)).await?;
                print(&report, true, output);
                answered(&report, output)
            }
            Self::Health { load, patients, calls } => {
                let session = load.chain.open()?;
                range("patients", patients, PATIENTS_MAX)?;
                let plan = load.plan(load.chain.channel(&session)?)?;
                range("calls", calls.unwrap_or(1), CALLS_MAX)?;
                let run = bench::health_run(&session, &plan, patients as usize, calls, output);
                let (report, homes) = Box::pin(run).await?;
                output.result(&HealthResult { report: &report, homes: homes.as_ref() }, || {
                    format!("{}\n{}", people(&report.load, true), town(&report))
                });
                answered(&report.load, output)
            }
        }
    }
}

fn print(report: &Report, has_costs: bool, output: Output) {
    if has_costs {
        output.result(report, || people(report, true));
        return;
    }
    let mut value = serde_json::json!(report);
    if let Some(fields) = value.as_object_mut() {
        fields.retain(|name, _| !NODE_COSTS.contains(&name.as_str()));
    }
    output.result(&value, || people(report, false));
}

/// Fails if no call succeeded, and warns if only some did.
fn answered(report: &Report, output: Output) -> Outcome<()> {
    if report.committed > 0 {
        if report.errors > 0 {
            output.warning(&format!(
                "warning: {} of the calls failed, so the figures of this run are not valid",
                report.errors
            ));
        }
        return Ok(());
    }
    let kind = report.error_kinds.keys().next().map_or("no call was made", String::as_str);
    Err(Failure::new(Code::Benchmark, format!("no call succeeded: {kind}")))
}

// === impl Load ===

impl Load {
    fn plan(&self, channel: &str) -> Outcome<Plan> {
        range("in-flight", self.in_flight as u64, IN_FLIGHT_MAX as u64)?;
        range("seconds", self.seconds, SECONDS_MAX)?;
        Ok(Plan {
            channel: channel.to_owned(),
            node: self.chain.node.clone(),
            in_flight: self.in_flight,
            seconds: self.seconds,
            mixed_keys: false,
        })
    }
}

fn range(what: &str, value: u64, max: u64) -> Outcome<()> {
    if (1..=max).contains(&value) {
        return Ok(());
    }
    Err(Failure::new(Code::Argument, format!("--{what} is {value}, but must be 1 to {max}")))
}

fn people(report: &Report, has_costs: bool) -> String {
    let rows = [
        ["per second".to_owned(), format!("{:.1}", report.committed_per_second)],
        ["answered".to_owned(), report.committed.to_string()],
        ["in flight".to_owned(), report.in_flight.to_string()],
        ["turned away".to_owned(), report.turned_away.to_string()],
        [
            "latency".to_owned(),
            format!(
                "p50 {:.1} ms, p95 {:.1} ms, p99 {:.1} ms, max {:.1} ms",
                report.p50_ms, report.p95_ms, report.p99_ms, report.max_ms
            ),
        ],
    ];
    let unit = if report.kind == bench::CARE { "operation" } else { "transaction" };
    let costs = [
        [
            "CPU".to_owned(),
            format!("{:.2} ms per {unit}, in all nodes and the client", report.cpu_ms_per_tx),
        ],
        [
            "disk".to_owned(),
            format!("{:.0} bytes per {unit}, on all nodes", report.disk_bytes_per_tx),
        ],
        [
            "share of limit".to_owned(),
            format!(
                "{:.2} of the write rate that a model allows on this CPU (verify {:.1} µs, {} cores)",
                report.share_of_limit, report.verify_us, report.cores
            ),
        ],
    ];
    // The model of the last row is one of plain writes.
    let shown = if report.kind == bench::CARE { costs.len() - 1 } else { costs.len() };
    let rows = rows.into_iter().chain(costs.into_iter().take(shown).filter(|_| has_costs));
    let rows = rows.chain([["errors".to_owned(), report.errors.to_string()]]);
    let errors: String =
        report.error_kinds.iter().map(|(kind, times)| format!("\n  {times} × {kind}")).collect();
    format!("{}{errors}", table([report.kind, ""], rows))
}

fn town(report: &HealthReport) -> String {
    let rows = [
        ["patients".to_owned(), report.patients.to_string()],
        ["refused, as they had to be".to_owned(), report.refused.to_string()],
        [
            "on the ledger".to_owned(),
            format!(
                "{} transactions, {} entries in the audit log, {} reported to clients",
                report.transactions, report.audit_entries, report.told
            ),
        ],
        [
            "consent to first read".to_owned(),
            format!(
                "p50 {:.0} ms, p99 {:.0} ms, {} times",
                report.first_read_p50_ms, report.first_read_p99_ms, report.first_reads
            ),
        ],
    ];
    table(["town", ""], rows)
}
