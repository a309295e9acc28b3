//! Names of staff and of bilateral channels, as far as the table of readers gives them to the caller.
//!
//! Anybody with a telephone can become a patient, so patients get no lists: only the names behind ids that they have,
//! the few people whose name they type, and the channels in which they or their linked accounts are registered.

mod locations;

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use axum::Json;
use axum::extract::State as Shared;
use carecord_chaincode::codes::ROLE;
use carecord_channel::readers::{Access, ReadPath, Reader};
use carecord_client::codes::Code;
use carecord_client::contacts;
use carecord_client::error::{Exit, Failure, Outcome};
use carecord_client::state::read_text;
use carecord_client::wallet::known_id;
use carecord_health::error::ABSENT;
use carecord_health::identity::PublicSubject;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::calls;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::runtime::Handle;

use super::user;
use crate::Portal;
use crate::folder::View;
use crate::ledger::Ledger;
use crate::members::State;
use crate::refusal::{Answer, Refusal};
use crate::signed::{Key, Signed};

/// Most people that a patient's search finds; a search that matches more finds nobody.
const MATCHES_MAX: usize = 5;
const ENDED: Refusal = Refusal::Forbidden("this account is suspended, or its key was replaced");

/// Which names a patient wants; everybody else gets all of them.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Wanted {
    ids: Vec<Id>,
    /// Whole words of a name.
    search: String,
    /// Leaves the bilateral channels out of a patient's answer, which saves a query in each.
    #[serde(rename = "namesOnly")]
    names_only: bool,
    /// Asks for a clinician's locations instead of names.
    locations: Option<locations::Question>,
}

#[derive(Serialize)]
struct Colleague {
    id: Id,
    name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    role: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    org: Option<String>,
}

struct Caller<'a> {
    organisation: &'a str,
    reader: Reader,
    id: Option<Id>,
}

pub(crate) async fn directory(
    Shared(portal): Shared<Arc<Portal>>,
    Signed(key, wanted): Signed<Option<Wanted>>,
) -> Answer<Json<Value>> {
    let work = move |portal: &Portal| {
        let (view, wanted) = (portal.folder.view(), wanted.unwrap_or_default());
        let caller = caller(portal, &view, &key)?;
        let access = |path| caller.reader.check(path).map_err(|_| ENDED);
        if let Some(question) = wanted.locations {
            let is_staff = access(ReadPath::StaffNames)? == Access::Full;
            let found = locations::answer(portal, caller.id.as_ref(), is_staff, question)?;
            return Ok(Json(json!({"locations": found})));
        }
        let mut staff = staff(portal, &view)?;
        if access(ReadPath::StaffNames)? == Access::Limited {
            staff = narrowed(staff, &wanted);
        }
        let has_all = access(ReadPath::CircleNames)? == Access::Full;
        let mut circles = Vec::new();
        let mut partners = Vec::new();
        let mut is_incomplete = false;
        let duplicates = OnceCell::new();
        for circle in view.session.file().circles(&portal.config.channel, caller.organisation) {
            partners.extend(circle.organisations.iter().filter(|it| *it != caller.organisation));
            let is_listed = match &caller.id {
                Some(id) if !has_all && !wanted.names_only => {
                    let duplicates = || duplicates.get_or_init(|| duplicates_of(&view.ledger, id));
                    is_in_circle(portal, &view, &circle.name, id, duplicates)
                }
                _ => Ok(has_all),
            };
            is_incomplete |= is_listed.is_err();
            if is_listed.unwrap_or(false) {
                circles.push(json!({"channel": circle.name, "members": circle.organisations}));
            }
        }
        Ok(Json(json!({
            "staff": staff, "circles": circles, "partners": partners, "incomplete": is_incomplete,
        })))
    };
    portal.at_work(work).await
}

/// An admitted member or a user of the network directory, with their status on the main channel.
fn caller<'a>(portal: &'a Portal, view: &'a View, key: &Key) -> Answer<Caller<'a>> {
    let (organisation, reader, id) = match portal.members.find(&key.hash)? {
        Some(member) if member.state == State::Admitted => {
            let reader = Reader::of_role(Some(member.role.as_str()));
            (&portal.config.organisation, reader, Some(member.id))
        }
        _ => {
            let user = user(view, key).ok_or(Refusal::Stranger)?;
            (&user.organisation, user.reader(), known_id(user))
        }
    };
    let person = id.as_ref().filter(|_| reader.is_person());
    let reader = match person.map(|id| main_registration(portal, view, id)).transpose()?.flatten() {
        Some(subject) if subject.key_hash != key.hash => Reader::Unverified,
        Some(subject) if !subject.active => Reader::Suspended,
        _ => reader,
    };
    Ok(Caller { organisation, reader, id })
}

fn registration(ledger: &Ledger, id: &Id) -> Outcome<Option<PublicSubject>> {
    match Handle::current().block_on(ledger.call(calls::identity::get(id))) {
        Err(failure) if failure.is(ABSENT) => Ok(None),
        found => found.map(Some),
    }
}

/// Other members are asked only while the own peers are down. A patient then needs the names to revoke a permit.
fn main_registration(portal: &Portal, view: &View, id: &Id) -> Outcome<Option<PublicSubject>> {
    let registrar = view.session.file().registrar(&portal.config.organisation)?;
    let mut found = registration(&view.ledger, id);
    for (_, peer) in view.peers.iter().filter(|(msp_id, _)| **msp_id != view.msp_id) {
        if !found.as_ref().is_err_and(|it| it.kind() == Exit::Unreachable) {
            break;
        }
        let gateway = view.session.gateway_of(&peer.organisation, registrar)?;
        found = registration(&Ledger::at(&gateway, &portal.config.channel), id);
    }
    found
}

/// A linked account's bills stay in its circles, where the account that is kept may never have been.
fn is_in_circle<'a>(
    portal: &Portal,
    view: &View,
    circle: &str,
    id: &Id,
    duplicates: impl FnOnce() -> &'a Outcome<Vec<Id>>,
) -> Outcome<bool> {
    if registration_in(portal, view, circle, id)?.is_some() {
        return Ok(true);
    }
    for duplicate in duplicates().as_ref().map_err(Failure::clone)? {
        if registration_in(portal, view, circle, duplicate)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

fn duplicates_of(ledger: &Ledger, id: &Id) -> Outcome<Vec<Id>> {
    // This is no patient of the hospital, or the peer's release does not tell a registrar.
    let without_account = [ABSENT.id, ROLE.id, NO_SUCH_FUNCTION];
    match Handle::current().block_on(ledger.call(calls::office::account(id))) {
        Err(failure) if without_account.contains(&failure.code()) => Ok(Vec::new()),
        found => found.map(|account| account.duplicates),
    }
}

fn registration_in(
    portal: &Portal,
    view: &View,
    circle: &str,
    id: &Id,
) -> Outcome<Option<PublicSubject>> {
    let (file, organisation) = (view.session.file(), &portal.config.organisation);
    // Only the organisation's own peers are asked, so that no insurer learns who uses the portal.
    let gateway = view.session.gateway_of(organisation, file.registrar(organisation)?)?;
    registration(&Ledger::at(&gateway, circle), id)
}

/// The network directory's users and contacts, and those who were admitted here.
fn staff(portal: &Portal, view: &View) -> Answer<Vec<Colleague>> {
    let users = view.session.file().users.iter();
    let users =
        users.filter(|user| user.role.as_ref().is_some_and(|role| role != Role::Patient.as_str()));
    let names = display_names(&portal.home)?;
    let users = users.filter_map(|user| {
        let name = names.get(&user.name).unwrap_or(&user.name).clone();
        let (role, org) = (user.role.clone(), Some(user.msp_id.clone()));
        Some(Colleague { id: known_id(user)?, name, role, org })
    });
    let admitted = portal.members.staff()?.into_iter().filter(|it| it.state == State::Admitted);
    let admitted = admitted.map(|it| Colleague {
        id: it.id,
        name: it.name.unwrap_or_default(),
        role: Some(it.role.as_str().to_owned()),
        org: Some(view.msp_id.clone()),
    });
    // A contact may be a patient, so only those count whom the operator has named.
    let contacts = contacts::read(view.session.dir())?;
    let named = portal.config.colleagues.iter().filter_map(|name| {
        Some(Colleague {
            id: contacts.get(name)?.clone(),
            name: name.clone(),
            role: None,
            org: None,
        })
    });
    Ok(users.chain(admitted).chain(named).collect())
}

/// The optional `names.toml`, which gives users and organisations of the network directory their full names.
pub(crate) fn display_names(home: &Path) -> Outcome<BTreeMap<String, String>> {
    let path = home.join("names.toml");
    if !path.exists() {
        return Ok(BTreeMap::new());
    }
    toml::from_str(&read_text(&path)?)
        .map_err(|error| Failure::new(Code::File, error).at(path.display()))
}

fn narrowed(mut staff: Vec<Colleague>, wanted: &Wanted) -> Vec<Colleague> {
    let is_found = |it: &Colleague| matches(&it.name, &wanted.search);
    let is_specific = staff.iter().filter(|it| is_found(it)).count() <= MATCHES_MAX;
    staff.retain(|it| wanted.ids.contains(&it.id) || (is_specific && is_found(it)));
    staff
}

/// Whether each word of `search` is a word of `name`, in any case and order.
fn matches(name: &str, search: &str) -> bool {
    let words = |text: &str| {
        let words = text.split(|it: char| it.is_whitespace() || it == ',' || it == '.');
        Vec::from_iter(words.filter(|word| !word.is_empty()).map(str::to_lowercase))
    };
    let (name, search) = (words(name), words(search));
    !search.is_empty() && search.iter().all(|word| name.contains(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_search_finds_whole_words_of_few_people() {
        let found = |search: &str| {
            let staff = (0..=MATCHES_MAX).map(|number| Colleague {
                id: Id::new(format!("{number:032}")).unwrap(),
                name: format!("Dr. Ärztin{number}, MD"),
                role: None,
                org: None,
            });
            narrowed(staff.collect(), &Wanted { search: search.to_owned(), ..Wanted::default() })
                .len()
        };
        assert_eq!(["ärztin2", "md ÄRZTIN2", "Dr. Ärztin2, MD"].map(found), [1; 3]);
        assert_eq!(["", " . ", "ärzt", "Dr.", "ärztin2 ärztin3"].map(found), [0; 5]);
    }
}
