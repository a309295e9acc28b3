//! The declaration of contract `records`.

use carecord_chaincode::{Contract, Function, codes};

use super::{
    add, browse, custody, erase, holds, list, open, retention, status, transfer, withdraw, write,
};
use crate::{error::*, events::*};

const PATIENT: &[&str] = &["patient"];
const READERS: &[&str] = &["patient", "practitioner", "insurer", "researcher"];
const WRITERS: &[&str] = &["patient", "practitioner"];
const ADMIN: &[&str] = &["hospital-admin"];
const AUTHORITIES: &[&str] = &["hospital-admin", "regulator"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new("records", "encrypted records and who opened them");
    moving(permitting(keeping(reading(opening(writing(contract))))))
}

fn keeping(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Erase",
                "erases a record, unless a law or an order keeps it: by its patient, or once it is retracted by the hospital that filed it",
                &["recordId"],
                erase::erase,
            )
            .roles(&["patient", "hospital-admin"])
            .errors(&[ORG, PERSON, ABSENT, RETAINED, HELD])
            .events(&[RECORD_ERASED]),
        )
        .function(
            Function::submit(
                "Withdraw",
                "closes a record that was filed under the wrong patient to everybody, that patient included",
                &["recordId"],
                withdraw::withdraw,
            )
            .roles(&["practitioner", "hospital-admin"])
            .errors(&[ORG, PERSON, ABSENT, HELD])
            .events(&[RECORD_RETRACTED]),
        )
        .function(
            Function::submit(
                "Derive",
                "makes a record by the caller follow its source when that is hidden, retracted, withdrawn or erased",
                &["recordId", "sourceId"],
                super::derived::derive,
            )
            .roles(&["practitioner"])
            .errors(&[PERSON, ABSENT, LIMIT, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "Tombstone",
                "answers what is left of an erased record",
                &["recordId"],
                erase::tombstone,
            )
            .errors(&[ABSENT]),
        )
        .function(
            Function::submit(
                "SetRetention",
                "says what sort of record it is and until when it is kept",
                &["retention"],
                retention::set,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, STATE, codes::VALUE])
            .events(&[RECORD_KEPT]),
        )
        .function(
            Function::evaluate(
                "Kept",
                "tells the patient what keeps a record from being erased",
                &["recordId"],
                retention::kept,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::submit(
                "Hold",
                "keeps a record by an order; it lasts when a second organisation has called it alike",
                &["recordId", "order"],
                holds::hold,
            )
            .roles(AUTHORITIES)
            .errors(&[ORG, PERSON, ABSENT, STATE, LIMIT])
            .events(&[RECORD_KEPT]),
        )
        .function(
            Function::submit(
                "ReleaseHold",
                "ends a hold, once each organisation that holds has called it",
                &["recordId", "order"],
                holds::release,
            )
            .roles(AUTHORITIES)
            .errors(&[ORG, PERSON, ABSENT, STATE])
            .events(&[RECORD_RELEASED]),
        )
}

fn moving(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Transfer",
                "says which hospital is to be the calling patient's home",
                &["org"],
                transfer::wish,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE]),
        )
        .function(
            Function::submit(
                "AcceptTransfer",
                "takes over a patient who wants to come",
                &["patientId"],
                transfer::accept,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT])
            .events(&[PATIENT_MOVED]),
        )
        .function(
            Function::submit(
                "MoveOn",
                "takes the next page of a patient's records and grants to their new home",
                &["patientId", "limit"],
                transfer::next,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, STATE, codes::VALUE]),
        )
}

fn permitting(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate("ListWritable", "lists the patients who have said that the caller may add records", &["after", "limit"], write::writable)
                .roles(&["practitioner"])
                .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate("Written", "answers those of some records that the caller wrote for such a patient", &["patientId", "recordIds"], write::written)
                .roles(&["practitioner"])
                .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::evaluate("Authored", "returns a record to its patient, or to its author who may still write", &["recordId"], crate::consent::lists::authored)
                .roles(WRITERS)
                .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::submit(
                "GrantWrite",
                "lets the practitioners of an organisation add records for the caller",
                &["grantId", "org"],
                write::grant,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, TAKEN, LIMIT, codes::VALUE])
            .events(&[CONSENT_GRANTED]),
        )
        .function(
            Function::submit(
                "RevokeWrite",
                "takes back what GrantWrite gave to an organisation",
                &["org"],
                write::revoke,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT])
            .events(&[CONSENT_REVOKED]),
        )
        .function(
            Function::evaluate(
                "ProveCustody",
                "answers who stored which bytes of a version when, to whoever could open the record",
                &["recordId", "version", "purpose"],
                custody::prove,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT]),
        )
}

fn writing(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit("Add", "adds a record for a patient", &["record"], add::add)
                .roles(WRITERS)
                .errors(&[PERSON, ABSENT, TAKEN, codes::VALUE])
                .events(&[RECORD_ADDED]),
        )
        .function(
            Function::submit(
                "AddVersion",
                "adds the next version of a record",
                &["version"],
                add::add_version,
            )
            .roles(WRITERS)
            .errors(&[HELD, PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE])
            .events(&[RECORD_VERSION_ADDED]),
        )
        .function(
            Function::submit(
                "Hide",
                "denies a record to everyone but the caller",
                &["recordId"],
                status::hide,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[RECORD_HIDDEN]),
        )
        .function(
            Function::submit(
                "Unhide",
                "lets the grants decide again",
                &["recordId"],
                status::unhide,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[RECORD_UNHIDDEN]),
        )
        .function(
            Function::submit(
                "Retract",
                "marks a record as entered in error, by its patient or its author",
                &["recordId"],
                status::retract,
            )
            .roles(WRITERS)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[RECORD_RETRACTED]),
        )
}

fn opening(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Open",
                "records an attempt to open a record and whether it is permitted",
                &["recordId", "purpose"],
                open::open,
            )
            .roles(READERS)
            .errors(&[PERSON])
            .events(&[RECORD_ACCESS]),
        )
        .function(
            Function::submit(
                "OpenAndGet",
                "does what Open does, and answers the record's entry too if it is permitted",
                &["recordId", "purpose"],
                open::open_and_get,
            )
            .roles(READERS)
            .errors(&[PERSON])
            .events(&[RECORD_ACCESS]),
        )
        .function(
            Function::submit(
                "OpenMine",
                "opens up to 100 of the calling patient's records at once",
                &["recordIds"],
                open::open_mine,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, codes::VALUE])
            .events(&[CHART_ACCESS]),
        )
        .function(
            Function::submit(
                "Browse",
                "records an attempt to look through the cards of a patient's records",
                &["patientId", "purpose"],
                browse::browse,
            )
            .roles(READERS)
            .errors(&[PERSON, LIMIT])
            .events(&[LIST_ACCESS]),
        )
}

fn reading(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate(
                "Get",
                "answers a record's entry to whoever could open it",
                &["recordId", "purpose"],
                open::get,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "History",
                "answers a record's versions to whoever could open it, newest last",
                &["recordId", "purpose"],
                open::history,
            )
            .roles(READERS)
            .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "ListMine",
                "lists the calling patient's records",
                &["after", "limit"],
                list::mine,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListClosedTo",
                "lists the calling patient's records that no grant lets somebody read",
                &["subjectId", "after", "limit"],
                list::closed_to,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, LIMIT, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListForMe",
                "lists the records that the caller could open for a purpose",
                &["purpose", "after", "limit"],
                list::for_me,
            )
            .roles(READERS)
            .errors(&[PERSON, codes::VALUE]),
        )
}
