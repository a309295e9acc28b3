//! A claim whose decision would be a guess keeps waiting, until the cause is gone or a clerk releases it.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        api::{BenefitRules, ClaimEntry, ClaimNote, LineReason},
        case::Case,
        coverage::Covers,
        duplicates,
        header::Header,
        opening, permits, plan_rules, possible_duplicates,
        pricer::Priced,
        text,
    },
    error,
    ids::Id,
    person,
};

/// Most reasons that the message of a held claim lists.
const REASONS_SHOWN: usize = 3;

pub(super) fn check(
    context: &mut Context<'_>,
    case: &Case,
    covers: &Covers,
    rules: &BenefitRules,
    priced: &Priced,
) -> Result<(), ContractError> {
    let Case { header, details, account } = case;
    if details.released_version == Some(header.tracking.version) {
        return Ok(());
    }
    let mut doubts = Vec::new();
    if let Some(other) = details.number_of.as_ref().filter(|_| header.tracking.version == 1) {
        doubts.push(format!("it is an original with the number of claim {other}"));
    }
    // Of two claims that overlap, only the one that is decided second is held, and only once.
    if header.tracking.decided_version != header.tracking.version {
        let stays = case.stays(&details.lines, &priced.lines);
        let other = duplicates::overlapping_stay(context, account, &header.claim, &stays)?;
        doubts.extend(other.map(|it| format!("its days overlap the stay of claim {it}")));
        let modifiers = plan_rules::exist(context, &header.claim.plan)?
            .then(|| rules.modifiers.clone().unwrap_or_default());
        doubts.extend(possible_duplicates::doubts(
            context,
            case,
            modifiers.as_ref(),
            &priced.lines,
        )?);
    }
    for (line, decided) in details.lines.iter().zip(&priced.lines) {
        if decided.reasons.contains(&LineReason::Unauthorised)
            && let Some(id) = permits::under_other_plan(context, &header.claim, covers, line)?
        {
            let sequence = line.sequence;
            doubts.push(format!("line {sequence} may be authorised under another plan, by {id}"));
        }
    }
    doubts.extend_from_slice(&priced.doubts);
    if doubts.is_empty() {
        return Ok(());
    }
    let more = doubts.split_off(doubts.len().min(REASONS_SHOWN)).len();
    doubts.extend((more > 0).then(|| format!("and {more} more")));
    Err(error::STATE.because(format!("the claim is held: {}", doubts.join("; "))).at("/hold"))
}

/// `Release(claimId)`. A later version of the claim can be held again.
pub(crate) fn release(context: &mut Context<'_>, id: Id) -> Result<ClaimEntry, ContractError> {
    let clerk = person::caller(context)?;
    let header = Header::for_party(context, &clerk, &id)?;
    let note: ClaimNote = opening::plain(context, "reason")?;
    text::check_name(&note.text, "/reason/text")?;
    let entry = header.entry(context)?;
    let mut case = Case::open(context, header)?;
    if case.details.released_version.replace(entry.version) == Some(entry.version) {
        return Ok(entry);
    }
    if !entry.waiting {
        let reason = format!("the claim is {}, so it is not held", entry.state.as_str());
        return Err(error::STATE.because(reason).at("/claimId"));
    }
    case.log(context.now(), Some(format!("Released: {}", note.text)));
    case.announce(context, &clerk)
}
