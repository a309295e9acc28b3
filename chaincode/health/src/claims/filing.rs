//! Which claim a filing is about, and what it does to it. Filings can arrive twice, and in any order.

use std::cmp::Ordering;

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        account::Account,
        api::{
            ClaimState, Filing, FilingAction, FilingCheck, FilingEffect, FilingResult, NewFiling,
        },
        case::Case,
        details::Details,
        header::Header,
        lifecycle,
        model::Claim,
        names::{NameKind, Named},
        number_systems, reused_numbers,
        submission::{Content, Submission},
        version::NewVersion,
    },
    error,
    ids::Id,
};

/// What a filing changes.
enum Change {
    Nothing,
    /// Only names in the account.
    Names(Account),
    /// A claim, without a new version.
    Claim(Box<Case>),
    Version(Box<NewVersion>),
}

/// A filing's effect, before anything is saved.
struct Prepared {
    effect: FilingEffect,
    existing: Option<Claim>,
    change: Change,
}

/// `CheckFiling(claim)`.
pub(crate) fn check(
    context: &mut Context<'_>,
    new: NewFiling,
) -> Result<FilingCheck, ContractError> {
    let mut submission = Submission::read(context, new, true)?;
    let Prepared { effect, existing, change } = prepare(context, &mut submission)?;
    Ok(FilingCheck {
        effect,
        claim: existing,
        needs_record: matches!(change, Change::Version(_)),
        needs_submit: !matches!(change, Change::Nothing),
        warnings: match change {
            Change::Version(version) => version.warnings,
            _ => Vec::new(),
        },
    })
}

/// `File(claim)`.
pub(crate) fn file(
    context: &mut Context<'_>,
    new: NewFiling,
) -> Result<FilingResult, ContractError> {
    let mut submission = Submission::read(context, new, false)?;
    let Prepared { effect, existing, change } = prepare(context, &mut submission)?;
    let claim = match change {
        Change::Nothing => existing,
        Change::Names(account) => account.save(context).map(|()| existing)?,
        Change::Claim(case) => Some(case.announce(context, &submission.practitioner)?.claim),
        Change::Version(version) => Some(version.save(context, &submission.practitioner)?),
    };
    Ok(FilingResult { effect, claim })
}

fn prepare(
    context: &mut Context<'_>,
    submission: &mut Submission,
) -> Result<Prepared, ContractError> {
    let mut account = Account::open(context, &submission.plan.insurer, &submission.new.patient)?;
    number_systems::qualify(context, submission, &mut account)?;
    reused_numbers::separate(context, submission, &mut account)?;
    let (filing, names) = (&submission.filing, submission.names());
    let numbered = names.get(context, &account, NameKind::Number, &filing.number)?;
    let target = target(context, submission, &account, numbered.as_ref())?;
    if filing.action == FilingAction::Void {
        return match target {
            Some(header) => void(context, filing, header, account),
            None => await_claim(context, submission, account),
        };
    }
    let content = submission.content(context, &account)?;
    if numbered == Some(Named::Void(Some(content.hash.clone()))) {
        return Ok(Prepared {
            effect: FilingEffect::Voided,
            existing: None,
            change: Change::Nothing,
        });
    }
    if numbered.is_none()
        && let Some(expected) = names.take_expected(context, &mut account, filing)?
    {
        return arrive_late(context, submission, account, expected, target, content.hash);
    }
    let Some(header) = target else {
        let version = NewVersion::first(context, submission, content, account)?;
        return Ok(Prepared {
            effect: FilingEffect::Created,
            existing: None,
            change: Change::Version(Box::new(version)),
        });
    };
    let case = Case::within(context, header, account)?;
    revise(context, submission, case, content, matches!(numbered, Some(Named::Claim(_))))
}

/// The existing claim that a filing refers to, or else the one that has its number.
fn target(
    context: &mut Context<'_>,
    submission: &Submission,
    account: &Account,
    numbered: Option<&Named>,
) -> Result<Option<Header>, ContractError> {
    let Submission { new, filing, practitioner, plan, .. } = submission;
    let referred = match &new.replaces {
        Some(id) => Some(id.clone()),
        None => submission.names().resolve(context, account, &filing.replaces)?,
    };
    let own = match numbered {
        Some(Named::Claim(id)) => Some(id),
        _ => None,
    };
    let Some(id) = referred.as_ref().or(own) else { return Ok(None) };
    let header = Header::for_party(context, practitioner, id)
        .map_err(|error| error.at("/claim/replaces"))?;
    if header.claim.patient != new.patient || header.claim.insurer != plan.insurer {
        return Err(error::ABSENT
            .because("the claim to replace is of another member or insurer")
            .at("/claim/replaces"));
    }
    let Some(own) = own.filter(|own| *own != id && filing.action != FilingAction::Void) else {
        return Ok(Some(header));
    };
    let own = Header::load(context, own)?;
    match (header.is_cancelled(), own.is_cancelled()) {
        (true, _) => Ok(Some(own)),
        (false, true) => Ok(Some(header)),
        (false, false) => {
            let reason = format!(
                "the replacement has the number of claim {}; void one of the two claims first",
                own.claim.id
            );
            Err(error::TAKEN.because(reason).at("/filing/number"))
        }
    }
}

fn void(
    context: &mut Context<'_>,
    filing: &Filing,
    header: Header,
    account: Account,
) -> Result<Prepared, ContractError> {
    let case = Case::within(context, header, account)?;
    if case.header.tracking.state == ClaimState::Voided {
        return Ok(ignore(FilingEffect::Unchanged, case));
    }
    // A cancelled resource keeps the date of its version, so only a void that was applied before is out of date.
    let was_voided = case.details.history.iter().any(|it| it.state == ClaimState::Voided);
    if was_voided && age(filing, &case.details) == Ordering::Less {
        return Ok(ignore(FilingEffect::Superseded, case));
    }
    cancel(context, case)
}

fn cancel(context: &mut Context<'_>, mut case: Case) -> Result<Prepared, ContractError> {
    let existing = Some(case.header.claim.clone());
    lifecycle::stop(context, &mut case, ClaimState::Voided)?;
    case.log(context.now(), None);
    Ok(Prepared { effect: FilingEffect::Voided, existing, change: Change::Claim(Box::new(case)) })
}

/// Leaves a tombstone for a claim that has not arrived.
fn await_claim(
    context: &mut Context<'_>,
    submission: &Submission,
    mut account: Account,
) -> Result<Prepared, ContractError> {
    let (filing, names) = (&submission.filing, submission.names());
    // A void needs neither consent nor the schedule, so an outsider could create the account under a key of their own.
    if account.is_new && !submission.plan.network.contains(names.provider) {
        return Err(error::ABSENT.because("there is no such claim to void").at("/claim/replaces"));
    }
    let awaited = if filing.replaces.is_empty() {
        std::slice::from_ref(&filing.number)
    } else {
        &filing.replaces
    };
    for name in awaited {
        if names.get(context, &account, NameKind::Number, name)?.is_some() {
            return Ok(Prepared {
                effect: FilingEffect::Unchanged,
                existing: None,
                change: Change::Nothing,
            });
        }
        names.set(&mut account, NameKind::Expected, name, &Named::Void(None))?;
    }
    Ok(Prepared {
        effect: FilingEffect::AwaitingClaim,
        existing: None,
        change: Change::Names(account),
    })
}

/// A filing whose void or replacement came first is not stored. A claim that it replaces in turn is voided.
fn arrive_late(
    context: &mut Context<'_>,
    submission: &Submission,
    mut account: Account,
    expected: Named,
    target: Option<Header>,
    hash: Id,
) -> Result<Prepared, ContractError> {
    let (filing, names) = (&submission.filing, submission.names());
    account.put(submission.late(&account, &hash), &true)?;
    let (effect, existing) = if let Named::Claim(id) = &expected {
        names.register(context, &mut account, filing, id)?;
        (FilingEffect::Superseded, Some(Header::load(context, id)?.claim))
    } else {
        names.set(&mut account, NameKind::Number, &filing.number, &Named::Void(Some(hash)))?;
        (FilingEffect::Voided, None)
    };
    match target {
        Some(header)
            if !header.is_cancelled() && expected != Named::Claim(header.claim.id.clone()) =>
        {
            let case = Case::within(context, header, account)?;
            return cancel(context, case);
        }
        Some(_) => {}
        None => names.expect(&mut account, filing, &expected)?,
    }
    Ok(Prepared { effect, existing, change: Change::Names(account) })
}

/// A filing for an existing claim. `is_known` says whether its number was seen before.
fn revise(
    context: &mut Context<'_>,
    submission: &Submission,
    mut case: Case,
    content: Content,
    is_known: bool,
) -> Result<Prepared, ContractError> {
    let (Submission { filing, new, .. }, details) = (submission, &case.details);
    let is_closed =
        case.header.tracking.state == ClaimState::Closed || case.header.must_close(context)?;
    let is_appeal =
        new.appeal.is_some() && new.appeal != case.header.claim.appeal && case.header.is_decided();
    let is_current = details.content.as_ref() == Some(&content.hash);
    let is_void = case.header.tracking.state == ClaimState::Voided;
    if is_current && !is_closed && !is_appeal {
        let effect = if is_void { FilingEffect::Voided } else { FilingEffect::Unchanged };
        return Ok(ignore(effect, case));
    }
    let (age, existing) = (age(filing, details), Some(case.header.claim.clone()));
    // A caller who names the claim by its ledger id means this content to count.
    if !is_current && new.replaces.is_none() && age != Ordering::Greater {
        let was_seen = details.superseded.contains(&content.hash)
            || case
                .account
                .get::<bool>(context, &submission.late(&case.account, &content.hash))?
                .is_some();
        if !was_seen
            && is_known
            && details.awaits_original
            && filing.action == FilingAction::Original
        {
            case.details.awaits_original = false;
            case.details.superseded.insert(content.hash);
            return Ok(Prepared {
                effect: FilingEffect::Superseded,
                existing,
                change: Change::Claim(Box::new(case)),
            });
        }
        if was_seen || age == Ordering::Less {
            let effect = if is_void { FilingEffect::Voided } else { FilingEffect::Superseded };
            return Ok(ignore(effect, case));
        }
    }
    let version = NewVersion::next(context, submission, content, case)?;
    Ok(Prepared {
        effect: FilingEffect::Replaced,
        existing,
        change: Change::Version(Box::new(version)),
    })
}

/// Whether a filing was written before or after the present version. Without both dates they count as equal.
fn age(filing: &Filing, details: &Details) -> Ordering {
    filing.created.zip(details.created).map_or(Ordering::Equal, |(new, present)| new.cmp(&present))
}

fn ignore(effect: FilingEffect, case: Case) -> Prepared {
    Prepared { effect, existing: Some(case.header.claim), change: Change::Nothing }
}
