//! Which home channels a user's polls can skip (decision 119).
//!
//! The portal asks each home channel once for all of its users who poll. It asks only when one of them needs the answer.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Instant;

use axum::Json;
use axum::extract::State as Shared;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_health::relations::{PEOPLE_MAX, Permission, Unrelated};
use carecord_sdk::health::calls;
use futures::{StreamExt, stream};
use serde::Deserialize;
use tokio::sync::Mutex;
use tokio::time::{sleep, timeout};

use crate::Portal;
use crate::folder::View;
use crate::limits::{
    PERMISSION_SECONDS, POLLING_USERS, RELATIONS_AGE, RELATIONS_AT_ONCE, RELATIONS_TIMEOUT,
};
use crate::refusal::{Answer, Refusal};
use crate::signed::Signed;

/// The channels on which one user has nothing, each with the last move that its peer knew of.
type Skippable = BTreeMap<String, String>;

/// It is locked during a round of questions, so that the users who wait share that round.
#[derive(Default)]
pub(crate) struct Polls(Mutex<Known>);

#[derive(Default)]
struct Known {
    permissions: BTreeMap<Id, Permission>,
    /// When the last round began.
    asked: Option<Instant>,
    /// The result of that round. Anybody who is not in it asks every channel.
    skippable: BTreeMap<Id, Skippable>,
}

/// The fields of a [`Permission`] that the portal does not know yet.
#[derive(Deserialize)]
pub(crate) struct Permitted {
    until: i64,
    signature: String,
}

pub(crate) async fn skippable(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, Permitted { until, signature }): Signed<Permitted>,
) -> Answer<Json<Skippable>> {
    let public_key = STANDARD.encode(&key.spki);
    let caller = Arc::clone(&portal).at_work(move |portal| portal.active_caller(&key)).await?;
    let permission = Permission { subject: caller.id.clone(), public_key, until, signature };
    // A channel calls anybody unrelated whose signature is wrong, so none may get past here.
    if !permission.is_signed(&portal.config.channel) {
        return Err(Refusal::Malformed("the permission is not signed by its user"));
    }
    let mut known = portal.polls.0.lock().await;
    known.admit(permission);
    if known.asked.is_none_or(|asked| asked.elapsed() >= RELATIONS_AGE) {
        let began = Instant::now();
        known.permissions.retain(|_, permission| is_current(permission));
        let permissions = Vec::from_iter(known.permissions.values().cloned());
        known.skippable = ask_homes(&portal.folder.view(), &permissions).await?;
        known.asked = Some(began);
    }
    Ok(Json(known.skippable.get(&caller.id).cloned().unwrap_or_default()))
}

impl Known {
    fn admit(&mut self, permission: Permission) {
        let has_room = self.permissions.len() < POLLING_USERS
            || self.permissions.contains_key(&permission.subject);
        if has_room {
            self.permissions.insert(permission.subject.clone(), permission);
        }
    }
}

/// One that lasts too long is dropped too, or a user who has left would be asked about for ever.
fn is_current(permission: &Permission) -> bool {
    (1..=PERMISSION_SECONDS).contains(&permission.until.saturating_sub(now_unix_s()))
}

/// A channel that fails or is late can be skipped by nobody.
///
/// Neither can those that the organisation holds. They are few, and news of its own patients is then never late.
async fn ask_homes(view: &View, permissions: &[Permission]) -> Outcome<BTreeMap<Id, Skippable>> {
    let mut homes = view.ledger.homes().await?;
    homes.retain(|home| !home.is_held_by(&view.msp_id));
    let mut questions = Vec::new();
    for some in permissions.chunks(PEOPLE_MAX) {
        for home in &homes {
            questions.push(ask_home(view, &home.channel, some));
        }
    }
    let answers = stream::iter(questions).buffer_unordered(RELATIONS_AT_ONCE);
    let answers: Vec<_> = answers.take_until(sleep(2 * RELATIONS_TIMEOUT)).collect().await;

    let mut skippable = BTreeMap::<Id, Skippable>::new();
    for (channel, Unrelated { people, last_move, .. }) in answers.into_iter().flatten() {
        for person in people {
            skippable.entry(person).or_default().insert(channel.clone(), last_move.clone());
        }
    }
    Ok(skippable)
}

async fn ask_home(
    view: &View,
    channel: &str,
    permissions: &[Permission],
) -> Option<(String, Unrelated)> {
    let gateway = view.ledger.0.network().gateway();
    let there = gateway.network(channel).contract(carecord_health::NAME);
    let question = calls::homes::unrelated(permissions);
    let answer = timeout(RELATIONS_TIMEOUT, Box::pin(question.send(&there))).await.ok()?.ok()?;
    Some((channel.to_owned(), answer))
}
