//! Refuses a file that is out of date, or that asks for something the running network cannot become.

use super::file::{Consortium, Member, Own, names};
use super::observed::{Observed, ObservedMember};
use super::plan::Step;
use crate::error::Outcome;

const GET_CURRENT: &str =
    "get the current file, or compare this one with `carecord consortium describe`";
/// A revision cannot be lowered again, so a step as large as that of an extra digit is taken for a typing error.
const REVISION_STEP_MAX: u32 = 9;
const RAISE: &str = "raise the revision, and give the file to all members";

/// Compares the file with one that this host has applied, or has begun to.
pub(super) fn with_applied(file: &Consortium, applied: &Consortium) -> Outcome<()> {
    let last = applied.revision.get_ref();
    if file.revision.get_ref() < last {
        let cause = format!("the file is out of date: this host has applied revision {last}");
        return Err(file.refuse(&file.revision, cause).hint(GET_CURRENT));
    }
    if file.revision.get_ref() == last && file.digest() != applied.digest() {
        let cause = format!("this host has applied a different file as revision {last}");
        return Err(file.refuse(&file.revision, cause).hint(RAISE));
    }
    Ok(())
}

/// Compares the file's revision with those on the ledger.
pub(super) fn with_revisions(
    own: Own<'_>,
    seen: &Observed,
    applied: Option<&Consortium>,
) -> Outcome<()> {
    let (file, revision) = (own.file, *own.file.revision.get_ref());
    let refuse = |cause: String, hint: &str| Err(file.refuse(&file.revision, cause).hint(hint));
    let agreed = seen.revision(own.name());
    if revision < agreed {
        return refuse(
            format!("the file is out of date: the network has revision {agreed}"),
            GET_CURRENT,
        );
    }
    // The ledger lacks revisions that changed nothing shared. A network's first file can have any number.
    let newest = seen.newest_revision().max(applied.map_or(0, |it| *it.revision.get_ref()));
    if newest > 0 && revision.saturating_sub(newest) > REVISION_STEP_MAX {
        let cause = format!("the revision is far above the network's, which is {newest}");
        return refuse(cause, "raise it by one for each change");
    }
    // Only listed members count, so that nobody can block their own removal.
    let mut listed = seen.members.iter().filter(|(name, _)| file.member(name).is_some());
    let hash = file.public_hash();
    match listed.find(|(_, it)| {
        it.revision == revision && it.file_hash.as_ref().is_some_and(|it| *it != hash)
    }) {
        Some((name, _)) => refuse(
            format!("{name} has applied a different file as revision {revision}"),
            &format!("get that file, or {RAISE}"),
        ),
        None => Ok(()),
    }
}

pub(super) fn with_network(own: Own<'_>, seen: &Observed) -> Outcome<()> {
    let file = own.file;
    for member in &file.members {
        let mut others = seen.members.iter().filter(|(name, _)| *name != member.name());
        if let Some((name, _)) =
            others.find(|(_, it)| member.hosts().any(|host| it.hosts.contains(host)))
        {
            let cause =
                format!("one of these hosts belongs to {name}, and a member cannot be renamed");
            return Err(file.refuse(&member.hosts, cause));
        }
    }
    for member in &file.members {
        let Some(known) = seen.members.get(member.name()) else { continue };
        fixed_properties(file, member, known)?;
        home(file, member, seen)?;
        circles(own, member, seen)?;
    }
    let listed = || file.retention.iter().map(|it| it.get_ref());
    match seen.retention.iter().find(|set| {
        !listed().any(|it| (&it.jurisdiction, it.kind) == (&set.jurisdiction, set.kind))
    }) {
        None => Ok(()),
        Some(set) => {
            let cause = format!(
                "the file lacks the retention period of {} records in {}, which cannot be removed",
                set.kind.as_str(),
                set.jurisdiction
            );
            Err(file.refuse(&file.revision, cause).hint(GET_CURRENT))
        }
    }
}

/// After a complete run, such a step can only undo what somebody has changed since.
pub(super) fn with_later_changes(
    own: Own<'_>,
    applied: &Consortium,
    steps: &[Step<'_>],
) -> Outcome<()> {
    use Step::*;
    let undoes = |step: &&Step<'_>| {
        step.concerns(own)
            && matches!(
                step,
                Admit(_)
                    | AddOrderer(_)
                    | RemoveOrderer { .. }
                    | Home { leaving: Some(_), .. }
                    | Jurisdiction(..)
                    | Retention(_)
                    | RemoveHost(..)
                    | RemoveMember(_)
            )
    };
    let Some(step) = steps.iter().find(undoes).filter(|_| applied.digest() == own.file.digest())
    else {
        return Ok(());
    };
    let cause = format!(
        "the file is out of date: the network has changed since this revision was applied, and the file would {step}"
    );
    Err(own.file.refuse(&own.file.revision, cause).hint(GET_CURRENT))
}

pub(super) fn unconfirmed(own: Own<'_>, steps: &[Step<'_>], confirmed: &[String]) -> Outcome<()> {
    for step in steps.iter().filter(|it| it.concerns(own)) {
        let Some(name) = step.removes().filter(|it| !confirmed.contains(it)) else { continue };
        let cause = format!("the file would {step}");
        let refusal = match step {
            Step::RemoveHost(member, _) => own.file.refuse(&member.hosts, cause),
            Step::RemoveOrderer { name, .. } => match own.file.member(name) {
                Some(member) => own.file.refuse(&member.orderer, cause),
                None => own.file.refuse(&own.file.revision, cause),
            },
            Step::RemoveMember(_) => own.file.refuse(&own.file.revision, cause),
            _ => own.file.refuse(&own.member.name, cause),
        };
        return Err(refusal.hint(format!(
            "if that is intended, confirm it with --remove {name}. Otherwise {GET_CURRENT}"
        )));
    }
    Ok(())
}

fn fixed_properties(file: &Consortium, member: &Member, known: &ObservedMember) -> Outcome<()> {
    let name = member.name();
    if let Some(kind) = known.kind.filter(|it| it != member.kind.get_ref()) {
        return Err(file.refuse(
            &member.kind,
            format!("{name} is registered as {}, which cannot change", kind.as_str()),
        ));
    }
    if let Some(first) = known.hosts.first().filter(|it| *it != member.first_host()) {
        let refusal = file.refuse(&member.hosts, format!("the first host of {name} is {first}"));
        return Err(refusal.hint("list it first. To replace that machine, restore its backup on another under the same name"));
    }
    match known.jurisdiction.as_ref().filter(|_| member.jurisdiction.is_none()) {
        Some(code) => Err(file.refuse(
            &member.name,
            format!("the file lacks the jurisdiction of {name}, which is {code}"),
        )),
        None => Ok(()),
    }
}

fn home(file: &Consortium, hospital: &Member, seen: &Observed) -> Outcome<()> {
    let Some(home) = seen.open_home(hospital.name()) else { return Ok(()) };
    if let Some(off) = hospital.home_channel.as_ref().filter(|_| !hospital.has_home()) {
        return Err(file.refuse(
            off,
            format!("{} has a home channel, which cannot be switched off", hospital.name()),
        ));
    }
    let present = Vec::from_iter(home.witnesses.iter().cloned()).join(" and ");
    match &hospital.witnesses {
        Some(named) if home.witnesses.is_disjoint(&seen.wanted_witnesses(file, hospital)) => {
            Err(file.refuse(named, format!("the witnesses are {present}, and one revision can replace only one of them")))
        }
        None if home.witnesses.iter().any(|it| file.member(it).is_none()) => {
            Err(file.refuse(&hospital.name, format!("its witnesses are {present}, and the file lacks one of them. Name a successor in `witnesses`")))
        }
        _ => Ok(()),
    }
}

/// An insurer without the key `circles` manages its circles by command.
fn circles(own: Own<'_>, insurer: &Member, seen: &Observed) -> Outcome<()> {
    let Some(listed) = &insurer.circles else { return Ok(()) };
    let hospitals = match insurer.name() == own.name() {
        true => Vec::from_iter(seen.circles.iter().map(String::as_str)),
        false => Vec::from_iter(seen.circles.contains(insurer.name()).then(|| own.name())),
    };
    let is_dropped = |hospital: &&str| {
        own.file.member(hospital).is_some() && names(&insurer.circles).all(|it| it != *hospital)
    };
    match hospitals.into_iter().find(is_dropped) {
        Some(it) => Err(own
            .file
            .refuse(listed, format!("the list lacks the circle with {it}, which cannot be removed"))
            .hint(GET_CURRENT)),
        None => Ok(()),
    }
}
