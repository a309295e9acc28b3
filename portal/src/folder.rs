//! The network's folder as the portal sees it: it follows what commands change there.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use carecord_client::error::Outcome;
use carecord_client::session::Session;
use carecord_client::state::NetworkDir;
use carecord_sdk::Gateway;
use parking_lot::Mutex;

use crate::Config;
use crate::ledger::Ledger;
use crate::limits::FOLDER_AGE;

pub(crate) struct Folder {
    config: Config,
    dir: NetworkDir,
    seen: Mutex<Seen>,
}

/// The result of the last look at the directory.
struct Seen {
    at: Instant,
    version: Option<Version>,
    view: Arc<View>,
}

/// Tells one `network.json` from its replacement, without reading it.
#[derive(PartialEq)]
struct Version {
    inode: u64,
    length: u64,
    changed: (i64, i64),
}

impl Version {
    fn of(dir: &NetworkDir) -> Option<Self> {
        let file = dir.network_file().metadata().ok()?;
        let changed = (file.ctime(), file.ctime_nsec());
        Some(Self { inode: file.ino(), length: file.len(), changed })
    }
}

/// The folder at one time.
pub(crate) struct View {
    pub(crate) session: Session,
    /// The portal's organisation.
    pub(crate) msp_id: String,
    /// One of each member, by MSP id.
    pub(crate) peers: BTreeMap<String, Peer>,
    pub(crate) ledger: Ledger,
}

pub(crate) struct Peer {
    pub(crate) organisation: String,
    pub(crate) address: String,
    /// Leads to any of the organisation's peers. Their vaults all answer to `address`.
    pub(crate) gateway: Gateway,
}

impl Folder {
    pub(crate) fn open(dir: &Path, config: &Config) -> Outcome<Self> {
        let dir = NetworkDir::new(dir)?;
        let version = Version::of(&dir);
        let view = Arc::new(View::of(Session::open(dir.root())?, config)?);
        let seen = Mutex::new(Seen { at: Instant::now(), version, view });
        Ok(Self { config: config.clone(), dir, seen })
    }

    /// It has every user whose registration has returned. While the folder cannot be read, the last view serves.
    pub(crate) fn view(&self) -> Arc<View> {
        let mut seen = self.seen.lock();
        // The version is taken before the file is read, so that a change in between is noticed next time.
        let version = Version::of(&self.dir);
        if version != seen.version || seen.at.elapsed() > FOLDER_AGE {
            seen.at = Instant::now();
            seen.version = version;
            match self.changed(&seen.view) {
                Ok(Some(view)) => seen.view = Arc::new(view),
                Ok(None) => {}
                Err(failure) => {
                    tracing::warn!(cause = failure.cause(), "the folder cannot be read")
                }
            }
        }
        Arc::clone(&seen.view)
    }

    fn changed(&self, view: &View) -> Outcome<Option<View>> {
        let session = Session::open(self.dir.root())?;
        (session.file() != view.session.file()).then(|| View::of(session, &self.config)).transpose()
    }
}

impl View {
    fn of(session: Session, config: &Config) -> Outcome<Self> {
        let (file, mut peers) = (session.file(), BTreeMap::new());
        let carrier = file.admin(&config.organisation)?;
        for member in &file.channel(Some(&config.channel))?.organisations {
            let node = file.peer_of(member)?;
            let gateway = session.gateway_of(member, carrier)?;
            let (organisation, address) = (member.clone(), node.address.clone());
            peers.insert(node.msp_id.clone(), Peer { organisation, address, gateway });
        }
        let gateway = session.gateway(file.registrar(&config.organisation)?, None)?;
        let ledger = Ledger::at(&gateway, &config.channel);
        Ok(Self { msp_id: carrier.msp_id.clone(), peers, ledger, session })
    }
}
