//! Who stores a wrap because they refer a patient on: for that receiver, and for what they pass on, only.

use crate::{
    access::facts::{holds, subject},
    committed::{Committed, read},
    consent::{
        self, Referral, ReferralStatus,
        decision::{Facts, in_scope},
    },
    ids::{Id, KeyHash},
    model::Record,
    state_keys,
    vocabulary::Verb,
};

/// A wrap that somebody stores under a referral.
#[derive(Debug, Clone, Copy)]
pub struct Passing<'a> {
    /// The referral.
    pub referral: &'a Id,
    /// The record.
    pub record: &'a Id,
    /// Its data key.
    pub data_key: &'a Id,
    /// For whom the wrap is.
    pub to: &'a Id,
    /// The vault's time, seconds since 1970.
    pub now: i64,
}

/// Whether a referral lets this identity store such a wrap: they made it to this receiver, neither it nor the grant behind it
/// has ended, and it covers the record's current version.
///
/// It counts from the offer on, so that the receiver can read as soon as they accept, with the sender gone.
pub fn may_pass_on(state: &dyn Committed, passing: &Passing<'_>, by: &KeyHash) -> bool {
    let Passing { referral, record, data_key, to, now } = *passing;
    let (Ok(sender), Ok(referral), Ok(record)) = (
        subject(state, by),
        read::<Referral>(state, &consent::keys::referral(referral)),
        read::<Record>(state, &state_keys::records::record(record)),
    ) else {
        return false;
    };
    let behind = match referral.status {
        ReferralStatus::Offered => {
            referral.grant.parent.as_ref().is_some_and(|parent| holds(state, parent, now))
        }
        // It ends with the one that was passed on.
        ReferralStatus::Accepted => holds(state, &referral.grant.id, now),
        ReferralStatus::Ended => false,
    };
    sender.active
        && sender.id == referral.from
        && *to == referral.to
        && behind
        && !crate::moves::vaults::is_away(state, &record.owner)
        && now < referral.grant.until
        && referral.grant.patient == record.owner
        && referral.grant.verbs.contains(&Verb::Read)
        && record.data_key == *data_key
        && in_scope(&referral.grant.scope, &Facts::from(&record))
}
