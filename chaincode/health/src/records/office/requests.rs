//! Two officers sign a request, and then open or correct records under it. Each step is in the patient's audit log.

use carecord_chaincode::{Context, ContractError, codes, serde_json};
use sha2::{Digest, Sha256};

use crate::{
    account,
    approval::{self, ApprovalKind, ApprovalRequest, Draft, Matter, SecondParty},
    audit::{self, Act, Entry, LoggedAction},
    error,
    ids::{Id, MspId},
    keys::office_id,
    model::{Record, Subject, Version},
    motion::MOTION_SECONDS_MAX,
    office::{
        self, CUSTODY_ACCESS, CustodyAccess, Ground, NAMED_RECORDS_MAX, NewOfficeRequest,
        OfficeRequest,
    },
    page::{self, Page},
    person, policy,
    records::withdraw,
    state_keys::records as keys,
    store::build,
    vocabulary::Role,
};

/// `Sign(request)`: idempotent. A request that has expired or was used begins again with one signature.
pub(crate) fn sign(
    context: &mut Context<'_>,
    mut terms: NewOfficeRequest,
) -> Result<OfficeRequest, ContractError> {
    let officer = office::officer(context)?;
    let allowed = if terms.ground == Ground::Correction { 1..=1 } else { 0..=NAMED_RECORDS_MAX };
    if !allowed.contains(&terms.records.len()) {
        let reason = format!(
            "a correction names one record, and another request at most {NAMED_RECORDS_MAX}"
        );
        return Err(codes::VALUE.because(reason).at("/request/records"));
    }
    terms.records.sort();
    terms.records.dedup();
    let (id, at) = (id_of(&terms), context.now());
    let key = OfficeRequest::key(&terms.patient, &officer.msp, &id);
    let open = office::request(context, &key)?.filter(|it| !it.used && !it.has_expired(at));
    let mut request =
        open.unwrap_or(OfficeRequest { id, terms, signers: Vec::new(), at, used: false });
    let matter = matter(&request.terms, &officer.msp);
    if !request.signers.is_empty()
        && matter.asked_secrecy(context)? > secret_until(context, &request.terms, &officer.msp)?
    {
        let reason = "this request was proposed with less secrecy or none, and its first signature is in the patient's log on those terms";
        return Err(error::STATE.because(reason));
    }
    if !request.signers.contains(&officer.id) {
        let secret_until = if request.signers.is_empty() {
            request.at = at;
            let draft = Draft::new(&request.terms, SecondParty::Colleague, at + MOTION_SECONDS_MAX);
            let secret_until = earlier_secrecy(context, &request.terms, &officer.msp)?;
            let draft = Draft { secret_until, ..draft.shown_to([office_id(&officer.msp)]) };
            matter.open(context, draft)?.secret_until
        } else {
            matter.countersign(context, None)?;
            secret_until(context, &request.terms, &officer.msp)?
        };
        request.signers.push(officer.id.clone());
        log(context, &officer, (Act::Request, &request.id), &request.terms, secret_until)?;
        context.put(&key, &request)?;
        policy::protect_jointly(context, &[key])?;
    }
    Ok(request)
}

/// `Open(recordId, requestId)`. Consent, hiding, retraction and the patient's suspension make no difference.
pub(crate) fn open(
    context: &mut Context<'_>,
    id: Id,
    request: Id,
) -> Result<CustodyAccess, ContractError> {
    let (officer, at) = (office::officer(context)?, context.now());
    let absent = || {
        error::ABSENT.because(
            "no such record, or no request for it that the caller and a second officer have signed",
        )
    };
    let record: Record = context.get(&keys::record(&id))?.ok_or_else(absent)?;
    let found =
        office::request(context, &OfficeRequest::key(&record.owner, &officer.msp, &request))?;
    let terms = found.filter(|it| it.permits(&officer.id, &id, at)).ok_or_else(absent)?.terms;
    let mut versions = written_by(context, &record, &officer.msp)?;
    versions.retain(|it| terms.ground.is_disclosure() || it.version == record.version);
    if versions.is_empty() {
        return Err(
            error::ABSENT.because("the caller's hospital did not write this version of the record")
        );
    }
    // A withdrawn record is about somebody else, so it must not reach this patient.
    let is_ordered = terms.ground == Ground::CourtOrder && terms.records.contains(&id);
    if !is_ordered && context.bytes(&keys::withdrawn(&id))?.is_some() {
        return Err(
            error::STATE.because("a withdrawn record opens only for a court order that names it")
        );
    }
    if terms.ground == Ground::SubjectAccess
        && (withdraw::is_requested(context, &record)?
            || withdraw::is_claimed_back(context, &record)?)
    {
        let reason = "a request says that this record is another person's: sign or cancel its withdrawal, or the undoing of its link, first";
        return Err(error::STATE.because(reason));
    }
    if terms.ground == Ground::Correction {
        check_author_has_left(context, &record)?;
    }
    let secret_until = secret_until(context, &terms, &officer.msp)?;
    log(context, &officer, (Act::Open, &id), &terms, secret_until)?;
    let access = CustodyAccess { request, reader: officer.key_hash, record, versions, at };
    context.event(CUSTODY_ACCESS, &access).map(|()| access)
}

/// `Log(patientId, requestId, after, limit)`: for a subject access package. Another hospital gets only what its own people did.
pub(crate) fn patients_log(
    context: &mut Context<'_>,
    patient: Id,
    request: Id,
    after: String,
    limit: u32,
) -> Result<Page<LoggedAction>, ContractError> {
    let officer = office::officer(context)?;
    let found = office::request(context, &OfficeRequest::key(&patient, &officer.msp, &request))?;
    let permits = found.is_some_and(|request| {
        request.terms.ground == Ground::SubjectAccess
            && request.is_approved()
            && request.signers.contains(&officer.id)
            && !request.has_expired(context.now())
    });
    if !permits {
        let reason = "no request for a copy that the caller and a second officer have signed";
        return Err(error::ABSENT.because(reason));
    }
    let is_own = person::find(context, &patient)?.is_some_and(|found| found.msp == officer.msp);
    let mut page = audit::actions_of(context, &patient, &after, limit)?;
    page.items.retain(|action| is_own || action.org == officer.msp);
    Ok(page)
}

/// Removes the signatures of a request that is cancelled.
pub(crate) fn give_up(
    context: &mut Context<'_>,
    terms: &NewOfficeRequest,
    hospital: &MspId,
) -> Result<(), ContractError> {
    context.delete(&OfficeRequest::key(&terms.patient, hospital, &id_of(terms)))
}

fn matter(terms: &NewOfficeRequest, hospital: &MspId) -> Matter {
    Matter::new(
        ApprovalKind::from(terms.ground),
        Some(&terms.patient),
        &format!("{hospital}/{}", id_of(terms)),
    )
}

fn secret_until(
    context: &mut Context<'_>,
    terms: &NewOfficeRequest,
    hospital: &MspId,
) -> Result<Option<i64>, ContractError> {
    Ok(matter(terms, hospital).find(context)?.and_then(|request| request.secret_until))
}

/// An order stays secret when it is proposed again, also for other records, or after its patient's account was linked to this one.
fn earlier_secrecy(
    context: &mut Context<'_>,
    terms: &NewOfficeRequest,
    hospital: &MspId,
) -> Result<Option<i64>, ContractError> {
    if terms.ground != Ground::CourtOrder {
        return Ok(None);
    }
    let mut accounts = account::duplicates(context, &terms.patient)?;
    accounts.push(terms.patient.clone());
    let mut latest = None;
    for patient in &accounts {
        let listed = page::whole(context, "approval", &[patient.as_str()])?;
        for id in listed.into_iter().flatten().filter_map(Id::new) {
            if let Some(earlier) =
                context.get::<ApprovalRequest>(&approval::key(Some(patient), &id))?
                && earlier.proposer == *hospital
                && serde_json::from_str::<NewOfficeRequest>(&earlier.terms)
                    .is_ok_and(|earlier_terms| earlier_terms.reason == terms.reason)
            {
                latest = latest.max(earlier.secret_until);
            }
        }
    }
    Ok(latest.filter(|until| *until > context.now()))
}

/// Ends every hospital's requests for an account that gains or loses records. Nobody has signed for what it has then.
pub(super) fn end_all(context: &mut Context<'_>, patient: &Id) -> Result<(), ContractError> {
    for attributes in page::whole(context, "officerequest", &[patient.as_str()])? {
        if let [org, id] = attributes.as_slice() {
            let key = build("officerequest", &[patient.as_str(), org, id]);
            if let Some((request, org)) = context.get::<OfficeRequest>(&key)?.zip(MspId::new(org)) {
                matter(&request.terms, &org).lapse(context)?;
            }
            context.delete(&key)?;
        }
    }
    Ok(())
}

/// Uses up the caller's request to correct this record. Returns whether there was one.
pub(in crate::records) fn use_correction(
    context: &mut Context<'_>,
    caller: &Subject,
    record: &Record,
) -> Result<bool, ContractError> {
    let mut approved = office::approved_requests(context, caller, record)?.into_iter();
    let Some(request) = approved.find(|it| it.terms.ground == Ground::Correction && !it.used)
    else {
        return Ok(false);
    };
    check_author_has_left(context, record)?;
    matter(&request.terms, &caller.msp).close(context)?;
    let key = OfficeRequest::key(&record.owner, &caller.msp, &request.id);
    context.put(&key, &OfficeRequest { used: true, ..request }).map(|()| true)
}

fn check_author_has_left(context: &mut Context<'_>, record: &Record) -> Result<(), ContractError> {
    let author = office::current_author(context, record)?;
    if author.active && author.role == Role::Practitioner {
        return Err(error::STATE
            .because("the record's author is not suspended, and must correct it in person"));
    }
    Ok(())
}

/// The versions of a record that are in an organisation's custody.
pub(super) fn written_by(
    context: &mut Context<'_>,
    record: &Record,
    org: &MspId,
) -> Result<Vec<Version>, ContractError> {
    let mut written = Vec::new();
    for number in 1..=record.version {
        if let Some(version) = context.get::<Version>(&keys::version(&record.id, number))?
            && person::find(context, &version.author)?
                .is_some_and(|it| office::custodian(&it) == Some(org))
        {
            written.push(version);
        }
    }
    Ok(written)
}

fn id_of(terms: &NewOfficeRequest) -> Id {
    let mut hash =
        Sha256::new_with_prefix(terms.reason.as_str()).chain_update(terms.patient.as_str());
    hash.update(terms.ground.as_str());
    terms.records.iter().for_each(|it| hash.update(it.as_str()));
    Id::new(hex::encode(&hash.finalize()[..16])).expect("16 bytes are 32 hex digits")
}

fn log(
    context: &mut Context<'_>,
    officer: &Subject,
    (act, object): (Act, &Id),
    terms: &NewOfficeRequest,
    secret_until: Option<i64>,
) -> Result<(), ContractError> {
    let patient = person::find(context, &terms.patient)?.filter(|it| it.role == Role::Patient);
    let patient = patient.ok_or_else(|| error::ABSENT.because("no such patient"))?;
    let entry = Entry {
        on_behalf_of: Some(office_id(&officer.msp)),
        purpose: terms.ground.purpose(),
        ..audit::permitted(context, officer, act, object, Some(&patient))
    };
    audit::write_secret(context, &entry, Some(&patient.msp), secret_until)
}
