//! The declaration of what contract `identity` knows of relations: guardians, recovery, who vouches for whom, who is where.

use carecord_chaincode::{Contract, Function, codes};

use super::{ADMIN, ANYONE, acting, directory, guardian, locate, recovery};
use crate::{error::*, events::*};

const PATIENT: &[&str] = &["patient"];
const PATIENT_OR_ADMIN: &[&str] = &["patient", "hospital-admin"];
const PAYERS: &[&str] = &["patient", "practitioner", "insurer", "researcher", "storage-provider"];

/// Adds the functions.
pub(super) fn declare(contract: Contract) -> Contract {
    contacts(vouching(new_keys(recoveries(wards(guardians(contract))))))
}

fn recoveries(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "SetRecovery",
                "names whom the caller trusts to agree to a new key",
                &["contacts"],
                recovery::set,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::submit(
                "StartRecovery",
                "asks for a new certificate key for a patient of the caller's hospital",
                &["patientId", "keyHash"],
                recovery::start,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT, TAKEN, RECOVERY])
            .events(&[RECOVERY_CHANGED]),
        )
        .function(
            Function::submit(
                "VoteRecovery",
                "agrees to a patient's new key, as one of their contacts",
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
                "agrees to a patient's new key, as another organisation",
                &["patientId", "keyHash"],
                recovery::approve,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT])
            .events(&[RECOVERY_CHANGED]),
        )
}

/// How a recovery ends.
fn new_keys(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "VetoRecovery",
                "ends the recovery of the caller's key: it is not lost",
                &[],
                recovery::veto,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT])
            .events(&[RECOVERY_CHANGED]),
        )
        .function(
            Function::submit(
                "FinishRecovery",
                "puts the calling key in the place of a lost one, with its first encryption key",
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
                "answers a recovery under way to those it concerns",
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
                "vouches for a fact about a practitioner of another organisation",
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
                "says that what another organisation vouches for is wrong",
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
                "lists practitioners with what other organisations vouch for",
                &["after", "limit"],
                directory::list,
            )
            .errors(&[codes::VALUE]),
        )
        .function(
            Function::submit(
                "AskVerification",
                "sets money apart for the organisations that check a fact about a practitioner",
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
                "shares a reward among the organisations that checked in time",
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
                "notes by which contact a patient of the caller's hospital is found",
                &["patientId", "contact"],
                locate::set,
            )
            .roles(ADMIN)
            .errors(&[ORG, FOREIGN, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Locate",
                "answers which hospital to ask for somebody with this contact",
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
            .errors(&[ORG, FOREIGN, ABSENT, TAKEN, LIMIT, codes::VALUE])
            .events(&[GUARDIAN_CHANGED]),
        )
        .function(
            Function::submit(
                "ApproveGuardian",
                "approves a guardian, by another organisation or by the patient who gave a power of attorney",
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
                "takes a guardianship on",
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
                "ends a guardianship before its time, and revokes the permits that the guardian gave",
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
                "ActFor",
                "calls a function in the name of a patient whose guardian the caller is",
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
                "lists who is or was a guardian of a patient, to those it concerns",
                &["patientId"],
                guardian::list,
            )
            .roles(PATIENT_OR_ADMIN)
            .errors(&[ORG, PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "Wards",
                "lists whose guardian the caller is now",
                &[],
                guardian::wards,
            )
            .roles(PATIENT)
            .errors(&[PERSON]),
        )
}
