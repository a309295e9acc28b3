//! Rewards: who needs a fact checked pays the organisations that check it.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError, codes, json_object};

use super::{Attestation, attestations, practitioner};
use crate::{
    common_events::{VERIFICATION_CHANGED, VerificationChange},
    error,
    identity::directory::fact::Fact,
    ids::{Commitment, Id},
    person, policy,
    state_keys::identity as keys,
    token::{
        account::{Account, Purpose},
        amount::Amount,
        book::{Book, Money},
        words::Currency,
    },
};

json_object! {
    /// A fact to be checked for a reward.
    pub struct NewVerification {
        /// Chosen by the client.
        pub id: Id,
        /// About whom.
        pub provider: Id,
        /// Which fact.
        pub fact: Fact,
        /// How much CARE is shared.
        pub amount: Amount,
        /// Until when organisations can earn it, seconds since 1970.
        pub until: i64,
    }
}

json_object! {
    /// A reward that waits, or was shared.
    pub struct Verification {
        /// Its id.
        pub id: Id,
        /// Who pays.
        pub by: Id,
        /// About whom.
        pub provider: Id,
        /// Which fact.
        pub fact: Fact,
        /// How much CARE is shared.
        pub amount: Amount,
        /// Since when, seconds since 1970.
        pub at: i64,
        /// Until when organisations can earn it, seconds since 1970.
        pub until: i64,
        /// How many organisations got a share; absent while it waits.
        pub shared_by: Option<u32>,
    }
}

/// `AskVerification(verification)`.
pub(crate) fn ask(
    context: &mut Context<'_>,
    new: NewVerification,
) -> Result<Verification, ContractError> {
    let caller = person::caller(context)?;
    practitioner(context, &new.provider)?;
    if new.until <= context.now() || new.amount == Amount::ZERO {
        let reason = "a reward is more than nothing, and can be earned for a while";
        return Err(codes::VALUE.because(reason).at("/verification"));
    }
    let key = keys::verification(&new.id);
    if context.bytes(&key)?.is_some() {
        return Err(error::TAKEN.because("the id is taken").at("/verification/id"));
    }
    let NewVerification { id, provider, fact, amount, until } = new;
    let (by, at) = (caller.id, context.now());
    let verification = Verification { id, by, provider, fact, amount, at, until, shared_by: None };
    let mut book = Book::new();
    let from = Account::Person(verification.by.clone());
    book.hold(context, &from, &escrow(&verification), care(amount))?;
    book.write(context)?;
    context.put(&key, &verification)?;
    policy::protect_jointly(context, &[key])?;
    changed(context, &verification)?;
    Ok(verification)
}

/// `SettleVerification(verificationId)`: by anyone, once the time is over; what cannot be shared evenly goes back.
pub(crate) fn settle(context: &mut Context<'_>, id: Id) -> Result<Verification, ContractError> {
    person::caller(context)?;
    let key = keys::verification(&id);
    let found: Option<Verification> = context.get(&key)?;
    let mut verification = found.ok_or_else(|| error::ABSENT.because("no such reward"))?;
    if verification.shared_by.is_some() || context.now() < verification.until {
        return Err(error::STATE.because("it can still be earned, or was shared already"));
    }
    let payees = earned(context, &verification)?;
    let mut book = Book::new();
    let mut left = verification.amount;
    let share = Amount(left.0 / payees.len().max(1) as u128);
    for payee in &payees {
        let to = Account::Person(payee.clone());
        book.pay(context, &escrow(&verification), &to, care(share))?;
        left = left.minus(share).ok_or_else(|| codes::FAILED.because("shares exceed the whole"))?;
    }
    let owner = Account::Person(verification.by.clone());
    book.refund(context, &escrow(&verification), &owner, care(left))?;
    book.write(context)?;
    verification.shared_by = Some(payees.len() as u32);
    context.put(&key, &verification)?;
    changed(context, &verification)?;
    Ok(verification)
}

/// Who takes the shares: of the organisations that vouched in time, those for the value with the most behind it.
fn earned(
    context: &mut Context<'_>,
    verification: &Verification,
) -> Result<Vec<Id>, ContractError> {
    let Verification { provider, fact, at, until, .. } = verification;
    let in_time = |a: &Attestation| *at <= a.at && a.at < *until;
    let mut by_value: BTreeMap<Commitment, Vec<Id>> = BTreeMap::new();
    for attestation in attestations(context, provider, *fact)?.into_iter().filter(in_time) {
        by_value.entry(attestation.commitment).or_default().extend(attestation.pay_to);
    }
    let most = by_value.values().map(Vec::len).max().unwrap_or(0);
    Ok(by_value.into_values().filter(|payees| payees.len() == most).flatten().collect())
}

fn care(amount: Amount) -> Money {
    Money { currency: Currency::Care, amount }
}

fn escrow(verification: &Verification) -> Account {
    Account::escrow(Purpose::Verification, &verification.id)
}

fn changed(context: &mut Context<'_>, verification: &Verification) -> Result<(), ContractError> {
    let change = VerificationChange {
        verification: verification.id.clone(),
        settled: verification.shared_by.is_some(),
    };
    context.event(VERIFICATION_CHANGED, &change)
}
