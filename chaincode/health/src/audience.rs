//! Who a certificate stands for, and which transactions that person is party to.
//!
//! Place in the flow: a peer asks here before it sends events or attests an audit entry (decision 0042). Everything is
//! read from the committed state of the main channel, outside any transaction.

use crate::{
    audit::Entry,
    circle,
    committed::Committed,
    ids::{Id, KeyHash},
    model::Subject,
    state_keys::identity as keys,
    vocabulary::Role,
};

/// What the names of the events of the contract `claims` begin with.
const CLAIM_EVENTS: &str = "Claim";

/// What the ledger says of a certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Holder {
    /// Nobody is registered with its key.
    Unregistered,
    /// It stands for this person, who may be suspended.
    Person(Box<Subject>),
    /// Its key was replaced, or its role or organisation differs from the registration.
    Outdated,
}

/// The holder of a certificate with this key, role and organisation.
pub fn holder(state: &dyn Committed, key: &KeyHash, role: &str, msp: &str) -> Holder {
    let Some(reference) = state.value(&keys::key_ref(key)) else { return Holder::Unregistered };
    let id = serde_json::from_slice::<Id>(&reference).ok();
    let value = id.and_then(|id| state.value(&keys::subject(&id)));
    let subject = value.and_then(|value| serde_json::from_slice::<Subject>(&value).ok());
    // A patient who moved keeps the old hospital's certificate for that hospital's bilateral channels.
    let is_current = |it: &Subject| {
        it.key_hash == *key
            && it.role.as_str() == role
            && (it.role == Role::Patient || it.msp.as_str() == msp)
    };
    subject.filter(is_current).map_or(Holder::Outdated, |it| Holder::Person(Box::new(it)))
}

/// Whether a person is party to a transaction that somebody else signed, given its event and the keys and values it wrote.
///
/// They are if it wrote their id. An insurer's active staff are also party to their organisation's claims: those that
/// name it, and all of a bilateral channel, which has only one insurer.
pub fn is_party(person: &Subject, channel: &str, event: &str, written: &[&[u8]]) -> bool {
    let wrote = |word: &str| written.iter().any(|bytes| has_word(bytes, word.as_bytes()));
    let handles_claims = person.active && person.role == Role::Insurer;
    wrote(person.id.as_str())
        || (handles_claims
            && event.starts_with(CLAIM_EVENTS)
            && (circle::parent(channel).is_some() || wrote(person.msp.as_str())))
}

/// The audit entry to attest for a caller who presents `shown`: the stored bytes, or the shortened form that its actor
/// gets of a denied attempt. `None` if `shown` is neither, so that a caller learns nothing new.
pub fn attestable(shown: &Entry, stored: &[u8]) -> Option<Vec<u8>> {
    let entry: Entry = serde_json::from_slice(stored).ok()?;
    if entry == *shown {
        return Some(stored.to_vec());
    }
    serde_json::to_vec(shown).ok().filter(|_| entry.seen_by(&shown.actor) == *shown)
}

/// Whether `word` occurs in `bytes`, and not as a part of a longer id or name.
fn has_word(bytes: &[u8], word: &[u8]) -> bool {
    let is_inside = |byte: &u8| byte.is_ascii_alphanumeric() || b".-_".contains(byte);
    bytes.split(|byte| !is_inside(byte)).any(|found| found == word)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::claims::events::CLAIM_CHANGED;
    use crate::common_events::RECORD_ACCESS;
    use crate::ids::MspId;

    fn clerk() -> Subject {
        Subject {
            id: Id::new("a".repeat(32)).unwrap(),
            role: Role::Insurer,
            msp: MspId::new("InsurerMSP").unwrap(),
            key_hash: KeyHash::new("b".repeat(64)).unwrap(),
            active: true,
            encryption_key: None,
            profile: None,
            registered: 0,
        }
    }

    #[test]
    fn an_id_inside_a_longer_hash_makes_nobody_a_party() {
        let (own, hash) = (keys::subject(&clerk().id), format!("\"{}\"", "a".repeat(64)));
        assert!(is_party(&clerk(), "care", RECORD_ACCESS, &[hash.as_bytes(), own.as_bytes()]));
        assert!(!is_party(&clerk(), "care", RECORD_ACCESS, &[hash.as_bytes()]));
    }

    #[test]
    fn an_active_clerk_is_party_to_the_claims_on_their_own_insurer() {
        let own: &[&[u8]] = &[br#"{"insurer":"InsurerMSP"}"#];
        assert!(is_party(&clerk(), "care", CLAIM_CHANGED, own));
        assert!(!is_party(
            &clerk(),
            "care",
            CLAIM_CHANGED,
            &[br#"{"insurer":"Other-InsurerMSP"}"#]
        ));
        assert!(!is_party(&clerk(), "care", RECORD_ACCESS, own));
        assert!(is_party(&clerk(), &circle::name("care", &clerk().id), CLAIM_CHANGED, &[]));
        assert!(!is_party(&Subject { active: false, ..clerk() }, "care", CLAIM_CHANGED, own));
    }

    #[test]
    fn a_replaced_key_and_another_role_or_employer_stand_for_nobody() {
        let (person, old) = (clerk(), KeyHash::new("c".repeat(64)).unwrap());
        let state = |key: &str| {
            if key == keys::subject(&person.id) {
                return serde_json::to_vec(&person).ok();
            }
            let is_known = [&old, &person.key_hash].iter().any(|it| key == keys::key_ref(it));
            serde_json::to_vec(&person.id).ok().filter(|_| is_known)
        };
        let of = |key, role, msp| holder(&state, key, role, msp);
        let (own, new) = (&person.key_hash, KeyHash::new("d".repeat(64)).unwrap());
        assert_eq!(of(own, "insurer", "InsurerMSP"), Holder::Person(Box::new(clerk())));
        assert_eq!(of(&old, "insurer", "InsurerMSP"), Holder::Outdated);
        assert_eq!(of(own, "auditor", "InsurerMSP"), Holder::Outdated);
        assert_eq!(of(own, "insurer", "OtherMSP"), Holder::Outdated);
        assert_eq!(of(&new, "insurer", "InsurerMSP"), Holder::Unregistered);
    }
}
