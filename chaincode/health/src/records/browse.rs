//! Looking through the cards of a patient's records: one entry in the trail, and the evidence for the vaults (decision 32).

use carecord_chaincode::{Context, ContractError, json_object};

use crate::audit::{self, Act, Entry};
use crate::claimed_records::{Claimed, record_tag};
use crate::common_events::LIST_ACCESS;
use crate::consent::decision::purposes_of;
use crate::consent::{Grant, from_home, lookup};
use crate::ids::{Id, KeyHash};
use crate::model::Subject;
use crate::person;
use crate::vocabulary::{Decision, Effect, Purpose, Role, Verb};

json_object! {
    /// The evidence of a look through a list: all that a vault needs to decide about each record as `Open` would.
    pub struct ListAccess {
        /// Whose records.
        pub patient: Id,
        /// The public key that signed the transaction.
        pub reader: KeyHash,
        /// Why.
        pub purpose: Purpose,
        /// Whether anything may be shown at all.
        pub decision: Decision,
        /// The patient's grants that concern the reader and have not ended; none on a denial.
        pub grants: Vec<Grant>,
        /// The patient's groups to which the reader is linked.
        pub groups: Vec<Id>,
        /// For payment: the records that claims on the reader's organisation name.
        pub claimed: Vec<Id>,
        /// The patient's consent epoch that the decision saw; 0 on a denial.
        pub epoch: u64,
        /// The transaction's time, seconds since 1970.
        pub at: i64,
    }
}

/// `Browse(patientId, purpose)`: never an error for want of consent, always a trace. Its entry is an `open` of the patient's own id.
pub(crate) fn browse(
    context: &mut Context<'_>,
    patient: Id,
    purpose: Purpose,
) -> Result<ListAccess, ContractError> {
    let reader = person::caller(context)?;
    // Grants stay in force while their patient is suspended, so the audit entry must reach that patient too.
    let owner = person::find(context, &patient)?.filter(|owner| owner.role == Role::Patient);
    let evidence = evidence(context, &reader, patient, purpose)?;
    let permits = evidence.grants.iter().filter(|grant| permits(grant, purpose, evidence.at));
    let entry = Entry {
        act: Act::Open,
        object: evidence.patient.clone(),
        actor: reader.id,
        on_behalf_of: None,
        org: reader.msp,
        patient: owner.as_ref().map(|owner| owner.id.clone()),
        purpose: Some(purpose),
        decision: evidence.decision,
        grants: permits.map(|grant| grant.id.clone()).collect(),
        at: evidence.at,
        tx: context.tx_id().to_owned(),
    };
    audit::write(context, &entry, owner.as_ref().map(|owner| &owner.msp))?;
    context.event(LIST_ACCESS, &evidence)?;
    Ok(evidence)
}

fn evidence(
    context: &mut Context<'_>,
    person: &Subject,
    patient: Id,
    purpose: Purpose,
) -> Result<ListAccess, ContractError> {
    let (reader, at) = (lookup::reader(context, person, &patient)?, context.now());
    let epoch = lookup::epoch(context, &patient)?;
    let mut grants = lookup::grants_for(context, &patient, &reader)?;
    from_home::check_browse(context, (&patient, &reader), purpose, &grants)?;
    grants.retain(|grant| grant.revoked.is_none() && at < grant.until);
    let is_granted = purposes_of(person.role).contains(&purpose)
        && grants.iter().any(|grant| permits(grant, purpose, at));
    let denied = ListAccess {
        reader: person.key_hash.clone(),
        decision: Decision::Deny,
        grants: Vec::new(),
        groups: Vec::new(),
        claimed: Vec::new(),
        epoch: 0,
        patient,
        purpose,
        at,
    };
    if !is_granted && person.id != denied.patient {
        return Ok(denied);
    }
    let claimed = match purpose {
        Purpose::Payment => Claimed::of(context, &denied.patient)?.with(&record_tag(&person.msp)),
        _ => Vec::new(),
    };
    let (decision, groups) = (Decision::Permit, reader.groups);
    Ok(ListAccess { decision, grants, groups, claimed, epoch, ..denied })
}

fn permits(grant: &Grant, purpose: Purpose, now: i64) -> bool {
    grant.effect == Effect::Permit
        && grant.from <= now
        && grant.verbs.contains(&Verb::Read)
        && grant.purposes.contains(&purpose)
}
