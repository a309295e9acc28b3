//! A circle's state as its vault must read it: with each person's status from the main channel, as the contracts have it.

use carecord_chaincode::key::split;

use crate::{
    committed::{Committed, MainChannel, read},
    consent::{inherited::AccessEnd, keys},
    ids::Id,
    model::Subject,
    status, store,
};

const MAIN_EPOCH: &str = "mainepoch";
const HOME_END: &str = "homeend";
const HOME_LINK: &str = "homelink";

/// The value under a key of a circle. Without a current copy of the main channel nobody is known, so every request is denied.
pub fn value_in_circle(
    circle: &dyn Committed,
    main: Option<&MainChannel<'_>>,
    key: &str,
) -> Option<Vec<u8>> {
    match split(key) {
        Ok(("keyref", _)) => main?.state.value(key).or_else(|| circle.value(key)),
        Ok(("subject", _)) => {
            let (entered, main) = (read::<Subject>(circle, key).ok()?, main?);
            let is_member = (main.is_member)(entered.msp.as_str());
            serde_json::to_vec(&status::current(entered, read(main.state, key).ok(), is_member))
                .ok()
        }
        Ok((MAIN_EPOCH, patient)) => main?.state.value(&keys::epoch(&Id::new(*patient.first()?)?)),
        _ => circle.value(key),
    }
}

/// A key that no ledger stores. Under it [`value_in_circle`] gives a patient's consent epoch on the main channel.
pub(super) fn main_epoch(patient: &Id) -> String {
    store::build(MAIN_EPOCH, &[patient.as_str()])
}

/// The key that a circle's vault must read on its own organisation's home channel, in place of `key`.
pub fn key_at_home(key: &str) -> Option<String> {
    let (table, ids) = split(key).ok()?;
    let id = |at: usize| Id::new(*ids.get(at)?);
    match table {
        HOME_END => Some(keys::access_end(&id(0)?, &id(1)?)),
        HOME_LINK => Some(keys::linked(&id(0)?, &id(1)?, &id(2)?)),
        _ => None,
    }
}

/// In a circle: whether the patient has ended a reader's access at home since `at`.
pub(super) fn is_ended_at_home(state: &dyn Committed, patient: &Id, reader: &Id, at: i64) -> bool {
    end_at_home(state, patient, reader).is_some_and(|end| at <= end.at)
}

pub(super) fn end_at_home(state: &dyn Committed, patient: &Id, reader: &Id) -> Option<AccessEnd> {
    read(state, &store::build(HOME_END, &[patient.as_str(), reader.as_str()])).ok()
}

/// In a circle: whether a reader is in one of the patient's groups at home.
pub(super) fn is_linked_at_home(
    state: &dyn Committed,
    patient: &Id,
    group: &Id,
    reader: &Id,
) -> bool {
    state.value(&store::build(HOME_LINK, &[patient, group, reader].map(Id::as_str))).is_some()
}
