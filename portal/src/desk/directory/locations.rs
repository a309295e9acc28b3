//! Where clinicians see their patients: addresses and video links, in one file for each clinician.
//!
//! The ledger holds no free text, so a slot names its location by a random id. A user who has that id gets the text.

use std::collections::BTreeMap;
use std::path::Path;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{read_text, replace_secret};
use carecord_health::appointments::words::Mode;
use carecord_health::ids::Id;
use serde::{Deserialize, Serialize};

use crate::Portal;
use crate::refusal::{Answer, Refusal};

/// Most locations of a clinician.
const LOCATIONS_MAX: usize = 100;
/// Most characters of a location.
const LOCATION_CHARS_MAX: usize = 500;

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
}

/// `staff` is the caller's id, unless they are a patient.
pub(super) fn answer(portal: &Portal, staff: Option<&Id>, question: Question) -> Answer<Locations> {
    let Question { of, ids, save } = question;
    let (folder, is_own) = (portal.home.join("locations"), staff == Some(&of));
    let path = folder.join(format!("{of}.json"));
    if save.is_empty() {
        let mut locations = read(&path)?;
        locations.retain(|id, _| is_own || ids.contains(id));
        return Ok(locations);
    }
    if !is_own {
        return Err(Refusal::Forbidden("only a clinician can change their locations"));
    }
    if save.values().any(|it| !(1..=LOCATION_CHARS_MAX).contains(&it.text.chars().count())) {
        return Err(Refusal::Malformed("a location has 1 to 500 characters"));
    }
    let _alone = portal.members.alone();
    let mut locations = read(&path)?;
    locations.extend(save);
    if locations.len() > LOCATIONS_MAX {
        return Err(Refusal::TooMany("a clinician has at most 100 locations"));
    }
    std::fs::create_dir_all(&folder).map_err(|error| Failure::file(&folder, &error))?;
    replace_secret(&path, &serde_json::to_vec(&locations).expect("it is plain data"))?;
    Ok(locations)
}

fn read(path: &Path) -> Outcome<Locations> {
    if !path.try_exists().map_err(|error| Failure::file(path, &error))? {
        return Ok(Locations::new());
    }
    serde_json::from_str(&read_text(path)?)
        .map_err(|error| Failure::new(Code::File, error).at(path.display()))
}
