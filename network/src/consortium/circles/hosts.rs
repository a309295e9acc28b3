//! A circle among hosts. Its members know each other from the parent's configuration, so no words are compared; their own orderers order it.

use std::time::Duration;

use carecord_channel::Bundle;
use carecord_health::circle;
use carecord_health::vocabulary::OrgKind;

use super::{name, refuse_strangers, refuse_unfit};
use crate::admin::configuring;
use crate::codes::Code;
use crate::consortium::founding::{self, Card, Charter, Member};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::alone;
use crate::state::host::{newest_kept, orderers};

/// How many orderers a new circle gets, if its members have as many.
const ORDERERS: usize = 3;

/// The file of this host's circle with `hospital`.
pub async fn draft(session: &Session, parent: &str, hospital: &str) -> Outcome<Charter> {
    let own = Card::read(&Card::own_file(session.dir()))?;
    let sides = [own.member.name.as_str(), hospital];
    refuse_strangers(session, parent, sides)?;
    refuse_unfit(
        sides,
        [own.kind, if sides[0] == hospital { own.kind } else { OrgKind::Hospital }],
    )?;
    if let Some(circle) = session.file().circle(parent, sides) {
        let history = configuring::history(session, circle, session.file().reader("")?).await;
        let first =
            || configuring::Current::first(configuring::genesis(circle)?).map(|it| vec![it]);
        return Ok(Charter::new(
            history.or_else(|_| first())?,
            vec![carecord_health::NAME.to_owned()],
        ));
    }
    let main = configuration(session, parent)?;
    let members = Vec::from_iter(
        Member::all_of(&main).into_iter().filter(|it| sides.contains(&it.name.as_str())),
    );
    if members.iter().all(|member| member.orderer.is_none()) {
        return Err(Failure::new(
            Code::NoCircle,
            format!("neither {} nor {hospital} has an orderer", sides[0]),
        )
        .hint("one of the two must add an orderer: `carecord orderer add orderer --out FILE`"));
    }
    let name = name(session, parent, sides)?;
    crate::host::bringup::lost_circle::refuse_existing(session, &name, hospital).await?;
    let mut further = founding::further_orderers(&main);
    further.retain(|(member, ..)| sides.contains(member));
    // Further orderers are of use only if they bring the circle to three. Two tolerate no failure.
    let wanted = ORDERERS - members.iter().filter(|it| it.orderer.is_some()).count();
    further.truncate(if further.len() < wanted { 0 } else { wanted });
    founding::of_members(&name, (&members, &further), vec![carecord_health::NAME.to_owned()], 0)
}

/// Puts a circle into this folder; a host's nodes join it, and wait for the other member.
pub async fn join(
    session: &Session,
    charter: &Charter,
    patience: Duration,
    output: Output,
) -> Outcome<()> {
    let (dir, name) = (session.dir(), charter.channel());
    if session.file().channel(Some(name)).is_err() {
        check(session, charter)?;
        let _alone = alone(&dir.network_file())?;
        dir.write(&founding::place(dir, dir.read()?, charter)?)?;
    }
    let session = Session::open(dir.root())?;
    let Some(peer) = session.file().nodes_of("peer").next() else { return Ok(()) };
    let first = configuring::genesis(session.file().channel(Some(name))?)?;
    configuring::join_peer(&session, peer, session.file().reader("")?, &first).await?;
    for orderer in configuring::nodes_of(&session, session.file().channel(Some(name))?)
        .into_iter()
        .filter(|it| it.role == "orderer")
    {
        match crate::host::bringup::take_in(&session, orderer, session.file().channel(Some(name))?)
            .await
        {
            // The wait below tries again.
            Err(failure) if failure.code() == Code::Waiting.text() => {}
            joined => joined?,
        }
    }
    founding::wait(dir, name, patience, output).await.map(drop)
}

/// It must be of this organisation and one other, each with the keys that the parent has of it.
fn check(session: &Session, charter: &Charter) -> Outcome<()> {
    let refused = |cause: &str| {
        Failure::new(Code::NoCircle, cause)
            .hint("ask the insurer for the file of `carecord circle create`; nothing was joined")
    };
    let parent = circle::parent(charter.channel())
        .ok_or_else(|| refused("this is a network file, not a circle's file"))?;
    charter.check_for_founder()?;
    let main = configuration(session, parent)?;
    let (known, members) = (Member::all_of(&main), charter.members());
    let own = &session.file().reader("")?.organisation;
    let [one, other] = &members[..] else {
        return Err(refused("a circle must have exactly two members"));
    };
    if ![one, other].iter().any(|it| it.name == *own) {
        return Err(refused(&format!("this circle belongs to {} and {}", one.name, other.name)));
    }
    if let Some(stranger) = members.iter().find(|it| !known.contains(it)) {
        return Err(refused(&format!(
            "{} in this file differs from its definition on channel {parent}",
            stranger.name
        )));
    }
    // Both members have signed each later configuration, but the insurer alone has drafted the first.
    if let [first] = charter.history() {
        let (known, further) = (orderers(&main), founding::further_orderers(&first.bundle));
        if let Some((_, address, _)) = further.iter().find(|it| !known.contains(it)) {
            return Err(refused(&format!(
                "the orderer at {address:?} in this file is not one of channel {parent}"
            )));
        }
    }
    match session.file().circle(parent, [&one.name, &other.name]) {
        Some(_) => Err(refused("these two organisations already have a circle")),
        None => Ok(()),
    }
}

fn configuration(session: &Session, parent: &str) -> Outcome<Bundle> {
    Ok(newest_kept(&session.file().channel(Some(parent))?.genesis_file)?.1)
}
