//! `carecord cert recover`.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::roots::{self, EXTENSION_DAYS};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;

#[derive(Debug, Args)]
pub(in crate::cli) struct Recover {
    #[command(flatten)]
    folder: Folder,
    /// Certificate file from a host that has no CA keys, which is extended in place. Repeatable. Default: the certificates of this directory's nodes and users.
    #[arg(long, value_name = "FILE")]
    file: Vec<PathBuf>,
}

impl Recover {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let files =
            if self.file.is_empty() { roots::certificate_files(&session)? } else { self.file };
        let expired = roots::extend_expired(&session, files)?;
        let skipped =
            String::from_iter(expired.skipped.iter().map(|it| format!("\n  {}", it.display())));
        if !skipped.is_empty() {
            let cause = format!(
                "these have expired or are not valid yet, and their CA's key is not in this directory:{skipped}"
            );
            if expired.extended.is_empty() {
                return Err(Failure::new(Code::Renew, cause).hint(
                    "an invited user needs a new invitation. Extend a host's files with `carecord cert recover --file FILE` on the CA's host",
                ));
            }
            output.note(&cause);
        }
        let value = json!({"schema": "carecord.extended/v1", "extended": expired.extended, "skipped": expired.skipped});
        output.result(&value, || match expired.extended.len() {
            0 => "no certificate has expired".to_owned(),
            count => format!("certificates extended for {EXTENSION_DAYS} days: {count}\nstart the nodes, then run `carecord cert renew --due`"),
        });
        Ok(())
    }
}
