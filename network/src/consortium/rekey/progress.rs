//! `rekey.json`, which exists from the first run of the command until its last.

use std::fs::File;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::admin::configuring::is_listed;
use crate::base::certificates::Certificate;
use crate::base::node_data::CUSTODIAN_KEY;
use crate::base::phrase_encryption::passphrase;
use crate::codes::Code;
use crate::consortium::renewal;
use crate::consortium::roots::Rotation;
use crate::error::{Failure, Outcome};
use crate::host::backup::schedule::Settings;
use crate::host::backup::{origin, unfinished};
use crate::host::{catch_up, verdict};
use crate::session::Session;
use crate::state::{NetworkDir, NodeEntry, read_file, remove_if_present, replace_file};
use crate::wallet::Wallet;

const FILE: &str = "rekey.json";

/// What the host had when the replacement began.
#[derive(Serialize, Deserialize)]
pub(super) struct Progress {
    pub(super) organisation: String,
    /// The fingerprint of the signing root that was copied.
    root: String,
    /// The SHA-256 of the vault's key that was copied.
    vault_keys: Vec<String>,
    /// The users who get no new certificate.
    revoked: Vec<String>,
}

pub(crate) fn is_unfinished(dir: &NetworkDir) -> bool {
    file(dir).exists()
}

/// Fails for the CA of a host whose keys are being replaced. `config_file` is `nodes/NAME/node.toml`.
pub(crate) fn refuse_ca_start(config_file: &Path) -> Outcome<()> {
    if !config_file.ancestors().nth(3).is_some_and(|root| root.join(FILE).exists()) {
        return Ok(());
    }
    Err(Failure::new(Code::Waiting, "the CA stays down while this host's keys are replaced")
        .hint("finish `carecord network rekey`"))
}

impl Progress {
    /// Also returns the lock that keeps a second command waiting.
    pub(super) async fn begin_or_resume(session: &Session) -> Outcome<(Self, File)> {
        let path = file(session.dir());
        let lock = crate::base::lock_file(&path.with_extension("lock"));
        let lock = lock
            .and_then(|file| file.lock().map(|()| file))
            .map_err(|error| Failure::file(&path, &error))?;
        if path.exists() {
            let progress = serde_json::from_slice(&read_file(&path)?);
            let unreadable = |error| Failure::new(Code::File, error).at(path.display());
            origin::mark_exposed(session.dir())?;
            return Ok((progress.map_err(unreadable)?, lock));
        }
        let organisation = check(session)?;
        let rotation = Rotation::open(session, &organisation)?;
        if rotation.phase()?.is_some() {
            return Err(refusal(
                "the backup was taken during a root rotation, so the new roots were copied too",
            )
            .hint("finish that rotation first. `carecord cert root status` shows its next step"));
        }
        // The CA's passphrase must be at hand before anything is stopped.
        renewal::organisation(session, &organisation)?;
        let crls = Box::pin(renewal::revocation_lists(session, &organisation)).await?;
        let mut revoked = Vec::new();
        for user in &session.file().users {
            let is_revoked =
                |certificate: &Certificate| crls.iter().any(|crl| is_listed(crl, certificate));
            if Certificate::of_user(user).iter().any(is_revoked) {
                revoked.push(user.name.clone());
            }
        }
        let vault_keys = session.file().nodes_of("peer").filter_map(vault_key_hash).collect();
        let progress = Self { root: issuing_root(&rotation)?, organisation, vault_keys, revoked };
        replace_file(&path, &serde_json::to_vec(&progress).expect("strings have a JSON form"))?;
        origin::mark_exposed(session.dir())?;
        Ok((progress, lock))
    }

    pub(super) fn has_retired_old_roots(&self, session: &Session) -> Outcome<bool> {
        let rotation = Rotation::open(session, &self.organisation)?;
        Ok(rotation.phase()?.is_none() && issuing_root(&rotation)? != self.root)
    }

    pub(super) fn has_old_vault_key(&self, peer: &NodeEntry) -> bool {
        vault_key_hash(peer).is_some_and(|hash| self.vault_keys.contains(&hash))
    }

    /// The directory without its CA node and its revoked users. Certificates are then signed with the CA's keys.
    pub(super) fn session_without_ca(&self, dir: &NetworkDir) -> Outcome<Session> {
        let mut file = Session::open(dir.root())?.file().clone();
        file.nodes.retain(|node| node.role != "ca");
        file.users.retain(|user| !self.revoked.contains(&user.name));
        Ok(Session::of(dir.clone(), file))
    }

    pub(super) fn end(self, dir: &NetworkDir) -> Outcome<()> {
        remove_if_present(&file(dir))
    }
}

/// Returns the host's organisation, if new keys are safe here.
fn check(session: &Session) -> Outcome<String> {
    let dir = session.dir();
    let file = session.file();
    if origin::has_replaced_keys(dir) && !origin::is_restored(dir) {
        return Err(refusal("this host's keys have been replaced since its restore")
            .hint("nothing is left to do. After another intrusion, restore a backup on a clean machine first"));
    }
    let ([organisation], true) = (&file.organisations[..], origin::is_restored(dir)) else {
        return Err(refusal("this is not a newly restored host, so an intruder could read the new keys too")
            .hint("restore a backup on a clean machine with `carecord backup restore`, and run this command there"));
    };
    if file.has_several_peers(&organisation.name) || file.nodes_of("ca").next().is_none() {
        return Err(refusal("the organisation has further hosts, which have copies of the same keys")
            .hint("remove them with `carecord peer remove`, run this on the CA's host, and add them again afterwards"));
    }
    if let Some(user) = file.users.iter().find(|user| Wallet::is_rotating(user)) {
        let hint = format!("finish it first with `carecord key rotate --as {}`", user.name);
        return Err(refusal(
            "the backup was taken during a key rotation, so the next key was copied too",
        )
        .hint(hint));
    }
    if catch_up::is_pending(file) {
        return Err(Failure::new(Code::Waiting, "the host has not caught up since its restore")
            .hint(
                "run `carecord network up --detach` until it reports that the restore is finished",
            ));
    }
    if unfinished::is_marked(dir) {
        verdict::finish_restore(dir, file)?;
    }
    if let Some(settings) = Settings::load(dir)?
        && origin::is_restored_with(dir, &passphrase(&settings.passphrase_file)?)?
    {
        return Err(refusal("the new keys would be backed up with a passphrase that the intruder knows")
            .at(settings.passphrase_file.display())
            .hint("write a new passphrase into this file, and schedule backups to a new place with `carecord backup schedule`"));
    }
    Ok(organisation.name.clone())
}

fn issuing_root(rotation: &Rotation<'_>) -> Outcome<String> {
    let [signing, _] = rotation.roots()?;
    Ok(signing.first().map(|root| root.fingerprint.clone()).unwrap_or_default())
}

fn vault_key_hash(peer: &NodeEntry) -> Option<String> {
    let key = zeroize::Zeroizing::new(std::fs::read(peer.data_dir.join(CUSTODIAN_KEY)).ok()?);
    Some(hex::encode(Sha256::digest(&key)))
}

fn file(dir: &NetworkDir) -> PathBuf {
    dir.root().join(FILE)
}

fn refusal(cause: &str) -> Failure {
    Failure::new(Code::Renew, cause)
}
