//! A circle among hosts. Its members know each other from the parent's configuration, so no words are compared; their own orderers order it.

use std::time::Duration;

use carecord_health::circle;
use carecord_health::vocabulary::OrgKind;
use carecord_proto::etcdraft::Consenter;

use super::{name, refuse_strangers, refuse_unfit};
use crate::codes::Code;
use crate::configuring;
use crate::error::{Failure, Outcome};
use crate::founding::{self, Card, Charter, Member};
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
    let members = Vec::from_iter(
        members_of(session, parent)?.into_iter().filter(|it| sides.contains(&it.name.as_str())),
    );
    if members.iter().all(|member| member.orderer.is_none()) {
        return Err(Failure::new(
            Code::NoCircle,
            format!("neither {} nor {hospital} has an orderer", sides[0]),
        )
        .hint("one of the two must add an orderer: `carecord orderer add orderer --out FILE`"));
    }
    let name = name(session, parent, sides)?;
    crate::bringup::lost_circle::refuse_existing(session, &name, hospital).await?;
    let (_, main) = newest_kept(&session.file().channel(Some(parent))?.genesis_file)?;
    let further = further_orderers(orderers(&main), &members);
    founding::of_members(&name, (&members, &further), vec![carecord_health::NAME.to_owned()], 0)
}

/// The members' other orderers on the parent channel, if they bring the circle to three. Two tolerate no failure.
fn further_orderers<'a>(
    mut all: Vec<(&'a str, &'a str, Consenter)>,
    members: &[Member],
) -> Vec<(&'a str, &'a str, Consenter)> {
    let wanted = ORDERERS - members.iter().filter(|it| it.orderer.is_some()).count();
    all.retain(|(name, address, _)| {
        let member = members.iter().find(|it| it.name == *name);
        member.and_then(|it| it.orderer.as_ref()).is_some_and(|first| first.address != *address)
    });
    all.truncate(if all.len() < wanted { 0 } else { wanted });
    all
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
        match crate::bringup::take_in(&session, orderer, session.file().channel(Some(name))?).await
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
    let (known, members) = (members_of(session, parent)?, charter.members());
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
    match session.file().circle(parent, [&one.name, &other.name]) {
        Some(_) => Err(refused("these two organisations already have a circle")),
        None => Ok(()),
    }
}

fn members_of(session: &Session, parent: &str) -> Outcome<Vec<Member>> {
    Ok(Member::all_of(&newest_kept(&session.file().channel(Some(parent))?.genesis_file)?.1))
}
