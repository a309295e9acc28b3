//! Whether the audit log calls an access the passing on of a key.
//!
//! Whoever has a key can also read, so the caller's word is not enough. The ledger must show a reason to pass this key on.

use carecord_chaincode::{Context, ContractError};

use crate::{
    consent::{
        self, Referral, ReferralStatus,
        decision::{Facts, in_scope},
    },
    identity::Guardian,
    ids::Id,
    model::{Record, Subject},
    office, state_keys,
};

/// For how long after a referral its sender's accesses can count as passing on keys: one hour.
const AFTER_REFERRAL_SECONDS: i64 = 3600;

/// What the caller says that they want a key for.
#[derive(Clone, Copy)]
pub(super) enum Intent<'a> {
    Read,
    Pass { referral: Option<&'a Id> },
}

impl Intent<'_> {
    pub(super) fn is_passing(
        self,
        context: &mut Context<'_>,
        caller: &Subject,
        record: &Record,
    ) -> Result<bool, ContractError> {
        let now = context.now();
        Ok(match self {
            Self::Read => false,
            Self::Pass { referral: Some(id) } => {
                context.peek(&consent::keys::referral(id))?.is_some_and(|it: Referral| {
                    it.from == caller.id
                        && it.status != ReferralStatus::Ended
                        && it.grant.patient == record.owner
                        && in_scope(&it.grant.scope, &Facts::from(record))
                        && now.saturating_sub(it.grant.created) < AFTER_REFERRAL_SECONDS
                })
            }
            Self::Pass { referral: None } => {
                let guardianship = state_keys::identity::guardian(&record.owner, &caller.id);
                caller.id == record.owner
                    || context.peek(&guardianship)?.is_some_and(|it: Guardian| it.holds(now))
                    || office::current_author(context, record)?.id == caller.id
            }
        })
    }
}
