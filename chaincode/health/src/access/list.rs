//! Which cards a vault hands out against a committed `records:Browse`: those of the records that the reader could open now.

use super::{
    ACCESS_SECONDS_MAX, CLOCK_SKEW, circle, epoch,
    facts::{is_of_stopped_study, subject},
    home_denials,
};
use crate::claimed_records::record_tag;
use crate::committed::{Committed, NotGranted, read};
use crate::consent::decision::{Facts, Question, Reader, decide};
use crate::consent::screening::Permitted;
use crate::ids::{Id, KeyHash, Kid};
use crate::model::Record;
use crate::records::ListAccess;
use crate::state_keys;
use crate::vocabulary::{Decision, Verb};

/// A look through a list that holds at this moment.
#[derive(Debug)]
pub struct Browsing {
    evidence: ListAccess,
    reader: Reader,
    now: i64,
}

impl Browsing {
    /// Whether a committed `ListAccess` event permits this reader with this key, and nothing was withdrawn since.
    pub fn granted(
        state: &dyn Committed,
        event: &[u8],
        (by, recipient): (&KeyHash, &Kid),
        now: i64,
    ) -> Result<Self, NotGranted> {
        let mut evidence: ListAccess =
            serde_json::from_slice(event).map_err(|_| NotGranted::Malformed)?;
        if evidence.decision != Decision::Permit {
            return Err(NotGranted::Denied);
        }
        if evidence.reader != *by {
            return Err(NotGranted::Other);
        }
        if !(-CLOCK_SKEW..ACCESS_SECONDS_MAX).contains(&now.saturating_sub(evidence.at)) {
            return Err(NotGranted::Expired);
        }
        let person = subject(state, by)?;
        let key = person.encryption_key.filter(|key| key.revoked.is_none());
        let is_own = key.is_some_and(|key| key.registration.kid == *recipient);
        if !person.active
            || !is_own
            || epoch(state, &evidence.patient, person.role)? != evidence.epoch
            || circle::is_ended_at_home(state, &evidence.patient, &person.id, evidence.at)
        {
            return Err(NotGranted::Withdrawn);
        }
        evidence.claimed.sort();
        let groups = std::mem::take(&mut evidence.groups);
        let reader = Reader { id: person.id, role: person.role, msp: person.msp, groups };
        Ok(Self { evidence, reader, now })
    }

    /// The present data key of a record, if its card may be shown.
    pub fn data_key(&self, state: &dyn Committed, id: &Id) -> Option<Id> {
        let Self { evidence: ListAccess { patient, purpose, grants, claimed, .. }, reader, now } =
            self;
        let found: Record = read(state, &state_keys::records::record(id)).ok()?;
        let mut record = Facts::from(&found);
        record.tags.extend(claimed.binary_search(id).is_ok().then(|| record_tag(&reader.msp)));
        let (verb, purpose, now) = (Verb::Read, *purpose, *now);
        let question = Question { reader, owner: patient, record: &record, verb, purpose, now };
        let verdict = decide(&question, grants);
        let permitted = Permitted { reader: &reader.id, purpose, grants: &verdict.grants };
        let waits = state.value(&state_keys::records::screening(patient)).is_some()
            && permitted.waits(&found, &mut |key| Ok(state.value(key))).ok()?;
        let is_shown = found.owner == *patient
            && state.value(&state_keys::records::withdrawn(id)).is_none()
            && !is_of_stopped_study(state, reader.role, &found.tags)
            && !waits
            && !home_denials::is_denied(state, &found, reader, self.evidence.at)
            && verdict.decision == Decision::Permit;
        is_shown.then_some(found.data_key)
    }
}
