//! `carecord backup schedule`.

use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;

use crate::cli::host;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::backup::schedule::{self, Settings};
use crate::output::Output;
use crate::session::Session;

#[derive(Debug, Args)]
pub(in crate::cli) struct Schedule {
    #[command(flatten)]
    folder: Folder,
    /// Directory for the backups, preferably on another machine's disk.
    #[arg(long, value_name = "FOLDER", required_unless_present = "off")]
    to: Option<PathBuf>,
    /// File with the passphrase. The nodes read it for each backup.
    #[arg(long, value_name = "FILE", required_unless_present = "off")]
    passphrase_file: Option<PathBuf>,
    /// Time between two backups, such as 90m or 24h.
    #[arg(long, default_value = "12h", value_name = "DURATION")]
    every: String,
    /// How many scheduled backups are kept.
    #[arg(long, default_value_t = 5, value_name = "COUNT")]
    keep: usize,
    /// Also upload each backup to the restic repository whose URL is in this file. Make that repository append-only.
    #[arg(long, value_name = "FILE")]
    restic_repository_file: Option<PathBuf>,
    /// Stop the schedule. Existing backups stay.
    #[arg(long, conflicts_with_all = ["to", "passphrase_file", "restic_repository_file"])]
    off: bool,
}

impl Schedule {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        host::required(
            session.file(),
            "its nodes are copied one by one: `carecord backup create --node NAME`",
        )?;
        let Some((to, passphrase_file)) = self.to.zip(self.passphrase_file) else {
            Settings::remove(session.dir())?;
            output.result(&json!({"schema": "carecord.backup-schedule/v1"}), || {
                "no backups are scheduled".to_owned()
            });
            return Ok(());
        };
        if session.file().nodes.iter().all(|it| it.role == "ca") {
            return Err(Failure::new(
                Code::OtherForm,
                "this directory has no peer or orderer that could take the backups",
            )
            .hint("run `carecord backup create` from a timer instead"));
        }
        let mut settings = Settings::new(
            session.dir(),
            [absolute(&to)?, absolute(&passphrase_file)?],
            self.every,
            self.keep,
        )?;
        settings.restic_repository_file =
            self.restic_repository_file.as_deref().map(absolute).transpose()?;
        let first = schedule::start(&session, &settings).await?;
        let value =
            json!({"schema": "carecord.backup-schedule/v1", "schedule": settings, "first": first});
        output.result(&value, || {
            format!(
                "the first backup is in {}. One follows every {}, and the newest {} are kept",
                first.display(),
                settings.every,
                settings.keep
            )
        });
        Ok(())
    }
}

fn absolute(path: &Path) -> Outcome<PathBuf> {
    std::path::absolute(path).map_err(|error| Failure::file(path, &error))
}
