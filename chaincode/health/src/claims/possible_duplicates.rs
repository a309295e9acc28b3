//! Finds services that may have been billed twice: in another code system, with other modifiers, or by another billing provider.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        account::Account,
        api::ModifierRules,
        case::{self, Case},
        duplicates::Stage,
        model::Claim,
        pricing::{PricedLine, ServiceLine},
    },
    ids::Id,
};

/// The modifier that filing adds to the lines of an institutional claim.
pub(super) fn facility_modifier(account: &Account) -> Id {
    account.blind(&["facility"])
}

/// The hospital's other claims that certainly have this service. `providers` identifies the line's billing provider.
pub(super) fn certain(
    context: &mut Context<'_>,
    stage: Stage,
    account: &Account,
    claim: &Claim,
    line: &ServiceLine,
    providers: &[String],
) -> Result<Vec<Id>, ContractError> {
    let mut found = Vec::new();
    let uncertain = sharing_only_a_group(context, stage, account, claim, line)?;
    for id in &stage.others(context, account, claim, line)? - &uncertain {
        let theirs = case::stored_details(context, account, &claim.provider, &id)?.providers;
        if providers.is_empty()
            || theirs.is_empty()
            || theirs.iter().any(|it| providers.contains(it))
        {
            found.push(id);
        }
    }
    Ok(found)
}

/// The claims that match only by a group of this line, and have another code beside it. 0.3.0 marked a group's code like any other.
fn sharing_only_a_group(
    context: &mut Context<'_>,
    stage: Stage,
    account: &Account,
    claim: &Claim,
    line: &ServiceLine,
) -> Result<BTreeSet<Id>, ContractError> {
    let mut found = BTreeSet::new();
    if line.groups.is_none() {
        return Ok(found);
    }
    let own = ServiceLine { tags: line.own_tags().cloned().collect(), ..line.clone() };
    let same = stage.others(context, account, claim, &own)?;
    let has_other_code = |other: &ServiceLine| {
        other.groups.is_none()
            && other.tags.iter().any(|it| line.group_tags().contains(it))
            && other.tags.iter().any(|it| !line.tags.contains(it))
    };
    for id in &stage.others(context, account, claim, line)? - &same {
        let other = case::stored_details(context, account, &claim.provider, &id)?;
        if other.lines.iter().any(has_other_code) {
            found.insert(id);
        }
    }
    Ok(found)
}

/// A reason to hold the claim for each covered line that another decision may already cover.
///
/// A plan without benefit rules has no `rules`. It takes one code with different modifiers as two services.
pub(super) fn doubts(
    context: &mut Context<'_>,
    Case { header, details, account }: &Case,
    rules: Option<&ModifierRules>,
    decision: &[PricedLine],
) -> Result<Vec<String>, ContractError> {
    let (claim, facility, mut doubts) = (&header.claim, facility_modifier(account), Vec::new());
    for (line, _) in details.lines.iter().zip(decision).filter(|(_, it)| it.is_covered()) {
        let uncertain = sharing_only_a_group(context, Stage::Decided, account, claim, line)?;
        for id in &Stage::Covered.others(context, account, claim, &line.widened())? | &uncertain {
            let other = case::stored_details(context, account, &claim.provider, &id)?;
            let may_repeat = |it: &ServiceLine| match rules {
                Some(rules) => rules.may_be_one_service(line, it, &facility),
                None => line.modifiers == it.modifiers && may_be_recoded(line, it),
            };
            if uncertain.contains(&id)
                || other.lines.iter().any(|it| it.from == line.from && may_repeat(it))
            {
                doubts.push(format!("line {} may repeat a service of claim {id}", line.sequence));
                break;
            }
        }
    }
    Ok(doubts)
}

/// Whether one line bills a group of the other, or both are of one group and their codes cannot be compared.
fn may_be_recoded(one: &ServiceLine, other: &ServiceLine) -> bool {
    let meet = |ours: &[Id], theirs: &[Id]| ours.iter().any(|it| theirs.contains(it));
    one.own_tags().any(|it| other.group_tags().contains(it))
        || other.own_tags().any(|it| one.group_tags().contains(it))
        || one.groups.as_ref().zip(other.groups.as_ref()).is_some_and(|(ours, theirs)| {
            meet(&ours.codes, &theirs.codes) && !meet(&ours.systems, &theirs.systems)
        })
}

impl ModifierRules {
    /// A left and a right knee are two services. A knee without a side may be either of them.
    fn may_be_one_service(&self, one: &ServiceLine, other: &ServiceLine, facility: &Id) -> bool {
        let [ours, theirs] = [one, other].map(|line| {
            let all = line.modifiers.iter().flatten();
            BTreeSet::from_iter(all.filter(|it| !self.informational.contains(it)))
        });
        let separates = |it: &&Id| *it == facility || self.separating.contains(it);
        (one.own_tags().any(|it| other.tags.contains(it)) || may_be_recoded(one, other))
            && !ours.symmetric_difference(&theirs).any(separates)
            && (ours.is_subset(&theirs) || theirs.is_subset(&ours))
    }
}
