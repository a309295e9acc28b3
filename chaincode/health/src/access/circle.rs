//! A circle's state as its vault must read it: with each person's status from the main channel, as the contracts have it.

use carecord_chaincode::key::split;

use crate::{
    committed::{Committed, read},
    consent::keys,
    ids::Id,
    model::Subject,
    status, store,
};

const MAIN_EPOCH: &str = "mainepoch";

/// The vault's own peer's copy of a circle's main channel.
pub struct MainChannel<'a> {
    /// The committed state of chaincode `health` there.
    pub state: &'a dyn Committed,
    /// Whether an organisation, given by its MSP id, is a member there.
    pub is_member: &'a dyn Fn(&str) -> bool,
}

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
