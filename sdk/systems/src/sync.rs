//! `carecord sync`: keeps the records of patients who allow it equal to what a hospital's system has of them (decision 36).
//!
//! ```text
//! who allows it ─▶ who is due ─▶ their chart ─▶ parts ─▶ those that differ are sealed ─▶ journal
//! ```

pub(crate) mod attached;
mod copy;
mod entries;
mod heartbeat;
mod inlining;
mod journal;
mod notice;
mod observer;
mod parts;
mod placing;
mod report;
mod resources;
mod roster;
mod round;
mod update;
mod writing;

use std::path::PathBuf;
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::commands::target::Caller;
use carecord_client::error::{Failure, Outcome};
use carecord_client::output::Output;
use carecord_client::wallet::Wallet;
use clap::Args;
use serde_json::json;

use crate::ehr::{Ehr, Source};
use crate::feed::{self, Inbox, Listening};
use crate::local_key::LocalKey;
use crate::resource::structure::is_id;
use journal::Journal;
pub use observer::{SyncObserver, SyncRound};
use round::{Options, Rounds};
use writing::Writer;

const EVERY_S: u64 = 3;
const EXPORT_EVERY_S: u64 = 3600;

/// The command.
#[derive(Debug, Args)]
pub struct Sync {
    #[command(flatten)]
    caller: Caller,
    /// Name of the source system, shown to patients with each record. Use one permanent name for each system.
    #[arg(long, default_value = "EHR")]
    name: String,
    /// Run one round and exit. A feed then only applies the messages that it has stored.
    #[arg(long)]
    once: bool,
    /// Seconds between two rounds. Default: 3; 900 for a server that lists no changes; 3600 for a bulk export.
    #[arg(long, value_name = "SECONDS", conflicts_with = "once", value_parser = clap::value_parser!(u64).range(1..=86_400))]
    every: Option<u64>,
    /// Read all patients again now. This also happens once a day.
    #[arg(long)]
    all: bool,
    /// Treat every 404 as a deletion, also for a patient or for all resources of a type. Also accept a Patient who seems to have become somebody else.
    #[arg(long)]
    accept_deletions: bool,
    /// Confirm that the source system has moved to a new address.
    #[arg(long)]
    moved: bool,
    /// Directory for the progress journal. Default: sync/NAME in the network directory.
    #[arg(long, value_name = "DIR")]
    journal: Option<PathBuf>,
    /// Print the public key as a JWKS, and the scopes, for the EHR's administrator. Nothing is synchronised.
    #[arg(long, requires = "kid")]
    registration: bool,
    #[command(flatten)]
    ehr: Ehr,
    #[command(flatten)]
    listening: Listening,
}

impl Sync {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        self.run_observed(output, &()).await
    }

    /// Runs it, and reports its progress to `observer`.
    pub async fn run_observed(self, output: Output, observer: &impl SyncObserver) -> Outcome<()> {
        self.caller.placed(self.follow(output, observer).await)
    }

    /// Refuses options that do not fit the source, as running it would. It opens nothing.
    pub fn check(&self) -> Outcome<()> {
        self.listening.check(&self.ehr.source, &self.ehr.sender.settings(), self.once).map(drop)
    }

    async fn follow(&self, output: Output, observer: &impl SyncObserver) -> Outcome<()> {
        if self.registration {
            return output.document(&self.ehr.registration()?);
        }
        if !is_id(&self.name) {
            return Err(Failure::new(
                Code::Argument,
                "--name must have at most 64 letters, digits, dots and dashes",
            ));
        }
        let settings = self.ehr.sender.settings();
        let listen = self.listening.check(&self.ehr.source, &settings, self.once)?;
        let session = self.caller.open()?;
        let me = self.caller.person(&session).await?;
        let source = if self.ehr.is_feed() { None } else { Some(self.ehr.open().await?) };
        let secret = Wallet::sync_secret(self.caller.user(&session)?)?;
        let writer = Writer::new(me, &self.name, &secret);
        let folder = self
            .journal
            .clone()
            .unwrap_or_else(|| session.dir().root().join("sync").join(&self.name));
        feed::note_restore(&folder)?;
        let journal = Journal::open(
            &folder,
            (&self.ehr.address(), &writer.mark()),
            LocalKey::new(&secret, copy::KEY_PURPOSE),
            self.moved,
        )?;
        let source = match source {
            Some(source) => source,
            None => {
                let inbox = Inbox::open(&folder, &secret, &self.listening, settings.clone())?;
                if let Some(address) = listen {
                    let address = inbox.listen(address, &self.listening)?;
                    let value = json!({"schema": "carecord.feed-listener/v1", "address": address});
                    output.result(&value, || format!("listening for HL7 v2 messages on {address}"));
                }
                Source::Feed(inbox)
            }
        };
        let every = self.every.unwrap_or(if matches!(source, Source::Export(..)) {
            EXPORT_EVERY_S
        } else {
            EVERY_S
        });
        let options = Options {
            is_once: self.once,
            is_all_due: self.all,
            accepts_deletions: self.accept_deletions,
            every_s: self.every,
        };
        let (mut rounds, mut last) =
            (Rounds::new(source, writer, journal, options, settings), String::new());
        if !self.once {
            observer.started(&session, self.caller.user(&session)?, &self.name)?;
        }
        for number in 0_u64.. {
            let round = async { rounds.next(self.ehr.links(&session, &self.caller)?).await }.await;
            if !self.once {
                observer.round_ended(round.as_ref().and_then(|it| rounds.figures(it)), every);
            }
            let failure = match round {
                Ok(report) if self.once => return report.show(&session, output).verdict(),
                Ok(report) => {
                    if number == 0 || report.has_news() {
                        report.show(&session, output);
                    }
                    report.incomplete
                }
                Err(failure) if self.once || (number == 0 && !failure.is_of_network()) => {
                    return Err(failure);
                }
                Err(failure) => Some(failure),
            };
            match failure {
                // What goes on failing is said once.
                Some(failure) if std::mem::replace(&mut last, failure.to_string()) != last => {
                    output.failure(&failure)
                }
                Some(_) => {}
                None => last.clear(),
            }
            tokio::time::sleep(Duration::from_secs(every)).await;
        }
        Ok(())
    }
}
