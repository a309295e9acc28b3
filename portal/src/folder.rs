//! The network's folder as the portal sees it: it follows what commands change there.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use carecord_client::error::Outcome;
use carecord_client::session::Session;
use carecord_sdk::Gateway;
use parking_lot::Mutex;

use crate::Config;
use crate::ledger::Ledger;
use crate::limits::FOLDER_AGE;

pub(crate) struct Folder {
    config: Config,
    seen: Mutex<(Instant, Arc<View>)>,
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
        let view = Arc::new(View::of(Session::open(dir)?, config)?);
        Ok(Self { config: config.clone(), seen: Mutex::new((Instant::now(), view)) })
    }

    /// While the folder cannot be read, the last view serves.
    pub(crate) fn view(&self) -> Arc<View> {
        let (looked, view) = &mut *self.seen.lock();
        if looked.elapsed() > FOLDER_AGE {
            *looked = Instant::now();
            match self.changed(view) {
                Ok(changed) => changed.into_iter().for_each(|new| *view = Arc::new(new)),
                Err(failure) => {
                    tracing::warn!(cause = failure.cause(), "the folder cannot be read")
                }
            }
        }
        Arc::clone(view)
    }

    fn changed(&self, view: &View) -> Outcome<Option<View>> {
        let session = Session::open(view.session.dir().root())?;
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
