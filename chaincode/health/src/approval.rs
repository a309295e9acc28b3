//! The one request behind every act that overrides a patient or needs two parties (decision 110).
//!
//! The function that proposes an act calls [`Matter::open`], and the one that approves it calls [`Matter::countersign`]. The
//! request decides who has signed and whether that still counts. What the act does stays with its own contract.
//!
//! | key | value |
//! |---|---|
//! | `approval` patient, id | [`ApprovalRequest`]. A request about no patient has zeros there |
//! | `approvalqueue` reader, end, patient, id | a mark for each id of its `audience` |
//! | `approvalpart` patient, id, record | a mark for each record that a legal hold's request still waits for |

pub(crate) mod model;
pub(crate) mod signatures;

use carecord_chaincode::{Context, ContractError, codes, serde_json};
use sha2::{Digest, Sha256};

use crate::{
    error,
    ids::{Id, MspId},
    keys::custodian_id,
    page, person,
    store::{MARK, build, padded},
    two_parties,
    vocabulary::Role,
};

pub use model::{
    ATTACHMENT_BYTES_MAX, ApprovalKind, ApprovalRequest, ApprovalStatus, Attachment, NOTICE,
    Notice, OBJECTION_SECONDS, SECRET_SECONDS_MAX, SecondParty, Signature,
};

/// The end of a request that waits until somebody signs or cancels it, in seconds since 1970.
pub(crate) const NO_END: i64 = 1 << 37;

/// A request's id begins with so many digits of the transaction that opened it. So a signature never fits a later request for the
/// same act, which may have other terms. The other digits say what it is about, and only those are in its key.
const OPENING_DIGITS: usize = 12;

/// What a request is about. The same act is never requested twice at a time.
#[derive(Clone)]
pub(crate) struct Matter {
    pub(crate) kind: ApprovalKind,
    pub(crate) patient: Option<Id>,
    pub(crate) id: Id,
}

/// What the proposing function says about its request.
pub(crate) struct Draft {
    /// The proposal as JSON, which the approving function gets as its argument.
    pub(crate) terms: String,
    pub(crate) person: Option<Id>,
    pub(crate) second: SecondParty,
    /// Whose queues list it, beside the patient's and those that `second` implies.
    pub(crate) audience: Vec<Id>,
    pub(crate) approver: Option<MspId>,
    pub(crate) expires: i64,
    /// Whether the patient gets time to object, unless the caller's notice says otherwise.
    pub(crate) waits: bool,
    /// Until when it is secret, unless the caller's notice says otherwise.
    pub(crate) secret_until: Option<i64>,
}

// === impl Draft ===

impl Draft {
    pub(crate) fn new(terms: &impl serde::Serialize, second: SecondParty, expires: i64) -> Self {
        Self {
            terms: serde_json::to_string(terms).expect("the contracts' types have a JSON form"),
            person: None,
            second,
            audience: Vec::new(),
            approver: None,
            expires,
            waits: false,
            secret_until: None,
        }
    }

    /// Names the person whom the act concerns beside the patient.
    pub(crate) fn about(self, person: &Id) -> Self {
        Self { person: Some(person.clone()), ..self }
    }

    pub(crate) fn shown_to(mut self, readers: impl IntoIterator<Item = Id>) -> Self {
        self.audience.extend(readers);
        self
    }
}

// === impl Matter ===

impl Matter {
    /// `object` tells requests of one kind and patient apart.
    pub(crate) fn new(kind: ApprovalKind, patient: Option<&Id>, object: &str) -> Self {
        let named = [kind.as_str(), scope(patient).as_str(), object].join("/");
        let id = Id::new(hex::encode(&Sha256::digest(named)[..16]));
        Self { kind, patient: patient.cloned(), id: id.expect("16 bytes are 32 hex digits") }
    }

    pub(crate) fn of(request: &ApprovalRequest) -> Self {
        Self { kind: request.kind, patient: request.patient.clone(), id: request.id.clone() }
    }

    /// The request, with only the signatures that count now. Proposals of 0.4.0 and earlier have none.
    pub(crate) fn find(
        &self,
        context: &mut Context<'_>,
    ) -> Result<Option<ApprovalRequest>, ContractError> {
        find(context, self.patient.as_ref(), &self.id)
    }

    /// Whether there is a request that nobody can approve any more, so that the act must be proposed again.
    pub(crate) fn is_over(&self, context: &mut Context<'_>) -> Result<bool, ContractError> {
        Ok(self.find(context)?.is_some_and(|request| request.status.is_over()))
    }

    /// Whether there is a request that can still be signed.
    pub(crate) fn is_waiting(&self, context: &mut Context<'_>) -> Result<bool, ContractError> {
        Ok(self.find(context)?.is_some_and(|request| !request.status.is_over()))
    }

    /// Opens the request with the caller's signature, in place of any earlier one.
    pub(crate) fn open(
        &self,
        context: &mut Context<'_>,
        draft: Draft,
    ) -> Result<ApprovalRequest, ContractError> {
        let signature = signatures::of_caller(context)?;
        let notice = self.notice(context)?;
        let earlier: Option<ApprovalRequest> = context.get(&self.key())?;
        // A recovery has its own waiting time, and the patient need not wait for their own signature.
        let may_wait = self.kind.is_objectionable()
            && self.kind != ApprovalKind::Recovery
            && draft.second != SecondParty::Patient;
        let waits = may_wait && notice.waits.unwrap_or(draft.waits);
        let secret_until = notice.secret_until.or(draft.secret_until);
        let mut audience = draft.audience;
        audience.extend(self.patient.clone().filter(|_| secret_until.is_none()));
        if draft.second == SecondParty::OtherOrganisation {
            audience.extend([all_registrars(), custodian_id(&signature.org)]);
        }
        audience.sort();
        audience.dedup();
        let request = ApprovalRequest {
            id: self.new_id(context),
            kind: self.kind,
            status: ApprovalStatus::Open,
            patient: self.patient.clone(),
            person: draft.person,
            terms: draft.terms,
            attachment: notice.attachment,
            proposer: signature.org.clone(),
            second: draft.second,
            approver: draft.approver.or(notice.approver),
            audience,
            opened: signature.at,
            not_before: waits.then(|| signature.at.saturating_add(OBJECTION_SECONDS)),
            expires: draft.expires,
            secret_until,
            objected: earlier.as_ref().and_then(|request| request.objected),
            signatures: vec![signature],
        };
        if let Some(earlier) = &earlier {
            unlist(context, earlier)?;
        }
        store(context, &request)?;
        Ok(request)
    }

    /// Opens the request with the terms and the signature of one about another account, whose records this patient receives.
    ///
    /// The attachment stays behind, because it is encrypted for that request and names the other account.
    pub(crate) fn open_like(
        &self,
        context: &mut Context<'_>,
        other: ApprovalRequest,
    ) -> Result<(), ContractError> {
        if let Some(earlier) = context.get::<ApprovalRequest>(&self.key())? {
            unlist(context, &earlier)?;
        }
        let mut audience = other.audience.clone();
        audience.retain(|reader| Some(reader) != other.patient.as_ref());
        audience.extend(self.patient.clone());
        audience.sort();
        let request = ApprovalRequest {
            id: self.new_id(context),
            patient: self.patient.clone(),
            attachment: None,
            audience,
            ..other
        };
        store(context, &request)
    }

    /// Gives the request a new id, because it is about more records than a signer may have seen.
    pub(crate) fn renew(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let Some(request) = context.get::<ApprovalRequest>(&self.key())? else { return Ok(()) };
        unlist(context, &request)?;
        store(context, &ApprovalRequest { id: self.new_id(context), ..request })
    }

    /// Adds the caller's signature as the second one. See [`Self::check_second`].
    pub(crate) fn countersign(
        &self,
        context: &mut Context<'_>,
        earlier_proposer: Option<&MspId>,
    ) -> Result<(), ContractError> {
        let Some(mut request) = self.check_second(context, earlier_proposer)? else {
            return Ok(());
        };
        request.signatures.push(signatures::of_caller(context)?);
        request.status = ApprovalStatus::Approved;
        context.put(&self.key(), &request)
    }

    /// The same for an act that is complete with the second signature.
    pub(crate) fn conclude(
        &self,
        context: &mut Context<'_>,
        earlier_proposer: Option<&MspId>,
    ) -> Result<(), ContractError> {
        self.check_second(context, earlier_proposer)?;
        self.close(context)
    }

    /// Fails unless the caller can give the second signature now.
    ///
    /// A proposal of 0.4.0 or earlier has no request. If it needs two organisations, `earlier_proposer` is the first.
    pub(crate) fn check_second(
        &self,
        context: &mut Context<'_>,
        earlier_proposer: Option<&MspId>,
    ) -> Result<Option<ApprovalRequest>, ContractError> {
        let signature = signatures::of_caller(context)?;
        let Some(request) = self.find(context)? else {
            if let Some(proposer) = earlier_proposer {
                two_parties::check(context, [proposer, &signature.org], None)?;
                if !two_parties::is_member(context, proposer)? {
                    return Err(signatures::refusal(ApprovalStatus::Lapsed));
                }
            }
            return Ok(None);
        };
        signatures::check_second(context, &request, &signature)?;
        Ok(Some(request))
    }

    /// Fails if a request exists, and no longer has two signatures that count. It is for the step that follows an approval.
    pub(crate) fn check_approved(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        match self.find(context)?.map(|request| request.status) {
            None | Some(ApprovalStatus::Approved) => Ok(()),
            Some(status) => Err(signatures::refusal(status)),
        }
    }

    /// Removes the request, because its act is done or was given up. The audit log keeps its history.
    ///
    /// Without a request nothing joins the read set, so peers of earlier releases endorse alike.
    pub(crate) fn close(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let Some(request) = self.peek(context)? else { return Ok(()) };
        unlist(context, &request)?;
        context.delete(&self.key())
    }

    /// The request as it is stored. Nothing joins the read set.
    pub(crate) fn peek(
        &self,
        context: &mut Context<'_>,
    ) -> Result<Option<ApprovalRequest>, ContractError> {
        context.peek(&self.key())
    }

    /// Ends the request, and leaves it in the queues until it expires, so that its signers see that they must propose it again.
    pub(crate) fn lapse(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let Some(request) = self.peek(context)? else { return Ok(()) };
        context.put(&self.key(), &ApprovalRequest { status: ApprovalStatus::Lapsed, ..request })
    }

    /// Keeps a request that has ended out of every queue, so that the next one inherits its objection and its secrecy.
    pub(crate) fn keep_ended(
        &self,
        context: &mut Context<'_>,
        ended: ApprovalRequest,
    ) -> Result<(), ContractError> {
        let status = match ended.objected {
            Some(_) => ApprovalStatus::Objected,
            None => ApprovalStatus::Lapsed,
        };
        let kept = ApprovalRequest {
            id: self.id.clone(),
            kind: self.kind,
            status,
            audience: Vec::new(),
            attachment: None,
            ..ended
        };
        context.put(&self.key(), &kept)
    }

    /// Until when the caller's notice asks that the patient not be told.
    pub(crate) fn asked_secrecy(
        &self,
        context: &mut Context<'_>,
    ) -> Result<Option<i64>, ContractError> {
        Ok(self.notice(context)?.secret_until)
    }

    pub(crate) fn add_part(
        &self,
        context: &mut Context<'_>,
        record: &Id,
    ) -> Result<(), ContractError> {
        context.put_bytes(&self.part_key(record), MARK)
    }

    pub(crate) fn has_part(
        &self,
        context: &mut Context<'_>,
        record: &Id,
    ) -> Result<bool, ContractError> {
        Ok(context.bytes(&self.part_key(record))?.is_some())
    }

    /// The first `limit` records that the request waits for.
    pub(crate) fn parts(
        &self,
        context: &mut Context<'_>,
        limit: usize,
    ) -> Result<Vec<Id>, ContractError> {
        let [patient, id] = self.part_prefix();
        let prefix = [patient.as_str(), id.as_str()];
        let listed = page::index(context, "approvalpart", &prefix, "", limit)?;
        Ok(listed.items.into_iter().flatten().filter_map(Id::new).collect())
    }

    /// How many records the request is about.
    pub(crate) fn count_parts(&self, context: &mut Context<'_>) -> Result<usize, ContractError> {
        let [patient, id] = self.part_prefix();
        Ok(page::whole(context, "approvalpart", &[patient.as_str(), id.as_str()])?.len())
    }

    fn part_prefix(&self) -> [Id; 2] {
        [scope(self.patient.as_ref()), key_id(&self.id)]
    }

    /// Takes records out of the request, and closes it if they were the last.
    pub(crate) fn remove_parts(
        &self,
        context: &mut Context<'_>,
        records: &[Id],
    ) -> Result<(), ContractError> {
        let waiting = self.parts(context, records.len() + 1)?;
        for record in records {
            context.delete(&self.part_key(record))?;
        }
        if waiting.iter().all(|record| records.contains(record)) {
            self.close(context)?;
        }
        Ok(())
    }

    fn notice(&self, context: &mut Context<'_>) -> Result<Notice, ContractError> {
        let Some(bytes) = context.stub().transient().get(NOTICE).cloned() else {
            return Ok(Notice::default());
        };
        let notice: Notice = carecord_chaincode::parse_json(&bytes, NOTICE)?;
        let latest = context.now().saturating_add(SECRET_SECONDS_MAX);
        let may_be_secret = |until| {
            self.kind == ApprovalKind::CourtOrder && (context.now()..=latest).contains(&until)
        };
        if !notice.secret_until.is_none_or(may_be_secret) {
            let reason = "only a court order can be secret, and for at most ten years from now";
            return Err(codes::VALUE.because(reason).at("/notice/secretUntil"));
        }
        if notice.attachment.as_ref().is_some_and(|file| file.size > ATTACHMENT_BYTES_MAX) {
            let reason = format!("an attachment has at most {ATTACHMENT_BYTES_MAX} bytes");
            return Err(codes::VALUE.because(reason).at("/notice/attachment/size"));
        }
        Ok(notice)
    }

    fn new_id(&self, context: &Context<'_>) -> Id {
        with_opening(&self.id, &hex::encode(Sha256::digest(context.tx_id())))
    }

    fn key(&self) -> String {
        key(self.patient.as_ref(), &self.id)
    }

    fn part_key(&self, record: &Id) -> String {
        let [patient, id] = self.part_prefix();
        build("approvalpart", &[patient.as_str(), id.as_str(), record.as_str()])
    }
}

/// See [`Matter::find`].
pub(crate) fn find(
    context: &mut Context<'_>,
    patient: Option<&Id>,
    id: &Id,
) -> Result<Option<ApprovalRequest>, ContractError> {
    let stored: Option<ApprovalRequest> = context.get(&key(patient, id))?;
    stored.map(|request| signatures::as_of_now(context, request)).transpose()
}

/// All requests about a patient, as they are stored.
pub(crate) fn stored_about(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<Vec<ApprovalRequest>, ContractError> {
    let listed = page::whole(context, "approval", &[patient.as_str()])?;
    let mut requests = Vec::new();
    for id in listed.into_iter().flatten().filter_map(Id::new) {
        requests.extend(context.get::<ApprovalRequest>(&key(Some(patient), &id))?);
    }
    Ok(requests)
}

pub(crate) fn store(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
) -> Result<(), ContractError> {
    for key in queue_keys(request) {
        context.put_bytes(&key, MARK)?;
    }
    context.put(&key(request.patient.as_ref(), &request.id), request)
}

/// Takes a request out of every queue.
pub(crate) fn unlist(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
) -> Result<(), ContractError> {
    queue_keys(request).iter().try_for_each(|key| context.delete(key))
}

/// The end comes first, so that a queue skips expired requests without reading them.
pub(crate) fn queue_keys(request: &ApprovalRequest) -> Vec<String> {
    let end = padded(u64::try_from(request.expires).unwrap_or(0));
    let patient = scope(request.patient.as_ref());
    let mut keys = Vec::new();
    for reader in &request.audience {
        let attributes = [reader.as_str(), &end, patient.as_str(), request.id.as_str()];
        keys.push(build("approvalqueue", &attributes));
    }
    keys
}

pub(crate) fn key(patient: Option<&Id>, id: &Id) -> String {
    build("approval", &[scope(patient).as_str(), key_id(id).as_str()])
}

/// What all requests for one act have in their keys.
pub(crate) fn key_id(id: &Id) -> Id {
    with_opening(id, &"0".repeat(OPENING_DIGITS))
}

fn with_opening(id: &Id, opening: &str) -> Id {
    let digits = [&opening[..OPENING_DIGITS], &id.as_str()[OPENING_DIGITS..]].concat();
    Id::new(digits).expect("32 hex digits")
}

/// The patient, or zeros for a request about none. An attachment is stored under this id as its record.
pub fn scope(patient: Option<&Id>) -> Id {
    patient.cloned().unwrap_or_else(|| Id::new("0".repeat(32)).expect("32 hex digits"))
}

/// In an audience: the registrars and regulators of every organisation that holds the channel.
pub(crate) fn all_registrars() -> Id {
    Id::new("f".repeat(32)).expect("32 hex digits")
}

/// Fails unless the caller is a registrar of the patient's hospital, and returns the patient.
pub(crate) fn own_patient(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<crate::model::Subject, ContractError> {
    let org = person::admin_org(context)?.msp;
    let patient = person::find(context, id)?.filter(|found| found.role == Role::Patient);
    let patient = patient.ok_or_else(|| error::ABSENT.because("no such patient"))?;
    if patient.msp != org {
        return Err(error::FOREIGN.because("the patient's own hospital must propose this"));
    }
    Ok(patient)
}
