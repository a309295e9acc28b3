//! Where clinicians see their patients: addresses and video links, in one file for each clinician.
//!
//! The ledger holds no free text, so a slot names its location by a random id. A user who has that id gets the text.
//! A video link is a template, from which each visit gets its own room.

use std::collections::BTreeMap;
use std::path::PathBuf;

use aws_lc_rs::hmac;
use carecord_client::error::Outcome;
use carecord_health::appointments::words::Mode;
use carecord_health::ids::Id;
use serde::{Deserialize, Serialize};

use crate::Portal;
use crate::json_file::{read_or_default, write};
use crate::refusal::{Answer, Refusal};

/// Most locations of a clinician.
const LOCATIONS_MAX: usize = 100;
/// Most characters of a location.
const LOCATION_CHARS_MAX: usize = 500;
/// Stands for the room's name in a video link.
const ROOM: &str = "{room}";
const ROOM_NAME_BYTES: usize = 16;

type Locations = BTreeMap<Id, Location>;

#[derive(Deserialize, Serialize)]
pub(super) struct Location {
    mode: Mode,
    text: String,
}

#[derive(Deserialize)]
pub(super) struct Question {
    /// The clinician, who gets all of their own locations.
    of: Id,
    #[serde(default)]
    ids: Vec<Id>,
    /// Locations to add or to replace.
    #[serde(default)]
    save: Locations,
    /// The visit whose video link is wanted.
    visit: Option<Visit>,
}

#[derive(Deserialize)]
struct Visit {
    id: Id,
    patient: Id,
}

impl Location {
    fn is_shared_room(&self) -> bool {
        self.mode == Mode::Video && !self.text.contains(ROOM)
    }
}

pub(super) fn answer(
    portal: &Portal,
    caller: Option<&Id>,
    is_staff: bool,
    question: Question,
) -> Answer<Locations> {
    let Question { of, ids, save, visit } = question;
    let is_own = is_staff && caller == Some(&of);
    if !save.is_empty() {
        let refusal = Refusal::Forbidden("only a clinician can change their locations");
        return if is_own { store(portal, &of, save) } else { Err(refusal) };
    }
    let mut locations: Locations = read_or_default(&file(portal, of.as_str()))?;
    if is_own && visit.is_none() {
        return Ok(locations);
    }
    locations.retain(|id, it| ids.contains(id) && !it.is_shared_room());
    let Some(visit) = visit.filter(|it| is_own || caller == Some(&it.patient)) else {
        locations.retain(|_, it| it.mode != Mode::Video);
        return Ok(locations);
    };
    for location in locations.values_mut().filter(|it| it.mode == Mode::Video) {
        location.text = location.text.replace(ROOM, &room(portal, &of, &visit)?);
    }
    Ok(locations)
}

fn store(portal: &Portal, clinician: &Id, new: Locations) -> Answer<Locations> {
    if new.values().any(|it| !(1..=LOCATION_CHARS_MAX).contains(&it.text.chars().count())) {
        return Err(Refusal::Malformed("a location has 1 to 500 characters"));
    }
    if new.values().any(Location::is_shared_room) {
        return Err(Refusal::Malformed("a video link needs {room} in place of the room's name"));
    }
    let (_alone, path) = (portal.members.alone(), file(portal, clinician.as_str()));
    let mut locations: Locations = read_or_default(&path)?;
    locations.extend(new);
    if locations.len() > LOCATIONS_MAX {
        return Err(Refusal::TooMany("a clinician has at most 100 locations"));
    }
    write(&path, &locations)?;
    Ok(locations)
}

/// The name depends on both parties, so a third person who names the visit as their own gets another room.
fn room(portal: &Portal, clinician: &Id, visit: &Visit) -> Outcome<String> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, &room_key(portal)?);
    let tag = hmac::sign(&key, format!("{clinician} {} {}", visit.patient, visit.id).as_bytes());
    Ok(hex::encode(&tag.as_ref()[..ROOM_NAME_BYTES]))
}

fn room_key(portal: &Portal) -> Outcome<[u8; 32]> {
    let (_alone, path) = (portal.members.alone(), file(portal, "room-key"));
    if let Some(key) = read_or_default::<Option<[u8; 32]>>(&path)? {
        return Ok(key);
    }
    let key = rand::random::<[u8; 32]>();
    write(&path, &key).map(|()| key)
}

fn file(portal: &Portal, name: &str) -> PathBuf {
    portal.home.join("locations").join(format!("{name}.json"))
}
