//! `carecord circle`.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord_health::circle;
use carecord_health::vocabulary::OrgKind;
use clap::Subcommand;
use serde_json::json;

use crate::cli::host;
use crate::cli::target::Chain;
use crate::codes::Code;
use crate::consortium::founding::Charter;
use crate::consortium::{circles, enrolment};
use crate::error::{Failure, Outcome};
use crate::host::backup::status::BackupStatus;
use crate::output::{Output, table};
use crate::session::{Session, from_sdk};
use crate::wallet::Wallet;

const NO_BACKUP: &str = "this host has no backup. If it is lost, the circle's claims cannot be opened. \
    See `carecord backup schedule --help`";

#[derive(Debug, Subcommand)]
pub(super) enum Circle {
    /// Create a circle with a hospital (insurer). In a single-directory network, the first plan creates it
    /// automatically.
    Create {
        #[command(flatten)]
        chain: Chain,
        /// Name of the hospital's organisation.
        hospital: String,
        /// The insurer's organisation, if the network directory has several insurers.
        #[arg(long, value_name = "ORGANISATION")]
        insurer: Option<String>,
        /// In a multi-host network: file to write, for the hospital's `circle join`.
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
        /// Seconds to wait for the hospital. Run the command again to resume.
        #[arg(long, default_value_t = 900, value_name = "SECONDS")]
        timeout: u64,
    },
    /// Join a circle from the insurer's file, as the hospital or as one of its users.
    Join {
        #[command(flatten)]
        chain: Chain,
        /// File written by `circle create --out`.
        file: PathBuf,
        /// Seconds to wait for the insurer. Run the command again to resume.
        #[arg(long, default_value_t = 900, value_name = "SECONDS")]
        timeout: u64,
    },
    /// Register one of your organisation's users in a circle. This is automatic on the host with the registrar's keys.
    Enter {
        #[command(flatten)]
        chain: Chain,
        /// Person to register: a user name, a contact name or an id.
        person: String,
        /// The circle's other organisation.
        #[arg(long, value_name = "ORGANISATION")]
        with: String,
    },
    /// List the circles in the network directory, with their channel names.
    List {
        #[command(flatten)]
        chain: Chain,
    },
}

impl Circle {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let (Self::Create { chain, .. }
        | Self::Join { chain, .. }
        | Self::Enter { chain, .. }
        | Self::List { chain }) = &self;
        let session = chain.open()?;
        let parent = chain.channel(&session)?;
        let shown = match &self {
            Self::Create { hospital, out, timeout, .. } if session.file().is_host() => {
                begin(&session, (parent, hospital), out.as_deref(), *timeout, output).await?
            }
            Self::Create { hospital, insurer, .. } => {
                let sides =
                    [insurer.as_deref().map_or_else(|| only_insurer(&session), Ok)?, hospital];
                circles::found(&session, parent, sides, output).await?;
                chain.open()?.file().circle(parent, sides).map(|it| it.name.clone())
            }
            Self::Join { file, timeout, .. } => {
                host::required(session.file(), "`carecord circle create` joins both")?;
                let charter = Charter::read(file)?;
                circles::join(&session, &charter, Duration::from_secs(*timeout), output).await?;
                Some(charter.channel().to_owned())
            }
            Self::Enter { person, with, .. } => Some(enter(&session, parent, person, with).await?),
            Self::List { .. } => None,
        };
        let has_joined = matches!(self, Self::Create { .. } | Self::Join { .. });
        if has_joined
            && session.file().is_host()
            && BackupStatus::of(session.dir()).last_unix_s.is_none()
        {
            output.warning(NO_BACKUP);
        }
        list(&chain.open()?, shown.as_deref(), output);
        Ok(())
    }
}

async fn begin(
    session: &Session,
    (parent, hospital): (&str, &str),
    out: Option<&Path>,
    timeout: u64,
    output: Output,
) -> Outcome<Option<String>> {
    let out = out.ok_or_else(|| {
        Failure::new(Code::Argument, "the hospital needs a file to join the circle")
            .hint("name the file with --out")
    })?;
    let charter = circles::draft(session, parent, hospital).await?;
    charter.write(out)?;
    output.note(&format!(
        "send {0} to {hospital} and nobody else: `carecord circle join {0}`",
        out.display()
    ));
    circles::join(session, &charter, Duration::from_secs(timeout), output).await?;
    Ok(Some(charter.channel().to_owned()))
}

async fn enter(session: &Session, parent: &str, person: &str, with: &str) -> Outcome<String> {
    let (file, id) = (session.file(), Wallet::id_of(session, person)?);
    let asking = file.registrar(
        file.organisations.iter().find(|it| it.role == "peer").map_or("", |it| &it.name),
    )?;
    let subject =
        session.person(asking, parent)?.subject(&id).await.map_err(|error| from_sdk(&error))?;
    let home = file.name_of(subject.msp.as_str())?;
    let circle = file.circle(parent, [home, with]).ok_or_else(|| {
        Failure::new(Code::NoCircle, format!("{home} has no circle with {with} here"))
            .hint("`carecord circle list` shows the existing circles")
    })?;
    session.enter(&circle.name, &subject, asking).await.map(|()| circle.name.clone())
}

fn only_insurer(session: &Session) -> Outcome<&str> {
    let file = session.file();
    let names = file.organisations.iter().map(|it| it.name.as_str());
    match Vec::from_iter(names.filter(|name| enrolment::kind_of(file, name) == OrgKind::Insurer))[..]
    {
        [only] => Ok(only),
        _ => Err(Failure::new(
            Code::Argument,
            "this network directory has no insurer, or more than one",
        )
        .hint("name one with --insurer")),
    }
}

/// All, or the one that is named.
fn list(session: &Session, only: Option<&str>, output: Output) {
    let circles = session.file().channels.iter().filter(|it| circle::parent(&it.name).is_some());
    let circles = Vec::from_iter(circles.filter(|it| only.is_none_or(|name| it.name == name)));
    let entries = Vec::from_iter(circles.iter().map(
        |it| json!({"channel": it.name, "members": it.organisations, "orderers": it.orderers}),
    ));
    output.result(&json!({"schema": "carecord.circles/v1", "circles": entries}), || {
        let rows = circles
            .iter()
            .map(|it| [it.organisations.join(" and "), it.orderers.join(", "), it.name.clone()]);
        table(["CIRCLE", "ORDERED BY", "CHANNEL"], rows)
    });
}
