//! A person's status has one source: the main channel. A circle reads it from there at every call (decision 39).
//!
//! These reads are in no transaction. Both members endorse, each from its own copy, so a change counts once either of them has it.

use carecord_chaincode::{Context, ContractError};

use crate::{circle, model::Subject};

/// What `read` finds on the main channel if the call runs in a circle, and `None` on the main channel itself.
pub(crate) fn of_parent<T>(
    context: &mut Context<'_>,
    read: impl FnOnce(&mut Context<'_>) -> Result<T, ContractError>,
) -> Result<Option<T>, ContractError> {
    let Some(parent) = circle::parent(context.channel_id()).map(str::to_owned) else {
        return Ok(None);
    };
    context.on_channel(&parent, read).map(Some)
}

/// The object under a key on the main channel, if the call runs in a circle.
pub(crate) fn parent_value<T: serde::de::DeserializeOwned>(
    context: &mut Context<'_>,
    key: &str,
) -> Result<Option<T>, ContractError> {
    Ok(of_parent(context, |parent| parent.get(key))?.flatten())
}

/// A person who is entered in a circle, with the status that the main channel has for them.
///
/// `on_parent` is their registration there. `is_member` says whether their organisation still belongs to the main channel.
pub(crate) fn current(
    mut entered: Subject,
    on_parent: Option<Subject>,
    is_member: bool,
) -> Subject {
    entered.active &= is_member;
    let Some(on_parent) = on_parent else { return entered };
    entered.active &= on_parent.active && on_parent.role == entered.role;
    entered.key_hash = on_parent.key_hash;
    if let (Some(key), Some(parents)) = (&mut entered.encryption_key, on_parent.encryption_key) {
        let revoked = if key.signer == entered.key_hash {
            parents.revoked.filter(|_| parents.registration.kid == key.registration.kid)
        } else {
            // A recovery replaced the certificate key, and the encryption key was lost with it.
            Some(parents.registered)
        };
        key.revoked = key.revoked.or(revoked);
    }
    entered
}
