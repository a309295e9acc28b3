//! What the portal itself knows, and whom it tells: the way to the peers, names of staff, applicants, how the nodes fare.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use axum::Json;
use axum::extract::State as Shared;
use carecord_client::contacts;
use carecord_client::state::UserEntry;
use carecord_client::wallet::{key_hash, known_id};
use carecord_health::identity::PublicSubject;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use tokio::runtime::Handle;

use crate::folder::{Peer, View};
use crate::members::{Member, State};
use crate::refusal::{Answer, Refusal};
use crate::signed::{Key, Signed};
use crate::{Portal, files};

#[derive(Deserialize)]
pub(crate) struct Decide {
    key: KeyHash,
    admit: bool,
}

#[derive(Deserialize)]
pub(crate) struct Enter {
    id: Id,
    circle: String,
}

/// For anybody.
pub(crate) async fn network(Shared(portal): Shared<Arc<Portal>>) -> Answer<Json<Value>> {
    let view = portal.folder.view();
    let each = |said: fn(&Peer) -> &str| {
        BTreeMap::from_iter(view.peers.iter().map(|(org, it)| (org, said(it))))
    };
    Ok(Json(json!({
        "channel": portal.config.channel,
        "organisation": view.msp_id,
        "address": portal.config.address(),
        "peers": each(|peer| &peer.address),
        "names": each(|peer| &peer.organisation),
        "roles": portal.organisation.roles(&view.session)?,
        "languages": files::languages(),
        "outbox": portal.config.code_hook.is_none(),
        "now": SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64,
    })))
}

/// For members: the staff that this portal knows by name, and the circles of the caller's organisation.
pub(crate) async fn directory(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, _): Signed<IgnoredAny>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let view = portal.folder.view();
        let organisation = match portal.members.find(&key.hash)? {
            Some(member) if member.state == State::Admitted => &portal.config.organisation,
            _ => &user(&view, &key).ok_or(Refusal::Stranger)?.organisation,
        };
        let circles = view.session.file().circles(&portal.config.channel, organisation);
        let circles = Vec::from_iter(
            circles.map(|it| json!({"channel": it.name, "members": it.organisations})),
        );
        Ok(Json(json!({"staff": portal.staff(&view)?, "circles": circles})))
    };
    portal.at_work(work).await
}

/// Somebody has themselves entered in a circle of their organisation.
pub(crate) async fn enter(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, Enter { id, circle }): Signed<Enter>,
) -> Answer<Json<()>> {
    let work = move |portal: &Portal| {
        let (view, runtime) = (portal.folder.view(), Handle::current());
        let subject: PublicSubject = runtime
            .block_on(view.ledger.ask("identity:Get", &[id.as_str()]))
            .map_err(Refusal::gone)?;
        let file = view.session.file();
        let organisation = file.name_of(subject.msp.as_str())?;
        let is_theirs =
            file.circles(&portal.config.channel, organisation).any(|it| it.name == circle);
        if subject.key_hash != key.hash || !subject.active || !is_theirs {
            return Err(Refusal::Forbidden(
                "people enter themselves, in their organisation's circles",
            ));
        }
        let by = file.registrar(&portal.config.organisation)?;
        Ok(Json(runtime.block_on(view.session.enter(&circle, &subject, by))?))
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
                && (user.admin || user.role.as_deref() == Some(Role::Admin.as_str()))
        });
        is_trusted
            .then_some(())
            .ok_or(Refusal::Forbidden("this is for the organisation's registrars and operators"))
    }

    /// The folder's users and contacts, and who was admitted here.
    fn staff(&self, view: &View) -> Answer<Vec<Value>> {
        let file = view.session.file();
        let users = file
            .users
            .iter()
            .filter(|user| user.role.as_ref().is_some_and(|role| role != Role::Patient.as_str()));
        let users = users.filter_map(|user| {
            Some(json!({"id": known_id(user)?, "name": user.name, "role": user.role, "org": user.msp_id}))
        });
        let admitted = self.members.staff()?.into_iter().filter(|it| it.state == State::Admitted);
        let admitted = admitted
            .map(|it| json!({"id": it.id, "name": it.name, "role": it.role, "org": view.msp_id}));
        let mut staff = Vec::from_iter(users.chain(admitted));
        // A contact may be a patient, so only those count whom the operator has named.
        let contacts = contacts::read(view.session.dir())?;
        let named =
            self.config.colleagues.iter().filter_map(|name| Some((name, contacts.get(name)?)));
        staff.extend(named.map(|(name, id)| json!({"id": id, "name": name})));
        Ok(staff)
    }
}

fn user<'a>(view: &'a View, key: &Key) -> Option<&'a UserEntry> {
    view.session.file().users.iter().find(|user| key_hash(user).is_ok_and(|hash| hash == key.hash))
}
