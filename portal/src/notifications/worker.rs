//! The background task that reads new blocks and sends the messages that are due.

use std::cmp::Reverse;
use std::sync::Weak;
use std::time::Duration;

use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::Outcome;
use carecord_client::state::{read_text, replace_secret};
use carecord_health::ids::Id;

use super::schedule::News;
use super::subscribers::Subscriber;
use super::{DIRECTORY, blocks};
use crate::Portal;
use crate::codes::delivery::Delivery;
use crate::codes::sms::Message;
use crate::members::State;
use crate::refusal::Answer;

const PAUSE: Duration = Duration::from_secs(2);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(15);
const BLOCKS_PER_ROUND: u64 = 200;
const MESSAGES_PER_ROUND: usize = 20;
/// The numbers of closed accounts are deleted at the start, and then after this many rounds: about hourly.
const ROUNDS_PER_SWEEP: usize = 1_800;
/// Holds the number of the first block that was not read yet.
const CURSOR_FILE: &str = "next-block";
const HOME_CURSOR_FILE: &str = "next-home-block";

pub(super) async fn run(portal: Weak<Portal>) {
    for count in (0..ROUNDS_PER_SWEEP).cycle() {
        let Some(portal) = portal.upgrade() else { return };
        let done = tokio::task::spawn_blocking(move || round(&portal, count == 0)).await;
        tokio::time::sleep(done.ok().and_then(Result::ok).unwrap_or(PAUSE_AFTER_FAILURE)).await;
    }
}

/// Returns the pause before the next round. A failure is logged when it becomes a refusal.
fn round(portal: &Portal, sweeps: bool) -> Answer<Duration> {
    if sweeps {
        let ids = Vec::from_iter(portal.subscribers().all().map(|it| it.id.clone()));
        ids.iter().try_for_each(|id| remove_if_closed(portal, id))?;
    }
    let is_behind = read_channels(portal)?;
    for (news, id) in due(portal) {
        if deliver(portal, &id, news).is_err() {
            tracing::warn!("a notification was not sent, and will be tried again");
        }
        // A provider that fails gets one message in each round, however many are waiting.
        if portal.text_outage().is_some() {
            break;
        }
    }
    Ok(if is_behind { Duration::ZERO } else { PAUSE })
}

/// Returns whether blocks are left.
fn read_channels(portal: &Portal) -> Outcome<bool> {
    if portal.subscribers().all().next().is_none() {
        return Ok(false);
    }
    let mut is_behind = read_blocks(portal, &portal.config.channel)?;
    if let Some(home) = blocks::own_home(portal)? {
        match read_blocks(portal, &home) {
            Ok(has_more) => is_behind |= has_more,
            Err(failure) => tracing::warn!(%failure, "notifications cannot read the home channel"),
        }
    }
    Ok(is_behind)
}

/// Stores the news before the cursor, so that a crash loses none. Returns whether blocks are left.
fn read_blocks(portal: &Portal, channel: &str) -> Outcome<bool> {
    let is_home = channel != portal.config.channel;
    let next_of = |it: &Subscriber| if is_home { it.next_home_block } else { it.next_block };
    let oldest = portal.subscribers().all().map(next_of).min();
    let Some(oldest) = oldest else { return Ok(false) };
    let cursor =
        portal.home.join(DIRECTORY).join(if is_home { HOME_CURSOR_FILE } else { CURSOR_FILE });
    let first = oldest.max(read_text(&cursor).ok().and_then(|it| it.parse().ok()).unwrap_or(0));
    let height = blocks::height(portal, channel)?;
    let end = height.min(first.saturating_add(BLOCKS_PER_ROUND));
    if end <= first {
        return Ok(false);
    }
    let found = match blocks::news_between(portal, channel, first, end - 1) {
        // A peer that joined from a snapshot never gets them.
        Err(failure) if failure.code() == Code::NoBlock.text() => {
            tracing::warn!(first, end, "notifications skip blocks that the peer does not have");
            blocks::Found::new()
        }
        found => found?,
    };
    for (patient, all) in found {
        portal.subscribers().update(&patient, |subscriber| {
            let Subscriber { next_block, next_home_block, schedule, .. } = subscriber;
            let next = if is_home { next_home_block } else { next_block };
            all.iter().filter(|it| it.0 >= *next).for_each(|it| schedule.add(it.1));
            *next = end.max(*next);
        })?;
    }
    replace_secret(&cursor, end.to_string().as_bytes())?;
    Ok(end < height)
}

/// Emergencies come first, and the operator's daily limit does not hold them back.
fn due(portal: &Portal) -> Vec<(News, Id)> {
    if !portal.can_notify() {
        return Vec::new();
    }
    let (subscribers, now) = (portal.subscribers(), now_unix_s());
    let sent: usize = subscribers.all().map(|it| it.schedule.sent_in_a_day(now)).sum();
    let left = portal.sms().notifications_a_day().saturating_sub(sent);
    let mut due =
        Vec::from_iter(subscribers.all().filter_map(|it| Some((it.schedule.due(now)?, it))));
    due.sort_by_key(|(news, it)| (Reverse(*news), it.schedule.attempts(), it.next_block));
    let emergencies = due.iter().filter(|it| it.0 == News::Emergency).count();
    due.truncate(left.max(emergencies).min(MESSAGES_PER_ROUND));
    due.into_iter().map(|(news, it)| (news, it.id.clone())).collect()
}

fn deliver(portal: &Portal, id: &Id, news: News) -> Answer<()> {
    portal.subscribers().update(id, |it| it.schedule.attempt(now_unix_s()))?;
    remove_if_closed(portal, id)?;
    if !portal.registered_person(id)?.active {
        return Ok(portal.subscribers().update(id, |it| it.schedule.discard())?);
    }
    let Some(subscriber) = portal.subscribers().get(id) else { return Ok(()) };
    let delivery =
        portal.send_text(&subscriber.phone, subscriber.language.as_deref(), Message::Notification);
    let now = now_unix_s();
    portal.subscribers().update(id, |subscriber| match delivery {
        Delivery::Sent => subscriber.schedule.delivered(news, now),
        Delivery::NumberRefused => {
            tracing::warn!("a notification was not sent, because the provider refuses its number");
            subscriber.schedule.refused(news, now);
        }
        Delivery::Failed(_) => subscriber.schedule.not_sent(now),
        Delivery::Unconfirmed(_) => {}
    })?;
    Ok(())
}

fn remove_if_closed(portal: &Portal, id: &Id) -> Outcome<()> {
    let Some(subscriber) = portal.subscribers().get(id) else { return Ok(()) };
    match portal.members.find(&subscriber.key)? {
        Some(member) if member.state == State::Revoked => portal.subscribers().remove(id),
        _ => Ok(()),
    }
}
