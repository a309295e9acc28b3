//! The declaration of what contract `identity` knows of relations: guardians, recovery, who vouches for whom, who is where.

use carecord_chaincode::{Contract, Function, codes};

use super::{ADMIN, ANYONE, acting, confirmation, directory, guardian, locate, recovery};
use crate::{
    appointments::events::{APPOINTMENT_REQUESTED, MATCH_CHANGED, REQUEST_CLOSED},
    common_events::*,
    error::*,
};

const PATIENT: &[&str] = &["patient"];
const PATIENT_OR_ADMIN: &[&str] = &["patient", "hospital-admin"];
const PAYERS: &[&str] = &["patient", "practitioner", "insurer", "researcher", "storage-provider"];

/// Adds the functions.
pub(super) fn declare(contract: Contract) -> Contract {
    confirmations(contacts(vouching(new_keys(recoveries(wards(guardians(contract)))))))
}

fn confirmations(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "ConfirmPatient",
                "records that the caller's hospital has checked a patient's identity, as a salted commitment",
                &["patientId", "commitment"],
                confirmation::confirm,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT]),
        )
        .function(
            Function::submit(
                "UnconfirmPatient",
                "withdraws the confirmation of a patient by the caller's hospital",
                &["patientId"],
                confirmation::unconfirm,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Confirmations",
                "returns the confirmations of up to 100 patients, as far as they are the caller or permit the caller to read",
                &["patientIds"],
                confirmation::list,
            )
            .roles(&["patient", "practitioner"])
            .errors(&[PERSON, LIMIT, codes::VALUE]),
        )
}

fn recoveries(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "SetRecovery",
                "sets the caller's recovery contacts",
                &["contacts"],
                recovery::set,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::submit(
                "StartRecovery",
                "starts the recovery of the certificate key of a patient of the caller's hospital",
                &["patientId", "keyHash"],
                recovery::start,
            )
            .roles(ADMIN)
            .errors(&[ORG, PERSON, FOREIGN, ABSENT, TAKEN, RECOVERY])
            .events(&[RECOVERY_CHANGED]),
        )
        .function(
            Function::submit(
                "VoteRecovery",
                "agrees to a patient's new key, as one of their recovery contacts",
                &["patientId", "keyHash"],
                recovery::vote,
            )
            .roles(ANYONE)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[RECOVERY_CHANGED]),
        )
        .function(
            Function::submit(
                "ApproveRecovery",
                "approves a patient's new key, as a second organisation",
                &["patientId", "keyHash"],
                recovery::approve,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT, STATE])
            .events(&[RECOVERY_CHANGED]),
        )
}

/// How a recovery ends.
fn new_keys(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "VetoRecovery",
                "vetoes the recovery of the caller's key",
                &[],
                recovery::veto,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT])
            .events(&[RECOVERY_CHANGED]),
        )
        .function(
            Function::submit(
                "ConfirmRecovery",
                "confirms a recovery for the calling key: on the patient's home channel, then on the main channel until it returns true",
                &["patientId"],
                recovery::at_home::confirm,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, RECOVERY]),
        )
        .function(
            Function::submit(
                "FinishRecovery",
                "replaces a lost certificate key with the calling key, and registers its first encryption key",
                &["patientId", "registration"],
                recovery::finish,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, RECOVERY, PROOF])
            .events(&[REWRAP_NEEDED]),
        )
        .function(
            Function::evaluate(
                "GetRecovery",
                "returns a recovery in progress to the people concerned",
                &["patientId"],
                recovery::get,
            )
            .errors(&[ORG, PERSON, ABSENT]),
        )
}

fn vouching(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "AttestProvider",
                "attests a fact about a practitioner of another organisation",
                &["attestation"],
                directory::attest,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT, LIMIT, codes::VALUE])
            .events(&[ATTESTATION_CHANGED]),
        )
        .function(
            Function::submit(
                "DisputeAttestation",
                "disputes another organisation's attestation",
                &["providerId", "fact", "org"],
                directory::dispute,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, STATE])
            .events(&[ATTESTATION_CHANGED]),
        )
        .function(
            Function::evaluate(
                "Directory",
                "lists practitioners with other organisations' attestations",
                &["after", "limit"],
                directory::list,
            )
            .errors(&[codes::VALUE]),
        )
        .function(
            Function::submit(
                "AskVerification",
                "escrows a reward for the organisations that verify a fact about a practitioner",
                &["verification"],
                directory::ask,
            )
            .roles(PAYERS)
            .errors(&[PERSON, ABSENT, TAKEN, FUNDS, codes::VALUE])
            .events(&[VERIFICATION_CHANGED]),
        )
        .function(
            Function::submit(
                "SettleVerification",
                "divides a reward among the organisations that verified in time",
                &["verificationId"],
                directory::settle,
            )
            .roles(PAYERS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[VERIFICATION_CHANGED]),
        )
}

fn contacts(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "SetContact",
                "records the contact by which a patient of the caller's hospital can be located",
                &["patientId", "contact"],
                locate::set,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Locate",
                "returns which hospital to ask about the person with this contact",
                &["contact"],
                locate::locate,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT]),
        )
}

fn guardians(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "AddGuardian",
                "proposes a guardian for a patient of the caller's hospital",
                &["guardian"],
                guardian::add,
            )
            .roles(ADMIN)
            .errors(&[DUPLICATE, ORG, FOREIGN, ABSENT, TAKEN, LIMIT, codes::VALUE])
            .events(&[GUARDIAN_CHANGED]),
        )
        .function(
            Function::submit(
                "ApproveGuardian",
                "approves a guardian, as another organisation or as the patient who gave a power of attorney",
                &["patientId", "guardianId"],
                guardian::approve,
            )
            .roles(PATIENT_OR_ADMIN)
            .errors(&[ORG, PERSON, FOREIGN, ABSENT, STATE])
            .events(&[GUARDIAN_CHANGED]),
        )
        .function(
            Function::submit(
                "AcceptGuardian",
                "accepts a guardianship",
                &["patientId"],
                guardian::accept,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE, TAKEN, LIMIT])
            .events(&[GUARDIAN_CHANGED]),
        )
        .function(
            Function::submit(
                "EndGuardian",
                "ends a guardianship early, and revokes the permits that the guardian gave",
                &["patientId", "guardianId"],
                guardian::end,
            )
            .roles(PATIENT_OR_ADMIN)
            .errors(&[ORG, PERSON, ABSENT, LIMIT])
            .events(&[GUARDIAN_CHANGED]),
        )
}

/// What follows from a guardianship.
fn wards(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "ProveGuardianship",
                "checks the caller's guardianship; in a circle it lets the caller act for a ward of a home channel for an hour",
                &["guardianship"],
                guardian::copies::prove,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::submit(
                "ActFor",
                "calls a function on behalf of the caller's ward",
                &["patientId", "call"],
                acting::act_for,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, GUARDIAN, STATE])
            .events(&[
                GUARDIAN_AGREED,
                CONSENT_GRANTED,
                CONSENT_REVOKED,
                CONSENT_AMENDED,
                CONSENT_REJECTED,
                APPOINTMENT_REQUESTED,
                REQUEST_CLOSED,
                MATCH_CHANGED,
            ]),
        )
        .function(
            Function::evaluate(
                "Guardians",
                "lists a patient's current and former guardians to the people concerned",
                &["patientId"],
                guardian::list,
            )
            .roles(PATIENT_OR_ADMIN)
            .errors(&[ORG, PERSON, ABSENT]),
        )
        .function(
            Function::evaluate("Wards", "lists the caller's current wards", &[], guardian::wards)
                .roles(PATIENT)
                .errors(&[PERSON]),
        )
}
