//! Creating a hospital's home channel, and registering patients on it (decision 70).
//!
//! Place in the flow: `carecord home` and `carecord identity register`, in a network directory that has all holders' administrators.

pub(crate) mod config;
pub(crate) mod members;

use std::time::Duration;

use carecord_health::home;
use carecord_health::homes::WITNESSES;
use carecord_health::ids::MspId;
use carecord_health::vocabulary::OrgKind;
use carecord_sdk::health::calls;

use crate::chaincodes::{self, Deployment};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk, retry};
use crate::state::{ChannelEntry, UserEntry, alone};
use crate::wallet::{Wallet, key_hash};
use crate::{chain, circles, configuring, people};

const PATIENCE: Duration = Duration::from_secs(60);

/// Creates and opens a hospital's home channel. Idempotent. Clients are not affected before the last step.
pub(crate) async fn create(
    session: &Session,
    main: &str,
    hospital: &str,
    witnesses: &[String],
) -> Outcome<()> {
    let dir = session.dir();
    let _alone = alone(&dir.genesis(main))?;
    let session = Session::open(dir.root())?;
    let entry = plan(&session, main, hospital, witnesses)?;
    for holder in &entry.organisations {
        people::register_organisation(&session, main, holder).await?;
    }
    if session.file().channel(Some(&entry.name)).is_err() {
        Box::pin(configuring::create_channel(&session, &entry, PATIENCE)).await?;
    }
    let session = Session::open(dir.root())?;
    let health = circles::health_in(&entry.name);
    Box::pin(chaincodes::deploy(&session, &entry, &Deployment::of(&health), PATIENCE)).await?;
    open(&session, main, &entry.organisations).await
}

/// Registers a patient on their hospital's home channel. Returns false if `user` is no patient, or there is no such channel.
pub(crate) async fn register_patient(
    session: &Session,
    main: &str,
    user: &UserEntry,
) -> Outcome<bool> {
    let Some(home) = session.file().hospital_home(main, user) else { return Ok(false) };
    let registrar = session.file().registrar(&user.organisation)?;
    let call = calls::homes::register_patient(Wallet::open(user)?.id(), &key_hash(user)?);
    for channel in [home.name.as_str(), main] {
        let contract = people::contract(session, registrar, channel)?;
        people::once(|| call.send(&contract)).await?;
    }
    chain::settle(session, &home.name).await.map(|()| true)
}

/// The channel's entry in the network directory, if these organisations can hold it.
fn plan(
    session: &Session,
    main: &str,
    hospital: &str,
    witnesses: &[String],
) -> Outcome<ChannelEntry> {
    let (file, refuse) = (session.file(), |cause: String| Failure::new(Code::Argument, cause));
    if file.is_host() || home::or_circle_parent(main).is_some() {
        return Err(refuse(
            "home channels are supported only for the main channel of a single-directory network"
                .to_owned(),
        ));
    }
    let name = home::name(main, &file.organisation(hospital)?.msp_id);
    if people::kind_of(file, hospital) != OrgKind::Hospital {
        return Err(refuse(format!("{hospital} is not a hospital")));
    }
    let mut holders = witnesses.to_vec();
    holders.sort();
    holders.dedup();
    if holders.len() != WITNESSES || holders.iter().any(|it| it == hospital) {
        return Err(refuse("a home channel needs two other organisations as witnesses".to_owned())
            .hint("name them with --witness FIRST,SECOND"));
    }
    holders.insert(0, hospital.to_owned());
    let ChannelEntry { organisations: members, orderers, .. } = file.channel(Some(main))?;
    if let Some(other) = holders.iter().find(|it| !members.contains(it)) {
        return Err(refuse(format!("{other} is not a member of channel {main}"))
            .hint(format!("its members are {}", members.join(", "))));
    }
    if file.channel(Some(&name)).is_ok_and(|it| it.organisations != holders) {
        return Err(refuse(format!("{hospital} already has a home channel with other witnesses"))
            .hint("`carecord home list` shows them. A witness cannot be replaced"));
    }
    let genesis_file = session.dir().genesis(&name);
    Ok(ChannelEntry { name, organisations: holders, orderers: orderers.clone(), genesis_file })
}

/// Each holder agrees on the main channel, the hospital first.
async fn open(session: &Session, main: &str, holders: &[String]) -> Outcome<()> {
    let msp_id = |name: &String| -> Outcome<MspId> {
        MspId::new(session.file().organisation(name)?.msp_id.clone())
            .ok_or_else(|| Failure::new(Code::Argument, "the MSP id is not valid").at(name))
    };
    let msp_ids = holders.iter().map(msp_id).collect::<Outcome<Vec<_>>>()?;
    let agree = calls::homes::agree(&msp_ids[0], &msp_ids[1..]);
    for holder in holders {
        let contract = people::contract(session, session.file().registrar(holder)?, main)?;
        retry(|| agree.send(&contract)).await.map_err(|error| from_sdk(&error))?;
        chain::settle(session, main).await?;
    }
    Ok(())
}
