//! Which state tables move with a patient, and how a row's patient is known.

use bytes::Bytes;
use carecord_chaincode::{StubError, key::split};
use serde_json::Value;

use self::{
    Endorsed::{AnyTwo, Hospital},
    Place::{Field, Key, LastKey},
};
use crate::{ids::Id, store::build};

/// Where a row has an id: an attribute of its key, or a JSON pointer into its value.
#[derive(Clone, Copy)]
enum Place {
    Key(usize),
    LastKey,
    Field(&'static str),
}

/// Who must endorse a change of an imported row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Endorsed {
    Hospital,
    AnyTwo,
}

/// The tables in which an id is looked up. None means that it is the patient's own id.
type Parents = &'static [&'static str];

const PATIENT: Parents = &[];
const RECORD: Parents = &["record", "erased"];
const GRANT: Parents = &["grantref"];
const DEVICE_LINK: Parents = &["tllink"];

/// The tables that move. [`super::walk`] must reach each of them.
fn moved(table: &str) -> Option<(Place, Parents, Endorsed)> {
    Some(match table {
        "epoch" | "extraepoch" | "empreset" | "grant" | "ended" | "request" | "linked"
        | "accessend" | "guardian" | "agreement" | "sharing" | "revokedincircles" | "contacts"
        | "recovery" | "recovered" | "confirmed" | "proposer" | "closure" | "accountlinks"
        | "refiled" | "screening" => (Key(0), PATIENT, Hospital),
        "owned" | "tlof" | "approval" | "approvalpart" => (Key(0), PATIENT, AnyTwo),
        "approvalqueue" => (Key(2), PATIENT, AnyTwo),
        "links" | "ward" => (Key(1), PATIENT, Hospital),
        "granted" | "trail" => (Key(1), PATIENT, AnyTwo),
        "record" | "erased" => (Field("/owner"), PATIENT, Hospital),
        "emergency" | "mandate" | "link" | "tllink" => (Field("/patient"), PATIENT, Hospital),
        "grantref" | "studydata" => (Field("/patient"), PATIENT, AnyTwo),
        "referral" => (Field("/grant/patient"), PATIENT, Hospital),
        "requestref" => (Field("/0"), PATIENT, AnyTwo),
        "derived" | "withdrawn" | "retention" | "screened" => (Key(0), RECORD, Hospital),
        "version" | "legalhold" => (Key(0), RECORD, AnyTwo),
        "datakey" => (Field("/record"), RECORD, AnyTwo),
        "givenunder" | "revokedwithouthome" => (Key(0), GRANT, Hospital),
        "passed" => (Key(0), GRANT, AnyTwo),
        "referred" => (LastKey, &["referral"], AnyTwo),
        "emopen" => (Key(1), &["emergency"], AnyTwo),
        "mandated" => (Key(1), &["mandate"], AnyTwo),
        "tltip" | "tllimit" | "tlbatch" | "tlalerts" => (Key(0), DEVICE_LINK, AnyTwo),
        "tlerased" => (Key(0), DEVICE_LINK, Hospital),
        "tlalert" => (Field("/link"), DEVICE_LINK, AnyTwo),
        "tlrule" => (Field("/rule/link"), DEVICE_LINK, AnyTwo),
        "tldevice" => (Field(""), DEVICE_LINK, AnyTwo),
        _ => return None,
    })
}

pub(super) fn table(key: &str) -> &str {
    key.split('\0').nth(1).unwrap_or_default()
}

/// Whether a key is in a table that moves. The audit logs of staff and of organisations stay.
pub(super) fn moves(key: &str) -> bool {
    match table(key) {
        "trail" => key.starts_with("\0trail\0p\0") || crate::audit::is_secret(key),
        table => moved(table).is_some(),
    }
}

pub(super) fn needs_hospital(key: &str) -> bool {
    moved(table(key)).is_some_and(|(.., endorsed)| endorsed == Hospital)
}

/// Whether the main channel's row still counts after a move, because circles and claims depend on it.
pub(super) fn also_stays_on_main(key: &str) -> bool {
    matches!(table(key), "epoch" | "accessend" | "revokedincircles" | "withdrawn")
}

/// Whether a key can pass from one patient to another, as a device does.
pub(super) fn is_reusable(key: &str) -> bool {
    table(key) == "tldevice"
}

/// The patient with whom a row moves. `read` returns the value of another key.
pub(super) fn owner(
    key: &str,
    value: &[u8],
    read: &mut dyn FnMut(&str) -> Result<Option<Bytes>, StubError>,
) -> Result<Option<Id>, StubError> {
    let Some((place, parents, _)) = moved(table(key)).filter(|_| moves(key)) else {
        return Ok(None);
    };
    let Some(id) = place.id(key, value) else { return Ok(None) };
    for parent in parents {
        let key = build(parent, &[id.as_str()]);
        if let Some(value) = read(&key)? {
            return owner(&key, &value, read);
        }
    }
    Ok(parents.is_empty().then_some(id))
}

impl Place {
    fn id(self, key: &str, value: &[u8]) -> Option<Id> {
        match self {
            Key(at) => Id::new(*split(key).ok()?.1.get(at)?),
            LastKey => Id::new(*split(key).ok()?.1.last()?),
            Field(at) => {
                Id::new(serde_json::from_slice::<Value>(value).ok()?.pointer(at)?.as_str()?)
            }
        }
    }
}

#[cfg(test)]
mod tests;
