//! The patients of a message. An identifier includes its authority, and only a record number says who a message is about.

use std::ops::Range;

use super::message::Message;
use super::segment::{Field, Segment};
use crate::Identifier;
use crate::fhir::{self, first};

/// The identifier types of a record number.
const RECORD_NUMBER_TYPES: [&str; 2] = ["MR", "MRN"];
/// The types of numbers that a visit or a family can share: account, visit, social security, member and subscriber.
const OTHER_TYPES: [&str; 5] = ["AN", "VN", "SS", "MB", "SN"];
/// Most identifiers that are read from one field.
const IDENTIFIERS_MAX: usize = 32;

/// One PID segment, and what follows it up to the next.
pub struct Subject {
    /// The record number under which the message is filed.
    pub number: Identifier,
    /// All identifiers in PID-3 and PID-2, that number included.
    pub identifiers: Vec<Identifier>,
    /// The record numbers in its MRG segments.
    pub prior: Vec<Identifier>,
    /// The other identifiers that are typed as record numbers.
    pub(super) other_numbers: Vec<Identifier>,
    pub(super) segments: Range<usize>,
}

impl Message {
    /// The patients that have an identifier.
    pub fn subjects(&self) -> Vec<Subject> {
        let is_pid = |at: &usize| self.segments[*at].name() == "PID";
        let mut starts = Vec::from_iter((0..self.segments.len()).filter(is_pid));
        starts.push(self.segments.len());
        starts.windows(2).filter_map(|range| self.subject(range[0]..range[1])).collect()
    }

    /// Whether it has a PID segment without an identifier, or clinical content without any PID segment.
    pub fn lacks_patient(&self) -> bool {
        let count =
            |name: &str| self.segments.iter().filter(|segment| segment.name() == name).count();
        let has_content = ["OBX", "AL1", "IAM", "DG1", "TXA"].iter().any(|name| count(name) > 0);
        self.subjects().len() < count("PID").max(has_content.into())
    }

    fn subject(&self, segments: Range<usize>) -> Option<Subject> {
        let header = self.header();
        let sender =
            first([authority(header.field(4)), authority(header.field(3)), "unnamed".to_owned()]);
        let pid = &self.segments[segments.start];
        let own = [identifiers(pid, 3, &sender), identifiers(pid, 2, &sender)].concat();
        let number = record_number(&own)?.clone();
        let mut prior = Vec::new();
        for merge in
            self.segments[segments.clone()].iter().filter(|segment| segment.name() == "MRG")
        {
            // Without an authority or a type, the retired number is of the same kind as the surviving one.
            let retired =
                [identifiers(merge, 1, &number.system), identifiers(merge, 4, &number.system)]
                    .concat();
            let alike = Vec::from_iter(retired.iter().filter_map(|(id, kind)| {
                let is_untyped =
                    kind.is_empty() && number.system.starts_with(&format!("{}:", id.system));
                let is_alike = id.system == number.system || is_untyped;
                // Under an OID, an account number has the same system as a record number.
                (is_alike && !OTHER_TYPES.contains(&kind.as_str()))
                    .then(|| Identifier { system: number.system.clone(), value: id.value.clone() })
            }));
            prior.extend(record_number(&retired).filter(|_| alike.is_empty()).cloned());
            prior.extend(alike);
        }
        let mut subject =
            Subject { number, identifiers: Vec::new(), prior, other_numbers: Vec::new(), segments };
        for (identifier, kind) in own {
            if subject.identifiers.contains(&identifier) {
                continue;
            }
            if RECORD_NUMBER_TYPES.contains(&kind.as_str()) && identifier != subject.number {
                subject.other_numbers.push(identifier.clone());
            }
            subject.identifiers.push(identifier);
        }
        Some(subject)
    }
}

impl Subject {
    /// The record numbers whose messages must be folded together with this one.
    pub fn related(&self) -> Vec<Identifier> {
        [&self.number].into_iter().chain(&self.prior).chain(&self.other_numbers).cloned().collect()
    }
}

fn record_number(identifiers: &[(Identifier, String)]) -> Option<&Identifier> {
    let of_type =
        |types: &[&str]| identifiers.iter().find(|(_, kind)| types.contains(&kind.as_str()));
    let may_be_one = || identifiers.iter().find(|(_, kind)| !OTHER_TYPES.contains(&kind.as_str()));
    let found =
        of_type(&RECORD_NUMBER_TYPES).or_else(|| of_type(&["PI", "PT"])).or_else(may_be_one);
    found.or_else(|| identifiers.first()).map(|(identifier, _)| identifier)
}

/// Each with its type. One authority can give the same digits as a record number and as an account number, so any type but
/// that of a record number is a part of the system.
fn identifiers(segment: &Segment, field: usize, default: &str) -> Vec<(Identifier, String)> {
    let mut all = Vec::new();
    for cx in segment.field(field).repetitions().take(IDENTIFIERS_MAX) {
        let assigner = cx.component(4);
        let mut system =
            fhir::uri(&first([&assigner.subcomponent(1), &assigner.subcomponent(2), default]));
        let kind = cx.get(5).to_uppercase();
        let is_plain = kind.is_empty() || RECORD_NUMBER_TYPES.contains(&kind.as_str());
        let suffix = format!(":{}", fhir::percent_encoded(&kind));
        if !is_plain && system.starts_with("urn:hl7:") && !system.ends_with(&suffix) {
            system.push_str(&suffix);
        }
        all.extend(Identifier::new(system, &cx.get(1)).map(|identifier| (identifier, kind)));
    }
    all
}

fn authority(field: Field<'_>) -> String {
    first([field.get(1), field.get(2)])
}
