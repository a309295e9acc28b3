//! A further host fetches its organisation's encrypted export from the first host.

use std::net::Ipv4Addr;
use std::time::Duration;

use super::Run;
use crate::consortium::further_host::{self, Addition, Export};
use crate::consortium::management::exchange::{Trust, hashed};
use crate::consortium::management::file::Host;
use crate::consortium::management::observed::Observed;
use crate::consortium::management::progress::Progress;
use crate::consortium::management::waiting;
use crate::error::Outcome;
use crate::host::bringup::host::Place;
use crate::output::Output;
use crate::session::Session;
use crate::state::remove_if_present;

impl Run<'_> {
    pub(super) fn place(&self) -> Place {
        let host = self.own.host;
        let default = if host.is_loopback() { Ipv4Addr::LOCALHOST } else { Ipv4Addr::UNSPECIFIED };
        Place {
            host: host.name.clone(),
            listen: self.options.listen.unwrap_or_else(|| default.into()),
            first_port: host.first_port,
        }
    }

    /// The first host's part. The passphrase stays the same across runs, and is deleted once the host has joined.
    pub(super) async fn add_host(
        &mut self,
        session: &Session,
        host: &Host,
        seen: &Observed,
    ) -> Outcome<()> {
        let (progress, file) = (Progress(self.dir), format!("passphrases/{host}"));
        if seen.hosts_of(self.own.name()).contains(host) {
            return remove_if_present(&progress.path(&file));
        }
        let words = progress.passphrase(&file)?;
        if !self.exchange.offers(&hashed(&words)) {
            self.exchange.offer(&hashed(&words), Export::seal(session, &words).await?);
        }
        self.operator.announce(&format!("secret passphrase for {host}"), || Ok(words))?;
        Err(waiting(format!(
            "{host} must run `consortium apply` with its passphrase, and catch up"
        )))
    }

    pub(super) async fn join_as_further(&mut self) -> Outcome<()> {
        let (dir, place) = (self.dir, self.place());
        if !self.has_export() {
            let addition =
                Addition { export: self.fetch_export().await?, place, timeout: Duration::ZERO };
            let added = Box::pin(further_host::add(dir, &addition, Output::silent())).await;
            if dir.has_network() {
                Progress(dir).begin(crate::consortium::management::plan::JOIN_MARKER)?;
            }
            return added;
        }
        self.start_nodes()?;
        Box::pin(further_host::catch_up(dir, &place)).await
    }

    /// The peer is started only after the whole export is in place.
    fn has_export(&self) -> bool {
        self.dir.read().is_ok_and(|file| {
            file.nodes_of("peer")
                .any(|it| it.data_dir.join(crate::base::node_data::LEDGERS).exists())
        })
    }

    /// The passphrase authenticates the export. Only its hash is sent.
    async fn fetch_export(&mut self) -> Outcome<Export> {
        let first = self.own.member.first_host();
        let what = format!("the secret passphrase that {first} shows for this host");
        let reached = self.exchange.reach(first, Trust::Unknown).await;
        reached.map_err(|it| waiting(format!("{}. If it has nothing to do, it still lists a lost host of this name: see `carecord peer remove`", it.cause())))?;
        for words in self.operator.words(&what)? {
            if let Ok(sealed) = self.exchange.fetch(first, Trust::Unknown, &hashed(&words)).await {
                return Export::open(first.name.as_ref(), &sealed, &words);
            }
        }
        self.operator.forget(&what);
        Err(waiting(format!(
            "{first} offers nothing for the given passphrase. It is wrong, or has not been shown yet"
        )))
    }
}
