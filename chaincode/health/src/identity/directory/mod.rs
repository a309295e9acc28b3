//! The directory of practitioners: what organisations other than their own vouch for.
//!
//! A practitioner shows a value with its salt; the ledger holds the commitment, so organisations that vouch for the same value
//! write the same commitment, and everyone can count. Who needs a fact checked sets money apart; the organisations that vouch
//! for it in time share it, if theirs is the value that most of them vouch for.

pub(crate) mod fact;
pub(crate) mod reward;

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    common_events::ATTESTATION_CHANGED,
    error,
    identity::events::AttestationChange,
    ids::{Commitment, Id, MspId},
    page::{self, Page},
    person, policy,
    state_keys::identity as keys,
    store, token,
    vocabulary::Role,
};

pub use fact::Fact;
pub use reward::{NewVerification, Verification};

/// Most organisations that vouch for one fact of a practitioner.
pub const ATTESTING_MAX: usize = 64;

json_object! {
    /// What an organisation vouches for.
    pub struct NewAttestation {
        /// A practitioner of another organisation.
        pub provider: Id,
        /// What about them.
        pub fact: Fact,
        /// A salted commitment to the value.
        pub commitment: Commitment,
        /// Until when, not including, seconds since 1970.
        pub until: i64,
        /// Who takes the organisation's share of rewards: one of its people.
        pub pay_to: Option<Id>,
    }
}

json_object! {
    /// An organisation's word for a fact.
    pub struct Attestation {
        /// The organisation.
        pub org: MspId,
        /// What it vouches for.
        pub commitment: Commitment,
        /// Since when, seconds since 1970.
        pub at: i64,
        /// Until when, not including, seconds since 1970.
        pub until: i64,
        /// Who takes its share of rewards.
        pub pay_to: Option<Id>,
        /// The organisations that say it is wrong.
        pub disputed_by: Vec<MspId>,
    }
}

json_object! {
    /// One value of a fact, and how many stand behind it now.
    pub struct Attested {
        /// Which fact.
        pub fact: Fact,
        /// A salted commitment to the value.
        pub commitment: Commitment,
        /// How many organisations vouch for it.
        pub attested: u32,
        /// How many organisations dispute it.
        pub disputed: u32,
    }
}

json_object! {
    /// A practitioner in the directory.
    pub struct Provider {
        /// Who.
        pub provider: Id,
        /// Their own organisation.
        pub org: MspId,
        /// What others vouch for.
        pub facts: Vec<Attested>,
    }
}

/// `AttestProvider(attestation)`: again to change or renew it.
pub(crate) fn attest(
    context: &mut Context<'_>,
    new: NewAttestation,
) -> Result<Attestation, ContractError> {
    let org = person::admin_org(context)?.msp;
    let home = practitioner(context, &new.provider)?;
    if home == org {
        let reason = "an organisation does not vouch for its own people";
        return Err(error::FOREIGN.because(reason));
    }
    if new.until <= context.now() {
        return Err(codes::VALUE.because("the time is over already").at("/attestation/until"));
    }
    if let Some(payee) = &new.pay_to
        && token::holder(context, payee)?.msp != org
    {
        return Err(error::FOREIGN.because("the payee belongs to another organisation"));
    }
    let key = keys::attestation(&new.provider, new.fact.as_str(), &org);
    let old: Option<Attestation> = context.get(&key)?;
    if old.is_none() && attestations(context, &new.provider, new.fact)?.len() >= ATTESTING_MAX {
        return Err(error::LIMIT.because("64 organisations vouch for it already"));
    }
    let same = old.filter(|old| old.commitment == new.commitment);
    let attestation = Attestation {
        org: org.clone(),
        commitment: new.commitment,
        at: context.now(),
        until: new.until,
        pay_to: new.pay_to,
        disputed_by: same.map_or_else(Vec::new, |old| old.disputed_by),
    };
    context.put(&key, &attestation)?;
    context.put_bytes(&keys::provider(&new.provider), store::MARK)?;
    policy::protect(context, &org, &[key])?;
    announce(context, new.provider, new.fact, org)?;
    Ok(attestation)
}

/// `DisputeAttestation(providerId, fact, org)`.
pub(crate) fn dispute(
    context: &mut Context<'_>,
    provider: Id,
    fact: Fact,
    org: MspId,
) -> Result<Attestation, ContractError> {
    let own = person::admin_org(context)?.msp;
    let key = keys::attestation(&provider, fact.as_str(), &org);
    let attestation: Option<Attestation> = context.get(&key)?;
    let mut attestation =
        attestation.ok_or_else(|| error::ABSENT.because("no such attestation"))?;
    if own == org || attestation.disputed_by.contains(&own) {
        return Err(
            error::STATE.because("it is the caller's own, or disputed by the caller already")
        );
    }
    attestation.disputed_by.push(own);
    context.put(&key, &attestation)?;
    announce(context, provider, fact, org)?;
    Ok(attestation)
}

/// `Directory(after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Provider>, ContractError> {
    let limit = page::limit(limit)?;
    let listed = page::index(context, "provider", &[], &after, limit)?;
    let mut items = Vec::with_capacity(listed.items.len());
    for provider in listed.items.into_iter().flatten().filter_map(Id::new) {
        let Some(subject) = person::find(context, &provider)?.filter(|s| s.active) else {
            continue;
        };
        let mut facts = Vec::new();
        for fact in Fact::ALL {
            facts.extend(values(context, &provider, *fact)?);
        }
        items.push(Provider { provider, org: subject.msp, facts });
    }
    Ok(Page { items, next: listed.next })
}

/// The values of a fact that somebody vouches for now.
fn values(
    context: &mut Context<'_>,
    provider: &Id,
    fact: Fact,
) -> Result<Vec<Attested>, ContractError> {
    let now = context.now();
    let mut values: BTreeMap<Commitment, Attested> = BTreeMap::new();
    for attestation in attestations(context, provider, fact)?.into_iter().filter(|a| now < a.until)
    {
        let commitment = attestation.commitment;
        let none = Attested { fact, commitment: commitment.clone(), attested: 0, disputed: 0 };
        let value = values.entry(commitment).or_insert(none);
        value.attested += 1;
        value.disputed = value.disputed.max(attestation.disputed_by.len() as u32);
    }
    Ok(values.into_values().collect())
}

fn attestations(
    context: &mut Context<'_>,
    provider: &Id,
    fact: Fact,
) -> Result<Vec<Attestation>, ContractError> {
    let prefix = [provider.as_str(), fact.as_str()];
    let entries = context.composite_range("attestation", &prefix, ATTESTING_MAX)?;
    let parsed: Result<_, _> = entries.iter().map(|e| serde_json::from_slice(&e.value)).collect();
    parsed.map_err(|e| codes::FAILED.because(e.to_string()))
}

/// The organisation of an active practitioner.
fn practitioner(context: &mut Context<'_>, id: &Id) -> Result<MspId, ContractError> {
    let found = person::find(context, id)?.filter(|s| s.role == Role::Practitioner && s.active);
    Ok(found.ok_or_else(|| error::ABSENT.because("no such practitioner"))?.msp)
}

fn announce(
    context: &mut Context<'_>,
    provider: Id,
    fact: Fact,
    org: MspId,
) -> Result<(), ContractError> {
    context.event(ATTESTATION_CHANGED, &AttestationChange { provider, fact, org })
}
