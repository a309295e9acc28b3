//! The state of home channels, for `home list`, `network status` and `org leave`.

use carecord_channel::Bundle;
use carecord_health::homes::Home;
use carecord_sdk::health::calls;
use serde::Serialize;

use super::Main;
use super::config::Wanted;
use crate::admin::{configuring, member_status};
use crate::error::Outcome;
use crate::output::table;
use crate::session::Session;
use crate::state::ChannelEntry;

/// One home channel.
#[derive(Serialize)]
pub(crate) struct HomeStatus {
    channel: String,
    hospital: String,
    witnesses: Vec<String>,
    open: bool,
    /// Whether this directory holds it. Only a holder can tell that the channel lags or is down.
    held: bool,
    problem: Option<String>,
}

/// Every home channel of a main channel.
pub(crate) async fn all(main: Main<'_>) -> Outcome<Vec<HomeStatus>> {
    let (current, mut all) = (main.current().await?, Vec::new());
    for home in main.homes().await? {
        let problem = problem(main, &current.bundle, &home).await;
        all.push(HomeStatus {
            hospital: main.name_of(&home.hospital),
            witnesses: home.witnesses.iter().map(|it| main.name_of(it)).collect(),
            open: home.is_open(),
            held: main.session.file().channel(Some(&home.channel)).is_ok(),
            problem: problem.unwrap_or_else(|it| Some(it.placed_cause())),
            channel: home.channel,
        });
    }
    Ok(all)
}

/// The home channels that a directory holds, and their problems.
pub(crate) async fn held(session: &Session) -> (Vec<HomeStatus>, Vec<String>) {
    let (file, mut held, mut problems) = (session.file(), Vec::new(), Vec::new());
    for main in file.channels.iter().filter(|it| file.homes(&it.name).next().is_some()) {
        match Box::pin(all(Main { session, name: &main.name })).await {
            Ok(all) => held.extend(all.into_iter().filter(|it| it.held)),
            Err(failure) => problems.push(format!("home channels: {}", failure.placed_cause())),
        }
    }
    let named = |it: &HomeStatus| {
        Some(format!("home channel of {}: {}", it.hospital, it.problem.as_ref()?))
    };
    problems.extend(held.iter().filter_map(named));
    (held, problems)
}

pub(crate) fn text(homes: &[HomeStatus]) -> String {
    let row = |it: &HomeStatus| {
        let state = it
            .problem
            .as_deref()
            .unwrap_or(if it.held { "ok" } else { "not held here" })
            .to_owned();
        [it.hospital.clone(), it.witnesses.join(", "), it.channel.clone(), state]
    };
    table(["HOME OF", "WITNESSES", "CHANNEL", "STATE"], homes.iter().map(row))
}

/// What a creation or a replacement still needs.
pub(super) fn awaited(main: Main<'_>, home: &Home) -> Option<String> {
    if let Some(it) = &home.replacement {
        let (who, old, new) =
            (main.names_of(&it.pending), main.name_of(&it.old), main.name_of(&it.new));
        return Some(format!(
            "{who} must agree with `carecord home accept` that {new} replaces {old}"
        ));
    }
    match &home.joining {
        _ if !home.is_open() => Some(format!("{} must still join", main.names_of(&home.pending))),
        Some(new) => {
            Some(format!("{} is fetching the ledger and its key shares", main.name_of(new)))
        }
        None => None,
    }
}

async fn problem(main: Main<'_>, bundle: &Bundle, home: &Home) -> Outcome<Option<String>> {
    let is_member = |msp: &str| bundle.application().is_some_and(|it| it.group_of(msp).is_some());
    if !is_member(home.hospital.as_str()) {
        // Only a registrar can tell that none is left.
        let is_empty = has_residents(main, home).await.is_ok_and(|it| !it);
        return Ok(
            (!is_empty).then(|| "the hospital has left, and its patients must be moved".to_owned())
        );
    }
    let gone = home.witnesses.iter().find(|it| !is_member(it.as_str()));
    let gone = gone.map(|it| format!("{} has left, and must be replaced", main.name_of(it)));
    let needed = home.former.iter().find(|it| !it.released).map(|it| {
        format!("{} lacks some key shares; see `carecord home repair`", main.name_of(&it.successor))
    });
    let (known, file) = (awaited(main, home).or(gone).or(needed), main.session.file());
    let (None, Ok(entry)) = (&known, file.channel(Some(&home.channel))) else { return Ok(known) };
    if let Some(outage) = Box::pin(outage(main.session, entry)).await {
        return Ok(Some(outage));
    }
    let reader = file.reader(entry.organisations.first().map_or("", String::as_str))?;
    let current = Box::pin(configuring::current(main.session, entry, reader)).await?;
    let lags = !Wanted::of(bundle, home)?.updates(&current.bundle)?.is_empty();
    Ok(lags.then(|| "its membership lags behind the main channel".to_owned()))
}

/// Names the holders whose peers do not serve the channel. One other host's outage is not this directory's problem.
async fn outage(session: &Session, entry: &ChannelEntry) -> Option<String> {
    let answers = member_status::heights(session, entry).await;
    let serves =
        |org: &str| answers.iter().any(|(it, _)| it.role == "peer" && it.organisation == org);
    let down =
        Vec::from_iter(entry.organisations.iter().map(String::as_str).filter(|it| !serves(it)));
    let is_local = |org: &&str| session.file().peers_of(org).any(|it| it.is_here());
    (down.len() > 1 || down.iter().any(is_local))
        .then(|| format!("not served by {}", down.join(", ")))
}

/// Whether an organisation has patients on a home channel that this directory holds.
pub(crate) async fn has_patients(main: Main<'_>, organisation: &str) -> Outcome<bool> {
    let name =
        main.msp_id(organisation).map(|it| carecord_health::home::name(main.name, it.as_str()));
    if !name.is_ok_and(|it| main.session.file().channel(Some(&it)).is_ok()) {
        return Ok(false);
    }
    has_residents(main, &main.home(organisation).await?).await
}

pub(super) async fn has_residents(main: Main<'_>, home: &Home) -> Outcome<bool> {
    let (own, mut after) = (&main.reader().await?.organisation, String::new());
    loop {
        let page = main.call(own, calls::homes::residents(&home.hospital, &after)).await?;
        if !page.items.is_empty() || page.next.is_empty() {
            return Ok(!page.items.is_empty());
        }
        after = page.next;
    }
}
