//! A circle's state as its vault must read it: with each person's status from the main channel, as the contracts have it.

use carecord_chaincode::key::split;

use crate::{
    committed::{Committed, read},
    model::Subject,
    status,
};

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
    match split(key).map(|(object_type, _)| object_type) {
        Ok("keyref") => main?.state.value(key).or_else(|| circle.value(key)),
        Ok("subject") => {
            let (entered, main) = (read::<Subject>(circle, key).ok()?, main?);
            let is_member = (main.is_member)(entered.msp.as_str());
            serde_json::to_vec(&status::current(entered, read(main.state, key).ok(), is_member))
                .ok()
        }
        Ok("epoch") => {
            let on_main = read::<u64>(main?.state, key).unwrap_or(0);
            serde_json::to_vec(&on_main.saturating_add(read(circle, key).ok()?)).ok()
        }
        _ => circle.value(key),
    }
}
