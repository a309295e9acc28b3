//! The insurer's functions on a member's account: member number, links to other accounts, and adjustments.

use std::collections::{BTreeMap, BTreeSet};

use carecord_chaincode::{Context, ContractError, codes};
use serde::{Deserialize, Serialize};

use crate::{
    audit::{self, Act},
    claims::{
        account::{self, Account},
        api::{
            AccountUpdate, AccumulatorAdjustment, MemberAccount, MemberFamily, MemberKey, YearUsage,
        },
        coverage::{self, Covers},
        index, keys, member_keys, opening, plan_options, review_queue,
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
pub(super) struct Profile {
    pub member_number: Option<String>,
    groups: BTreeSet<MemberKey>,
    pub family: Option<MemberFamily>,
}

impl Profile {
    fn keys(&self) -> BTreeSet<&MemberKey> {
        self.groups.iter().chain(self.family.iter().flat_map(|it| &it.keys)).collect()
    }

    /// The same subscriber keeps the keys of earlier plans and clerks, which relatives may still have.
    fn join(&mut self, mut family: MemberFamily) -> Result<(), ContractError> {
        text::check_name(&family.subscriber, "/family/subscriber")?;
        let same = self.family.take().filter(|it| it.subscriber == family.subscriber);
        family.keys.extend(same.into_iter().flat_map(|it| it.keys));
        family.keys.sort();
        family.keys.dedup();
        self.family = Some(family);
        Ok(())
    }
}

/// `UpdateAccount(patientId)`.
pub(crate) fn update(context: &mut Context<'_>, patient: Id) -> Result<(), ContractError> {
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
    let mut profile = before.clone();
    if let Some(number) = update.member_number {
        text::check_name(&number, "/account/memberNumber")?;
        profile.member_number = Some(number);
    }
    profile.groups.extend(update.groups.unwrap_or_default());
    if let Some(family) = opening::optional(context, "family")? {
        profile.join(family)?;
    }
    account.add_slots(context, &account.keys)?;
    save_profile(context, &mut account, &before, &profile)?;
    let relatives: Option<Vec<YearUsage>> = opening::optional(context, "relatives")?;
    usage::set_outside(context, &mut account, update.elsewhere.as_deref(), relatives.as_deref())?;
    if update.elsewhere.is_some_and(|it| !it.is_empty()) {
        usage::mark_counted(context, &account)?;
    }
    account.save(context)
}

/// `Unlink(patientId)`. The member number goes too, because it would link the account again.
pub(crate) fn unlink(context: &mut Context<'_>, patient: Id) -> Result<(), ContractError> {
    let (mut account, _) = open(context, &patient)?;
    let before = profile(context, &account)?;
    save_profile(context, &mut account, &before, &Profile::default())?;
    usage::set_outside(context, &mut account, Some(&[]), Some(&[]))?;
    account.save(context)
}

/// `Family(patientId)`.
pub(crate) fn family(
    context: &mut Context<'_>,
    patient: Id,
) -> Result<Option<MemberFamily>, ContractError> {
    let (account, _) = open(context, &patient)?;
    let relatives = Some(Usage::load(context, &account)?.relatives);
    Ok(profile(context, &account)?.family.map(|it| MemberFamily { relatives, ..it }))
}

/// Of the group keys, exactly those in the profile find and open the account.
fn save_profile(
    context: &mut Context<'_>,
    account: &mut Account,
    before: &Profile,
    after: &Profile,
) -> Result<(), ContractError> {
    let (old, new) = (before.keys(), after.keys());
    if new.len() > GROUPS_MAX {
        return Err(error::LIMIT.because(format!("an account has at most {GROUPS_MAX} group keys")));
    }
    for group in old.symmetric_difference(&new) {
        let key = keys::group(&group_id(context, &account.insurer, group), &account.patient);
        if new.contains(group) {
            context.put_bytes(&key, store::MARK)?;
            policy::protect(context, &account.insurer, &[key])?;
            account.add_slots(context, std::slice::from_ref(*group))?;
        } else {
            context.delete(&key)?;
            account.remove_slot(context, group)?;
        }
    }
    if after == before { Ok(()) } else { account.put(account.address(None, &["profile"]), after) }
}

/// `Account(patientId)`.
pub(crate) fn get(context: &mut Context<'_>, patient: Id) -> Result<MemberAccount, ContractError> {
    let (account, _) = open(context, &patient)?;
    describe(context, &account)
}

/// `Usage()`.
pub(crate) fn linked(context: &mut Context<'_>) -> Result<Vec<MemberAccount>, ContractError> {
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
pub(crate) fn adjust(context: &mut Context<'_>, patient: Id) -> Result<(), ContractError> {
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
    if adjustment.deductible < year.deductible_adjustment
        || adjustment.out_of_pocket < year.out_of_pocket_adjustment
    {
        review_queue::request(context, &clerk.msp, &patient)?;
    }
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

pub(super) fn profile(
    context: &mut Context<'_>,
    account: &Account,
) -> Result<Profile, ContractError> {
    Ok(account.get(context, &account.address(None, &["profile"]))?.unwrap_or_default())
}

/// It differs between channels, so that orderers cannot link a person's accounts.
fn group_id(context: &Context<'_>, insurer: &MspId, group: &MemberKey) -> Id {
    member_keys::derive_id(
        group.as_str().as_bytes(),
        &["group", context.channel_id(), insurer.as_str()],
    )
}
