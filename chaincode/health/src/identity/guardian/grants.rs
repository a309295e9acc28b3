//! The permits that a guardian gave end with the guardianship, unless the patient has kept them (decision 40).

use carecord_chaincode::{Context, ContractError};

use super::model::Guardian;
use crate::{
    audit::{self, Act, Entry},
    consent::{grant::Grant, inherited, keys, lookup, passed, scan},
    home::is_at_home,
    ids::Id,
    page, person,
    vocabulary::Effect,
};

/// Revokes them on this channel, and leaves word for the circles.
pub(super) fn end_all(context: &mut Context<'_>, guardian: &Guardian) -> Result<(), ContractError> {
    let Some(ward) = person::find(context, &guardian.patient)? else { return Ok(()) };
    let actor = person::actor(context)?;
    // The read set names every grantee. At home, a guardian who may not list the grants must not learn them from it.
    let is_skipped = is_at_home(context) && !guardian.powers.contains(&super::Power::Consent);
    let grants = if is_skipped { Vec::new() } else { scan::all_grants(context, &ward.id)? };
    for grant in grants {
        if grant.effect == Effect::Permit
            && is_given_by(context, &grant, guardian)?
            && let Some(found) = passed::find(context, &grant.id)?
        {
            passed::end(context, &actor, &ward, found)?;
        }
    }
    inherited::revoke_in_circles(context, &ward, &guardian.id)?;
    lookup::bump_epoch(context, &ward.id).map(drop)
}

fn is_given_by(
    context: &mut Context<'_>,
    grant: &Grant,
    guardian: &Guardian,
) -> Result<bool, ContractError> {
    match context.get::<Id>(&keys::given_under(&grant.id))? {
        Some(under) => Ok(under == guardian.id),
        None => is_in_audit_log(context, grant, &guardian.guardian),
    }
}

/// Versions up to 0.2.0 did not store who gave a grant. The guardian's audit log has it, at the second of its creation.
fn is_in_audit_log(
    context: &mut Context<'_>,
    grant: &Grant,
    guardian: &Id,
) -> Result<bool, ContractError> {
    const ENTRIES_IN_A_SECOND_MAX: usize = 100;
    let (prefix, second) = (["a", guardian.as_str()], audit::keys::second(grant.created));
    for attributes in
        page::index(context, "trail", &prefix, &second, ENTRIES_IN_A_SECOND_MAX)?.items
    {
        if let [_, tx, object] = attributes.as_slice()
            && object == grant.id.as_str()
            && let Some(entry) = context.get::<Entry>(&audit::keys::audit(tx, &grant.id))?
            && entry.act == Act::Grant
        {
            return Ok(true);
        }
    }
    Ok(false)
}
