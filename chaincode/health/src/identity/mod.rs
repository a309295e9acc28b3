//! Contract `identity`: organisations, people and their encryption keys.
//!
//! Two parties are needed for a person: an administrator of their organisation binds a pseudonym to the hash of their
//! certificate's key, and the person, by signing a transaction with that key, registers the encryption key. Who cannot act
//! for themselves has guardians.

pub(crate) mod acting;
pub(crate) mod confirmation;
pub(crate) mod custodian;
pub(crate) mod designation;
pub(crate) mod directory;
pub(crate) mod downtime;
pub(crate) mod emergency;
pub(crate) mod events;
pub(crate) mod guardian;
pub(crate) mod key;
pub(crate) mod locate;
pub(crate) mod org;
pub(crate) mod person;
pub(crate) mod recovery;
pub(crate) mod replacement;
pub(crate) mod sign_outs;

pub use acting::{AGREE_SECONDS, Acted, Agreement, WardCall};
pub use confirmation::PatientConfirmation;
pub use custodian::Custodian;
pub(crate) use custodian::of as custodians;
pub use designation::EmergencyRole;
pub use directory::{
    ATTESTING_MAX, Attestation, Attested, Fact, NewAttestation, NewVerification, Provider,
    Verification,
};
pub use downtime::Designation;
pub(crate) use emergency::{of as emergency_role, take_back as take_back_emergency};
pub use guardian::{Basis, DAYS_MAX, GUARDIANS_MAX, Guardian, MINOR_DAYS_MAX, NewGuardian, Power};
pub use locate::Located;
pub use person::PublicSubject;
pub use recovery::{
    CONTACTS_MAX, OPEN_SECONDS, Recovery, RecoveryContacts, RecoveryStep, WAIT_SECONDS,
};
pub use replacement::KeyReplacement;
pub use sign_outs::SIGN_OUTS_MAX;
