//! A request for approval, and what its proposer can add to it.

use carecord_chaincode::json_object;

use crate::{
    ids::{ContentId, Id, MspId},
    office::{Ground, SealedKey},
    vocabulary::{Role, vocabulary},
};

/// The transient field of every function that opens a request: [`Notice`].
pub const NOTICE: &str = "notice";
/// How long a patient can object before a request that is not urgent can be approved: 72 hours.
pub const OBJECTION_SECONDS: i64 = 72 * 3600;
/// Longest time for which a court can forbid telling the patient: ten years.
pub const SECRET_SECONDS_MAX: i64 = 3653 * 24 * 3600;
/// Most bytes of a request's encrypted attachment.
pub const ATTACHMENT_BYTES_MAX: u64 = 16 << 20;

vocabulary! {
    /// The act that a request asks for.
    open ApprovalKind {
        /// Appointing a guardian.
        Guardian = "guardian",
        /// Ending a guardianship that its ward contests.
        ContestGuardian = "contestGuardian",
        /// Lifting a ward's block on their guardian.
        LiftBlock = "liftBlock",
        /// Replacing a lost key.
        Recovery = "recovery",
        /// Recording a death.
        Death = "death",
        /// Linking a duplicate account.
        Link = "link",
        /// Undoing a link.
        Unlink = "unlink",
        /// Disclosing records to a court.
        CourtOrder = "courtOrder",
        /// Giving the patient a copy.
        SubjectAccess = "subjectAccess",
        /// Correcting a record whose author has left.
        Correction = "correction",
        /// Restoring readers' keys.
        Restoration = "restoration",
        /// Withdrawing a retained record that was misfiled.
        Withdrawal = "withdrawal",
        /// Confirming a legal hold.
        Hold = "hold",
        /// Releasing a legal hold.
        ReleaseHold = "releaseHold",
        /// Appointing a records officer.
        Officer = "officer",
        /// Designating a clinician for break-glass access, or a downtime reader.
        Designation = "designation",
        /// Authorising an audit of an organisation.
        Audit = "audit",
        /// Setting the token's rules.
        TokenRules = "tokenRules",
        /// Issuing tokens.
        Mint = "mint",
        /// Setting an organisation's jurisdiction.
        Jurisdiction = "jurisdiction",
        /// Setting a retention period.
        Retention = "retention",
    }
}

vocabulary! {
    /// How far a request has come.
    open ApprovalStatus {
        /// It waits for its second signature.
        Open = "open",
        /// It has two signatures, and a later step remains.
        Approved = "approved",
        /// It has expired, or its proposer's signature no longer counts.
        Lapsed = "lapsed",
        /// The patient or their guardian has objected.
        Objected = "objected",
        /// A registrar has refused the patient's own request. It stays in her queue until she removes it.
        Declined = "declined",
    }
}

vocabulary! {
    /// Who gives the second signature.
    open SecondParty {
        /// Somebody of another organisation.
        OtherOrganisation = "otherMember",
        /// A second person of the same organisation.
        Colleague = "colleague",
        /// The patient.
        Patient = "patient",
        /// A registrar, at the patient's request.
        Registrar = "registrar",
    }
}

json_object! {
    /// One person's signature under a request.
    #[non_exhaustive]
    pub struct Signature {
        /// The person. A registrar's id follows from their key.
        pub by: Id,
        /// Their organisation.
        pub org: MspId,
        /// Their role.
        pub role: Role,
        /// When, seconds since 1970.
        pub at: i64,
    }
}

json_object! {
    /// The evidence and the names of the people concerned, encrypted in a vault until the request ends.
    pub struct Attachment {
        /// The organisation whose vault has it.
        pub keeper: MspId,
        /// The content id of the ciphertext.
        pub cid: ContentId,
        /// Its length in bytes.
        pub size: u64,
        /// Its key, encrypted for that vault. For a correction it is encrypted for the hospital's records key.
        pub key: SealedKey,
    }
}

json_object! {
    /// What a proposer adds to a request. Without it, a request is urgent and has no attachment.
    #[derive(Default)]
    pub struct Notice {
        /// The evidence and the names.
        pub attachment: Option<Attachment>,
        /// The organisation that is asked to approve. No other one can read the attachment.
        pub approver: Option<MspId>,
        /// Whether the second signature waits 72 hours, so that the patient can object.
        pub waits: Option<bool>,
        /// Until when a court forbids telling the patient, seconds since 1970.
        pub secret_until: Option<i64>,
    }
}

json_object! {
    /// An act that overrides a patient or needs two parties, while it is under way.
    #[non_exhaustive]
    pub struct ApprovalRequest {
        /// Its id.
        pub id: Id,
        /// The act.
        pub kind: ApprovalKind,
        /// How far it has come.
        pub status: ApprovalStatus,
        /// The patient, if it concerns one.
        pub patient: Option<Id>,
        /// Who else it concerns: a guardian, the other account, or a member of staff.
        pub person: Option<Id>,
        /// What was proposed, as JSON. It includes the commitment to the evidence.
        pub terms: String,
        /// The evidence and the names.
        pub attachment: Option<Attachment>,
        /// The organisation that proposed it.
        pub proposer: MspId,
        /// The signatures that count now, the proposer's first.
        pub signatures: Vec<Signature>,
        /// Who gives the second signature.
        pub second: SecondParty,
        /// The organisation that is asked for it.
        pub approver: Option<MspId>,
        /// Whose queues list it: people, records offices, and organisations' registrars.
        pub audience: Vec<Id>,
        /// When it was opened, seconds since 1970.
        pub opened: i64,
        /// The end of the patient's time to object, seconds since 1970. An urgent request has none.
        pub not_before: Option<i64>,
        /// When it lapses, seconds since 1970.
        pub expires: i64,
        /// Until when the patient is not told, seconds since 1970.
        pub secret_until: Option<i64>,
        /// When the patient objected to it, or to an earlier request for the same act, seconds since 1970.
        pub objected: Option<i64>,
    }
}

impl ApprovalKind {
    /// Whether the patient's objection stops it. It does not stop a court, or the removal of another person's data.
    pub fn is_objectionable(self) -> bool {
        self.needs_own_hospital() && self != Self::Unlink
            || matches!(self, Self::SubjectAccess | Self::Correction | Self::Restoration)
    }

    /// Whether a regulator can propose or sign it. They see no other request.
    pub(crate) fn concerns_regulators(self) -> bool {
        matches!(self, Self::Hold | Self::ReleaseHold | Self::Audit)
    }

    /// Whether only the patient's hospital can propose it.
    pub(crate) fn needs_own_hospital(self) -> bool {
        matches!(
            self,
            Self::Guardian
                | Self::LiftBlock
                | Self::Recovery
                | Self::Death
                | Self::Link
                | Self::Unlink
        )
    }
}

impl From<Ground> for ApprovalKind {
    fn from(ground: Ground) -> Self {
        match ground {
            Ground::CourtOrder => Self::CourtOrder,
            Ground::SubjectAccess => Self::SubjectAccess,
            Ground::Correction => Self::Correction,
            Ground::LostKeys => Self::Restoration,
        }
    }
}

impl ApprovalStatus {
    /// Whether the act must be proposed again.
    pub fn is_over(self) -> bool {
        matches!(self, Self::Lapsed | Self::Objected | Self::Declined)
    }
}

impl ApprovalRequest {
    /// Whether this person's signature is under it.
    pub fn is_signed_by(&self, person: &Id) -> bool {
        self.signatures.iter().any(|signature| signature.by == *person)
    }

    /// Whether it is about a guardianship, and this person is the ward or the guardian.
    pub fn is_guardianship_of(&self, person: &Id) -> bool {
        matches!(self.kind, ApprovalKind::Guardian | ApprovalKind::LiftBlock)
            && self.audience.contains(person)
    }
}
