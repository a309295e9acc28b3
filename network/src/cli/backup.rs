//! `carecord backup`.

mod schedule;

use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use clap::Subcommand;
use serde_json::json;

use crate::admin::vault_check::Check;
use crate::base::phrase_encryption::passphrase;
use crate::cli::host;
use crate::cli::interrupt::wait_for_interrupt_or_hangup;
use crate::cli::target::Folder;
use crate::clock::moment;
use crate::codes::Code;
use crate::consortium::portals::Home;
use crate::error::{Failure, Outcome};
use crate::host::backup::{self, Job, Listed, Manifest};
use crate::host::catch_up;
use crate::output::{Output, shell_word, table};
use crate::session::Session;
use crate::state::NetworkDir;

#[derive(Debug, Subcommand)]
pub(super) enum Backup {
    /// Back up a node or a whole host into a new directory. The nodes may be running.
    Create {
        #[command(flatten)]
        folder: Folder,
        /// Node to back up. It must be on this machine.
        #[arg(long, env = "CARECORD_NODE", required_unless_present = "passphrase_file")]
        node: Option<String>,
        /// Back up the whole host instead of one node, and encrypt everything except its nodes' data with the passphrase in this file.
        #[arg(long, value_name = "FILE")]
        passphrase_file: Option<PathBuf>,
        /// Directory in which the backup's own directory is created.
        #[arg(long, value_name = "FOLDER")]
        to: PathBuf,
        /// Include the node's private keys and its vault's custodian key, unencrypted. Protect such a backup as you protect the keys.
        #[arg(long)]
        with_keys: bool,
    },
    /// Have this host back itself up regularly, verify each backup, and delete the oldest.
    Schedule(schedule::Schedule),
    /// List the backups in a directory.
    List {
        /// Directory that was given to `backup create --to`.
        #[arg(long = "in", value_name = "FOLDER")]
        parent: PathBuf,
    },
    /// Verify every file of a backup against its manifest, and every encrypted record against its content id.
    Verify {
        /// Directory of the backup.
        folder: PathBuf,
    },
    /// Restore a backup into a new directory. Existing files are never overwritten.
    Restore {
        /// Directory of the backup.
        #[arg(long, value_name = "FOLDER")]
        from: PathBuf,
        /// New or empty directory for the restored node or host.
        #[arg(long, value_name = "FOLDER")]
        to: PathBuf,
        /// File with the passphrase, for a backup of a whole host.
        #[arg(long, value_name = "FILE")]
        passphrase_file: Option<PathBuf>,
        /// Sign out all devices of portal users and remove their passkeys. Users then need their recovery phrases.
        #[arg(long, requires = "passphrase_file")]
        sign_out_devices: bool,
    },
    /// Let restored nodes serve without waiting for members that do not answer. Revocations and blocks that only those
    /// members have are then missed.
    Resume(Folder),
}

// === impl Backup ===

impl Backup {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Create { folder, to, passphrase_file: Some(path), .. } => {
                let session = Session::open(&folder.dir)?;
                host::required(
                    session.file(),
                    "back up one node at a time, with --node NAME and without --passphrase-file",
                )?;
                let (dir, passphrase) = (session.dir().clone(), passphrase(&path)?);
                let mut job = Job::new(&to);
                job.missing_records = count_missing(&session, None, output).await;
                let made =
                    create(job, move |job| backup::back_up_host(job, &dir, &passphrase), output)
                        .await?;
                if let Err(failure) = backup::status::record(session.dir(), &made.manifest) {
                    output.warning(&format!(
                        "`network status` will not know of this backup: {}",
                        failure.placed_cause()
                    ));
                }
            }
            Self::Create { folder, node, to, with_keys, .. } => {
                let session = Session::open(&folder.dir)?;
                let entry = session.file().own_node(node.as_deref().unwrap_or_default())?.clone();
                let mut job = Job::new(&to);
                job.missing_records = count_missing(&session, node.as_deref(), output).await;
                create(job, move |job| job.node(&entry, with_keys), output).await?;
            }
            Self::Schedule(schedule) => schedule.run(output).await?,
            Self::List { parent } => list(output, &parent)?,
            Self::Verify { folder } => {
                let manifest = backup::verify(&folder)?;
                let has_nodes = manifest.files.keys().any(|name| name.starts_with("nodes/"));
                if (has_nodes || manifest.role == "peer") && manifest.heights().is_empty() {
                    output.note("this backup contains no block of a peer's ledger");
                }
                show(output, &Listed { folder, manifest });
                output.text("the backup is intact");
            }
            Self::Resume(folder) => resume(output, &folder)?,
            Self::Restore { from, to, passphrase_file: Some(path), sign_out_devices } => {
                let restored = backup::restore_host(&from, &to, &passphrase(&path)?)?;
                if sign_out_devices {
                    for home in Home::all(&NetworkDir::new(&to)?) {
                        carecord_portal::restored::sign_out_devices(&home.path())?;
                    }
                }
                let root = shell_word(&restored.folder);
                output.result(&restored, || {
                    format!("start it with `carecord network up --dir {root} --detach`")
                });
            }
            Self::Restore { from, to, .. } => {
                let restored = backup::restore(&from, &to)?;
                if restored.lacks_custodian_key() {
                    output.note("the backup has no data/vault/custodian.key. Put your copy there before you start the peer. Otherwise the peer creates and registers a new key");
                }
                output.result(&restored, || {
                    let config = restored.config.display();
                    format!("start it with `carecord node run {} --config {config}`", restored.role)
                });
            }
        }
        Ok(())
    }
}

/// A backup copies the files that exist. The vault knows which ones are missing.
async fn count_missing(session: &Session, node: Option<&str>, output: Output) -> u64 {
    let (missing, is_checked) = Check { node, repair: false }.count_missing(session).await;
    if !is_checked {
        output.warning("the vault did not answer, so this backup is not compared with the ledger. Run `carecord vault verify` when the peer is up");
    }
    missing
}

/// After a signal it waits for `copy`, which then stops early and removes what it has written.
async fn create(
    job: Job,
    copy: impl FnOnce(&Job) -> Outcome<Listed> + Send + 'static,
    output: Output,
) -> Outcome<Listed> {
    let interrupted = job.interrupted.clone();
    let copying = async move { tokio::task::spawn_blocking(move || copy(&job)).await };
    tokio::pin!(copying);
    let made = tokio::select! {
        // The signals are caught before the copy begins.
        biased;
        Ok(()) = wait_for_interrupt_or_hangup() => {
            interrupted.store(true, Ordering::Relaxed);
            copying.await
        }
        made = &mut copying => made,
    };
    let made = made.map_err(|error| Failure::new(Code::BackupCopy, error))??;
    show(output, &made);
    made.manifest.require_all_records(&made.folder).map(|()| made)
}

fn resume(output: Output, folder: &Folder) -> Outcome<()> {
    let file = NetworkDir::new(&folder.dir)?.read()?;
    let nodes = catch_up::resume(&file)?;
    output.result(&json!({"schema": "carecord.resume/v1", "nodes": nodes}), || {
        match nodes.is_empty() {
            true => "no node is catching up".to_owned(),
            false => {
                format!("no longer waiting for members that do not answer: {}", nodes.join(", "))
            }
        }
    });
    Ok(())
}

fn show(output: Output, listed: &Listed) {
    let value = json!({
        "schema": "carecord.backup/v1", "folder": listed.folder, "manifest": listed.manifest,
    });
    output.result(&value, || {
        let Manifest { node, keys, .. } = &listed.manifest;
        let keys = if *keys { "with" } else { "without" };
        format!(
            "{node}: {} files, {} bytes, {keys} private keys, in {}",
            listed.manifest.files.len(),
            listed.manifest.bytes(),
            listed.folder.display()
        )
    });
}

fn list(output: Output, parent: &Path) -> Outcome<()> {
    let (found, unreadable) = backup::list_with_unreadable(parent)?;
    let unreadable = Vec::from_iter(unreadable.iter().map(Failure::placed_cause));
    let value =
        json!({ "schema": "carecord.backups/v1", "backups": found, "unreadable": unreadable });
    output.result(&value, || {
        let rows = found.iter().map(|Listed { folder, manifest }| {
            [
                manifest.node.clone(),
                manifest.role.clone(),
                moment(manifest.created_unix_s),
                manifest.bytes().to_string(),
                manifest.keys.to_string(),
                folder.display().to_string(),
            ]
        });
        table(["NODE", "ROLE", "CREATED", "BYTES", "KEYS", "FOLDER"], rows)
    });
    for it in found.iter().filter(|it| it.manifest.missing_records > 0) {
        output.warning(&format!("{} is incomplete: it lacks records", it.folder.display()));
    }
    for cause in &unreadable {
        output.warning(&format!("a backup is not listed, and never expires: {cause}"));
    }
    for draft in backup::abandoned(parent)? {
        output.warning(&format!(
            "{} is left from an interrupted backup. The next backup removes it",
            draft.display()
        ));
    }
    Ok(())
}
