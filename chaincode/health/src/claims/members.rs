//! The insurer's functions on a member's account: member number, links to other accounts, and adjustments.

use std::collections::{BTreeMap, BTreeSet};

use carecord_chaincode::{Context, ContractError, codes};
use serde::{Deserialize, Serialize};

use crate::{
    audit::{self, Act},
    claims::{
        account::{self, Account},
        api::{AccountUpdate, AccumulatorAdjustment, MemberAccount, MemberKey},
        coverage::{self, Covers},
        index, keys, member_keys, opening, plan_options,
        terms::AMOUNT_MAX,
        text,
        usage::{self, Usage},
    },
    error,
    ids::{Id, MspId},
    person, policy, store,
};

/// Most group keys of one account.
pub const GROUPS_MAX: usize = 256;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Profile {
    member_number: Option<String>,
    groups: BTreeSet<MemberKey>,
}

/// `UpdateAccount(patientId)`.
pub(super) fn update(context: &mut Context<'_>, patient: Id) -> Result<(), ContractError> {
    let (account, _) = open(context, &patient)?;
    let update = opening::plain(context, "account")?;
    apply(context, account, update)
}

/// Updates the account along with a change of cover, if the call has transient data.
pub(super) fn update_if_keyed(
    context: &mut Context<'_>,
    insurer: &MspId,
    patient: &Id,
) -> Result<(), ContractError> {
    let update: Option<AccountUpdate> = opening::optional(context, "account")?;
    if update.is_none() && account::keys_for(context, patient)?.is_empty() {
        return Ok(());
    }
    let account = Account::open(context, insurer, patient)?;
    apply(context, account, update.unwrap_or_default())
}

fn apply(
    context: &mut Context<'_>,
    mut account: Account,
    update: AccountUpdate,
) -> Result<(), ContractError> {
    let before = profile(context, &account)?;
    let (mut profile, groups) = (before.clone(), update.groups.unwrap_or_default());
    if let Some(number) = update.member_number {
        text::check_name(&number, "/account/memberNumber")?;
        profile.member_number = Some(number);
    }
    profile.groups.extend(groups.iter().cloned());
    if profile.groups.len() > GROUPS_MAX {
        return Err(error::LIMIT.because(format!("an account has at most {GROUPS_MAX} group keys")));
    }
    for group in profile.groups.difference(&before.groups) {
        let key = keys::group(&group_id(context, &account.insurer, group), &account.patient);
        context.put_bytes(&key, store::MARK)?;
        policy::protect(context, &account.insurer, &[key])?;
    }
    account.add_slots(context, &[groups, account.keys.clone()].concat())?;
    if profile != before {
        account.put(account.address(None, &["profile"]), &profile)?;
    }
    if let Some(rows) = update.elsewhere {
        let mut usage = Usage::load(context, &account)?;
        usage.set_elsewhere(&rows, context.now())?;
        usage.store(&mut account)?;
        if !rows.is_empty() {
            usage::mark_counted(context, &account)?;
        }
    }
    account.save(context)
}

/// `Account(patientId)`.
pub(super) fn get(context: &mut Context<'_>, patient: Id) -> Result<MemberAccount, ContractError> {
    let (account, _) = open(context, &patient)?;
    describe(context, &account)
}

/// `Usage()`.
pub(super) fn linked(context: &mut Context<'_>) -> Result<Vec<MemberAccount>, ContractError> {
    let insurer = person::caller(context)?.msp;
    let groups: Vec<MemberKey> = opening::plain(context, "groups")?;
    if groups.len() > GROUPS_MAX {
        return Err(codes::VALUE
            .because(format!("a call takes at most {GROUPS_MAX} group keys"))
            .at("/groups"));
    }
    let mut candidates: BTreeMap<Id, Vec<MemberKey>> =
        account::given_keys(context)?.into_iter().map(|it| (it.patient, it.keys)).collect();
    for group in groups {
        let id = group_id(context, &insurer, &group);
        for patient in index::ids(context, keys::GROUP, &[id.as_str()])? {
            candidates.insert(patient, vec![group.clone()]);
        }
    }
    let mut accounts = Vec::new();
    for (patient, given) in candidates {
        if let Some(account) = Account::unlock(context, &insurer, &patient, &given)? {
            accounts.push(describe(context, &account)?);
        }
    }
    Ok(accounts)
}

/// `AdjustAccumulators(patientId)`.
pub(super) fn adjust(context: &mut Context<'_>, patient: Id) -> Result<(), ContractError> {
    let clerk = person::caller(context)?;
    let (mut account, covers) = open(context, &patient)?;
    let adjustment: AccumulatorAdjustment = opening::plain(context, "adjustment")?;
    let (_, options) = plan_options::of_clerk(context, &clerk, &adjustment.plan)?;
    options.check_currency(&adjustment.currency, "/adjustment/currency")?;
    coverage::check_period(adjustment.day, adjustment.day, "/adjustment/day")?;
    if adjustment.deductible.unsigned_abs().max(adjustment.out_of_pocket.unsigned_abs())
        > AMOUNT_MAX
    {
        return Err(codes::VALUE.because("an amount is too large").at("/adjustment"));
    }
    let (mut usage, start) = (Usage::load(context, &account)?, options.year_start(adjustment.day));
    let year = usage.year(start, &adjustment.currency);
    year.deductible_adjustment = adjustment.deductible;
    year.out_of_pocket_adjustment = adjustment.out_of_pocket;
    if adjustment.replaces_lost {
        let lost = usage.unadopted(context, &covers, Some(start))?;
        usage.waived.extend(lost);
    }
    usage.store(&mut account)?;
    usage::mark_counted(context, &account)?;
    let member = person::find(context, &patient)?;
    audit::record(context, &clerk, Act::Adjudicate, &adjustment.plan, member.as_ref())?;
    account.save(context)
}

fn open(context: &mut Context<'_>, patient: &Id) -> Result<(Account, Covers), ContractError> {
    let insurer = person::caller(context)?.msp;
    let covers = Covers::of_member(context, &insurer, patient)?;
    Ok((Account::open(context, &insurer, patient)?, covers))
}

fn describe(context: &mut Context<'_>, account: &Account) -> Result<MemberAccount, ContractError> {
    let (profile, usage) = (profile(context, account)?, Usage::load(context, account)?);
    let covers = Covers::load(context, &account.insurer, &account.patient)?;
    Ok(MemberAccount {
        patient: account.patient.clone(),
        member_number: profile.member_number,
        groups: Vec::from_iter(profile.groups),
        years: usage.own(),
        needs_adoption: !usage.unadopted(context, &covers, None)?.is_empty(),
        elsewhere: usage.elsewhere,
    })
}

/// Whether the member may have other accounts.
pub(super) fn is_linked(
    context: &mut Context<'_>,
    account: &Account,
) -> Result<bool, ContractError> {
    Ok(!profile(context, account)?.groups.is_empty()
        || Usage::load(context, account)?.elsewhere_as_of.is_some())
}

fn profile(context: &mut Context<'_>, account: &Account) -> Result<Profile, ContractError> {
    Ok(account.get(context, &account.address(None, &["profile"]))?.unwrap_or_default())
}

/// It differs between channels, so that orderers cannot link a person's accounts.
fn group_id(context: &Context<'_>, insurer: &MspId, group: &MemberKey) -> Id {
    member_keys::derive_id(
        group.as_str().as_bytes(),
        &["group", context.channel_id(), insurer.as_str()],
    )
}
