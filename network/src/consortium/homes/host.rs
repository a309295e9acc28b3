//! One host's part in a home channel. Every step is idempotent, and follows from the main channel and the host's own state.

mod genesis;
pub(super) mod orderers;
mod signing;

use std::time::{Duration, Instant};

use carecord_health::homes::Home;
use carecord_sdk::health::calls;

use super::config::Wanted;
use super::ledger::Notices;
use super::{Main, shares, waiting};
use crate::admin::chaincodes::{self, Deployment};
use crate::admin::configuring;
use crate::consortium::founding;
use crate::error::Outcome;
use crate::host::bringup;
use crate::session::Session;
use crate::state::{ChannelEntry, UserEntry, alone};

/// The timeout of one transaction.
const STEP: Duration = Duration::from_secs(10);

/// A home channel as one holder's host sees it.
struct Holder<'a> {
    main: Main<'a>,
    home: &'a Home,
    admin: &'a UserEntry,
    notices: Notices,
}

/// Does what this host can do now, and fails with what it waits for. The caller holds the lock.
pub(super) async fn advance(main: Main<'_>, home: &Home) -> Outcome<()> {
    let (root, admin) = (main.session.dir().root(), main.reader().await?);
    if !home.is_held_by(&admin.msp_id) {
        return leave(main.session, home);
    }
    let wanted = Wanted::of(&main.current().await?.bundle, home)?;
    let (session, notices) = (&Session::open(root)?, main.notices(home).await?);
    let holder = Holder { main: Main { session, ..main }, home, admin, notices };
    if !holder.has_consented() || wanted.holder_names().len() < 2 {
        return Ok(());
    }
    if holder.entry().is_err() {
        Box::pin(holder.place()).await?;
    }
    let session = &Session::open(root)?;
    Box::pin(Holder { main: Main { session, ..main }, ..holder }.serve(&wanted)).await
}

/// A former witness forgets the channel once its successor is ready. Its peer keeps the old blocks.
fn leave(session: &Session, home: &Home) -> Outcome<()> {
    if home.joining.is_some() || session.file().channel(Some(&home.channel)).is_err() {
        return Ok(());
    }
    session.file().nodes_of("orderer").try_for_each(|it| orderers::discard(session, it, home))?;
    let _alone = alone(&session.dir().network_file())?;
    let mut file = session.dir().read()?;
    file.channels.retain(|it| it.name != home.channel);
    file.chaincodes.retain(|it| it.channel != home.channel);
    session.dir().write(&file)
}

impl Holder<'_> {
    fn entry(&self) -> Outcome<&ChannelEntry> {
        self.main.session.file().channel(Some(&self.home.channel))
    }

    fn is_pending(&self) -> bool {
        self.home.pending.iter().any(|it| it.as_str() == self.admin.msp_id)
    }

    fn is_joining(&self) -> bool {
        self.home.joining.as_ref().is_some_and(|it| it.as_str() == self.admin.msp_id)
    }

    /// A proposed witness consents by announcing its orderer.
    fn has_consented(&self) -> bool {
        !self.is_pending() || self.is_joining() || self.announced(&self.admin.msp_id).is_some()
    }

    async fn serve(&self, wanted: &Wanted) -> Outcome<()> {
        let (session, entry) = (self.main.session, self.entry()?);
        bringup::rejoin(session, session.file().peer_of(&self.admin.organisation)?, entry).await?;
        let current = configuring::current(session, entry, self.admin).await?;
        // A host whose own orderer is down still signs.
        let ordering = self.tend_orderer(&current).await;
        let mut updates = wanted.updates(&current.bundle)?;
        updates.extend(self.orderer_updates(&current.bundle, &wanted.holder_names()));
        Box::pin(self.sign(&current, &updates)).await?;
        ordering?;
        if orderers::own(self.main)?.is_some() { Box::pin(self.get_ready()).await } else { Ok(()) }
    }

    /// Approves the chaincode. A witness then tells the main channel that it is ready.
    async fn get_ready(&self) -> Outcome<()> {
        let (session, entry, own) = (self.main.session, self.entry()?, &self.admin.organisation);
        let chaincodes = &session.file().chaincodes;
        let new = chaincodes.iter().find(|it| it.channel == entry.name && !it.deployed);
        if new.is_some() || self.is_joining() {
            founding::caught_up(session, entry, self.admin).await?;
        }
        if let Some(new) = new.map(Deployment::of) {
            let _alone = alone(&session.dir().network_file())?;
            let missing = chaincodes::found(session, entry, &new, Instant::now() + STEP).await?;
            if !missing.is_empty() {
                return Err(waiting(format!(
                    "{} must approve the chaincode",
                    missing.join(" and ")
                )));
            }
        }
        if self.is_pending() {
            let agree = calls::homes::agree(&self.home.hospital, &self.home.witnesses);
            self.main.call(own, agree).await?;
        }
        if self.is_joining() {
            configuring::adopt(session, entry, self.admin, STEP).await?;
            shares::repair(self.main, self.home, own).await?;
        } else if shares::has_unreleased(self.home, &self.admin.msp_id) {
            // A former witness keeps even erased records until it is released, so every pass tries again.
            // `network status` reports a failure, which must not block the commands that wait for this pass.
            let _ = shares::repair(self.main, self.home, own).await;
        }
        Ok(())
    }
}
