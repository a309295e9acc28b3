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
    let (_, ids) = split(key).ok().filter(|(table, _)| *table == HOME_END)?;
    Some(keys::access_end(&Id::new(*ids.first()?)?, &Id::new(*ids.get(1)?)?))
}

/// In a circle: whether the patient has ended a reader's access at home since `at`.
pub(super) fn is_ended_at_home(state: &dyn Committed, patient: &Id, reader: &Id, at: i64) -> bool {
    let key = store::build(HOME_END, &[patient.as_str(), reader.as_str()]);
    read::<AccessEnd>(state, &key).is_ok_and(|end| at <= end.at)
}
