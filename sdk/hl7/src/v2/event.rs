//! What one message says about one patient, and the order in which that happened.

use std::collections::BTreeSet;

use super::message::Message;
use super::segment::Segment;
use super::subject::Subject;
use crate::fhir::{self, first};
use crate::time::{self, Clock};
use crate::{Identifier, Settings};

pub(super) struct Event<'a> {
    /// The position of its message among those received.
    pub(super) arrival: usize,
    /// The segments before the first PID.
    pub(super) head: &'a [Segment],
    /// Its PID segment, and those up to the next one.
    pub(super) body: &'a [Segment],
    pub(super) subject: Subject,
    /// The id of its record number's Patient. The ids of what it creates depend on that, so a merge changes none.
    pub(super) registration: String,
    /// MSH-9, such as `ADT` and `A01`.
    pub(super) kind: String,
    pub(super) trigger: String,
    pub(super) sender: String,
    /// When it was recorded, as the message writes it.
    pub(super) time: String,
    pub(super) rank: Option<i64>,
    pub(super) clock: Clock<'a>,
}

/// The events by their own times, each once. A message that is sent again may have a new MSH segment.
pub(super) fn in_order<'a>(messages: &[&'a Message], settings: &'a Settings) -> Vec<Event<'a>> {
    let mut events = Vec::new();
    for (arrival, message) in messages.iter().enumerate() {
        let head =
            message.segments.split(|segment| segment.name() == "PID").next().unwrap_or_default();
        for subject in message.subjects() {
            events.push(Event::new(arrival, (message, head), subject, settings));
        }
    }
    // A message without a usable time follows those that arrived before it.
    let mut latest = None;
    for event in &mut events {
        event.rank = event.rank.or(latest);
        latest = latest.max(event.rank);
    }
    events.sort_by_cached_key(|event| {
        (event.rank, event.clock.rank(&event.head[0].get(7)).unwrap_or(i64::MAX), event.arrival)
    });
    let mut seen = BTreeSet::new();
    events.retain(|event| seen.insert(event.fingerprint()));
    events
}

impl<'a> Event<'a> {
    fn new(
        arrival: usize,
        (message, head): (&'a Message, &'a [Segment]),
        subject: Subject,
        settings: &'a Settings,
    ) -> Self {
        let header = message.header();
        let clock = Clock::new(&header.get(7), settings);
        let evn = head.iter().find(|segment| segment.name() == "EVN");
        let of_evn = |field: usize| evn.map(|segment| segment.get(field)).unwrap_or_default();
        let times = [of_evn(2), header.get(7)];
        let time = times.into_iter().find(|time| time::date(time).is_some()).unwrap_or_default();
        Self {
            arrival,
            head,
            body: &message.segments[subject.segments.clone()],
            registration: subject.number.patient_id(),
            subject,
            kind: code(&header.get(9)),
            trigger: code(&first([header.field(9).get(2), of_evn(1)])),
            sender: format!("{} {}", header.get(3), header.get(4)),
            rank: clock.rank(&time),
            time,
            clock,
        }
    }

    /// Puts another record number in the place of its own.
    pub(super) fn file_under(&mut self, number: &Identifier) {
        let earlier = std::mem::replace(&mut self.subject.number, number.clone());
        self.subject.identifiers.retain(|identifier| ![&earlier, number].contains(&identifier));
        self.subject.identifiers.insert(0, number.clone());
        self.registration = number.patient_id();
    }

    pub(super) fn segment(&self, name: &str) -> Option<&'a Segment> {
        self.body.iter().find(|segment| segment.name() == name)
    }

    pub(super) fn all(&self, name: &'static str) -> impl Iterator<Item = &'a Segment> + use<'a> {
        self.body.iter().filter(move |segment| segment.name() == name)
    }

    /// When it was recorded, as a FHIR `dateTime`.
    pub(super) fn recorded(&self) -> Option<String> {
        self.clock.date_time(&self.time)
    }

    fn fingerprint(&self) -> String {
        let mut parts = vec![self.sender.as_str(), &self.kind, &self.trigger, &self.time];
        parts.extend(self.head[1..].iter().chain(self.body).map(|segment| segment.line.as_str()));
        fhir::id(&parts)
    }
}

/// Reports name these codes, so anything but a code is left out.
fn code(text: &str) -> String {
    let is_code = text.len() == 3 && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
    if is_code { text.to_uppercase() } else { "???".to_owned() }
}
