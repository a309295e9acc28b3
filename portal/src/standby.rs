//! Portals on several hosts share one directory. The one that holds its lock is active, and the others wait (decision 62).
//!
//! A portal reads the directory only after it has the lock, so nothing that it keeps in memory is stale.

use std::fs::{File, TryLockError};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::read_text;

use crate::codes::reference;
use crate::limits::{ACTIVE_CHECK, STANDBY_POLL};
use crate::refusal::{Answer, Refusal};

/// Its presence marks the directory as shared. It is never replaced, because a lock belongs to one file.
const LOCK_FILE: &str = "shared.lock";
/// Holds the token of the process that took the lock last.
const ACTIVE_FILE: &str = "active";

/// The right to serve from a shared directory.
pub struct Active {
    _lock: File,
    file: PathBuf,
    token: String,
}

/// Marks the portal directory `home` as shared. Idempotent.
pub fn share(home: &Path) -> Outcome<()> {
    let path = home.join(LOCK_FILE);
    let created = File::options().append(true).create(true).open(&path);
    created.and_then(|_| File::open(home)?.sync_all()).map_err(|error| Failure::file(&path, &error))
}

/// Whether the portal directory `home` is shared. An unreadable one counts as shared.
pub fn is_shared(home: &Path) -> bool {
    home.join(LOCK_FILE).try_exists().unwrap_or(true)
}

/// The id of the host whose portal took the lock last.
pub fn active_host(home: &Path) -> Option<String> {
    Some(read_text(&home.join(ACTIVE_FILE)).ok()?.split_once(' ')?.0.to_owned())
}

impl Active {
    /// Waits until no other portal holds the lock of `home`. `host` is this host's id, without spaces.
    pub async fn acquire(home: &Path, host: &str) -> Outcome<Arc<Self>> {
        // A portal that is already waiting goes first, so that a restart hands over.
        tokio::time::sleep(3 * STANDBY_POLL).await;
        loop {
            if let Some(active) = Self::try_acquire(home, host)? {
                return Ok(Arc::new(active));
            }
            tokio::time::sleep(STANDBY_POLL).await;
        }
    }

    fn try_acquire(home: &Path, host: &str) -> Outcome<Option<Self>> {
        let path = home.join(LOCK_FILE);
        let lock =
            File::options().write(true).open(&path).map_err(|it| Failure::file(&path, &it))?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Ok(None),
            Err(TryLockError::Error(error)) => return Err(Failure::file(&path, &error)),
        }
        let (file, token) = (home.join(ACTIVE_FILE), format!("{host} {}", reference()));
        // Written in place, because another host may have cached which file has this name.
        File::create(&file)
            .and_then(|mut it| it.write_all(token.as_bytes()).and_then(|()| it.sync_all()))
            .map_err(|error| Failure::file(&file, &error))?;
        Ok(Some(Self { _lock: lock, file, token }))
    }

    /// Refuses every request once another portal has taken over. A file server releases the lock of a host that was cut off.
    pub fn fence(self: &Arc<Self>, routes: Router) -> Router {
        routes.layer(from_fn_with_state(Arc::clone(self), admit))
    }

    /// Waits until another portal has taken over, or the directory is unreadable. The process must then exit.
    pub async fn lost(self: &Arc<Self>) -> Failure {
        loop {
            tokio::time::sleep(ACTIVE_CHECK).await;
            if let Err(failure) = Arc::clone(self).confirm().await {
                return failure;
            }
        }
    }

    async fn confirm(self: Arc<Self>) -> Outcome<()> {
        let checked = tokio::task::spawn_blocking(move || {
            if read_text(&self.file)? == self.token {
                return Ok(());
            }
            Err(Failure::new(Code::NodeStopped, "another portal has taken over the directory")
                .at(self.file.display())
                .hint("start this one again as a standby. If this repeats, check that file locks work between the hosts"))
        });
        checked.await.map_err(|error| Failure::new(Code::NodeStopped, error))?
    }
}

async fn admit(
    State(active): State<Arc<Active>>,
    request: Request,
    next: Next,
) -> Answer<Response> {
    active.confirm().await.map_err(|_| Refusal::Busy)?;
    Ok(next.run(request).await)
}
