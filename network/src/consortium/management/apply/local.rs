//! Backups and synchronisations, which need no other member.

use super::Run;
use crate::codes::Code;
use crate::consortium::management::file::{Backups, Ehr};
use crate::consortium::management::progress::{BACKUP_PASSPHRASE, Progress};
use crate::consortium::management::sources;
use crate::error::{Failure, Outcome};
use crate::host::backup::schedule::Settings;

impl Run<'_> {
    /// Without a passphrase in the file, an existing schedule keeps its own, and a new one gets a random one.
    pub(super) fn schedule_backups(&self, wanted: &Backups) -> Outcome<()> {
        let (progress, present) = (Progress(self.dir), Settings::load(self.dir).ok().flatten());
        let passphrase =
            match wanted.passphrase_file.clone().or_else(|| Some(present?.passphrase_file)) {
                Some(file) => file,
                None => progress
                    .passphrase(BACKUP_PASSPHRASE)
                    .map(|_| progress.path(BACKUP_PASSPHRASE))?,
            };
        let (to, passphrase, keep) =
            (wanted.to.to_string_lossy(), passphrase.to_string_lossy(), wanted.keep.to_string());
        let mut line = vec!["backup", "schedule", "--to", &to, "--passphrase-file", &passphrase];
        line.extend(["--every", &wanted.every, "--keep", &keep]);
        let repository = wanted.restic_repository_file.as_ref().map(|file| file.to_string_lossy());
        if let Some(file) = &repository {
            line.extend(["--restic-repository-file", file]);
        }
        self.commands.run(&line)
    }

    pub(super) fn remind_of_passphrase(&self) {
        let path = Progress(self.dir).path(BACKUP_PASSPHRASE);
        if Settings::load(self.dir).ok().flatten().is_some_and(|it| it.passphrase_file == path) {
            let reminder = format!(
                "Keep a copy of {} off this host. No backup can be restored without it.",
                path.display()
            );
            self.operator.output.warning(&reminder);
        }
    }

    /// A synchronisation that this run has started, and that is due again, has ended by itself.
    pub(super) fn run_source(&mut self, wanted: &Ehr) -> Outcome<()> {
        let name = format!("sync-{}", wanted.name);
        if self.submitted.contains(&name) {
            let failure =
                Failure::new(Code::NodeStopped, "the synchronisation has stopped after its start");
            return Err(failure
                .at(self.dir.log(&name).display())
                .hint("the end of this log gives the cause"));
        }
        sources::configure(self.commands, wanted)?;
        self.submitted.insert(name);
        Ok(())
    }
}
