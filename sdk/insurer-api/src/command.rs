//! The command line, and the start of the service.

use std::collections::BTreeMap;
use std::fs::File;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::commands::target::Folder;
use carecord_client::error::{Failure, Outcome};
use carecord_client::insurer::{self, Options};
use carecord_client::output::Output;
use carecord_client::session::Session;
use carecord_client::state::{private_dir, read_text, replace_secret};
use clap::{Args, Subcommand};
use serde_json::json;
use tokio::task::{LocalSet, spawn_local};

use crate::errors::invalid;
use crate::journal::Journal;
use crate::listener::{Certificate, Listener};
use crate::members::MemberList;
use crate::service::{Plans, Service, token_hash};

/// How long a request waits for nodes that are away, before its caller gets a retryable error.
const PATIENCE: Duration = Duration::from_secs(15);
const TOKEN_CHARS_MIN: usize = 20;

/// The group of commands.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct InsurerApi {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Serve the API of `insurer.proto` inside your own network. It holds the clerks' keys, so your programs need none.
    Serve(Serve),
}

#[derive(Debug, Args)]
struct Serve {
    #[command(flatten)]
    folder: Folder,
    /// Clerk whom callers act as. Each has a token of their own, and the ledger shows who acted. Repeatable.
    #[arg(long = "as", env = "CARECORD_AS", value_name = "USER", required = true)]
    clerks: Vec<String>,
    /// Plan file. Its name without the extension is the plan's name in the API. Repeatable.
    #[arg(long = "plan", value_name = "FILE", required = true)]
    plans: Vec<PathBuf>,
    /// Directory for the tokens, the member list and the idempotency keys. It is created if missing. Back it up.
    #[arg(long, value_name = "DIR", default_value = "insurer-api")]
    state: PathBuf,
    /// Address to listen on. With port 0, a free port is chosen. Any address but loopback needs --tls-cert.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8490")]
    listen: SocketAddr,
    /// PEM file with the service's certificate chain. A renewed one is used without a restart.
    #[arg(long, value_name = "FILE", requires = "tls_key")]
    tls_cert: Option<PathBuf>,
    /// PEM file with that certificate's private key.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
}

impl InsurerApi {
    /// Serves until the process is stopped.
    pub async fn run(self, output: Output) -> Outcome<()> {
        let Command::Serve(serve) = self.command;
        LocalSet::new().run_until(Box::pin(serve.run(output))).await
    }
}

impl Serve {
    async fn run(self, output: Output) -> Outcome<()> {
        let files = self.tls_cert.clone().zip(self.tls_key.clone());
        let certificate = files.map(|(chain, key)| Certificate::read(chain, key)).transpose()?;
        let listener = Listener::bind(self.listen, certificate).await?;
        let plans = Plans::read(&self.plans)?;
        let _lock = lock(&self.state)?;
        let session = Session::open(&self.folder.dir)?;
        let mut clerks = BTreeMap::new();
        let mut token_files = BTreeMap::new();
        for name in &self.clerks {
            let user = session.file().user(name)?;
            plans.check_insurer(&session.file().organisation(&user.organisation)?.msp_id)?;
            let file = self.state.join(format!("{}.token", user.name));
            let options = Options {
                plans: self.plans.clone(),
                patience: PATIENCE,
                ..Options::new(&self.folder.dir, name, "")
            };
            let clerk = Rc::new(Box::pin(insurer::open(options)).await?);
            if clerks.insert(token_hash(&token_in(&file)?), clerk).is_some() {
                let failure = invalid("a clerk is given twice, or two clerks have the same token");
                return Err(failure.at(file.display()));
            }
            token_files.insert(name, file);
        }
        let journal = Journal::open(&self.state.join("idempotency-keys"))?;
        let members = MemberList::new(self.state.join("members"));
        let service = Rc::new(Service::new(clerks, plans, journal, members, output));
        let url = listener.url();
        let started =
            json!({"schema": "carecord.insurer-api/v1", "url": url, "tokenFiles": token_files});
        output.result(&started, || {
            let tokens = token_files.values().map(|file| format!("\ntoken  {}", file.display()));
            format!("API    {url}{}", String::from_iter(tokens))
        });
        spawn_local(Rc::clone(&service).match_cards());
        listener.serve(service).await
    }
}

/// The journal is only right with one writer.
fn lock(state: &Path) -> Outcome<File> {
    private_dir(state)?;
    let path = state.join("lock");
    let file = File::options().create(true).append(true).open(&path);
    let file = file.map_err(|error| Failure::file(&path, &error))?;
    file.try_lock().map_err(|_| {
        Failure::new(Code::File, "another service uses this directory")
            .at(state.display())
            .hint("stop it first. One service can have any number of callers")
    })?;
    Ok(file)
}

fn token_in(file: &Path) -> Outcome<String> {
    if !file.exists() {
        let mut token = [0; 32];
        getrandom::fill(&mut token).map_err(|error| Failure::new(Code::File, error))?;
        replace_secret(file, hex::encode(token).as_bytes())?;
    }
    let token = read_text(file)?.trim().to_owned();
    if token.len() < TOKEN_CHARS_MIN || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
        let cause = format!("the token must be one word of at least {TOKEN_CHARS_MIN} characters");
        return Err(invalid(cause).at(file.display()).hint("remove the file to get a new token"));
    }
    Ok(token)
}
