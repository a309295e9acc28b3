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
mod debug;
mod demo;
mod explain;
mod help;
mod host;
mod identity;
mod ledger;
mod network;
mod node;
mod orderer;
mod org;
mod portal;
mod private;
mod snapshot;
mod tx;

use std::process::ExitCode;

use carecord_client::commands::{
    audit, claim, consent, emergency, guardian, key, money, monitor, record, storage, study,
    target, visit,
};
use carecord_monitoring::{logging, otlp};
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use futures::FutureExt;

use crate::codes::Code;
use crate::error::{Exit, Failure, Outcome};
use crate::output::{Format, Output};
use crate::{configuring, people};

/// A permissioned health ledger that speaks Hyperledger Fabric's wire protocols.
#[derive(Debug, Parser)]
#[command(name = "carecord", version, max_term_width = 100)]
struct Arguments {
    /// Form of the results.
    #[arg(short, long, global = true, value_enum, default_value_t, env = "CARECORD_OUTPUT")]
    output: Format,
    /// No progress on standard error.
    #[arg(short, long, global = true, env = "CARECORD_QUIET")]
    quiet: bool,
    /// Send the stages of transactions to this OpenTelemetry collector, HOST:PORT; so do the nodes that are started.
    #[arg(long, global = true, env = "CARECORD_OTLP", value_name = "ADDRESS")]
    otlp: Option<String>,
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Bring up a network and run the main job on it: records, consent, refusal, audit.
    Demo(demo::Demo),
    /// Make, found, join, start, stop and look at a network.
    #[command(subcommand)]
    Network(network::Network),
    /// Run one node of a network; restart its nodes.
    #[command(subcommand)]
    Node(node::Node),
    /// Channels: what is agreed on them, and how that is changed.
    #[command(subcommand)]
    Channel(channel::Channel),
    /// Organisations of a channel: new, invite, approve, list, suspend.
    #[command(subcommand)]
    Org(org::Org),
    /// Orderers of a channel: list, status, add, remove, replace, recover.
    #[command(subcommand)]
    Orderer(orderer::Orderer),
    /// Fabric's messages as JSON and back.
    #[command(subcommand)]
    Configtx(configtx::Configtx),
    /// Membership services: make one, run one, look at one, its revocation list.
    #[command(subcommand)]
    Ca(ca::Ca),
    /// People of the network: certificates and registration.
    #[command(subcommand)]
    Identity(identity::Identity),
    /// The pages for people, one portal for each organisation: add, restart, run, open, verify.
    #[command(subcommand)]
    Portal(portal::Portal),
    /// Encrypted records: add, open, list, search, hide, erase.
    Record(record::Record),
    /// Keep ciphertexts for others, by contract and for pay: offer, provide.
    Storage(storage::Storage),
    /// Who may see what: grant, revoke, request, approve, refer, explain.
    Consent(consent::Consent),
    /// Reading without consent when a life depends on it: name, declare, open, review.
    Emergency(emergency::Emergency),
    /// Who acts for a patient: propose, approve, accept, grant.
    Guardian(guardian::Guardian),
    /// New keys in the place of old and lost ones: rotate, rewrap, trust, recover.
    Key(key::Key),
    /// Who looked at what: list, prove, let an auditor read.
    Audit(audit::Audit),
    /// Visits: request, match, confirm, hold, pay.
    Visit(visit::Visit),
    /// Money: balance, send, statement, issue.
    Money(money::Money),
    /// Insurance: plans, members, claims, decisions, payments.
    Claim(claim::Claim),
    /// An insurer's and a hospital's channel of their own: create, join, enter, list.
    #[command(subcommand)]
    Circle(circle::Circle),
    /// Devices that measure a patient: link, rules, alerts.
    Monitor(monitor::Monitor),
    /// Research: publish, approve, take part, collect.
    Study(study::Study),
    /// Counts over people at many hospitals, within a privacy budget: pool, join, ask, answer.
    Question(carecord_systems::Question),
    /// Keep patients' records equal to what a hospital's FHIR server, or a folder, has of them.
    Sync(Box<carecord_systems::Sync>),
    /// The records that you may open, as a FHIR server on this machine.
    Fhir(carecord_systems::Fhir),
    /// Chaincode: package, install, approve, commit, deploy, call.
    #[command(subcommand)]
    Chaincode(chaincode::Chaincode),
    /// Private data: signed receipts of what is gone.
    #[command(subcommand)]
    Private(private::Private),
    /// Transactions: submit, evaluate, show, explain.
    #[command(subcommand)]
    Tx(tx::Tx),
    /// Blocks: list, show.
    #[command(subcommand)]
    Block(block::Block),
    /// Chains: export; verify, roll back and rebuild those of a stopped node.
    #[command(subcommand)]
    Ledger(ledger::Ledger),
    /// The state of a channel as files: create, list, verify, join from.
    #[command(subcommand)]
    Snapshot(snapshot::Snapshot),
    /// A node's data, configuration and certificates, copied while it runs: create, list, verify, restore.
    #[command(subcommand)]
    Backup(backup::Backup),
    /// Measure a running network.
    #[command(subcommand)]
    Bench(bench::Bench),
    /// A bundle for support; look for what must not be on a disk.
    #[command(subcommand)]
    Debug(debug::Debug),
    /// Certificates: how long they last, what they say, new ones.
    #[command(subcommand)]
    Cert(cert::Cert),
    /// What an error code or an alert means and what to do.
    Explain(explain::Explain),
}

/// All commands and their options, for completions and manual pages.
pub fn command() -> clap::Command {
    help::grouped(Arguments::command().version(crate::version::text()))
}

/// Reads the command line and runs the command.
pub fn main() -> ExitCode {
    let mut command = command();
    if std::env::args_os().len() <= 1 {
        // Nothing was asked for, so nothing went wrong.
        let _ = command.print_help();
        return ExitCode::SUCCESS;
    }
    let matches = command.try_get_matches_from_mut(std::env::args_os());
    let host = matches.as_ref().ok().and_then(host::Host::of);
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
    let output = Output::new(arguments.output, arguments.quiet);
    match host::around(host, || traced(arguments, output)) {
        // Only nodes log, and their last words are a line of that.
        Ok(()) => {
            tracing::info!("the node has ended, as it was told to");
            ExitCode::SUCCESS
        }
        Err(failure) => {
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
        .hint("the command with `--help` tells how it is used")
}

fn run(command: Command, output: Output) -> Outcome<()> {
    match command {
        Command::Node(command) => command.run(output),
        Command::Debug(command) => command.run(output),
        Command::Explain(command) => command.run(output),
        Command::Configtx(command) => command.run(),
        Command::Demo(command) => in_runtime(command.run(output)),
        Command::Network(command) => in_runtime(command.run(output)),
        Command::Channel(command) => in_runtime(command.run(output)),
        Command::Org(command) => in_runtime(command.run(output)),
        Command::Orderer(command) => in_runtime(command.run(output)),
        Command::Portal(command) => command.run(output),
        Command::Ca(command) => command.run(output),
        Command::Identity(command) => in_runtime(command.run(output)),
        Command::Record(command) => in_runtime(command.run(output)),
        Command::Storage(command) => in_runtime(command.run(output)),
        Command::Consent(command) => in_runtime(command.run(output, crate::circles::found)),
        Command::Emergency(command) => in_runtime(command.run(output)),
        Command::Guardian(command) => in_runtime(command.run(output)),
        Command::Key(command) => in_runtime(command.run(output, people::enrol_patient)),
        Command::Audit(command) => in_runtime(command.run(output, |session, channel, user| {
            Box::pin(async move { Ok(configuring::current(session, channel, user).await?.bundle) })
        })),
        Command::Visit(command) => in_runtime(command.run(output)),
        Command::Money(command) => in_runtime(command.run(output)),
        Command::Claim(command) => in_runtime(command.run(output, crate::circles::found)),
        Command::Circle(command) => in_runtime(command.run(output)),
        Command::Monitor(command) => in_runtime(command.run(output)),
        Command::Study(command) => in_runtime(command.run(output)),
        Command::Question(command) => in_runtime(command.run(output)),
        Command::Sync(command) => in_runtime(command.run(output)),
        Command::Fhir(command) => in_runtime(
            command
                .run(output, |session, by, channel| Box::pin(people::admit(session, by, channel))),
        ),
        Command::Chaincode(command) => in_runtime(command.run(output)),
        Command::Private(command) => in_runtime(command.run(output)),
        Command::Tx(command) => in_runtime(command.run(output)),
        Command::Block(command) => in_runtime(command.run(output)),
        Command::Ledger(command) => in_runtime(command.run(output)),
        Command::Snapshot(command) => in_runtime(command.run(output)),
        Command::Backup(command) => command.run(output),
        Command::Cert(command) => in_runtime(command.run(output)),
        Command::Bench(command) => in_runtime(command.run(output)),
    }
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
    let ended = runtime.block_on(work.boxed_local());
    // A name that is still being resolved holds nobody up.
    runtime.shutdown_background();
    ended
}
