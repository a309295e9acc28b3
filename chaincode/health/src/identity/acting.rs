//! Acting for a ward: a function of the patient's runs with the ward in the caller's place.
//!
//! The relation on the ledger says for whom somebody may call, never an argument alone. What a guardian reaches is a
//! closed list; hiding records, groups, keys and money are not on it. What they grant stays within the guardianship:
//! its period, its records, and nobody who reads for a patient's own purpose, so neither the guardian nor a friend keeps
//! reading after the end.

use carecord_chaincode::{Context, ContractError, Proxy, codes, json_object};
use sha2::{Digest, Sha256};

use super::guardian::{Guardian, Power};
use crate::{
    audit::{self, Step},
    common_events::{GUARDIAN_AGREED, GuardianAgreement},
    error,
    identity::guardian::copies,
    ids::{Commitment, Id},
    model::Subject,
    person, policy,
    state_keys::identity as keys,
    token::signed::framed,
    vocabulary::Role,
};

/// How long one guardian's agreement waits for another's: a week.
pub const AGREE_SECONDS: i64 = 7 * 24 * 3600;
/// Most arguments of a call in a ward's name.
const ARGUMENTS_MAX: usize = 5;

/// What a guardian may call in the ward's name: with which power, and whether it changes something.
const FUNCTIONS: &[(Power, &str, bool)] = &[
    (Power::Consent, "consent:Grant", true),
    (Power::Consent, "consent:Amend", true),
    (Power::Consent, "consent:Revoke", true),
    (Power::Consent, "consent:RevokeInCircles", true),
    (Power::Consent, "consent:RevokeWithoutHome", true),
    (Power::Consent, "consent:EndAccess", true),
    (Power::Consent, "consent:Approve", true),
    (Power::Consent, "consent:Reject", true),
    (Power::Consent, "consent:SetEmergency", true),
    (Power::Consent, "consent:ListMine", false),
    (Power::Consent, "consent:ListRequests", false),
    (Power::Appointments, "appointments:Request", true),
    (Power::Appointments, "appointments:Book", true),
    (Power::Appointments, "appointments:Amend", true),
    (Power::Appointments, "appointments:Cancel", true),
    (Power::Appointments, "appointments:Decline", true),
    (Power::Appointments, "appointments:Confirm", true),
    (Power::Appointments, "appointments:CheckIn", true),
    (Power::Appointments, "appointments:Stop", true),
    (Power::Appointments, "appointments:NoShow", true),
    (Power::Appointments, "appointments:ListMine", false),
    (Power::Appointments, "appointments:ListMatches", false),
    (Power::Appointments, "appointments:ListVisits", false),
    (Power::Appointments, "appointments:GetMatch", false),
    (Power::Appointments, "appointments:DepositTerms", false),
    (Power::Trail, "audit:ListMine", false),
];

json_object! {
    /// A call in a ward's name.
    pub struct WardCall {
        /// The function, as `contract:Function`.
        pub function: String,
        /// Its arguments, as the ward would give them.
        pub args: Vec<String>,
    }
}

json_object! {
    /// What became of a call in a ward's name.
    pub struct Acted {
        /// False if it waits for a second guardian, who makes the same call.
        pub done: bool,
        /// The function's answer, JSON; absent if it has none or has not run.
        pub answer: Option<String>,
    }
}

json_object! {
    /// A call that one guardian made and another has to make too.
    pub struct Agreement {
        /// Who made it.
        pub by: Id,
        /// When, seconds since 1970.
        pub at: i64,
    }
}

/// `ActFor(patientId, call)`.
pub(super) fn act_for(
    context: &mut Context<'_>,
    patient: Id,
    call: WardCall,
) -> Result<Acted, ContractError> {
    let caller = person::visitor(context)?;
    let guardian = copies::of_caller(context, &patient, &caller.id)?;
    let known = FUNCTIONS.iter().find(|(_, name, _)| *name == call.function);
    let allowed = known.filter(|(power, _, _)| guardian.powers.contains(power));
    let Some((power, function, changes)) = allowed else {
        return Err(error::GUARDIAN.because("the guardianship does not reach this function"));
    };
    if call.args.len() > ARGUMENTS_MAX {
        return Err(error::GUARDIAN.because("no function has so many arguments").at("/call/args"));
    }
    let role = Role::Patient.as_str();
    let proxy = Proxy { principal: patient.to_string(), agent: caller.id.to_string(), role };
    let args: Vec<bytes::Bytes> = call.args.into_iter().map(Into::into).collect();
    if *changes && guardian.jointly && !agreed(context, &guardian, &proxy, function, &args)? {
        log(context, &caller, Step::ProposeForWard, &patient)?;
        return Ok(Acted { done: false, answer: None });
    }
    let answer = context.call_for(proxy, function, &args)?;
    // The functions of `consent` write their own entries.
    if *changes && *power == Power::Appointments {
        log(context, &caller, Step::VisitForWard, &patient)?;
    }
    let answer = String::from_utf8(answer.to_vec());
    let answer = answer.map_err(|e| codes::FAILED.because(e.to_string()))?;
    Ok(Acted { done: true, answer: Some(answer).filter(|answer| !answer.is_empty()) })
}

fn log(
    context: &mut Context<'_>,
    guardian: &Subject,
    step: Step,
    ward: &Id,
) -> Result<(), ContractError> {
    let patient = person::find(context, ward)?;
    let mut entry = audit::of_step(context, guardian, step, ward, patient.as_ref());
    entry.on_behalf_of = Some(ward.clone());
    audit::write(context, &entry, patient.as_ref().map(|it| &it.msp))
}

/// Whether another guardian made the same call before; if not, it is tried, and only its hash is kept.
fn agreed(
    context: &mut Context<'_>,
    guardian: &Guardian,
    proxy: &Proxy,
    function: &str,
    args: &[bytes::Bytes],
) -> Result<bool, ContractError> {
    let fields: Vec<&[u8]> =
        std::iter::once(function.as_bytes()).chain(args.iter().map(AsRef::as_ref)).collect();
    let call = Commitment::new(hex::encode(Sha256::digest(framed(&fields))))
        .expect("a SHA-256 is 64 hex digits");
    let key = keys::agreement(&guardian.patient, &call);
    let (now, first) = (context.now(), context.get::<Agreement>(&key)?);
    if let Some(first) = first
        && first.by != guardian.guardian
        && now < first.at.saturating_add(AGREE_SECONDS)
        && copies::active_since(context, (&guardian.patient, &first.by), 0)?.is_some()
    {
        context.delete(&key)?;
        return Ok(true);
    }
    context.try_for(proxy.clone(), function, args)?;
    context.put(&key, &Agreement { by: guardian.guardian.clone(), at: now })?;
    let hospital = person::find(context, &guardian.patient)?.map(|it| it.msp);
    policy::protect(context, hospital.as_ref().unwrap_or(&guardian.home), &[key])?;
    let agreement = GuardianAgreement { patient: guardian.patient.clone(), call };
    context.event(GUARDIAN_AGREED, &agreement)?;
    Ok(false)
}
