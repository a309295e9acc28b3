//! Contract `identity`: organisations, people and their encryption keys.
//!
//! Two parties are needed for a person: an administrator of their organisation binds a pseudonym to the hash of their
//! certificate's key, and the person, by signing a transaction with that key, registers the encryption key. Who cannot act
//! for themselves has guardians.

mod acting;
mod confirmation;
pub(crate) mod custodian;
mod directory;
mod emergency;
pub(crate) mod events;
pub(crate) mod guardian;
pub(crate) mod key;
mod locate;
mod org;
pub(crate) mod person;
pub(crate) mod recovery;
mod relations;
mod sign_outs;

use carecord_chaincode::{Contract, Function, codes};

use crate::{common_events::*, error::*};

pub use acting::{AGREE_SECONDS, Acted, Agreement, WardCall};
pub use confirmation::PatientConfirmation;
pub use custodian::Custodian;
pub(crate) use custodian::of as custodians;
pub use directory::{
    ATTESTING_MAX, Attestation, Attested, Fact, NewAttestation, NewVerification, Provider,
    Verification,
};
pub use emergency::EmergencyRole;
pub(crate) use emergency::{of as emergency_role, take_back as take_back_emergency};
pub use guardian::{Basis, DAYS_MAX, GUARDIANS_MAX, Guardian, MINOR_DAYS_MAX, NewGuardian, Power};
pub use locate::Located;
pub use person::PublicSubject;
pub use recovery::{
    CONTACTS_MAX, OPEN_SECONDS, Recovery, RecoveryContacts, RecoveryStep, WAIT_SECONDS,
};
pub use sign_outs::SIGN_OUTS_MAX;

const ADMIN: &[&str] = &["hospital-admin"];
const ANYONE: &[&str] = &[
    "patient",
    "practitioner",
    "insurer",
    "researcher",
    "auditor",
    "device",
    "storage-provider",
    "regulator",
];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new("identity", "organisations, people and their encryption keys");
    let contract = emergencies(keys(profiles(people(orgs(contract)))));
    sign_outs::declare(relations::declare(contract))
}

fn emergencies(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "NameEmergency",
                "designates a practitioner of the caller's organisation for break-glass access",
                &["subjectId"],
                emergency::name,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT, STATE])
            .events(&[EMERGENCY_ROLE_CHANGED]),
        )
        .function(
            Function::submit(
                "ApproveEmergency",
                "approves a break-glass designation that another organisation made",
                &["subjectId"],
                emergency::approve,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT, STATE])
            .events(&[EMERGENCY_ROLE_CHANGED]),
        )
        .function(
            Function::submit(
                "EndEmergency",
                "withdraws a break-glass designation, as either organisation",
                &["subjectId"],
                emergency::end,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT])
            .events(&[EMERGENCY_ROLE_CHANGED]),
        )
        .function(
            Function::submit(
                "ApplyReview",
                "ends a break-glass designation after an unjustified use on a home channel; call it until it returns true",
                &["subjectId"],
                emergency::apply_review,
            )
            .roles(&["auditor"])
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[EMERGENCY_ROLE_CHANGED]),
        )
        .function(
            Function::submit(
                "RegisterCustodian",
                "registers the key for which the caller's organisation receives break-glass key shares",
                &["registration"],
                custodian::register,
            )
            .roles(ADMIN)
            .errors(&[ORG, STATE, PROOF])
            .events(&[CUSTODIAN_REGISTERED]),
        )
        .function(
            Function::evaluate(
                "Custodian",
                "returns an organisation's custodian key",
                &["msp"],
                custodian::get,
            )
            .errors(&[ABSENT]),
        )
        .function(
            Function::evaluate(
                "Emergency",
                "returns who designated and approved a practitioner for break-glass access",
                &["subjectId"],
                emergency::get,
            )
            .errors(&[ABSENT]),
        )
}

fn orgs(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "RegisterOrg",
                "registers the caller's organisation",
                &["kind"],
                org::register,
            )
            .roles(ADMIN)
            .errors(&[ORG, TAKEN])
            .events(&[ORG_REGISTERED]),
        )
        .function(Function::evaluate("Orgs", "lists the registered organisations", &[], org::list))
}

fn people(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "RegisterPatient",
                "registers a patient of the caller's hospital under a random pseudonym",
                &["subjectId", "keyHash"],
                person::register_patient,
            )
            .roles(ADMIN)
            .errors(&[ORG, TAKEN])
            .events(&[SUBJECT_REGISTERED]),
        )
        .function(
            Function::submit(
                "RegisterPractitioner",
                "registers a practitioner of the caller's hospital",
                &["subjectId", "keyHash"],
                person::register_practitioner,
            )
            .roles(ADMIN)
            .errors(&[ORG, TAKEN])
            .events(&[SUBJECT_REGISTERED]),
        )
        .function(
            Function::submit(
                "RegisterMember",
                "registers an insurer, researcher, auditor, device or storage provider of the caller's organisation",
                &["subjectId", "keyHash", "role"],
                person::register_member,
            )
            .roles(ADMIN)
            .errors(&[ORG, TAKEN, codes::VALUE])
            .events(&[SUBJECT_REGISTERED]),
        )
        .function(
            Function::submit(
                "Suspend",
                "suspends a person of the caller's organisation",
                &["subjectId"],
                person::suspend,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT, STATE])
            .events(&[SUBJECT_CHANGED]),
        )
        .function(
            Function::submit(
                "Reinstate",
                "reinstates a suspended person",
                &["subjectId"],
                person::reinstate,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT, STATE])
            .events(&[SUBJECT_CHANGED]),
        )
}

fn profiles(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "UpsertProfile",
                "writes a salted commitment to the caller's profile",
                &["commitment"],
                person::upsert_profile,
            )
            .roles(ANYONE)
            .errors(&[PERSON]),
        )
        .function(
            Function::evaluate("Me", "returns the caller's registration", &[], person::me)
                .roles(ANYONE)
                .errors(&[PERSON]),
        )
        .function(
            Function::evaluate(
                "Get",
                "returns a person's public registration",
                &["subjectId"],
                person::get,
            )
            .errors(&[ABSENT]),
        )
}

fn keys(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "RegisterKey",
                "registers the caller's first encryption key, signed by the caller's certificate key",
                &["registration"],
                key::register,
            )
            .roles(ANYONE)
            .errors(&[PERSON, STATE, PROOF])
            .events(&[KEY_REGISTERED]),
        )
        .function(
            Function::submit(
                "RotateKey",
                "replaces the caller's encryption key with the next one in their key chain",
                &["registration"],
                key::rotate,
            )
            .roles(ANYONE)
            .errors(&[PERSON, STATE, PROOF])
            .events(&[REWRAP_NEEDED]),
        )
        .function(
            Function::submit("RevokeKey", "revokes the caller's encryption key", &["kid"], key::revoke)
                .roles(ANYONE)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[KEY_REVOKED]),
        )
        .function(Function::evaluate(
            "Keys",
            "returns a person's chain of encryption keys, oldest first",
            &["subjectId"],
            key::chain,
        ))
}
