//! The events that need no type of a contract. [`crate::events`] publishes them together with the others.

use carecord_chaincode::json_object;

use crate::{
    ids::{Commitment, Id, KeyHash, Kid, MspId},
    vocabulary::Decision,
};

/// An attempt to open a record, permitted or denied: [`RecordAccess`].
pub const RECORD_ACCESS: &str = "RecordAccess";
/// Attempts to open several records of one patient, each permitted or denied: a list of [`RecordAccess`].
pub const CHART_ACCESS: &str = "ChartAccess";
/// Somebody looked through the cards of a patient's records, or tried to: [`crate::records::ListAccess`].
pub const LIST_ACCESS: &str = "ListAccess";
/// A record or a version of one was added: [`RecordChange`].
pub const RECORD_ADDED: &str = "RecordAdded";
/// See [`RECORD_ADDED`].
pub const RECORD_VERSION_ADDED: &str = "RecordVersionAdded";
/// The patient hid a record from everyone else: [`RecordChange`].
pub const RECORD_HIDDEN: &str = "RecordHidden";
/// The patient took the hiding back: [`RecordChange`].
pub const RECORD_UNHIDDEN: &str = "RecordUnhidden";
/// A record was marked as entered in error: [`RecordChange`].
pub const RECORD_RETRACTED: &str = "RecordRetracted";
/// The patient erased a record; vaults delete what they have of it: [`RecordChange`], with the last version.
pub const RECORD_ERASED: &str = "RecordErased";
/// The same for several records of one patient: a list of [`RecordChange`].
pub const RECORDS_ERASED: &str = "RecordsErased";
/// A law or an order keeps a record from being erased: [`RecordChange`].
pub const RECORD_KEPT: &str = "RecordKept";
/// An organisation released its hold on a record: [`RecordChange`].
pub const RECORD_RELEASED: &str = "RecordReleased";
/// A rule for all was moved or set by two organisations: [`GovernanceChange`].
pub const GOVERNANCE_CHANGED: &str = "GovernanceChanged";
/// A campaign began or ended, or somebody reached its goal or was paid: [`CampaignChange`].
pub const CAMPAIGN_CHANGED: &str = "CampaignChanged";
/// A grant was written: [`ConsentChange`].
pub const CONSENT_GRANTED: &str = "ConsentGranted";
/// A grant was revoked: [`ConsentChange`].
pub const CONSENT_REVOKED: &str = "ConsentRevoked";
/// A grant was changed: [`ConsentChange`].
pub const CONSENT_AMENDED: &str = "ConsentAmended";
/// Somebody asks a patient for a grant: [`ConsentChange`] with the id that the grant would have.
pub const CONSENT_REQUESTED: &str = "ConsentRequested";
/// The patient does not give what was asked for: [`ConsentChange`].
pub const CONSENT_REJECTED: &str = "ConsentRejected";
/// Somebody was put into a group of a patient's: [`ConsentChange`] with the group's id.
pub const CONSENT_LINKED: &str = "ConsentLinked";
/// Somebody was taken out of a group of a patient's: [`ConsentChange`] with the group's id.
pub const CONSENT_UNLINKED: &str = "ConsentUnlinked";
/// Somebody broke the glass: [`ConsentChange`] with the grant that came of it.
pub const EMERGENCY_ACCESS: &str = "EmergencyAccess";
/// A use of emergency access was reviewed: [`ConsentChange`].
pub const EMERGENCY_REVIEWED: &str = "EmergencyReviewed";
/// A right to emergency access was named, approved or ended: [`SubjectChange`], active while it holds.
pub const EMERGENCY_ROLE_CHANGED: &str = "EmergencyRoleChanged";
/// A guardianship was proposed, approved, accepted or ended: [`GuardianChange`].
pub const GUARDIAN_CHANGED: &str = "GuardianChanged";
/// A guardian made a call that a second one has to make too: [`GuardianAgreement`].
pub const GUARDIAN_AGREED: &str = "GuardianAgreed";
/// A recovery of a patient's key was started, agreed to or vetoed: [`crate::events::RecoveryChange`].
pub const RECOVERY_CHANGED: &str = "RecoveryChanged";
/// An organisation vouches for a fact about a practitioner, or disputes another's word: [`crate::events::AttestationChange`].
pub const ATTESTATION_CHANGED: &str = "AttestationChanged";
/// A reward for checking a fact was set apart or shared: [`VerificationChange`].
pub const VERIFICATION_CHANGED: &str = "VerificationChanged";
/// A referral was offered or ended: [`crate::consent::ReferralChange`].
pub const REFERRAL_CHANGED: &str = "ReferralChanged";
/// An organisation was registered: [`OrgChange`].
pub const ORG_REGISTERED: &str = "OrgRegistered";
/// A person was registered: [`SubjectChange`].
pub const SUBJECT_REGISTERED: &str = "SubjectRegistered";
/// A person was suspended or reinstated: [`SubjectChange`].
pub const SUBJECT_CHANGED: &str = "SubjectChanged";
/// A patient has another home: [`SubjectChange`].
pub const PATIENT_MOVED: &str = "PatientMoved";
/// A person's first encryption key was registered: [`KeyChange`].
pub const KEY_REGISTERED: &str = "KeyRegistered";
/// An encryption key was replaced; wraps under the old one need to be made anew: [`KeyChange`].
pub const REWRAP_NEEDED: &str = "RewrapNeeded";
/// An encryption key was revoked: [`KeyChange`].
pub const KEY_REVOKED: &str = "KeyRevoked";
/// An organisation registered the key of its vault as a custodian: [`KeyChange`] of its [`crate::keys::custodian_id`].
pub const CUSTODIAN_REGISTERED: &str = "CustodianRegistered";
/// Money moved, or an organisation agreed to a motion: [`TokenChange`].
pub const TOKEN_CHANGED: &str = "TokenChanged";
/// A payment channel was opened or changed: [`crate::events::ChannelChange`].
pub const CHANNEL_CHANGED: &str = "ChannelChanged";

/// How long after its transaction a permit counts.
pub const ACCESS_SECONDS_MAX: i64 = 15 * 60;
/// The only form of evidence so far.
pub const EVIDENCE_FORM: u32 = 1;

json_object! {
    /// The evidence of one attempt to open a record; a permit is what a vault releases a wrap against
    /// (see [`crate::access`]).
    pub struct RecordAccess {
        /// Version of this form: 1.
        pub form: u32,
        /// The record asked for.
        pub record: Id,
        /// Permit or deny.
        pub decision: Decision,
        /// The public key that signed the transaction.
        pub reader: KeyHash,
        /// The record's version at that time; 0 on a denial.
        pub version: u64,
        /// The data key of that version; absent on a denial.
        pub data_key: Option<Id>,
        /// The reader's encryption key, to which the wrap is made; absent on a denial.
        pub recipient: Option<Kid>,
        /// The owner's consent epoch that the decision saw; 0 on a denial.
        pub epoch: u64,
        /// The transaction's time, seconds since 1970.
        pub at: i64,
        /// Since when the consent behind the permit holds, 0 for the owner, seconds since 1970; equal to `at` on a denial.
        pub from: i64,
        /// Until when the permit counts, seconds since 1970; equal to `at` on a denial.
        pub expires: i64,
    }
}

json_object! {
    /// Something happened to a record.
    pub struct RecordChange {
        /// The record.
        pub record: Id,
        /// Its version afterwards.
        pub version: u64,
        /// The data key of that version.
        pub data_key: Id,
    }
}

json_object! {
    /// A rule for all was moved or set.
    pub struct GovernanceChange {
        /// The motion.
        pub motion: Id,
        /// Whether the second organisation has agreed, so that it holds.
        pub done: bool,
    }
}

json_object! {
    /// Something happened to a campaign; whom it concerns, they read.
    pub struct CampaignChange {
        /// The campaign.
        pub campaign: Id,
    }
}

json_object! {
    /// A grant appeared or ended.
    pub struct ConsentChange {
        /// The grant.
        pub grant: Id,
        /// The patient's consent epoch afterwards.
        pub epoch: u64,
    }
}

json_object! {
    /// A guardianship changed.
    pub struct GuardianChange {
        /// For whom.
        pub patient: Id,
        /// Who acts.
        pub guardian: Id,
        /// Whether they may act now.
        pub active: bool,
    }
}

json_object! {
    /// One of two guardians agreed to a call.
    pub struct GuardianAgreement {
        /// In whose name it is.
        pub patient: Id,
        /// SHA-256 of function and arguments, which the guardians tell each other.
        pub call: Commitment,
    }
}

json_object! {
    /// A reward was set apart or shared.
    pub struct VerificationChange {
        /// The reward.
        pub verification: Id,
        /// Whether it was shared.
        pub settled: bool,
    }
}

json_object! {
    /// An organisation appeared.
    pub struct OrgChange {
        /// Its MSP id.
        pub msp: MspId,
    }
}

json_object! {
    /// A person appeared, was suspended or reinstated.
    pub struct SubjectChange {
        /// The person.
        pub subject: Id,
        /// Whether they may act.
        pub active: bool,
    }
}

json_object! {
    /// A person's encryption key changed.
    pub struct KeyChange {
        /// The person.
        pub subject: Id,
        /// The key concerned: the new one, or the revoked one.
        pub kid: Kid,
        /// The key that it replaces.
        pub previous: Option<Kid>,
        /// Its number in the person's chain of keys.
        pub seq: u64,
    }
}

json_object! {
    /// Something happened to money; whose and how much, only the people concerned are told.
    pub struct TokenChange {
        /// The motion, if one was agreed to.
        pub motion: Option<Id>,
        /// Whether it took effect.
        pub done: bool,
    }
}
