//! Copies of new users' keys, for the time until the next scheduled backup has them (decision 107).
//!
//! A backup reads the whole ledger, which is too much for each registration. A copy is an encrypted archive like a backup's, with
//! only the new users' directories, and a `network.json` that lists only them.
//!
//! ```text
//! TO/.keys-SCHEDULE/new/RANDOM.sealed         no backup has these yet
//! TO/.keys-SCHEDULE/SEQUENCE/RANDOM.sealed    the backup with this sequence number is the first that has them
//! ```

use std::path::{Path, PathBuf};
use std::time::Duration;

use zeroize::Zeroizing;

use super::archive::{self, Archive};
use super::manifest::{Manifest, damaged};
use super::schedule::Settings;
use super::sources::entries;
use crate::base::phrase_encryption::{self, passphrase};
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, NetworkFile, UserEntry, alone, read_file, replace_secret};
use crate::wallet::{self, Wallet};

const NEW: &str = "new";
const EXTENSION: &str = "sealed";
/// How long a registration waits for the restic repository.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(60);

/// Copies the keys of `users`, if the host has a schedule. The caller adds them to `file` only afterwards, under the same lock.
pub(crate) fn save(dir: &NetworkDir, file: &NetworkFile, users: &[UserEntry]) -> Outcome<()> {
    let Some(settings) = Settings::load(dir)? else { return Ok(()) };
    let copied = || {
        settings.require_target()?;
        let passphrase = passphrase(&settings.passphrase_file)?;
        super::origin::refuse_exposed(dir, &passphrase)?;
        let sealed = phrase_encryption::seal(&archive_of(dir, file, users)?, &passphrase)?;
        let name = format!("{:032x}.{EXTENSION}", rand::random::<u128>());
        let copies = settings.key_copies(&settings.to);
        replace_secret(&copies.join(NEW).join(name), &sealed)?;
        super::restic::upload(dir, &settings, &copies, "keys", UPLOAD_TIMEOUT)
    };
    copied().map_err(|failure: Failure| {
        // This starts a backup, so `network status` fails until one succeeds again.
        let _ = dir.note_new_key();
        let hint = format!(
            "nobody was registered, because the new keys would be lost with this host. Repeat the command after this: {}",
            failure.what_to_do()
        );
        failure.hint(hint)
    })
}

fn archive_of(
    dir: &NetworkDir,
    file: &NetworkFile,
    users: &[UserEntry],
) -> Outcome<Zeroizing<Vec<u8>>> {
    let mut bytes = Zeroizing::new(Vec::new());
    let mut archive = Archive::new(&mut *bytes, std::iter::empty());
    for user in users {
        // This creates the user's id and encryption key.
        Wallet::open(user)?;
        let directory = directory_of(user);
        archive.add(&directory, directory.strip_prefix(dir.root()).unwrap_or(&directory))?;
    }
    archive
        .add_network_file(&dir.own_part(&NetworkFile { users: users.to_vec(), ..file.clone() }))?;
    archive.finish()?;
    Ok(bytes)
}

/// The copies that a backup which begins now will contain. The lock waits for users whose copy is made, but who are not listed yet.
pub(super) fn waiting(dir: &NetworkDir, settings: &Settings) -> Outcome<Vec<PathBuf>> {
    let _alone = alone(&dir.topology())?;
    copies_in(&settings.key_copies(&settings.to).join(NEW))
}

/// Notes that the backup number `sequence` has the keys of `copies`, and deletes those that even the `oldest` backup has.
pub(super) fn settle(
    settings: &Settings,
    copies: &[PathBuf],
    sequence: u64,
    oldest: u64,
) -> Outcome<()> {
    let parent = settings.key_copies(&settings.to);
    let directory = parent.join(sequence.to_string());
    for copy in copies {
        carecord_files::create_directory(&directory)
            .and_then(|()| {
                carecord_files::rename(copy, &directory.join(copy.file_name().unwrap_or_default()))
            })
            .map_err(|error| Failure::file(copy, &error))?;
    }
    for (first_backup, directory) in generations(&parent)? {
        if first_backup <= oldest {
            std::fs::remove_dir_all(&directory)
                .map_err(|error| Failure::file(&directory, &error))?;
        }
    }
    Ok(())
}

/// Adds the users whom the backup in `from` lacks to `file`, whose paths are relative, and their keys to `dir`.
pub(super) fn restore(
    dir: &NetworkDir,
    file: &mut NetworkFile,
    (from, manifest): (&Path, &Manifest),
    passphrase: &str,
) -> Outcome<()> {
    let Some(settings) = Settings::load(dir)? else { return Ok(()) };
    for (first_backup, directory) in generations(&settings.key_copies(&from.join("..")))? {
        if first_backup <= manifest.sequence {
            continue;
        }
        for copy in copies_in(&directory)? {
            restore_one(dir, file, &copy, passphrase)?;
        }
    }
    Ok(())
}

fn restore_one(
    dir: &NetworkDir,
    file: &mut NetworkFile,
    copy: &Path,
    passphrase: &str,
) -> Outcome<()> {
    let plain = phrase_encryption::open(&read_file(copy)?, passphrase).ok_or_else(|| {
        damaged(copy, "this copy of new users' keys is damaged, or has another passphrase")
            .hint("restore a newer backup. To give these users up, move the file away and repeat the command")
    })?;
    let failed = |error: std::io::Error| Failure::file(copy, &error);
    let unpacked = tempfile::tempdir_in(dir.root()).map_err(failed)?;
    let listed = archive::unpack(plain.as_slice(), unpacked.path()).map_err(failed)?;
    let listed: NetworkFile =
        serde_json::from_slice(&listed).map_err(|error| damaged(copy, error))?;
    for user in listed.users {
        if file.users.iter().any(|known| known.name == user.name) {
            continue;
        }
        let directory = directory_of(&user);
        let target = dir.root().join(&directory);
        // The backup may have met the directory before its user was listed.
        let _ = std::fs::remove_dir_all(&target);
        carecord_files::rename(&unpacked.path().join(&directory), &target).map_err(failed)?;
        file.users.push(user);
    }
    Ok(())
}

/// It has the user's MSP, TLS keys and wallet.
fn directory_of(user: &UserEntry) -> PathBuf {
    let mut directory = wallet::folder(user);
    directory.pop();
    directory
}

/// Each directory of copies, with the sequence number of the first backup that has them.
fn generations(parent: &Path) -> Outcome<Vec<(u64, PathBuf)>> {
    let mut found = Vec::new();
    for name in entries(parent)? {
        let sequence =
            if name == NEW { Some(u64::MAX) } else { name.to_string_lossy().parse().ok() };
        found.extend(sequence.map(|sequence| (sequence, parent.join(name))));
    }
    Ok(found)
}

fn copies_in(directory: &Path) -> Outcome<Vec<PathBuf>> {
    let paths = entries(directory)?.into_iter().map(|name| directory.join(name));
    Ok(paths.filter(|path| path.extension().is_some_and(|found| found == EXTENSION)).collect())
}
