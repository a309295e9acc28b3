//! Home channels in a single directory, which has every holder's keys. The main channel's orderers order them.

use std::time::Instant;

use carecord_health::home;
use carecord_health::homes::Home;
use carecord_sdk::health::calls;

use super::config::Wanted;
use super::{Main, PATIENCE, lock, other_witnesses, shares};
use crate::admin::chaincodes::{self, Deployment};
use crate::admin::configuring;
use crate::chain;
use crate::consortium::{circles, enrolment};
use crate::error::Outcome;
use crate::session::{Session, takes_connections};
use crate::state::{ChannelEntry, alone};

/// Creates and opens the channel of these holders. Clients are not affected before the last step.
pub(super) async fn create(main: Main<'_>, holders: &[String]) -> Outcome<()> {
    let dir = main.session.dir();
    let _alone = alone(&dir.genesis(main.name))?;
    let session = Session::open(dir.root())?;
    let msp_ids = holders.iter().map(|it| main.msp_id(it)).collect::<Outcome<Vec<_>>>()?;
    let name = home::name(main.name, msp_ids[0].as_str());
    let known = session.file().channel(Some(&name)).ok();
    if known.is_some_and(|known| holders.iter().any(|it| !known.organisations.contains(it))) {
        return Err(other_witnesses(&holders[0]));
    }
    let orderers = session.file().channel(Some(main.name))?.orderers.clone();
    let (genesis_file, organisations) = (dir.genesis(&name), holders.to_vec());
    let entry = ChannelEntry { name, organisations, orderers, genesis_file };
    for holder in holders {
        enrolment::register_organisation(&session, main.name, holder).await?;
    }
    if known.is_none() {
        Box::pin(crate::consortium::new_channel::create_channel(&session, &entry, PATIENCE))
            .await?;
    }
    let (session, health) = (Session::open(dir.root())?, circles::health_in(&entry.name));
    Box::pin(chaincodes::deploy(&session, &entry, &Deployment::of(&health), PATIENCE)).await?;
    for holder in holders {
        main.call(holder, calls::homes::agree(&msp_ids[0], &msp_ids[1..])).await?;
        chain::settle(&session, main.name).await?;
    }
    Ok(())
}

/// Updates every home channel that differs from the main channel. One that fails does not stop the others.
pub(super) async fn sync(main: Main<'_>) -> Outcome<()> {
    let _lock = lock(main.session).await?;
    let session = &Session::open(main.session.dir().root())?;
    let (main, mut outcome) = (Main { session, ..main }, Ok(()));
    chain::settle(session, main.name).await?;
    let current = main.current().await?;
    for home in main.homes().await? {
        let updated = Box::pin(update(main, &home, &Wanted::of(&current.bundle, &home)?)).await;
        let updated = updated.map_err(|it| it.at(format!("channel {}", home.channel)));
        outcome = outcome.and(updated);
    }
    outcome
}

async fn update(main: Main<'_>, home: &Home, wanted: &Wanted) -> Outcome<()> {
    let (session, file, holders) = (main.session, main.session.file(), wanted.holder_names());
    // Without two holders, nobody can change the channel.
    let Some(entry) = file.channel(Some(&home.channel)).ok().filter(|_| holders.len() > 1) else {
        return Ok(());
    };
    let mut next = ChannelEntry { organisations: holders, ..entry.clone() };
    let mut signers = configuring::administrators(session, &next)?;
    signers.sort_by_key(|it| !entry.organisations.contains(&it.organisation));
    let joining = home.joining.as_ref().map(|it| main.name_of(it));
    next.organisations
        .retain(|it| Some(it) != joining.as_ref() || entry.organisations.contains(it));
    let current = configuring::current(session, entry, signers[0]).await?;
    if let Some(update) = wanted.updates(&current.bundle)?.into_iter().next() {
        let mut signatures = Vec::new();
        for user in &signers {
            signatures.push(configuring::sign(session.signer(user)?.as_ref(), &update)?);
        }
        let (sender, mut nodes) = (signers[0], configuring::nodes_of(session, &next));
        nodes.retain(|node| takes_connections(node));
        let nodes = crate::admin::member_status::answering(session, nodes).await;
        let envelope = configuring::envelope(
            &entry.name,
            session.signer(sender)?.as_ref(),
            update,
            signatures,
        )?;
        configuring::submit(session, entry, sender, &current, &envelope).await?;
        configuring::settle(session, entry, sender, &envelope, &current, &nodes, PATIENCE).await?;
    }
    if next.organisations.len() == entry.organisations.len()
        && next.organisations.iter().all(|it| entry.organisations.contains(it))
    {
        return Ok(());
    }
    session.dir().edit_channel(&entry.name, |it| it.organisations = next.organisations)
}

/// Joins a new witness's peers, and fills its vault.
pub(super) async fn admit(main: Main<'_>, home: &Home) -> Outcome<()> {
    let Some(new) = home.joining.as_ref().map(|it| main.name_of(it)) else { return Ok(()) };
    Box::pin(sync(main)).await?;
    let (session, file, _lock) = (main.session, main.session.file(), lock(main.session).await?);
    let (entry, admin) = (file.channel(Some(&home.channel))?, file.admin(&new)?);
    let hospital = file.peer_of(&main.name_of(&home.hospital))?;
    let newest = chain::height(session, hospital, &entry.name).await?.saturating_sub(1);
    for peer in file.peers_of(&new) {
        configuring::join_peer(session, peer, admin, &configuring::genesis(entry)?).await?;
        configuring::settled(session, peer, &entry.name, newest, Instant::now() + PATIENCE).await?;
    }
    session.dir().edit_channel(&entry.name, |entry| {
        entry.organisations.retain(|it| *it != new);
        entry.organisations.push(new.clone());
    })?;
    Box::pin(configuring::adopt(session, entry, admin, PATIENCE)).await?;
    let session = &Session::open(session.dir().root())?;
    shares::repair(Main { session, ..main }, home, &new).await.map(drop)
}
