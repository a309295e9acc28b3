//! The systems and hospitals behind a chart, and how current each of them is.

use std::collections::BTreeMap;
use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_health::records::Feed;
use carecord_sdk::fhir::date::date_time;
use serde::Serialize;

use super::patient::is_replaced;
use super::{Item, Missing, Reason, Role, Sheet};
use crate::resource::texts;
pub(crate) use crate::tables::DEPARTED;
use crate::tables::STALE_S;

/// What the ledger says of each synchronised system, by its writer and its name.
pub(crate) type Feeds = BTreeMap<(Id, String), Feed>;

#[derive(Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
enum State {
    Current,
    Stale,
    Ended,
    /// Nothing says that it is kept up to date.
    Static,
}

/// One synchronised system, or all other records of one hospital.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Origin {
    organisation: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    system: String,
    state: State,
    /// Up to when the system was read, or else when its newest record was stored.
    as_of: String,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    merged: bool,
    pub(crate) text: String,
    #[serde(skip)]
    newest: Arc<Sheet>,
}

/// By organisation and system.
pub(super) fn origins(
    sheets: &[&Arc<Sheet>],
    registrations: &[Item],
    notices: &[Item],
    (feeds, now): (&Feeds, i64),
) -> Vec<Origin> {
    let key = |it: &Sheet| (it.author.org.clone(), it.system().unwrap_or_default().to_owned());
    let mut newest = BTreeMap::<_, &Arc<Sheet>>::new();
    for sheet in sheets.iter().filter(|it| it.author.role == Role::Practitioner) {
        let kept = newest.entry(key(sheet)).or_insert(sheet);
        if sheet.stored >= kept.stored {
            *kept = sheet;
        }
    }
    let replaced = registrations.iter().filter(|it| is_replaced(&it.value));
    let merged = Vec::from_iter(replaced.filter_map(|it| it.sheet.as_deref()).map(key));
    let departed = notices.iter().filter(|it| texts(&it.value, "issue.code").contains(&DEPARTED));
    let departed = Vec::from_iter(departed.filter_map(|it| it.sheet.as_deref()).map(key));
    let origin = |(own, sheet): ((String, String), &Arc<Sheet>)| {
        let feed = feeds.get(&(sheet.record.author.clone(), own.1.clone()));
        let feed = feed.map(|it| Feed { ended: it.ended || departed.contains(&own), ..*it });
        Origin::new(sheet, feed.as_ref(), merged.contains(&own), now)
    };
    newest.into_iter().map(origin).collect()
}

impl Origin {
    fn new(newest: &Arc<Sheet>, feed: Option<&Feed>, merged: bool, now: i64) -> Self {
        let (state, second) = match feed {
            None => (State::Static, newest.stored),
            Some(feed) if feed.ended => (State::Ended, newest.stored),
            Some(feed) => match feed.read.unwrap_or(newest.stored) {
                read if now.saturating_sub(read) > STALE_S => (State::Stale, read),
                read => (State::Current, read),
            },
        };
        let (organisation, system) = (&newest.author.org, newest.system().unwrap_or_default());
        let as_of = date_time(second).unwrap_or_default();
        let (day, time) =
            (as_of.get(..10).unwrap_or_default(), as_of.get(11..16).unwrap_or_default());
        let name = if system.is_empty() {
            organisation.clone()
        } else {
            format!("{organisation} ({system})")
        };
        let sentence = match state {
            State::Current => format!("{name} was read up to {day} {time} UTC."),
            State::Stale => {
                format!("{name} has not been read since {day}. Later changes are missing.")
            }
            State::Ended => {
                format!("{name} no longer updates this chart. Changes after {day} may be missing.")
            }
            State::Static => format!("{name} last stored a record on {day}."),
        };
        let merge =
            if merged { " It has merged several registrations of the patient." } else { "" };
        Self {
            organisation: organisation.clone(),
            system: system.to_owned(),
            state,
            text: sentence + merge,
            as_of,
            merged,
            newest: Arc::clone(newest),
        }
    }

    /// A system that has stopped must not look current.
    pub(super) fn gap(&self) -> Option<Missing> {
        self.is_gap().then(|| Missing::new(&self.newest, Reason::Outdated, self.text.clone(), &[]))
    }

    pub(crate) fn is_gap(&self) -> bool {
        matches!(self.state, State::Stale | State::Ended)
    }
}
