//! The refusals of the health contracts; each id has a page under `docs/errors`.

use carecord_chaincode::{Class, ErrorCode};

/// The organisation of the caller is not registered, or is of the wrong kind.
pub const ORG: &ErrorCode = &ErrorCode::new(
    "CR-CC-021",
    Class::PermissionDenied,
    "let an administrator of the organisation call identity:RegisterOrg first",
);
/// The caller is not a registered, active person of this role and organisation.
pub const PERSON: &ErrorCode = &ErrorCode::new(
    "CR-CC-022",
    Class::PermissionDenied,
    "let an administrator of the caller's organisation register the certificate's key",
);
/// The thing belongs to another organisation than the administrator's.
pub const FOREIGN: &ErrorCode = &ErrorCode::new(
    "CR-CC-023",
    Class::PermissionDenied,
    "ask an administrator of the organisation that is responsible for this step",
);
/// More would be passed on than the sender has.
pub const WIDER: &ErrorCode = &ErrorCode::new(
    "CR-CC-024",
    Class::PermissionDenied,
    "pass on less, or let the patient widen the grant",
);
/// The caller has no right to emergency access.
pub const EMERGENCY: &ErrorCode = &ErrorCode::new(
    "CR-CC-025",
    Class::PermissionDenied,
    "let administrators of two organisations call identity:NameEmergency and ApproveEmergency",
);
/// Money of this kind cannot go from one person to another.
pub const NOT_TRANSFERABLE: &ErrorCode = &ErrorCode::new(
    "CR-CC-026",
    Class::PermissionDenied,
    "use a currency that can be transferred, or record a receipt of fiat money",
);
/// The caller is not vouched for in the specialty.
pub const SPECIALTY: &ErrorCode = &ErrorCode::new(
    "CR-CC-027",
    Class::PermissionDenied,
    "let an administrator of the caller's organisation call appointments:Qualify",
);
/// A guardian wants more in a ward's name than the guardianship gives.
pub const GUARDIAN: &ErrorCode = &ErrorCode::new(
    "CR-CC-029",
    Class::PermissionDenied,
    "see identity:Wards for powers, records and period of the guardianship",
);
/// No such thing, or none that the caller may know of.
pub const ABSENT: &ErrorCode = &ErrorCode::new(
    "CR-CC-030",
    Class::NotFound,
    "check the id, or ask the patient for consent: both look the same from here",
);
/// The id or key is taken.
pub const TAKEN: &ErrorCode = &ErrorCode::new(
    "CR-CC-040",
    Class::AlreadyExists,
    "look whether it was done before; else choose fresh random bits for the id",
);
/// The thing is in another state, or has moved on.
pub const STATE: &ErrorCode = &ErrorCode::new(
    "CR-CC-050",
    Class::FailedPrecondition,
    "first take the step that the message names, or wait until that state has changed. Then try again",
);
/// A recovery cannot be started or finished yet.
pub const RECOVERY: &ErrorCode = &ErrorCode::new(
    "CR-CC-055",
    Class::FailedPrecondition,
    "see identity:GetRecovery for votes, approval and start",
);
/// Others come before what the caller picked.
pub const PICK: &ErrorCode = &ErrorCode::new(
    "CR-CC-051",
    Class::FailedPrecondition,
    "pick one of the best, or call appointments:ClaimBecause with a reason",
);
/// The law keeps the record.
pub const RETAINED: &ErrorCode = &ErrorCode::new(
    "CR-CC-052",
    Class::FailedPrecondition,
    "hide the record meanwhile with records:Hide; records:Kept tells until when it is kept",
);
/// One person may not do this alone.
pub const SECOND_PERSON: &ErrorCode = &ErrorCode::new(
    "CR-CC-056",
    Class::FailedPrecondition,
    "have a second person sign the request in their queue (approvals:Sign). For a withdrawal, call records:RequestWithdrawal first",
);
/// A records office has linked the account to another one.
pub const DUPLICATE: &ErrorCode = &ErrorCode::new(
    "CR-CC-057",
    Class::FailedPrecondition,
    "use the patient's other account, which their hospital can name",
);
/// An order keeps the record.
pub const HELD: &ErrorCode = &ErrorCode::new(
    "CR-CC-053",
    Class::FailedPrecondition,
    "ask the organisations that records:Kept names; each of them has to release it",
);
/// Nobody who may attested what the caller claims.
pub const UNATTESTED: &ErrorCode = &ErrorCode::new(
    "CR-CC-054",
    Class::ProofInvalid,
    "let a practitioner or device of the campaign's attesters call governance:AttestGoal first",
);
/// A limit is reached.
pub const LIMIT: &ErrorCode = &ErrorCode::new(
    "CR-CC-060",
    Class::ResourceExhausted,
    "revoke or remove what is no longer needed",
);
/// The account holds less than the amount.
pub const FUNDS: &ErrorCode = &ErrorCode::new(
    "CR-CC-062",
    Class::ResourceExhausted,
    "ask for the balance, fold waiting credits with token:Compact, or move less",
);
/// A pool's privacy budget does not cover the question.
pub const BUDGET: &ErrorCode = &ErrorCode::new(
    "CR-CC-063",
    Class::ResourceExhausted,
    "ask with a smaller epsilon, or leave another cohort before joining this one; what is spent never returns",
);

/// A signature or key id does not fit what it is said to cover.
pub const PROOF: &ErrorCode = &ErrorCode::new(
    "CR-CC-070",
    Class::ProofInvalid,
    "sign the statement of the documentation with the certificate key of the person who must sign it",
);
/// A value is not what the ledger has the commitment of, or does not show what it is said to show.
pub const OPENING: &ErrorCode = &ErrorCode::new(
    "CR-CC-075",
    Class::ProofInvalid,
    "send the exact bytes that were committed to, of the claim's current state",
);

/// All of them, for the documentation pages.
pub const ALL: &[&ErrorCode] = &[
    ORG,
    PERSON,
    FOREIGN,
    WIDER,
    EMERGENCY,
    NOT_TRANSFERABLE,
    SPECIALTY,
    GUARDIAN,
    ABSENT,
    TAKEN,
    STATE,
    RECOVERY,
    PICK,
    RETAINED,
    SECOND_PERSON,
    DUPLICATE,
    HELD,
    UNATTESTED,
    LIMIT,
    FUNDS,
    BUDGET,
    PROOF,
    OPENING,
];
