//! The declaration of contract `office`. Its types and shared rules are in [`crate::office`].

pub(super) mod account;
mod closing;
pub(super) mod lists;
mod refiling;
pub(super) mod requests;
mod staff;

use carecord_chaincode::{Contract, Function, codes};

use crate::{
    common_events::GUARDIAN_CHANGED,
    error::{ABSENT, DUPLICATE, FOREIGN, LIMIT, ORG, PERSON, PROOF, STATE},
    office::CUSTODY_ACCESS,
};

/// A records officer is registered as an auditor, because released clients refuse a role that they do not know.
const OFFICER: &[&str] = &["auditor"];
const ADMIN: &[&str] = &["hospital-admin"];

pub(crate) fn contract() -> Contract {
    accounts(custody(staffing(Contract::new(
        "office",
        "a hospital's records office, which has custody of what the hospital wrote",
    ))))
}

fn staffing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Appoint",
                "names one of the caller's auditors as a records officer, or approves one that another hospital has named",
                &["subjectId"],
                staff::appoint,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, FOREIGN, LIMIT]),
        )
        .function(
            Function::submit("Dismiss", "ends the appointment of one of the caller's records officers", &["subjectId"], staff::dismiss)
                .roles(ADMIN)
                .errors(&[ORG, ABSENT, STATE]),
        )
        .function(
            Function::submit("AddKeys", "registers a records key, or gives officers their encrypted copies", &["keys"], staff::add_keys)
                .roles(OFFICER)
                .errors(&[PERSON, FOREIGN, ABSENT, STATE, LIMIT, PROOF]),
        )
        .function(
            Function::evaluate("Get", "returns the caller's records office", &[], staff::get)
                .roles(&["auditor", "hospital-admin"])
                .errors(&[ORG, PERSON, FOREIGN]),
        )
}

fn custody(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Sign",
                "signs a request to open a patient's records, which takes two officers and lasts 7 days",
                &["request"],
                requests::sign,
            )
            .roles(OFFICER)
            .errors(&[PERSON, FOREIGN, ABSENT, codes::VALUE]),
        )
        .function(
            Function::submit(
                "Open",
                "opens the versions of a record that the caller's hospital wrote, under a request that two officers have signed",
                &["recordId", "requestId"],
                requests::open,
            )
            .roles(OFFICER)
            .errors(&[PERSON, FOREIGN, ABSENT, STATE])
            .events(&[CUSTODY_ACCESS]),
        )
        .function(
            Function::evaluate(
                "Records",
                "lists a patient's records: all for their hospital, and for others those that they wrote or that the given order holds",
                &["patientId", "after", "limit", "order"],
                lists::of_patient,
            )
            .roles(&["auditor", "hospital-admin", "regulator"])
            .errors(&[ORG, PERSON, FOREIGN, codes::VALUE]),
        )
        .function(
            Function::evaluate("Written", "lists the records whose current version the caller's hospital wrote, on a channel that it holds", &["after", "limit"], lists::written)
                .roles(OFFICER)
                .errors(&[PERSON, FOREIGN, ABSENT, codes::VALUE]),
        )
}

fn accounts(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Close",
                "records a death, which takes two officers, or links a duplicate account, which takes an officer and another organisation",
                &["closure"],
                closing::close,
            )
            .roles(&["auditor", "hospital-admin"])
            .errors(&[ORG, PERSON, FOREIGN, ABSENT, STATE, DUPLICATE, LIMIT, codes::VALUE])
            .events(&[GUARDIAN_CHANGED]),
        )
        .function(
            Function::submit("Reopen", "undoes a recorded death or a link, or withdraws its proposal", &["patientId"], closing::reopen)
                .roles(OFFICER)
                .errors(&[PERSON, FOREIGN, ABSENT, STATE, LIMIT])
                .events(&[GUARDIAN_CHANGED]),
        )
        .function(
            Function::evaluate("Account", "says whether a patient has died, or whether their account is a duplicate", &["patientId"], account::get)
                .roles(&["patient", "practitioner", "auditor"])
                .errors(&[PERSON, ABSENT, LIMIT]),
        )
}
