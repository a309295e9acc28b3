//! Some hospitals number claims by the patient's account. An original for another visit must not replace the earlier claim.
//!
//! It becomes a claim of its own, numbered `NUMBER/2`, and is held for a clerk.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    claims::{
        account::{Account, Address},
        api::FilingAction,
        case::Case,
        header::Header,
        names::{NameKind, Named},
        pricing::ServiceLine,
        submission::{Content, Submission},
    },
    error,
    ids::Id,
};

/// Most further claims that share the number of one claim.
const REUSES_MAX: usize = 1_000;

/// The first day and the first code of each further claim.
type Visits = Vec<(i64, Id)>;

/// Gives the filing the number of the claim that it is about.
pub(super) fn separate(
    context: &mut Context<'_>,
    submission: &mut Submission,
    account: &mut Account,
) -> Result<(), ContractError> {
    let Submission { filing, new, .. } = &*submission;
    if filing.action != FilingAction::Original
        || new.replaces.is_some()
        || !filing.replaces.is_empty()
    {
        return identify_target(context, submission, account);
    }
    let named = submission.names().get(context, account, NameKind::Number, &filing.number)?;
    let Some(Named::Claim(first)) = named else { return Ok(()) };
    let (content, address) =
        (submission.content(context, account)?, address(submission, account, &filing.number));
    let Some(visit) = content.lines.iter().map(|it| (it.from, it.tags[0].clone())).min() else {
        return Ok(());
    };
    let mut visits: Visits = account.get(context, &address)?.unwrap_or_default();
    let position = visits.iter().position(|it| *it == visit).unwrap_or(visits.len());
    if position == visits.len() {
        let header = Header::load(context, &first)?;
        let case = Case::within(context, header, account.clone())?;
        let came_late = account.get::<bool>(context, &submission.late(account, &content.hash))?;
        if came_late.is_some() || !is_another_visit(&case, &content) {
            return Ok(());
        }
        if position == REUSES_MAX {
            return Err(error::LIMIT.because("too many claims have this number; use a new one"));
        }
        visits.push(visit);
        account.put(address, &visits)?;
    }
    submission.filing.number = format!("{}/{}", filing.number, position + 2);
    submission.number_of = Some(first);
    Ok(())
}

fn is_another_visit(Case { header, details, .. }: &Case, content: &Content) -> bool {
    if header.is_cancelled()
        || details.lines.is_empty()
        || details.awaits_original
        || details.superseded.contains(&content.hash)
    {
        return false;
    }
    fn day(old: &ServiceLine, new: &ServiceLine) -> bool {
        old.from <= new.until && new.from <= old.until
    }
    fn code(old: &ServiceLine, new: &ServiceLine) -> bool {
        new.tags.contains(&old.tags[0])
    }
    let shares = |test: fn(&ServiceLine, &ServiceLine) -> bool| {
        details.lines.iter().any(|old| content.lines.iter().any(|new| test(old, new)))
    };
    if content.annex.as_ref().is_some_and(|it| it.stated_original) {
        return !shares(|old, new| day(old, new) && code(old, new));
    }
    // Before payment, the same service on another day is taken as a corrected date.
    !shares(day) && (!details.settlements.is_empty() || !shares(code))
}

/// A replacement or void under a shared number needs the ledger id of its claim.
fn identify_target(
    context: &mut Context<'_>,
    submission: &mut Submission,
    account: &Account,
) -> Result<(), ContractError> {
    let (filing, mut is_shared) = (&submission.filing, false);
    for name in filing.replaces.iter().chain([&filing.number]) {
        is_shared |= account.get::<Visits>(context, &address(submission, account, name))?.is_some();
    }
    if is_shared { take_targets_number(context, submission, account) } else { Ok(()) }
}

/// Gives a filing with an ambiguous number that of the claim which it names by ledger id.
pub(super) fn take_targets_number(
    context: &mut Context<'_>,
    submission: &mut Submission,
    account: &Account,
) -> Result<(), ContractError> {
    let Some(id) = &submission.new.replaces else {
        let reason = "several claims have this number; give the ledger id of the one that is meant";
        return Err(codes::VALUE.because(reason).at("/filing/replaces"));
    };
    let header = Header::for_party(context, &submission.practitioner, id)?;
    if let Some(number) = Case::within(context, header, account.clone())?.details.number {
        submission.filing.number = number;
    }
    Ok(())
}

fn address(submission: &Submission, account: &Account, number: &str) -> Address {
    account.address(Some(&submission.practitioner.msp), &["reused", number])
}
