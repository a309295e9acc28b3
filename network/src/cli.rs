//! The command line: one noun per file, below `cli/` for operators and in `carecord_client::commands` for people.
//!
//! Results go to standard output, progress and errors to standard error. Exit codes are those of
//! [`crate::error::Exit`]; every failure carries a code that `carecord explain` knows.

mod backup;
mod bench;
mod block;
mod ca;
mod cert;
mod chaincode;
mod channel;
mod circle;
mod configtx;
mod consortium;
mod debug;
mod demo;
mod explain;
mod help;
mod home;
mod host;
mod identity;
pub mod interrupt;
mod irreversible;
mod ledger;
mod network;
mod node;
mod orderer;
mod org;
mod peer;
mod portal;
mod private;
mod program;
mod project;
mod snapshot;
mod sync;
mod tx;
mod usage;
mod vault;

use std::process::ExitCode;

use carecord_client::commands::{
    approval, audit, claim, consent, emergency, guardian, key, money, monitor, office, record,
    storage, study, target, visit,
};
use carecord_monitoring::{logging, otlp};
use carecord_sdk::Effect;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use futures::FutureExt;

use crate::admin::configuring;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Exit, Failure, Outcome};
use crate::output::{Format, Output};

/// A permissioned health ledger that speaks Hyperledger Fabric's wire protocols.
#[derive(Debug, Parser)]
#[command(name = "carecord", version, max_term_width = 100)]
struct Arguments {
    /// Output format.
    #[arg(short, long, global = true, value_enum, default_value_t, env = "CARECORD_OUTPUT")]
    output: Format,
    /// Do not print progress to standard error.
    #[arg(short, long, global = true, env = "CARECORD_QUIET")]
    quiet: bool,
    /// Export transaction traces to this OpenTelemetry collector (HOST:PORT). Nodes started by the command do so too.
    #[arg(long, global = true, env = "CARECORD_OTLP", value_name = "ADDRESS")]
    otlp: Option<String>,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Start a network and run the end-to-end demo: records, consent, denied access, audit.
    Demo(demo::Demo),
    /// Create, bootstrap, join, start, stop, inspect and remove a network.
    #[command(subcommand)]
    Network(network::Network),
    /// Set up and change a production network from one file, and check a host.
    #[command(subcommand)]
    Consortium(consortium::Consortium),
    /// Check a Hyperledger Fabric project before you move it to Carecord.
    #[command(subcommand)]
    Project(project::Project),
    /// Run a peer or an orderer, or restart nodes one at a time.
    #[command(subcommand)]
    Node(node::Node),
    /// Create, join, inspect and reconfigure channels.
    #[command(subcommand)]
    Channel(channel::Channel),
    /// Create organisations and manage their membership of a channel.
    #[command(subcommand)]
    Org(org::Org),
    /// Run further peers of your organisation on other hosts, for failover.
    #[command(subcommand)]
    Peer(peer::Peer),
    /// Manage the ordering service: consenters, leadership and disaster recovery.
    #[command(subcommand)]
    Orderer(orderer::Orderer),
    /// Convert Fabric messages to and from JSON, and compute configuration updates.
    #[command(subcommand)]
    Configtx(configtx::Configtx),
    /// Manage certificate authorities (CAs) and certificate revocation lists (CRLs).
    #[command(subcommand)]
    Ca(ca::Ca),
    /// Register, enrol, invite and revoke users.
    #[command(subcommand)]
    Identity(identity::Identity),
    /// Manage an organisation's web portal.
    #[command(subcommand)]
    Portal(portal::Portal),
    /// Store, open, search, hide and erase encrypted health records.
    Record(record::Record),
    /// Rent storage for your records, or earn rent as a storage provider.
    Storage(storage::Storage),
    /// Grant, request, revoke and inspect access to a patient's records.
    Consent(consent::Consent),
    /// Use and review break-glass access to records in an emergency.
    Emergency(emergency::Emergency),
    /// Manage guardians, who act on behalf of a patient.
    Guardian(guardian::Guardian),
    /// Run a hospital's records office: disclosures, legal holds, corrections and lost keys.
    Office(office::Office),
    /// List, sign, cancel or object to the requests that need two parties.
    Approval(approval::Approval),
    /// Rotate encryption keys, and recover a patient's lost signing key.
    Key(key::Key),
    /// Read, export and prove the audit log, and authorise auditors.
    Audit(audit::Audit),
    /// Schedule, hold and pay for appointments.
    Visit(visit::Visit),
    /// Check balances, and transfer or issue the ledger's token (CARE).
    Money(money::Money),
    /// Manage insurance plans, and submit, adjudicate and pay claims.
    Claim(claim::Claim),
    /// Manage circles: bilateral claims channels of one insurer and one hospital.
    #[command(subcommand)]
    Circle(circle::Circle),
    /// Manage home channels, which keep a hospital's care from the other members.
    #[command(subcommand)]
    Home(home::Home),
    /// Manage remote patient monitoring: devices, rules and alerts.
    Monitor(monitor::Monitor),
    /// Publish, approve and take part in research studies.
    Study(study::Study),
    /// Run federated count queries across hospitals, with differential privacy.
    #[command(name = "query", visible_alias = "question")]
    Question(carecord_systems::Question),
    /// Synchronise patients' records from a hospital's EHR: a FHIR server, a directory or an HL7 v2 feed.
    Sync(Box<sync::SyncService>),
    /// Show the charts that HL7 v2 messages or C-CDA documents would give. It needs no network, and stores nothing.
    SyncPreview(carecord_systems::SyncPreview),
    /// Serve the records that you may read as a local FHIR R4 API.
    Fhir(carecord_systems::Fhir),
    /// Serve claims, decisions, members and payments to an insurer's own systems, as gRPC and as JSON.
    InsurerApi(carecord_insurer_api::InsurerApi),
    /// Package, install, approve, commit and call chaincode.
    #[command(subcommand)]
    Chaincode(chaincode::Chaincode),
    /// Get and verify signed receipts that private data was purged.
    #[command(subcommand)]
    Private(private::Private),
    /// Submit, evaluate and inspect transactions.
    #[command(subcommand)]
    Tx(tx::Tx),
    /// List and inspect blocks.
    #[command(subcommand)]
    Block(block::Block),
    /// Export a chain, or verify, roll back or rebuild a stopped node's ledger.
    #[command(subcommand)]
    Ledger(ledger::Ledger),
    /// Verify and repair the encrypted records in a peer's vault.
    #[command(subcommand)]
    Vault(vault::Vault),
    /// Create and verify ledger snapshots, and join a channel from one.
    #[command(subcommand)]
    Snapshot(snapshot::Snapshot),
    /// Create, verify and restore backups of a node or a host.
    #[command(subcommand)]
    Backup(backup::Backup),
    /// Measure the throughput and latency of a running network.
    #[command(subcommand)]
    Bench(bench::Bench),
    /// Create a support bundle, or scan nodes' disks for leaked health data.
    #[command(subcommand)]
    Debug(debug::Debug),
    /// Inspect, renew and revoke certificates, and check their expiry.
    #[command(subcommand)]
    Cert(cert::Cert),
    /// Explain an error code or a monitoring alert, and what to do about it.
    Explain(explain::Explain),
    /// Print a script that completes commands and options in your shell.
    Completion(program::Completion),
    /// Print the program's version and commit.
    Version,
}

/// All commands and their options, for completions and manual pages.
pub fn command() -> clap::Command {
    let mut root = Arguments::command().version(crate::base::version::text());
    help::examples::add_to(&mut root);
    irreversible::add_option(&mut root);
    help::with_first_page(root)
}

/// Reads the command line and runs the command.
pub fn main() -> ExitCode {
    let line = crate::consortium::management::sources::command_line();
    let words = Vec::from_iter(line.iter().skip(1).map(|word| word.to_str().unwrap_or_default()));
    // Without arguments nothing was asked for, so nothing went wrong.
    if let Some(mut page) =
        help::with_topic(&words, command).or_else(|| words.is_empty().then(command))
    {
        let _ = page.print_help();
        return ExitCode::SUCCESS;
    }
    let matches = usage::parse(command, &line);
    let host = matches.as_ref().ok().and_then(host::Host::of);
    let is_packaged = matches.as_ref().is_ok_and(crate::base::ownership::is_root_on_packaged_host);
    let permitted = matches.as_ref().map_or(Ok(()), |matches| {
        crate::base::ownership::check(matches).and_then(|()| irreversible::confirm(matches))
    });
    let arguments = match matches.and_then(|matches| Arguments::from_arg_matches(&matches)) {
        Ok(arguments) => arguments,
        Err(error) => {
            // Help and version go to standard output and are no failure; clap knows which is which.
            if !error.use_stderr() {
                let _ = error.print();
                return ExitCode::SUCCESS;
            }
            match wants_json() {
                true => Output::new(Format::Json, true).failure(&misread(&error)),
                false => {
                    let _ = error.print();
                }
            }
            return ExitCode::from(Exit::Usage as u8);
        }
    };
    crate::base::log_file::keep_bounded();
    let output = Output::new(arguments.output, arguments.quiet);
    let outcome = match arguments.command {
        Command::Consortium(consortium::Consortium::Apply(apply)) if is_packaged => {
            apply.run_as_root(output)
        }
        _ if is_packaged => Err(crate::base::packaged::continue_as_user()),
        _ => permitted.and_then(|()| host::around(host, output, || traced(arguments, output))),
    };
    match outcome {
        // Only nodes log, and their last words are a line of that.
        Ok(()) => {
            tracing::info!("the node has ended, as it was told to");
            ExitCode::SUCCESS
        }
        Err(failure) => {
            let failure = usage::hints::complete(failure, command, &line);
            tracing::error!(code = failure.code(), "the node cannot go on");
            match logging::format() {
                Some(logging::Format::Json) => Output::new(Format::Json, true).failure(&failure),
                Some(_) if !output.is_json() => {
                    Output::new(Format::Table, false).note(&failure.in_one_line());
                }
                _ => output.failure(&failure),
            }
            failure.exit_code()
        }
    }
}

/// Runs the command, and sends its spans if a collector is named.
fn traced(Arguments { otlp, command, .. }: Arguments, output: Output) -> Outcome<()> {
    let Some(address) = otlp.filter(|address| !address.is_empty()) else {
        return run(command, output);
    };
    let service = match &command {
        Command::Node(node::Node::Run(node)) => node.name()?,
        _ => "carecord".to_owned(),
    };
    let exporter = otlp::export(&address, &service)
        .map_err(|error| Failure::new(Code::Argument, error).at("--otlp"))?;
    let ended = run(command, output);
    let lost = exporter.finish();
    if lost > 0 && logging::format().is_none() {
        output.note(&format!("the collector at {address} has not taken {lost} of the spans"));
    }
    ended
}

/// Whether a command line that cannot be read asks for JSON.
fn wants_json() -> bool {
    let named = |name: &str| matches!(name, "-o" | "--output");
    let arguments = std::env::args_os().map(|argument| argument.to_string_lossy().into_owned());
    let arguments: Vec<String> = arguments.collect();
    let apart = arguments.windows(2).any(|pair| named(&pair[0]) && pair[1] == "json");
    let joined = arguments.iter().any(|it| matches!(it.as_str(), "-ojson" | "--output=json"));
    apart || joined || std::env::var("CARECORD_OUTPUT").is_ok_and(|format| format == "json")
}

/// What the parser says, without its own "error:" and usage.
fn misread(error: &clap::Error) -> Failure {
    let text = error.to_string();
    let cause = text.split("\n\n").next().unwrap_or_default();
    let words: Vec<&str> = cause.trim_start_matches("error: ").split_whitespace().collect();
    Failure::new(Code::Argument, words.join(" "))
        .hint("run the command with `--help` to see its usage")
        .after(Effect::None)
}

/// Runs a command; its failure tells what it has changed.
fn run(command: Command, output: Output) -> Outcome<()> {
    let is_tracked = is_tracked(&command);
    dispatch(command, output).map_err(|failure| match is_tracked {
        true => failure.after(Effect::None),
        false => failure.untracked(),
    })
}

/// Whether the SDK counts all changes that the command makes to the network.
fn is_tracked(command: &Command) -> bool {
    use Command::*;
    matches!(
        command,
        Explain(_)
            | SyncPreview(_)
            | Record(_)
            | Storage(_)
            | Consent(_)
            | Emergency(_)
            | Guardian(_)
            | Office(_)
            | Approval(_)
            | Key(_)
            | Audit(_)
            | Visit(_)
            | Money(_)
            | Claim(_)
            | Monitor(_)
            | Study(_)
            | Question(_)
            | Tx(_)
            | Block(_)
    )
}

fn dispatch(command: Command, output: Output) -> Outcome<()> {
    match command {
        Command::Node(command) => command.run(output),
        Command::Debug(command) => command.run(output),
        Command::Explain(command) => command.run(output),
        Command::Completion(command) => command.run(output),
        Command::Version => program::print_version(output),
        Command::Configtx(command) => command.run(),
        Command::Demo(command) => in_runtime(command.run(output)),
        Command::Network(command) => in_runtime(command.run(output)),
        Command::Channel(command) => in_runtime(command.run(output)),
        Command::Project(command) => command.run(output),
        Command::Consortium(command) => command.run(output),
        Command::Peer(command) => in_runtime(command.run(output)),
        Command::Org(command) => in_runtime(command.run(output)),
        Command::Orderer(command) => in_runtime(command.run(output)),
        Command::Portal(command) => command.run(output),
        Command::Ca(command) => command.run(output),
        Command::Identity(command) => in_runtime(command.run(output)),
        Command::Record(command) => health(output, command.run(output)),
        Command::Storage(command) => health(output, command.run(output)),
        Command::Consent(command) => {
            health(output, command.run(output, crate::consortium::circles::found))
        }
        Command::Emergency(command) => health(output, command.run(output)),
        Command::Office(command) => health(output, command.run(output)),
        Command::Approval(command) => health(output, command.run(output)),
        Command::Guardian(command) => health(output, command.run(output)),
        Command::Key(command) => health(output, command.run(output, enrolment::enrol_patient)),
        Command::Audit(command) => health(
            output,
            command.run(output, |session, channel, user| {
                Box::pin(
                    async move { Ok(configuring::current(session, channel, user).await?.bundle) },
                )
            }),
        ),
        Command::Visit(command) => health(output, command.run(output)),
        Command::Money(command) => health(output, command.run(output)),
        Command::Claim(command) => {
            health(output, command.run(output, crate::consortium::circles::found))
        }
        Command::Circle(command) => in_runtime(command.run(output)),
        Command::Home(command) => in_runtime(command.run(output)),
        Command::Monitor(command) => health(output, command.run(output)),
        Command::Study(command) => health(output, command.run(output)),
        Command::Question(command) => health(output, command.run(output)),
        Command::Sync(command) => in_runtime(command.run(output)),
        Command::SyncPreview(command) => command.run(output),
        Command::Fhir(command) => {
            in_runtime(command.run(output, |session, by, channel| {
                Box::pin(enrolment::admit(session, by, channel))
            }))
        }
        Command::InsurerApi(command) => in_runtime(command.run(output)),
        Command::Chaincode(command) => in_runtime(command.run(output)),
        Command::Private(command) => in_runtime(command.run(output)),
        Command::Tx(command) => in_runtime(command.run(output)),
        Command::Block(command) => in_runtime(command.run(output)),
        Command::Ledger(command) => in_runtime(command.run(output)),
        Command::Vault(command) => in_runtime(command.run(output)),
        Command::Snapshot(command) => in_runtime(command.run(output)),
        Command::Backup(command) => in_runtime(command.run(output)),
        Command::Cert(command) => in_runtime(command.run(output)),
        Command::Bench(command) => in_runtime(command.run(output)),
    }
}

/// Runs a health command, which reports the ids of its transactions.
fn health(output: Output, work: impl Future<Output = Outcome<()>>) -> Outcome<()> {
    in_runtime(output.with_tx_ids(work.boxed_local()))
}

/// Runs a command as a part of another, without a word.
fn run_silently(line: &[&str]) -> Outcome<()> {
    let arguments = Arguments::try_parse_from(["carecord"].iter().chain(line))
        .map_err(|error| misread(&error))?;
    run(arguments.command, Output::silent())
}

/// Boxed, the work is compiled once and not for each kind of runtime: a quarter of this crate's build time.
fn in_runtime<T>(work: impl Future<Output = Outcome<T>>) -> Outcome<T> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| Failure::new(Code::Argument, format!("no runtime: {error}")))?;
    let (ended, effect) = runtime.block_on(carecord_sdk::observed(work.boxed_local()));
    // A name that is still being resolved holds nobody up.
    runtime.shutdown_background();
    ended.map_err(|failure| failure.after(effect))
}
