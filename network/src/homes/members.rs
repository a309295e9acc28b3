//! Copies changes of the main channel's membership to its home channels.
//!
//! Revocations and removals of visitors do not wait for this, because holders check every caller against the main channel.

use carecord_channel::Bundle;

use super::{PATIENCE, config};
use crate::codes::Code;
use crate::configuring::{self, Change};
use crate::error::Outcome;
use crate::output::{Format, Output};
use crate::session::{Session, takes_connections};
use crate::state::ChannelEntry;

/// [`sync`] after a configuration update. That update is in force already, so a failure here is a warning.
pub(crate) async fn follow(session: &Session, channel: &str) {
    if let Err(failure) = Box::pin(sync(session, channel)).await {
        Output::new(Format::Table, false).note(&format!(
            "a home channel does not have this change: {}. Run `carecord home sync`",
            failure.placed_cause()
        ));
    }
}

/// Updates every home channel of `main` that differs from it. One that fails does not stop the others.
pub(crate) async fn sync(session: &Session, main: &str) -> Outcome<()> {
    let (homes, mut result) = (Vec::from_iter(session.file().homes(main)), Ok(()));
    for home in homes {
        let updated = update(session, main, home).await;
        result =
            result.and_then(|()| updated.map_err(|it| it.at(format!("channel {}", home.name))));
    }
    result
}

async fn update(session: &Session, main: &str, home: &ChannelEntry) -> Outcome<()> {
    let file = session.file();
    let hospital = file.admin(home.organisations.first().map_or("", String::as_str))?;
    let main = configuring::current(session, file.channel(Some(main))?, hospital).await?.bundle;
    let remaining = without_removed(home, &main);
    let signers =
        remaining.organisations.iter().map(|it| file.admin(it)).collect::<Outcome<Vec<_>>>()?;
    let mut nodes = configuring::nodes_of(session, &remaining);
    nodes.retain(|node| takes_connections(node));
    let change = Change {
        channel: &home.name,
        signers: &signers,
        nodes: &nodes,
        patience: PATIENCE,
        force: false,
    };
    let changed = configuring::change_one(session, &change, |root| {
        config::copy_members(root, &main, &home.organisations);
        Ok(())
    });
    match changed.await {
        Err(failure) if failure.code() != Code::ConfigSame.text() => Err(failure),
        _ if remaining == *home => Ok(()),
        _ => store(session, &remaining),
    }
}

fn without_removed(home: &ChannelEntry, main: &Bundle) -> ChannelEntry {
    let (mut home, members) = (home.clone(), config::members(main));
    home.organisations.retain(|it| members.contains_key(it));
    home
}

fn store(session: &Session, home: &ChannelEntry) -> Outcome<()> {
    let mut file = session.dir().read()?;
    for entry in file.channels.iter_mut().filter(|it| it.name == home.name) {
        entry.organisations.clone_from(&home.organisations);
    }
    session.dir().write(&file)
}
