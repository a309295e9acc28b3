//! `carecord fhir`: the records that somebody may open, as a FHIR R4 server on their own machine (decision 37).
//!
//! ```text
//! request ─▶ door (host, token) ─▶ routes ─▶ shelf (records, each access on the ledger) ─▶ chart ─▶ answer
//!                └▶ smart (launch)     └▶ writing ─▶ records
//! ```

mod answer;
mod arrivals;
mod capability;
mod care;
mod changing;
mod deletions;
mod door;
mod export;
mod narrative;
mod omissions;
mod operations;
mod pages;
mod routes;
mod scopes;
mod search;
mod selection;
mod shelf;
mod smart;
mod types;
mod versions;
mod writing;

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::commands::target::{Caller, Purposeful};
use carecord_client::error::{Failure, Outcome};
use carecord_client::output::Output;
use carecord_client::session::Session;
use carecord_client::state::{UserEntry, read_text, replace_secret};
use carecord_health::vocabulary::Role;
use carecord_monitoring::Registry;
use carecord_monitoring::resources::{self, Limited, Resource};
use carecord_sdk::health::Person;
use clap::{Args, Subcommand};
use futures::StreamExt;
use futures::future::LocalBoxFuture;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use serde_json::json;
use tokio::net::TcpListener;
use tokio::sync::Mutex;
use tokio_stream::wrappers::TcpListenerStream;

use arrivals::Arrivals;
use export::Cancelled;
use search::Snapshots;
use shelf::Shelf;
use smart::{Apps, Identity, Smart};

/// More wait until one has ended.
const CONNECTIONS_MAX: usize = 256;
const IDLE: Duration = Duration::from_secs(15);
const TOKEN_CHARS_MIN: usize = 20;

/// Makes a new patient of a user's organisation on a channel; it takes their CA and registrar, which a client has not.
pub type Admit =
    for<'a> fn(&'a Session, &'a UserEntry, &'a str) -> LocalBoxFuture<'a, Outcome<Person>>;

/// The group of commands.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Fhir {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Serve a local FHIR R4 API with your own access rights. Every read is written to the audit log.
    Serve(Serve),
}

#[derive(Debug, Args)]
struct Serve {
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    purpose: Purposeful,
    /// Port on 127.0.0.1. With 0, a free port is chosen.
    #[arg(long, default_value_t = 8480)]
    port: u16,
    /// File with the bearer token that clients must send, created if missing. Default: print a new token.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Launch URL of a SMART app that may be started. Repeatable.
    #[arg(long = "app", value_name = "URL")]
    apps: Vec<String>,
    /// Redirect URI of a SMART app, if it differs from the app's launch URL. It must match exactly. Repeatable.
    #[arg(long = "redirect-uri", value_name = "URL")]
    redirect_uris: Vec<String>,
    /// Allow clients to create a Patient. The patient's keys stay in the network directory, and you get read access for
    /// 30 days.
    #[arg(long)]
    admit: bool,
}

/// A server at work.
struct Facade {
    /// `http://127.0.0.1:PORT`.
    origin: String,
    /// The same with `/fhir`.
    base: String,
    shelf: Shelf,
    smart: Smart,
    snapshots: Snapshots,
    cancelled: Cancelled,
    admitting: Option<(Admit, Session, UserEntry)>,
    /// One write at a time: each looks first at what is there.
    writing: Mutex<()>,
    registry: Registry,
}

/// The number of open connections.
#[derive(Default)]
struct Connections(AtomicUsize);

impl Limited for Connections {
    fn usage_ratio(&self) -> f64 {
        resources::ratio(self.0.load(Ordering::Relaxed), CONNECTIONS_MAX)
    }
}

impl Fhir {
    /// Runs it.
    pub async fn run(self, output: Output, admit: Admit) -> Outcome<()> {
        let Command::Serve(serve) = self.command;
        serve.caller.placed(serve.run(output, admit).await)
    }
}

impl Serve {
    async fn run(&self, output: Output, admit: Admit) -> Outcome<()> {
        let apps = Apps::new(&self.apps, &self.redirect_uris)?;
        let session = self.caller.open()?;
        let (user, role) = (self.caller.user(&session)?.clone(), self.caller.role(&session)?);
        if self.admit {
            session.file().registrar(&user.organisation)?;
            (role == Some(Role::Practitioner)).then_some(()).ok_or_else(|| {
                Failure::new(Code::Argument, "only a practitioner can use --admit")
            })?;
        }
        let (me, purpose) = (self.caller.person(&session).await?, self.purpose.purpose(role)?);
        let notes =
            session.dir().root().join("fhir").join(format!("{}-{}", me.id(), purpose.as_str()));
        let shelf = Shelf::new(me, purpose, role == Some(Role::Patient), Arrivals(notes));
        let token = self.token_file.as_deref().map_or_else(crate::random, token_in)?;
        let taken = |error| {
            Failure::new(Code::PortTaken, error)
                .at(self.port)
                .hint("choose another port with --port")
        };
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, self.port)).await.map_err(taken)?;
        let origin = format!("http://{}", listener.local_addr().map_err(taken)?);
        let identity = Identity::new(shelf.me.id(), &user.name, shelf.is_patient);
        let (base, smart, admitting) = (
            format!("{origin}/fhir"),
            Smart::new(&token, apps, identity),
            self.admit.then_some((admit, session, user)),
        );
        let shown = self.token_file.is_none().then_some(token);
        output.result(
            &json!({"schema": "carecord.fhir/v1", "url": base, "token": shown, "apps": origin}),
            || {
                let apps =
                    if self.apps.is_empty() { String::new() } else { format!("\napps   {origin}") };
                format!("FHIR   {base}\ntoken  {}{apps}", shown.as_deref().unwrap_or("in its file"))
            },
        );
        let (snapshots, cancelled, writing) = Default::default();
        let registry = Registry::new();
        Facade { origin, base, shelf, smart, snapshots, cancelled, admitting, writing, registry }
            .serve(listener)
            .await;
        Ok(())
    }
}

impl Facade {
    async fn serve(&self, listener: TcpListener) {
        let mut http = http1::Builder::new();
        // A write goes on to its end when its caller has left.
        http.timer(TokioTimer::new()).header_read_timeout(IDLE).half_close(true);
        let answer = |request| {
            Box::pin(async { Ok::<_, std::convert::Infallible>(self.at_door(request).await) })
        };
        let connections = Arc::new(Connections::default());
        resources::watch(Resource::Connections, &connections);
        let serve = async |accepted| match accepted {
            Ok(stream) => {
                connections.0.fetch_add(1, Ordering::Relaxed);
                // A connection that breaks concerns nobody else.
                drop(http.serve_connection(TokioIo::new(stream), service_fn(answer)).await);
                connections.0.fetch_sub(1, Ordering::Relaxed);
            }
            Err(_) => tokio::time::sleep(IDLE / 100).await,
        };
        let serving = TcpListenerStream::new(listener).for_each_concurrent(CONNECTIONS_MAX, serve);
        tokio::select! {
            () = serving => {}
            () = Box::pin(self.shelf.review()) => {}
        }
    }
}

fn token_in(file: &Path) -> Outcome<String> {
    if !file.exists() {
        replace_secret(file, crate::random()?.as_bytes())?;
    }
    let token = read_text(file)?.trim_start_matches('\u{feff}').trim().to_owned();
    match token.len() >= TOKEN_CHARS_MIN && token.bytes().all(|it| it.is_ascii_graphic()) {
        true => Ok(token),
        false => Err(Failure::new(
            Code::Argument,
            format!("the token must be one word of at least {TOKEN_CHARS_MIN} characters"),
        )
        .at(file.display())),
    }
}
