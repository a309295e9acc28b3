//! The committed state as a vault reads it, outside any transaction.

/// Why a wrap must not be handed out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotGranted {
    /// The payload is no evidence of an access.
    #[error("event is no evidence of an access")]
    Malformed,
    /// The attempt was denied.
    #[error("access was denied")]
    Denied,
    /// The evidence concerns another record, data key, reader or recipient key.
    #[error("evidence is for another access")]
    Other,
    /// The evidence is too old, or from the future.
    #[error("evidence has expired")]
    Expired,
    /// Consent, record, reader or key changed after the access was committed.
    #[error("access was withdrawn since")]
    Withdrawn,
    /// The access does not rest on an emergency grant that holds.
    #[error("no emergency that holds is behind the access")]
    NoEmergency,
}

/// The committed state of chaincode `health`, as the vault's own peer holds it.
pub trait Committed {
    /// The value under a key.
    fn value(&self, key: &str) -> Option<Vec<u8>>;
}

impl<F: Fn(&str) -> Option<Vec<u8>>> Committed for F {
    fn value(&self, key: &str) -> Option<Vec<u8>> {
        self(key)
    }
}

pub(crate) fn read<T: serde::de::DeserializeOwned>(
    state: &dyn Committed,
    key: &str,
) -> Result<T, NotGranted> {
    let value = state.value(key).ok_or(NotGranted::Withdrawn)?;
    serde_json::from_slice(&value).map_err(|_| NotGranted::Withdrawn)
}

/// Committed state that can be ranged over.
pub trait Ranged: Committed {
    /// Keys and values with `start <= key < end`; `None` if there are too many to tell.
    fn range(&self, start: &str, end: &str) -> Option<Vec<(String, Vec<u8>)>>;
}

/// The vault's own peer's copy of a circle's main channel.
pub struct MainChannel<'a> {
    /// The committed state of chaincode `health` there.
    pub state: &'a dyn Committed,
    /// Whether an organisation, given by its MSP id, is a member there.
    pub is_member: &'a dyn Fn(&str) -> bool,
}
