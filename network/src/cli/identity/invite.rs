//! `carecord identity invite`, `accept` and `know`: people on machines of their own.

use std::path::PathBuf;
use std::time::Duration;

use carecord_client::contacts;
use carecord_health::error::{ABSENT, PERSON};
use carecord_health::ids::Id;
use carecord_wait::NotYet;
use clap::Args;
use serde_json::json;

use super::standing::Standing;
use crate::base::waiting::until_told;
use crate::cli::host;
use crate::cli::target::Folder;
use crate::clock::{moment, now_unix_s};
use crate::codes::Code;
use crate::consortium::enrolment::{self, Invited};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::NetworkDir;
use crate::wallet::Wallet;

/// A month.
const HOURS_MAX: i64 = 720;

#[derive(Debug, Args)]
pub(in crate::cli) struct Invite {
    #[command(flatten)]
    folder: Folder,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    channel: Option<String>,
    /// User name, here and on the invited machine. A patient's name is not sent to the CA or the ledger.
    name: String,
    /// Role of the invited user.
    #[arg(long)]
    role: String,
    /// Hours until the invitation expires.
    #[arg(long, default_value_t = 24, value_parser = clap::value_parser!(i64).range(0..=HOURS_MAX))]
    hours: i64,
    /// File to write the invitation to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Accept {
    #[command(flatten)]
    folder: Folder,
    /// Invitation file.
    file: PathBuf,
    /// The invitation's twelve-word passphrase. Default: prompt for it.
    #[arg(long, visible_alias = "passphrase")]
    words: Option<String>,
    /// Seconds to wait for the registrar. Run the command again to resume.
    #[arg(long, default_value_t = 900, value_name = "SECONDS")]
    timeout: u64,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Know {
    #[command(flatten)]
    folder: Folder,
    /// Contact name to use in commands.
    name: String,
    /// The user's id, as `carecord identity show` prints it on their machine.
    id: String,
    /// Replace the id of an existing contact name.
    #[arg(long)]
    instead: bool,
}

impl Invite {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        host::required(session.file(), "`carecord identity register NAME` makes people in it")?;
        let channel = session.file().channel(self.channel.as_deref())?;
        let invited = Invited {
            name: &self.name,
            role: &self.role,
            until_unix_s: now_unix_s() + self.hours * 3_600,
        };
        let words = enrolment::invite(&session, channel, &invited, &self.out).await?;
        let until = moment(invited.until_unix_s);
        let value = json!({"schema": "carecord.invited/v1", "name": self.name, "file": self.out, "until": until, "words": words});
        output.result(&value, || {
            format!(
                "send {} to {}, and tell them its passphrase another way. It can be used once, until {until}\nwords: {words}\n\
                 when a new user has accepted: carecord identity register --enrolled",
                self.out.display(),
                self.name
            )
        });
        Ok(())
    }
}

impl Accept {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        let name = enrolment::accept(&dir, &self.file, || {
            host::heard(self.words, "type the invitation's passphrase")
        })?;
        output.note(&format!(
            "your keys are in {}, and never leave this machine",
            dir.root().display()
        ));
        let session = Session::open(dir.root())?;
        let (user, channel) = (session.file().user(&name)?, &session.file().channel(None)?.name);
        let why = format!(
            "the registrar of {} has not run `carecord identity register --enrolled` yet",
            user.organisation
        );
        let timeout = Duration::from_secs(self.timeout);
        until_told(timeout, output, "run this command again afterwards", || async {
            match enrolment::register_key(&session, channel, user).await {
                Err(failure) if failure.is(ABSENT) || failure.is(PERSON) => {
                    Err(NotYet(Failure::new(Code::Waiting, &why)))
                }
                registered => Ok(registered?),
            }
        })
        .await?;
        let id = Wallet::open(user)?.id().to_string();
        let value = json!({"schema": "carecord.accepted/v1", "user": name, "subject": id, "role": user.role, "organisation": user.organisation});
        output.result(&value, || {
            format!("{name} is registered as {id}; commands act as you with --as {name}")
        });
        Ok(())
    }
}

impl Know {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        enrolment::check_new_name(&dir.read()?, &self.name)?;
        let id = Id::new(self.id.trim().to_ascii_lowercase()).ok_or_else(|| {
            Failure::new(Code::Argument, "an id has 32 hexadecimal digits")
                .hint("`carecord identity show NAME` prints it on the user's own machine")
        })?;
        if !self.instead {
            contacts::refuse_taken(&dir, &self.name, Some(&id))?;
        }
        let standing = match Session::open(dir.root()) {
            Ok(session) => Standing::of(&session, &id).await,
            Err(_) => Standing::Unknown,
        };
        if standing != Standing::Active {
            output.warning(&format!("the status of this id is {}", standing.text()));
        }
        contacts::add(&dir, &self.name, &id)?;
        let value = json!({"schema": "carecord.contact/v1", "name": self.name, "subject": id, "status": standing});
        output.result(&value, || format!("{} stands for {id} in this folder", self.name));
        Ok(())
    }
}
