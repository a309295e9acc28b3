//! Brings changes of the main channel's membership to its home channels.
//!
//! Revocations and removals of visitors do not wait for this, because holders check every caller against the main channel.

use std::collections::BTreeSet;

use carecord_health::home;

use super::{Main, PATIENCE, host, local, lock, repeat};
use crate::error::Outcome;
use crate::output::{Format, Output};
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkFile};

/// Whether an organisation's definition on `channel` is a copy from the main channel, which its own commands must not change.
pub(crate) fn is_copied(file: &NetworkFile, channel: &ChannelEntry, organisation: &str) -> bool {
    let main = home::parent(&channel.name).and_then(|it| file.channel(Some(it)).ok());
    main.is_some_and(|main| main.organisations.iter().any(|it| it == organisation))
}

/// Runs after a configuration update. That update is in force already, so a failure is a warning. Among hosts, the peers do this.
pub(crate) async fn follow(session: &Session, channel: &str) {
    if session.file().is_host() || session.file().homes(channel).next().is_none() {
        return;
    }
    if let Err(failure) = Box::pin(local::sync(Main { session, name: channel })).await {
        Output::new(Format::Table, false).note(&format!(
            "a home channel does not have this change yet: {}. Its peers keep trying",
            failure.placed_cause()
        ));
    }
}

/// Takes the next steps for every home channel that this directory holds. Fails with what is still awaited.
pub(crate) async fn sync(main: Main<'_>) -> Outcome<()> {
    if !main.session.file().is_host() {
        return Box::pin(local::sync(main)).await;
    }
    let (_lock, mut outcome) = (lock(main.session).await?, Ok(()));
    for home in main.homes().await? {
        let advanced = Box::pin(host::advance(main, &home)).await;
        outcome = outcome.and(advanced);
    }
    outcome
}

/// Waits until this directory's home channels are current. A certificate that they do not accept yet would lock its owner out.
pub(crate) async fn settle(session: &Session) -> Outcome<()> {
    let mains = session.file().channels.iter().filter_map(|it| home::parent(&it.name));
    for name in BTreeSet::from_iter(mains) {
        Box::pin(repeat(PATIENCE, Output::silent(), || sync(Main { session, name }))).await?;
    }
    Ok(())
}

/// Joins a further host to its organisation's home channels. Fails until `session` has them all.
pub(crate) async fn join_all(session: &Session) -> Outcome<()> {
    let (file, own) = (session.file(), &session.file().reader("")?.msp_id);
    for entry in file.channels.iter().filter(|it| home::or_circle_parent(&it.name).is_none()) {
        let main = Main { session, name: &entry.name };
        // A channel without the health chaincode has no list.
        let homes = main.homes().await.unwrap_or_default();
        let mut held = homes.iter().filter(|it| it.is_open() && it.is_held_by(own));
        if held.any(|it| file.channel(Some(&it.channel)).is_err()) {
            Box::pin(sync(main)).await?;
            return Err(super::waiting("the peer is joining its home channels".to_owned()));
        }
    }
    Ok(())
}
