//! Enrolment, renewal, plan change and termination.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    calendar,
    claims::{
        api::{CoverAction, CoverChange, CoverPeriod, CoverPeriods, CoverResult},
        coverage::{self, Covers, ENROLMENTS_MAX},
        events::{CLAIM_PLAN_CHANGED, ThingChange},
        keys, lookup, member_keys, members,
        model::Enrolment,
        plan_options, review_queue,
    },
    error, person, policy, store,
};

/// `SetCover(change)`.
pub(crate) fn set_cover(
    context: &mut Context<'_>,
    change: CoverChange,
) -> Result<CoverResult, ContractError> {
    let clerk = person::caller(context)?;
    plan_options::of_clerk(context, &clerk, &change.plan)?;
    let is_ending = change.action == CoverAction::Terminate;
    if !is_ending && person::patient(context, &change.patient)?.is_none() {
        return Err(error::ABSENT.because("no such patient").at("/change/patient"));
    }
    let before = Covers::load(context, &clerk.msp, &change.patient)?;
    let mut after = Covers(before.0.clone());
    let enrolment = if is_ending {
        terminate(&mut after, &change)?
    } else {
        let (from, until) = period(&before, &change)?;
        let new = Enrolment {
            id: change.id.clone(),
            plan: change.plan.clone(),
            insurer: clerk.msp.clone(),
            member: change.patient.clone(),
            secret: change.secret.clone(),
            from,
            until,
            registered: context.now(),
        };
        cover(&mut after, change.action, new)?
    };
    let review = save(context, &before, &after, "/change")?;
    if !is_ending {
        members::update_if_keyed(context, &clerk.msp, &change.patient)?;
    }
    let shortened =
        before.0.iter().zip(&after.0).find(|(old, new)| old != new && old.plan != change.plan);
    let previous_plan = shortened.filter(|_| !is_ending).map(|(old, _)| old.plan.clone());
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id: enrolment.id.clone() })?;
    Ok(CoverResult { enrolment, previous_plan, review })
}

/// `SetPeriods(cover)`: returns whether claims may exist for the changed days.
pub(crate) fn set_periods(
    context: &mut Context<'_>,
    cover: CoverPeriods,
) -> Result<bool, ContractError> {
    let clerk = person::caller(context)?;
    plan_options::of_clerk(context, &clerk, &cover.plan)?;
    let before = Covers::of_member(context, &clerk.msp, &cover.patient)?;
    if !cover.periods.is_sorted_by(|one, next| one.until < next.from) {
        return Err(codes::VALUE.because("the periods overlap, or are not in order").at("/cover"));
    }
    let mut after = Covers(before.0.clone());
    // Claims refer to enrolments, so each period keeps the first one that it overlaps.
    let mut unused = Vec::from_iter(
        (0..before.0.len()).filter(|position| before.0[*position].plan == cover.plan),
    );
    for &CoverPeriod { from, until } in &cover.periods {
        coverage::check_period(from, until, "/cover/periods")?;
        let new = Enrolment {
            id: member_keys::derive_id(cover.id.as_str().as_bytes(), &[&from.to_string()]),
            plan: cover.plan.clone(),
            insurer: clerk.msp.clone(),
            member: cover.patient.clone(),
            secret: cover.secret.clone(),
            from,
            until,
            registered: context.now(),
        };
        let others = before.0.iter().filter(|other| other.plan != cover.plan);
        refuse_overlap(others, &new, "/cover/periods")?;
        match unused.iter().position(|position| before.0[*position].overlaps(from, until)) {
            Some(found) => {
                let kept = &mut after.0[unused.remove(found)];
                kept.from = from;
                kept.until = until;
            }
            None => after.0.push(new),
        }
    }
    for position in unused {
        end(&mut after.0[position], calendar::DAY_MIN - 1);
    }
    let review = save(context, &before, &after, "/cover")?;
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id: cover.plan })?;
    Ok(review)
}

/// Stores the enrolment of `Enroll`.
pub(super) fn add(context: &mut Context<'_>, new: &Enrolment) -> Result<(), ContractError> {
    let before = Covers::load(context, &new.insurer, &new.member)?;
    refuse_overlap(&before.0, new, "/enrolment/from")?;
    let after = Covers(before.0.iter().chain([new]).cloned().collect());
    save(context, &before, &after, "/enrolment").map(drop)
}

/// The days that a change is to cover.
fn period(covers: &Covers, change: &CoverChange) -> Result<(i64, i64), ContractError> {
    let (mut from, mut until) = (change.from, change.until);
    if change.action == CoverAction::Renew {
        let latest = covers.latest(&change.plan).ok_or_else(no_member)?;
        if until.is_some_and(|until| until < latest.until) {
            return Err(error::STATE
                .because("the cover already ends later; terminate it to shorten it")
                .at("/change/until"));
        }
        from = from.or(Some(latest.from));
    }
    if change.action == CoverAction::ChangePlan && until.is_none() {
        let ends = covers.0.iter().filter(|it| it.has_days()).map(|it| it.until);
        until = Some(ends.max().ok_or_else(no_member)?);
    }
    let (from, until) = (required(from, "/change/from")?, required(until, "/change/until")?);
    coverage::check_period(from, until, "/change/until")?;
    Ok((from, until))
}

/// Covers the days of `new`, and returns the enrolment that does so.
fn cover(
    covers: &mut Covers,
    action: CoverAction,
    new: Enrolment,
) -> Result<Enrolment, ContractError> {
    if action == CoverAction::Enrol {
        let is_same =
            |it: &&Enrolment| (&it.plan, it.from, it.until) == (&new.plan, new.from, new.until);
        if let Some(same) = covers.0.iter().find(is_same) {
            return Ok(same.clone());
        }
        refuse_overlap(&covers.0, &new, "/change/from")?;
    } else {
        make_room(covers, action, &new)?;
        if let Some(merged) = merge(covers, &new) {
            return Ok(merged);
        }
    }
    covers.0.push(new.clone());
    Ok(new)
}

/// Ends the cover that `new` replaces. A renewal replaces none.
fn make_room(
    covers: &mut Covers,
    action: CoverAction,
    new: &Enrolment,
) -> Result<(), ContractError> {
    if action == CoverAction::Renew {
        // Only the added days count: an overlap that an earlier release stored stays valid.
        let added = Enrolment { from: covers.first_gap(&new.plan, new.from), ..new.clone() };
        return refuse_overlap(
            covers.0.iter().filter(|it| it.plan != new.plan),
            &added,
            "/change/from",
        );
    }
    for other in covers.0.iter_mut().filter(|it| it.plan != new.plan) {
        if action == CoverAction::ChangePlan || other.overlaps(new.from, new.until) {
            end(other, new.from - 1);
        }
    }
    Ok(())
}

/// Extends the enrolments in the same plan that touch `new`, until together they cover it. Returns the last one.
fn merge(covers: &mut Covers, new: &Enrolment) -> Option<Enrolment> {
    let touches = |it: &&mut Enrolment| it.plan == new.plan && it.overlaps(new.from - 1, new.until);
    let (mut next, mut last) = (new.from, None);
    for cover in covers.0.iter_mut().filter(touches) {
        cover.from = cover.from.min(next);
        next = next.max(cover.until + 1);
        last = Some(cover);
    }
    let last = last?;
    last.until = last.until.max(new.until);
    Some(last.clone())
}

fn terminate(covers: &mut Covers, change: &CoverChange) -> Result<Enrolment, ContractError> {
    let last_day = required(change.until, "/change/until")?;
    coverage::check_period(last_day, last_day, "/change/until")?;
    covers.0.iter_mut().for_each(|it| end(it, last_day));
    covers.latest(&change.plan).or_else(|| covers.0.last()).cloned().ok_or_else(no_member)
}

/// An enrolment with no day left is kept, because claims refer to it.
fn end(cover: &mut Enrolment, last_day: i64) {
    cover.until = cover.until.min(last_day).max(cover.from - 1);
}

/// Writes what has changed. Returns whether the member's claims need a review.
fn save(
    context: &mut Context<'_>,
    before: &Covers,
    after: &Covers,
    at: &str,
) -> Result<bool, ContractError> {
    if after.0.len() > ENROLMENTS_MAX {
        return Err(
            error::LIMIT.because(format!("a member has at most {ENROLMENTS_MAX} enrolments"))
        );
    }
    let mut review = false;
    for (position, new) in after.0.iter().enumerate() {
        let (old, key) = (before.0.get(position), keys::enrolment(&new.id));
        let first_changed = match old {
            Some(old) if old == new => continue,
            Some(old) if old.from == new.from => old.until.min(new.until) + 1,
            Some(old) => old.from.min(new.from),
            None => lookup::untaken(context, &key, &format!("{at}/id")).map(|()| new.from)?,
        };
        let added = Enrolment { from: first_changed.max(new.from), ..new.clone() };
        check_parent(context, &added, at)?;
        context.put(&key, new)?;
        policy::protect(context, &new.insurer, &[key])?;
        context.put_bytes(&keys::cover(&new.member, &new.id), store::MARK)?;
        // Claims are accepted for days up to tomorrow.
        if !before.0.is_empty() && first_changed <= calendar::day(context.now()) + 1 {
            review |= review_queue::request(context, &new.insurer, &new.member)?;
        }
    }
    Ok(review)
}

fn check_parent(
    context: &mut Context<'_>,
    added: &Enrolment,
    at: &str,
) -> Result<(), ContractError> {
    let on_parent = Covers::of_parent(context, &added.insurer, &added.member)?;
    if on_parent.0.iter().any(|it| it.overlaps(added.from, added.until)) {
        let reason = "a plan on the main channel covers the member on some of these days; terminate that cover first";
        return Err(error::STATE.because(reason).at(format!("{at}/parent")));
    }
    Ok(())
}

fn refuse_overlap<'a>(
    covers: impl IntoIterator<Item = &'a Enrolment>,
    new: &Enrolment,
    at: &str,
) -> Result<(), ContractError> {
    let Some(other) = covers.into_iter().find(|it| it.overlaps(new.from, new.until)) else {
        return Ok(());
    };
    let reason = format!(
        "the cover would overlap: the patient is already a member of plan {} on some of these days",
        other.plan
    );
    Err(error::STATE.because(reason).at(at))
}

fn required(day: Option<i64>, at: &str) -> Result<i64, ContractError> {
    day.ok_or_else(|| codes::VALUE.because("this change of cover needs this day").at(at))
}

fn no_member() -> ContractError {
    error::ABSENT.because("the patient has no cover to change").at("/change/patient")
}
