//! The stored terms of emergency access, and the grant that follows from them for a downtime reader (decision 109).
//!
//! Every consent decision can need them, so this module imports none that writes.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    consent::{
        grant::{Grant, Grantee, Scope},
        keys,
    },
    identity::designation::{is_designated, is_reader},
    ids::{Id, MspId},
    vocabulary::{Effect, Purpose, Verb, vocabulary},
};

vocabulary! {
    /// What a patient lets an emergency open.
    EmergencyMode {
        /// The summary, and everything if it is asked for.
        Allow = "allow",
        /// The summary only.
        Summary = "summary",
        /// Nothing.
        Forbid = "forbid",
    }
}

json_object! {
    /// What a patient sets for emergencies; without it, everything can be asked for and nothing is a summary.
    pub struct EmergencyPreset {
        /// What is let open.
        pub mode: EmergencyMode,
        /// The tags of records that are the summary.
        pub summary: Vec<Id>,
    }
}

json_object! {
    /// That a hospital keeps a downtime copy of a patient's emergency summary.
    #[non_exhaustive]
    pub struct DowntimeCopy {
        /// The hospital.
        pub org: MspId,
        /// Since when, seconds since 1970.
        pub since: i64,
        /// When the copy expires unless it is renewed, seconds since 1970.
        pub until: i64,
    }
}

/// What a patient has set; everything can be asked for if nothing.
pub(crate) fn preset(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<EmergencyPreset, ContractError> {
    let preset: Option<EmergencyPreset> = context.get(&keys::emergency_preset(patient))?;
    let everything = EmergencyPreset { mode: EmergencyMode::Allow, summary: vec![] };
    Ok(preset.unwrap_or(everything))
}

/// The id of the grant that [`downtime_grant`] makes up, which is the marker of the step `keepDowntimeCopy`.
///
/// Audit log entries name it, and vaults and clients know a copy's accesses by it.
pub(crate) fn downtime_grant_id() -> Id {
    Id::new(hex::encode("keepDowntimeCopy")).expect("16 letters are an id")
}

/// What `reader` may open for a copy of `patient` now. `None` for everybody who is no designated reader with a running copy.
pub(crate) fn downtime_grant(
    context: &mut Context<'_>,
    reader: &Id,
    patient: &Id,
) -> Result<Option<Grant>, ContractError> {
    if !is_reader(context, reader)? || !is_designated(context, reader)? {
        return Ok(None);
    }
    let Some(copy) = running_copy(context, patient, reader)? else { return Ok(None) };
    let preset = preset(context, patient)?;
    Ok((preset.mode != EmergencyMode::Forbid).then(|| Grant {
        id: downtime_grant_id(),
        patient: patient.clone(),
        effect: Effect::Permit,
        grantee: Grantee::Subject { subject: reader.clone() },
        verbs: vec![Verb::Read],
        purposes: vec![Purpose::EmergencyTreatment],
        // Without summary tags, break-glass access opens everything.
        scope: Scope { tags: preset.summary, ..Scope::everything() },
        from: copy.since,
        until: copy.until,
        created: copy.since,
        revoked: None,
        delegate: None,
        parent: None,
    }))
}

pub(crate) fn running_copy(
    context: &mut Context<'_>,
    patient: &Id,
    reader: &Id,
) -> Result<Option<DowntimeCopy>, ContractError> {
    let now = context.now();
    let copy: Option<DowntimeCopy> = context.get(&keys::downtime_copy(patient, reader))?;
    Ok(copy.filter(|copy| now < copy.until))
}
