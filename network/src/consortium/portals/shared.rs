//! A portal whose directory is shared with another host's portal (decision 62).

use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use carecord_monitoring::Registry;
use carecord_monitoring::operations::Probe;
use carecord_portal::standby::{self, Active};
use carecord_sdk::health::random_id;
use futures::FutureExt;
use serde::{Deserialize, Serialize};

use super::Home;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::from_sdk;
use crate::state::{read_text, replace_file};

/// What differs between the hosts. Backups omit it, so that a restored host does not serve from its old copy of the directory.
#[derive(Serialize, Deserialize)]
pub(super) struct Instance {
    id: String,
    /// Overrides `listen` of `portal.toml`.
    pub(super) listen: Option<SocketAddr>,
}

impl Home {
    /// Marks the directory as shared, and this host as one that runs the portal.
    pub(crate) fn share(&self, listen: Option<SocketAddr>) -> Outcome<()> {
        if self.runs() {
            return Err(self.already_runs());
        }
        let config = carecord_portal::Config::load(&self.config_file())?;
        listen.map(|address| config.listening_on(address)).transpose()?;
        let id = random_id().map_err(|error| from_sdk(&error))?.to_string();
        let text = serde_json::to_vec(&Instance { id, listen }).expect("it is plain data");
        standby::share(&self.path())?;
        replace_file(&self.instance_file(), &text)
    }

    pub(super) fn is_shared(&self) -> bool {
        self.instance_file().exists() || standby::is_shared(&self.path())
    }

    /// Whether another host's portal is the active one.
    pub(crate) fn is_standby(&self) -> bool {
        let active = standby::active_host(&self.path());
        self.instance().ok().flatten().zip(active).is_some_and(|(own, active)| own.id != active)
    }

    pub(super) fn instance(&self) -> Outcome<Option<Instance>> {
        let path = self.instance_file();
        if !path.exists() {
            return Ok(None);
        }
        serde_json::from_str(&read_text(&path)?).map(Some).map_err(|error| {
            Failure::new(Code::File, error)
                .at(path.display())
                .hint("run `carecord portal share` again")
        })
    }

    /// Waits as a standby, then serves until another portal takes over.
    pub(super) async fn serve_shared(
        &self,
        registry: &Registry,
        operations: Option<SocketAddr>,
    ) -> Outcome<()> {
        let Instance { id, .. } = self.instance()?.ok_or_else(|| self.not_joined())?;
        if self.process().is_some_and(|it| it.pid().unsigned_abs() != std::process::id()) {
            return Err(self.already_runs());
        }
        // A mistake in these must show now, and not during a takeover.
        self.config()?.tls.as_ref().map(super::tls::shown).transpose()?;
        let when_active = Arc::new(OnceLock::<Probe>::new());
        let current = Arc::clone(&when_active);
        let probe: Probe = Arc::new(move || match current.get() {
            Some(probe) => probe(),
            None => std::future::ready(Ok(())).boxed(),
        });
        self.announce(registry, operations, probe)?;
        tracing::info!("the portal is a standby until it gets the lock of its directory");
        let active = Active::acquire(&self.path(), &id).await?;
        let serving = self.listen(registry, Some(&active), |probe| {
            when_active.get_or_init(|| probe);
            Ok(())
        });
        tokio::select! {
            ended = serving => ended,
            failure = active.lost() => Err(failure),
        }
    }

    fn instance_file(&self) -> PathBuf {
        crate::host::bringup::scrape::services_directory(self.dir.root(), &self.organisation)
            .join("portal.instance")
    }

    fn already_runs(&self) -> Failure {
        Failure::new(Code::NodeRuns, "the portal is running on this host").hint(format!(
            "stop it first, with `systemctl stop {}` or `carecord portal stop {}`",
            self.unit(),
            self.organisation
        ))
    }

    fn not_joined(&self) -> Failure {
        Failure::new(Code::NodeConfig, "this portal is shared, and this host is not set up for it")
            .at(self.path().display())
            .hint(format!(
                "mount the shared volume there, then run `carecord portal share {}`",
                self.organisation
            ))
    }
}
