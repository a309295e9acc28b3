//! The rest of joining needs the others: the channel orders, its chaincodes are in force, the organisation is registered.
//!
//! Whatever stands in the way is said and tried again. No node is ended for it.

use std::time::{Duration, Instant};

use carecord_wait::NotYet;

use crate::admin::chaincodes::{self, Deployment};
use crate::admin::{configuring, member_status};
use crate::base::waiting::until_told;
use crate::chain;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkDir, NodeEntry, UserEntry};

/// For one transaction.
const STEP: Duration = Duration::from_secs(10);

/// Does what is left of joining `channel`, for as long as `patience`; answers the chaincodes in force.
pub async fn wait(
    dir: &NetworkDir,
    channel: &str,
    patience: Duration,
    output: Output,
) -> Outcome<Vec<String>> {
    let hint = "this host's nodes keep running. Run the same command again to resume. `carecord network check` tests the connection to each member";
    let waited = until_told(patience, output, hint, || async {
        let session = Session::open(dir.root())?;
        let entry = session.file().channel(Some(channel))?;
        match go_on(&session, entry).await {
            Err(failure) if failure.code() != Code::DiskFull.text() => {
                Err(NotYet(waiting(failure.cause().to_owned())))
            }
            ended => Ok(ended?),
        }
    });
    waited.await.map_err(|failure| {
        if failure.has_place() { failure } else { failure.at(format!("channel {channel}")) }
    })
}

async fn go_on(session: &Session, channel: &ChannelEntry) -> Outcome<Vec<String>> {
    let admin = session.file().reader("")?;
    if let Some(lack) = member_status::lack_of_orderers(session, channel).await {
        return Err(waiting(lack));
    }
    for orderer in
        configuring::nodes_of(session, channel).into_iter().filter(|it| it.role == "orderer")
    {
        bringup::take_in(session, orderer, channel).await?;
    }
    caught_up(session, channel, admin).await?;
    configuring::follow(session).await;
    for chaincode in
        session.file().chaincodes.iter().filter(|it| it.channel == channel.name && !it.deployed)
    {
        let missing =
            chaincodes::found(session, channel, &Deployment::of(chaincode), Instant::now() + STEP)
                .await?;
        if !missing.is_empty() {
            return Err(waiting(format!(
                "{} is not approved yet by {}",
                chaincode.name,
                missing.join(", ")
            )));
        }
    }
    let in_force = configuring::adopt(session, channel, admin, STEP).await?;
    if in_force.iter().any(|it| it.split(' ').next() == Some(carecord_health::NAME)) {
        register(session, &channel.name, admin).await?;
    }
    Ok(in_force)
}

/// Fails unless the orderers have a leader, the own one knows it, and the own peer has what they had a moment ago.
pub(crate) async fn caught_up(
    session: &Session,
    channel: &ChannelEntry,
    admin: &UserEntry,
) -> Outcome<()> {
    let heights = member_status::heights(session, channel).await;
    let Some(ordered) =
        heights.iter().filter(|(node, _)| node.role == "orderer").map(|it| it.1).max()
    else {
        let seen = member_status::seen(session, channel).await.into_iter();
        let problems =
            Vec::from_iter(seen.filter_map(|it| Some(format!("{}: {}", it.node, it.problem?))));
        return Err(waiting(format!("the channel is not ordering yet: {}", problems.join("; "))));
    };
    let is_idle = |node: &&NodeEntry| !heights.iter().any(|it| it.0.name == node.name);
    if let Some(own) = configuring::nodes_of(session, channel).into_iter().find(is_idle) {
        return Err(waiting(format!("{} does not serve the channel yet", own.name)));
    }
    let peer = session.file().peer_of(&admin.organisation)?;
    if configuring::settled(session, peer, &channel.name, ordered - 1, Instant::now() + STEP)
        .await
        .is_err()
    {
        let height = chain::height(session, peer, &channel.name).await?;
        return Err(waiting(format!("{} has {height} of {ordered} blocks", peer.name)));
    }
    Ok(())
}

/// The organisation, its custodian, and the people who were made with it.
async fn register(session: &Session, channel: &str, admin: &UserEntry) -> Outcome<()> {
    enrolment::register_organisation(session, channel, &admin.organisation).await?;
    chain::settle(session, channel).await?;
    // A circle learns of a hospital's people one by one, as they have to do with the insurer.
    let is_circle = carecord_health::circle::parent(channel).is_some();
    let is_meant = |user: &&UserEntry| {
        enrolment::is_person(user) && (!is_circle || user.role.as_deref() == Some("insurer"))
    };
    let users = Vec::from_iter(session.file().users.iter().filter(is_meant));
    enrolment::register(session, channel, &users).await.into_iter().collect()
}

fn waiting(cause: String) -> Failure {
    Failure::new(Code::Waiting, cause)
}
