//! What a downtime reader may keep of one patient (decision 109).

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    consent::{
        Grant, Grantee,
        decision::{Facts, in_scope},
        downtime,
        emergency_terms::{downtime_grant_id, preset, running_copy},
        lookup::Consents,
        scan,
    },
    ids::Id,
    model::{Record, Subject},
    page, person,
    state_keys::records as keys,
    vocabulary::{Purpose, Verb},
};

/// Most records of one downtime copy. The smallest count, because allergies and prescriptions are small.
pub const DOWNTIME_RECORDS_MAX: usize = 1000;

json_object! {
    /// The present contents of a downtime copy.
    #[non_exhaustive]
    pub struct DowntimeSummary {
        /// When the copy expires, seconds since 1970. Absent, with no records, if none is announced.
        pub until: Option<i64>,
        /// The records, the smallest first.
        pub records: Vec<Record>,
        /// How many larger ones are left out.
        pub left_out: u32,
        /// Whether the patient has chosen which records are her emergency summary.
        pub is_selection: bool,
        /// The hospital's staff to whom the patient denies any of the records. They must not read the copy.
        pub denied: Vec<Id>,
    }
}

/// `DowntimeSummary(patientId)`.
pub(crate) fn summary(context: &mut Context<'_>, id: Id) -> Result<DowntimeSummary, ContractError> {
    let reader = downtime::designated_caller(context)?;
    downtime::copyable(context, &reader, &id)?;
    let until = running_copy(context, &id, &reader.id)?.map(|copy| copy.until);
    let is_selection = !preset(context, &id)?.summary.is_empty();
    if until.is_none() {
        return Ok(DowntimeSummary {
            until,
            records: Vec::new(),
            left_out: 0,
            is_selection,
            denied: Vec::new(),
        });
    }
    let mut records = permitted_records(context, &reader, &id)?;
    records.sort_by(|one, other| (one.size, &one.id).cmp(&(other.size, &other.id)));
    let left_out = records.len().saturating_sub(DOWNTIME_RECORDS_MAX);
    records.truncate(DOWNTIME_RECORDS_MAX);
    let denied = denied_staff(context, &reader, &id, &records)?;
    Ok(DowntimeSummary {
        until,
        records,
        left_out: left_out.try_into().unwrap_or(u32::MAX),
        is_selection,
        denied,
    })
}

fn permitted_records(
    context: &mut Context<'_>,
    reader: &Subject,
    patient: &Id,
) -> Result<Vec<Record>, ContractError> {
    let mut consents = Consents::of(context, reader, patient)?;
    let mut records = Vec::new();
    for id in page::whole(context, "owned", &[patient.as_str()])?.concat() {
        let Some(id) = Id::new(id) else { continue };
        let record = context.get::<Record>(&keys::record(&id))?;
        let Some(record) = record.filter(|record| record.owner == *patient) else { continue };
        let (verdict, _) = consents.ask(
            context,
            &Facts::from(&record),
            Verb::Read,
            Purpose::EmergencyTreatment,
        )?;
        if verdict.grants.contains(&downtime_grant_id()) {
            records.push(record);
        }
    }
    Ok(records)
}

/// Denials to the whole hospital apply to the reader itself, so only persons and groups are left.
fn denied_staff(
    context: &mut Context<'_>,
    reader: &Subject,
    patient: &Id,
    records: &[Record],
) -> Result<Vec<Id>, ContractError> {
    let now = context.now();
    let applies = |grant: &Grant| {
        downtime::may_deny(grant, now)
            && records.iter().any(|record| in_scope(&grant.scope, &Facts::from(record)))
    };
    let mut named = BTreeSet::new();
    for grant in scan::all_grants(context, patient)?.into_iter().filter(applies) {
        match grant.grantee {
            Grantee::Subject { subject } => named.extend([subject]),
            Grantee::Group { group } => {
                let members = page::whole(context, "linked", &[patient.as_str(), group.as_str()])?;
                named.extend(members.concat().into_iter().filter_map(Id::new));
            }
            Grantee::Org { .. } | Grantee::Role { .. } => {}
        }
    }
    let mut denied = Vec::new();
    for id in named {
        if person::find(context, &id)?.is_some_and(|found| found.msp == reader.msp) {
            denied.push(id);
        }
    }
    Ok(denied)
}
