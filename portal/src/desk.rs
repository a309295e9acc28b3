//! What the portal itself knows, and whom it tells: the way to the peers, names of staff, applicants, how the nodes fare.

mod caller;
mod directory;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use axum::Json;
use axum::extract::State as Shared;
use carecord_channel::readers::ReadPath;
use carecord_client::state::UserEntry;
use carecord_client::wallet::key_hash;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use carecord_sdk::health::calls;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use tokio::runtime::Handle;

use crate::folder::{Peer, View};
use crate::members::{Member, State};
use crate::refusal::{Answer, Refusal};
use crate::signed::{Key, Signed};
use crate::visitor::Visitor;
use crate::{Portal, demo, files};

pub(crate) use directory::{directory, display_names};

#[derive(Deserialize)]
pub(crate) struct Decide {
    key: KeyHash,
    admit: bool,
}

#[derive(Deserialize)]
pub(crate) struct Enter {
    id: Id,
    /// The circle's name.
    circle: Option<String>,
    /// In its place, the name of the other member: patients learn a circle's name only by entering it.
    with: Option<String>,
}

/// For anybody.
pub(crate) async fn network(
    Shared(portal): Shared<Arc<Portal>>,
    visitor: Visitor,
) -> Answer<Json<Value>> {
    let view = portal.folder.view();
    let each = |said: fn(&Peer) -> &str| {
        BTreeMap::from_iter(view.peers.iter().map(|(org, it)| (org, said(it))))
    };
    let mut titles = BTreeMap::new();
    for (msp_id, peer) in view.peers.iter() {
        titles.insert(
            msp_id,
            portal.display_names.get(&peer.organisation).unwrap_or(&peer.organisation),
        );
    }
    Ok(Json(json!({
        "channel": portal.config.channel,
        "organisation": view.msp_id,
        "address": portal.config.address(),
        "peers": each(|peer| &peer.address),
        "names": each(|peer| &peer.organisation),
        "titles": titles,
        "demo": demo::is_offered(&portal, &visitor),
        "roles": portal.organisation.roles(&view.session)?,
        "languages": files::languages(),
        "country": portal.sms().country(),
        "billing": portal.billing,
        "help": portal.help,
        "downtime": crate::downtime::has_reader(&portal),
        "outbox": portal.config.code_hook.is_none(),
        "now": SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64,
    })))
}

/// Somebody has themselves entered in a circle of their organisation. A caller who named its other member gets its name.
pub(crate) async fn enter(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, Enter { id, circle, with }): Signed<Enter>,
) -> Answer<Json<Option<String>>> {
    let work = move |portal: &Portal| {
        let (view, runtime) = (portal.folder.view(), Handle::current());
        let subject =
            runtime.block_on(view.ledger.call(calls::identity::get(&id))).map_err(Refusal::gone)?;
        let file = view.session.file();
        let organisation = file.name_of(subject.msp.as_str())?;
        let parent = &portal.config.channel;
        let found = match &with {
            Some(other) => file.circle(parent, [organisation, other]),
            None => file.circles(parent, organisation).find(|it| Some(&it.name) == circle.as_ref()),
        };
        let found = found.filter(|_| subject.key_hash == key.hash && subject.active).ok_or(
            Refusal::Forbidden("people enter themselves, in their organisation's circles"),
        )?;
        let by = file.registrar(&portal.config.organisation)?;
        runtime.block_on(view.session.enter(&found.name, &subject, by))?;
        Ok(Json(with.is_some().then(|| found.name.clone())))
    };
    portal.at_work(work).await
}

pub(crate) async fn applicants(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, _): Signed<IgnoredAny>,
) -> Answer<Json<Vec<Member>>> {
    let work = move |portal: &Portal| {
        portal.trusts(&key)?;
        let mut waiting = portal.members.staff()?;
        waiting.retain(|member| member.state == State::Waiting);
        waiting.sort_by_key(|member| member.since);
        Ok(Json(waiting))
    };
    portal.at_work(work).await
}

/// The registrar's browser has entered them on the ledger before, with the registrar's own key.
pub(crate) async fn decide(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, decided): Signed<Decide>,
) -> Answer<Json<()>> {
    let work = move |portal: &Portal| {
        portal.trusts(&key)?;
        let _alone = portal.members.alone();
        let found =
            portal.members.find(&decided.key)?.filter(|member| member.role != Role::Patient);
        let state = if decided.admit { State::Admitted } else { State::Refused };
        match found.ok_or(Refusal::Stranger)? {
            member if member.state == State::Waiting => {
                portal.members.keep(&Member { state, ..member })?
            }
            member if member.state == state => {}
            _ => return Err(Refusal::Forbidden("somebody has decided otherwise")),
        }
        Ok(Json(()))
    };
    portal.at_work(work).await
}

pub(crate) async fn status(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, _): Signed<IgnoredAny>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        portal.trusts(&key)?;
        Ok(Json(portal.organisation.status(&portal.folder.view().session)?))
    };
    portal.at_work(work).await
}

impl Portal {
    /// Fails unless the key is of an administrator or a registrar of this organisation.
    fn trusts(&self, key: &Key) -> Answer<()> {
        let is_trusted = user(&self.folder.view(), key).is_some_and(|user| {
            user.organisation == self.config.organisation
                && user.reader().check(ReadPath::PortalDesk).is_ok()
        });
        is_trusted
            .then_some(())
            .ok_or(Refusal::Forbidden("this is for the organisation's registrars and operators"))
    }
}

pub(crate) fn user<'a>(view: &'a View, key: &Key) -> Option<&'a UserEntry> {
    view.session.file().users.iter().find(|user| key_hash(user).is_ok_and(|hash| hash == key.hash))
}
