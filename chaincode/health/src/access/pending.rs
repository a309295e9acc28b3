//! What a vault asks the committed state about key shares that arrive before their version is committed.

use crate::{
    access::facts::subject,
    committed::{Committed, read},
    ids::{Id, KeyHash},
    model::DataKey,
    state_keys,
};

/// Whether a committed version of this record has this data key.
pub fn is_committed_key(state: &dyn Committed, record: &Id, data_key: &Id) -> bool {
    read::<DataKey>(state, &state_keys::records::data_key(data_key))
        .is_ok_and(|it| it.record == *record)
}

/// The registered person for whom this identity speaks.
pub fn person_of(state: &dyn Committed, by: &KeyHash) -> Option<Id> {
    subject(state, by).ok().map(|subject| subject.id)
}
